package io.trivet.server.cluster.host;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.ShardState;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.server.cluster.host.MemberRunner.RunningMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.view.GroupAccess;
import org.jspecify.annotations.Nullable;

/// What a host has of one shard: a directory, perhaps a running member, and the step in flight.
///
/// Threads: the host's; [#member] is read by any.
final class HostedShard {
  final int number;
  @Nullable StoredMember stored;
  @Nullable MemberSpec spec;
  volatile @Nullable RunningMember member;

  /// Of a split's child, from its beginning until it is adopted or discarded.
  @Nullable HostedClone clone;

  /// Null until the member's vote has started.
  @Nullable ConfigQuorum quorum;

  GroupConfig committed = GroupConfig.NONE;
  boolean isCurrent;
  boolean isReading;

  /// Null if no step is in flight.
  @Nullable MemberStep step;

  /// Whether the data of the spec before a reopening may still be open.
  boolean isClosingCopy;

  /// Steps that failed in a row, and when the next may begin.
  int failures;

  long retryNs;

  HostedShard(int number, @Nullable StoredMember stored) {
    this.number = number;
    this.stored = stored;
  }

  MemberDiff.State state() {
    return new MemberDiff.State(stored, spec, committed, isCurrent);
  }

  /// Whether only a new map, configuration or role can give the host work for it.
  boolean isSettled() {
    ShardState state = committed.shard();
    return step == null
        && failures == 0
        && clone == null
        && group() != null
        && !needsConfirmation()
        && (state == null || state.split() == null);
  }

  /// Whether its data is open or about to be. A clone counts, so that the node is divided before
  /// the split pauses writes.
  boolean hasOpenCopy() {
    return isClosingCopy || clone != null || (spec != null && spec.hasCopy());
  }

  /// The group of its running member, or null.
  @Nullable GroupAccess group() {
    RunningMember running = member;
    return running == null ? null : running.group();
  }

  /// See [RunningMember#rosterStatus].
  @Nullable RosterStatus rosterStatus() {
    RunningMember running = member;
    return running == null ? null : running.rosterStatus();
  }

  /// Tells the vote which enlistment the directory records.
  void tellEnlistment() {
    if (quorum != null && stored != null) {
      quorum.enlisted(stored.enlistedVersion());
    }
  }

  /// See [RunningMember#splitCopy].
  @Nullable SplitCopy splitCopy() {
    RunningMember running = member;
    return running == null ? null : running.splitCopy();
  }

  /// Whether it must learn from a majority how current its configuration is: to follow a roster, or
  /// to know that the quorum of a pending child has formed.
  boolean needsConfirmation() {
    boolean isChild = spec != null && spec.bootstrap() == GroupSettings.Bootstrap.QUORUM;
    return !isCurrent && (isChild || committed.roster() != null);
  }

  /// Notes a committed configuration, unless a newer one is known.
  void observed(GroupConfig config) {
    if (config.at().isAfter(committed.at())) {
      committed = config;
    }
  }
}
