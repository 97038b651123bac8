package io.trivet.server.node;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.Discovery;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The addresses at which clients and other nodes reach this cluster node.
///
/// Threads: any.
final class NodeAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);

  private final Config config;
  private final ClusterTable table;

  NodeAddresses(Config config, ClusterTable table) {
    this.config = config;
    this.table = table;
  }

  /// This node's id, client address, peer address and zone, as a new map takes them.
  String describe() {
    String client = ClusterOptions.announcedHost(config).isEmpty() ? "*" : "";
    return "%s %s%s *:%s %s"
        .formatted(table.self(), client, announced(), peerPort(), config.get(ClusterOptions.ZONE))
        .strip();
  }

  /// The peer address of this node, if the others reach it at that host.
  ///
  /// @throws IOException if it is no host
  NodeAddress peerAt(String host) throws IOException {
    boolean isBare = host.contains(":") && !host.startsWith("[");
    NodeAddress peer = NodeAddress.parse((isBare ? "[" + host + "]" : host) + ":" + peerPort());
    if (peer == null) {
      throw new IOException("name this node by an address or a host name that all nodes reach");
    }
    return peer;
  }

  /// Where clients reach this node now, given where other nodes do: at the same host, unless the
  /// configuration names one. The map may be wrong about that, if another node took the address.
  NodeAddress clients(NodeAddress peer) {
    NodeAddress named = NodeAddress.parse(announced());
    return named == null
        ? new NodeAddress(peer.host(), ClusterOptions.announcedPort(config))
        : named;
  }

  /// `HOST:PORT` of the clients; no host if the configuration names none.
  private String announced() {
    String host = ClusterOptions.announcedHost(config);
    boolean isBare = host.contains(":") && !host.startsWith("[");
    return (isBare ? "[" + host + "]" : host) + ":" + ClusterOptions.announcedPort(config);
  }

  private int peerPort() {
    int announced = config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT);
    return announced == 0 ? boundPeerPort() : announced;
  }

  /// The port on which this node listens for peers. They look for it where its first map has it, so
  /// a peer port that is derived from the client port stays when the client port changes.
  int boundPeerPort() {
    ClusterMap map = table.facts().map();
    boolean isNamed =
        config.get(ClusterOptions.CLUSTER_PORT) != 0
            || config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT) != 0;
    return map == null || isNamed ? ClusterOptions.peerPort(config) : known(map).port();
  }

  /// How this node announces itself and finds the others when addresses have changed (ADR 0061).
  ///
  /// A node that the map knows by a host name moves with its DNS record, so it offers only what is
  /// configured. One known by an IP address also offers where it listens and connects from.
  ///
  /// @param bound where the peer port listens
  /// @param onRemoved see [Discovery#onRemoved]
  Discovery discovery(List<InetSocketAddress> bound, Runnable onRemoved) {
    Supplier<ClusterMap> maps = () -> Objects.requireNonNull(table.facts().map());
    String firstHost = known(maps.get()).host();
    boolean isKnownByIp = NetUtil.createByteArrayFromIpAddressString(firstHost) != null;
    List<String> hosts = new ArrayList<>();
    hosts.add(ClusterOptions.announcedHost(config));
    hosts.add(firstHost);
    bound.stream()
        .map(InetSocketAddress::getAddress)
        .filter(ip -> isKnownByIp && !ip.isAnyLocalAddress())
        .forEach(ip -> hosts.add(NetUtil.toAddressString(ip)));
    return new Discovery(
        () ->
            maps.get().nodes().stream()
                .collect(Collectors.toMap(MapNode::id, MapNode::peerAddress)),
        () -> maps.get().version(),
        hosts.stream()
            .filter(host -> !host.isEmpty())
            .map(host -> NodeAddress.parse(NetUtil.toSocketAddressString(host, peerPort())))
            .filter(Objects::nonNull)
            .toList(),
        isKnownByIp ? peerPort() : 0,
        local(bound.getFirst()),
        () -> ClusterOptions.seeds(config),
        onRemoved);
  }

  private static NodeAddress local(InetSocketAddress bound) {
    InetAddress ip = bound.getAddress();
    String loopback = ip instanceof Inet6Address ? "::1" : "127.0.0.1";
    return new NodeAddress(
        ip.isAnyLocalAddress() ? loopback : NetUtil.toAddressString(ip), bound.getPort());
  }

  /// Logs an error if the peer port has changed while older nodes cannot follow that.
  void warnOfOtherPeerPort(ClusterMap map) {
    NodeAddress known = known(map);
    if (known.port() != peerPort() && map.peerVersion() < PeerVersions.WITH_RECOVERY) {
      LOG.error(
          "the cluster map fixes this node's peer address at {}, but its configuration has"
              + " port {}, so other nodes cannot reach it. Restore cluster-port or"
              + " cluster-announce-bus-port",
          known,
          peerPort());
    }
  }

  private NodeAddress known(ClusterMap map) {
    return Objects.requireNonNull(map.node(table.self())).peerAddress();
  }
}
