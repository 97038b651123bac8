package io.trivet.storage.store;

import java.io.Serial;

/// The disk has no space for what the store was to write. Nothing is lost by it: the same call may
/// do when there is some, unless the store [#isStopped].
public final class StoreFullException extends StoreException {

  @Serial private static final long serialVersionUID = 1;

  private final boolean isStopped;

  /// An exception that says what happened, and where.
  public StoreFullException(String message, boolean isStopped, Throwable cause) {
    super(message, cause);
    this.isStopped = isStopped;
  }

  /// Whether the store writes nothing any more until it is opened anew, space or not.
  public boolean isStopped() {
    return isStopped;
  }
}
