package io.trivet.server.process;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Predicts long garbage collection pauses (ADR 0123). Their length follows the live objects, of
/// which a node has few unless it works on a large request.
///
/// Threads: one, which samples at each heartbeat.
public final class HeapPressure {
  /// About 10,000 keys of a request across shards.
  private static final long REQUEST_BYTES = 4 << 20;

  /// Between two samples. This shows a standby's replay of a large frame, which has no budget.
  private static final long PROMOTED_BYTES = 8 << 20;

  /// G1 counts large arrays as old at once, such as a checkpoint's buffers. They take little time
  /// to collect, so there growth counts only with a pause.
  private static final long G1_PROMOTION_PAUSE_MS = 50;

  private static final long LONG_PAUSE_MS = 150;
  private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(10);

  /// @param pausedMs since the start of the JVM
  record Sample(long nowNs, long requestBytes, long oldBytes, long pausedMs) {}

  private final Supplier<Sample> sampler;
  private final long promotionPauseMs;
  private Sample last;
  private long highUntilNs;

  HeapPressure(boolean isG1, Supplier<Sample> sampler) {
    this.promotionPauseMs = isG1 ? G1_PROMOTION_PAUSE_MS : 0;
    this.sampler = sampler;
    this.last = sampler.get();
    this.highUntilNs = last.nowNs();
  }

  /// Watches this JVM, whose requests hold `requestBytes`.
  public static HeapPressure ofProcess(LongSupplier monotonicNs, LongSupplier requestBytes) {
    List<MemoryPoolMXBean> old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> GcWatchdog.OLD_POOLS.contains(pool.getName()))
            .toList();
    List<GarbageCollectorMXBean> pausing =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles")) // those are concurrent
            .toList();
    return new HeapPressure(
        old.stream().anyMatch(pool -> pool.getName().startsWith("G1")),
        () ->
            new Sample(
                monotonicNs.getAsLong(),
                requestBytes.getAsLong(),
                old.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum(),
                pausing.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum()));
  }

  /// Takes a sample, and returns whether a long pause is likely.
  public boolean isHigh() {
    Sample now = sampler.get();
    boolean hasGrown = now.oldBytes() - last.oldBytes() >= PROMOTED_BYTES;
    if (now.requestBytes() >= REQUEST_BYTES
        || now.pausedMs() - last.pausedMs() >= (hasGrown ? promotionPauseMs : LONG_PAUSE_MS)) {
      highUntilNs = now.nowNs() + HOLD_NS;
    }
    last = now;
    return now.nowNs() - highUntilNs < 0;
  }
}
