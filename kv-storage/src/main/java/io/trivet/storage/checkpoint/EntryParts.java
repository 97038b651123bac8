package io.trivet.storage.checkpoint;

import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;

/// The rows of the entry that a batch takes in parts. They stay apart from the batch's other rows
/// until the entry ends, so that they can be dropped.
///
/// Threads: the checkpoint's. Invariants: its spilled parts are the last of the batch.
final class EntryParts {
  private static final int NONE = -1;

  private final SpilledBatch spilled;
  private final StoreBatch rows = new StoreBatch();

  /// How many parts the spilled batch had before the first of this entry.
  private int spilledBefore = NONE;

  EntryParts(SpilledBatch spilled) {
    this.spilled = spilled;
  }

  /// Those that are not spilled.
  StoreBatch rows() {
    return rows;
  }

  /// The size of [#rows]; 0 if there are none.
  long bytes() {
    return rows.isEmpty() ? 0 : rows.size();
  }

  /// Spills its rows. The batch's earlier rows must have been spilled.
  void spill() throws StoreException {
    spilledBefore = spilledBefore == NONE ? spilled.parts() : spilledBefore;
    spilled.add(rows);
    rows.clear();
  }

  /// The entry ends: its rows join those of the batch.
  void moveTo(StoreBatch batch) {
    batch.take(rows);
    spilledBefore = NONE;
  }

  /// None of the entry's rows will be written.
  void drop() {
    if (spilledBefore != NONE) {
      spilled.truncate(spilledBefore);
    }
    rows.clear();
    spilledBefore = NONE;
  }
}
