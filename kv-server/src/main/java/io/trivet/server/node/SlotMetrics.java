package io.trivet.server.node;

import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Shows the slots and the number of copies of every shard in the map, so that a shard is missed
/// even when no member is left to tell of it.
///
/// Threads: any.
final class SlotMetrics {
  private final Metrics metrics;
  private final Map<Integer, Integer> slots = new ConcurrentHashMap<>();
  private final Map<Integer, Integer> copies = new ConcurrentHashMap<>();

  SlotMetrics(Metrics metrics) {
    this.metrics = metrics;
  }

  /// Follows a map; one that has more shards adds series.
  void follow(ClusterMap map) {
    for (MapShard shard : map.shards()) {
      int number = shard.number();
      copies.put(number, shard.requiredCopies());
      if (slots.put(number, shard.slots().stream().mapToInt(SlotRange::count).sum()) == null) {
        String label = Integer.toString(number);
        metrics.bind(MetricSpecs.SHARD_SLOTS, label, () -> slots.getOrDefault(number, 0));
        metrics.bind(MetricSpecs.SHARD_COPIES, label, () -> copies.getOrDefault(number, 0));
      }
    }
  }
}
