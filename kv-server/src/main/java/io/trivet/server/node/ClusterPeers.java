package io.trivet.server.node;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupMember;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.view.NodeLinkFacts;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cluster node's connections to the other nodes: the peer port, and the gossip on it.
///
/// Threads: opened and closed by one at a time; everything else on any.
final class ClusterPeers implements AutoCloseable {
  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final NodeAddresses addresses;
  private volatile @Nullable Peering peering;
  private volatile @Nullable NodeTalk talk;

  ClusterPeers(Node node, Config config, ClusterTable table, NodeAddresses addresses) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.addresses = addresses;
  }

  /// Opens the peer port.
  ///
  /// @param forwards takes the connections over which other nodes forward commands
  /// @throws IOException if a certificate or the port is not available
  Peering open(ClusterMap map, PeerProtocol forwards) throws IOException {
    addresses.warnOfOtherPeerPort(map);
    List<GroupMember> all =
        map.nodes().stream()
            .map(each ->
                new GroupMember(each.id(), GroupMember.Kind.DATA, each.client(), each.peer()))
            .toList();
    Peering opened =
        Peering.open(
            config,
            node,
            Membership.ofCluster(() -> Objects.requireNonNull(table.facts().map())),
            all.get(map.nodes().indexOf(map.node(table.self()))),
            all,
            map.shardsOf(table.self()).size(),
            Settings.peerAddresses(config, addresses.boundPeerPort()),
            forwards);
    peering = opened;
    return opened;
  }

  /// Starts the gossip, after [#open].
  ///
  /// @param offered given each newer map that another node has; must not block
  void gossip(ShardMembers members, MapKeeper keeper, Consumer<ClusterMap> offered) {
    Peering open = Objects.requireNonNull(peering);
    NodeTalk begun =
        new NodeTalk(
            open.side().transport(),
            open.tls(),
            table,
            members::served,
            offered,
            open.side().raft().pulse(),
            new PortWatch(
                table,
                work -> Server.startThread("port-watch", work),
                open.side().transport().eventLoop(),
                members::handOver,
                node.clock()),
            new AddressWatch(table, addresses::clients, keeper::quorum),
            members::areDisksWell,
            node.clock());
    open.side().talks().open(begun);
    talk = begun;
  }

  /// The node has stored a newer map.
  void follow(ClusterMap map) {
    Objects.requireNonNull(peering).agreedOn(map.peerVersion());
  }

  /// The peer port; null before [#open].
  @Nullable PeerSide side() {
    Peering open = peering;
    return open == null ? null : open.side();
  }

  /// The gossip connections, for CLUSTER LINKS.
  List<NodeLinkFacts> links() {
    NodeTalk talking = talk;
    return talking == null ? List.of() : talking.links();
  }

  /// Tells the other nodes at once what this one serves.
  void tell() {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.tell();
    }
  }

  /// See [NodeTalk#propose].
  void propose(ClusterMap next) {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.propose(next);
    }
  }

  /// Ends the gossip; the groups still use the peer port.
  void stopGossip() {
    NodeTalk talking = talk;
    if (talking != null) {
      talking.close();
    }
  }

  @Override
  public void close() {
    Peering open = peering;
    if (open != null) {
      open.close();
    }
  }
}
