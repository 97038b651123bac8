package io.trivet.storage.snapshot;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads what a [SnapshotMaker] has made: straight from the store, so that a walk holds one part of
/// one value in memory, however much there is.
///
/// Threads: one.
public final class Snapshot implements AutoCloseable {

  private final Path folder;
  private final CheckpointStore store;
  private final CheckpointManifest manifest;
  private SlotSpan slots;

  private Snapshot(Path folder, CheckpointStore store, CheckpointManifest manifest) {
    this.folder = folder;
    this.store = store;
    this.manifest = manifest;
    this.slots = manifest.slots();
  }

  /// Opens the snapshot in a folder on which no node has run since it was made.
  public static Snapshot open(Path folder) throws IOException {
    return open(folder, null);
  }

  /// The same with a reader of its remote values.
  public static Snapshot open(Path folder, @Nullable PackReader packs) throws IOException {
    CheckpointStore store =
        TieredStore.wrap(
            new RocksHome(DataDirectory.checkpoint(folder), SnapshotSettings.rocks()).open(),
            packs,
            false);
    try {
      return new Snapshot(folder, store, CheckpointManifest.read(store));
    } catch (IOException e) {
      store.close();
      throw e;
    }
  }

  @Nullable PackReader packs() {
    return store instanceof TieredStore tiered ? tiered.rows().reader() : null;
  }

  Path folder() {
    return folder;
  }

  /// Records the `tier-to` that has its packs, for a node that starts on the folder.
  public void setTierLocation(String location) throws IOException {
    ((TieredStore) store).rows().setLocation(location);
    store.flush();
  }

  /// It shows every frame up to this one, and no other.
  public long sequence() {
    return manifest.redoSequence();
  }

  /// The epoch of that frame; 0 if there is none.
  public int epoch() {
    return manifest.redoEpoch();
  }

  /// How many numbered databases there are: a node that starts on the folder needs as many.
  public int databases() {
    return manifest.spaces().size();
  }

  /// The slots whose keys it has: all, unless its shard took part in a split.
  public SlotSpan slots() {
    return slots;
  }

  /// Hides the keys of all other slots from now on.
  ///
  /// @param kept among its [#slots]
  public void keepOnly(SlotSpan kept) {
    if (!slots.contains(kept)) {
      throw new IllegalArgumentException("slots " + kept + " of a snapshot of " + slots);
    }
    slots = kept;
  }

  /// The keys of all databases, also those whose time has come.
  public long keys() throws IOException {
    long keys = 0;
    for (int database = 0; database < databases(); database++) {
      keys += keys(database).all();
    }
    return keys;
  }

  /// The keys of a database, also those whose time has come.
  public StoredKeys keys(int database) throws IOException {
    long all = 0;
    long expiring = 0;
    try (StoreCursor rows = rowsOf(StoreKey.COUNT, manifest.spaces().get(database))) {
      while (rows.next()) {
        StoredKeys slot = SlotCount.read(store, rows.key(), rows.value()).keys();
        all += slot.all();
        expiring += slot.expiring();
      }
    }
    return new StoredKeys(all, expiring);
  }

  /// The code of each function library by its name.
  public SortedMap<Bytes, Bytes> libraries() throws IOException {
    SortedMap<Bytes, Bytes> all = new TreeMap<>();
    walk(
        -1,
        Libraries.SPACE,
        0,
        _ -> true,
        key -> {
          if (key.key().equals(Libraries.KEY)) {
            all.putAll(Libraries.decode(wholeString(key)));
          }
        });
    return all;
  }

  /// The libraries of several snapshots together.
  ///
  /// @throws IOException also if two have different code under one name
  public static SortedMap<Bytes, Bytes> libraries(List<Snapshot> snapshots) throws IOException {
    SortedMap<Bytes, Bytes> all = new TreeMap<>();
    for (Snapshot snapshot : snapshots) {
      snapshot.addLibrariesTo(all);
    }
    return all;
  }

  /// Adds the libraries to those of other snapshots.
  ///
  /// @throws IOException also if one of them has different code under the same name
  public void addLibrariesTo(Map<Bytes, Bytes> all) throws IOException {
    for (Map.Entry<Bytes, Bytes> each : libraries().entrySet()) {
      Bytes other = all.put(each.getKey(), each.getValue());
      if (other != null && !other.equals(each.getValue())) {
        throw new IOException(
            "the shards have different code for the library '%s': FUNCTION LOAD REPLACE on a"
                    .formatted(each.getKey())
                + " node port makes them agree");
      }
    }
  }

  /// The values of the [TransactionRecords], in no particular order. Both halves of a split have
  /// the decisions of the parent, until the child deletes them.
  public List<Bytes> transactionRecords() throws IOException {
    List<Bytes> records = new ArrayList<>();
    walk(-1, TransactionRecords.SPACE, 0, _ -> true, key -> records.add(wholeString(key)));
    return records;
  }

  private static Bytes wholeString(SnapshotKey key) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ((StoredValue.Text) key.value()).pieces().forEach(all::write);
    return Bytes.of(all.toByteArray());
  }

  /// The hashes that have a field which expires after `nowMs`. Looks at every key.
  public long timedHashes(long nowMs) throws IOException {
    long[] count = {0};
    for (int database = 0; database < databases(); database++) {
      walk(
          database,
          manifest.spaces().get(database),
          nowMs,
          RecordKind::hasFieldTimes,
          key -> {
            count[0] +=
                ((StoredValue.Elements) key.value()).firstExpiryMs() == HashValue.NEVER ? 0 : 1;
          });
    }
    return count[0];
  }

  /// The streams with released entries or idempotent producers. Looks at every key.
  public long extendedStreams(long nowMs) throws IOException {
    long[] count = {0};
    for (int database = 0; database < databases(); database++) {
      walk(
          database,
          manifest.spaces().get(database),
          nowMs,
          kind -> kind.type() == ValueType.STREAM,
          key -> count[0] += ((StoredValue.Stream) key.value()).index().hasExtendedState() ? 1 : 0);
    }
    return count[0];
  }

  /// Shows the keys of all databases, one database after the other, each by its slots.
  ///
  /// @param nowMs keys and fields whose time has come by then are left out; 0: none is
  public void forEach(long nowMs, Visitor<SnapshotKey> visitor) throws IOException {
    for (int database = 0; database < databases(); database++) {
      forEach(database, nowMs, visitor);
    }
  }

  /// [#forEach(long, Visitor)] of one database.
  public void forEach(int database, long nowMs, Visitor<SnapshotKey> visitor) throws IOException {
    walk(database, manifest.spaces().get(database), nowMs, _ -> true, visitor);
  }

  @Override
  public void close() throws IOException {
    store.close();
    if (store instanceof TieredStore tiered) {
      tiered.rows().reader().release();
    }
  }

  private void walk(
      int database,
      int space,
      long nowMs,
      Predicate<RecordKind> isShown,
      Visitor<SnapshotKey> visitor)
      throws IOException {
    try (StoreCursor rows = rowsOf(StoreKey.ENTRY, space)) {
      while (rows.next()) {
        EntryRow start =
            store.isTiered() ? EntryRow.read(rows.valueStart(EntryRow.START_BYTES)) : null;
        if (start != null && !isShown.test(start.kind())) {
          continue;
        }
        byte[] row = rows.key();
        EntryRow entry = EntryRow.read(rows.value());
        if (entry == null || row.length < StoreKey.ENTRY_KEY_AT) {
          throw new CorruptValueException("an invalid entry row");
        }
        boolean isAlive = entry.expiresAtMs() == KeyspaceTxn.NEVER || entry.expiresAtMs() > nowMs;
        if (isAlive && isShown.test(entry.kind())) {
          Bytes key = Bytes.copyOf(row, StoreKey.ENTRY_KEY_AT, row.length);
          StoredValue value =
              new ValueRows(store, space, StoreKey.readSlot(row), key, entry).read(nowMs);
          if (value != null) {
            visitor.visit(new SnapshotKey(database, key, entry.expiresAtMs(), value));
          }
        }
      }
    } catch (CorruptValueException e) {
      throw new CorruptStoreException(store.describe(), String.valueOf(e.getMessage()), e);
    }
  }

  /// Rows of dropped slots may still be in the store.
  private StoreCursor rowsOf(byte kind, int space) throws IOException {
    SlotSpan shown =
        space == Libraries.SPACE || space == TransactionRecords.SPACE ? SlotSpan.ALL : slots;
    return store.cursor(
        StoreKey.ofSlot(kind, space, shown.from()), StoreKey.ofSlot(kind, space, shown.to()));
  }
}
