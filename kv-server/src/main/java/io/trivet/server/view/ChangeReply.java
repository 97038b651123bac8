package io.trivet.server.view;

/// The answer to an operator's request about the cluster's layout.
///
/// @param text lines `name:value` for [Kind#OK], else the reason
public record ChangeReply(Kind kind, String text) {
  /// The names are on the wire: never change, never reuse.
  public enum Kind {
    OK,
    /// The request is malformed.
    INVALID,
    /// It is unsafe or impossible; nothing has changed.
    REFUSED,
    /// The map's leader cannot take it now; nothing has changed.
    TRY_AGAIN,
    /// It may have been committed, or may be later.
    IN_DOUBT
  }
}
