package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Applies the effects of another site to the keys that this one mirrors. An effect's space is the
/// number of its database, or [Libraries#SPACE]. Nothing expires meanwhile, and no event is raised.
///
/// Threads: the transaction's, which holds the slots and keeps an undo. Made for one transaction.
public final class MirrorEditor {
  private final OwnedTxn txn;
  private final DraftEditor editor;

  public MirrorEditor(OwnedTxn txn) {
    this.txn = txn;
    this.editor = new DraftEditor(txn);
  }

  /// The database of such an effect.
  public static int databaseOf(EffectRecord effect) {
    return effect.space() == Libraries.SPACE ? DraftPart.LIBRARIES.database() : effect.space();
  }

  /// How many of the effects fit in one frame; see [BatchPlanner].
  ///
  /// @throws ColdMissException if their keys must be loaded first
  public int plan(List<EffectRecord> effects, long maxBytes) {
    Map<Integer, Integer> labels = new HashMap<>();
    DraftPart part = new DraftPart(labels, Bytes.EMPTY, List.of(), List.of(), false, false);
    BatchPlanner planner = new BatchPlanner(txn, editor, maxBytes);
    int count = 0;
    for (EffectRecord effect : effects) {
      labels.put(effect.space(), databaseOf(effect));
      if (!planner.tryAdd(new DraftChange(part, effect, 0))) {
        break;
      }
      count++;
    }
    planner.requireResident();
    return count;
  }

  /// Applies effects, whatever memory they take.
  public void apply(List<EffectRecord> effects) {
    editor.applying(
        () -> effects.forEach(effect -> editor.applyMirrored(databaseOf(effect), effect)));
    txn.heap.serveOthers();
  }

  /// Flushes or swaps mirrored databases, under all slot locks.
  public void changeDatabases(Consumer<DatabaseChanges> change) {
    editor.applying(() -> change.accept(txn.databases()));
  }
}
