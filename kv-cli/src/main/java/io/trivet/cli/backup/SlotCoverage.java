package io.trivet.cli.backup;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the shards of a backup point, a restore or an export have each slot exactly once
/// (E11).
public final class SlotCoverage {

  private SlotCoverage() {}

  /// Checks the slots of all shards.
  ///
  /// @throws IOException with the first slot that is in no shard or in two
  public static void require(Collection<SlotSpan> slots) throws IOException {
    List<SlotSpan> spans = slots.stream().sorted(Comparator.comparingInt(SlotSpan::from)).toList();
    int next = 0;
    for (SlotSpan span : spans) {
      if (span.from() != next) {
        throw failure(Math.min(next, span.from()), span.from() < next ? "two shards" : "no shard");
      }
      next = span.to();
    }
    if (next < Slot.COUNT) {
      throw failure(next, "no shard");
    }
  }

  /// The slots that a map gives a shard; null if it does not list it.
  public static @Nullable SlotSpan inMap(ClusterMap map, int number) {
    return map.shards().stream()
        .filter(shard -> shard.number() == number)
        .map(shard ->
            new SlotSpan(shard.slots().getFirst().first(), shard.slots().getLast().last() + 1))
        .findFirst()
        .orElse(null);
  }

  /// Reads the map of a backup or an archive.
  ///
  /// @throws IOException if the text is no map that this version reads
  static ClusterMap decode(String map) throws IOException {
    try {
      return MapText.decode(map);
    } catch (MalformedMapException e) {
      throw new IOException("the cluster map cannot be read: " + e.getMessage(), e);
    }
  }

  private static IOException failure(int slot, String owners) {
    return new IOException("slot %d is in %s, as during a split".formatted(slot, owners));
  }
}
