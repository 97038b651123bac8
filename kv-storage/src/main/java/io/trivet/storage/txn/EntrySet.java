package io.trivet.storage.txn;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.KeyCounts;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.WatchedKeys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The entries that one transaction has touched, each key once. Entry objects are reused.
///
/// Up to eight keys are compared one by one; more are found through a small hash index. Threads:
/// one.
final class EntrySet implements KeyCounts.Tables {

  private static final int LINEAR = 8;
  private static final int KEPT = 1024;

  private final HeldPages pages;
  private @Nullable Entry[] entries = new Entry[LINEAR];
  private int[] index = new int[0];
  private int size;
  private int last; // the index of the one that was found or added last

  /// @param pages those of the transaction
  EntrySet(HeldPages pages) {
    this.pages = pages;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public SlotTable table(int i) {
    return get(i).table();
  }

  Entry get(int i) {
    Entry entry = entries[i];
    if (entry == null || i >= size) {
      throw new IndexOutOfBoundsException("entry " + i + " of " + size);
    }
    return entry;
  }

  /// The entry of a key that was added before, or null.
  @Nullable Entry find(SlotTable table, long key, int keyLength, long hash) {
    if (size <= LINEAR) {
      for (int i = 0; i < size; i++) {
        Entry entry = get(i);
        if (entry.isKey(table, key, keyLength, hash)) {
          last = i;
          return entry;
        }
      }
      return null;
    }
    for (int at = place(hash); index[at] != 0; at = (at + 1) & (index.length - 1)) {
      Entry entry = get(index[at] - 1);
      if (entry.isKey(table, key, keyLength, hash)) {
        last = index[at] - 1;
        return entry;
      }
    }
    return null;
  }

  /// An entry whose key has these bytes, if it is one that is likely to be asked for: the one of
  /// last time, or the next, for a command goes through its keys in the order that it has required
  /// them in. Else null.
  @Nullable Entry recent(byte[] key) {
    if (size == 0) {
      return null;
    }
    if (get(last).isNamed(key)) {
      return get(last);
    }
    int next = last + 1 == size ? 0 : last + 1;
    if (next != last && get(next).isNamed(key)) {
      last = next;
      return get(next);
    }
    return null;
  }

  /// Adds a key that is not in the set.
  Entry add(SlotTable table, long key, int keyLength, long hash) {
    if (size == entries.length) {
      entries = Arrays.copyOf(entries, 2 * size);
    }
    Entry entry = entries[size];
    if (entry == null) {
      entry = new Entry(table, pages);
      entries[size] = entry;
    }
    entry.bind(table, key, keyLength, hash);
    last = size++;
    if (size > LINEAR) {
      note(size - 1);
    }
    return entry;
  }

  /// Takes the last [#add] back. No later key has probed past its place in the index.
  void removeLast() {
    if (size > LINEAR) {
      int at = place(get(size - 1).hash());
      while (index[at] != size) {
        at = (at + 1) & (index.length - 1);
      }
      index[at] = 0;
    }
    size--;
    last = 0;
  }

  /// Gives those that were changed the sequence of their frame.
  void stamp(long sequence, WatchedKeys watched) {
    KeyCounts.publish(this);
    for (int i = 0; i < size; i++) {
      Entry entry = get(i);
      if (entry.isChanged()) {
        Watches.changed(watched, entry, sequence);
        entry.stamp(sequence);
      }
    }
  }

  /// Shows the changed keys of databases, once their frame is appended.
  void showWritten(Keyspace.WriteObserver observer) {
    for (int i = 0; i < size; i++) {
      Entry entry = get(i);
      if (entry.isChanged() && entry.table().space().database() >= 0) {
        observer.written(entry.space(), entry.key(), entry.isLive());
      }
    }
  }

  void showChanged(ChangedKeyVisitor visitor) {
    for (int i = 0; i < size; i++) {
      Entry entry = get(i);
      int number = entry.table().space().database();
      if (number >= 0 && (entry.isChanged() || entry.hasPendingValue())) {
        visitor.changed(number, entry.key());
      }
    }
  }

  void clear() {
    for (int i = 0; i < size; i++) {
      get(i).release();
    }
    size = 0;
    if (index.length > 0) {
      index = new int[0];
      if (entries.length > KEPT) {
        entries = new Entry[LINEAR];
      }
    }
  }

  private void note(int i) {
    if (2 * size > index.length) {
      index = new int[Integer.highestOneBit(size) * 8];
      for (int each = 0; each < size; each++) {
        put(each);
      }
    } else {
      put(i);
    }
  }

  private void put(int i) {
    int at = place(get(i).hash());
    while (index[at] != 0) {
      at = (at + 1) & (index.length - 1);
    }
    index[at] = i + 1;
  }

  private int place(long hash) {
    return (int) (hash ^ (hash >>> 32)) & (index.length - 1);
  }
}
