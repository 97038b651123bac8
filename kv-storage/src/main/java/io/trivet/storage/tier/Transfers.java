package io.trivet.storage.tier;

import io.trivet.storage.pack.PackId;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import org.jspecify.annotations.Nullable;

/// Uploads and downloads whole packs at a limited rate.
record Transfers(Tier tier, TierLoop loop) {
  void upload(PackId pack, byte[] content) throws IOException {
    long startNs = tier.clock().monotonicNs();
    tier.client().put(pack.key(), content);
    pace(content.length, startNs);
  }

  /// Null if it is missing or corrupt.
  byte @Nullable [] download(PackId pack) throws IOException {
    long startNs = tier.clock().monotonicNs();
    byte[] content = tier.client().get(pack.key());
    pace(content == null ? 0 : content.length, startNs);
    return content != null && pack.matches(content) ? content : null;
  }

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
