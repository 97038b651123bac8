package io.trivet.server.tracking;

/// How a client tracks keys.
///
/// @param redirect the number of the client that is told in its place, or 0
/// @param isNoLoop whether it is not told of its own changes
public record TrackingOptions(Mode mode, long redirect, boolean isNoLoop) {

  /// Of which keys it is told.
  public enum Mode {
    /// All that it has read.
    DEFAULT,
    /// Those that it has read after CLIENT CACHING YES.
    OPTIN,
    /// Those that it has read, unless after CLIENT CACHING NO.
    OPTOUT,
    /// All that begin with one of its prefixes.
    BCAST
  }
}
