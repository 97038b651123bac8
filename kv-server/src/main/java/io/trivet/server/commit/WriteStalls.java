package io.trivet.server.commit;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The waits of a primary's writes that have no bound. One that lasts too long is reported by
/// `/ready`, INFO and the metrics (ADR 0103).
///
/// Threads: any. Bounded by the frames of the commit protocol that wait.
public final class WriteStalls {
  /// Longer than a failover or the removal of a failed standby takes.
  private static final int SHORT_SECONDS = 10;

  /// For what is slow in normal operation too, and for a wait whose cause keeps changing.
  private static final int LONG_SECONDS = 60;

  /// What a write waits for.
  public enum Cause {
    COMMIT(
        SHORT_SECONDS,
        "appended writes are not committed. Check the disks of the primary and its standbys"),
    MEMORY(
        LONG_SECONDS,
        "writes wait for a checkpoint to free memory. Check the disk, or raise maxmemory"),
    WAL_SPACE(
        SHORT_SECONDS,
        "a transaction waits for space in the WAL. Check the disk and its free space"),
    FAILED_LOAD(
        SHORT_SECONDS,
        "a committed transaction cannot load its keys. The log says why; raise maxmemory if they do not fit"),
    OLD_PEERS(
        SHORT_SECONDS,
        "a committed transaction needs a newer peer version. Upgrade all nodes, remove max-peer-version and run kv finalize-upgrade"),
    LOAD(LONG_SECONDS, "a transaction waits for keys from disk or for memory. Check the disk"),
    SCRIPT(LONG_SECONDS, "a transaction waits for a long script or command. See SCRIPT KILL"),
    HOLD(LONG_SECONDS, "a transaction waits for a backup or a planned failover");

    private final int seconds;
    private final String text;

    Cause(int seconds, String text) {
      this.seconds = seconds;
      this.text = text;
    }
  }

  private record Wait(long sinceNs, Cause cause, long causeSinceNs) {
    boolean isStuckAt(long nowNs) {
      return nowNs - causeSinceNs >= SECONDS.toNanos(cause.seconds)
          || nowNs - sinceNs >= SECONDS.toNanos(LONG_SECONDS);
    }
  }

  private final LongSupplier clockNs;

  @GuardedBy("this")
  private final Map<Object, Wait> waits = new LinkedHashMap<>();

  public WriteStalls(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// A write begins or continues to wait, without having made progress.
  public synchronized void waiting(Object waiter, Cause cause) {
    long nowNs = clockNs.getAsLong();
    Wait known = waits.get(waiter);
    if (known == null || known.cause != cause) {
      waits.put(waiter, new Wait(known == null ? nowNs : known.sinceNs, cause, nowNs));
    }
  }

  /// It has made progress, or waits no longer.
  public synchronized void ended(Object waiter) {
    waits.remove(waiter);
  }

  /// Why writes are stuck and what to do, for an operator; empty if none is.
  public synchronized String reason() {
    long nowNs = clockNs.getAsLong();
    for (Wait wait : waits.values()) {
      if (wait.isStuckAt(nowNs)) {
        return "writes have been stuck for "
            + NANOSECONDS.toSeconds(nowNs - wait.sinceNs)
            + " s: "
            + wait.cause.text;
      }
    }
    return "";
  }
}
