package io.trivet.server.link;

import java.io.IOException;
import java.io.Serial;

/// A link cannot continue without an operator (M4). Any other `IOException` is worth a retry.
public final class BrokenLinkException extends IOException {
  /// The code of the error replies that mean the same.
  public static final String CODE = "LINKBROKEN";

  @Serial private static final long serialVersionUID = 1;

  public BrokenLinkException(String message) {
    super(message);
  }

  /// A reason for which only a new seed helps.
  public static BrokenLinkException needsReseed(String reason) {
    return new BrokenLinkException(reason + ". Run kv mirror reseed");
  }
}
