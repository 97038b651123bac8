package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What every map fulfils: each slot is one shard's, and the members of a shard do not fail
/// together. Stored maps are judged too, so a rule is never made stricter; what only new placements
/// must fulfil belongs in the planner.
final class MapRules {
  static final int LAST_PORT = 65_535;

  private final ClusterMap map;
  private final Map<NodeId, MapNode> nodes = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  private MapRules(ClusterMap map) {
    this.map = map;
    map.nodes().forEach(node -> nodes.putIfAbsent(node.id(), node));
  }

  /// The first rule that a map breaks, as a sentence; null if it breaks none.
  static @Nullable String problem(ClusterMap map) {
    MapRules rules = new MapRules(map);
    rules.check();
    return rules.problems.isEmpty() ? null : rules.problems.getFirst();
  }

  /// Whether format 1 can express all of a map.
  static boolean fitsFormat1(ClusterMap map) {
    List<MapShard> shards = new ArrayList<>();
    for (MapShard shard : map.shards()) {
      List<NodeId> all = shard.members();
      if (all.size() != MapShard.MEMBERS) {
        return false;
      }
      shards.add(MapShard.of(shard.number(), shard.slots(), all.subList(0, 2), all.subList(2, 3)));
    }
    List<MapNode> nodes =
        map.nodes().stream().map(n -> new MapNode(n.id(), n.zone(), n.client(), n.peer())).toList();
    return map.equals(
        new ClusterMap(
            map.clusterId(), map.version(), map.keepers(), nodes, shards, map.settings()));
  }

  private void check() {
    require(map.clusterId().matches("[0-9a-f]{40}"), "the cluster's id is 40 hexadecimal digits");
    requireDistinct("node", map.nodes(), MapNode::id);
    requireDistinct("client address", map.nodes(), MapNode::client);
    requireDistinct("peer address", map.nodes(), MapNode::peer);
    for (MapNode node : map.nodes()) {
      require(isOneWord(node.zone()), "a zone is one word: '" + node.zone() + "'");
    }
    require(
        map.settings().getOrDefault(ClusterMap.PEER_VERSION, "1").matches("[1-9][0-9]{0,2}"),
        "a peer version is a number from 1");
    checkKeepers();
    checkSlots();
    map.allShards().forEach(this::checkMembers);
    map.settings()
        .forEach((name, value) ->
            require(
                name.matches("[a-z][a-z0-9-]*") && isOneLine(value),
                "a setting is a directive and a value of one line: " + name));
    if (!map.isElastic()) {
      require(fitsFormat1(map), "format 1 has two copies of each shard, and no changes");
    } else if (problems.isEmpty()) {
      checkFormat2();
    }
  }

  private static boolean isOneWord(String text) {
    return text.chars().noneMatch(Character::isWhitespace);
  }

  private static boolean isOneLine(String text) {
    return text.chars().noneMatch(c -> c == '\n' || c == '\r');
  }

  private void checkKeepers() {
    List<NodeId> wanted = map.wantedKeepers();
    require(
        Set.copyOf(wanted).size() == wanted.size() && wanted.size() % 2 == 1,
        "the number of metadata voters must be odd, not " + wanted);
    require(!map.keepers().isEmpty(), "there are no metadata voters");
    requireDistinct("metadata voter", map.keepers(), id -> id);
    wanted.forEach(this::requireNode);
    map.keepers().forEach(this::requireNode);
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
    for (List<MapShard> shards : List.of(map.shards(), map.pending())) {
      int last = 0;
      for (MapShard shard : shards) {
        require(shard.number() > last, "shard " + shard.number() + " stands behind shard " + last);
        last = shard.number();
      }
    }
  }

  private void checkMembers(MapShard shard) {
    Set<String> zones = new HashSet<>();
    for (MapMember member : shard.placement()) {
      MapNode node = nodes.get(member.node());
      if (node == null) {
        problems.add("shard " + shard.number() + " has " + member.node() + ", which is no node");
        return;
      }
      long port = (long) node.client().port() + member.portOffset();
      require(
          member.portOffset() > 0 && port <= LAST_PORT,
          "port " + port + " of " + node.id() + " for shard " + shard.number());
      if (!node.zone().isEmpty() && member.wanted() != MemberRole.NONE) {
        require(
            zones.add(node.zone()),
            "shard " + shard.number() + " has two members in zone " + node.zone());
      }
    }
    require(
        Set.copyOf(shard.members()).size() == shard.placement().size(),
        "shard " + shard.number() + " has two members on one node");
  }

  private void checkFormat2() {
    require(map.peerVersion() >= PeerVersions.WITH_ROSTER, "format 2 needs peer version 3");
    require(map.copies() >= 1 && map.copies() <= MapShard.MEMBERS, "copies are from 1 to 3");
    List<NodeAddress> peerIds = new ArrayList<>();
    for (MapNode node : map.nodes()) {
      peerIds.add(node.peer());
      require(node.shardPorts() > 0, node.id() + " has no shard ports");
    }
    map.removed().forEach(node -> peerIds.add(node.peer()));
    requireDistinct("peer id", peerIds, address -> address);
    requireDistinct("shard", map.allShards(), MapShard::number);
    requireDistinct("group", map.allShards(), map::groupId);
    requireDistinct("split of shard", map.pending(), MapShard::parent);
    map.allShards().forEach(this::checkShard);
    checkPorts();
    if (problems.isEmpty()) {
      map.pending().forEach(this::checkChild);
      checkMoves();
    }
  }

  private void checkShard(MapShard shard) {
    String name = "shard " + shard.number();
    MapShard.Versions at = shard.versions();
    require(shard.number() <= map.lastShard(), name + " is above the last shard");
    require(shard.slots().size() == 1, name + " has several ranges of slots");
    require(isOneWord(shard.groupId()), "a group id is one word: '" + shard.groupId() + "'");
    require(
        shard.wanted().size() == MapShard.MEMBERS && !shard.wantedCopies().isEmpty(),
        name + " needs three wanted members, one or more with a copy");
    require(shard.isCopy(shard.preferred()), name + " prefers a node without a copy");
    require(shard.isChild() == (shard.parent() != 0), name + " has a parent only while pending");
    require(
        0 <= at.reported() && at.reported() <= at.intent() && at.intent() <= map.version(),
        name + " has versions out of order");
  }

  private void checkChild(MapShard child) {
    MapShard parent = map.shard(child.parent());
    require(
        parent != null
            && parent.state() == MapShard.State.ACTIVE
            && parent.number() < child.number()
            && parent.range().first() < child.range().first()
            && parent.range().last() == child.range().last(),
        "shard " + child.number() + " is not the upper part of an active shard");
  }

  private void checkPorts() {
    List<String> ports = new ArrayList<>();
    for (MapShard shard : map.allShards()) {
      shard.placement().forEach(each -> ports.add(each.portOffset() + " of " + each.node()));
    }
    for (FreedPort port : map.freedPorts()) {
      requireNode(port.node());
      ports.add(port.portOffset() + " of " + port.node());
    }
    requireDistinct("port offset", ports, port -> port);
  }

  private void checkMoves() {
    List<Move> moves = new ArrayList<>(map.repairs());
    Operation operation = map.operation();
    if (operation != null) {
      require(isOneLine(operation.requestedBy()), "who requested an operation is one line");
      moves.addAll(operation.running());
    }
    requireDistinct("move of shard", moves, Move::shard);
    moves.addAll(operation == null ? List.of() : operation.queued());
    Set<Integer> numbers = new HashSet<>();
    map.shards().forEach(shard -> numbers.add(shard.number()));
    moves.forEach(move -> require(numbers.contains(move.shard()), "no shard " + move.shard()));
  }

  private void requireNode(NodeId id) {
    require(nodes.containsKey(id), "no node " + id);
  }

  private <T> void requireDistinct(String what, List<T> all, Function<T, Object> key) {
    Set<Object> seen = new HashSet<>();
    for (T each : all) {
      if (!seen.add(key.apply(each))) {
        problems.add(what + " twice: " + key.apply(each));
      }
    }
  }

  private void require(boolean fact, String otherwise) {
    if (!fact) {
      problems.add(otherwise);
    }
  }
}
