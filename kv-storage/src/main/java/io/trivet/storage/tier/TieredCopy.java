package io.trivet.storage.tier;

import io.trivet.storage.Interlude;
import io.trivet.storage.checkpoint.CheckpointThread;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.upkeep.HousekeepingThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// What tiering uses of a running storage.
///
/// @param directory of its checkpoint
/// @param mayWrite whether a primary may change keys now, between two turns of the housekeeping
/// @param spareBytes of the disk, beyond the reserve
/// @param onCorrupt has the copy replaced by a full resync
public record TieredCopy(
    int shard,
    Path directory,
    TieredStore store,
    Keyspace keyspace,
    GroupLog log,
    Checkpointer checkpointer,
    CheckpointThread checkpoints,
    HousekeepingThread housekeeping,
    LongSupplier committedSequence,
    BooleanSupplier isPrimary,
    BooleanSupplier mayWrite,
    LongSupplier spareBytes,
    Consumer<CorruptStoreException> onCorrupt) {
  TieredRows rows() {
    return store.rows();
  }

  /// Runs work between two steps of the checkpointer, when every stub that it copies is in the
  /// store.
  void betweenSteps(Interlude<StoreException> work) throws IOException {
    TierLoop.await(
        checkpoints.between(() -> {
          work.run();
          return true;
        }));
  }
}
