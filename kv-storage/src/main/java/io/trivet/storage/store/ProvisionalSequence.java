package io.trivet.storage.store;

import java.nio.ByteBuffer;

/// The end of the frames that a recovery has checkpointed without knowing whether they are
/// committed (ADR 0127). A redo sequence above it proves that they are.
///
/// Persistent: 8 bytes, big-endian, in the row [StoreKey#PROVISIONAL], which older releases ignore.
public final class ProvisionalSequence {
  private static final byte[] ROW = {StoreKey.PROVISIONAL};

  private ProvisionalSequence() {}

  /// Must precede the rows of those frames.
  public static void write(CheckpointStore store, long sequence) throws StoreException {
    StoreBatch batch = new StoreBatch();
    batch.put(ROW, ByteBuffer.allocate(Long.BYTES).putLong(sequence).array());
    store.write(batch);
  }

  /// Returns 0 if no recovery has written a checkpoint.
  ///
  /// @throws CorruptStoreException if the row is invalid
  public static long read(CheckpointStore store) throws StoreException {
    byte[] row = store.get(ROW);
    if (row == null) {
      return 0;
    }
    long sequence = row.length == Long.BYTES ? ByteBuffer.wrap(row).getLong() : -1;
    if (sequence < 0) {
      throw new CorruptStoreException(store.describe(), "an invalid provisional sequence", null);
    }
    return sequence;
  }
}
