package io.trivet.storage.keyspace;

import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;

/// Changes one stream and records each change. Valid until the transaction ends.
public final class StreamEditor {

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final StreamValue value;

  StreamEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (StreamValue) entry.value(ValueType.STREAM);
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
    boolean beginsBlock = value.entries().needsBlockFor(added, txn.keyspace().limits());
    apply(new StreamChange.Append(added, beginsBlock, value.head().entriesAdded() + 1));
  }

  /// Makes a change, by which the stream exists.
  public void apply(StreamChange change) {
    if (!txn.isReplay()) {
      txn.effects().streamChange(entry, change);
    }
    Runnable undo = value.apply(change);
    entry.valueChanged();
    if (txn.changes().mustFollow(entry)) {
      txn.undoLog()
          .add(() -> {
            entry.value(ValueType.STREAM); // the same stream again, counted as it is now
            undo.run();
            entry.valueChanged();
          });
    }
  }
}
