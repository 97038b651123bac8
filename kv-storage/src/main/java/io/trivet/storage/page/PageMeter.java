package io.trivet.storage.page;

/// Hears each change of the memory that the pages of a [PageSet] take.
public interface PageMeter {
  /// Of branches and other objects; negative if they are freed.
  void addHeap(long bytes);

  /// Of leaves; negative if they are freed.
  void addNative(long bytes);
}
