package io.trivet.storage.upkeep;

import io.trivet.storage.thread.Partitions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// One partition's share of the memory that eviction must free.
///
/// @param random the partition's own
record EvictionShare(long bytes, RandomGenerator random) {

  /// Less is freed sooner than a thread is woken.
  private static final long LEAST_BYTES = 32 << 10;

  /// A share for each partition; none if one thread should free these bytes.
  static List<EvictionShare> divide(long bytes, Partitions partitions, RandomGenerator random) {
    long each = bytes / partitions.count();
    if (partitions.count() == 1 || each < LEAST_BYTES) {
      return List.of();
    }
    return Stream.generate(() -> new EvictionShare(each, new SplittableRandom(random.nextLong())))
        .limit(partitions.count())
        .toList();
  }
}
