package io.trivet.storage.txn;

import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a transaction reads for a [KeyReader], and tells a [ChangeListener] of as it ends.
///
/// Both happen under the slot locks, so no change of another transaction comes between a read and
/// its note. A key that is read and changed in one transaction is noted before the change is told,
/// after it, or both, as it happened.
///
/// Threads: the transaction's.
final class TrackedReads {

  private @Nullable KeyReader reader;
  private boolean isNoting;
  private boolean hasOtherAuthor;

  /// A transaction begins, for no reader.
  void begin() {
    if (reader != null) { // storing a reference costs the collector's fence
      reader = null;
    }
    isNoting = false;
    hasOtherAuthor = false;
  }

  void readFor(KeyReader client, boolean notes) {
    reader = client;
    isNoting = notes;
  }

  /// Not all changes are the reader's own.
  void shareAuthorship() {
    hasOtherAuthor = true;
  }

  void stopNoting() {
    isNoting = false;
  }

  /// The transaction looks at a key.
  void met(Entry entry) {
    if (isNoting) {
      entry.read();
    }
  }

  /// Tells of reads and changes, before the entries are stamped.
  void tell(ChangeListener listener, EntrySet entries, boolean isFlushed, long sequence) {
    KeyReader client = reader;
    List<Bytes> changed = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (client != null && entry.isReadBeforeChange()) {
        client.remember(entry.key());
      }
      if (entry.isChanged() && entry.table().space().database() >= 0) {
        changed.add(entry.key());
      }
    }
    if (isFlushed) {
      listener.flushed(sequence);
    } else if (!changed.isEmpty()) {
      listener.changed(changed, hasOtherAuthor ? null : client, sequence);
    }
    for (int i = 0; client != null && i < entries.size(); i++) {
      if (entries.get(i).isReadSinceChange()) {
        client.remember(entries.get(i).key());
      }
    }
  }
}
