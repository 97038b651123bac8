package io.trivet.server.crossshard.protocol;

/// Bytes that are not a valid message or record. A transport closes the connection, and a member
/// that cannot read one of its records must not serve (T7).
public final class MalformedTransactionException extends Exception {
  private static final long serialVersionUID = 1L;

  /// @param message says what is wrong with the bytes
  public MalformedTransactionException(String message) {
    super(message);
  }
}
