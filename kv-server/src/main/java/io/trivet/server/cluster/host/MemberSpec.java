package io.trivet.server.cluster.host;

import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.raft.map.PolicySettings;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.GroupSettings.Bootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Everything that a member of a shard is made from. Immutable.
///
/// @param portOffset of its client port above the node port; 0 if the map gives it no port
/// @param members that the map lists, joining and leaving ones included, and `self`
/// @param copyVersion the configuration version that gave it its copy; 0 without one
/// @param settings of the cluster map, with this shard's policy
/// @param intent null while the shard can have no roster
/// @param required the role that the node needs this member in to be ready; `NONE` while it moves
///   in or out or changes its role
/// @param isLeavingCopy whether it has a copy that is being moved out, on which the shard depends
///   until the replacement is in sync
public record MemberSpec(
    int shard,
    String groupId,
    int portOffset,
    GroupMember self,
    List<GroupMember> members,
    Bootstrap bootstrap,
    long copyVersion,
    Map<String, String> settings,
    @Nullable ShardIntent intent,
    MemberRole required,
    boolean isLeavingCopy) {

  /// The member of a node, in the role that its directory records.
  static MemberSpec of(ClusterMap map, MapShard shard, NodeId node, StoredMember stored) {
    MapMember place = shard.member(node);
    int portOffset = place == null ? 0 : place.portOffset();
    // Clients are sent to node ports, which a member has both before and after its conversion.
    boolean isConverting = ConvertedFrom.mayHaveStandaloneMembers(map, shard);
    GroupMember self = member(map, node, isConverting ? 0 : portOffset, stored.hasCopy());
    List<GroupMember> members = new ArrayList<>();
    for (MapMember each : shard.placement()) {
      members.add(
          each.node().equals(node)
              ? self
              : member(map, each.node(), isConverting ? 0 : each.portOffset(), each.isCopy()));
    }
    if (place == null) {
      members.add(self);
    }
    boolean isSettled = place != null && !shard.isChild() && place.wanted() == place.reported();
    return new MemberSpec(
        shard.number(),
        map.groupId(shard),
        portOffset,
        self,
        List.copyOf(members),
        bootstrap(shard, node),
        stored.hasCopy() ? stored.copyVersion() : 0,
        PolicySettings.ofShard(map, shard.number()),
        map.intent(shard),
        isSettled ? shard.wantedRole(node) : MemberRole.NONE,
        stored.hasCopy()
            && place != null
            && place.reported() == MemberRole.COPY
            && place.wanted() != MemberRole.COPY);
  }

  private static GroupMember member(ClusterMap map, NodeId id, int portOffset, boolean hasCopy) {
    MapNode node = Objects.requireNonNull(map.node(id));
    GroupMember.Kind kind = hasCopy ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER;
    return new GroupMember(id, kind, node.client().above(portOffset), node.peer());
  }

  /// E8.
  private static Bootstrap bootstrap(MapShard shard, NodeId node) {
    if (!shard.mayBootstrap(node)) {
      return Bootstrap.NOTHING;
    }
    return shard.isChild() ? Bootstrap.QUORUM : Bootstrap.GROUP;
  }

  /// Whether it opens data.
  public boolean hasCopy() {
    return !self.isVoter();
  }

  /// Its group, with the policy and the times of the member's configuration.
  public GroupSettings group(Config config) {
    return GroupSettings.of(config, groupId, self, members, bootstrap, copyVersion);
  }

  /// Whether a member that runs as this one can follow the other without closing its data and port.
  boolean canBecome(MemberSpec other) {
    return hasCopy() == other.hasCopy()
        && copyVersion == other.copyVersion
        && portOffset == other.portOffset;
  }
}
