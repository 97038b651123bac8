package io.trivet.storage.cold;

import io.trivet.storage.Invariant;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.Page;
import io.trivet.storage.table.ColdRow;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.LoadedString;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Which entries are in memory: brings in what was read from the checkpoint store, and lets clean
/// entries go that were not used for long.
///
/// An entry may leave memory only if the store has it as it is: it is clean, and no batch that
/// holds it is still on its way. Nor may the store lose it again: the next start would have to make
/// it anew out of the log, and many of them could be more than there is memory for. A key that the
/// store does not have is remembered by a clean tombstone until memory is needed.
///
/// Of a large collection the pages go first ([BlockResidence]), and only then the entry.
///
/// Threads: any; takes the slot's lock itself. A thread that evicts must not hold a slot.
public final class Residence {

  private static final int USUAL_SAMPLES = 16;
  private static final int NO_SLOT = -1;

  /// A disk and a processor of today read a collection at some 50 MB/s, rather more than less.
  private static final long READ_BYTES_PER_MS = 50_000;

  /// A collection is in use if it was used within so many times what reading it back takes.
  private static final long READS_WORTH = 4;

  /// What may leave memory.
  private enum Choice {
    EVERYTHING,
    COLLECTIONS,
    /// Nothing but the knowledge that keys are absent.
    TOMBSTONES;

    boolean isIn(SlotTable table) {
      return switch (this) {
        case EVERYTHING -> table.dirty() < table.used() || !table.expanded().isEmpty();
        case COLLECTIONS -> !table.expanded().isEmpty();
        // Where memory knows all keys, the checkpoint that cleans a tombstone frees it.
        case TOMBSTONES -> table.tombstones() > (table.isComplete() ? table.dirty() : 0);
      };
    }

    /// Whether it takes entries that are no large collection.
    boolean takes(boolean isTombstone) {
      return this == EVERYTHING || (this == TOMBSTONES && isTombstone);
    }
  }

  private final Keyspace keyspace;
  private final BlockResidence blocks;

  public Residence(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.blocks = new BlockResidence(keyspace);
  }

  public BlockResidence blocks() {
    return blocks;
  }

  /// Tells what the store has of a slot of a space; before anything is loaded.
  ///
  /// @param sequence of the last frame that the rows show; 0 if some may show more than others
  public void restoreTable(int space, int slot, StoredKeys keys, long sequence) {
    keyspace.locks().lock(slot);
    try {
      keyspace.addTable(slot, keyspace.databases().known(space), keys, sequence);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// The name of a key to look for, from before the store is asked.
  ///
  /// @param withValue whether a large collection is wanted itself
  public ColdKey coldKey(int space, int slot, Bytes key, boolean withValue) {
    boolean isLocked = keyspace.locks().lockOrSkip(slot); // nothing leaves a skipped slot meanwhile
    try {
      return new ColdKey(space, slot, key, keyspace.departures().of(hash(key)), withValue);
    } finally {
      if (isLocked) {
        keyspace.locks().unlock(slot);
      }
    }
  }

  /// The name of a word in native memory that may be a key of a numbered database, if only the
  /// store can tell; else null, and also if its slot is not free.
  public @Nullable ColdKey guess(int database, long address, int length) {
    int slot = keyspace.slotOf(address, length);
    if (!keyspace.locks().tryLock(slot)) {
      return null;
    }
    try {
      Space space = keyspace.databases().space(database);
      SlotTable table = keyspace.tableIfAny(slot, space);
      long hash = KeyHash.of(address, length, keyspace.hashSeed());
      if (table == null || (table.isComplete() && !keyspace.deferred().isEnabled())) {
        return null;
      }
      int cell = table.find(address, length, hash);
      boolean lacksValue =
          keyspace.deferred().isEnabled()
              && cell != SlotTable.ABSENT
              && ColdRow.is(table.record(cell));
      if (!lacksValue && (table.isComplete() || cell != SlotTable.ABSENT)) {
        return null;
      }
      byte[] key = new byte[length];
      Native.copyOut(address, key, 0, length);
      int departures = keyspace.departures().of(hash);
      return new ColdKey(space.id(), slot, Bytes.of(key), departures, lacksValue, List.of(), true);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Whether [#install] would still bring in what is read of a key. If not, somebody else has
  /// brought it in, and its rows may just be being written: they are no state then.
  public boolean lacks(ColdKey key) {
    if (!keyspace.locks().lockOrSkip(key.slot())) {
      return false;
    }
    int length = key.key().length();
    long block = Math.max(1, length);
    long address = Native.allocate(block);
    try {
      Native.copyIn(key.key().array(), 0, length, address);
      long hash = KeyHash.of(address, length, keyspace.hashSeed());
      SlotTable table = tableFor(key, hash);
      if (table == null) {
        return false;
      }
      int cell = table.find(address, length, hash);
      return cell == SlotTable.ABSENT
          || acceptsRange(table.record(cell), key)
          || (key.withValue()
              && RecordDescriptor.isFlagged(table.record(cell), RecordDescriptor.VALUE_COLD));
    } finally {
      keyspace.locks().unlock(key.slot());
      Native.free(address, block);
    }
  }

  private static boolean acceptsRange(long record, ColdKey key) {
    ColdKey.Range range = key.range();
    return range != null
        && ColdString.is(record)
        && range.to() <= ColdString.length(record)
        && ColdString.accepts(record, range.from(), range.to());
  }

  /// Brings a key into memory: the entry that the store has, or the knowledge that it has none.
  /// Does nothing if memory knows the key by now, if its space is forgotten, or if an entry left
  /// memory since the key was named, so that what was read may be old: who still wants it misses it
  /// again. Nor does a reading thread wait for the lasting transaction.
  public void install(ColdKey key, @Nullable ColdEntry entry, long nowMs) {
    if (!keyspace.locks().lockOrSkip(key.slot())) {
      return;
    }
    int length = key.key().length();
    long block = Math.max(1, length);
    long address = Native.allocate(block);
    try {
      Native.copyIn(key.key().array(), 0, length, address);
      long hash = KeyHash.of(address, length, keyspace.hashSeed());
      SlotTable table = tableFor(key, hash);
      if (table != null) {
        int cell = table.find(address, length, hash);
        if (cell == SlotTable.ABSENT) {
          insert(table, address, length, hash, entry, nowMs);
        } else if (entry != null && entry.collection() != null) {
          complete(table, table.record(cell), entry.collection());
        } else if (entry != null && entry.string() != null && ColdString.is(table.record(cell))) {
          entry.string().complete(table, cell);
        } else if (entry != null && entry.isColdString() && acceptsRange(table.record(cell), key)) {
          ColdString.addRange(table, cell, entry.value());
        } else if (entry != null && !entry.isColdString() && ColdRow.is(table.record(cell))) {
          completePacked(table, cell, key, entry);
        }
      }
    } finally {
      keyspace.locks().unlock(key.slot());
      Native.free(address, block);
    }
  }

  /// Where a key belongs that was named before the store was asked; null if that was too long ago,
  /// or if its slot was dropped.
  private @Nullable SlotTable tableFor(ColdKey key, long hash) {
    Space space = keyspace.databases().knownOrNull(key.space());
    return space != null
            && !keyspace.droppedSlots().has(key.space(), key.slot())
            && keyspace.departures().of(hash) == key.departures()
        ? keyspace.table(key.slot(), space)
        : null;
  }

  /// Lets a key not leave memory until [#release] was called as often: who has it read may have to
  /// wait for others, too.
  public void keep(Bytes key) {
    keyspace.kept().add(keyspace.slotOf(key), hash(key), 1);
  }

  /// [#keep(Bytes)], and the blocks that are named too. Other blocks of a stream may still go.
  public void keep(ColdKey key) {
    keyspace.kept().add(key.slot(), hash(key.key()), 1);
    key.blocks().forEach(Page::pin);
  }

  /// Takes one call of [#keep(Bytes)] back.
  public void release(Bytes key) {
    keyspace.kept().add(keyspace.slotOf(key), hash(key), -1);
  }

  /// Takes one call of [#keep(ColdKey)] back.
  public void release(ColdKey key) {
    keyspace.kept().add(key.slot(), hash(key.key()), -1);
    key.blocks().forEach(Page::unpin);
  }

  /// Lets a clean entry go, whether it is in use or not, the one unused for longest among 16.
  ///
  /// @return bytes freed; 0 if nothing is clean that could go
  public long evictSome(RandomGenerator random, long nowMs) {
    return evict(random, nowMs, USUAL_SAMPLES, Choice.EVERYTHING, Long.MAX_VALUE);
  }

  /// Lets a clean entry go, the one unused for longest among a sample. The sample spans several
  /// slots ([EvictionSample]).
  ///
  /// @param samples entries that are compared
  /// @param inUseBytes up to this size collections may go that are used more often than they could
  ///   be read
  /// @return bytes freed; 0 if nothing is clean that could go
  public long evictUnused(RandomGenerator random, long nowMs, int samples, long inUseBytes) {
    if (keyspace.isVolatile()) {
      return 0;
    }
    long freed = blocks.coolLarge(random);
    if (freed == 0) {
      freed = evictSampled(random, nowMs, samples, inUseBytes);
    }
    return freed > 0 ? freed : evict(random, nowMs, samples, Choice.EVERYTHING, inUseBytes);
  }

  private long evictSampled(RandomGenerator random, long nowMs, int samples, long inUseBytes) {
    EvictionSample.Ranking ranking =
        (table, cell, isFirst) -> sampleRank(table, cell, isFirst, nowMs, inUseBytes);
    EvictionSample.Entry entry = new EvictionSample(keyspace, random, samples, ranking).choose();
    if (entry == null || !EvictionSample.tryLock(keyspace, entry.table())) {
      return 0;
    }
    SlotTable table = entry.table();
    return evictAndUnlock(
        table.slot(),
        _ -> {
          long freed =
              entry.isInPlace()
                  ? evictPagesOrEntry(table, entry.cell(), nowMs, Choice.EVERYTHING, inUseBytes)
                  : 0;
          return freed > 0
              ? freed
              : evictFrom(table, random, nowMs, samples, Choice.EVERYTHING, inUseBytes);
        });
  }

  /// A collection that is evicted page by page also wins as the first candidate: a recent access
  /// says nothing about most of its pages.
  private long sampleRank(SlotTable table, int cell, boolean isFirst, long nowMs, long inUseBytes) {
    long record = table.record(cell);
    boolean canCool = blocks.canCool(table, record);
    if (isFirst && canCool && !blocks.isSmall(table, record)) {
      return Long.MAX_VALUE;
    }
    return canCool || mayGoWhole(table, cell, nowMs, Choice.EVERYTHING, inUseBytes)
        ? rank(record, nowMs)
        : EvictionSample.PINNED;
  }

  /// [#evictUnused] of large collections only, from the sample of one slot.
  public long evictCollection(RandomGenerator random, long nowMs, int samples, long inUseBytes) {
    return evict(random, nowMs, samples, Choice.COLLECTIONS, inUseBytes);
  }

  /// Lets a clean entry of one slot go, whether it is in use or not.
  ///
  /// @return bytes freed; 0 if none could go
  public long evictFromSlot(
      int slot, RandomGenerator random, long nowMs, int samples, boolean onlyCollections) {
    Choice choice = onlyCollections ? Choice.COLLECTIONS : Choice.EVERYTHING;
    keyspace.locks().lock(slot);
    try {
      return evictFrom(slot, random, nowMs, samples, choice, Long.MAX_VALUE);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Forgets that some key is absent.
  ///
  /// @return bytes freed; 0 if nothing is remembered that could be forgotten
  public long forgetSome(RandomGenerator random) {
    return evict(random, 0, 1, Choice.TOMBSTONES, 0);
  }

  private long evict(
      RandomGenerator random, long nowMs, int samples, Choice choice, long inUseBytes) {
    if (keyspace.isVolatile()) {
      return 0;
    }
    long pageBytes = choice == Choice.TOMBSTONES ? 0 : blocks.coolLarge(random);
    if (pageBytes > 0) {
      return pageBytes;
    }
    IntToLongFunction eviction =
        slot -> evictFrom(slot, random, nowMs, samples, choice, inUseBytes);
    return evictFromAnySlot(keyspace.usedSlots().random(random), eviction);
  }

  /// Skips locked slots, but waits for one of them before it returns 0. A large collection's slot
  /// is locked most of the time while it is written, and the caller would take 0 to mean that
  /// nothing is clean: it would ask for a checkpoint and a flush after every command.
  private long evictFromAnySlot(int first, IntToLongFunction eviction) {
    int busy = NO_SLOT;
    int end = first + Slot.COUNT;
    for (int at = first; at < end; at = keyspace.usedSlots().after(at, end)) {
      int slot = at % Slot.COUNT;
      if (keyspace.tables(slot).length == 0) {
        continue;
      }
      if (!keyspace.locks().tryLock(slot)) {
        busy = slot;
        continue;
      }
      long freed = evictAndUnlock(slot, eviction);
      if (freed > 0) {
        return freed;
      }
    }
    boolean isLocked = busy != NO_SLOT && keyspace.locks().lockUnlessLasting(busy);
    return isLocked ? evictAndUnlock(busy, eviction) : 0;
  }

  private long evictAndUnlock(int slot, IntToLongFunction eviction) {
    try {
      return eviction.applyAsLong(slot);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Frees the memory of dead spaces. Walks all slots, so it is for a background thread.
  public void freeDeadSpaces(Collection<Integer> spaces) {
    Set<Integer> dead = Set.copyOf(spaces);
    for (int slot = 0; slot < Slot.COUNT && !dead.isEmpty(); slot++) {
      keyspace.freeTables(slot, dead::contains);
    }
  }

  /// Forgets dead spaces: the store has no rows of them any more. A load that was on its way may
  /// have brought back some of their memory; none does from now on.
  public void forgetDeadSpaces(Collection<Integer> spaces) {
    spaces.forEach(keyspace.databases()::forget);
    freeDeadSpaces(spaces);
  }

  /// Forgets what memory knows of a key, changes that the store does not have included: whoever
  /// asks for it next reads the store. No checkpoint is under way in its slot.
  public void discard(int space, int slot, Bytes key) {
    long block = Math.max(1, key.length());
    long address = Native.allocate(block);
    keyspace.locks().lock(slot);
    try {
      Native.copyIn(key.array(), 0, key.length(), address);
      Space known = keyspace.databases().knownOrNull(space);
      SlotTable table = known == null ? null : keyspace.tableIfAny(slot, known);
      if (table != null) {
        long hash = KeyHash.of(address, key.length(), keyspace.hashSeed());
        discard(table, table.find(address, key.length(), hash));
      }
    } finally {
      keyspace.locks().unlock(slot);
      Native.free(address, block);
    }
  }

  /// All frames behind this one are taken back. The next ones get the same numbers, so no slot may
  /// go on claiming that it shows them, whether the cut has named a key of it or not.
  public void cutAfter(long sequence) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      keyspace.locks().lock(slot);
      try {
        for (SlotTable table : keyspace.tables(slot)) {
          table.cutAfter(sequence);
        }
      } finally {
        keyspace.locks().unlock(slot);
      }
    }
  }

  /// The spaces that have something in a slot.
  public List<Integer> spacesIn(int slot) {
    keyspace.locks().lock(slot);
    try {
      return Arrays.stream(keyspace.tables(slot)).map(table -> table.space().id()).toList();
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Shows the spaces of numbered databases that have cold keys in a slot. It takes no lock, so the
  /// answer may be out of date.
  public void spacesWithColdKeys(int slot, IntConsumer visitor) {
    for (SlotTable table : keyspace.tables(slot)) {
      if (!table.isComplete() && table.space().database() >= 0) {
        visitor.accept(table.space().id());
      }
    }
  }

  /// Forgets what memory has of a slot of a space, whatever its marks say of the store, and takes
  /// note anew of what the store has.
  public void discardTable(int space, int slot, StoredKeys keys) {
    Space known = keyspace.databases().known(space);
    keyspace.locks().lock(slot);
    try {
      SlotTable table = keyspace.tableIfAny(slot, known);
      for (int cell = 0; table != null && cell < table.cellCount(); cell++) {
        if (table.record(cell) != 0) {
          keyspace.departures().note(table.hashOf(table.record(cell)));
        }
      }
      keyspace.takeTables(slot, id -> id == space).forEach(keyspace::free);
      keyspace.addTable(slot, known, keys, SlotTable.UNKNOWN);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Gives the numbered databases the spaces that they had before some frames that were taken back;
  /// the frames that are left of those behind the checkpoint are applied next.
  ///
  /// @param spaces of the first databases, by number; the rest is new in the configuration
  public void takeBackDatabases(List<Integer> spaces) {
    keyspace.locks().lockAll();
    try {
      keyspace.databases().takeBack(spaces);
    } finally {
      keyspace.locks().unlockAll();
    }
  }

  /// Where a key stands among those of its slot: the upper 32 bits of its hash.
  public long order(Bytes key) {
    return KeyHash.order(hash(key));
  }

  private long hash(Bytes key) {
    return KeyHash.of(key.array(), keyspace.hashSeed());
  }

  private void insert(
      SlotTable table, long key, int keyLength, long hash, @Nullable ColdEntry cold, long nowMs) {
    if (cold == null) {
      table.insertAbsent(hash, tombstone(key, keyLength));
      return;
    }
    CollectionValue collection = cold.collection();
    int length = cold.value().length();
    boolean expires = cold.expiresAtMs() != RecordDescriptor.NO_EXPIRY;
    LoadedString string = cold.string();
    long record;
    if (string == null) {
      long expiresAtMs = cold.expiresAtMs();
      boolean isTimed = RecordDescriptor.needsTimes(cold.kind(), expiresAtMs, expiresAtMs);
      record = Native.allocate(RecordDescriptor.allocationBytes(keyLength, length, isTimed));
      RecordDescriptor.initialize(record, cold.kind(), keyLength, length, expiresAtMs, expiresAtMs);
      Native.copy(key, RecordDescriptor.keyAddress(record), keyLength);
      RecordDescriptor.version(record, cold.version());
    } else {
      record = string.takeFor(table);
    }
    RecordDescriptor.access(record, keyspace.accessClock().loaded(table.space().id(), hash, nowMs));
    if (string != null) {
      Invariant.check(length == 0, "a string in two places", length, keyLength);
    } else {
      Native.copyIn(cold.value().array(), 0, length, RecordDescriptor.valueAddress(record));
      RecordDescriptor.listed(record);
      RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, cold.isColdString());
    }
    if (cold.kind().isExpanded()) {
      RecordDescriptor.flag(record, RecordDescriptor.HAS_ROWS, true);
      RecordDescriptor.flag(record, RecordDescriptor.ROWS_CURRENT, true);
      RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, true);
    }
    if (collection != null) {
      complete(table, record, collection);
    }
    table.insertStored(hash, record, expires);
    table.met(cold.version());
  }

  /// Gives a record the collection that it lacks, if it does: whatever was put in its place clears
  /// the mark, and since the key was named its entry has not left memory.
  private void complete(SlotTable table, long record, CollectionValue collection) {
    if (RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD)) {
      PagedForm form = collection.paged();
      if (form != null) {
        keyspace.nativePages().hold(form);
      }
      Native.putInt(RecordDescriptor.valueAddress(record), table.expanded().add(collection));
      RecordDescriptor.flag(record, RecordDescriptor.VALUE_COLD, false);
      keyspace.addHeapBytes(collection.heapBytes());
    }
  }

  private static void completePacked(SlotTable table, int cell, ColdKey key, ColdEntry entry) {
    byte[] packed = entry.value().array();
    try (LoadedString loaded =
        new LoadedString(
            key.key(), entry.version(), entry.kind(), entry.expiresAtMs(), packed.length)) {
      loaded.put(packed, 0, packed.length);
      loaded.complete(table, cell);
    }
  }

  private static long tombstone(long key, int keyLength) {
    long record = Native.allocate(RecordDescriptor.allocationBytes(keyLength, 0, false));
    RecordDescriptor.initialize(
        record,
        RecordKind.TOMBSTONE,
        keyLength,
        0,
        RecordDescriptor.NO_EXPIRY,
        RecordDescriptor.NO_EXPIRY);
    Native.copy(key, RecordDescriptor.keyAddress(record), keyLength);
    return record;
  }

  private long evictFrom(
      int slot, RandomGenerator random, long nowMs, int samples, Choice choice, long inUseBytes) {
    SlotTable[] tables = keyspace.tables(slot);
    if (tables.length == 0) {
      return 0; // freed between the look at the slot and its lock
    }
    int first = random.nextInt(tables.length);
    long freed = 0;
    for (int i = 0; i < tables.length && freed == 0; i++) {
      freed =
          evictFrom(
              tables[(first + i) % tables.length], random, nowMs, samples, choice, inUseBytes);
    }
    return freed;
  }

  private long evictFrom(
      SlotTable table,
      RandomGenerator random,
      long nowMs,
      int samples,
      Choice choice,
      long inUseBytes) {
    if ((table.isBeingCheckpointed() && table.expanded().isEmpty()) || !choice.isIn(table)) {
      return 0;
    }
    int first = random.nextInt(table.cellCount());
    int chosen = SlotTable.ABSENT;
    long chosenRank = -1;
    int seen = 0;
    for (int i = 0; i < table.cellCount() && seen < samples; i++) {
      int cell = (first + i) % table.cellCount();
      long record = table.record(cell);
      if (record == 0 || (choice == Choice.TOMBSTONES && !table.isTombstone(cell))) {
        continue;
      }
      if ((choice != Choice.TOMBSTONES && blocks.canCool(table, record))
          || mayGoWhole(table, cell, nowMs, choice, inUseBytes)) {
        seen++;
        long rank = rank(record, nowMs);
        if (rank > chosenRank) {
          chosenRank = rank;
          chosen = cell;
        }
      }
    }
    if (chosen == SlotTable.ABSENT) {
      return 0;
    }
    long freed = evictPagesOrEntry(table, chosen, nowMs, choice, inUseBytes);
    // A collection whose remaining pages are pinned frees nothing, and would win every sample.
    for (int i = 0; i < table.cellCount() && freed == 0; i++) {
      int cell = (first + i) % table.cellCount();
      if (cell != chosen && table.record(cell) != 0) {
        freed = evictPagesOrEntry(table, cell, nowMs, choice, inUseBytes);
      }
    }
    return freed;
  }

  private long evictPagesOrEntry(
      SlotTable table, int cell, long nowMs, Choice choice, long inUseBytes) {
    long record = table.record(cell);
    boolean mayGoWhole = mayGoWhole(table, cell, nowMs, choice, inUseBytes);
    boolean isForBlocks =
        blocks.canCool(table, record) && !(mayGoWhole && blocks.isSmall(table, record));
    long freed = isForBlocks ? blocks.cool(table, record) : 0;
    return freed == 0 && mayGoWhole ? evict(table, cell, nowMs) : freed;
  }

  private boolean mayGoWhole(
      SlotTable table, int cell, long nowMs, Choice choice, long inUseBytes) {
    long record = table.record(cell);
    return !table.isBeingCheckpointed()
        && !table.isDirty(cell)
        && isFlushed(table, record)
        && mayGo(table, record, nowMs, choice, inUseBytes)
        && !keyspace.kept().has(table, record);
  }

  private boolean isFlushed(SlotTable table, long record) {
    return !table.isUnflushed()
        || RecordDescriptor.isTombstone(record)
        || RecordDescriptor.version(record) <= keyspace.flushedSequence();
  }

  /// A collection that is in use stays: it would be back at once, and reading it takes longer than
  /// what is gained.
  private boolean mayGo(SlotTable table, long record, long nowMs, Choice choice, long inUseBytes) {
    if (!RecordDescriptor.isExpanded(record)) {
      return choice.takes(RecordDescriptor.isTombstone(record));
    }
    if (choice == Choice.TOMBSTONES) {
      return false;
    }
    long bytes = collection(table, record).residentBytes();
    long readMs = bytes / READ_BYTES_PER_MS;
    long idleMs = keyspace.accessClock().idleMs(RecordDescriptor.access(record), nowMs);
    return bytes <= inUseBytes || idleMs >= READS_WORTH * readMs;
  }

  private static CollectionValue collection(SlotTable table, long record) {
    return table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)));
  }

  private long rank(long record, long nowMs) {
    return RecordDescriptor.isTombstone(record)
        ? Long.MAX_VALUE
        : keyspace.accessClock().evictionRank(RecordDescriptor.access(record), nowMs);
  }

  private void discard(SlotTable table, int cell) {
    if (cell != SlotTable.ABSENT) {
      long record = table.record(cell);
      int stored = RecordDescriptor.isFlagged(record, RecordDescriptor.STORED) ? 1 : 0;
      int live = RecordDescriptor.isTombstone(record) ? 0 : 1;
      table.addLiveKeys(stored - live);
      table.publishKeys();
      takeOut(table, cell);
    }
  }

  private long evict(SlotTable table, int cell, long nowMs) {
    long record = table.record(cell);
    if (RecordDescriptor.isTombstone(record)) {
      return takeOut(table, cell);
    }
    long idleMs = keyspace.accessClock().idleMs(RecordDescriptor.access(record), nowMs);
    long freed = takeOut(table, cell);
    keyspace.countCooled();
    keyspace.pageShare().evicted(freed, idleMs, nowMs);
    return freed;
  }

  /// Takes an entry out of memory, of which the store has the rest; returns the bytes freed.
  private long takeOut(SlotTable table, int cell) {
    long record = table.record(cell);
    long freed = Native.blockBytes(RecordDescriptor.allocationBytes(record));
    if (RecordDescriptor.isExpanded(record)) {
      CollectionValue value =
          table.expanded().remove(Native.getInt(RecordDescriptor.valueAddress(record)));
      keyspace.addHeapBytes(-value.heapBytes());
      freed += value.residentBytes();
      PagedForm form = value.paged();
      if (form != null) {
        form.pages().free();
      }
    }
    table.leaves(record);
    keyspace.drop(table, cell);
    return freed;
  }
}
