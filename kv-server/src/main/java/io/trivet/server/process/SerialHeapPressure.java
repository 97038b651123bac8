package io.trivet.server.process;

/// Decides when to collect a small heap of the serial collector because the machine is nearly full
/// (ADR 0189). That collector lets garbage fill the whole heap first, whatever else the process
/// needs, and only a full collection frees obsolete compiled code.
///
/// Threads: one.
final class SerialHeapPressure {
  /// Only below this size does the launcher let one collection shrink the heap.
  private static final long SMALL_MACHINE_BYTES = 768 << 20;

  /// A smaller gain is not worth a pause.
  private static final long MIN_GAIN_BYTES = 32 << 20;

  private static final long MIN_INTERVAL_MS = 10_000;

  /// With more live data the heap would hardly shrink, and the pause would be long.
  private static final int MAX_LIVE_PERCENT = 50;

  private final long machineBytes;
  private final long maxHeapBytes;
  private long lastCollections;
  private long earliestMs = Long.MIN_VALUE;
  private long shrunkBytes;

  /// The JVM at one moment.
  ///
  /// @param overheadBytes the resident memory of the process without its native data
  /// @param heapBytes the committed size
  /// @param livePercent how full the old generation was after its last collection
  /// @param fullCollections since the start of the JVM
  record Usage(long overheadBytes, long heapBytes, long livePercent, long fullCollections) {}

  SerialHeapPressure(long machineBytes, long maxHeapBytes) {
    this.machineBytes = machineBytes;
    this.maxHeapBytes = maxHeapBytes;
  }

  /// Whether this machine can ever need such a collection.
  boolean isSmallMachine() {
    return machineBytes < SMALL_MACHINE_BYTES;
  }

  /// Whether the caller should run a full collection now, and then call [#collected].
  boolean isDue(long nowMs, Usage usage) {
    if (usage.fullCollections() > lastCollections) {
      lastCollections = usage.fullCollections();
      earliestMs = nowMs + MIN_INTERVAL_MS;
      shrunkBytes = 0;
    }
    // The memory budget keeps an eighth of the machine free, and a sixteenth for data.
    return usage.overheadBytes() > machineBytes / 16 * 13
        && usage.heapBytes() >= Math.max(maxHeapBytes / 2, shrunkBytes + MIN_GAIN_BYTES)
        && usage.livePercent() < MAX_LIVE_PERCENT
        && nowMs >= earliestMs;
  }

  /// Records a collection, and what it has left.
  void collected(long nowMs, Usage usage) {
    lastCollections = usage.fullCollections();
    earliestMs = nowMs + MIN_INTERVAL_MS;
    shrunkBytes = usage.heapBytes();
  }
}
