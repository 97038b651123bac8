package io.trivet.cli.cluster;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// What must hold before a conversion changes anything. A node that is converted cannot go back, so
/// whatever would keep the cluster from serving afterwards is looked for here.
final class ConversionChecks {
  private static final int TIMEOUT_MS = 2_000;

  private ConversionChecks() {}

  /// The obstacles to a new conversion that need no map, a sentence each.
  static List<String> ofNodes(ConversionSurvey survey) {
    List<String> found = new ArrayList<>();
    ConversionNode source = survey.sources().getFirst();
    List<NodeId> ids = new ArrayList<>();
    for (ConversionNode node : survey.all()) {
      node.all("obstacle").forEach(obstacle -> found.add(node + ": " + obstacle));
      if (ids.contains(node.id())) {
        found.add("%s has the node-id of another node: give each its own".formatted(node));
      }
      ids.add(node.id());
      if (!node.field("tls-distance").equals(source.field("tls-distance"))) {
        found.add(
            "%s and %s differ in tls-port: it must be equally far from port on all nodes"
                .formatted(source, node));
      }
      found.addAll(ofPassword(source, node));
    }
    survey.sources().stream()
        .filter(ConversionNode::isClusterNode)
        .forEach(node -> found.add(ConversionSurvey.emptySource(node)));
    // A single node has no peers yet, and takes the setting of the others at its restart.
    List<ConversionNode> peers = source.isGroupMember() ? survey.all() : survey.added();
    if (peers.stream().map(node -> node.field("tls-replication")).distinct().count() > 1) {
      found.add("the nodes differ in tls-replication, and could not connect: make it the same");
    }
    if (peers.stream().map(node -> node.field("tls-cluster").equals("yes")).distinct().count()
        > 1) {
      found.add("the nodes differ in tls-cluster, and might not connect: make it the same");
    }
    return found;
  }

  /// `requirepass` is not in the map, so each node needs it in its own configuration.
  private static List<String> ofPassword(ConversionNode source, ConversionNode node) {
    String remedy = ". Give all nodes the same password";
    if (!node.field("login-required").equals(source.field("login-required"))) {
      return List.of("only one of %s and %s requires a password".formatted(source, node) + remedy);
    }
    if (source.field("login-required").equals("yes") && source.port().login().user().isEmpty()) {
      try {
        var _ = asUserOf(source, node).call(TIMEOUT_MS, "PING");
      } catch (IOException e) {
        return List.of(e.getMessage() + remedy);
      }
    }
    return List.of();
  }

  /// The port of a node, with the credentials that the cluster takes over from a source.
  static ClientPort asUserOf(ConversionNode source, ConversionNode node) {
    Login user = source.port().login();
    Login own = node.port().login();
    return new ClientPort(
        node.port().address(),
        new Login(
            user.user(),
            user.password(),
            own.renames(),
            own.tls(),
            own.tlsDistance(),
            own.timeoutMs(),
            own.clientName()));
  }

  /// The nodes that lack the disk space for the copy that a map gives them, a sentence each.
  static List<String> ofDisks(ConversionSurvey survey, ClusterMap map) {
    MapShard shard = Objects.requireNonNull(map.shard(ConvertedFrom.SHARD));
    long bytes = survey.sources().getFirst().number("data-bytes");
    return survey.added().stream()
        .filter(node -> shard.isCopy(node.id()) && node.number("free-bytes") < bytes)
        .map(node ->
            "%s has %s of free disk space, and its copy needs %s: give it more"
                .formatted(
                    node,
                    Amounts.bytes((double) node.number("free-bytes")),
                    Amounts.bytes((double) bytes)))
        .toList();
  }

  /// Why these nodes cannot continue the conversion that was begun with a map, a sentence each.
  static List<String> ofContinuation(ConversionSurvey survey, ClusterMap map) {
    List<NodeId> named = survey.all().stream().map(ConversionNode::id).sorted().toList();
    List<NodeId> planned = map.nodes().stream().map(MapNode::id).sorted().toList();
    if (ConvertedFrom.isUnfinished(map) ? named.equals(planned) : planned.containsAll(named)) {
      return List.of();
    }
    return List.of(
        "this conversion was prepared for the nodes %s, not %s. Name those, or use --cancel"
            .formatted(planned, named));
  }
}
