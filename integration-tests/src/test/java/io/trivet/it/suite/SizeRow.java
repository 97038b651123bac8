package io.trivet.it.suite;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A row of `.ci/sizes`, whose header describes the columns.
record SizeRow(boolean isSoak, Stage stage, String className, int parts, List<String> properties) {
  private static final Pattern ROW =
      Pattern.compile("(full|soak) +\\S+ +\\S+ +[1-9]\\d*( +\\S+=\\S+)*");

  /// Parses the table. A row with several classes gives one result for each.
  static List<SizeRow> parse(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .flatMap(SizeRow::parseLine)
        .toList();
  }

  private static Stream<SizeRow> parseLine(String line) {
    if (!ROW.matcher(line).matches()) {
      throw new IllegalArgumentException("malformed row in .ci/sizes: " + line);
    }
    String[] fields = line.split(" +");
    List<String> properties = Stream.of(fields).skip(4).map("-Dtrivet."::concat).toList();
    return Stream.of(fields[2].split(","))
        .map(name ->
            new SizeRow(
                fields[0].equals("soak"),
                Stage.named(fields[1]),
                name,
                Integer.parseInt(fields[3]),
                properties));
  }

  boolean matches(TestMethod test) {
    return test.className().endsWith("." + className);
  }
}
