package io.trivet.storage.member;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.keyspace.DroppedSlots;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reduces a primary's data to the slots of its shard after a split, by a KEEP_SLOTS frame (ADR
/// 0068). Its time depends on the number of slots and databases, not on the keys.
public final class SlotTrim {

  private SlotTrim() {}

  /// Appends the frame, unless the data covers no more than `slots` already. Without a split, data
  /// that was never trimmed and has no key outside `slots` needs none either: a cluster that never
  /// splits stays readable for earlier releases.
  ///
  /// For a primary that has begun its epoch and does not serve yet. The frame is committed like any
  /// other.
  ///
  /// @param split of which this shard is the parent or the child; null if none is known
  /// @return the frame's sequence; 0 if none was needed
  /// @throws IOException if the data lacks some of the slots: the shard must not be served from it
  public static long append(Storage storage, SlotSpan slots, @Nullable ShardSplit split, long nowMs)
      throws IOException {
    Invariant.check(
        split == null || slots.equals(split.parentSlots()) || slots.equals(split.childSlots()),
        "slots of neither half of the split",
        slots.from(),
        slots.to());
    SlotSpan kept = storage.keyspace().droppedSlots().kept();
    if (!kept.contains(slots)) {
      throw new IOException(
          "the shard owns slots %s, but a split has reduced this copy to slots %s, so it cannot serve. Find the shard that has the other slots with kv cluster status, or restore a backup"
              .formatted(slots, kept));
    }
    if (split == null ? !isNeeded(storage, slots) : kept.equals(slots)) {
      return 0;
    }
    long sequence;
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, nowMs);
      txn.lockAll();
      txn.databases().keepSlots(slots, split);
      sequence = txn.commit();
      txn.unlock();
    }
    storage.log().writeFirstFrames();
    return sequence;
  }

  /// Whether [#append] without a split would write a frame.
  public static boolean isNeeded(Storage storage, SlotSpan slots) {
    DroppedSlots dropped = storage.keyspace().droppedSlots();
    return dropped.kept().equals(SlotSpan.ALL)
        ? dropped.hasKeysOutside(slots)
        : !dropped.kept().equals(slots);
  }
}
