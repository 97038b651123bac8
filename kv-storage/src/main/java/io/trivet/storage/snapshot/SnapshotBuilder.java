package io.trivet.storage.snapshot;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.member.ImageMark;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.StringChunks;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Makes a [Snapshot] of keys that come from elsewhere, each once and in any order (ADR 0036).
///
/// They become the rows of an image at once, with neither keyspace nor log, so memory does not
/// limit how many there are. All have the version at which the log then begins. After a failure the
/// folder is the caller's to delete.
///
/// Threads: one; every call may block on the disk.
public final class SnapshotBuilder implements AutoCloseable {

  /// As if one frame had written all, and been pruned: whoever has less needs an image.
  private static final long SEQUENCE = FrameDescriptor.HEADER_BYTES;

  private static final int EPOCH = 1;

  /// A longer string is stored in chunks, as by a checkpoint.
  private static final int PIECE_BYTES = 256 << 10;

  /// Rows rank by their kind first. Entries then go by slot and order, the list of expiries by
  /// time, and the others stay as they come.
  private static final int WITHIN_KIND_BITS = RowWindow.RANK_BITS - 2;

  private static final long OTHERS = 1L << WITHIN_KIND_BITS;
  private static final long EXPIRIES = 2L << WITHIN_KIND_BITS;
  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(Slot.COUNT);
  private static final byte[] NOTHING = {};

  private final Path folder;
  private final SnapshotSettings settings;
  private final RandomGenerator random;
  private final long hashSeed;
  private final Fingerprints fingerprints;
  private final CheckpointStore store;
  private final RowWindow rows;
  private final StoreKey row = new StoreKey();
  private final byte[] header = new byte[EntryRow.HEADER_BYTES];

  /// By space, for each slot how many keys it has, and then how many of them expire.
  private final Map<Integer, long[]> counts = new TreeMap<>();

  private int databases = 1;
  private boolean isExtended;
  private boolean isClosed;

  /// Begins with no key.
  ///
  /// @param folder empty
  /// @param random draws the seed of the key hash
  public SnapshotBuilder(Path folder, SnapshotSettings settings, RandomGenerator random)
      throws IOException {
    this.folder = folder;
    this.settings = settings;
    this.random = random;
    this.hashSeed = random.nextLong();
    this.fingerprints = new Fingerprints(folder.resolve("fingerprints"));
    RocksHome home = new RocksHome(SnapshotMaker.imageFolder(folder), RocksOptions.defaults());
    home.create(new StoreBatch());
    this.store = home.open();
    this.rows = new RowWindow(store, settings.memoryBytes());
    store.compact();
  }

  /// Adds a string; `expiresAtMs` is 0 for never.
  public void put(int database, Bytes key, Bytes string, long expiresAtMs) throws IOException {
    databases = Math.max(databases, database + 1);
    putString(database, key, string, expiresAtMs);
  }

  /// Adds a collection that is not empty, and is of no use afterwards.
  public void put(int database, Bytes key, CollectionValue value, long expiresAtMs)
      throws IOException {
    databases = Math.max(databases, database + 1);
    RecordKind kind = RecordKind.of(value);
    isExtended |= kind.needsPeerVersion3() || value.hasPageRows();
    long fieldMs = kind.hasFieldTimes() ? ((HashValue) value).firstExpiryMs() : 0;
    EntryRow.writeHeader(header, 0, SEQUENCE, kind, expiresAtMs);
    byte[] head = header;
    if (kind.isExpanded()) {
      head = Arrays.copyOf(header, header.length + kind.expandedBytes());
      EntryRow.writeElements(head, 0, value);
      if (kind.hasFieldTimes()) {
        ByteBuffer.wrap(head)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(header.length + kind.fieldExpiryAt(), fieldMs);
      }
      putRows(database, key, value);
    }
    putEntry(database, key, head, kind.isExpanded() ? NOTHING : value.packed());
    note(database, key, expiresAtMs, RecordKind.earlier(expiresAtMs, fieldMs));
  }

  /// Adds a list, hash, set or sorted set of any size, unless it has no elements. If `filling`
  /// throws, the key is left out and the builder remains usable.
  ///
  /// @throws io.trivet.storage.value.CorruptValueException if a member comes twice
  public void put(
      int database, Bytes key, ValueType type, Visitor<CollectionLoader> filling, long expiresAtMs)
      throws IOException {
    StoreKey prefix = new StoreKey().rows(database, Slot.of(key.array()), key.array());
    CollectionValue value = null;
    try (CollectionLoader loader =
        new CollectionLoader(store, prefix, type, folder.resolve("runs"), settings.memoryBytes())) {
      try {
        filling.visit(loader);
        value = loader.finish();
      } finally {
        if (value == null && loader.discard()) {
          // Had the key come before, that would have lost its rows.
          fingerprints.add(KeyHash.of(key.array(), hashSeed) + database);
        }
      }
    }
    if (value.size() > 0) {
      put(database, key, value, expiresAtMs);
    }
  }

  /// All libraries of functions, the code by the name; once at most.
  public void putLibraries(Map<Bytes, Bytes> libraries) throws IOException {
    if (!libraries.isEmpty()) {
      putString(Libraries.SPACE, Libraries.KEY, Libraries.encode(libraries, random), 0);
    }
  }

  /// Closes the builder, and opens what it has made, as [SnapshotMaker#finish] does.
  ///
  /// @throws KeyTwiceException if a database was given a key twice
  public Snapshot finish() throws IOException {
    rows.drain();
    if (!fingerprints.areDistinct()) {
      throw new KeyTwiceException();
    }
    for (Map.Entry<Integer, long[]> space : counts.entrySet()) {
      writeCounts(space.getKey(), space.getValue());
    }
    StoreBatch last = new StoreBatch();
    List<Integer> spaces = IntStream.range(0, databases).boxed().toList();
    CheckpointManifest manifest =
        new CheckpointManifest(hashSeed, SEQUENCE, EPOCH, EPOCH, spaces, SlotSpan.ALL);
    (isExtended ? manifest.extended() : manifest).write(last);
    HighestVersion.write(last, SEQUENCE);
    store.write(last);
    store.flush();
    close();
    ImageMark mark = new ImageMark(0, SEQUENCE, SEQUENCE, EpochTable.empty().with(EPOCH, 0));
    try (SnapshotMaker maker = SnapshotMaker.begin(folder, mark, settings)) {
      return maker.finish();
    }
  }

  @Override
  public void close() throws StoreException {
    if (!isClosed) {
      isClosed = true;
      store.close();
    }
  }

  private void putString(int space, Bytes key, Bytes string, long expiresAtMs) throws IOException {
    EntryRow.writeHeader(header, 0, SEQUENCE, RecordKind.of(string), expiresAtMs);
    if (string.length() <= PIECE_BYTES) {
      putEntry(space, key, header, string.array());
    } else {
      byte[] prefix = row.pieces(space, Slot.of(key.array()), key.array(), SEQUENCE).copy();
      int chunkBytes = StringChunks.chunkBytes(key.length(), PIECE_BYTES);
      for (int from = 0, to; from < string.length(); from = to) {
        to = from + Math.min(chunkBytes, string.length() - from);
        rows.put(OTHERS, row.piece(prefix, from), NOTHING, string.slice(from, to).array());
      }
      byte[] head = Arrays.copyOf(header, header.length + Integer.BYTES);
      EntryRow.writePieces(head, 0, string.length());
      putEntry(space, key, head, NOTHING);
    }
    note(space, key, expiresAtMs, expiresAtMs);
  }

  /// In parts, for the visitor may not throw, and all at once would double the collection.
  private void putRows(int space, Bytes key, CollectionValue value) throws IOException {
    int prefixLength = row.rows(space, Slot.of(key.array()), key.array()).length();
    List<Map.Entry<byte[], byte[]>> part = new ArrayList<>();
    for (boolean isAll = false; !isAll; part.clear()) {
      isAll =
          value.takeChangedRows(
              PIECE_BYTES,
              (name, content) -> {
                if (content != null) { // else one to delete, and none is stored
                  part.add(Map.entry(name.clone(), content.clone()));
                }
              });
      for (Map.Entry<byte[], byte[]> each : part) {
        rows.put(OTHERS, row.row(prefixLength, each.getKey()), NOTHING, each.getValue());
      }
    }
  }

  private void putEntry(int space, Bytes key, byte[] head, byte[] content) throws IOException {
    int slot = Slot.of(key.array());
    long hash = KeyHash.of(key.array(), hashSeed);
    long rank =
        ((long) slot << (WITHIN_KIND_BITS - SLOT_BITS))
            | (hash >>> (Long.SIZE - WITHIN_KIND_BITS + SLOT_BITS));
    rows.put(rank, row.entry(space, slot, KeyHash.order(hash), key.array()), head, content);
    fingerprints.add(hash + space);
  }

  /// Counts a key, and puts it on the list of expiries if it is ever due.
  private void note(int space, Bytes key, long expiresAtMs, long dueMs) throws IOException {
    int slot = Slot.of(key.array());
    long[] ofSpace = counts.computeIfAbsent(space, _ -> new long[2 * Slot.COUNT]);
    ofSpace[2 * slot]++;
    ofSpace[2 * slot + 1] += expiresAtMs == 0 ? 0 : 1;
    if (dueMs != 0) {
      row.expiry(dueMs, space, slot, key.array());
      rows.put(EXPIRIES | (dueMs & (OTHERS - 1)), row, NOTHING, NOTHING);
    }
  }

  private void writeCounts(int space, long[] ofSpace) throws StoreException {
    StoreBatch batch = new StoreBatch();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (ofSpace[2 * slot] > 0) {
        row.count(space, slot);
        int at = batch.put(row.array(), row.length(), SlotCount.BYTES);
        StoredKeys keys = new StoredKeys(ofSpace[2 * slot], ofSpace[2 * slot + 1]);
        SlotCount.write(batch.array(), at, keys, SEQUENCE);
      }
    }
    store.write(batch);
  }
}
