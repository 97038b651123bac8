package io.trivet.storage.checkpoint;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.page.RowSnapshot;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.table.Loan;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.RowLocation;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes the entries that changed since they were last stored, one after another.
///
/// Threads: called under the slot's lock: copy at once, do no input or output.
public interface DirtySink {

  /// Bytes of all that was taken so far.
  long bytes();

  /// A live entry: string or packed bytes, or an expanded collection with its record's place. Of a
  /// collection all changed rows are to be taken. One that is not in memory has no changed rows,
  /// and its bytes are those that the entry's row has already.
  void put(Place place, long version, RecordKind kind, long expiresAtMs, Content content);

  /// The stored rows of the collection that is put next replace those of its key.
  ///
  /// @param names all that those rows can have, in order
  void copyRows(Place place, RowLocation from, RowLocation to, Stream<byte[]> names);

  /// A live entry with a string that is stored in chunks; those that the store lacks are lent.
  void putLent(Place place, long version, RecordKind kind, long expiresAtMs, Loan value);

  /// The entry of a chunked string, without its chunks.
  ///
  /// @param version of the entry; its row may have an older one
  void putChunked(Place place, long version, EntryRow entry);

  /// The changed pages of the collection that was just put, which it has not shown. The sink closes
  /// the snapshot, and takes its rows without the lock, before the next drain.
  void putPages(Place place, RowSnapshot pages);

  /// Changed rows of a large collection, about so many bytes, to be taken now; the entry follows in
  /// the same batch, with the rows that are left or changed meanwhile, or it is deleted there.
  ///
  /// @return whether no changed row is left
  boolean part(Place place, CollectionValue collection, long bytes);

  /// No further part of that collection follows.
  ///
  /// @param isEntryNext if not, its key stays in the store as it is, and no part may be written
  void endParts(boolean isEntryNext);

  /// A deleted key whose row is to go.
  void delete(Place place, long version);

  /// A deleted key that the store never had: nothing is to be written, but the deletion is
  /// forgotten with [CheckpointSource#stored], so its version must be committed by then.
  void forget(long version);

  /// After the entries of a table: the live rows that the store has with them.
  ///
  /// @param sequence of the last frame that had changed the table, if the store has it with them as
  ///   it was then; 0 if only some entries were shown
  void storedKeys(int space, int slot, StoredKeys keys, long sequence);

  /// Where a row belongs. `order` is the upper 32 bits of the key's hash; the key is valid during
  /// the call only. `listedMs`: when the list of expiries has the key; 0: it does not. `dueMs`:
  /// when it is to have it, for the key or a field expires then. `hasRows`: rows of an earlier
  /// collection are to be deleted first.
  record Place(
      int space,
      int slot,
      long order,
      long keyAddress,
      int keyLength,
      long listedMs,
      long dueMs,
      boolean hasRows) {}

  /// The value: bytes in native memory (valid during the call only), and the expanded collection
  /// whose number they begin with.
  record Content(long address, int length, @Nullable CollectionValue collection) {}
}
