package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// An empty node on its way into a cluster.
///
/// @param port under which the operator named it
/// @param offer how it describes itself to the map's leader
record JoiningNode(LeaderClient cluster, ClientPort port, String offer) {
  /// The node connects to the cluster before it replies.
  private static final int TIMEOUT_MS = 15_000;

  /// Has a node check that it can join, which changes nothing. Unless its URL has credentials, it
  /// gets the cluster's.
  ///
  /// @throws IOException if it does not answer or cannot join
  static JoiningNode check(LeaderClient cluster, ServerUrl address) throws IOException {
    return check(cluster, address.port(clusterLogin(cluster)));
  }

  /// The same for a port that has its login.
  static JoiningNode check(LeaderClient cluster, ClientPort port) throws IOException {
    Founder node = Founder.ask(port);
    if (node.map() == null) {
      requireCompatible(cluster, node);
    }
    return new JoiningNode(cluster, port, send(cluster, port, List.of("DRYRUN")));
  }

  /// Its `node-id`.
  String id() {
    return offer.split("\\s", 2)[0];
  }

  /// Tells it to fetch the map as soon as that lists it, even if this command is gone by then.
  void join() throws IOException {
    var _ = send(cluster, port, List.of());
  }

  /// Waits until it has the map. It then has the cluster's users, so both logins are tried.
  ///
  /// @throws IOException if it has none in time
  void awaitMap(long timeoutMs) throws IOException {
    List<ClientPort> ports =
        Stream.of(port, new ClientPort(port.address(), clusterLogin(cluster))).distinct().toList();
    if (!Polling.await(() -> ports.stream().anyMatch(this::hasMap), has -> has, timeoutMs)) {
      throw new IOException(
          "the cluster has accepted %s, but that node has not received the cluster map. Check its log, then repeat the command"
              .formatted(id()));
    }
  }

  /// Waits until the map's leader can give it shards, so that a rebalance may follow at once.
  ///
  /// @param mapVersion of a map that lists it
  /// @throws IOException if that does not happen in time
  void awaitReport(long mapVersion, long timeoutMs) throws IOException {
    if (!Polling.await(() -> cluster.hasReportOf(id(), mapVersion), has -> has, timeoutMs)) {
      throw new IOException(
          "the cluster has accepted %s, but is not connected to it yet. Check that node's log, then repeat the command"
              .formatted(id()));
    }
  }

  private boolean hasMap(ClientPort through) {
    try {
      ClusterMap map = Founder.map(through);
      return map != null && map.clusterId().equals(cluster.map().clusterId());
    } catch (IOException notYet) {
      return false;
    }
  }

  /// For an address that the operator typed, which needs no translation to a TLS port.
  private static Login clusterLogin(LeaderClient cluster) {
    Login login = cluster.port().login();
    return login.over(login.tls());
  }

  /// The checks of `kv cluster create` that no node can make.
  private static void requireCompatible(LeaderClient cluster, Founder joining) throws IOException {
    List<MapNode> nodes = new ArrayList<>(cluster.map().nodes());
    nodes.add(joining.node());
    String problem = Ports.loopbackConflict(nodes);
    if (problem == null) {
      List<MapNode> pair = List.of(Founder.ask(cluster.port()).node(), joining.node());
      List<NodeInfo> infos = List.of(NodeInfo.ask(cluster.port()), NodeInfo.ask(joining.port()));
      TierLocations.requireEqual(pair, infos);
      problem = TlsPorts.difference(pair, infos);
    }
    if (!problem.isEmpty()) {
      throw new IOException("cannot join the cluster: " + problem);
    }
  }

  private static String send(LeaderClient cluster, ClientPort port, List<String> options)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "JOIN", port.address().host()));
    words.add(MapText.encode(cluster.map()));
    words.addAll(options);
    RespValue reply = port.call(TIMEOUT_MS, words.toArray(String[]::new));
    if (reply instanceof RespValue.Failure failure) {
      throw LeaderClient.refusal(port, failure);
    }
    return reply.text();
  }
}
