package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import java.util.Objects;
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

  /// Logs an error if the configured peer port is not the one by which the groups know this node.
  void warnOfOtherPeerPort(ClusterMap map) {
    NodeAddress known = known(map);
    if (known.port() != peerPort()) {
      LOG.error(
          "the cluster map fixes this node's peer address at {}, but its configuration has"
              + " port {}, so other nodes cannot reach it. Restore cluster-port or"
              + " cluster-announce-bus-port",
          known,
          peerPort());
    }
  }

  private NodeAddress known(ClusterMap map) {
    return Objects.requireNonNull(map.node(table.self())).peer();
  }
}
