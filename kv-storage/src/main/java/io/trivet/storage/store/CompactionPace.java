package io.trivet.storage.store;

import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;

/// Spreads compactions over time. Left alone, one takes a whole processor for seconds, and on a
/// small machine requests queue up behind it.
///
/// Only reads in the background are limited: a flush waits here for no more than the index of its
/// new file, a client never. The rate grows with what is due, and there is no limit long before
/// RocksDB would slow writes down. A lower priority for its threads would not do: that cannot be
/// taken back when they are behind.
///
/// Threads: any.
final class CompactionPace implements AutoCloseable {

  /// RocksDB takes the first rate for that of slowed writes too; this is its default for them.
  static final long LEAST_BYTES_A_SECOND = 16 << 20;

  static final long UNLIMITED = 1L << 40;
  private static final int SPREAD_SECONDS = 60;
  private static final long STEP_US = 2_000;

  private final int behindFiles;
  private final RateLimiter limiter =
      new RateLimiter(
          LEAST_BYTES_A_SECOND, STEP_US, RateLimiter.DEFAULT_FAIRNESS, RateLimiterMode.READS_ONLY);

  /// @param behindFiles with so many files in level 0 compactions are behind
  CompactionPace(int behindFiles) {
    this.behindFiles = behindFiles;
  }

  RateLimiter limiter() {
    return limiter;
  }

  /// The store has grown, and so much is to be compacted.
  void adjust(long dueBytes, long level0Files) {
    limiter.setBytesPerSecond(
        level0Files >= behindFiles
            ? UNLIMITED
            : Math.max(LEAST_BYTES_A_SECOND, dueBytes / SPREAD_SECONDS));
  }

  @Override
  public void close() {
    limiter.close();
  }
}
