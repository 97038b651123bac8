package io.trivet.server.cluster.leader;

/// What the map's leader shows in its metrics.
///
/// @param repairs that are running
/// @param blockedRepairs that are due and cannot start; 1 if all are paused
/// @param movesLeft of the open operation
/// @param stalledSeconds since that last completed a move or sent data
public record LeaderGauges(
    boolean isLeader, int repairs, int blockedRepairs, int movesLeft, long stalledSeconds) {
  /// Of every other node.
  public static final LeaderGauges NONE = new LeaderGauges(false, 0, 0, 0, 0);
}
