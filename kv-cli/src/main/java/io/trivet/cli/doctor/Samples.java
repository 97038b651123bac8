package io.trivet.cli.doctor;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The metrics of a node. What is not among them is NaN, of which no comparison holds: so a check
/// says nothing of what it does not know.
record Samples(List<Sample> all) {
  static final Samples NONE = new Samples(List.of());

  private static final Pattern LINE =
      Pattern.compile("(\\w+)(\\{.*})? (-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?)");
  private static final Pattern BOUND = Pattern.compile("\\ble=\"(\\d+\\.\\d+(E-?\\d+)?)\"");

  /// @param labels as they are written, with their braces; empty for none
  record Sample(String name, String labels, double value) {}

  /// Reads the text format of Prometheus; lines without a number are passed over.
  static Samples parse(String text) {
    return new Samples(
        text.lines()
            .map(LINE::matcher)
            .filter(Matcher::matches)
            .map(line ->
                new Sample(
                    line.group(1),
                    Objects.toString(line.group(2), ""),
                    Double.parseDouble(line.group(3))))
            .toList());
  }

  /// Over all shards of the node, as the next two.
  double sum(String name) {
    return values(name).reduce(Double::sum).orElse(Double.NaN);
  }

  double least(String name) {
    return values(name).min().orElse(Double.NaN);
  }

  double most(String name) {
    return values(name).max().orElse(Double.NaN);
  }

  /// The highest share that one metric is of another with the same labels.
  double mostShare(String part, String whole) {
    return most(part, whole, (some, all) -> some / all);
  }

  /// The most that one metric is below another with the same labels.
  double mostRoom(String part, String whole) {
    return most(part, whole, (some, all) -> all - some);
  }

  private double most(String part, String whole, DoubleBinaryOperator relation) {
    return named(part)
        .flatMapToDouble(each ->
            named(whole)
                .filter(other -> other.labels.equals(each.labels))
                .mapToDouble(other -> relation.applyAsDouble(each.value, other.value)))
        .max()
        .orElse(Double.NaN);
  }

  /// The lowest bound of a histogram's buckets below which lie 99 of 100.
  double p99(String histogram) {
    double count = sum(histogram + "_count");
    Map<Double, Double> below = new TreeMap<>();
    named(histogram + "_bucket")
        .forEach(bucket -> below.merge(bound(bucket), bucket.value, Double::sum));
    return below.entrySet().stream()
        .filter(bucket -> count > 0 && bucket.getValue() >= 0.99 * count)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(Double.NaN);
  }

  private static double bound(Sample bucket) {
    Matcher bound = BOUND.matcher(bucket.labels);
    return bound.find() ? Double.parseDouble(bound.group(1)) : Double.POSITIVE_INFINITY;
  }

  private DoubleStream values(String name) {
    return named(name).mapToDouble(Sample::value);
  }

  private Stream<Sample> named(String name) {
    return all.stream().filter(sample -> sample.name.equals(name));
  }
}
