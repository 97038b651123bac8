package io.trivet.storage.repository;

import io.trivet.storage.effect.EffectRecord.DependsOn;
import java.io.IOException;
import java.util.Collection;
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

  /// Keeps WAL from before and after a restore apart (ADR 0176).
  ///
  /// @throws RepositoryException if the timelines follow different restores
  void separateRestores(Timelines timelines) throws IOException {
    Collection<ShardEnd> shards = present().values();
    Timelines.requireSameRestore(shards.stream().flatMap(ShardEnd::timelines).distinct().toList());
    for (ShardEnd abandoned : shards) {
      History timeline = abandoned.timelines().findFirst().orElse(null);
      History fork = timeline == null ? null : timelines.forkOf(timeline);
      for (ShardEnd other : shards) {
        if (fork != null && other.reachMs() > fork.begunMs()) {
          other.endBeforeEpochAfter(abandoned.reachMs());
        }
      }
    }
  }

  /// Lowers them; reads parts of the WAL again.
  void lower() throws IOException {
    while (lowerOne(present())) {}
  }

  private static boolean lowerOne(Map<Integer, ShardEnd> shards) throws IOException {
    for (ShardEnd shard : shards.values()) {
      long reachMs = shard.reachMs();
      if (shard.lower(dependency -> isMet(dependency, reachMs, shards))) {
        return true;
      }
    }
    return false;
  }

  /// A shard that is not restored was split off later.
  private static boolean isMet(DependsOn dependency, long reachMs, Map<Integer, ShardEnd> shards) {
    ShardEnd needed = shards.get(dependency.shard());
    return needed != null && needed.meets(dependency, reachMs);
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
