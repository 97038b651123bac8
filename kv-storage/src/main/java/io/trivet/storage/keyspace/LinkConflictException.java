package io.trivet.storage.keyspace;

import java.io.Serial;

/// A link forbids a change. The whole command, transaction or script is rolled back (M6, M7).
public final class LinkConflictException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  /// Why the change is refused.
  public enum Reason {
    /// Another site owns the key.
    MIRRORED,
    /// The link has `--fence-after`, and its target has stored nothing for that long.
    LEASE_EXPIRED,
    /// The link's target could not repeat this SWAPDB.
    SWAP
  }

  private final String link;
  private final Reason reason;

  LinkConflictException(String link, Reason reason) {
    super("refused by link " + link, null, false, false);
    this.link = link;
    this.reason = reason;
  }

  /// The name of the link.
  public String link() {
    return link;
  }

  public Reason reason() {
    return reason;
  }
}
