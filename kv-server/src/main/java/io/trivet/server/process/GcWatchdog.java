package io.trivet.server.process;

import com.sun.management.OperatingSystemMXBean;
import io.trivet.storage.memory.Native;
import io.trivet.storage.memory.ProcessMemory;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Ends a process that only collects garbage (ADR 0106). The Serial and G1 collectors throw no
/// `OutOfMemoryError` while each collection frees a little, so such a node would neither serve nor
/// be restarted.
///
/// Each of several consecutive periods must have a full collection, consist almost only of pauses,
/// and leave the old generation full. A suspended process stretches only one period, and an
/// overloaded machine slows the application as much as the collector.
///
/// Threads: one.
public final class GcWatchdog {
  private static final long PERIOD_MS = 2_000;
  private static final int PERIODS = 5;
  private static final int PAUSED_PERCENT = 85;
  private static final int FULL_PERCENT = 85;
  private static final String SERIAL_COLLECTOR = "MarkSweepCompact";
  private static final Set<String> FULL_COLLECTORS =
      Set.of(SERIAL_COLLECTOR, "G1 Old Generation", "PS MarkSweep");
  static final Set<String> OLD_POOLS = Set.of("Tenured Gen", "G1 Old Gen", "PS Old Gen");

  private final SerialHeapShrinker shrinker =
      new SerialHeapShrinker(
          Runtime.getRuntime().maxMemory(),
          () -> ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getCpuLoad());
  private final SerialHeapPressure pressure =
      new SerialHeapPressure(Machine.memoryBytes(), Machine.heapBytes());
  private long lastMs;
  private long lastPausedMs;
  private long lastFullCollections;
  private int periods;

  GcWatchdog(long nowMs) {
    this.lastMs = nowMs;
  }

  /// Watches this JVM until the server has stopped, and drives its [SerialHeapShrinker] and
  /// [SerialHeapPressure].
  public static void run(LongSupplier monotonicNs, CountDownLatch stopped) {
    GcWatchdog watchdog = new GcWatchdog(TimeUnit.NANOSECONDS.toMillis(monotonicNs.getAsLong()));
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    try {
      while (!stopped.await(PERIOD_MS, TimeUnit.MILLISECONDS)) {
        if (watchdog.sample(collectors, monotonicNs.getAsLong())) {
          FatalError.haltForFullHeap();
        }
        collectors.stream()
            .filter(collector -> collector.getName().equals(SERIAL_COLLECTOR))
            .forEach(watchdog::shrinkSerialHeap);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean sample(List<GarbageCollectorMXBean> collectors, long nowNs) {
    long pausedMs = 0;
    long fullCollections = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      pausedMs += collector.getCollectionTime();
      fullCollections +=
          FULL_COLLECTORS.contains(collector.getName()) ? collector.getCollectionCount() : 0;
    }
    return isThrashing(
        TimeUnit.NANOSECONDS.toMillis(nowNs), pausedMs, fullCollections, oldPercent());
  }

  private void shrinkSerialHeap(GarbageCollectorMXBean collector) {
    if (shrinker.isDue(
        lastMs, Runtime.getRuntime().totalMemory(), collector.getCollectionCount())) {
      long beforeMs = collector.getCollectionTime();
      MemoryRelease.shrinkHeap();
      shrinker.collected(collector.getCollectionTime() - beforeMs);
    } else if (pressure.isSmallMachine() && pressure.isDue(lastMs, usage(collector))) {
      MemoryRelease.shrinkHeap();
      ProcessMemory.OWN.trim();
      pressure.collected(lastMs, usage(collector));
    }
  }

  private static SerialHeapPressure.Usage usage(GarbageCollectorMXBean collector) {
    return new SerialHeapPressure.Usage(
        ProcessMemory.OWN.privateBytes() - Native.allocatedBytes(),
        ProcessMemory.OWN.heapBytes(),
        oldPercent(),
        collector.getCollectionCount());
  }

  private static long oldPercent() {
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (OLD_POOLS.contains(pool.getName())) {
        MemoryUsage usage = pool.getCollectionUsage();
        return 100 * usage.getUsed() / Math.max(1, usage.getMax());
      }
    }
    return 0;
  }

  /// Ends a period, with the JVM's totals since its start.
  ///
  /// @param oldPercent how full the old generation was after its last collection
  boolean isThrashing(long nowMs, long pausedMs, long fullCollections, long oldPercent) {
    boolean isLost =
        fullCollections > lastFullCollections
            && 100 * (pausedMs - lastPausedMs) >= PAUSED_PERCENT * (nowMs - lastMs)
            && oldPercent >= FULL_PERCENT;
    periods = isLost ? periods + 1 : 0;
    lastMs = nowMs;
    lastPausedMs = pausedMs;
    lastFullCollections = fullCollections;
    return periods >= PERIODS;
  }
}
