package io.trivet.raft.peer;

import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Counts failed handshakes and logs them, at most one line in ten seconds for each reason.
///
/// Threads: any.
final class RefusalLog {
  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
  private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier clockNs;
  private final Map<PeerRefusal, Tally> tallies = new EnumMap<>(PeerRefusal.class); // by this

  private static final class Tally {
    long count;
    long countAtLastLine;
    long lastLineNs;
  }

  RefusalLog(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// @param direction `to=NODE` or `from=NODE`
  void failed(String direction, @Nullable SocketAddress remote, PeerRefusal refusal) {
    long nowNs = clockNs.getAsLong();
    long unlogged;
    synchronized (this) {
      Tally tally = tally(refusal);
      tally.count++;
      if (tally.countAtLastLine > 0 && nowNs - tally.lastLineNs < QUIET_NS) {
        return;
      }
      unlogged = tally.count - tally.countAtLastLine - 1;
      tally.countAtLastLine = tally.count;
      tally.lastLineNs = nowNs;
    }
    LOG.atLevel(refusal == PeerRefusal.REMOVED ? Level.INFO : Level.WARN)
        .log(
            "peer handshake failed {} remote={} why={} unlogged={} reason={}",
            direction,
            SocketText.of(remote),
            refusal.label(),
            unlogged,
            refusal.explanation());
  }

  /// Counts a failure that needs no line.
  synchronized void expected(PeerRefusal refusal) {
    Tally tally = tally(refusal);
    tally.count++;
  }

  synchronized long count(PeerRefusal refusal) {
    return tally(refusal).count;
  }

  private Tally tally(PeerRefusal refusal) {
    return tallies.computeIfAbsent(refusal, _ -> new Tally());
  }
}
