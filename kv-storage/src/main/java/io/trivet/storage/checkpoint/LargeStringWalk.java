package io.trivet.storage.checkpoint;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import java.util.Arrays;

/// Walks over the strings in pieces in bounded steps, round and round, and finds those that no
/// entry names any more: the key has another value since, or a crash came before the entry's row.
///
/// Threads: the checkpoint's, while no string is half written.
final class LargeStringWalk {

  private static final byte[] START = {StoreKey.PIECE};
  private static final byte[] END = StoreKey.behind(START);

  private final CheckpointStore store;
  private final Residence residence;
  private byte[] next = START;

  /// How often the walk must still reach the end to have seen each string since the last change.
  private int pendingEnds = 1;

  LargeStringWalk(CheckpointStore store, Residence residence) {
    this.store = store.with(RemoteReads.STUB);
    this.residence = residence;
  }

  /// Looks at the next strings, at most `limit`, and adds to `drops` what is of no use.
  void step(int limit, StoreBatch drops) throws StoreException {
    try (StoreCursor cursor = store.cursor(next, END)) {
      boolean isRow = cursor.next();
      for (int i = 0; isRow && i < limit; i++) {
        StoreKey.LargeString string = StoreKey.readPiece(cursor.key());
        if (string == null) {
          throw new CorruptStoreException(store.describe(), "an invalid string chunk", null);
        }
        byte[] prefix = string.prefix().array();
        next = StoreKey.behind(prefix);
        if (!isNamed(string)) {
          drops.deleteRange(prefix, next);
        }
        isRow = cursor.seek(next);
      }
      if (!isRow) {
        next = START;
        pendingEnds = Math.max(0, pendingEnds - 1);
      }
    }
  }

  /// Entries are about to be written.
  void changed() {
    pendingEnds = isAtStart() ? 1 : 2;
  }

  /// Whether it has looked at each string since [#changed].
  boolean hasSeenAll() {
    return pendingEnds == 0;
  }

  /// True if the next step begins a new round.
  boolean isAtStart() {
    return Arrays.equals(next, START);
  }

  private boolean isNamed(StoreKey.LargeString string) throws StoreException {
    long order = residence.order(string.key());
    StoreKey key = new StoreKey().entry(string.space(), string.slot(), order, string.key().array());
    byte[] value = store.get(key.copy());
    EntryRow entry = value == null ? null : EntryRow.read(value);
    return entry != null && entry.isInPieces() && entry.chunksVersion() == string.version();
  }
}
