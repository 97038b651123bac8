package io.trivet.raft.group;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.LogPosition;
import io.trivet.raft.NodeId;

/// The configuration with which a lost quorum continues (I1, ADR 0042).
///
/// The survivor may have missed epochs that the lost members began, and one of their disks may come
/// back with frames of those epochs. So the rebuilt group skips far ahead, and its epoch counts as
/// forced: such a copy is fenced, keeps its extra frames in a file and takes a full resync.
public final class RebuildRule {
  /// More failovers than a group makes while one member hears nothing of them.
  private static final int SKIPPED_EPOCHS = 1_000_000;

  /// The same for all changes; the floor rises every few seconds.
  private static final long SKIPPED_VERSIONS = 1_000_000_000;

  private RebuildRule() {}

  /// Whether the quorum was rebuilt after the first configuration and no later than the second.
  public static boolean isBetween(GroupConfig before, GroupConfig after) {
    return after.epoch() - before.epoch() >= SKIPPED_EPOCHS;
  }

  /// Continues from the newest configuration that the survivor has, committed or not. No process
  /// leads the new epoch: a member is promoted, resumes or is forced as after any other failure.
  public static GroupConfig rebuilt(GroupConfig last) {
    int epoch = Math.addExact(last.epoch(), SKIPPED_EPOCHS);
    ConfigVersion at = new ConfigVersion(epoch, last.at().version() + SKIPPED_VERSIONS);
    NodeId primary = last.primary();
    if (primary == null) {
      throw new IllegalArgumentException("a group that was never bootstrapped cannot be rebuilt");
    }
    return last.withEpoch(at, primary, last.inSync()).forced();
  }

  /// A stand-in for the last configuration, if no member has any.
  ///
  /// @param version the newest that the group is known to have reached
  /// @param inSync members that no disk has
  public static GroupConfig unknown(long version, InSyncSet inSync, CommitPolicy policy) {
    int epoch = Math.toIntExact(1 + version / SKIPPED_VERSIONS * SKIPPED_EPOCHS);
    ConfigVersion at = new ConfigVersion(epoch, version + 1);
    return new GroupConfig(
        at, inSync.nodes().getFirst(), false, inSync, policy, LogPosition.START, 0);
  }

  /// Whether the quorum was rebuilt between two versions. Ordinary changes would need more than a
  /// century to skip as far.
  static boolean isBetween(long version, long laterVersion) {
    return laterVersion / SKIPPED_VERSIONS > version / SKIPPED_VERSIONS;
  }
}
