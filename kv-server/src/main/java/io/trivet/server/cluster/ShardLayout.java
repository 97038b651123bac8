package io.trivet.server.cluster;

import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The shards as they are, where the map says how they should be (E9): with the members of their
/// committed rosters, and with the slots that a split has handed over.
final class ShardLayout {
  private ShardLayout() {}

  /// The shards that own slots, by number. A child owns its range once a node has announced its
  /// split or its primary, however long the map takes to activate it.
  static List<MapShard> owners(ClusterMap map, Set<Integer> announced) {
    List<MapShard> owners = new ArrayList<>();
    for (MapShard shard : map.shards()) {
      MapShard child = map.childOf(shard.number());
      if (child == null || !announced.contains(child.number())) {
        owners.add(shard);
      } else {
        int last = child.range().first() - 1;
        owners.add(shard.withRange(new SlotRange(shard.range().first(), last)));
        owners.add(child);
      }
    }
    owners.sort(Comparator.comparingInt(MapShard::number));
    return owners;
  }

  /// A shard with only the members that vote, in their committed roles, and its primary.
  ///
  /// @param own the roster that this node's member knows; null if there is none. The one that the
  ///   map reports counts if it is newer
  /// @param primary a node that is known to serve the shard, or null. If the map does not list it
  ///   there yet, clients reach it through its node port
  static MapShard committed(MapShard shard, @Nullable Roster own, @Nullable NodeId primary) {
    Roster roster = own != null && own.version() > shard.versions().roster() ? own : null;
    List<MapMember> members = new ArrayList<>();
    for (MapMember member : shard.placement()) {
      MemberRole role =
          member.node().equals(primary) ? MemberRole.COPY : role(shard, member, roster);
      if (role != MemberRole.NONE) {
        members.add(new MapMember(member.node(), member.portOffset(), role, role));
      }
    }
    if (primary != null && shard.member(primary) == null) {
      members.add(new MapMember(primary, 0, MemberRole.COPY, MemberRole.COPY));
    }
    MapShard found = shard.withPlacement(members);
    if (found.copies().isEmpty()) {
      return committed(shard, own, shard.preferred()); // the map is older than all copies
    }
    return found.isCopy(shard.preferred()) ? found : found.withPreferred(found.copies().getFirst());
  }

  private static MemberRole role(MapShard shard, MapMember member, @Nullable Roster roster) {
    if (roster == null) {
      return shard.state() == MapShard.State.ACTIVE ? member.reported() : member.wanted();
    }
    if (!roster.hasVote(member.node())) {
      return MemberRole.NONE;
    }
    return roster.hasCopy(member.node()) ? MemberRole.COPY : MemberRole.VOTER;
  }
}
