package io.trivet.raft.map;

/// Why a repair or an operation cannot go on for now. Waiting for a turn to transfer is none.
///
/// @param shard that it concerns; [#CLUSTER] if it concerns all
public record Obstacle(int shard, String reason) {
  /// In place of a shard's number.
  public static final int CLUSTER = 0;
}
