package io.trivet.storage.txn;

/// Room on the heap for a string that a command reads or makes, before it changes anything.
public final class HeapStrings {

  /// The other threads need the rest.
  private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 4 * 3;

  /// Where less than this is not to be had, the heap is exhausted and the process has to end.
  private static final int LARGE_BYTES = 16 << 20;

  private HeapStrings() {}

  /// So many zeros.
  ///
  /// @throws StringTooLargeException if the heap has no room for them
  public static byte[] allocate(int bytes) {
    if (bytes > MOST_BYTES) {
      throw new StringTooLargeException(bytes);
    }
    try {
      return new byte[bytes];
    } catch (OutOfMemoryError e) {
      if (bytes < LARGE_BYTES) {
        throw e;
      }
      throw new StringTooLargeException(bytes);
    }
  }
}
