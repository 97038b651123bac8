package io.trivet.storage.memory;

import java.io.IOException;
import java.io.Serial;

/// There is no memory for what was asked, and nothing can go that would make room: nothing of it
/// was done.
public final class MemoryFullException extends IOException {

  @Serial private static final long serialVersionUID = 1;

  private final boolean isRequestTooLarge;

  /// @param bytes that were asked for
  public MemoryFullException(long bytes) {
    this(bytes, false);
  }

  private MemoryFullException(long bytes, boolean isRequestTooLarge) {
    super("no memory for " + bytes + " bytes more");
    this.isRequestTooLarge = isRequestTooLarge;
  }

  /// For a request that needs so many bytes of a collection at once, more than it may ever have.
  public static MemoryFullException ofRequest(long bytes) {
    return new MemoryFullException(bytes, true);
  }

  /// Whether the same request would fail in an empty memory too.
  public boolean isRequestTooLarge() {
    return isRequestTooLarge;
  }
}
