package io.trivet.storage.keyspace;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The rows of all collections as they were before a checkpoint began to move some.
///
/// Threads: any. It is closed when its last holder has released it.
public final class PinnedRows {

  private final StoreCursor cursor;
  private final AtomicInteger holders = new AtomicInteger(1);

  /// Takes over the cursor; the caller is the first holder.
  public PinnedRows(StoreCursor cursor) {
    this.cursor = cursor;
  }

  /// The value of a row, or null.
  public byte @Nullable [] read(CheckpointStore view, byte[] row) throws StoreException {
    byte[] stored = stored(row);
    return stored == null ? null : view.resolve(row, stored);
  }

  private synchronized byte @Nullable [] stored(byte[] row) throws StoreException {
    return cursor.seek(row) && Arrays.equals(cursor.key(), row) ? cursor.value() : null;
  }

  PinnedRows retain() {
    holders.incrementAndGet();
    return this;
  }

  /// Ends the use by one holder.
  public void release() {
    if (holders.decrementAndGet() == 0) {
      cursor.close();
    }
  }
}
