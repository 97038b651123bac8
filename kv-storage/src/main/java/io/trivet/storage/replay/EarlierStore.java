package io.trivet.storage.replay;

import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a store needs that an earlier version has written, once.
///
/// There a transaction that was too large for the log could leave a slot with the wrong last frame,
/// and a crash after that with a wrong count: keys that are not counted are not looked for. And no
/// row said which version is the highest, or how many keys expire. So all entries are counted,
/// before anybody goes by the counts, and the replay takes nothing for known.
///
/// Threads: the start's.
final class EarlierStore {

  private static final Logger LOG = LoggerFactory.getLogger(EarlierStore.class);

  /// `'e' | space u32 | slot u16`, which but for the first byte is the key of the count.
  private static final int SLOT_BYTES = 7;

  /// Some rows of the slot may show more than others ([SlotCount]).
  private static final long NO_FRAME = 0;

  private final CheckpointStore store;
  private final CheckpointManifest manifest;
  private final Map<Bytes, SlotCount> counts = new HashMap<>();
  private final StoreBatch batch = new StoreBatch();
  private long highest;
  private long entries;
  private int corrected;

  private EarlierStore(CheckpointStore store, CheckpointManifest manifest) {
    this.store = store;
    this.manifest = manifest;
  }

  /// Puts the counts right, unless this version has written the store.
  static void mend(CheckpointStore store, CheckpointManifest manifest) throws StoreException {
    if (!HighestVersion.isIn(store) || lacksExpiring(store)) {
      new EarlierStore(store, manifest).mend();
    }
  }

  private static boolean lacksExpiring(CheckpointStore store) throws StoreException {
    byte[] from = {StoreKey.COUNT};
    try (StoreCursor cursor = store.cursor(from, StoreKey.behind(from))) {
      return cursor.next() && cursor.value().length < SlotCount.BYTES;
    }
  }

  private void mend() throws StoreException {
    highest = HighestVersion.read(store);
    readCounts();
    countEntries();
    corrected += counts.size(); // of which no key is left
    counts.keySet().forEach(row -> batch.delete(row.array()));
    HighestVersion.write(batch, highest);
    store.write(batch);
    if (entries > 0) {
      LOG.info(
          "scanned the checkpoint of an earlier version keys={} correctedCounts={}",
          entries,
          corrected);
    }
  }

  private void readCounts() throws StoreException {
    byte[] from = {StoreKey.COUNT};
    try (StoreCursor cursor = store.cursor(from, StoreKey.behind(from))) {
      while (cursor.next()) {
        SlotCount count = SlotCount.read(store, cursor.key(), cursor.value());
        counts.put(Bytes.of(cursor.key()), count);
        highest = Math.max(highest, count.sequence());
      }
    }
  }

  private void countEntries() throws StoreException {
    byte[] from = {StoreKey.ENTRY};
    byte[] slot = from;
    long keys = 0;
    long expiring = 0;
    try (StoreCursor cursor = store.cursor(from, StoreKey.behind(from))) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        if (slot.length != SLOT_BYTES || !Arrays.equals(slot, 0, SLOT_BYTES, key, 0, SLOT_BYTES)) {
          counted(slot, new StoredKeys(keys, expiring));
          slot = Arrays.copyOf(key, SLOT_BYTES);
          keys = 0;
          expiring = 0;
        }
        keys++;
        entries++;
        byte[] header = cursor.valueStart(EntryRow.HEADER_BYTES);
        highest = Math.max(highest, ByteBuffer.wrap(header).getLong());
        expiring += EntryRow.expires(header) ? 1 : 0;
      }
    }
    counted(slot, new StoredKeys(keys, expiring));
  }

  /// All entries of a slot have been met.
  private void counted(byte[] slot, StoredKeys keys) {
    if (keys.all() == 0) {
      return;
    }
    byte[] row = slot.clone();
    row[0] = StoreKey.COUNT;
    SlotCount count = counts.remove(Bytes.of(row));
    boolean isLive = manifest.spaces().contains(ByteBuffer.wrap(row, 1, Integer.BYTES).getInt());
    if (count == null && !isLive) {
      return; // what is left of a flushed database has no counts any more
    }
    corrected += count == null || count.keys().all() != keys.all() ? 1 : 0;
    byte[] value = new byte[SlotCount.BYTES];
    SlotCount.write(value, 0, keys, NO_FRAME);
    batch.put(row, value);
  }
}
