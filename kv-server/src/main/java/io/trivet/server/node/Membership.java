package io.trivet.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.RestorePoint;
import io.trivet.raft.peer.Discovery;
import io.trivet.raft.peer.KnownPeers.Stage;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster or standalone group that a node belongs to, as the peer handshake needs it.
///
/// @param cluster one word that no other cluster or group has; on the wire: never change
/// @param members the configured peer address of each node that is a member now
/// @param stage as far as the node's other files tell
/// @param discovery null for a standalone group
record Membership(
    String cluster,
    Supplier<Map<NodeId, NodeAddress>> members,
    Stage stage,
    @Nullable Discovery discovery) {

  /// Of a cluster's node. A converted group keeps its identity, and with it its members' keys. A
  /// restored cluster has one for each restore point.
  ///
  /// @param maps the newest map
  static Membership ofCluster(Supplier<ClusterMap> maps, Discovery discovery) {
    ClusterMap map = maps.get();
    String identity = Objects.requireNonNullElse(ConvertedFrom.groupIdentity(map), map.clusterId());
    String restorePoint = RestorePoint.of(map);
    return new Membership(
        restorePoint.isEmpty() ? identity : identity + "+" + restorePoint,
        () -> maps.get().nodes().stream().collect(Collectors.toMap(MapNode::id, MapNode::peer)),
        map.peerVersion() < PeerVersions.WITH_RECOVERY ? Stage.UPGRADING : Stage.UPGRADED,
        discovery);
  }

  /// Of a member of a standalone group. Most groups are named `main`, so the members' peer
  /// addresses are part of the identity. A member that has voted without ever recording a key has
  /// run with an older peer version; one that has only lost its keys has not.
  static Membership ofGroup(GroupSettings group, Path directory) {
    Map<NodeId, NodeAddress> members =
        group.members().stream().collect(Collectors.toMap(GroupMember::id, GroupMember::peer));
    String described =
        group.members().stream()
            .map(member -> member.id() + "=" + member.peer())
            .sorted()
            .collect(Collectors.joining(" ", group.groupId() + " ", ""));
    boolean isUpgrading =
        Files.exists(directory.resolve("raft")) && !Peering.knownPeersFile(directory).wasWritten();
    return new Membership(
        UUID.nameUUIDFromBytes(described.getBytes(UTF_8)).toString(),
        () -> members,
        isUpgrading ? Stage.UPGRADING : Stage.UNKNOWN,
        null);
  }

  /// The stage of a node that offers these versions. A new one that max-peer-version holds back is
  /// about to work with older nodes.
  Stage stage(PeerVersions offered) {
    boolean isHeldBack = !offered.has(PeerVersions.WITH_RECOVERY);
    return stage == Stage.UNKNOWN && isHeldBack ? Stage.UPGRADING : stage;
  }
}
