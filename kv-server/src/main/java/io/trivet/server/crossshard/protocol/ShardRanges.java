package io.trivet.server.crossshard.protocol;

import io.trivet.raft.SlotRange;
import io.trivet.storage.Invariant;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;

/// The owner of every slot, as a node knew it at one time. An attempt uses one throughout.
///
/// Threads: immutable.
public final class ShardRanges {
  private final TreeMap<Integer, SlotRange> byShard;

  /// Ascending, and the shard of each.
  private final int[] firstSlots;

  private final int[] owners;
  private final PlacementRules rules;
  private final long assumedRulesId;

  /// @param ranges by shard number; they must cover each slot exactly once (E11)
  public ShardRanges(Map<Integer, SlotRange> ranges, PlacementRules rules) {
    this(ranges, rules, rules.id());
  }

  /// The ranges of a cluster without placement rules.
  public ShardRanges(Map<Integer, SlotRange> ranges) {
    this(ranges, PlacementRules.NONE);
  }

  private ShardRanges(Map<Integer, SlotRange> ranges, PlacementRules rules, long assumedRulesId) {
    this.rules = rules;
    this.assumedRulesId = assumedRulesId;
    byShard = new TreeMap<>(ranges);
    int next = 0;
    for (SlotRange range : ranges.values().stream().sorted().toList()) {
      Invariant.check(range.first() == next, "slot ranges are adjacent", range.first(), next);
      next = range.last() + 1;
    }
    Invariant.check(next == Slot.COUNT, "slot ranges cover all slots", next, Slot.COUNT);
    firstSlots = ranges.values().stream().mapToInt(SlotRange::first).sorted().toArray();
    owners = new int[firstSlots.length];
    ranges.forEach(
        (shard, range) -> owners[Arrays.binarySearch(firstSlots, range.first())] = shard);
  }

  /// The same ranges, for an attempt that shards accept whatever their rules are.
  public ShardRanges withAnyRules() {
    return new ShardRanges(byShard, rules, PlacementRules.ANY_ID);
  }

  /// The rules that give each key its slot.
  public PlacementRules rules() {
    return rules;
  }

  /// See [TransactionMessage.Execute#rulesId].
  long assumedRulesId() {
    return assumedRulesId;
  }

  /// The shard numbers, ascending.
  public SortedSet<Integer> shards() {
    return Collections.unmodifiableSortedSet(byShard.navigableKeySet());
  }

  /// The number of the shard that owns a key.
  public int shardOf(Bytes key) {
    return ownerOf(rules.slotOf(key));
  }

  /// The number of the shard that owns a slot.
  public int ownerOf(int slot) {
    int index = Arrays.binarySearch(firstSlots, slot);
    return owners[index >= 0 ? index : -index - 2];
  }

  /// The slots of one of the [#shards].
  public SlotRange slotsOf(int shard) {
    return Objects.requireNonNull(byShard.get(shard));
  }
}
