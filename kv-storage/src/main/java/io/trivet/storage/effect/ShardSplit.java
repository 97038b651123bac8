package io.trivet.storage.effect;

/// The split of a shard, as the WALs of both resulting shards record it. They are equal up to
/// `sequence`, and unrelated after it.
///
/// @param parent the number of the shard that was split
/// @param parentSlots what the parent keeps
/// @param child the number of the new shard
/// @param childSlots the slots that follow the parent's
/// @param sequence the end of the parent's WAL when the split was decided
public record ShardSplit(
    int parent, SlotSpan parentSlots, int child, SlotSpan childSlots, long sequence) {

  /// @throws IllegalArgumentException if no split gives these values
  public ShardSplit {
    if (parent < 1 || child <= parent || parentSlots.to() != childSlots.from() || sequence < 0) {
      throw new IllegalArgumentException(
          "invalid split of shard %d (%s) and shard %d (%s) at sequence %d"
              .formatted(parent, parentSlots, child, childSlots, sequence));
    }
  }
}
