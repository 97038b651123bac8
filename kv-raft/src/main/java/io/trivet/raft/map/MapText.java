package io.trivet.raft.map;

import java.util.List;

/// A map as text, a fact a line: on disk, between nodes, and for people.
///
/// ```
/// trivet-map 1
/// cluster 5b1f...  7
/// keepers n1 n2 n3
/// node n1 10.0.0.1:6379 10.0.0.1:16379 zone-a
/// shard 1 0-5461 n1 n2 n3
/// setting appendfsync always
/// ```
///
/// A cluster has its version behind its id; a node its client and its peer address and, if it has
/// one, its zone; a shard its slots, separated by commas, its two copies and its voter; the value
/// of a setting is the rest of the line. A reader refuses a format or a line that it does not know.
///
/// Format 2 has the same `cluster`, `keepers` and `setting` lines, and these:
///
/// ```
/// wanted-keepers NODE...
/// copies COUNT
/// last-shard NUMBER
/// node NODE CLIENT PEER-ID PEER-ADDRESS SHARD-PORTS active|draining [ZONE]
/// removed NODE PEER-ID
/// shard NUMBER SLOTS STATE PARENT NODE:OFFSET:WANTED:REPORTED,... PREFERRED VERSIONS [GROUP-ID]
/// freed NODE OFFSET SHARD UNTIL
/// repair MOVE
/// operation ID STATUS STARTED DONE-MOVES DONE-BYTES COMMAND REQUESTED-BY
/// running MOVE
/// queued MOVE
/// ```
///
/// VERSIONS are the four of [MapShard.Versions], separated by colons. Format 1 ignores extra words
/// at the end of a line, which is why it cannot be extended; format 2 refuses them.
///
/// Persistent: never change, never reuse.
public final class MapText {
  /// The longest map that is proposed: its Raft message stays below what the peer port accepts.
  public static final int MOST_BYTES = 256 << 10;

  private static final String FORMAT_1 = "trivet-map 1";
  private static final String FORMAT_2 = "trivet-map 2";

  private final StringBuilder text = new StringBuilder();

  private MapText() {}

  /// The lines of a map, each with its end.
  ///
  /// @throws IllegalArgumentException if it has format 1 and content that needs format 2
  public static String encode(ClusterMap map) {
    MapText out = new MapText();
    out.line(map.isElastic() ? FORMAT_2 : FORMAT_1);
    out.line("cluster", map.clusterId(), map.version());
    out.line("keepers", map.keepers());
    if (map.isElastic()) {
      out.layout(map);
      out.changes(map);
    } else {
      out.fixedLayout(map);
    }
    map.settings().forEach((name, value) -> out.line("setting", name, value));
    return out.text.toString();
  }

  private void fixedLayout(ClusterMap map) {
    if (!MapRules.fitsFormat1(map)) {
      throw new IllegalArgumentException("version " + map.version() + " needs map format 2");
    }
    for (MapNode node : map.nodes()) {
      line("node", node.id(), node.client(), node.peer() + optional(node.zone()));
    }
    for (MapShard shard : map.shards()) {
      line("shard", shard.number(), MapLine.join(",", shard.slots()), shard.members());
    }
  }

  private void layout(ClusterMap map) {
    line("wanted-keepers", map.wantedKeepers());
    line("copies", map.copies());
    line("last-shard", map.lastShard());
    for (MapNode node : map.nodes()) {
      String end = (node.isDraining() ? "draining" : "active") + optional(node.zone());
      line(
          "node",
          node.id(),
          node.client(),
          node.peer(),
          node.peerAddress(),
          node.shardPorts(),
          end);
    }
    map.removed().forEach(node -> line("removed", node.id(), node.peer()));
    map.allShards().forEach(this::shard);
  }

  private void shard(MapShard shard) {
    List<String> members =
        shard.placement().stream()
            .map(m -> MapLine.join(":", m.node(), m.portOffset(), m.wanted(), m.reported()))
            .toList();
    MapShard.Versions at = shard.versions();
    line(
        "shard",
        shard.number(),
        MapLine.join(",", shard.slots()),
        shard.state(),
        shard.parent(),
        String.join(",", members),
        shard.preferred(),
        MapLine.join(":", at.intent(), at.reported(), at.roster(), at.preferred())
            + optional(shard.groupId()));
  }

  private void changes(ClusterMap map) {
    for (FreedPort port : map.freedPorts()) {
      line("freed", port.node(), port.portOffset(), port.shard(), port.untilEpochMs());
    }
    map.repairs().forEach(move -> line("repair", OperationText.encode(move)));
    Operation operation = map.operation();
    if (operation != null) {
      line(
          "operation",
          operation.id(),
          operation.status(),
          operation.startedEpochMs(),
          operation.doneMoves(),
          operation.doneBytes(),
          operation.goal().command(),
          operation.requestedBy());
      operation.running().forEach(move -> line("running", OperationText.encode(move)));
      operation.queued().forEach(move -> line("queued", OperationText.encode(move)));
    }
  }

  private static String optional(String word) {
    return word.isEmpty() ? "" : " " + word;
  }

  private void line(Object... words) {
    text.append(MapLine.join(" ", words)).append('\n');
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedMapException if it did not, or the map breaks a rule
  public static ClusterMap decode(String text) throws MalformedMapException {
    List<String> lines = text.lines().toList();
    String header = lines.isEmpty() ? "" : lines.getFirst();
    if (!header.equals(FORMAT_1) && !header.equals(FORMAT_2)) {
      throw new MalformedMapException(
          "no map that this version reads: it begins with '" + header + "'");
    }
    MapReader reader = new MapReader(header.equals(FORMAT_2));
    for (int i = 1; i < lines.size(); i++) {
      try {
        reader.read(new MapLine(lines.get(i), ' '));
      } catch (IllegalArgumentException e) {
        throw new MalformedMapException("line " + (i + 1) + " of the map: " + lines.get(i));
      }
    }
    ClusterMap map = reader.map();
    String problem = MapRules.problem(map);
    if (problem != null) {
      throw new MalformedMapException("a map that cannot be: " + problem);
    }
    return map;
  }
}
