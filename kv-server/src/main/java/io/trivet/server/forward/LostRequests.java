package io.trivet.server.forward;

/// The unanswered requests about which a [Greeting] asks.
///
/// @param connection as its [Welcome] has named it
/// @param afterPosition all requests within so many bytes were answered
public record LostRequests(long connection, long afterPosition) {
  /// Asks nothing.
  static final LostRequests NONE = new LostRequests(0, 0);
}
