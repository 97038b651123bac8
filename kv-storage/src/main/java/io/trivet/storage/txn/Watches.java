package io.trivet.storage.txn;

import io.trivet.storage.table.WatchedKeys;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;

/// Decides whether a watched key has changed (ADR 0109). In case of doubt, it has.
///
/// Threads: the transaction's, under the lock of the key's slot.
public final class Watches {
  /// The version of a key that is missing or due. Persistent: never change, never reuse.
  public static final long ABSENT = -1;

  private Watches() {}

  /// Starts to watch a key, and returns its version or [#ABSENT]. Nothing is left to commit.
  ///
  /// @param sequence the end of the WAL
  public static long watch(OwnedTxn txn, Bytes key, long sequence) {
    Entry entry = txn.lookup.entry(key);
    if (!txn.isReadOnly() && (!entry.isLive() || isStream(entry))) {
      txn.keyspace().databases().watchedKeys().add(id(entry), txn.keyspace().epoch(), sequence);
    }
    return entry.isLive() ? txn.version(key) : ABSENT;
  }

  /// Whether a key has changed since [#watch] returned `version`.
  ///
  /// @param space that its database had then
  public static boolean isChanged(OwnedTxn txn, Bytes key, int space, long version, long sequence) {
    Entry entry = txn.lookup.entry(key);
    if (version != ABSENT) {
      return !entry.isLive()
          || txn.space() != space
          || (txn.version(key) != version
              && !(isStream(entry)
                  && since(txn, entry, sequence) == WatchedKeys.State.UNCHANGED
                  && entry.table().space().assignedSequence() <= sequence));
    }
    return entry.isLive()
        || switch (since(txn, entry, sequence)) {
          case UNCHANGED -> false;
          case CHANGED -> true;
          case UNKNOWN ->
              txn.space() != space
                  || entry.deletedVersion() > sequence
                  || entry.table().space().assignedSequence() > sequence;
        };
  }

  /// Records a change that is being committed.
  static void changed(WatchedKeys watched, Entry entry, long sequence) {
    if (entry.signalledDatabase() >= 0) {
      watched.changed(WatchedKeys.id(entry.signalledDatabase(), entry.hash()), sequence);
    }
  }

  private static WatchedKeys.State since(OwnedTxn txn, Entry entry, long sequence) {
    return txn.isReadOnly()
        ? WatchedKeys.State.UNKNOWN
        : txn.keyspace()
            .databases()
            .watchedKeys()
            .since(id(entry), txn.keyspace().epoch(), sequence);
  }

  private static boolean isStream(Entry entry) {
    return entry.kind().type() == ValueType.STREAM;
  }

  private static long id(Entry entry) {
    return WatchedKeys.id(entry.table().space().database(), entry.hash());
  }
}
