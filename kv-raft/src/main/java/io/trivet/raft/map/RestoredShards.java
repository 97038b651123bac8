package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The map's record of the shards that must start from restored data, and never empty. A node that
/// was left out of the restore gets it with the map.
///
/// ```
/// setting restored-shards NUMBER,...|none
/// ```
///
/// Persistent: never change, never reuse.
public final class RestoredShards {
  private static final String SETTING = "restored-shards";

  private RestoredShards() {}

  /// The same map with that record, which replaces that of an earlier restore.
  public static ClusterMap add(ClusterMap map, List<Integer> shards) {
    String numbers = shards.stream().map(String::valueOf).collect(Collectors.joining(","));
    return new MapEdit(map, map.version())
        .setting(SETTING, shards.isEmpty() ? "none" : numbers)
        .build();
  }

  /// Whether a shard is recorded, and the map does not show that it has started since.
  public static boolean needsData(ClusterMap map, MapShard shard) {
    return shard.state() == MapShard.State.FOUNDING
        && List.of(map.settings().getOrDefault(SETTING, "").split(",", -1))
            .contains(Integer.toString(shard.number()));
  }

  /// What an operator does if a node lacks the restored data that it must supply.
  public static String remedy(ClusterMap map, NodeId node) {
    return RestoreId.isCurrent(map)
        ? "stop all nodes, start them with empty dirs and repeat kv cluster restore"
        : "stop it, empty its dir and run kv restore --node " + node;
  }

  /// The node that must supply a shard's restored data; null if the shard awaits none, or if the
  /// map has format 1, which never shows that a shard has started.
  public static @Nullable NodeId awaitedNode(ClusterMap map, int number) {
    MapShard shard = map.shard(number);
    return shard != null && map.isElastic() && needsData(map, shard) ? shard.preferred() : null;
  }
}
