package io.trivet.server.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.trivet.storage.memory.ProcessMemory;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;

/// Returns memory to the operating system after the data has shrunk, as by FLUSHALL or a mass
/// expiry, and after a burst of work. Otherwise the heap shrinks only at a collection that an idle
/// server never needs, and the C allocator keeps the blocks of large values.
///
/// Threads: one calls [#look].
public final class MemoryRelease {

  /// A smaller decrease is not worth a collection.
  private static final long LEAST_BYTES = 32 << 20;

  /// The data must stay small for so many looks: a database that is refilled needs its memory.
  private static final int LOW_LOOKS = 3;

  /// So many garbage collections show a burst, in which the heap may have grown.
  private static final int BURST_COLLECTIONS = 16;

  /// A burst is over after so many looks without a collection. A heap that shrinks sooner would
  /// have to grow again for each burst of a periodic load.
  private static final int QUIET_LOOKS = 60;

  private static final String MIN_FREE_PERCENT = "MinHeapFreeRatio";
  private static final String MAX_FREE_PERCENT = "MaxHeapFreeRatio";

  private final Runnable release;
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();
  private long peakBytes;
  private int lowLooks;
  private long seenCollections;
  private long releasedCollections;
  private int quietLooks;

  /// @param release has [#releaseNow] run, without waiting for it
  public MemoryRelease(Runnable release) {
    this.release = release;
  }

  /// Notes what keys and values take, about once a second. Releases memory once they have shrunk to
  /// half of their peak, or a burst is over.
  public void look(long usedBytes) {
    look(usedBytes, collections());
  }

  void look(long usedBytes, long collections) {
    quietLooks = collections == seenCollections ? quietLooks + 1 : 0;
    seenCollections = collections;
    boolean isBurstOver =
        quietLooks == QUIET_LOOKS && collections - releasedCollections >= BURST_COLLECTIONS;
    peakBytes = Math.max(peakBytes, usedBytes);
    boolean isLow = usedBytes <= peakBytes / 2 && peakBytes - usedBytes >= LEAST_BYTES;
    lowLooks = isLow ? lowLooks + 1 : 0;
    if (lowLooks == LOW_LOOKS || isBurstOver) {
      peakBytes = usedBytes;
      lowLooks = 0;
      releasedCollections = collections;
      release.run();
    }
  }

  private long collections() {
    return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
  }

  /// Shrinks the heap and trims the allocators, which may take seconds. The heap is left alone
  /// where its collection would stop all threads, because that could cost a primary its lease.
  public static synchronized void releaseNow() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (hasGrown(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage())
        && isEnabled(jvm, "UseG1GC")
        && isEnabled(jvm, "ExplicitGCInvokesConcurrent")) {
      shrinkHeap();
    }
    ProcessMemory.OWN.trim();
  }

  /// Even a concurrent collection pauses for tens of milliseconds, which a small gain is not worth.
  private static boolean hasGrown(MemoryUsage heap) {
    return heap.getCommitted() - heap.getInit() >= LEAST_BYTES;
  }

  private static boolean isEnabled(HotSpotDiagnosticMXBean jvm, String option) {
    try {
      return Boolean.parseBoolean(jvm.getVMOption(option).getValue());
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// The collector would keep over three times what is in use.
  static void shrinkHeap() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    String usual = jvm.getVMOption(MAX_FREE_PERCENT).getValue();
    jvm.setVMOption(MAX_FREE_PERCENT, jvm.getVMOption(MIN_FREE_PERCENT).getValue());
    try {
      System.gc();
    } finally {
      jvm.setVMOption(MAX_FREE_PERCENT, usual);
    }
  }
}
