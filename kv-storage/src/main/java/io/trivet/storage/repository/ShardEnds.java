package io.trivet.storage.repository;

import io.trivet.storage.effect.EffectRecord.DependsOn;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lowers the ends of all shards until every restored frame has its dependencies (T13, ADR 0097).
///
/// The result is the latest such set of ends, whatever the order of the steps. A frame depends only
/// on frames that were durable before it was written, so no end falls below the instant at which
/// the earliest shard ends.
///
/// Threads: one.
final class ShardEnds {
  private final List<ShardEnd> roots;

  /// Reads the archived WAL, unless there is only one shard.
  ///
  /// @param roots the shards of the backup
  ShardEnds(List<ShardEnd> roots) throws IOException {
    this.roots = roots;
    SortedMap<Integer, ShardEnd> all = present();
    if (all.size() > 1) {
      for (ShardEnd shard : all.values()) {
        shard.scan();
      }
    }
  }

  /// Lowers them; reads parts of the WAL again.
  void lower() throws IOException {
    while (lowerOne(present())) {}
  }

  private static boolean lowerOne(Map<Integer, ShardEnd> shards) throws IOException {
    for (ShardEnd shard : shards.values()) {
      if (shard.lower(dependency -> isMet(dependency, shards))) {
        return true;
      }
    }
    return false;
  }

  /// A shard that is not restored was split off later.
  private static boolean isMet(DependsOn dependency, Map<Integer, ShardEnd> shards) {
    ShardEnd needed = shards.get(dependency.shard());
    return needed != null && needed.meets(dependency);
  }

  /// Each up to its end, by number.
  List<ShardCopy> shards() {
    return present().values().stream().<ShardCopy>map(ShardEnd::restored).toList();
  }

  /// See [RestorePlan#ends].
  List<Long> sequences() {
    SortedMap<Integer, ShardEnd> all = present();
    return all.size() == 1 ? List.of() : all.values().stream().map(ShardEnd::sequence).toList();
  }

  List<Omission> omissions() {
    return present().values().stream().map(ShardEnd::omission).filter(Objects::nonNull).toList();
  }

  private SortedMap<Integer, ShardEnd> present() {
    SortedMap<Integer, ShardEnd> all = new TreeMap<>();
    roots.forEach(root -> root.withDescendants().forEach(each -> all.put(each.number(), each)));
    return all;
  }
}
