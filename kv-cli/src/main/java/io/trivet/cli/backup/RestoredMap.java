package io.trivet.cli.backup;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.PlacementException;
import io.trivet.raft.map.RestorePoint;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The map with which a restored cluster starts: the nodes, placement and settings of the recovery
/// point, with the shards and slots of the restored data (ADR 0069).
public final class RestoredMap {
  private static final Pattern ADDRESS = Pattern.compile("([^=]+)=([^@]+)(?:@([0-9]{1,5}))?");

  private RestoredMap() {}

  /// Null for a node or a group.
  ///
  /// @throws IOException if a map cannot be read, or the shards do not have each slot once
  public static @Nullable ClusterMap of(RestorePlan plan) throws IOException {
    if (plan.backup().map().isEmpty()) {
      return null;
    }
    ClusterMap atBackup = SlotCoverage.decode(plan.backup().map());
    ClusterMap map = SlotCoverage.decode(plan.map().text());
    SortedMap<Integer, SlotRange> ranges = new TreeMap<>();
    Map<Integer, Integer> parents = new HashMap<>();
    for (ShardCopy shard : plan.shards()) {
      SlotSpan slots =
          shard.slots() == null ? SlotCoverage.inMap(atBackup, shard.number()) : shard.slots();
      if (slots == null) {
        throw new IOException("the map in the backup has no shard " + shard.number());
      }
      ranges.put(shard.number(), new SlotRange(slots.from(), slots.to() - 1));
      if (map.shard(shard.number()) == null) {
        parents.put(shard.number(), owner(map, slots.from()));
      }
    }
    try {
      ClusterMap restored = RestorePoint.add(FirstMap.restored(map, ranges, parents), plan.ends());
      return plan.exhaustsTimelines() ? restored : RestorePoint.withNewTimelines(restored);
    } catch (PlacementException e) {
      throw new IOException(
          "the shards of that point cannot be placed: %s. Restore another point, or use --into"
              .formatted(e.getMessage()),
          e);
    }
  }

  /// The shards whose other copies must wait for the restored data.
  public static List<Integer> writtenShards(RestorePlan plan) {
    return plan.shards().stream()
        .map(ShardCopy::number)
        .filter(number ->
            plan.backup().shards().stream()
                .noneMatch(each -> each.number() == number && each.sequence() == 0))
        .toList();
  }

  /// The same map with the addresses of `--address`.
  ///
  /// @param addresses each `ID=HOST:PORT`, or `ID=HOST:PORT@PEER_PORT`
  /// @throws IOException if one is malformed, names no node, or conflicts with another
  static ClusterMap at(ClusterMap map, List<String> addresses) throws IOException {
    Map<NodeId, MapNode> moved = new HashMap<>();
    for (String address : addresses) {
      MapNode node = moved(map, address);
      if (moved.put(node.id(), node) != null) {
        throw new IOException("--address names " + node.id() + " twice");
      }
    }
    try {
      return moved.isEmpty() ? map : FirstMap.readdressed(map, List.copyOf(moved.values()));
    } catch (PlacementException e) {
      throw new IOException("--address: " + e.getMessage(), e);
    }
  }

  private static MapNode moved(ClusterMap map, String text) throws IOException {
    Matcher parts = ADDRESS.matcher(text);
    NodeAddress client = parts.matches() ? NodeAddress.parse(parts.group(2)) : null;
    if (client == null) {
      throw new IOException("--address " + text + " is not ID=HOST:PORT[@PEER_PORT]");
    }
    String id = parts.group(1);
    MapNode node =
        map.nodes().stream()
            .filter(each -> each.id().text().equals(id))
            .findFirst()
            .orElseThrow(
                () -> new IOException("--address: the restored cluster has no node " + id));
    if (parts.group(3) == null && client.port() != node.client().port()) {
      throw new IOException(
          "--address: %s had port %d. With another port, name its peer port too: %s@PEER_PORT"
              .formatted(id, node.client().port(), text));
    }
    int peerPort =
        parts.group(3) == null ? node.peerAddress().port() : Integer.parseInt(parts.group(3));
    NodeAddress peer = NodeAddress.parse(new NodeAddress(client.host(), peerPort).toString());
    if (peer == null) {
      throw new IOException("--address: " + peerPort + " is not a port");
    }
    return node.at(client, peer);
  }

  private static int owner(ClusterMap map, int slot) {
    return map.shards().stream()
        .filter(shard -> shard.range().first() <= slot && slot <= shard.range().last())
        .findFirst()
        .orElseThrow()
        .number();
  }
}
