package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.ResumeState;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardState;
import io.trivet.raft.SplitRecord;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The part of [LegalStep] that checks a shard's members and slots. It shares no code with
/// [ShardMachine].
final class LegalShardStep {

  private LegalShardStep() {}

  /// E5: whether every in-sync member is a copy of the roster, if there is one.
  static boolean countsOnlyCopies(GroupConfig config) {
    return config.inSync().nodes().stream().allMatch(config::mayHoldCopy);
  }

  /// Whether a step that changes the shard's state is legal.
  static boolean isLegal(GroupConfig before, GroupConfig after) {
    ShardState old = before.shard();
    ShardState shard = after.shard();
    if (shard == null) {
      return false;
    }
    if (before.epoch() == 0) {
      return beginsChild(after, shard);
    }
    if (!keepsTheRest(before, after)) {
      return false;
    }
    if (old != null && after.isReleased()) {
      return splits(before, old, after, shard);
    }
    boolean keepsInSync = after.inSync().equals(before.inSync());
    if (old == null) {
      return !after.isReleased() && keepsInSync && isInitial(shard);
    }
    if (!shard.range().equals(old.range())) {
      return false; // E9
    }
    if (shard.roster().equals(old.roster())) {
      return keepsInSync && closesSplit(old, shard);
    }
    if (!Objects.equals(shard.split(), old.split()) || shard.lastChild() != old.lastChild()) {
      return false;
    }
    return shard.roster().entries().equals(old.roster().entries())
        ? keepsInSync && followsNewerMap(old.roster(), shard.roster())
        : old.split() == null && changesOneMember(before, old.roster(), after, shard.roster());
  }

  /// E10: a child begins above its parent's epochs, with every copy in sync.
  private static boolean beginsChild(GroupConfig after, ShardState shard) {
    return isInitial(shard)
        && !after.isReleased()
        && after.epoch() > Math.max(1, after.floor().epoch())
        && after.forcedEpoch() == 0
        && after.resume().equals(ResumeState.NONE)
        && after.inSync().nodes().equals(shard.roster().copies());
  }

  private static boolean isInitial(ShardState shard) {
    Roster roster = shard.roster();
    return shard.lastChild() == 0
        && roster.version() == 0
        && roster.wantedCopies() == roster.copies().size();
  }

  /// E13: only an unreleased primary changes the shard, and its role and policy stay as they are.
  private static boolean keepsTheRest(GroupConfig before, GroupConfig after) {
    return after.epoch() == before.epoch()
        && !before.isReleased()
        && Objects.equals(after.primary(), before.primary())
        && after.policy().equals(before.policy())
        && after.leaseMs() == before.leaseMs()
        && after.peerVersion() == before.peerVersion()
        && after.forcedEpoch() == before.forcedEpoch()
        && after.resume().equals(before.resume().withoutReports())
        && after.floor().compareTo(before.floor()) >= 0
        && after.floor().epoch() <= after.epoch();
  }

  /// E2, E9, E10: the release divides the range between parent and child, and records how.
  private static boolean splits(
      GroupConfig before, ShardState old, GroupConfig after, ShardState shard) {
    SplitRecord split = shard.split();
    return split != null
        && old.split() == null
        && old.roster().entries().size() == Roster.VOTES
        && shard.roster().equals(old.roster())
        && split.child() > old.lastChild()
        && shard.range().first() == old.range().first()
        && split.range().last() == old.range().last()
        && split.parentEpoch() == before.epoch()
        && split.end().equals(after.floor())
        && split.policy().equals(before.policy())
        && after.inSync().equals(before.inSync())
        && after.inSync().nodes().equals(old.roster().copies())
        && split.clones().nodes().equals(old.roster().copies());
  }

  /// A record is cleared, or a child without a record is barred.
  private static boolean closesSplit(ShardState old, ShardState shard) {
    return shard.split() == null
        && (old.split() == null
            ? shard.lastChild() > old.lastChild()
            : shard.lastChild() == old.lastChild());
  }

  private static boolean followsNewerMap(Roster old, Roster roster) {
    return roster.mapVersion() > old.mapVersion() && roster.version() == old.version();
  }

  /// E3: one member joins, leaves, or changes either its vote or its copy.
  private static boolean changesOneMember(
      GroupConfig before, Roster old, GroupConfig after, Roster roster) {
    long version = after.at().version();
    List<NodeId> changed =
        Stream.concat(old.entries().stream(), roster.entries().stream())
            .map(RosterEntry::node)
            .distinct()
            .filter(node -> !Objects.equals(old.find(node), roster.find(node)))
            .toList();
    if (changed.size() != 1
        || roster.version() != version
        || roster.mapVersion() != old.mapVersion()
        || roster.wantedCopies() != old.wantedCopies()) {
      return false;
    }
    NodeId node = changed.getFirst();
    RosterEntry was = old.find(node);
    RosterEntry entry = roster.find(node);
    if (entry == null || (was != null && was.hasCopy() && entry.equals(was.withoutCopy()))) {
      boolean needsOthers = entry != null || before.inSync().contains(node);
      int needed = Math.max(old.wantedCopies(), before.policy().minInSync());
      return after.inSync().equals(before.inSync().without(node))
          && (!needsOthers || after.inSync().size() >= needed); // E6
    }
    return after.inSync().equals(before.inSync())
        && (was == null
            ? !entry.hasVote() && entry.enlistedVersion() == version
            : entry.equals(was.withVote(!was.hasVote()))
                || (!was.hasCopy() && entry.equals(was.withCopy(version))));
  }
}
