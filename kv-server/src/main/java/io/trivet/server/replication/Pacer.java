package io.trivet.server.replication;

/// Spreads the chunks of an image evenly at a rate that may change at any time: a token bucket that
/// holds a few milliseconds.
///
/// The chunks share an event loop with commands, and a command waits while one is written. So a
/// throttled transfer sends about one small chunk per millisecond instead of a few large ones.
///
/// Threads: one.
final class Pacer {
  private static final double NS_PER_SECOND = 1e9;
  private static final int CHUNKS_PER_SECOND = 1_000;
  private static final int PAGE_BYTES = 1 << 12;

  /// How much of a delay is made up for afterwards.
  private static final double BURST_SECONDS = 0.005;

  private double debtBytes;
  private long lastNs;

  Pacer(long nowNs) {
    this.lastNs = nowNs;
  }

  /// The size of a chunk at that rate.
  static int chunkBytes(long bytesPerSecond) {
    if (bytesPerSecond == Transfers.UNLIMITED) {
      return LinkCodec.MAX_CHUNK_BYTES;
    }
    long pages = bytesPerSecond / CHUNKS_PER_SECOND / PAGE_BYTES;
    return Math.clamp(pages * PAGE_BYTES, PAGE_BYTES, LinkCodec.MAX_CHUNK_BYTES);
  }

  /// How long the next chunk has to wait, if the rate stays the same; 0 if it may go now.
  long waitNs(long nowNs, long bytesPerSecond) {
    double earnedBytes = (nowNs - lastNs) / NS_PER_SECOND * bytesPerSecond;
    lastNs = nowNs;
    debtBytes =
        bytesPerSecond == Transfers.UNLIMITED
            ? 0
            : Math.max(debtBytes - earnedBytes, -BURST_SECONDS * bytesPerSecond);
    return debtBytes <= 0 ? 0 : (long) Math.ceil(debtBytes / bytesPerSecond * NS_PER_SECOND);
  }

  /// A chunk goes.
  void spend(int bytes) {
    debtBytes += bytes;
  }
}
