package io.trivet.cli.rdb;

import java.io.IOException;

/// Bytes that no Redis has written, or a newer one than this version knows.
public final class DamagedInputException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedInputException(String message) {
    super(message);
  }

  /// What the library throws at bytes that it does not expect.
  DamagedInputException(String message, Throwable cause) {
    super(message, cause);
  }
}
