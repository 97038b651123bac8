package io.trivet.storage.repository;

import java.util.List;

/// Archived WAL of a recovery point that a restore leaves out to keep transactions whole (T13).
///
/// @param first the first omitted frame
/// @param bytes of that frame and all later ones of the shard
/// @param neededShard the shard whose restored WAL lacks a frame that `first` depends on
/// @param children the shards that the omitted WAL has split off, and that are not restored
public record Omission(
    int shard, FrameMark first, long bytes, int neededShard, List<Integer> children) {
  /// The `neededShard` of WAL that may follow a restore, unlike another shard's timeline.
  public static final int AFTER_RESTORE = 0;
}
