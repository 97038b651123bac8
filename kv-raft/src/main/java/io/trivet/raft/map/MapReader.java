package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects the lines of a [MapText] into a map.
final class MapReader {
  private final boolean isElastic;
  private final List<MapNode> nodes = new ArrayList<>();
  private final List<RemovedNode> removed = new ArrayList<>();
  private final List<MapShard> shards = new ArrayList<>();
  private final List<FreedPort> freedPorts = new ArrayList<>();
  private final List<Move> repairs = new ArrayList<>();
  private final List<Move> running = new ArrayList<>();
  private final List<Move> queued = new ArrayList<>();
  private final SortedMap<String, String> settings = new TreeMap<>();
  private @Nullable String clusterId;
  private long version;
  private List<NodeId> keepers = List.of();
  private List<NodeId> wantedKeepers = List.of();
  private int copies;
  private int lastShard;
  private @Nullable Operation operation;

  MapReader(boolean isElastic) {
    this.isElastic = isElastic;
  }

  /// @throws IllegalArgumentException if the format has no such line
  void read(MapLine line) {
    String kind = line.word();
    switch (kind) {
      case "cluster" -> {
        clusterId = line.word();
        version = line.number();
      }
      case "keepers" -> keepers = line.nodes();
      case "setting" -> settings.put(line.word(), line.rest());
      default -> {
        if (isElastic) {
          readFormat2(kind, line);
        } else {
          readFormat1(kind, line);
        }
      }
    }
    if (isElastic) {
      line.requireEnd();
    }
  }

  private void readFormat1(String kind, MapLine line) {
    switch (kind) {
      case "node" -> {
        NodeId id = line.node();
        NodeAddress client = line.address();
        NodeAddress peer = line.address();
        nodes.add(new MapNode(id, line.optionalWord(), client, peer));
      }
      case "shard" ->
          shards.add(
              MapShard.of(
                  line.integer(),
                  line.slots(),
                  List.of(line.node(), line.node()),
                  List.of(line.node())));
      default -> throw new IllegalArgumentException(kind);
    }
  }

  private void readFormat2(String kind, MapLine line) {
    switch (kind) {
      case "wanted-keepers" -> wantedKeepers = line.nodes();
      case "copies" -> copies = line.integer();
      case "last-shard" -> lastShard = line.integer();
      case "node" -> nodes.add(node(line));
      case "removed" -> removed.add(new RemovedNode(line.node(), line.address()));
      case "shard" -> shards.add(shard(line));
      case "freed" ->
          freedPorts.add(new FreedPort(line.node(), line.integer(), line.integer(), line.number()));
      case "repair" -> repairs.add(OperationText.move(line));
      case "operation" -> operation = operation(line);
      case "running" -> running.add(moveOfOperation(line));
      case "queued" -> queued.add(moveOfOperation(line));
      default -> throw new IllegalArgumentException(kind);
    }
  }

  private static MapNode node(MapLine line) {
    NodeId id = line.node();
    NodeAddress client = line.address();
    NodeAddress peer = line.address();
    NodeAddress peerAddress = line.address();
    int shardPorts = line.integer();
    boolean isDraining =
        switch (line.word()) {
          case "active" -> false;
          case "draining" -> true;
          default -> throw new IllegalArgumentException("neither active nor draining");
        };
    return new MapNode(id, line.optionalWord(), client, peer, peerAddress, shardPorts, isDraining);
  }

  private static MapShard shard(MapLine line) {
    int number = line.integer();
    List<SlotRange> slots = line.slots();
    MapShard.State state = line.constant(MapShard.State.class);
    int parent = line.integer();
    List<MapMember> placement = new ArrayList<>();
    for (MapLine members = new MapLine(line.word(), ','); members.hasMore(); ) {
      placement.add(member(new MapLine(members.word(), ':')));
    }
    NodeId preferred = line.node();
    MapLine at = new MapLine(line.word(), ':');
    var versions = new MapShard.Versions(at.number(), at.number(), at.number(), at.number());
    at.requireEnd();
    return new MapShard(
        number, line.optionalWord(), slots, state, parent, placement, preferred, versions);
  }

  private static MapMember member(MapLine parts) {
    MapMember member =
        new MapMember(
            parts.node(),
            parts.integer(),
            parts.constant(MemberRole.class),
            parts.constant(MemberRole.class));
    parts.requireEnd();
    return member;
  }

  private static Operation operation(MapLine line) {
    long id = line.number();
    Operation.Status status = line.constant(Operation.Status.class);
    long startedEpochMs = line.number();
    int doneMoves = line.integer();
    long doneBytes = line.number();
    Goal goal = OperationText.goal(line);
    return new Operation(
        id, goal, line.rest(), startedEpochMs, status, List.of(), List.of(), doneMoves, doneBytes);
  }

  private Move moveOfOperation(MapLine line) {
    if (operation == null) {
      throw new IllegalArgumentException("a move without an operation");
    }
    return OperationText.move(line);
  }

  /// The map, which may yet break [MapRules].
  ClusterMap map() throws MalformedMapException {
    if (clusterId == null) {
      throw new MalformedMapException("a map without its cluster");
    }
    if (!isElastic) {
      return new ClusterMap(clusterId, version, keepers, nodes, shards, settings);
    }
    return new ClusterMap(
        clusterId,
        version,
        true,
        keepers,
        wantedKeepers,
        nodes,
        removed,
        copies,
        lastShard,
        shards.stream().filter(shard -> !shard.isChild()).toList(),
        shards.stream().filter(MapShard::isChild).toList(),
        freedPorts,
        repairs,
        operation == null ? null : operation.withMoves(running, queued),
        settings);
  }
}
