package io.trivet.cli.node;

import java.io.IOException;

/// A server answers, and does not let the tools in.
public final class PasswordRefusedException extends IOException {
  /// With which its message begins.
  static final String WORDS = "the password is refused: ";

  private static final long serialVersionUID = 1;

  PasswordRefusedException(String answer) {
    super(WORDS + answer);
  }
}
