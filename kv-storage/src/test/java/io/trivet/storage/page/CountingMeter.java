package io.trivet.storage.page;

/// Sums what it hears.
public final class CountingMeter implements PageMeter {
  private long heapBytes;
  private long nativeBytes;

  @Override
  public void addHeap(long bytes) {
    heapBytes += bytes;
  }

  @Override
  public void addNative(long bytes) {
    nativeBytes += bytes;
  }

  /// Of branches and other objects.
  public long heapBytes() {
    return heapBytes;
  }

  /// Of leaves.
  public long nativeBytes() {
    return nativeBytes;
  }
}
