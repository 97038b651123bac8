package io.trivet.storage.store;

import java.io.Serial;

/// A read with [RemoteReads#REFUSE] has met a stub.
public final class RemoteRowException extends StoreException {
  @Serial private static final long serialVersionUID = 1;

  private final byte[] start;
  private final int length;

  /// @param start of an entry's value
  /// @param length of the whole value
  public RemoteRowException(byte[] start, int length) {
    super("the value is in the object store", null);
    this.start = start;
    this.length = length;
  }

  public byte[] start() {
    return start;
  }

  public int length() {
    return length;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
