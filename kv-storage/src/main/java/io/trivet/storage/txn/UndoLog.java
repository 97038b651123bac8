package io.trivet.storage.txn;

import java.util.ArrayList;
import java.util.List;

/// How to take back what a transaction has changed in memory, newest first.
///
/// It is kept only where a frame may turn out to be too large after its first change: for EXEC, and
/// for a command on very much data. It costs as much as there are changes, and what they replace
/// stays in memory until the transaction ends ([HeldHeap]).
///
/// Threads: the transaction's.
final class UndoLog {

  /// Takes one change back; all later ones have been.
  interface Step {
    void undo();

    /// The step is not needed any more, whether it was made or not.
    default void forget() {}
  }

  /// A step with what it has captured, but for the bytes of elements; about.
  private static final int STEP_BYTES = 72;

  private final EntrySet entries;
  private final HeldHeap heap;
  private final FrameDraft frame;
  private final List<Step> steps = new ArrayList<>();
  private List<Entry> changedBefore = List.of();
  private long mark;
  private int ownBytesBefore;
  private boolean isKept;

  /// @param entries those of the transaction
  UndoLog(EntrySet entries, FrameDraft frame, HeldHeap heap) {
    this.heap = heap;
    this.entries = entries;
    this.frame = frame;
  }

  /// True if changes are to add their steps.
  boolean isKept() {
    return isKept;
  }

  /// True if it is kept, and nothing was changed before but what stands for itself.
  boolean coversAll() {
    return isKept && ownBytesBefore == 0;
  }

  /// Begins to keep steps. What was changed before stays.
  void keep(EntryChanges changes) {
    isKept = true;
    mark = frame.mark();
    ownBytesBefore = frame.ownBytes();
    changedBefore = entries.size() == 0 ? List.of() : new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.hasLoadedValue()) { // an editor may be at work on it
        changes.settleUnlessEmptied(entry);
        changes.keepEdited(entry);
      }
      if (entry.isChanged()) {
        changedBefore.add(entry);
      }
    }
  }

  void add(Step step) {
    add(0, step);
  }

  /// Adds a step that holds so many bytes of the heap which no key has any more.
  void add(long bytes, Step step) {
    heap.addUndo(STEP_BYTES + bytes);
    steps.add(step);
  }

  /// Takes everything back, in memory and in the frame. The steps change entries the way changes
  /// do, but nothing is recorded meanwhile.
  void undo(EntryChanges changes) {
    isKept = false;
    for (int i = steps.size() - 1; i >= 0; i--) {
      steps.get(i).undo();
    }
    frame.effects().takeBack(mark); // a transaction may have changed databases only
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      changes.writeBack(entry);
      frame.effects().takeBack(mark, entry);
      if (entry.isChanged() && !changedBefore.contains(entry)) {
        entry.unchanged();
      }
    }
    frame.disownSince(ownBytesBefore);
    forget();
  }

  /// What was changed stays.
  void forget() {
    if (isKept || !steps.isEmpty()) {
      isKept = false;
      changedBefore = List.of();
      steps.forEach(Step::forget);
      steps.clear();
    }
  }
}
