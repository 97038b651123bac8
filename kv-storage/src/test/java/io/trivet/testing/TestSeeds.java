package io.trivet.testing;

import java.util.Iterator;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/// The seeds of a randomized test: regression seeds, a required range, and then new seeds until a
/// time budget ends. Without system properties they are the same in every run.
///
/// - `trivet.seed=S` replays only that seed.
/// - `trivet.seeds=N` sets the size of the required range, and `trivet.part=K` skips K such ranges.
/// - `trivet.newSeedSeconds=N` is the budget of each pass over the seeds, including the required.
/// - `trivet.rotation=N` selects the new seeds and the offset of crash sweeps.
///
/// kv-raft has a symbolic link to this file, because it does not depend on kv-storage.
public final class TestSeeds implements Iterable<Long> {
  /// Above every required range.
  private static final long FIRST_NEW = 1_000_000;

  private final long first;
  private final long count;
  private final long[] regressions;

  TestSeeds(long first, long count, long... regressions) {
    this.first = first;
    this.count = count;
    this.regressions = regressions;
  }

  /// Requires this many seeds from 0, unless `trivet.seeds` sets another number.
  public static TestSeeds required(int count) {
    return new TestSeeds(0, Long.getLong("trivet.seeds", count));
  }

  /// Moves the required range.
  public TestSeeds from(long seed) {
    return new TestSeeds(seed, count, regressions);
  }

  /// Shortens the required range, for a test whose runs are expensive.
  public TestSeeds oneIn(int divisor) {
    return new TestSeeds(first, Math.ceilDiv(count, divisor), regressions);
  }

  /// Starts with seeds that once found a bug.
  public TestSeeds withRegressions(long... seeds) {
    return new TestSeeds(first, count, seeds);
  }

  /// Whether a single seed is replayed, so that checks of coverage do not apply.
  public static boolean isReplay() {
    return Long.getLong("trivet.seed") != null;
  }

  /// What a sweep adds to its first step, modulo its stride, to sample other steps on each commit.
  public static int rotation() {
    return Integer.getInteger("trivet.rotation", 0);
  }

  /// A lazy stream, whose budget starts now.
  public LongStream stream() {
    return stream(System.getProperties(), System::nanoTime);
  }

  LongStream stream(Properties settings, LongSupplier clockNs) {
    if (settings.containsKey("trivet.seed")) {
      return LongStream.of(number(settings, "trivet.seed"));
    }
    long from = first + number(settings, "trivet.part") * count;
    long budgetNs = TimeUnit.SECONDS.toNanos(number(settings, "trivet.newSeedSeconds"));
    long startNs = clockNs.getAsLong();
    LongStream fixed =
        LongStream.concat(LongStream.of(regressions), LongStream.range(from, from + count))
            .distinct();
    LongStream fresh =
        LongStream.iterate(
                FIRST_NEW + number(settings, "trivet.rotation"),
                _ -> clockNs.getAsLong() - startNs < budgetNs,
                seed -> seed + 1)
            .peek(seed -> System.out.println("new seed " + seed));
    return LongStream.concat(fixed, fresh);
  }

  private static long number(Properties settings, String name) {
    return Long.parseLong(settings.getProperty(name, "0"));
  }

  @Override
  public Iterator<Long> iterator() {
    return stream().iterator();
  }
}
