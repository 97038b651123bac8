package io.trivet.cli.backup;

import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.PlacementException;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The map with which a restored cluster starts: the nodes, placement and settings of the recovery
/// point, with the shards and slots of the restored data (ADR 0069).
final class RestoredMap {

  private RestoredMap() {}

  /// Null for a node or a group.
  ///
  /// @throws IOException if a map cannot be read, or the shards do not have each slot once
  static @Nullable ClusterMap of(RestorePlan plan) throws IOException {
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
      return FirstMap.restored(map, ranges, parents);
    } catch (PlacementException e) {
      throw new IOException(
          "the shards of that point cannot be placed: %s. Restore another point, or use --into"
              .formatted(e.getMessage()),
          e);
    }
  }

  private static int owner(ClusterMap map, int slot) {
    return map.shards().stream()
        .filter(shard -> shard.range().first() <= slot && slot <= shard.range().last())
        .findFirst()
        .orElseThrow()
        .number();
  }
}
