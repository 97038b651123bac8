package io.trivet.storage.draft;

import io.trivet.storage.effect.EffectType;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.DraftEditor;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Builds one shard's draft for a change of the placement rules (ADR 0131): it deletes the keys
/// that get another slot, sets the rules, and creates the keys whose new slot is here.
///
/// Nothing is executed, because a step would see only the old slots. A move raises no event.
public final class Relocation {
  private Relocation() {}

  /// Fills an empty draft, which takes no step afterwards.
  ///
  /// @param holder holds the whole shard
  /// @param arriving results of [Borrowing#export]
  /// @throws io.trivet.storage.frame.FrameTooLargeException if the draft would become too large
  public static void write(
      Draft draft,
      OwnedTxn txn,
      Reservation holder,
      PlacementRules rules,
      List<DatabaseKey> leaving,
      List<Bytes> arriving) {
    DraftEditor editor = new DraftEditor(txn);
    draft.save(deletions(leaving), holder, editor);
    draft.save(part(Map.of(), 0, effects -> effects.setRules(rules.toString())), holder, editor);
    for (Bytes copy : arriving) {
      DraftCodec.decode(copy).forEach(part -> draft.save(withoutDeletion(part), holder, editor));
    }
  }

  /// The copy of an absent or expired key must not delete what a repeated change finds here.
  private static DraftPart withoutDeletion(DraftPart copy) {
    return EffectType.isDelete(copy.effects().array()[0])
        ? new DraftPart(
            Map.of(), Bytes.EMPTY, List.of(), copy.events(), copy.areEventsLost(), false)
        : copy;
  }

  /// The number of a database serves as its label.
  private static DraftPart deletions(List<DatabaseKey> keys) {
    Map<Integer, Integer> labels = new TreeMap<>();
    keys.forEach(key -> labels.put(key.database(), key.database()));
    return part(
        labels,
        keys.size(),
        effects -> keys.forEach(key -> effects.delete(key.database(), key.key())));
  }

  private static DraftPart part(
      Map<Integer, Integer> labels, int keyCount, Consumer<EffectWriter> content) {
    try (FrameWriter frame = new FrameWriter()) {
      frame.begin(0);
      content.accept(new EffectWriter(frame));
      byte[] payload = new byte[frame.payloadBytes()];
      Native.copyOut(frame.address() + FrameDescriptor.HEADER_BYTES, payload, 0, payload.length);
      return new DraftPart(
          labels, Bytes.of(payload), Collections.nCopies(keyCount, 0), List.of(), false, false);
    }
  }
}
