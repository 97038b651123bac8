package io.trivet.storage.txn;

import io.trivet.storage.value.BlockNeeds;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;

/// Changes one stream and records each change. Valid until the transaction ends.
///
/// A change may miss blocks as a read does ([StreamView]).
public final class StreamEditor {

  /// What an undo holds for a row that has come, gone or changed, about.
  static final int ROW_UNDO_BYTES = 96;

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final StreamView view;
  private final StreamValue value;

  StreamEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.view = new StreamView(txn, entry);
    this.value = view.value();
  }

  public StreamView view() {
    return view;
  }

  /// The stream as it is now, to be read only.
  public StreamValue value() {
    return value;
  }

  /// False while the key is absent.
  public boolean exists() {
    return value.size() > 0;
  }

  /// Adds an entry whose id is behind the stream's last id.
  public void append(StreamEntry added) {
    append(added, value.head().entriesAdded() + 1);
  }

  /// The same with the count that the stream's head gets.
  void append(StreamEntry added, long entriesAdded) {
    view.require(BlockNeeds::end);
    boolean beginsBlock = value.entries().needsBlockFor(added, txn.keyspace().limits());
    apply(new StreamChange.Append(added, beginsBlock, entriesAdded));
  }

  /// Makes a change, by which the stream exists.
  public void apply(StreamChange change) {
    if (!txn.isReplay()) {
      view.require(needs -> needs.change(change));
      txn.effects().streamChange(entry, change);
    }
    long heapBytes = value.heapBytes();
    int rowCount = value.rowCount();
    Runnable undo = value.apply(change);
    if (change.changesEntries()) {
      entry.signalWatches();
    }
    entry.valueChanged();
    if (txn.changes().mustFollow(entry)) {
      long rows =
          switch (change) {
            case StreamChange.PutPending put -> put.entries().size();
            case StreamChange.Release release -> release.entries().size();
            default -> Math.max(1, rowCount - value.rowCount());
          };
      txn.undoLog()
          .add(
              ROW_UNDO_BYTES * rows + Math.max(0, heapBytes - value.heapBytes()),
              () -> {
                entry.value(ValueType.STREAM); // the same stream again, counted as it is now
                undo.run();
                entry.valueChanged();
              });
    }
  }
}
