package io.trivet.storage.page;

import org.jspecify.annotations.Nullable;

/// Where the leaves of one [PageSet] are allocated, and what all its nodes take.
final class PageMemory {
  private final PageLimits limits;
  private @Nullable PageMeter meter;
  private long heapBytes;
  private long nativeBytes;

  PageMemory(PageLimits limits) {
    this.limits = limits;
  }

  PageLimits limits() {
    return limits;
  }

  boolean isNative() {
    return meter != null;
  }

  /// New leaves are native from now on, and the meter hears of all memory.
  void useNative(PageMeter newMeter) {
    meter = newMeter;
    newMeter.addHeap(heapBytes);
  }

  /// Another meter counts its memory from now on, if it has one.
  void moveTo(PageMeter next) {
    if (meter != null) {
      meter.addHeap(-heapBytes);
      meter.addNative(-nativeBytes);
      next.addHeap(heapBytes);
      next.addNative(nativeBytes);
      meter = next;
    }
  }

  void addHeap(long bytes) {
    heapBytes += bytes;
    if (meter != null) {
      meter.addHeap(bytes);
    }
  }

  /// Of the blocks that its leaves have.
  void addOwnNative(long bytes) {
    nativeBytes += bytes;
  }

  /// Of the blocks that are allocated, for its leaves or a snapshot of them; by any thread.
  void meterNative(long bytes) {
    if (meter != null) {
      meter.addNative(bytes);
    }
  }

  long heapBytes() {
    return heapBytes;
  }

  long nativeBytes() {
    return nativeBytes;
  }
}
