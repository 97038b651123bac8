package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What every map fulfils: each slot is one shard's, and the members of a shard do not fail
/// together.
final class MapRules {
  private static final int LAST_PORT = 65_535;

  private final ClusterMap map;
  private final List<String> problems = new ArrayList<>();

  private MapRules(ClusterMap map) {
    this.map = map;
  }

  /// The first rule that a map breaks, as a sentence; null if it breaks none.
  static @Nullable String problem(ClusterMap map) {
    MapRules rules = new MapRules(map);
    rules.check();
    return rules.problems.isEmpty() ? null : rules.problems.getFirst();
  }

  private void check() {
    require(map.clusterId().matches("[0-9a-f]{40}"), "the cluster's id is 40 hexadecimal digits");
    requireDistinct("node", map.nodes(), MapNode::id);
    requireDistinct("client address", map.nodes(), MapNode::client);
    requireDistinct("peer address", map.nodes(), MapNode::peer);
    for (MapNode node : map.nodes()) {
      require(
          node.zone().chars().noneMatch(Character::isWhitespace),
          "a zone is one word: '" + node.zone() + "'");
    }
    require(
        map.settings().getOrDefault(ClusterMap.PEER_VERSION, "1").matches("[1-9][0-9]{0,2}"),
        "a peer version is a number from 1");
    checkKeepers();
    checkSlots();
    for (MapShard shard : map.shards()) {
      checkMembers(shard);
    }
    map.settings()
        .forEach((name, value) ->
            require(
                name.matches("[a-z][a-z0-9-]*") && value.chars().noneMatch(MapRules::endsLine),
                "a setting is a directive and a value of one line: " + name));
  }

  private static boolean endsLine(int c) {
    return c == '\n' || c == '\r';
  }

  private void checkKeepers() {
    Set<NodeId> distinct = new HashSet<>(map.keepers());
    require(
        distinct.size() == map.keepers().size() && distinct.size() % 2 == 1,
        "the number of metadata voters must be odd, not " + map.keepers());
    map.keepers().forEach(keeper -> require(map.node(keeper) != null, "no node " + keeper));
  }

  private void checkSlots() {
    int next = 0;
    for (SlotRange range :
        map.shards().stream().flatMap(shard -> shard.slots().stream()).sorted().toList()) {
      require(range.first() >= next, "slot " + range.first() + " is in two shards");
      require(range.first() <= next, "slot " + next + " is in no shard");
      next = Math.max(next, range.last() + 1);
    }
    require(next == SlotRange.SLOTS, "slot " + next + " is in no shard");
    int last = 0;
    for (MapShard shard : map.shards()) {
      require(shard.number() > last, "shard " + shard.number() + " stands behind shard " + last);
      last = shard.number();
    }
  }

  private void checkMembers(MapShard shard) {
    Set<String> zones = new HashSet<>();
    for (NodeId member : shard.members()) {
      MapNode node = map.node(member);
      if (node == null) {
        problems.add("shard " + shard.number() + " has " + member + ", which is no node");
        return;
      }
      require(
          node.client(shard).port() <= LAST_PORT,
          "port " + node.client(shard).port() + " of " + member + " for shard " + shard.number());
      if (!node.zone().isEmpty()) {
        require(
            zones.add(node.zone()),
            "shard " + shard.number() + " has two members in zone " + node.zone());
      }
    }
    require(
        Set.copyOf(shard.members()).size() == shard.members().size(),
        "shard " + shard.number() + " has two members on one node");
  }

  private <T> void requireDistinct(String what, List<MapNode> nodes, Function<MapNode, T> of) {
    Set<T> seen = new HashSet<>();
    nodes.forEach(node -> require(seen.add(of.apply(node)), what + " twice: " + of.apply(node)));
  }

  private void require(boolean fact, String otherwise) {
    if (!fact) {
      problems.add(otherwise);
    }
  }
}
