package io.trivet.cli.cluster;

import io.trivet.cli.resp.ScriptedServer;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Three nodes with three shards, as far as CLUSTER MAP and INFO go: n1 serves shard 1, n2 shard 2,
/// n3 shard 3, and each follows the one before it.
final class FakeCluster implements AutoCloseable {
  private static final int NODES = 3;

  /// A port for everybody and one for each shard.
  private static final int PORTS = 4;

  private final int firstPort;
  private final String map;
  private final List<List<ScriptedServer>> servers = new ArrayList<>();
  private final Map<Integer, Integer> promoted = new ConcurrentHashMap<>();
  private volatile int wiped;
  private volatile String corrupt = "";
  private volatile Map<String, String> extraFields = Map.of();
  private final Map<Integer, String> votes = new ConcurrentHashMap<>();

  FakeCluster() throws IOException {
    firstPort = FreePort.row(NODES * PORTS);
    map =
        """
        trivet-map 1
        cluster 00112233445566778899aabbccddeeff00112233 1
        keepers n1 n2 n3
        node n1 %s 127.0.0.1:1
        node n2 %s 127.0.0.1:2
        node n3 %s 127.0.0.1:3
        shard 1 0-5460 n1 n2 n3
        shard 2 5461-10922 n2 n3 n1
        shard 3 10923-16383 n3 n1 n2
        """
            .formatted(address(1), address(2), address(3));
    for (int node = 1; node <= NODES; node++) {
      List<ScriptedServer> ports = new ArrayList<>();
      for (int shard = 0; shard < PORTS; shard++) {
        int served = shard;
        int self = node;
        ports.add(new ScriptedServer(port(node) + shard, words -> reply(self, served, words)));
      }
      servers.add(ports);
    }
  }

  /// A node's port for everybody.
  ///
  /// @param node from 1
  String address(int node) {
    return "127.0.0.1:" + port(node);
  }

  /// Lets a node answer, and know of no cluster.
  void wipe(int node) {
    wiped = node;
  }

  /// The port of a node for one shard.
  String address(int node, int shard) {
    return "127.0.0.1:" + (port(node) + shard);
  }

  /// Lets a node report these votes.
  void votes(int node, String quorums) {
    votes.put(node, quorums);
  }

  /// Adds a line to the INFO of one port.
  void report(int node, int shard, String line) {
    extraFields = Map.of(address(node, shard), line + "\r\n");
  }

  /// Lets a node report that its copy of a shard is corrupt.
  void corrupt(int node, int shard) {
    corrupt = address(node, shard);
  }

  void kill(int node) throws IOException {
    for (ScriptedServer port : servers.get(node - 1)) {
      port.close();
    }
  }

  @Override
  public void close() throws IOException {
    for (int node = 1; node <= NODES; node++) {
      kill(node);
    }
  }

  private int port(int node) {
    return firstPort + (node - 1) * PORTS;
  }

  private String reply(int node, int shard, List<String> words) {
    if (words.contains("VERIFY")) {
      return array("state", "equal", "standby", "n" + (node % NODES + 1));
    }
    if (words.contains("FAILOVER")) {
      return failover(node, shard, words);
    }
    if (words.contains("TRANSACTIONS")) {
      return array();
    }
    if (words.contains("echo")) {
      return array(words.getLast(), address(node, shard));
    }
    if (words.contains("CONFIG")) {
      int standby = shard % NODES + 1;
      return array(
          "group-member",
          "n%d data %s 127.0.0.1:1 n%d data %s 127.0.0.1:2"
              .formatted(shard, address(shard, shard), standby, address(standby, shard)));
    }
    if (words.contains("MAP")) {
      return node == wiped ? "$-1\r\n" : bulk(map);
    }
    return bulk(common(node, shard) + role(node, shard));
  }

  private String failover(int node, int shard, List<String> words) {
    if (words.contains("FORCE") && !words.contains("ACCEPT-LOSS")) {
      return array("sequence", "40", "confirm_with", "FAILOVER FORCE ACCEPT-LOSS 4 40");
    }
    promoted.put(shard, shard % NODES + 1);
    return node == shard ? "+OK\r\n" : array("outcome", "appointed");
  }

  /// The node port belongs to the member of the shard that the node serves.
  private String common(int node, int shard) {
    int member = shard == 0 ? node : shard;
    return String.join(
        "\r\n",
        "cluster_enabled:1",
        "cluster_votes:" + votes.getOrDefault(node, "map,1,2,3"),
        "group_id:shard-" + member + "-001122334455",
        "run_id:" + node + "-" + member,
        "tcp_port:" + (port(node) + shard),
        corrupt.equals(address(node, shard))
            ? "trivet_copy_corrupt:1\r\ntrivet_copy_corrupt_reason:7.sst"
            : "trivet_copy_corrupt:0",
        extraFields.getOrDefault(address(node, shard), ""));
  }

  private String role(int node, int shard) {
    if (shard == 0) {
      return "process_id:" + node;
    }
    return node == promoted.getOrDefault(shard, shard)
        ? "member_role:primary\r\nprimary_serves:1\r\nepoch:4\r\nin_sync:n%d,n%d"
            .formatted(shard, shard % NODES + 1)
        : "member_role:standby\r\nprimary_serves:1\r\nepoch:4";
  }

  private static String array(String... items) {
    return Stream.of(items)
        .map(FakeCluster::bulk)
        .collect(Collectors.joining("", "*" + items.length + "\r\n", ""));
  }

  private static String bulk(String text) {
    return "$%d\r\n%s\r\n".formatted(text.length(), text);
  }
}
