package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ReadRoom;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.memory.PinnedData;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.upkeep.MemoryWaits.Kind;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Keeps memory below its limits: lets clean entries go, asks for a checkpoint when none is clean,
/// and says who may bring more.
///
/// There are two limits, of all keys and values and of the large collections among them, which lie
/// on the heap ([MemoryShare]). Above a limit entries go. An eighth above it commands that need
/// memory wait; they are refused when nothing can go any more. Collections that are read back may
/// come up to a quarter above it, so that what was accepted once can always be read. The limit of
/// large collections concerns only what comes to the heap, and a single collection cannot use it up
/// for the others ([CollectionBudget]).
///
/// Nothing is lost by it, what leaves memory is in the store. Policies that delete keys do that
/// through a transaction: see [Deletions].
///
/// Threads: any; [#step] and [#settle] are the housekeeping's.
public final class Evictor implements ReadRoom {

  private static final int ENTRIES_AT_ONCE = 10_000;

  /// So far above a limit commands wait, and so near to it memory is looked at more often.
  static final int SLACK_SHIFT = 3;

  private static final int READ_SLACK_SHIFT = 2;

  /// A single command may bring half of what there may be: more would drive out all the rest. Under
  /// the `allkeys-*` policies it may bring all of it.
  private static final int COMMAND_SHIFT = 1;

  /// Beside what it adds, a command may pin a source and the value that it replaces.
  private static final int WORKING_SET_RATIO = 3;

  /// Below this limit no command has room, whatever leaves memory: each counts with 4 KiB beside
  /// its words, and may bring half.
  private static final long SMALLEST_LIMIT_BYTES = 8 << 10;

  /// If nothing could go for so long, and no checkpoint is writing, nothing will.
  private static final long PATIENCE_MS = 2_000;

  /// If nothing unused could go for so long, collections in use go: better to read them back than
  /// to refuse a command.
  private static final long SPARING_MS = 250;

  /// Reads of collections have no answer but their data, so they are refused only if the store
  /// takes none of the changed entries. A string is refused sooner: a command may keep others that
  /// it needs as well.
  private static final long READ_PATIENCE_MS = 30_000;

  /// What others read and write may leave memory all the time, and yet make no room for a read
  /// whose command keeps too much. Writers wait behind it, so it has an end of its own.
  private static final long LONGEST_READ_WAIT_MS = 10_000;

  private static final long LONGEST_PATIENT_WAIT_MS = 60_000;

  /// The same for a write. Only time in which other keys are evicted counts, so that a slow
  /// checkpoint alone refuses nothing.
  private static final long LONGEST_WRITE_WAIT_MS = 20_000;

  /// The system needs some time to tell what the process takes.
  static final long LOOK_MS = 20;

  private static final long UNKNOWN = -1;

  /// Waits that keep data in memory, in the order in which they are refused.
  private static final List<Kind> PINNING_KINDS =
      List.of(Kind.BULK_READ, Kind.BULK_WRITE, Kind.PINNING_WRITE);

  private final Keyspace keyspace;
  private final Residence residence;
  private final LongSupplier usedBytes;
  private final MemoryShare memory;
  private final CollectionBudget collections;
  private final Runnable memoryIsShort;
  private final BooleanSupplier checkpointSoon;
  private final MemoryWaits waits = new MemoryWaits();

  /// Of collections that are being read from the store: no key has them yet.
  private final LongAdder readBytes = new LongAdder();

  /// The same of large strings.
  private final LongAdder readStringBytes = new LongAdder();

  /// Calls of [#goOn]: a request is still loading keys, which can be evicted once it has run.
  private final LongAdder loadSteps = new LongAdder();

  private final AtomicLong overdraftBytes = new AtomicLong();
  private final Lock largeReads = new ReentrantLock();

  private volatile Partitions partitions = Partitions.ONE;
  private volatile long maxBytes;
  private volatile EvictionPolicy policy = EvictionPolicy.NOEVICTION;
  private volatile int samples = HousekeepingOptions.defaults().samples();
  private volatile boolean isFull;
  private boolean isCheckpointing;
  private long goneMs = UNKNOWN;
  private long hopeMs = UNKNOWN;
  private boolean isSparing = true;
  private long lookedMs;
  private long seenReads;

  /// The kinds of [#PINNING_KINDS] that have been refused since something was last evicted.
  private final Set<Kind> refusedKinds = EnumSet.noneOf(Kind.class);

  private long seenGoneKeys;
  private long evictingUntilMs;
  private long lastStepMs;

  /// @param usedBytes memory of all keys and values
  /// @param maxBytes what the operator allows of it; 0: no limit
  /// @param memory what the machine allows; closed with this
  /// @param checkpointSoon asks for a checkpoint; true while one is written
  /// @param memoryIsShort has the housekeeping make a turn now: somebody waits
  public Evictor(
      Keyspace keyspace,
      LongSupplier usedBytes,
      long maxBytes,
      MemoryShare memory,
      Runnable memoryIsShort,
      BooleanSupplier checkpointSoon) {
    this.keyspace = keyspace;
    this.residence = new Residence(keyspace);
    this.usedBytes = usedBytes;
    this.maxBytes = maxBytes;
    this.memory = memory;
    this.collections = new CollectionBudget(keyspace, memory);
    this.memoryIsShort = memoryIsShort;
    this.checkpointSoon = checkpointSoon;
    if (keyspace.isVolatile()) {
      memory.borrowNothing();
    }
  }

  /// Changes limit, policy and samples.
  public void options(HousekeepingOptions options) {
    policy = options.policy();
    samples = options.samples();
    maxBytes(options.maxMemoryBytes());
  }

  /// Sets the threads that share a large excess; there is one until this is called.
  public void partitions(Partitions shared) {
    partitions = shared;
  }

  /// Changes what the operator allows; 0 is no limit.
  public void maxBytes(long bytes) {
    maxBytes = bytes;
    isFull = isFull && excessBytes() > 0;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /// What all keys and values may take now: the less, the more of it is large collections.
  public long limitBytes() {
    return memory.limitBytes(maxBytes, collectionBytes());
  }

  /// What the keys and values of all copies on the node may take.
  public long nodeLimitBytes() {
    return memory.nodeLimitBytes(maxBytes);
  }

  /// Whether a quarter of this copy's memory and of the node's is free, so that a load evicts
  /// nothing.
  public boolean hasSpareMemory() {
    return presentBytes() < limitBytes() / 4 * 3 && memory.hasSpareOnNode(maxBytes);
  }

  /// What [#limitBytes] would be without `maxmemory`.
  public long machineLimitBytes() {
    return memory.limitBytes(0, collectionBytes());
  }

  /// What large collections may take.
  public long collectionLimitBytes() {
    return Math.min(memory.collectionBytes(), memory.limitBytes(maxBytes, 0));
  }

  public EvictionPolicy policy() {
    return policy;
  }

  int samples() {
    return samples;
  }

  /// True if there is more in memory than allowed.
  public boolean isAbove() {
    return excessBytes() > 0 || hasManyCollections();
  }

  /// How much more there is in memory than allowed, or than lets the next one in who waits;
  /// negative or 0 if there is not.
  public long excessBytes() {
    long limit = limitBytes();
    // A script can grow or be rolled back meanwhile, so its overdraft is read before and after.
    long overdraft = grantedOverdraft(limit);
    long used = presentBytes() - keyspace.nativePages().deferredBytes();
    used -= Math.clamp(used - limit, 0, Math.max(overdraft, grantedOverdraft(limit)));
    MemoryWaits.Wait next = waits.first();
    return next == null
        ? used - limit
        : Math.max(used - limit, used + next.bytes() - withSlack(limit, next));
  }

  /// Defers eviction for so many more bytes, which may yet be rolled back; negative to end that
  /// (ADR 0129).
  public void overdraw(long bytes) {
    overdraftBytes.addAndGet(bytes);
  }

  /// At most twice what one script may add, and only what the machine has beyond the limit.
  private long grantedOverdraft(long limit) {
    long wanted = overdraftBytes.get();
    if (wanted == 0) {
      return 0;
    }
    long spare = Math.max(0, machineLimitBytes() - limit);
    long scriptBytes = limit + Math.min(keyspace.spareHeapBytes(), spare);
    return Math.min(2 * Math.min(wanted / 2, scriptBytes), spare);
  }

  /// Whether large collections take more than their part, so that some of them must go.
  boolean hasManyCollections() {
    long present = collectionBytes();
    MemoryWaits.Wait next = waits.first();
    return present > collections.evictionBytes()
        || (next != null
            && next.isCollection()
            && present + next.bytes() > collections.admissionBytes(slackShift(next)));
  }

  /// Large collections take more than their part, and none of them could be evicted.
  void collectionsStay(long nowMs) {
    collections.search(policy, nowMs);
  }

  /// True if memory is so full that it must be looked at often.
  boolean isNear() {
    return isNear(limitBytes(), presentBytes())
        || isNear(memory.collectionBytes(), collectionBytes());
  }

  private static boolean isNear(long limit, long bytes) {
    return bytes > limit - (limit >> SLACK_SHIFT);
  }

  /// [MemoryShare#isTight].
  boolean isTight() {
    return memory.isTight();
  }

  /// How often keys or pages have left memory so far, for the store or for good.
  long goneKeys() {
    return keyspace.cooledKeys() + keyspace.evictedKeys() + keyspace.pageEvictions();
  }

  /// True if somebody waits for room.
  public boolean isAwaited() {
    return waits.first() != null;
  }

  /// How many waits for room have been served or refused.
  public long endedWaits() {
    return waits.ended();
  }

  /// True if all commands that need memory must be refused, whatever they write. Meant for each
  /// command: two volatile reads, unless the last step was stuck.
  public boolean isFull() {
    long allowedBytes = maxBytes;
    return (isFull && excessBytes() > 0 && !(keyspace.isVolatile() && keyspace.hasFlushedKeys()))
        || (allowedBytes != 0 && allowedBytes < SMALLEST_LIMIT_BYTES);
  }

  /// Whether a command may bring so many bytes now. Looks at memory itself, which costs more than
  /// [#isFull]: meant for many commands at a time, and for large ones.
  ///
  /// @param isCollection whether they may come to the heap
  public boolean hasRoom(long bytes, boolean isCollection) {
    return hasRoom(bytes, isCollection, SLACK_SHIFT, maxBytes);
  }

  /// Waits until [#hasRoom].
  ///
  /// @param end hears null if there is room, or that there will be none: at once, or on the
  ///   housekeeping's thread
  public void await(long bytes, boolean isCollection, Consumer<@Nullable MemoryFullException> end) {
    await(bytes, isCollection, PinnedData.NONE, end);
  }

  /// The same for a request that may pin data.
  public void await(
      long bytes,
      boolean isCollection,
      PinnedData pinned,
      Consumer<@Nullable MemoryFullException> end) {
    if (!policy.deletes()
        && bytes > limitBytes() / WORKING_SET_RATIO
        && bytes < Integer.MAX_VALUE) {
      memory.enlarge(maxBytes, bytes << COMMAND_SHIFT, bytes * WORKING_SET_RATIO);
    }
    if (hasRoom(bytes, isCollection)) {
      end.accept(null);
    } else if (bytes > maxWriteBytes()
        || (isCollection && bytes > memory.collectionBytes() >> COMMAND_SHIFT)) {
      end.accept(MemoryFullException.overLimit(bytes));
    } else {
      Kind kind =
          switch (pinned) {
            case NONE -> Kind.WRITE;
            case LITTLE -> Kind.PINNING_WRITE;
            case MUCH -> Kind.BULK_WRITE;
          };
      waits.add(new MemoryWaits.Wait(bytes, isCollection, kind, end));
      memoryIsShort.run();
    }
  }

  /// Paces a write that is about to load a value, and runs `end` whether or not room has come. In a
  /// cache it waits as a read, because only those get room when no key may be deleted.
  public void awaitBeforeLoad(Runnable end) {
    boolean isCache = policy.deletes();
    var wait = new MemoryWaits.Wait(0, false, isCache ? Kind.READ : Kind.WRITE, _ -> end.run());
    if (hasRoom(wait, 0) || (!isCache && isFull())) {
      end.run();
    } else {
      waits.add(wait);
      memoryIsShort.run();
    }
  }

  /// The largest write that may wait for room. Another member's enlargement does not lower it.
  private long maxWriteBytes() {
    long share = Math.max(limitBytes(), memory.equalBytes(maxBytes));
    return policy.mayDelete(false) ? share : share >> COMMAND_SHIFT;
  }

  @Override
  public void beginLarge() {
    largeReads.lock();
  }

  @Override
  public void endLarge() {
    largeReads.unlock();
  }

  @Override
  public void take(long bytes, boolean isCollection) throws StoreException {
    LongAdder taken = read(isCollection);
    taken.add(bytes);
    if (isCollection && taken.sum() > collections.admissionBytes(READ_SLACK_SHIFT)) {
      throw tooLarge(taken.sum());
    }
    CompletableFuture<@Nullable MemoryFullException> end = new CompletableFuture<>();
    long missing = isCollection ? 0 : bytes; // of a string nothing is there before it has room
    MemoryWaits.Wait wait =
        new MemoryWaits.Wait(
            missing,
            isCollection,
            isCollection ? Kind.PATIENT_READ : Kind.READ,
            refusal -> {
              taken.add(missing);
              end.complete(refusal);
            });
    if (hasRoom(wait, -missing)) {
      return;
    }
    taken.add(-missing);
    waits.add(wait);
    memoryIsShort.run();
    MemoryFullException refusal = end.join();
    if (refusal != null) {
      throw new StoreException("a value does not fit into memory", refusal);
    }
  }

  @Override
  public void giveBack(long bytes, boolean isCollection) {
    read(isCollection).add(-bytes);
  }

  /// Pages may be as large as a collection that writes can fill in memory.
  private void expect(long bytes) throws StoreException {
    if (!isWithin(bytes, collectionLimitBytes(), SLACK_SHIFT)) {
      throw tooLarge(bytes);
    }
  }

  /// {@inheritDoc} A range of a sorted set may have each of its members on another page. So pages
  /// may be more than the operator allows, as keys may in [#goOn], unless that would delete keys.
  @Override
  public boolean admitsPages(long bytes, boolean isOnHeap) throws StoreException {
    if (policy.deletes()
        || bytes > machineLimitBytes() >> COMMAND_SHIFT
        || (isOnHeap && bytes > memory.collectionBytes() >> COMMAND_SHIFT)) {
      expect(bytes);
      return false;
    }
    return true;
  }

  private static StoreException tooLarge(long bytes) {
    return new StoreException(
        "a request needs too much of a collection at once", MemoryFullException.ofRequest(bytes));
  }

  /// {@inheritDoc} They may be more than the operator allows, but not more than the machine has.
  @Override
  public void goOn() throws StoreException {
    continueLoad(Kind.READ);
  }

  @Override
  public void continueBulkLoad() throws StoreException {
    continueLoad(Kind.BULK_READ);
  }

  private void continueLoad(Kind kind) throws StoreException {
    loadSteps.increment();
    if (isMachineFull() && !awaitRoomToRead(kind)) {
      throw new StoreException("keys do not fit into memory together", new MemoryFullException(0));
    }
  }

  /// Whether memory is no fuller than reads may make it.
  boolean hasRoomToRead() {
    return hasRoom(0, true, READ_SLACK_SHIFT, maxBytes);
  }

  /// Whether memory is too full for reads even without `maxmemory`.
  boolean isMachineFull() {
    return !hasRoom(0, true, READ_SLACK_SHIFT, 0);
  }

  /// An eighth of the lower of the machine's two limits.
  long machineSlackBytes() {
    return Math.min(memory.collectionBytes(), memory.limitBytes(0, 0)) >> SLACK_SHIFT;
  }

  /// Waits until [#hasRoomToRead]; false if nothing can go any more.
  boolean awaitRoomToRead(Kind kind) {
    CompletableFuture<@Nullable MemoryFullException> end = new CompletableFuture<>();
    waits.add(new MemoryWaits.Wait(0, true, kind, end::complete));
    memoryIsShort.run();
    return end.join() == null;
  }

  /// Counts what is being read.
  LongAdder read(boolean isCollection) {
    return isCollection ? readBytes : readStringBytes;
  }

  /// Refuses all who wait: nobody makes room any more.
  public void close() {
    waits.close();
    memory.close();
  }

  /// Lets entries go until memory is below its limits, some thousands at most.
  ///
  /// @return true if another step at once would let more go
  public boolean step(RandomGenerator random, long nowMs) {
    look(nowMs);
    isCheckpointing = false;
    int count = letGo(random, nowMs);
    boolean isShort = isShort();
    if (count > 0 || goneMs == UNKNOWN || nowMs < goneMs || !isShort) {
      goneMs = nowMs;
      refusedKinds.clear();
    }
    long reads = keyspace.pageReads() + loadSteps.sum(); // evictable once their command has run
    if (isCheckpointing
        || goneMs == nowMs
        || reads != seenReads
        || awaitsLastingTransaction(nowMs)
        || refusesPinning(nowMs)) {
      hopeMs = nowMs;
    }
    seenReads = reads;
    isSparing = nowMs - goneMs < SPARING_MS && (isSparing || !isShort);
    long stuckMs = nowMs - hopeMs;
    boolean isStuck = keyspace.isVolatile() ? !keyspace.hasFlushedKeys() : stuckMs >= PATIENCE_MS;
    settle(
        isStuck,
        wait -> !wait.isPatient() || stuckMs >= READ_PATIENCE_MS || keyspace.dirtyEntries() == 0);
    if (keyspace.isVolatile() && policy.deletes()) {
      isFull = false; // this copy deletes keys as soon as it is promoted
    }
    return count >= ENTRIES_AT_ONCE;
  }

  /// A long script frees its keys when it ends, and never waits for memory before that. A standby's
  /// replay does not wait for scripts.
  private boolean awaitsLastingTransaction(long nowMs) {
    MemoryWaits.Wait next = waits.first();
    return keyspace.locks().hasLastingThread()
        && (next == null || !next.isReplay())
        && nowMs - goneMs < LONGEST_WRITE_WAIT_MS - PATIENCE_MS;
  }

  /// When nothing can be evicted, the requests that pin keys are refused first. That frees those
  /// keys, so the other waits get one more period, at most once for each kind.
  private boolean refusesPinning(long nowMs) {
    if (nowMs - hopeMs < PATIENCE_MS) {
      return false;
    }
    for (Kind kind : PINNING_KINDS) {
      if (!refusedKinds.contains(kind) && refuses(kind)) {
        refusedKinds.add(kind);
        return true;
      }
    }
    return false;
  }

  /// A write that fits is spared: it is served as soon as the waits before it end.
  private boolean refuses(Kind kind) {
    long endedBefore = waits.ended();
    waits.settle(
        (_, _) -> false, wait -> wait.kind() == kind && (wait.isRead() || !hasRoom(wait, 0)));
    return waits.ended() > endedBefore;
  }

  /// Tells those who wait how it is now.
  ///
  /// @param isStuck nothing can go, now or after a checkpoint
  /// @param givesUp whether a wait is refused for that
  void settle(boolean isStuck, Predicate<MemoryWaits.Wait> givesUp) {
    waits.settle(this::hasRoom, wait -> isOverdue(wait) || (isStuck && givesUp.test(wait)));
    isFull = isStuck && excessBytes() > 0;
  }

  /// Like a [#settle] that is stuck, but memory does not count as [full][#isFull].
  void refuseWaitingWrites() {
    waits.settle(this::hasRoom, wait -> isOverdue(wait) || !wait.isRead());
  }

  private boolean isOverdue(MemoryWaits.Wait wait) {
    long longestMs = wait.isPatient() ? LONGEST_PATIENT_WAIT_MS : LONGEST_READ_WAIT_MS;
    return waits.blockedMs(wait) >= (wait.isRead() ? longestMs : LONGEST_WRITE_WAIT_MS);
  }

  /// Forgets that keys are absent, as far as memory needs it.
  void forgetAbsent(RandomGenerator random) {
    for (int i = 0; i < ENTRIES_AT_ONCE && excessBytes() > 0; i++) {
      if (residence.forgetSome(random) == 0) {
        return;
      }
    }
  }

  /// Where no key may be deleted, reads still bring keys in: lets clean ones go, but only as far as
  /// reads need it, so that writes stay refused.
  void makeRoomToRead(RandomGenerator random, long nowMs) {
    MemoryWaits.Wait next = waits.first();
    boolean isRead = next != null && next.isRead();
    int count = 0;
    while (count < ENTRIES_AT_ONCE && (!hasRoom(0, true) || (isRead && isAbove()))) {
      if (letOneGo(random, nowMs, hasManyCollections()) == 0) {
        checkpointSoon();
        return;
      }
      count++;
    }
  }

  void checkpointSoon() {
    var _ = checkpointSoon.getAsBoolean();
  }

  /// Has the budget follow what the process really takes, and notes how long the next one has
  /// waited.
  void look(long nowMs) {
    keyspace.nativePages().freeDeferred();
    countBlockedTime(nowMs);
    if (Math.abs(nowMs - lookedMs) >= LOOK_MS) {
      lookedMs = nowMs;
      if (!isAwaited() || !waits.hasWriteAbove(memory.equalBytes(maxBytes) / WORKING_SET_RATIO)) {
        memory.expireEnlargement(nowMs);
      }
      memory.look(usedBytes.getAsLong(), keyspace.heapBytes());
      keyspace.stagingBacklog().memoryLimit(limitBytes());
    }
    collections.update(policy, nowMs);
  }

  private void countBlockedTime(long nowMs) {
    long gone = goneKeys();
    if (gone != seenGoneKeys) {
      seenGoneKeys = gone;
      evictingUntilMs = nowMs + PATIENCE_MS;
    }
    MemoryWaits.Wait blocked = waits.blocked();
    if (blocked != null
        && !awaitsCheckpoint(blocked)
        && (blocked.isRead() || nowMs < evictingUntilMs)) {
      waits.addBlockedTime(blocked, Math.max(0, nowMs - lastStepMs));
    }
    lastStepMs = nowMs;
  }

  /// Whether a wait has no deadline for now. A standby's still ends: it changes nothing meanwhile,
  /// so checkpoints run out of work.
  private boolean awaitsCheckpoint(MemoryWaits.Wait wait) {
    return isCheckpointing && (awaitsCopy(wait) || (wait.isReplay() && isMachineFull()));
  }

  /// Nothing becomes clean while a checkpoint copies a renamed collection, which can take minutes
  /// (ADR 0077). A standby that stopped waiting would apply frames until it ran out of memory.
  private boolean awaitsCopy(MemoryWaits.Wait wait) {
    return (wait.isReplay() || !wait.isRead())
        && (keyspace.transfers().hasPending() || keyspace.transfers().isBatchOpen());
  }

  /// Returns how many entries went. Other entries go even if no large collection can.
  private int letGo(RandomGenerator random, long nowMs) {
    int count = letGoInParallel(random, nowMs);
    boolean doCollectionsStay = false;
    while (count < ENTRIES_AT_ONCE) {
      boolean onlyCollections = !doCollectionsStay && hasManyCollections();
      if (!onlyCollections && excessBytes() <= 0) {
        break;
      }
      if (letOneGo(random, nowMs, onlyCollections) > 0) {
        count++;
        continue;
      }
      isCheckpointing = checkpointSoon.getAsBoolean();
      if (!onlyCollections) {
        break;
      }
      doCollectionsStay = true;
      collectionsStay(nowMs);
    }
    return count;
  }

  /// Returns how many entries went; none unless the excess is worth several threads.
  private int letGoInParallel(RandomGenerator random, long nowMs) {
    List<EvictionShare> shares = EvictionShare.divide(excessBytes(), partitions, random);
    if (shares.isEmpty() || hasManyCollections()) {
      return 0;
    }
    int[] counts = new int[shares.size()];
    partitions.run(i -> counts[i] = letGo(shares.get(i), nowMs));
    return Arrays.stream(counts).sum();
  }

  private int letGo(EvictionShare share, long nowMs) {
    long inUseBytes = inUseBytes();
    int count = 0;
    for (long rest = share.bytes(); rest > 0 && count < ENTRIES_AT_ONCE; count++) {
      long freed = residence.evictUnused(share.random(), nowMs, samples, inUseBytes);
      if (freed == 0) {
        break;
      }
      rest -= freed;
    }
    return count;
  }

  private long letOneGo(RandomGenerator random, long nowMs, boolean onlyCollections) {
    return onlyCollections
        ? residence.evictCollection(random, nowMs, samples, inUseBytes())
        : residence.evictUnused(random, nowMs, samples, inUseBytes());
  }

  /// Collections in use stay, unless a read needs the room or nothing else can go. Then those of
  /// more than half of the limit still do: whoever fills one would only have it read back.
  private long inUseBytes() {
    MemoryWaits.Wait next = waits.first();
    if (next != null && next.isRead()) {
      return Long.MAX_VALUE;
    }
    return isSparing ? 0 : collectionLimitBytes() >> COMMAND_SHIFT;
  }

  private boolean isShort() {
    return isAwaited() || !hasRoom(0, true);
  }

  private boolean hasRoom(MemoryWaits.Wait wait, long promisedBytes) {
    boolean isString = wait.isRead() && !wait.isCollection();
    if (isString && presentBytes() + promisedBytes <= limitBytes()) {
      return true; // one may come above the limit: else one larger than it could never be deleted
    }
    return hasRoom(wait.bytes() + promisedBytes, wait.isCollection(), slackShift(wait), maxBytes);
  }

  private boolean hasRoom(long bytes, boolean isCollection, int slackShift, long allowedBytes) {
    long present = collectionBytes();
    long limit = memory.limitBytes(allowedBytes, present);
    return isWithin(presentBytes() + bytes - grantedOverdraft(limit), limit, slackShift)
        && (!isCollection || present + bytes <= collections.admissionBytes(slackShift));
  }

  private static boolean isWithin(long bytes, long limit, int slackShift) {
    return bytes - limit <= limit >> slackShift;
  }

  private static long withSlack(long limit, MemoryWaits.Wait wait) {
    long slack = limit >> slackShift(wait);
    return limit > Long.MAX_VALUE - slack ? limit : limit + slack;
  }

  private static int slackShift(MemoryWaits.Wait wait) {
    return wait.isRead() ? READ_SLACK_SHIFT : SLACK_SHIFT;
  }

  /// Memory of keys and values, with the strings that are being read.
  long presentBytes() {
    return usedBytes.getAsLong() + readStringBytes.sum();
  }

  private long collectionBytes() {
    return keyspace.heapBytes() + readBytes.sum();
  }
}
