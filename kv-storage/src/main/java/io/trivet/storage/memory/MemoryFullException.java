package io.trivet.storage.memory;

import java.io.IOException;
import java.io.Serial;

/// There is no memory for what was asked, and nothing can go that would make room: nothing of it
/// was done.
public final class MemoryFullException extends IOException {

  @Serial private static final long serialVersionUID = 1;

  private enum Reason {
    FULL,
    OVER_LIMIT,
    TOO_MANY_PAGES
  }

  private final Reason reason;

  /// @param bytes that were asked for
  public MemoryFullException(long bytes) {
    this(bytes, Reason.FULL);
  }

  private MemoryFullException(long bytes, Reason reason) {
    super("no memory for " + bytes + " bytes more");
    this.reason = reason;
  }

  /// For a request that needs so many bytes of a collection at once, more than it may ever have.
  public static MemoryFullException ofRequest(long bytes) {
    return new MemoryFullException(bytes, Reason.TOO_MANY_PAGES);
  }

  /// For a request that adds or loads more than the memory limit allows one request.
  public static MemoryFullException overLimit(long bytes) {
    return new MemoryFullException(bytes, Reason.OVER_LIMIT);
  }

  /// Whether the request was refused for its size, so that waiting for eviction does not help.
  public boolean isOverLimit() {
    return reason == Reason.OVER_LIMIT;
  }

  /// Whether the same request would fail in an empty memory too.
  public boolean isRequestTooLarge() {
    return reason == Reason.TOO_MANY_PAGES;
  }
}
