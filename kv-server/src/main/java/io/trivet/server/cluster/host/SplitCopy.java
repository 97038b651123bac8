package io.trivet.server.cluster.host;

import io.trivet.raft.GroupConfig;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneStatus;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An open copy, as the parent or the child of a split.
///
/// Threads: any; only [#beginClone] blocks.
public interface SplitCopy {
  /// Whether this copy is in sync in that epoch, its WAL has reached it, and the disk has room.
  boolean canClone(int epoch);

  /// Clones this copy into the directory of a child's member, which has no clone.
  OpenClone beginClone(int child, int epoch) throws IOException;

  /// Reports this node's clone to the primary, which may be this copy.
  ///
  /// @param status null if there is none
  /// @param requests given what the primary asks of it; must not block
  void showClone(@Nullable CloneStatus status, Consumer<CloneRequest> requests);

  /// Lets this copy of a child bootstrap its shard, unless another one has (E8). May be repeated.
  ///
  /// @param withSplit a committed configuration of the parent whose record names this shard
  void bootstrapChild(int parent, GroupConfig withSplit);
}
