package io.trivet.server.process;

import io.trivet.storage.platform.MachineMemory;

/// Decides when to collect a small heap of the serial collector because the machine is nearly full
/// (ADR 0189). That collector lets garbage fill the whole heap first, whatever else the process
/// needs, and only a full collection frees obsolete compiled code.
///
/// Threads: one.
final class SerialHeapPressure {
  /// A smaller gain is not worth a pause.
  private static final long MIN_GAIN_BYTES = 32 << 20;

  private static final long MIN_INTERVAL_MS = 10_000;

  /// With so much live data the heap hardly shrinks, and the pause is long. That data may die at
  /// any time, so the next attempt is only delayed.
  private static final int BUSY_PERCENT = 50;

  private static final long FIRST_BACKOFF_MS = 60_000;
  private static final long MAX_BACKOFF_MS = 3_600_000;

  private final long machineBytes;
  private final long maxHeapBytes;
  private long lastCollections;
  private long earliestMs = Long.MIN_VALUE;
  private long backoffMs = FIRST_BACKOFF_MS;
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
    return machineBytes < MachineMemory.SMALL_BYTES;
  }

  /// Whether the caller should run a full collection now, and then call [#collected].
  boolean isDue(long nowMs, Usage usage) {
    if (usage.fullCollections() > lastCollections) {
      postpone(nowMs, usage);
      shrunkBytes = 0;
    }
    // The memory budget keeps an eighth of the machine free, and a sixteenth for data.
    return usage.overheadBytes() > machineBytes / 16 * 13
        && usage.heapBytes() >= Math.max(maxHeapBytes / 2, shrunkBytes + MIN_GAIN_BYTES)
        && nowMs >= earliestMs;
  }

  /// Records a collection, and what it has left.
  void collected(long nowMs, Usage usage) {
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
    postpone(nowMs, usage);
    shrunkBytes = usage.livePercent() < BUSY_PERCENT ? usage.heapBytes() : 0;
  }

  private void postpone(long nowMs, Usage usage) {
    lastCollections = usage.fullCollections();
    if (usage.livePercent() < BUSY_PERCENT) {
      backoffMs = FIRST_BACKOFF_MS;
      earliestMs = nowMs + MIN_INTERVAL_MS;
    } else {
      earliestMs = nowMs + backoffMs;
    }
  }
}
