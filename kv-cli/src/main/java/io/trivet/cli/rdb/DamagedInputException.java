package io.trivet.cli.rdb;

import java.io.IOException;

/// Bytes that no Redis has written, or a newer one than this version knows.
public final class DamagedInputException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedInputException(String message) {
    super(message);
  }
}
