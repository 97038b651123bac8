package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.cli.resp.Tls;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.PolicySettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a node answers to BACKUP PRIMARIES.
///
/// @param map of the cluster as text; empty without one
/// @param ports of the primaries, by the numbers of their shards
/// @param identity the same at all nodes of a cluster, and at the members of groups that are set up
///   alike; of a single node that of its data
/// @param runId of the node that answered
/// @param members all who can be asked; none of a single node
record Primaries(
    String map,
    SortedMap<Integer, ClientPort> ports,
    String identity,
    String runId,
    List<ClientPort> members) {
  private static final int TIMEOUT_MS = 5_000;

  /// The node answers that a shard has no primary now.
  static final class DownException extends IOException {
    private static final long serialVersionUID = 1;

    DownException(String message) {
      super(message);
    }
  }

  static Primaries ask(ClientPort port) throws IOException {
    RespValue reply = port.call(TIMEOUT_MS, "BACKUP", "PRIMARIES");
    if (reply instanceof RespValue.Array(List<RespValue> words)
        && words.getLast() instanceof RespValue.Array(List<RespValue> who)) {
      int shift = shiftToPlain(port, words.getFirst().text(), who);
      SortedMap<Integer, ClientPort> ports = new TreeMap<>();
      for (int i = 1; i + 1 < words.size(); i += 2) {
        ports.put(Integer.parseInt(words.get(i).text()), port(port, words.get(i + 1), shift));
      }
      List<ClientPort> members = new ArrayList<>();
      for (RespValue address : who.subList(2, who.size())) {
        members.add(port(port, address, shift));
      }
      return new Primaries(
          words.getFirst().text(), ports, who.get(0).text(), who.get(1).text(), members);
    }
    String answer = reply instanceof RespValue.Failure(String message) ? message : "no list";
    if (answer.startsWith("CLUSTERDOWN")) {
      throw new DownException(port.address() + " answers: " + answer);
    }
    throw new IOException(
        answer.startsWith("ERR unknown command")
            ? port.address()
                + " does not know BACKUP: it is not a Trivet server, or an older release"
            : port.address() + " answers: " + answer);
  }

  /// The map with the policy of shard 1, which the node that answered may not know. Asks its
  /// primary.
  String mapWithPolicy() throws IOException {
    if (map.isEmpty()) {
      return map;
    }
    ClusterMap first = SlotCoverage.decode(ask(ports.sequencedValues().getFirst()).map);
    return MapText.encode(PolicySettings.copy(first.settings(), SlotCoverage.decode(map)));
  }

  /// The ports of all members that may have data, standbys included; none of a single node.
  List<ClientPort> copies() throws IOException {
    if (map.isEmpty()) {
      return members;
    }
    ClusterMap cluster = SlotCoverage.decode(map);
    List<ClientPort> copies = new ArrayList<>();
    for (MapShard shard : cluster.shards()) {
      for (NodeId id : shard.copies()) {
        ClientPort node = members.get(cluster.nodes().indexOf(cluster.node(id)));
        int port = node.address().port() + shard.portOffset(id);
        copies.add(new ClientPort(new ServerAddress(node.address().host(), port), node.login()));
      }
    }
    return copies;
  }

  /// A node that is asked over TLS names TLS ports, but a login with optional TLS needs those of
  /// the map. Returns what to add to each port.
  private static int shiftToPlain(ClientPort asked, String map, List<RespValue> who)
      throws IOException {
    Tls tls = asked.login().tls();
    if (tls == null || tls.optionalDistance() == 0 || map.isEmpty()) {
      return 0;
    }
    int named = ServerAddress.parse(who.get(2).text()).port();
    return SlotCoverage.decode(map).nodes().getFirst().client().port() - named;
  }

  private static ClientPort port(ClientPort asked, RespValue text, int shift) throws IOException {
    if (text.text().isEmpty()) {
      return asked;
    }
    ServerAddress named = ServerAddress.parse(text.text());
    return new ClientPort(new ServerAddress(named.host(), named.port() + shift), asked.login());
  }
}
