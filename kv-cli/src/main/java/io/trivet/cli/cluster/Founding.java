package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.SideBySide;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.PlacementException;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The way from nodes that wait to a cluster. Nothing has changed until [#adopt]; if that was cut
/// off half-way, a new founding of the same nodes goes on with the map that some of them have.
///
/// @param founders all its nodes
/// @param map what they are to agree on, or do already
record Founding(List<Founder> founders, ClusterMap map) {
  private static final int ID_BYTES = 20;

  Founding {
    founders = List.copyOf(founders);
  }

  /// Asks the nodes and makes a plan.
  ///
  /// @param shards null for as many as nodes
  /// @param copies of each shard; null for the default
  /// @throws IOException if these nodes are not free to make a cluster; each that does not answer
  ///   is named
  static Founding of(List<ClientPort> ports, @Nullable Integer shards, @Nullable Integer copies)
      throws IOException {
    List<Founder> founders = SideBySide.require(ports, Founder::ask);
    requireDistinctNames(founders);
    ClusterMap begun = begun(founders);
    if (begun == null) {
      requireCompatible(founders);
      return new Founding(founders, plan(founders, shards, copies));
    }
    if (shards != null && shards != begun.shards().size()) {
      throw new IOException(
          "these nodes are cluster %s already, of %d shard%s, not %d"
              .formatted(
                  begun.clusterId(),
                  begun.shards().size(),
                  begun.shards().size() == 1 ? "" : "s",
                  shards));
    }
    if (copies != null && copies != begun.copies()) {
      throw new IOException(
          "these nodes are cluster %s already, with --copies %d. To change that, run kv cluster set-copies"
              .formatted(begun.clusterId(), begun.copies()));
    }
    return new Founding(founders, begun);
  }

  /// Whether some node has the map already.
  boolean isBegun() {
    return founders.stream().anyMatch(founder -> founder.map() != null);
  }

  /// Gives the map to those that have none. Until some node has it, one takes it before the others
  /// are asked, and all who make a cluster of these nodes ask the same one: so two at once do not
  /// each get some of them.
  ///
  /// @throws IOException if one does not take it; the same founding may be tried again
  void adopt() throws IOException {
    List<Founder> waiting =
        founders.stream()
            .filter(founder -> founder.map() == null)
            .sorted(Comparator.comparing(founder -> founder.node().id()))
            .toList();
    try {
      int first = isBegun() ? 0 : 1;
      SideBySide.require(waiting.subList(0, first), founder -> founder.adopt(map));
      SideBySide.require(waiting.subList(first, waiting.size()), founder -> founder.adopt(map));
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + "\nFix that, then run the same command again to continue.", e);
    }
  }

  /// Waits until every node says that all slots are served.
  ///
  /// @throws IOException if one does not in time
  void awaitServed(int seconds) throws IOException {
    List<Founder> late =
        Polling.await(
            () -> {
              List<Boolean> isOk = SideBySide.ask(founders, Founder::servesAll);
              return founders.stream().filter(each -> !isOk.get(founders.indexOf(each))).toList();
            },
            List::isEmpty,
            TimeUnit.SECONDS.toMillis(seconds));
    if (!late.isEmpty()) {
      throw new IOException(
          "the cluster is made, but after %d s not all slots are served according to %s: kv cluster status %s"
              .formatted(seconds, names(late), founders.getFirst().port().address()));
    }
  }

  static void requireDistinctNames(List<Founder> founders) throws IOException {
    TreeMap<NodeId, Founder> named = new TreeMap<>();
    for (Founder founder : founders) {
      Founder other = named.put(founder.node().id(), founder);
      if (other != null) {
        throw new IOException(
            "%s and %s are both node %s: name each node once, and give each a node-id of its own"
                .formatted(other.port().address(), founder.port().address(), founder.node().id()));
      }
    }
  }

  static void requireCompatible(List<Founder> founders) throws IOException {
    List<MapNode> nodes = founders.stream().map(Founder::node).toList();
    List<NodeInfo> infos = SideBySide.ask(founders, founder -> NodeInfo.ask(founder.port()));
    TierLocations.requireEqual(nodes, infos);
    String difference = TlsPorts.difference(nodes, infos);
    if (!difference.isEmpty()) {
      throw new IOException(difference);
    }
  }

  /// The newest map that some of the nodes have; null if none has one.
  ///
  /// @throws IOException if it is not the map of these nodes
  static @Nullable ClusterMap begun(List<Founder> founders) throws IOException {
    ClusterMap newest = null;
    for (Founder founder : founders) {
      ClusterMap map = founder.map();
      if (map == null) {
        continue;
      }
      boolean isOfOthers = newest != null && !newest.clusterId().equals(map.clusterId());
      if (isOfOthers || !isOf(founders, map)) {
        throw new IOException(
            "%s is in a cluster already, %s of %s. To extend it, run kv cluster add-node"
                .formatted(
                    founder.port().address(),
                    map.clusterId(),
                    map.nodes().stream()
                        .map(node -> node.id().text())
                        .collect(Collectors.joining(", "))));
      }
      newest = newest == null || map.version() > newest.version() ? map : newest;
    }
    if (newest != null) {
      requireSameAddresses(founders, newest);
    }
    return newest;
  }

  /// A cluster may have grown since its first map, and scripts still repeat the command that
  /// created it.
  private static boolean isOf(List<Founder> founders, ClusterMap map) {
    boolean mayHaveGrown = map.isElastic() && map.version() > 1;
    return founders.stream().allMatch(founder -> map.node(founder.node().id()) != null)
        && (mayHaveGrown || founders.size() == map.nodes().size());
  }

  /// So that no other machine of the same name gets into a cluster that was begun.
  private static void requireSameAddresses(List<Founder> founders, ClusterMap map)
      throws IOException {
    for (Founder founder : founders) {
      MapNode now = founder.node();
      MapNode then = Objects.requireNonNull(map.node(now.id()));
      boolean hasPeer = now.peer().equals(then.peer()) || now.peer().equals(then.peerAddress());
      if (founder.map() == null && !(now.client().equals(then.client()) && hasPeer)) {
        throw new IOException(
            "%s is at %s and %s in the map that others have already, not at %s and %s"
                .formatted(now.id(), then.client(), then.peerAddress(), now.client(), now.peer()));
      }
    }
  }

  private static ClusterMap plan(
      List<Founder> founders, @Nullable Integer shards, @Nullable Integer copies)
      throws IOException {
    List<MapNode> nodes = SideBySide.ask(founders, Founder::nodeWithPorts);
    byte[] id = new byte[ID_BYTES];
    new SecureRandom().nextBytes(id);
    ClusterMap map;
    try {
      map =
          new FirstMap(
                  HexFormat.of().formatHex(id),
                  nodes,
                  SharedSettings.withRoundTrip(SharedSettings.withDefaultRules(founders), founders),
                  Founder.refusing(founders))
              .empty(
                  Objects.requireNonNullElse(shards, nodes.size()),
                  Objects.requireNonNullElse(copies, ClusterMap.DEFAULT_COPIES));
    } catch (PlacementException e) {
      throw new IOException(e.getMessage(), e);
    }
    String refusal = MapMachine.refusal(null, map);
    if (refusal == null) {
      refusal = Ports.conflict(map);
    }
    if (refusal != null) {
      throw new IOException("this cluster is not valid: " + refusal);
    }
    return map;
  }

  private static String names(List<Founder> founders) {
    return founders.stream()
        .map(founder -> founder.node().id().text())
        .collect(Collectors.joining(", "));
  }
}
