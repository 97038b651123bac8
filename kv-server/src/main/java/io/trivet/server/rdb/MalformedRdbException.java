package io.trivet.server.rdb;

/// Bytes that are not valid RDB. The message names what was found, as a noun phrase. Clients can
/// cause it at will, so it has no stack trace.
public final class MalformedRdbException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// For a value that violates its layout or the rules of its type.
  public MalformedRdbException() {
    this("a malformed value");
  }

  MalformedRdbException(String found) {
    super(found, null, false, false);
  }

  /// Throws unless the condition holds.
  public static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new MalformedRdbException();
    }
  }

  static void require(boolean isWellFormed, String found) {
    if (!isWellFormed) {
      throw new MalformedRdbException(found);
    }
  }
}
