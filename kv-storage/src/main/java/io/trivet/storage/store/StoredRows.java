package io.trivet.storage.store;

import io.trivet.storage.page.RowSource;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Reads the rows of one collection by name. Each read sees the store as it is then.
///
/// Threads: one.
public final class StoredRows implements RowSource<StoreException> {

  private final CheckpointStore store;
  private final StoreKey row;
  private final int prefixLength;

  /// The rows of the collection at `key`.
  public StoredRows(CheckpointStore store, int space, int slot, Bytes key) {
    this.store = store;
    this.row = new StoreKey().rows(space, slot, key.array());
    this.prefixLength = row.length();
  }

  @Override
  public byte @Nullable [] read(byte[] name) throws StoreException {
    return store.get(row.row(prefixLength, name).copy());
  }
}
