package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
/// of a setting is the rest of the line. A reader refuses a format or a word that it does not know.
///
/// Persistent: never change, never reuse.
public final class MapText {
  private static final String HEADER = "trivet-map 1";

  private @Nullable String clusterId;
  private long version;
  private List<NodeId> keepers = List.of();
  private final List<MapNode> nodes = new ArrayList<>();
  private final List<MapShard> shards = new ArrayList<>();
  private final SortedMap<String, String> settings = new TreeMap<>();

  private MapText() {}

  /// The lines of a map, each with its end.
  public static String encode(ClusterMap map) {
    StringBuilder text = new StringBuilder(HEADER).append('\n');
    line(text, "cluster", map.clusterId(), Long.toString(map.version()));
    line(text, "keepers", words(map.keepers()));
    for (MapNode node : map.nodes()) {
      String zone = node.zone().isEmpty() ? "" : " " + node.zone();
      line(text, "node", node.id().text(), node.client().toString(), node.peer() + zone);
    }
    for (MapShard shard : map.shards()) {
      String slots =
          shard.slots().stream().map(SlotRange::toString).collect(Collectors.joining(","));
      line(text, "shard", Integer.toString(shard.number()), slots, words(shard.members()));
    }
    map.settings().forEach((name, value) -> line(text, "setting", name, value));
    return text.toString();
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedMapException if it did not, or the map breaks a rule
  public static ClusterMap decode(String text) throws MalformedMapException {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
      throw new MalformedMapException(
          "no map that this version reads: it begins with '"
              + text.lines().findFirst().orElse("")
              + "'");
    }
    MapText read = new MapText();
    for (int i = 1; i < lines.size(); i++) {
      try {
        read.line(lines.get(i));
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new MalformedMapException("line " + (i + 1) + " of the map: " + lines.get(i));
      }
    }
    return read.map();
  }

  private static void line(StringBuilder text, String... words) {
    text.append(String.join(" ", words)).append('\n');
  }

  private static String words(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::text).collect(Collectors.joining(" "));
  }

  private void line(String line) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "cluster" -> {
        clusterId = words[1];
        version = Long.parseLong(words[2]);
      }
      case "keepers" -> keepers = Arrays.stream(words).skip(1).map(NodeId::new).toList();
      case "node" ->
          nodes.add(
              new MapNode(
                  new NodeId(words[1]),
                  words.length > 4 ? words[4] : "",
                  address(words[2]),
                  address(words[3])));
      case "shard" ->
          shards.add(
              new MapShard(
                  Integer.parseInt(words[1]),
                  Arrays.stream(words[2].split(",", -1)).map(MapText::slots).toList(),
                  new NodeId(words[3]),
                  new NodeId(words[4]),
                  new NodeId(words[5])));
      case "setting" -> {
        String rest = line.substring("setting ".length());
        int end = rest.indexOf(' ');
        settings.put(
            end < 0 ? rest : rest.substring(0, end), end < 0 ? "" : rest.substring(end + 1));
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  private ClusterMap map() throws MalformedMapException {
    if (clusterId == null) {
      throw new MalformedMapException("a map without its cluster");
    }
    ClusterMap map = new ClusterMap(clusterId, version, keepers, nodes, shards, settings);
    String problem = MapRules.problem(map);
    if (problem != null) {
      throw new MalformedMapException("a map that cannot be: " + problem);
    }
    return map;
  }

  private static NodeAddress address(String word) {
    NodeAddress address = NodeAddress.parse(word);
    if (address == null) {
      throw new IllegalArgumentException(word);
    }
    return address;
  }

  private static SlotRange slots(String word) {
    int hyphen = word.indexOf('-');
    return new SlotRange(
        Integer.parseInt(word.substring(0, hyphen)), Integer.parseInt(word.substring(hyphen + 1)));
  }
}
