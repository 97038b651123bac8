package io.trivet.storage.txn;

import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The versions that a validated read compares (ADR 0163). If two results for the same keys are
/// equal, none of the keys has changed in between. Different results prove nothing.
///
/// Threads: the transaction's, under the locks of the keys' slots.
public final class ReadVersions {
  private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;

  private ReadVersions() {}

  /// The current versions; null if a key has none. That is so for an expired key until its deletion
  /// is committed, and a read-only transaction only hides it.
  public static @Nullable Bytes of(OwnedTxn txn, List<Bytes> keys) {
    Space space = txn.keyspace().databases().space(txn.database());
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES * keys.size());
    // Another epoch may reuse versions, and two SWAPDBs restore the space.
    out.putInt(txn.keyspace().epoch()).putInt(space.id()).putLong(space.assignedSequence());
    for (Bytes key : keys) {
      Entry entry = txn.lookup.entry(key);
      if (entry.isChanged() || txn.hidesExpired()) {
        return null;
      }
      out.putLong(entry.isLive() ? entry.version() : ~entry.deletedVersion());
    }
    return Bytes.of(out.array());
  }
}
