package io.trivet.raft.agent;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import java.util.List;
import java.util.function.LongConsumer;

/// This node's copy of the group's data, as the agent sees it.
///
/// What takes time is asked for and told when done; each `done` runs once, on the agent's thread,
/// never within the call. If something cannot be done, ever, the node stops (I19): `done` is then
/// not run.
public interface LocalReplica {
  /// What [#beginEpoch] reports if the data lacks some of the shard's slots.
  long LACKS_SLOTS = -1;

  /// The epochs of the log and its end.
  Lineage lineage();

  /// Up to where the log is handed to the operating system.
  long writtenSequence();

  /// Up to where the log is synced.
  long durableSequence();

  /// Up to where the log is visible in the keyspace.
  long appliedSequence();

  /// False while log and data together are no state that ever was: after an image, until the log
  /// has come to its end (I14).
  boolean isWhole();

  /// Whether the log has not been compared with another copy's since this process started, so that
  /// it may be older than it was without showing it, as after the rollback of a disk snapshot. Such
  /// a copy gives the other in-sync member a few seconds to report a longer log before it stands.
  default boolean isUnconfirmed() {
    return false;
  }

  /// Whether the group may begin with this copy, which all others follow then: no other may have
  /// data that is not here.
  boolean mayFound();

  /// Whether the copy is only in memory, and so empty after each start (ADR 0080).
  default boolean isVolatile() {
    return false;
  }

  /// Of a volatile copy: the copies outside the in-sync set that have not said that they are empty.
  /// They are asked from now on, until the configuration changes.
  default List<NodeId> staleCopies(GroupConfig config) {
    return List.of();
  }

  /// The [io.trivet.raft.RosterEntry#copyVersion] for which this copy was created.
  default long copyVersion() {
    return 0;
  }

  /// On the primary: whether that copy, which may be this one, holds WAL that is not archived yet
  /// and that no other in-sync copy has. The copy is not dropped while that is so.
  default boolean isArchiveSource(NodeId copy) {
    return false;
  }

  /// On the primary: whether that standby has applied enough of its log to be admitted.
  default boolean hasApplied(NodeId standby) {
    return true;
  }

  /// On the primary: whether that standby needs more than about a second to apply its log.
  default boolean hasBacklog(NodeId standby) {
    return false;
  }

  /// On a standby: whether more than a negligible part of its log is still to be applied.
  default boolean isApplying() {
    return false;
  }

  /// On the primary: asks the standbys to fsync through that sequence. Their acknowledgements show
  /// when they have.
  default void requestStandbySync(long sequence) {}

  /// Whether the data path made progress of late, or had nothing to do (I26). Any thread.
  boolean isHealthyAt(long nowNs);

  /// Whether what other members say is heard now, and not left waiting by an event loop that is
  /// busy. Any thread.
  boolean hearsAt(long nowNs);

  /// What was promised when it was last saved; [EpochFence#OPEN] on an empty disk. Asked once, at
  /// the start.
  EpochFence fence();

  /// Makes the promise durable.
  void saveFence(EpochFence fence, Runnable done);

  /// Stops following: done when no frame of any primary can enter the log any more, and no
  /// acknowledgement can leave for one, before [AgentListener#follow] asks for it again.
  void detach(Runnable done);

  /// Syncs the log: done when all is durable that was written at the call.
  void sync(Runnable done);

  /// Begins an epoch of this node's own: done when its start is durable and frames of it may be
  /// appended. Called detached; the log's end does not move meanwhile.
  ///
  /// Data that covers more than the shard's range is trimmed by the epoch's first frame (E9).
  ///
  /// @param done given the end of that frame, 0 if none was needed, or [#LACKS_SLOTS]
  void beginEpoch(GroupConfig appointed, LongConsumer done);
}
