package io.trivet.storage.table;

import io.trivet.storage.Invariant;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.memory.Native;
import org.jspecify.annotations.Nullable;

/// The entries of one slot in one space: an open-addressing table of record addresses ([Cell]).
///
/// The bucket of a hash is its upper bits scaled to the capacity, and displaced entries lie to the
/// right of their bucket without wrapping round: some cells behind the last bucket take them. So
/// the table is ordered by hash up to small runs, whatever its capacity, and a hash prefix is a
/// cursor which survives growth and shrinking (see `KeyspaceScan`). A table of more than some
/// thousand entries has its cells in [TableParts], which grow and shrink one by one.
///
/// Threads: guarded by the slot's lock. Invariants: the last cell is empty; `used` counts the
/// non-empty cells; no two records have one key.
public final class SlotTable {

  public static final int ABSENT = -1;

  /// No sequence.
  public static final long UNKNOWN = 0;

  private static final int START_CAPACITY = 6;
  private static final int CELLS_OF_A_LINE = 8;

  /// The most cells behind the last bucket but the one that stays empty.
  static final int MOST_TAIL = 64;

  private final int slot;
  private Space space;
  private final long hashSeed;
  private final long recoveredSequence;
  private final ExpandedValues expanded = new ExpandedValues();
  private final ChunkedStrings chunkedStrings = new ChunkedStrings();
  private long cells;
  private @Nullable TableParts parts;
  private int capacity;
  private int cellCount;
  private int countedCells;
  private int used;
  private int dirty;
  private long changes;
  private int tombstones;
  private int layoutChanges;
  private long nativeBytes;
  private long liveKeys;
  private long publishedKeys;
  private boolean hasUnpublishedKeys;
  private int expiringKeys;
  private int timedHashes;
  private long storedKeys;
  private long storedExpiring;
  private long residentStored;
  private long coldExpiring;
  private boolean beingCheckpointed;
  private int storedRound;
  private int durableRound;
  private long lastSequence;
  private long lastForgottenDeletion;
  private @Nullable DeletionVersions deletions;

  public SlotTable(
      int slot, Space space, long hashSeed, StoredKeys stored, long recoveredSequence) {
    this.slot = slot;
    this.space = space;
    this.hashSeed = hashSeed;
    this.recoveredSequence = recoveredSequence;
    this.lastSequence = recoveredSequence;
    this.storedKeys = stored.all();
    this.storedExpiring = stored.expiring();
    addLiveKeys(stored.all());
    publishKeys();
    addColdExpiring(stored.expiring());
    space.addColdKeys(stored.all());
    allocate(START_CAPACITY);
  }

  public int slot() {
    return slot;
  }

  public Space space() {
    return space;
  }

  /// Counts for another space of the same number from now on, also one of another keyspace.
  public void moveTo(Space twin) {
    countKeys(-1);
    space.counts().unmark(slot);
    space = twin;
    countKeys(1);
  }

  private void countKeys(int sign) {
    space.addNativeBytes(sign * nativeBytes);
    space.addDirtyEntries((long) sign * dirty);
    space.counts().addRunning(slot, sign * liveKeys);
    space.counts().addPublished(sign * publishedKeys);
    space.addExpiringKeys((long) sign * expiringKeys);
    space.addColdExpiringKeys(sign * coldExpiring);
    space.addColdKeys(sign * (storedKeys - residentStored));
    space.addTimedHashes((long) sign * timedHashes);
  }

  public ExpandedValues expanded() {
    return expanded;
  }

  public ChunkedStrings chunkedStrings() {
    return chunkedStrings;
  }

  /// Changes whenever a cell index that somebody remembers may have become wrong.
  public int layoutChanges() {
    return layoutChanges;
  }

  public int capacity() {
    return capacity;
  }

  public int cellCount() {
    return cellCount;
  }

  public int used() {
    return used;
  }

  public int dirty() {
    return dirty;
  }

  public int tombstones() {
    return tombstones;
  }

  /// The record in a cell becomes a tombstone, or ceases to be one.
  public void markTombstone(int cell, boolean isOne) {
    word(cell, isOne ? word(cell) | Cell.TOMBSTONE : word(cell) & ~Cell.TOMBSTONE);
    tombstones += isOne ? 1 : -1;
  }

  /// Memory of the table, its records and their collections; walks over the collections.
  public long memoryBytes() {
    return nativeBytes + expanded.residentBytes();
  }

  public long liveKeys() {
    return liveKeys;
  }

  /// Keys in this table that have an expiry.
  public int expiringKeys() {
    return expiringKeys;
  }

  /// Live rows of this slot and space in the checkpoint store.
  public long storedKeys() {
    return storedKeys;
  }

  /// What the store is to note of this slot and space.
  public StoredKeys storedCount() {
    // Frames of the first release call a string lasting that expires: see Replaced.
    long surplus = Math.max(0, coldExpiring - (storedKeys - residentStored));
    addColdExpiring(-surplus);
    storedExpiring -= surplus;
    return new StoredKeys(storedKeys, storedExpiring);
  }

  /// The last frame that the store showed of this table at the start; [#UNKNOWN] if it showed more
  /// of some entries than of others.
  public long recoveredSequence() {
    return recoveredSequence;
  }

  /// The last frame that changed the table, of those that a start may have to replay. The entries
  /// that are dirty do not tell: after a replay the store may have newer ones.
  public long lastSequence() {
    return lastSequence;
  }

  /// Notes the version of an entry.
  public void met(long version) {
    lastSequence = Math.max(lastSequence, version);
  }

  /// All frames behind this one are taken back.
  public void cutAfter(long sequence) {
    lastSequence = Math.min(lastSequence, sequence);
  }

  /// Changes the running count; see [KeyCounts]. [#publishKeys] follows under the same lock.
  public void addLiveKeys(long keys) {
    liveKeys += keys;
    hasUnpublishedKeys = true;
    space.counts().addRunning(slot, keys);
  }

  boolean hasUnpublishedKeys() {
    return hasUnpublishedKeys;
  }

  /// Adds the changes of this table to the published count of its space.
  public void publishKeys() {
    space.counts().addPublished(takeUnpublishedKeys());
  }

  /// The change in the number of keys since the last call, which the caller publishes.
  long takeUnpublishedKeys() {
    if (!hasUnpublishedKeys) {
      return 0;
    }
    if (liveKeys == 0) {
      space.counts().unmark(slot);
    }
    long keys = liveKeys - publishedKeys;
    publishedKeys = liveKeys;
    hasUnpublishedKeys = false;
    return keys;
  }

  /// Hashes in memory whose fields may expire.
  public int timedHashes() {
    return timedHashes;
  }

  public void addTimedHashes(int hashes) {
    timedHashes += hashes;
    space.addTimedHashes(hashes);
  }

  public void addExpiringKeys(int keys) {
    expiringKeys += keys;
    space.addExpiringKeys(keys);
  }

  /// The store gets a record of this table as it is now: its row, or none for a tombstone.
  public void stored(long record) {
    boolean isLive = !RecordDescriptor.isTombstone(record);
    int more = reflag(record, RecordDescriptor.STORED, isLive);
    storedKeys += more;
    residentStored += more;
    boolean expires = RecordDescriptor.expires(record);
    storedExpiring += reflag(record, RecordDescriptor.STORED_EXPIRING, expires);
    RecordDescriptor.listed(record);
  }

  /// True if a key that is not in this table does not exist: the store has no rows of its own.
  public boolean isComplete() {
    return storedKeys == 0 || residentStored == storedKeys;
  }

  /// Adds a record that stands for a live row of the store.
  ///
  /// @param expires whether the row has an expiry
  public void insertStored(long hash, long record, boolean expires) {
    RecordDescriptor.flag(record, RecordDescriptor.STORED, true);
    RecordDescriptor.flag(record, RecordDescriptor.STORED_EXPIRING, expires);
    insert(hash, record);
    countResident(record, 1);
  }

  /// A record is about to leave memory; what the store has of its key stays.
  public void leaves(long record) {
    countResident(record, -1);
  }

  /// Whether the store could lose some of its rows by a power cut, or the end of the process.
  public boolean isUnflushed() {
    return durableRound < storedRound;
  }

  /// The store has one more batch of its rows, or else keeps all that it has.
  public void unflushed(boolean now) {
    storedRound += now ? 1 : 0;
    durableRound = now ? durableRound : storedRound;
  }

  /// The number of the batch of its rows that the store gets next.
  public int nextRound() {
    return storedRound + 1;
  }

  /// The last batch of its rows that the store keeps, whatever happens.
  public int durableRound() {
    return durableRound;
  }

  public boolean isBeingCheckpointed() {
    return beingCheckpointed;
  }

  public void beingCheckpointed(boolean now) {
    beingCheckpointed = now;
  }

  /// The cell of a key, or [#ABSENT].
  public int find(long keyAddress, int keyLength, long hash) {
    int tag = tag(hash);
    int cell = bucket(hash);
    for (long at = address(cell); ; cell++, at += Long.BYTES) { // a run ends in its array
      long word = Native.getLong(at);
      if (word == 0) {
        return ABSENT;
      }
      if (Cell.tag(word) == tag
          && RecordDescriptor.hasKey(Cell.record(word), keyAddress, keyLength)) {
        return cell;
      }
    }
  }

  /// Reads fields from all over this object, for `Prefetcher`.
  public long touch() {
    return cells + lastSequence + capacity + space.id();
  }

  /// Reads the cell at which the search for a hash begins, and one in the next cache line.
  public long touchCells(long hash) {
    int cell = bucket(hash);
    return word(cell) + word(Math.min(cell + CELLS_OF_A_LINE - 1, cellCount - 1));
  }

  /// The record that the search for a hash looks at first, or 0.
  public long firstRecord(long hash) {
    int tag = tag(hash);
    for (long at = address(bucket(hash)); ; at += Long.BYTES) {
      long word = Native.getLong(at);
      if (word == 0 || Cell.tag(word) == tag) {
        return Cell.record(word);
      }
    }
  }

  /// Puts the first dirty ones of the cells `[from, to)` into an array, as many as it takes;
  /// returns how many. No branch depends on a cell, for the processor could not foresee it.
  public int dirtyCells(int from, int to, int[] found) {
    int most = Math.min(found.length, dirty);
    int count = 0;
    for (int cell = from; cell < to && count < most; cell++) {
      found[count] = cell;
      count += (int) (word(cell) >>> 63);
    }
    return count;
  }

  /// Whether the store must be asked for a key, or for the collection that it holds.
  public boolean lacks(long keyAddress, int keyLength, long hash, boolean withValue) {
    int cell = find(keyAddress, keyLength, hash);
    return cell == ABSENT
        ? !isComplete()
        : withValue && RecordDescriptor.isFlagged(record(cell), RecordDescriptor.VALUE_COLD);
  }

  /// The record in a cell, or 0 if the cell is empty.
  public long record(int cell) {
    return Cell.record(word(cell));
  }

  public boolean isDirty(int cell) {
    return word(cell) < 0;
  }

  public boolean isTombstone(int cell) {
    return (word(cell) & Cell.TOMBSTONE) != 0;
  }

  /// How often entries were marked as dirty since the last call, also those that were already.
  public long takeChanges() {
    long taken = changes;
    changes = 0;
    return taken;
  }

  public void markDirty(int cell) {
    changes++;
    long word = word(cell);
    if (word > 0) {
      word(cell, word | Cell.DIRTY);
      addDirty(1);
    }
  }

  public void markClean(int cell) {
    long word = word(cell);
    if (word < 0) {
      word(cell, word & ~Cell.DIRTY);
      addDirty(-1);
    }
  }

  private void addDirty(int entries) {
    dirty += entries;
    space.addDirtyEntries(entries);
  }

  /// Puts another record of the same key into a cell.
  public void replace(int cell, long record) {
    long moreBytes = blockBytes(record) - blockBytes(record(cell));
    if (moreBytes != 0) {
      addNativeBytes(moreBytes);
    }
    word(cell, Cell.withRecord(word(cell), record));
  }

  /// Adds a record whose key is not in the table; returns its cell.
  public int insert(long hash, long record) {
    int cell = parts == null && used < capacity - capacity / 5 ? place(hash, record) : ABSENT;
    while (cell == ABSENT) {
      if (parts == null) {
        grow();
      }
      cell = place(hash, record);
    }
    used++;
    layoutChanges++;
    addNativeBytes(blockBytes(record));
    return cell;
  }

  /// Takes a record out of the table; the caller frees it.
  void remove(int cell) {
    markClean(cell);
    addNativeBytes(-blockBytes(record(cell)));
    int hole = cell;
    for (int next = cell + 1; word(next) != 0; next++) {
      if (bucketOfCell(next) <= hole) {
        word(hole, word(next));
        hole = next;
      }
    }
    word(hole, 0);
    used--;
    layoutChanges++;
    TableParts all = parts;
    if (all != null) {
      all.removed(hole);
      joined(all);
    } else if (used * 5 < capacity && capacity > START_CAPACITY) {
      resize(Math.max(START_CAPACITY, capacity / 2));
    }
  }

  /// Adds the tombstone of a key that the store does not have.
  public void insertAbsent(long hash, long tombstone) {
    markTombstone(insert(hash, tombstone), true);
  }

  /// Takes a record out of the table and frees it.
  public void drop(int cell) {
    long record = record(cell);
    boolean isTombstone = RecordDescriptor.isTombstone(record);
    Invariant.check(isTombstone == isTombstone(cell), "cell and record differ", slot, cell);
    if (isTombstone) {
      tombstones--;
      if (!isDirty(cell) && deletions == null) { // a dirty one's deletion is being taken back
        lastForgottenDeletion = Math.max(lastForgottenDeletion, RecordDescriptor.version(record));
      }
    }
    remove(cell);
    chunkedStrings.forget(record);
    RecordDescriptor.free(record);
  }

  /// The highest version of a tombstone that was dropped: no key without a record went later.
  public long lastForgottenDeletion() {
    return lastForgottenDeletion;
  }

  /// What stands in for its tombstones; null if it keeps them until a checkpoint.
  public @Nullable DeletionVersions deletions() {
    return deletions;
  }

  public void deletions(@Nullable DeletionVersions versions) {
    deletions = versions;
  }

  public long hashOf(long record) {
    return KeyHash.of(
        RecordDescriptor.keyAddress(record), RecordDescriptor.keyLength(record), hashSeed);
  }

  /// Where a step over about so many cells ends, so that the next can begin at a hash order: not
  /// among the cells behind the last bucket, which no order leads to.
  public int stepEnd(int first, int cells) {
    int end = Math.min(first + cells, cellCount);
    TableParts all = parts;
    int rounded = all == null ? end : all.roundUp(end);
    return rounded < capacity ? rounded : cellCount;
  }

  /// The first bucket that holds keys of this hash order or above.
  public int bucketOfOrder(long order) {
    TableParts all = parts;
    return all == null
        ? Cell.bucket(Cell.tagAt(order, Cell.WHOLE_SHIFT), capacity)
        : all.bucket(order);
  }

  /// The lowest hash order of a bucket.
  public long orderOfBucket(int bucket) {
    TableParts all = parts;
    return all == null
        ? Cell.offsetOfBucket(bucket, capacity, Cell.WHOLE_SHIFT)
        : all.orderOfBucket(bucket);
  }

  /// Has the allocator move the records of the cells `[from, to)` where that frees memory, and with
  /// the first of them the array.
  public void compact(int from, int to) {
    if (from == 0 && parts == null) {
      cells = Native.compact(cells);
    }
    for (int cell = from; cell < to; cell++) {
      long record = record(cell);
      if (record != 0 && !ChunkedStrings.has(record)) { // listed by address, and perhaps lent
        word(cell, Cell.withRecord(word(cell), Native.compact(record)));
      }
    }
  }

  /// Frees all records and the table itself, which must not be used again.
  public void free() {
    long bytes = (long) countedCells * Long.BYTES;
    for (int cell = 0; cell < cellCount; cell++) {
      long record = record(cell);
      if (record != 0) {
        bytes += blockBytes(record);
        RecordDescriptor.free(record);
      }
    }
    addNativeBytes(-bytes);
    addDirty(-dirty);
    addLiveKeys(-liveKeys);
    space.counts().addPublished(-publishedKeys); // the mark stays: no lock is held
    addColdExpiring(-coldExpiring);
    space.addColdKeys(residentStored - storedKeys);
    addExpiringKeys(-expiringKeys);
    addTimedHashes(-timedHashes);
    expanded.clear();
    if (parts == null) {
      Native.free(cells, (long) cellCount * Long.BYTES);
    } else {
      parts.free();
    }
  }

  /// Puts a word into the first empty cell from its bucket on; returns the cell, or [#ABSENT] if
  /// only the last one is left.
  static int place(long cells, int cellCount, int capacity, long word) {
    int cell = Cell.bucket(Cell.tag(word), capacity);
    while (Native.getLong(cells + (long) cell * Long.BYTES) != 0) {
      cell++;
    }
    if (cell == cellCount - 1) {
      return ABSENT;
    }
    Native.putLong(cells + (long) cell * Long.BYTES, word);
    return cell;
  }

  private void countResident(long record, int keys) {
    if (RecordDescriptor.isFlagged(record, RecordDescriptor.STORED)) {
      residentStored += keys;
      space.addColdKeys(-keys);
    }
    if (RecordDescriptor.isFlagged(record, RecordDescriptor.STORED_EXPIRING)) {
      addColdExpiring(-keys);
    }
    if (RecordDescriptor.expires(record)) {
      addExpiringKeys(keys);
    }
    if (RecordDescriptor.kind(record).hasFieldTimes()) {
      addTimedHashes(keys);
    }
  }

  private void addNativeBytes(long bytes) {
    nativeBytes += bytes;
    space.addNativeBytes(bytes);
  }

  private void addColdExpiring(long keys) {
    coldExpiring += keys;
    space.addColdExpiringKeys(keys);
  }

  /// Sets a flag; returns by how much that changes the number of records which have it.
  private static int reflag(long record, int flag, boolean on) {
    int before = RecordDescriptor.isFlagged(record, flag) ? 1 : 0;
    RecordDescriptor.flag(record, flag, on);
    return (on ? 1 : 0) - before;
  }

  private int bucket(long hash) {
    return bucketOfOrder(KeyHash.order(hash));
  }

  private int tag(long hash) {
    TableParts all = parts;
    long order = KeyHash.order(hash);
    return all == null ? Cell.tagAt(order, Cell.WHOLE_SHIFT) : all.tag(order);
  }

  /// The bucket of what a cell holds.
  private int bucketOfCell(int cell) {
    int tag = Cell.tag(word(cell));
    return parts == null
        ? Cell.bucket(tag, capacity)
        : (cell & -TablePart.CELLS) + Cell.bucket(tag, TablePart.CAPACITY);
  }

  private int place(long hash, long record) {
    TableParts all = parts;
    if (all == null) {
      return place(cells, cellCount, capacity, Cell.withTag(record, tag(hash)));
    }
    int cell = all.insert(KeyHash.order(hash), record);
    measure(all);
    return cell;
  }

  /// A larger array, or parts if it would be too large to be filled at once.
  private void grow() {
    if (capacity < TablePart.CAPACITY) {
      resize(Math.min(capacity + capacity / 2, TablePart.CAPACITY));
    } else {
      TableParts all = new TableParts(this, cells, cellCount);
      Native.free(cells, (long) cellCount * Long.BYTES);
      parts = all;
    }
  }

  /// Goes back to one array if the parts have become one.
  private void joined(TableParts all) {
    measure(all);
    long only = all.onlyCells();
    if (only != 0) {
      cells = only;
      parts = null;
    }
  }

  private void measure(TableParts all) {
    capacity = all.capacity();
    cellCount = all.cellCount();
    countCells();
  }

  private void countCells() {
    if (cellCount != countedCells) {
      addNativeBytes((long) (cellCount - countedCells) * Long.BYTES);
      countedCells = cellCount;
    }
  }

  private static long blockBytes(long record) {
    return Native.blockBytes(RecordDescriptor.allocationBytes(record));
  }

  private void resize(int newCapacity) {
    long oldCells = cells;
    int oldCount = cellCount;
    int wanted = newCapacity;
    boolean placed;
    do {
      allocate(wanted);
      placed = placeAll(oldCells, oldCount);
      wanted += wanted / 2;
      if (!placed) {
        Native.free(cells, (long) cellCount * Long.BYTES);
      }
    } while (!placed);
    Native.free(oldCells, (long) oldCount * Long.BYTES);
    layoutChanges++;
  }

  private boolean placeAll(long oldCells, int oldCount) {
    for (int cell = 0; cell < oldCount; cell++) {
      long word = Native.getLong(oldCells + (long) cell * Long.BYTES);
      if (word != 0 && place(cells, cellCount, capacity, word) == ABSENT) {
        return false;
      }
    }
    return true;
  }

  private void allocate(int newCapacity) {
    capacity = newCapacity;
    cellCount = newCapacity + Math.min(MOST_TAIL, newCapacity / 2) + 1;
    cells = Native.allocate((long) cellCount * Long.BYTES);
    Native.fill(cells, (long) cellCount * Long.BYTES, (byte) 0);
    countCells();
  }

  private long word(int cell) {
    return Native.getLong(address(cell));
  }

  private void word(int cell, long word) {
    Native.putLong(address(cell), word);
  }

  private long address(int cell) {
    TableParts all = parts;
    return all == null ? cells + (long) cell * Long.BYTES : all.address(cell);
  }
}
