package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.RoundTrips;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.server.web.JoinClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node that is to be in a new cluster, as it was when it was asked.
///
/// @param port under which the user named it
/// @param node as it will stand in the map
/// @param settings that it would have a new map carry, by name
/// @param map that it has already; null if it waits for one
/// @param refusesPromotion with `replica-priority 0` or `cluster-replica-no-failover yes`
record Founder(
    ClientPort port,
    MapNode node,
    Map<String, String> settings,
    @Nullable ClusterMap map,
    boolean refusesPromotion) {
  private static final int TIMEOUT_MS = 2_000;

  /// Longer than a busy disk takes to sync a page.
  private static final int ADOPT_TIMEOUT_MS = 10_000;

  /// In place of a host: the node does not know how others name it.
  private static final String UNKNOWN_HOST = "*:";

  private static final List<String> ALL_SERVED =
      List.of("cluster_state:ok", "cluster_slots_pfail:0", "cluster_slots_fail:0");

  /// Asks a node who it is.
  ///
  /// @throws IOException if it does not answer, or is no node of a cluster
  static Founder ask(ClientPort port) throws IOException {
    String[] lines = cluster(port, "SELF").text().split("\n", -1);
    Map<String, String> settings = new TreeMap<>();
    for (int i = 1; i < lines.length; i++) {
      String[] words = lines[i].split(" ", 2);
      if (words.length == 2) {
        settings.put(words[0], words[1]);
      }
    }
    boolean refusesPromotion = List.of(lines).contains(JoinClient.NO_FAILOVER);
    return new Founder(port, node(port, lines[0]), settings, map(port), refusesPromotion);
  }

  /// The nodes that refuse promotion.
  static Set<NodeId> refusing(List<Founder> founders) {
    return founders.stream()
        .filter(Founder::refusesPromotion)
        .map(each -> each.node().id())
        .collect(Collectors.toSet());
  }

  /// Whether it agrees now to a cluster that no operator has asked for.
  boolean mayBootstrap() throws IOException {
    return cluster(port, "SELF").text().lines().anyMatch(JoinClient.MAY_BOOTSTRAP::equals);
  }

  /// The longest round trip to the nodes on other hosts; 0 if it cannot measure that.
  int roundTripMs(List<Founder> all) {
    List<String> peers =
        all.stream()
            .map(other -> other.node().peerAddress())
            .filter(peer -> !peer.host().equals(node.peerAddress().host()))
            .map(NodeAddress::toString)
            .toList();
    String[] command =
        Stream.concat(Stream.of("CLUSTER", "ROUND-TRIP"), peers.stream()).toArray(String[]::new);
    try {
      return peers.isEmpty() ? 0 : RoundTrips.parse(port.call(ADOPT_TIMEOUT_MS, command)).orElse(0);
    } catch (IOException notAllowed) {
      return 0;
    }
  }

  /// Gives it its first map.
  ///
  /// @return what it answers
  /// @throws IOException if it does not take it
  RespValue adopt(ClusterMap given) throws IOException {
    RespValue reply = port.call(ADOPT_TIMEOUT_MS, "CLUSTER", "ADOPT", MapText.encode(given));
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(port.address() + " refuses the map: " + message);
    }
    return reply;
  }

  /// As it will stand in the map, with its block of shard ports; 0 stands for the default.
  MapNode nodeWithPorts() {
    int configured = configuredShardPorts();
    return node.withShardPorts(configured > 0 ? configured : portsBelowTls());
  }

  /// 0 if it sets none or does not tell; the cluster then learns them from the node.
  private int configuredShardPorts() {
    try {
      return port.call(TIMEOUT_MS, "CONFIG", "GET", "shard-ports")
                  instanceof RespValue.Array(List<RespValue> pair)
              && pair.size() == 2
              && pair.getLast().text().matches("\\d{1,5}")
          ? Integer.parseInt(pair.getLast().text())
          : 0;
    } catch (IOException notAllowed) {
      return 0;
    }
  }

  /// The ports between `port` and `tls-port` if the default block does not fit there; else 0.
  private int portsBelowTls() {
    String text = NodeInfo.ask(port).field(NodeInfo.TLS_DISTANCE);
    int distance = text.matches("-?\\d{1,5}") ? Math.abs(Integer.parseInt(text)) : 0;
    return distance > 1 && distance <= MapNode.DEFAULT_SHARD_PORTS ? distance - 1 : 0;
  }

  /// Whether it says that all slots are served.
  boolean servesAll() {
    try {
      RespValue reply = port.call(TIMEOUT_MS, "CLUSTER", "INFO");
      return !(reply instanceof RespValue.Failure)
          && reply.text().lines().toList().containsAll(ALL_SERVED);
    } catch (IOException notYet) {
      return false;
    }
  }

  private static RespValue cluster(ClientPort port, String subcommand) throws IOException {
    RespValue reply = port.call(TIMEOUT_MS, "CLUSTER", subcommand);
    if (reply instanceof RespValue.Failure(String message)) {
      String hint =
          message.endsWith("cluster support disabled")
              ? ". To make a cluster of a node that has data, run kv cluster create --from %s NEW_ADDRESS..."
                  .formatted(port.address())
              : "";
      throw new IOException(
          "%s is not a cluster node: set cluster-enabled yes and a node-id; it answers '%s'%s"
              .formatted(port.address(), message, hint));
    }
    return reply;
  }

  private static MapNode node(ClientPort port, String self) throws IOException {
    String[] words = self.strip().split(" ", -1);
    NodeAddress client = words.length < 3 ? null : address(port, words[1]);
    NodeAddress peer = words.length < 3 ? null : address(port, words[2]);
    if (client == null || peer == null) {
      throw new IOException(port.address() + " sent an invalid node description: '" + self + "'");
    }
    return new MapNode(new NodeId(words[0]), words.length > 3 ? words[3] : "", client, peer);
  }

  private static @Nullable NodeAddress address(ClientPort port, String word) {
    if (!word.startsWith(UNKNOWN_HOST)) {
      return NodeAddress.parse(word);
    }
    NodeAddress unnamed = NodeAddress.parse("unnamed:" + word.substring(UNKNOWN_HOST.length()));
    return unnamed == null ? null : new NodeAddress(port.address().host(), unnamed.port());
  }

  /// The newest map that a node has; null if it waits for its first.
  ///
  /// @throws IOException if it does not answer, or knows no maps
  static @Nullable ClusterMap map(ClientPort port) throws IOException {
    RespValue reply = cluster(port, "MAP");
    if (reply instanceof RespValue.Null) {
      return null;
    }
    try {
      return MapText.decode(reply.text());
    } catch (MalformedMapException e) {
      throw new IOException(
          port.address() + " has a map that cannot be read: " + e.getMessage(), e);
    }
  }
}
