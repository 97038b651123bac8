package io.trivet.server.command.zset;

import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.merge.SourceCell;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntToDoubleFunction;

/// What the elements of several sorted sets combine to.
enum ZSetOperation {
  UNION {
    @Override
    void forEach(List<Operand> operands, Aggregate aggregate, Sink sink) {
      Map<Bytes, Double> scores = new HashMap<>();
      ReplySize size = new ReplySize(3);
      for (Operand operand : bySize(operands)) {
        operand.forEach((array, from, to, score) -> {
          Bytes member = Bytes.copyOf(array, from, to);
          double weighted = aggregate.weighted(score, operand.weight());
          Double former = scores.putIfAbsent(member, weighted);
          if (former == null) {
            size.add(member);
          } else {
            scores.put(member, aggregate.of(former, weighted));
          }
        });
      }
      scores.forEach(sink::put);
    }
  },

  INTERSECTION {
    @Override
    void forEach(List<Operand> operands, Aggregate aggregate, Sink sink) {
      forEachCommon(operands, aggregate, sink, () -> false);
    }
  },

  DIFFERENCE {
    @Override
    void forEach(List<Operand> operands, Aggregate aggregate, Sink sink) {
      List<Operand> others = operands.subList(1, operands.size());
      operands
          .getFirst()
          .forEach((array, from, to, score) -> {
            Bytes member = Bytes.copyOf(array, from, to);
            if (others.stream().allMatch(other -> Double.isNaN(other.score(member)))) {
              sink.put(member, score);
            }
          });
    }
  };

  /// Takes the elements of the result, each member once, in any order.
  @FunctionalInterface
  interface Sink {
    void put(Bytes member, double score);
  }

  /// Shows the result. There is at least one operand.
  abstract void forEach(List<Operand> operands, Aggregate aggregate, Sink sink);

  /// The same operation in chunks.
  ///
  /// @param weights by the index of the key
  ChunkedCommand chunked(
      List<Bytes> keys,
      IntToDoubleFunction weights,
      Aggregate aggregate,
      ChunkedCommand.Output output) {
    ChunkedCommand.Join join =
        switch (this) {
          case UNION -> ChunkedCommand.Join.UNION;
          case INTERSECTION -> ChunkedCommand.Join.INTERSECTION;
          case DIFFERENCE -> ChunkedCommand.Join.DIFFERENCE;
        };
    return new ChunkedCommand.Combination(
        ValueType.ZSET, keys, join, cells -> combine(cells, weights, aggregate), null, output);
  }

  private ChunkCell combine(
      List<SourceCell> cells, IntToDoubleFunction weights, Aggregate aggregate) {
    SourceCell first = cells.getFirst();
    double all = aggregate.weighted(first.cell().score(), weights.applyAsDouble(first.source()));
    for (SourceCell next : cells.subList(1, cells.size())) {
      double score = next.cell().score();
      double weight = weights.applyAsDouble(next.source());
      all =
          aggregate.of(
              all,
              this == UNION ? aggregate.weighted(score, weight) : aggregate.product(score, weight));
    }
    return first.cell().withScore(all);
  }

  /// Shows the intersection, or the part of it up to `hasEnough`.
  static void forEachCommon(
      List<Operand> operands, Aggregate aggregate, Sink sink, BooleanSupplier hasEnough) {
    List<Operand> sorted = bySize(operands);
    Operand smallest = sorted.getFirst();
    List<Operand> others = sorted.subList(1, sorted.size());
    smallest.forEach(
        (array, from, to, score) -> {
          if (hasEnough.getAsBoolean()) {
            return; // each further lookup could read a page
          }
          Bytes member = Bytes.copyOf(array, from, to);
          double sum =
              common(member, aggregate.weighted(score, smallest.weight()), others, aggregate);
          if (!Double.isNaN(sum)) {
            sink.put(member, sum);
          }
        },
        hasEnough);
  }

  /// The smaller ones first: scores are added up in this order, as Redis does, for sums of doubles
  /// depend on it.
  private static List<Operand> bySize(List<Operand> operands) {
    return operands.stream().sorted(Comparator.comparingInt(Operand::size)).toList();
  }

  /// The score of a member that all others have, too, or NaN.
  private static double common(
      Bytes member, double first, List<Operand> others, Aggregate aggregate) {
    double all = first;
    for (Operand other : others) {
      double score = other.score(member);
      if (Double.isNaN(score)) {
        return Double.NaN;
      }
      all = aggregate.of(all, aggregate.product(score, other.weight()));
    }
    return all;
  }
}
