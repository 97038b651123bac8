package io.trivet.storage.keyspace;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyEventClass;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.table.Databases;
import io.trivet.storage.table.DeletionVersions;
import io.trivet.storage.table.Departures;
import io.trivet.storage.table.KeptKeys;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.Idempotency;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The keys of a shard: a table for each slot and space, with the locks over them.
///
/// Threads: any; tables are touched under their slot's lock, counters at any time.
public final class Keyspace {

  private static final SlotTable[] NONE = {};

  /// For less than that memory need not be looked at.
  private static final long MUCH_BYTES = 64 << 10;

  private final SlotTable[][] tables = new SlotTable[Slot.COUNT][];

  /// The first of each slot's tables once more: most keys are found with one step less.
  private final @Nullable SlotTable[] firstTables = new SlotTable[Slot.COUNT];

  private final UsedSlots usedSlots = new UsedSlots();
  private final Map<TableSampler.Entries, TableSampler> samplers = new ConcurrentHashMap<>();
  private final SlotLocks locks = new SlotLocks();
  private final Databases databases;
  private final NativePages nativePages = new NativePages(this);
  private final PageShare pageShare = new PageShare(this);
  private final DeferredKeys deferred = new DeferredKeys(this);
  private final PendingTransfers transfers = new PendingTransfers();
  private final StagingBacklog stagingBacklog = new StagingBacklog();
  private final Departures departures = new Departures();
  private final KeptKeys kept = new KeptKeys();
  private final DroppedSlots droppedSlots = new DroppedSlots(this);
  private final RuleHistory ruleHistory = new RuleHistory();
  private volatile @Nullable RecordListener recordListener;
  private volatile @Nullable LinkScopes linkScopes;
  private final AccessClock accessClock = new AccessClock();
  private final Reservations reservations;
  private final long hashSeed;
  private final LongAdder heapBytes = new LongAdder();
  private final LongAdder expiredKeys = new LongAdder();
  private final LongAdder expiredFields = new LongAdder();
  private final LongAdder evictedKeys = new LongAdder();
  private final LongAdder pageEvictions = new LongAdder();
  private final LongAdder pageReads = new LongAdder();
  private final LongAdder cooledKeys = new LongAdder();
  private final List<ReadCounts> readCounts = new CopyOnWriteArrayList<>();
  private @Nullable DeletionVersions deletions; // set before the keyspace is shared
  private volatile EncodingLimits limits = EncodingLimits.defaults();
  private volatile EncodingLimits olderLimits = limits.with(0, limits.pages());
  private volatile int epoch = 1;
  private volatile ObservedHistory history = ObservedHistory.NONE;
  private volatile long flushedSequence;
  private volatile int eventClasses;
  private volatile @Nullable ChangeListener changeListener;
  private volatile @Nullable KeyEventListener eventListener;
  private volatile @Nullable WriteObserver writeObserver;
  private volatile Room room = (bytes, isCollection) -> true;
  private volatile LongSupplier excessBytes = () -> 0;
  private volatile CollectionLimit collectionLimit = CollectionLimit.NONE;
  private volatile boolean hasOlderPeers;
  private volatile boolean allowsFormat4;
  private volatile @Nullable Disk temporaryFiles;
  private volatile Idempotency idempotencyDefaults = Idempotency.DEFAULT;
  private final ScriptClock scriptClock = new ScriptClock();
  private volatile long spareHeapBytes = Runtime.getRuntime().maxMemory() / 4;
  private volatile ColdKeys coldKeys = (space, slot, fromOrder, toOrder, visitor) -> {};

  /// Tells whether memory has room for so many bytes more.
  @FunctionalInterface
  public interface Room {
    boolean isFor(long bytes, boolean isCollection);
  }

  /// Sees each key that a primary's frame changes, under its slot's lock.
  @FunctionalInterface
  public interface WriteObserver {
    void written(int space, Bytes key, boolean exists);
  }

  /// The reads of one thread, which counts them without synchronization.
  public interface ReadCounts {
    long hits();

    long misses();

    void resetCounts();
  }

  /// An empty keyspace of `databaseCount` numbered databases; `hashSeed` belongs to the data
  /// directory.
  public Keyspace(int databaseCount, long hashSeed) {
    this(databaseCount, hashSeed, IntStream.range(0, databaseCount).boxed().toList());
  }

  /// A keyspace as a checkpoint has it, of which nothing is in memory.
  ///
  /// @param spaces of the first databases, by number; the rest is new in the configuration
  public Keyspace(int databaseCount, long hashSeed, List<Integer> spaces) {
    this.databases = new Databases(databaseCount, spaces);
    this.hashSeed = hashSeed;
    this.reservations = new Reservations(hashSeed);
    Arrays.fill(tables, NONE);
  }

  /// Includes the reads of a transaction in [#hits] and [#misses].
  public void register(ReadCounts counts) {
    readCounts.add(counts);
  }

  /// From now on no store is behind this keyspace (`persistence none`): entries never leave memory,
  /// and deleted keys leave no tombstone. Called before anything else uses it.
  public void makeVolatile() {
    deletions = new DeletionVersions();
    transfers.makeVolatile();
  }

  /// Whether [#makeVolatile] was called.
  public boolean isVolatile() {
    return deletions != null;
  }

  /// Whether keys of a flushed database or of a dropped slot still take memory.
  public boolean hasFlushedKeys() {
    return databases.hasFlushedKeys();
  }

  /// The epoch that frames carry from now on.
  public void epoch(int newEpoch) {
    epoch = newEpoch;
  }

  public int epoch() {
    return epoch;
  }

  /// Sets the history before the present epoch.
  public void history(ObservedHistory observed) {
    history = observed;
  }

  public ObservedHistory history() {
    return history;
  }

  /// The limits up to which collections stay packed.
  public void limits(EncodingLimits newLimits) {
    olderLimits = newLimits.with(0, newLimits.pages());
    limits = newLimits;
  }

  /// Those for the next change; they keep long elements packed only from peer version 3 on.
  public EncodingLimits limits() {
    return hasOlderPeers ? olderLimits : limits;
  }

  /// All versions up to here are in the store for good, if it has them.
  public long flushedSequence() {
    return flushedSequence;
  }

  /// The store has been flushed since it got all versions up to there.
  public void flushedSequence(long sequence) {
    flushedSequence = sequence;
  }

  public AccessClock accessClock() {
    return accessClock;
  }

  /// The keys of the checkpoint store, of which there are none until this is called.
  public void coldKeys(ColdKeys stored) {
    coldKeys = stored;
  }

  /// From now on transactions raise the events of these classes, for this listener.
  public void raiseEvents(Set<KeyEventClass> classes, KeyEventListener listener) {
    eventListener = listener;
    eventClasses = classes.stream().mapToInt(KeyEventClass::bit).sum();
  }

  /// Who is told of changed keys from now on; null for nobody.
  public void changeListener(@Nullable ChangeListener listener) {
    changeListener = listener;
  }

  public @Nullable ChangeListener changeListener() {
    return changeListener;
  }

  /// The bits of the classes whose events are raised.
  public int eventClasses() {
    return eventClasses;
  }

  public @Nullable KeyEventListener eventListener() {
    return eventListener;
  }

  /// Who is asked before commands bring more than their requests; nobody until this is called.
  public void room(Room asked) {
    room = asked;
  }

  /// Makes sure that there is room for what a command is about to make of what is there. That must
  /// be the first change of the command.
  ///
  /// @throws NoRoomException if there is none now
  public void requireRoom(long bytes, boolean isCollection) {
    if (bytes >= MUCH_BYTES && !hasRoom(bytes, isCollection)) {
      throw new NoRoomException(bytes, isCollection);
    }
  }

  /// Sets the size at which a collection is full; there is none until this is called.
  public void collectionLimit(CollectionLimit limit) {
    collectionLimit = limit;
  }

  public CollectionLimit collectionLimit() {
    return collectionLimit;
  }

  public PageShare pageShare() {
    return pageShare;
  }

  public PendingTransfers transfers() {
    return transfers;
  }

  public DeferredKeys deferred() {
    return deferred;
  }

  /// What staging has added since the last checkpoint.
  public StagingBacklog stagingBacklog() {
    return stagingBacklog;
  }

  public NativePages nativePages() {
    return nativePages;
  }

  /// Sets [#hasOlderPeers()].
  public void hasOlderPeers(boolean isTrue) {
    hasOlderPeers = isTrue;
  }

  /// Whether the group is below peer version 3. A standby may then be of a release that cannot read
  /// newer effects or rows, and that keeps each list in memory as a whole, so that cold chunks
  /// count against the [CollectionLimit] too. True on any member until it knows its configuration.
  public boolean hasOlderPeers() {
    return hasOlderPeers;
  }

  /// Sets [#temporaryFiles()], before the keyspace serves.
  public void temporaryFiles(Disk directory) {
    temporaryFiles = directory;
  }

  /// Where commands sort what does not fit in memory.
  public Disk temporaryFiles() {
    return Objects.requireNonNull(temporaryFiles);
  }

  /// Sets [#allowsFormat4()].
  public void allowsFormat4(boolean isAllowed) {
    allowsFormat4 = isAllowed;
  }

  /// Whether the effects and rows of peer version 4 may be written. False until this member knows
  /// that its group has that version.
  public boolean allowsFormat4() {
    return allowsFormat4 && !hasOlderPeers;
  }

  /// Sets [#idempotencyDefaults()].
  public void idempotencyDefaults(Idempotency defaults) {
    idempotencyDefaults = defaults;
  }

  /// The settings for idempotent producers of a stream that has none of its own yet.
  public Idempotency idempotencyDefaults() {
    return idempotencyDefaults;
  }

  /// What a transaction may hold of the heap without room for it.
  public long spareHeapBytes() {
    return spareHeapBytes;
  }

  /// Changes that; for tests.
  public void spareHeapBytes(long bytes) {
    spareHeapBytes = bytes;
  }

  /// Sets who answers [#excessBytes()].
  public void excessBytes(LongSupplier asked) {
    excessBytes = asked;
  }

  /// How many bytes eviction wants to free now; 0 if none.
  public long excessBytes() {
    return Math.max(0, excessBytes.getAsLong());
  }

  /// Whether there is room for so many bytes more.
  public boolean hasRoom(long bytes, boolean isCollection) {
    return room.isFor(bytes, isCollection);
  }

  public ColdKeys coldKeys() {
    return coldKeys;
  }

  public ScriptClock scriptClock() {
    return scriptClock;
  }

  public DroppedSlots droppedSlots() {
    return droppedSlots;
  }

  /// The rules that give each key its slot. They do not change while any slot is locked.
  public PlacementRules rules() {
    return ruleHistory.current();
  }

  public RuleHistory ruleHistory() {
    return ruleHistory;
  }

  /// Null unless a standby tracks its transaction records.
  public @Nullable RecordListener recordListener() {
    return recordListener;
  }

  /// Sets or removes that listener.
  public void recordListener(@Nullable RecordListener listener) {
    recordListener = listener;
  }

  /// Null without links. A primary sets it before it serves.
  public @Nullable LinkScopes linkScopes() {
    return linkScopes;
  }

  /// Sets or removes the [#linkScopes()].
  public void linkScopes(@Nullable LinkScopes scopes) {
    linkScopes = scopes;
  }

  /// Whether a link may make any key read-only.
  public boolean hasGuards() {
    LinkScopes scopes = linkScopes;
    return scopes != null && !scopes.guards().isEmpty();
  }

  /// The link's guard that makes a key read-only now, or null.
  public LinkScopes.@Nullable Guard guardOf(int database, Bytes key) {
    LinkScopes scopes = linkScopes;
    return scopes == null ? null : scopes.guardOf(database, key);
  }

  /// Checks that clients may change a key.
  ///
  /// @throws LinkConflictException if a link makes the key read-only
  public void requireOwned(int database, Bytes key) {
    LinkScopes.Guard guard = guardOf(database, key);
    if (guard != null) {
      throw guard.conflict();
    }
  }

  /// The slot of a key under the [#rules].
  public int slotOf(Bytes key) {
    return rules().slotOf(key);
  }

  /// The slot of the `length` bytes at `address` under the [#rules].
  public int slotOf(long address, int length) {
    return rules().slotOf(address, length);
  }

  /// Replaces the observer.
  public synchronized void observeWrites(WriteObserver observer) {
    writeObserver = observer;
  }

  /// Removes an observer, unless it has been replaced.
  public synchronized void stopObserving(WriteObserver observer) {
    if (observer.equals(writeObserver)) {
      writeObserver = null;
    }
  }

  public @Nullable WriteObserver writeObserver() {
    return writeObserver;
  }

  public int databaseCount() {
    return databases.count();
  }

  /// The number of the database that has a space now, or -1.
  public int databaseOf(int space) {
    Space known = databases.knownOrNull(space);
    return known == null ? Space.NONE : known.database();
  }

  /// Whether there is something to do for `DatabaseChanges.placeNew`.
  public boolean hasNewDatabases() {
    return databases.isBlank()
        || !IntStream.range(0, databases.count()).allMatch(databases::isPlaced);
  }

  /// Keys of a numbered database, in memory or not.
  public long size(int database) {
    return databases.space(database).liveKeys();
  }

  /// Keys of a numbered database that have an expiry, in memory or not.
  public long expiringKeys(int database) {
    Space space = databases.space(database);
    return space.expiringKeys() + space.coldExpiringKeys();
  }

  /// Hashes of a numbered database that are in memory and have fields with an expiry.
  public long timedHashes(int database) {
    return databases.space(database).timedHashes();
  }

  /// Native memory of all entries and their tables, and of what a lasting transaction has replaced.
  public long nativeBytes() {
    return databases.nativeBytes();
  }

  /// Entries that the store does not have as they are.
  public long dirtyEntries() {
    return Math.max(0, databases.dirtyEntries()); // the sum is not of one moment
  }

  /// Estimated heap bytes of expanded collections.
  public long heapBytes() {
    return heapBytes.sum();
  }

  public long expiredKeys() {
    return expiredKeys.sum();
  }

  /// Fields of hashes that were removed because their time had come.
  public long expiredFields() {
    return expiredFields.sum();
  }

  public long evictedKeys() {
    return evictedKeys.sum();
  }

  /// Keys that left memory and stayed in the store.
  public long cooledKeys() {
    return cooledKeys.sum();
  }

  /// Pages of collections and blocks of streams that were read on demand.
  public long pageReads() {
    return pageReads.sum();
  }

  /// How often pages of a collection have left memory.
  public long pageEvictions() {
    return pageEvictions.sum();
  }

  /// Reads that found their key, since the start or the last reset.
  public long hits() {
    long sum = 0;
    for (ReadCounts counts : readCounts) {
      sum += counts.hits();
    }
    return sum;
  }

  /// Reads that did not find their key, since the start or the last reset.
  public long misses() {
    long sum = 0;
    for (ReadCounts counts : readCounts) {
      sum += counts.misses();
    }
    return sum;
  }

  public void resetCounters() {
    expiredKeys.reset();
    expiredFields.reset();
    evictedKeys.reset();
    readCounts.forEach(ReadCounts::resetCounts);
  }

  public SlotLocks locks() {
    return locks;
  }

  public Reservations reservations() {
    return reservations;
  }

  public Databases databases() {
    return databases;
  }

  public Departures departures() {
    return departures;
  }

  /// What commands and frames have had read, until all that they need is in memory.
  public KeptKeys kept() {
    return kept;
  }

  public long hashSeed() {
    return hashSeed;
  }

  public void addHeapBytes(long bytes) {
    heapBytes.add(bytes);
  }

  public void countExpired() {
    expiredKeys.increment();
  }

  public void countExpiredFields(int fields) {
    expiredFields.add(fields);
  }

  /// Counts keys that were deleted for memory.
  public void countEvicted(long keys) {
    evictedKeys.add(keys);
  }

  public void countPageRead() {
    pageReads.increment();
  }

  public void countPageEviction() {
    pageEvictions.increment();
  }

  public void countCooled() {
    cooledKeys.increment();
  }

  /// The tables of a slot, one for each space that was used. Without the slot's lock they may be
  /// stale or freed, so only their counters may be read.
  public SlotTable[] tables(int slot) {
    return tables[slot];
  }

  public TableSampler sampler(TableSampler.Entries entries) {
    return samplers.computeIfAbsent(entries, _ -> new TableSampler(this, entries));
  }

  public UsedSlots usedSlots() {
    return usedSlots;
  }

  /// The table of a slot and space, or null; under the slot's lock.
  public @Nullable SlotTable tableIfAny(int slot, Space space) {
    SlotTable first = firstTables[slot];
    if (first != null && first.space() == space) {
      return first;
    }
    for (SlotTable table : tables[slot]) {
      if (table.space() == space) {
        return table;
      }
    }
    return null;
  }

  /// Reads the first table of a slot, for [Prefetcher]. That needs no lock: any number will do.
  long touchTable(int slot) {
    SlotTable first = firstTables[slot];
    return first == null ? 0 : first.touch();
  }

  /// The table of a slot and space, made on first use; under the slot's lock.
  ///
  /// @throws SlotDroppedException if the slot belongs to another shard
  public SlotTable table(int slot, Space space) {
    SlotTable table = tableIfAny(slot, space);
    return table == null ? addTable(slot, space, StoredKeys.NONE, SlotTable.UNKNOWN) : table;
  }

  public SlotTable addTable(int slot, Space space, StoredKeys stored, long recoveredSequence) {
    if (droppedSlots.has(space.id(), slot)) {
      throw new SlotDroppedException(slot);
    }
    SlotTable table = new SlotTable(slot, space, hashSeed, stored, recoveredSequence);
    addTable(table);
    return table;
  }

  void addTable(SlotTable table) {
    table.deletions(deletions);
    SlotTable[] old = tables[table.slot()];
    SlotTable[] more = Arrays.copyOf(old, old.length + 1);
    more[old.length] = table;
    tables(table.slot(), more);
  }

  /// Gives all memory back. The keyspace must not be used any more.
  public void free() {
    nativePages.freeDeferred();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      for (SlotTable table : takeTables(slot, space -> true)) {
        free(table);
      }
    }
  }

  /// Frees a table that was taken out, which takes long if it is large: nobody else sees it, so no
  /// lock is needed.
  public void free(SlotTable table) {
    heapBytes.add(-table.expanded().heapBytes());
    table.free();
  }

  /// Frees the tables of some spaces in a slot, and holds its lock only to take them out.
  public void freeTables(int slot, IntPredicate isOf) {
    List<SlotTable> taken;
    locks.lockOrBorrow(slot);
    try {
      taken = takeTables(slot, isOf);
    } finally {
      locks.unlock(slot);
    }
    taken.forEach(this::free);
  }

  /// Frees and forgets a space that no database has and the store knows nothing of; under all slot
  /// locks.
  public void forget(Space space) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      takeTables(slot, id -> id == space.id()).forEach(this::free);
    }
    databases.forget(space.id());
  }

  /// Takes a record out of its table and of memory; under the slot's lock.
  public void drop(SlotTable table, int cell) {
    departures.note(table.hashOf(table.record(cell)));
    table.drop(cell);
  }

  /// Takes the tables of some spaces out of a slot, for [#free(SlotTable)]; under the slot's lock.
  public List<SlotTable> takeTables(int slot, IntPredicate isOf) {
    List<SlotTable> taken = new ArrayList<>(0);
    List<SlotTable> left = new ArrayList<>(0);
    for (SlotTable table : tables[slot]) {
      (isOf.test(table.space().id()) ? taken : left).add(table);
    }
    if (!taken.isEmpty()) {
      tables(slot, left.toArray(NONE));
    }
    return taken;
  }

  private void tables(int slot, SlotTable[] all) {
    VarHandle.releaseFence(); // a reader without the lock must not see null elements
    tables[slot] = all;
    firstTables[slot] = all.length == 0 ? null : all[0];
    usedSlots.set(slot, all.length > 0);
  }
}
