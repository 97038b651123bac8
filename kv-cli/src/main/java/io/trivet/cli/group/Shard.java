package io.trivet.cli.group;

import io.trivet.raft.SlotRange;
import io.trivet.storage.key.Slot;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Slots, and the members that keep their data.
///
/// @param name for people; empty if there is no other shard
/// @param copies the members with data
public record Shard(String name, List<SlotRange> slots, List<GroupMember> copies) {
  public Shard {
    slots = List.copyOf(slots);
    copies = List.copyOf(copies);
  }

  /// Whether a key belongs here.
  public boolean has(String key) {
    int slot = Slot.of(key.getBytes(StandardCharsets.UTF_8));
    return slots.stream().anyMatch(range -> range.first() <= slot && slot <= range.last());
  }
}
