package io.trivet.server.crossshard.protocol;

import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Plans the requests of one round of an attempt, as waves. A wave is sent when the previous one
/// has been answered.
///
/// A round that may wait asks one shard at a time, in ascending order (T4). No shard executes
/// before the last has granted, because expiry times must not count from before a wait. Any other
/// round asks home first, where a conflict costs no message, and then all other shards in parallel.
///
/// Threads: the shard's.
final class Round {

  private static final class Part {
    List<Claim> ofStep = List.of();
    final List<Claim> claims = new ArrayList<>();
    final List<Watch> watches = new ArrayList<>();
    Bytes commands = Bytes.EMPTY;

    /// Without duplicates, which a step does not have.
    List<Claim> allClaims() {
      if (claims.isEmpty()) {
        return ofStep;
      }
      Set<Claim> all = LinkedHashSet.newLinkedHashSet(ofStep.size() + claims.size());
      all.addAll(ofStep);
      all.addAll(claims);
      return List.copyOf(all);
    }
  }

  private final AttemptId id;
  private final ShardRanges ranges;
  private final TreeMap<Integer, Part> parts = new TreeMap<>();

  Round(AttemptId id, ShardRanges ranges, Map<Integer, Step> steps) {
    this.id = id;
    this.ranges = ranges;
    steps.forEach((shard, step) -> {
      Part part = part(shard);
      part.ofStep = step.claims();
      part.commands = step.commands();
    });
  }

  /// Adds what the first round reserves. Home takes part even without keys, so that a draining
  /// shard starts no attempt.
  void reserve(Collection<Claim> claims, List<Watch> watches) {
    part(id.home());
    for (Claim claim : claims) {
      switch (claim) {
        case Claim.Key key -> part(ranges.shardOf(key.key())).claims.add(claim);
        case Claim.Shard _ -> ranges.shards().forEach(shard -> part(shard).claims.add(claim));
      }
    }
    for (Watch watch : watches) {
      Part part = part(ranges.shardOf(watch.key()));
      part.claims.add(new Claim.Key(watch.database(), watch.key(), false));
      part.watches.add(watch);
    }
  }

  private Part part(int shard) {
    return parts.computeIfAbsent(shard, _ -> new Part());
  }

  /// The waves, each with its requests by shard.
  ///
  /// @param isLast whether no round follows
  /// @param isOpen whether the attempt already has a branch on a shard
  ArrayDeque<Map<Integer, Execute>> waves(boolean mayWait, boolean isLast, IntPredicate isOpen) {
    List<List<Integer>> order = order(mayWait);
    ArrayDeque<Map<Integer, Execute>> waves = new ArrayDeque<>();
    for (List<Integer> shards : order) {
      boolean isLastGrant = waves.size() == order.size() - 1 && shards.size() == 1;
      Map<Integer, Execute> wave = new TreeMap<>();
      for (int shard : shards) {
        Part part = part(shard);
        Step step =
            new Step(part.allClaims(), mayWait && !isLastGrant ? Bytes.EMPTY : part.commands);
        Ending ending = isLast && shard != id.home() ? ending(mayWait, isLastGrant) : Ending.HOLD;
        boolean isFirst = !isOpen.test(shard);
        wave.put(
            shard,
            new Execute(
                id,
                isFirst,
                mayWait,
                ranges.slotsOf(shard),
                ranges.assumedRulesId(),
                part.watches,
                step,
                ending));
      }
      waves.add(wave);
    }
    if (mayWait) {
      addDeferredSteps(waves, isLast);
    }
    return waves;
  }

  /// The steps of the shards that have granted before the last one. Their claims and watches are
  /// repeated, because keys may have expired since. In the last round, this wave also has them
  /// vote.
  private void addDeferredSteps(ArrayDeque<Map<Integer, Execute>> waves, boolean isLast) {
    Map<Integer, Execute> wave = new TreeMap<>();
    parts
        .headMap(parts.lastKey())
        .forEach((shard, part) -> {
          boolean votes = isLast && shard != id.home();
          if (votes || !part.commands.isEmpty() || !part.watches.isEmpty()) {
            Step step = new Step(part.allClaims(), part.commands);
            Ending ending = votes ? Ending.PREPARE_OR_CONFIRM : Ending.HOLD;
            wave.put(
                shard,
                new Execute(
                    id,
                    false,
                    false,
                    ranges.slotsOf(shard),
                    ranges.assumedRulesId(),
                    part.watches,
                    step,
                    ending));
          }
        });
    if (!wave.isEmpty()) {
      waves.add(wave);
    }
  }

  private List<List<Integer>> order(boolean mayWait) {
    List<List<Integer>> order = new ArrayList<>();
    List<Integer> parallel = new ArrayList<>();
    for (int shard : parts.keySet()) {
      if (mayWait || shard == id.home()) {
        order.add(List.of(shard));
      } else {
        parallel.add(shard);
      }
    }
    if (!parallel.isEmpty()) {
      order.add(parallel);
    }
    return order;
  }

  /// Only the shard that grants last may confirm at once (T5). Shards that are asked in turn vote
  /// later, together, so that their fsyncs overlap.
  private static Ending ending(boolean mayWait, boolean isLastGrant) {
    if (isLastGrant) {
      return Ending.PREPARE_OR_CONFIRM;
    }
    return mayWait ? Ending.HOLD : Ending.PREPARE_OR_HOLD;
  }
}
