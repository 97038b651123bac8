package io.trivet.storage.txn;

/// A string has no room on the heap. It lives in native memory, of which there is more, and
/// SETRANGE or APPEND made it without ever holding it whole. Nothing has changed.
public final class StringTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  StringTooLargeException(int bytes) {
    super("a string of " + bytes + " bytes", null, false, false);
  }
}
