package io.trivet.server.link;

import java.io.IOException;
import java.io.Serial;

/// A command, another runner or a split has changed a link since it was read.
public final class LinkChangedException extends IOException {
  /// The code of the error replies that mean the same.
  public static final String CODE = "LINKCHANGED";

  @Serial private static final long serialVersionUID = 1;

  public LinkChangedException(String message) {
    super(message);
  }
}
