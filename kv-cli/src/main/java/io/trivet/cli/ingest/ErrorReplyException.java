package io.trivet.cli.ingest;

import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.io.Serial;

/// A server has answered with an error.
public final class ErrorReplyException extends IOException {
  @Serial private static final long serialVersionUID = 1;

  private final String code;

  public ErrorReplyException(String message, RespValue.Failure reply) {
    super(message);
    this.code = reply.code();
  }

  /// Whether the user lacks a permission, so that a retry cannot help.
  public boolean isDenied() {
    return code.equals("NOPERM");
  }
}
