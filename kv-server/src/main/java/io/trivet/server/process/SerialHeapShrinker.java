package io.trivet.server.process;

import java.util.function.DoubleSupplier;

/// Decides when to shrink a small heap of the serial collector after a burst of large requests.
/// That collector shrinks only in full collections, which a grown heap rarely needs, so the memory
/// would stay lost to keys. [MemoryRelease] does the same for G1.
///
/// Threads: one.
final class SerialHeapShrinker {
  /// The full collection of a larger heap could cost a primary its lease.
  private static final long MAX_HEAP_BYTES = 512 << 20;

  private static final long MAX_PAUSE_MS = 200;

  /// A burst is over after this time without growth or a full collection.
  private static final long QUIET_MS = 60_000;

  /// Consecutive collections return 0, 10, 40 and 100 percent of the excess.
  private static final int COLLECTIONS = 4;

  /// On a busier machine the collector would wait for a processor while all threads are stopped.
  private static final double MAX_CPU_LOAD = 0.5;

  private final long maxHeapBytes;
  private final DoubleSupplier cpuLoad;
  private int idleSamples;
  private long lastHeapBytes;
  private long lastCollections;
  private long quietSinceMs;
  private int remainingCollections;

  /// @param cpuLoad of the machine since its last call, from 0 to 1; negative if unknown
  SerialHeapShrinker(long maxHeapBytes, DoubleSupplier cpuLoad) {
    this.cpuLoad = cpuLoad;
    this.maxHeapBytes = maxHeapBytes;
  }

  /// Whether the caller should run a full collection now, and then call [#collected].
  ///
  /// @param heapBytes the committed size
  /// @param fullCollections of the serial collector, since the start of the JVM
  boolean isDue(long nowMs, long heapBytes, long fullCollections) {
    boolean hasGrown = heapBytes > Math.max(lastHeapBytes, maxHeapBytes / 2);
    if (hasGrown || fullCollections > lastCollections) {
      quietSinceMs = nowMs;
    }
    if (hasGrown && maxHeapBytes <= MAX_HEAP_BYTES) {
      remainingCollections = COLLECTIONS;
    }
    lastCollections = fullCollections;
    lastHeapBytes = heapBytes;
    boolean isWanted = remainingCollections > 0 && nowMs - quietSinceMs >= QUIET_MS;
    idleSamples = isWanted && isMachineIdle() ? idleSamples + 1 : 0;
    return idleSamples > 1; // the first may be an average over hours
  }

  private boolean isMachineIdle() {
    double load = cpuLoad.getAsDouble();
    return load >= 0 && load < MAX_CPU_LOAD;
  }

  /// Records a collection. A long one ends the series, because much of the heap is in use.
  void collected(long pauseMs) {
    lastCollections++;
    lastHeapBytes = Long.MAX_VALUE; // growth by this collection starts no new series
    remainingCollections = pauseMs > MAX_PAUSE_MS ? 0 : remainingCollections - 1;
  }
}
