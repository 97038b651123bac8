package io.trivet.server.receipt;

import java.util.Map;

/// What became of the unanswered requests of a forwarding connection.
///
/// @param completeAfter beyond this position, a request without an entry has not started
/// @param byPosition see [ConnectionReceipts]
public record Outcomes(long completeAfter, Map<Long, Outcome> byPosition) {
  /// Nothing is known about the connection.
  public static final Outcomes UNKNOWN = new Outcomes(Long.MAX_VALUE, Map.of());

  /// The outcome of the request at a position.
  public Outcome of(long position) {
    return byPosition.getOrDefault(
        position, position > completeAfter ? Outcome.NOT_APPLIED : Outcome.UNKNOWN);
  }
}
