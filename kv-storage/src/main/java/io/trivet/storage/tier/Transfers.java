package io.trivet.storage.tier;

import io.trivet.storage.time.Clock;
import java.io.InterruptedIOException;

/// Limits the rate of a copy's transfers, and ends them when the copy stops.
record Transfers(Tier tier, TierLoop loop) {
  /// Waits until so many bytes are due.
  void pace(long bytes, long startNs) throws InterruptedIOException {
    long rate = tier.options().bytesPerSecond();
    loop.pause(
        rate == 0
            ? 0
            : bytes * 1_000 / rate - (tier.clock().monotonicNs() - startNs) / Clock.NS_PER_MS);
  }

  void requireRunning() throws InterruptedIOException {
    loop.pause(0);
  }
}
