package io.trivet.storage.member;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.LinkRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the WAL that links have yet to deliver, on every copy (M4) and within a bound (M9).
///
/// It reads the pins from the checkpoint before each prune. A pin that the checkpoint lacks was
/// written after the redo sequence, so that prune cannot reach it.
///
/// Threads: the checkpointer's; [#maxBytes] from any.
public final class LinkRetention {
  private volatile long maxBytes = Long.MAX_VALUE;

  LinkRetention() {}

  /// Sets how far the WAL may grow beyond the pin before the pin is ignored.
  public void maxBytes(long bytes) {
    maxBytes = bytes;
  }

  /// Prunes the WAL after a checkpoint.
  void prune(Storage storage, long redoSequence) throws IOException {
    GroupLog log = storage.log();
    List<LogPin> pins = new ArrayList<>();
    try {
      for (long needed :
          LinkRecords.exist(storage.keyspace()) ? storedPins(storage) : List.<Long>of()) {
        pins.add(
            log.pins()
                .add(needed - 1, maxBytes)); // the frame that ends there identifies the timeline
      }
      log.pruneBefore(redoSequence);
    } finally {
      pins.forEach(LogPin::close);
    }
  }

  private static List<Long> storedPins(Storage storage) throws StoreException {
    byte[] key = LinkRecords.PIN_KEY.key().array();
    long order = KeyHash.order(KeyHash.of(key, storage.keyspace().hashSeed()));
    byte[] stored =
        storage
            .store()
            .get(new StoreKey().entry(Libraries.SPACE, LinkRecords.SLOT, order, key).copy());
    EntryRow row = stored == null ? null : EntryRow.read(stored);
    return row == null
        ? List.of()
        : Stream.of(row.content().toString().split(",", -1)).map(Long::valueOf).toList();
  }
}
