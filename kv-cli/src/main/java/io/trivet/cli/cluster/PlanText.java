package io.trivet.cli.cluster;

import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A map as tables for people: who is to hold which shard.
final class PlanText {
  private PlanText() {}

  /// A table of the nodes and one of the shards.
  static String of(ClusterMap map) {
    List<List<String>> nodes = new ArrayList<>();
    nodes.add(List.of("node", "clients", "zone", "primary of", "standby of", "votes in"));
    for (MapNode node : map.nodes()) {
      nodes.add(
          List.of(
              node.id().text(),
              node.client().toString(),
              node.zone().isEmpty() ? "-" : node.zone(),
              shards(map, node, shard -> List.of(shard.preferred())),
              shards(map, node, PlanText::standbys),
              shards(map, node, MapShard::voters)));
    }
    List<List<String>> shards = new ArrayList<>();
    shards.add(List.of("shard", "slots", "primary", "standby", "voter"));
    for (MapShard shard : map.shards()) {
      shards.add(
          List.of(
              Integer.toString(shard.number()),
              slots(shard),
              shard.preferred().text(),
              names(standbys(shard)),
              names(shard.voters())));
    }
    return Columns.render(nodes) + "\n" + Columns.render(shards);
  }

  /// The same for `--json`.
  static JsonObject json(ClusterMap map) {
    return new JsonObject()
        .with("cluster_id", map.clusterId())
        .with("copies", map.copies())
        .with("nodes", map.nodes().stream().map(PlanText::json).toList())
        .with("shards", map.shards().stream().map(PlanText::json).toList());
  }

  private static JsonObject json(MapNode node) {
    return new JsonObject()
        .with("id", node.id().text())
        .with("address", node.client().toString())
        .withText("zone", node.zone());
  }

  private static JsonObject json(MapShard shard) {
    return new JsonObject()
        .with("shard", shard.number())
        .with("slots", slots(shard))
        .with("primary", shard.preferred().text())
        .with("standbys", standbys(shard).stream().map(NodeId::text).toList())
        .with("voters", shard.voters().stream().map(NodeId::text).toList());
  }

  /// The slots of a shard.
  static String slots(MapShard shard) {
    return shard.slots().stream().map(SlotRange::toString).collect(Collectors.joining(","));
  }

  private static List<NodeId> standbys(MapShard shard) {
    return shard.copies().stream().filter(copy -> !copy.equals(shard.preferred())).toList();
  }

  private static String names(List<NodeId> nodes) {
    return nodes.isEmpty()
        ? "-"
        : nodes.stream().map(NodeId::text).collect(Collectors.joining(","));
  }

  private static String shards(
      ClusterMap map, MapNode node, Function<MapShard, List<NodeId>> role) {
    return numbers(
        map.shards().stream().filter(each -> role.apply(each).contains(node.id())).toList());
  }

  /// The numbers of shards.
  static String numbers(List<MapShard> shards) {
    return shards.isEmpty()
        ? "-"
        : shards.stream()
            .map(shard -> Integer.toString(shard.number()))
            .collect(Collectors.joining(","));
  }
}
