package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.ShardState;
import io.trivet.raft.map.MapShard.State;
import java.util.List;

/// Records in the map what the shards have committed: first rosters, completed changes of members,
/// and the outcome of splits. Intermediate rosters are not recorded, so a move costs two map
/// versions, which it shares with all other changes of the same moment.
final class ShardReports {
  /// For how long a port that a member has left is given to no other shard.
  static final long QUARANTINE_MS = 10 * 60_000;

  private ShardReports() {}

  static void record(MapEdit edit, Observations seen, long nowEpochMs) {
    for (MapShard child : edit.shards()) {
      if (child.isChild()) {
        closeSplit(edit, seen, child);
      }
    }
    for (MapShard shard : edit.shards()) {
      ShardStatus status = seen.shard(shard.number());
      if (status != null && !shard.isChild()) {
        record(edit, shard.withState(State.ACTIVE), status, nowEpochMs);
      }
    }
  }

  /// A child is published once it has a primary, serving or not: a child that needs a repair in
  /// order to serve must be active to get it.
  private static void closeSplit(MapEdit edit, Observations seen, MapShard child) {
    MapShard parent = edit.shard(child.parent());
    ShardStatus ofChild = seen.shard(child.number());
    ShardStatus ofParent = seen.shard(parent.number());
    // A child of a map that was recovered may have split since.
    if (ofChild != null && ofChild.state().range().first() == child.range().first()) {
      edit.activate(child);
    } else if (ofParent != null && isAborted(ofParent.state(), parent, child)) {
      if (child.state() == State.CANCELLED) {
        edit.dropShard(child.number());
        edit.intend(parent);
      } else {
        Moves.cancelSplit(edit, parent); // the rebuild of the parent's quorum has barred it
      }
    }
  }

  private static boolean isAborted(ShardState state, MapShard parent, MapShard child) {
    return state.lastChild() >= child.number() && state.range().equals(parent.range());
  }

  private static void record(MapEdit edit, MapShard shard, ShardStatus status, long nowEpochMs) {
    edit.put(shard);
    long followed = status.roster().mapVersion();
    if (followed > shard.versions().intent() && followed < edit.version()) {
      // It follows a map that a recovery has lost, and would ignore this older intent.
      edit.intend(shard);
    } else if (!shard.isSettled()
        && followed == shard.versions().intent()
        && edit.childOf(shard.number()) == null
        && isCarriedOut(shard, status)) {
      settle(edit, shard, status, nowEpochMs);
    }
  }

  private static boolean isCarriedOut(MapShard shard, ShardStatus status) {
    List<NodeId> wanted = shard.wanted();
    return status.isSettled()
        && status.state().split() == null
        && status.state().range().equals(shard.range())
        && status.roster().entries().size() == wanted.size()
        && wanted.stream().allMatch(node -> status.role(node) == shard.wantedRole(node))
        && status.inSync().containsAll(shard.receivers());
  }

  private static void settle(MapEdit edit, MapShard shard, ShardStatus status, long nowEpochMs) {
    for (MapMember member : shard.placement()) {
      if (member.wanted() == MemberRole.NONE) {
        edit.quarantine(
            new FreedPort(
                member.node(), member.portOffset(), shard.number(), nowEpochMs + QUARANTINE_MS));
      }
    }
    MapShard.Versions at = shard.versions();
    edit.put(
        shard
            .withPreferred(shard.wantedPrimary())
            .withPlacement(shard.placementAsWanted())
            .withVersions(
                new MapShard.Versions(
                    at.intent(), at.intent(), status.roster().version(), at.preferred())));
    edit.endRepair(shard.number());
  }
}
