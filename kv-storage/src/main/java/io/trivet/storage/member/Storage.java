package io.trivet.storage.member;

import io.trivet.storage.Interlude;
import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.checkpoint.CheckpointListener;
import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.checkpoint.CheckpointThread;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.checkpoint.LogProgress;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.memory.Native;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.Standby;
import io.trivet.storage.replay.StandbyApplier;
import io.trivet.storage.replay.StartReport;
import io.trivet.storage.replay.StartRoom;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFigures;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.tier.CopyTier;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.tier.TieredCopy;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.upkeep.Defragmenter;
import io.trivet.storage.upkeep.Deletions;
import io.trivet.storage.upkeep.DiskReserve;
import io.trivet.storage.upkeep.Evictor;
import io.trivet.storage.upkeep.ExpiryCycle;
import io.trivet.storage.upkeep.Housekeeping;
import io.trivet.storage.upkeep.HousekeepingOptions;
import io.trivet.storage.upkeep.HousekeepingThread;
import io.trivet.storage.upkeep.StagingSweep;
import io.trivet.storage.upkeep.StandbyRoom;
import io.trivet.storage.upkeep.UpkeepThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Everything that keeps a node's data: keyspace, log, checkpoint and cold reads, opened and closed
/// as one.
///
/// Life: [#open] recovers, [#start] starts the threads, [#close] ends with a last checkpoint. In
/// between the node is primary from [#beginEpoch] on, or follows from [#applier] on, and may change
/// from one to the other any number of times.
///
/// Threads: any, unless a method says otherwise.
///
/// This file is long because it is the one face of the package; most of its lines are contracts.
public final class Storage implements AutoCloseable {
  static final ThreadFactory LOADER_THREADS = Thread.ofPlatform().daemon().factory();

  private static final long FIRST_CHECKPOINT_MS = 600_000;

  private final StorageOptions options;
  private final Clock clock;
  private final RandomGenerator random;
  private final StorageListener listener;
  private final ImagePlace images;
  private final ImageOutcome imageOutcome;
  private final Recovery recovery;
  private final ColdReader coldReader;
  private final MemoryShare memory;
  private final Evictor evictor;
  private final DiskReserve diskReserve;
  private final StandbyRoom standbyRoom;
  private final StoreSpace storeSpace;
  private final Standby standby;
  private final LinkRetention linkRetention = new LinkRetention();
  private volatile LongSupplier committedSequence = () -> 0;
  private volatile @Nullable Checkpointer checkpointer;
  private volatile @Nullable CheckpointThread checkpointThread;
  private volatile @Nullable HousekeepingThread housekeepingThread;
  private volatile @Nullable Housekeeping housekeeping;
  private @Nullable UpkeepThreads upkeepThreads;
  private volatile @Nullable VerificationStep verification;
  private volatile boolean isLogAnew;
  private Tiering tiering = Tiering.NONE;
  private volatile @Nullable CopyTier copyTier;
  private boolean isClosed;

  /// The work that no client waits for, and who does it.
  private record Background(
      Checkpointer checkpointer,
      CheckpointThread checkpoints,
      Housekeeping housekeeping,
      HousekeepingThread turns) {}

  /// @param loaders of a standby; closed with the storage, as is `images`
  Storage(
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener,
      ImagePlace images,
      ImageOutcome imageOutcome,
      Disk disk,
      Recovery recovery,
      BulkLoad.Loaders loaders) {
    this.options = options;
    this.clock = clock;
    this.random = random;
    this.listener = listener;
    this.images = images;
    this.imageOutcome = imageOutcome;
    this.recovery = recovery;
    this.isLogAnew = recovery.isLogAnew();
    this.diskReserve = new DiskReserve(disk, 0, clock, listener::diskReserve);
    this.storeSpace = new StoreSpace(disk, recovery.store(), options, listener);
    this.memory = options.memory().share();
    this.evictor =
        new Evictor(
            recovery.keyspace(),
            this::keyspaceBytes,
            options.maxMemoryBytes(),
            memory,
            this::memoryIsShort,
            this::hurryCheckpoint);
    this.coldReader =
        new ColdReader(
            recovery.keyspace(),
            recovery.store().with(RemoteReads.CACHE),
            evictor,
            clock,
            options.maxQueuedKeys(),
            listener::coldRead);
    recovery.keyspace().coldKeys(coldReader);
    recovery.keyspace().temporaryFiles(disk);
    recovery.keyspace().room(evictor::hasRoom);
    recovery.keyspace().excessBytes(evictor::excessBytes);
    this.standbyRoom = new StandbyRoom(evictor);
    ThreadFactory digests = Thread.ofPlatform().daemon().name("digest").factory();
    this.standby =
        new Standby(
            recovery, standbyRoom, clock, loaders, partitions("apply-"), digests, this::committed);
  }

  /// Opens the data in a directory, made if need be, and replays the log. Nothing may be changed
  /// before [#beginEpoch]. An image of another node's data that has come as a whole takes the place
  /// of what was there before.
  ///
  /// @param random draws the hash seed of a new directory, and what leaves memory
  /// @throws IOException if the directory is in use, or the data is damaged, or of a newer version:
  ///   the message names the file and the way out
  public static Storage open(
      Path path,
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener)
      throws IOException {
    return open(path, options, Tiering.NONE, clock, random, listener);
  }

  /// The same for data that may have remote values.
  public static Storage open(
      Path path,
      StorageOptions options,
      Tiering tiering,
      Clock clock,
      RandomGenerator random,
      StorageListener listener)
      throws IOException {
    return StorageOpener.open(path, options, tiering, clock, random, listener);
  }

  /// What the start found.
  public StartReport startReport() {
    return recovery.report();
  }

  /// Whether this start, or one before it after which the log did not go on, was forced to cut the
  /// log before what the checkpoint shows. The log goes on behind that, so it says nothing of what
  /// this copy lacks. That ends with [#beginEpoch]: what the copy has is the group's data then.
  public boolean isLogAnew() {
    return isLogAnew;
  }

  /// What the start did with an image of another node's data.
  public ImageOutcome imageOutcome() {
    return imageOutcome;
  }

  /// What must have been applied before anything is served from this node, and before it may stand
  /// for primary, because its data came as an image that is that of no moment before (I14); 0:
  /// there is no such bound.
  public long consistentFromSequence() {
    return log().consistentFromSequence();
  }

  /// Refuses data that only the log of another node can make whole (I14): frames of this one would
  /// get sequences that rows show already, and a replay would pass them over.
  ///
  /// @throws IOException if it is such; the message says what to do
  public void requireWhole() throws IOException {
    long end = log().appendedSequence();
    if (end < consistentFromSequence()) {
      throw new IOException(
          ("%s is a copy of another node's checkpoint that needs the WAL up to sequence %d,"
                      + " and has it")
                  .formatted(recovery.store().describe(), consistentFromSequence())
              + " up to %d. Use the data of another member, or start once with".formatted(end)
              + " --force-truncate-log yes, which leaves the writes in between partly applied");
    }
  }

  /// Where an image of this node's data may be made; the next start deletes it.
  public Path imageDirectory(long id) {
    return images.image(id);
  }

  /// Where an image of another node's data comes in.
  public Path incomingDirectory() {
    return images.incoming();
  }

  /// Deletes what has come of an image, be it whole; durable on return.
  public synchronized void forgetIncoming() throws IOException {
    requireOpen();
    images.forgetIncoming();
  }

  /// Those that it was opened with.
  public StorageOptions options() {
    return options;
  }

  public Keyspace keyspace() {
    return recovery.keyspace();
  }

  public GroupLog log() {
    return recovery.log();
  }

  /// Takes reports of corruption that readers of the files find.
  public CorruptionReports corruption() {
    return new CorruptionReports(this, listener);
  }

  CheckpointStore store() {
    return recovery.store();
  }

  public ColdReader coldReader() {
    return coldReader;
  }

  public LinkRetention linkRetention() {
    return linkRetention;
  }

  void tiering(Tiering opened) {
    tiering = opened;
  }

  public Tiering tiering() {
    return tiering;
  }

  /// Null without `tier-to`, and before [#start].
  public @Nullable CopyTier copyTier() {
    return copyTier;
  }

  public Evictor evictor() {
    return evictor;
  }

  /// What stays free on the disk.
  public DiskReserve diskReserve() {
    return diskReserve;
  }

  /// An epoch that this node may begin if nobody else decides about epochs.
  public int nextEpoch() {
    return recovery.nextEpoch();
  }

  /// Begins a reign: from now on transactions may write. Databases that are new to the log get
  /// their first space.
  ///
  /// A node that followed must have applied everything, and must have ended its receiver and the
  /// steps of its applier: they are of no use any more. Nor is an image that has come in: the next
  /// start would put it in the place of what this reign writes.
  ///
  /// @param epoch never used before in this group (I1)
  public synchronized void beginEpoch(int epoch) throws IOException {
    requireOpen();
    requireWhole();
    standby.stopFollowing();
    images.forgetIncoming();
    log().openEpoch(epoch);
    isLogAnew = false;
    keyspace().epoch(epoch);
    placeNewDatabases();
    if (log().firstSequence() == log().appendedSequence()) {
      appendEmptyFrame(epoch);
    }
    log().writeFirstFrames();
    standby.promoted();
  }

  /// Who is late finds memory that is freed, and files that are those of the next run.
  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("storage is closed");
    }
  }

  private void placeNewDatabases() {
    if (keyspace().hasNewDatabases()) {
      try (OwnedTxn txn = transaction()) {
        txn.begin(0, clock.wallMs());
        txn.lockAll();
        txn.databases().placeNew();
        txn.commit();
        txn.unlock();
      }
    }
  }

  /// Appends a frame without effects in this primary's epoch; does not block. A log that begins
  /// beside an image needs one: only by its last frame can a backup tell which archived log goes on
  /// from it.
  ///
  /// @return its sequence
  public long appendEmptyFrame(int epoch) {
    try (LogAppender appender = log().appender()) {
      appender.begin(0);
      return appender.append(epoch, clock.wallMs());
    }
  }

  /// Follows from now on: what others put into the log is applied by the steps of the applier, and
  /// nothing is appended by this node before the next [#beginEpoch]. Every call gives the same
  /// applier until then.
  ///
  /// A node that was primary must have ended all transactions of clients before; its own
  /// housekeeping ends here, for which the call may wait.
  public synchronized StandbyApplier applier() {
    requireOpen();
    HousekeepingThread turns = housekeepingThread;
    if (turns == null) {
      standby.demote();
    } else {
      turns.demote(standby::demote);
    }
    return standby.follow();
  }

  /// Takes back everything behind `sequence`, durably: the log is cut, and memory becomes what a
  /// start over the cut log would make of it. Only what the cut frames name is read anew.
  ///
  /// The node follows, its receiver and the steps of its applier have ended, and no client reads
  /// meanwhile. The applier goes on behind the cut then. Blocks on the disk, and on a step of the
  /// checkpoint.
  ///
  /// @param sequence the end of a frame, which a primary of a newer epoch has told (I18)
  /// @return the file that keeps the cut frames, or null if there are none
  /// @throws StoreException if the checkpoint shows frames behind it, which nothing was changed
  ///   for: the node needs a copy of the primary's data
  /// @throws IOException if log or store cannot be read or written: the storage must be closed
  public synchronized @Nullable String truncateAfter(long sequence) throws IOException {
    requireOpen();
    Checkpointer current = checkpointer;
    CheckpointThread checkpoints = checkpointThread;
    HousekeepingThread turns = housekeepingThread;
    StartRoom room = new StartRoom(memory, evictor.maxBytes(), random);
    if (current == null || checkpoints == null || turns == null) {
      return standby.truncateAfter(sequence, recovery.manifest(), 0, Set::of, room);
    }
    AtomicReference<@Nullable String> cut = new AtomicReference<>();
    checkpoints.pause(() ->
        turns.between(() ->
            cut.set(
                standby.truncateAfter(
                    sequence,
                    current.manifest(),
                    current.storedSequence(),
                    current::giveUp,
                    room))));
    return cut.get();
  }

  /// Does something short while the log is neither cut nor closed, for a reader that no role stops.
  ///
  /// @throws IOException also if the storage is closed
  public synchronized void whileLogStands(Interlude<IOException> work) throws IOException {
    if (isClosed) {
      throw new IOException("storage is closed");
    }
    work.run();
  }

  /// Starts the threads of log, checkpoint, cold reads and housekeeping. Where the log was cut so
  /// that what is left of it is in memory only, it waits until that is in a checkpoint.
  ///
  /// @param committedSequence how far the log is committed; grows, and [#committed] tells of it. On
  ///   a standby it is what the primary says, and may be above the log's end
  /// @param mayWrite whether this node may expire keys now, if it has begun an epoch
  public void start(LongSupplier committedSequence, BooleanSupplier mayWrite, ThreadFactory threads)
      throws IOException {
    log().start(threads, clock::monotonicNs);
    Background made = prepare(committedSequence, mayWrite);
    coldReader.start(options.coldReadThreads(), threads);
    made.checkpoints.start(threads.newThread(made.checkpoints));
    made.turns.start(threads.newThread(made.turns));
    standbyRoom.start();
    if (recovery.isLogAnew()) {
      checkpointNow(FIRST_CHECKPOINT_MS);
    }
    Tier tier = tiering.tier();
    if (tier != null && store() instanceof TieredStore tiered) {
      Path directory = incomingDirectory().resolveSibling(ImageInstall.CHECKPOINT);
      CopyTier copy =
          new CopyTier(
              tier,
              new TieredCopy(
                  tiering.shard(),
                  directory,
                  tiered,
                  keyspace(),
                  log(),
                  made.checkpointer,
                  made.checkpoints,
                  made.turns,
                  committedSequence,
                  standby::isPrimary,
                  mayWrite,
                  diskReserve::spareBytes,
                  listener::checkpointCorrupt));
      copyTier = copy;
      copy.start(threads);
    }
  }

  /// In place of [#start]: the caller makes the steps of all of that, and loads cold keys by
  /// [ColdReader#loadNow]. For simulations.
  StorageSteps startStepped(LongSupplier committedSequence, BooleanSupplier mayWrite) {
    Background made = prepare(committedSequence, mayWrite);
    return new StorageSteps(
        log().newSyncer(clock.monotonicNs()), made.checkpointer, made.housekeeping);
  }

  private Background prepare(LongSupplier toldSequence, BooleanSupplier mayWrite) {
    LongSupplier committed = recovery.isLogAnew() ? withAllRecovered(toldSequence) : toldSequence;
    committedSequence = committed;
    BooleanSupplier isWriting = () -> standby.isPrimary() && mayWrite.getAsBoolean();
    var stable = new LogProgress(log(), committed, standby::checkpointableSequence, isWriting);
    CheckpointListener events = new CheckpointEvents(this, storeSpace, listener);
    Checkpointer made =
        new Checkpointer(
            keyspace(), store(), stable, recovery.manifest(), options.checkpoint(), clock, events);
    CheckpointThread checkpoints = new CheckpointThread(made);
    UpkeepThreads shared = UpkeepThreads.of(partitions("housekeeping-"), this::transaction);
    upkeepThreads = shared;
    evictor.partitions(shared.partitions());
    VerificationStep digests =
        new VerificationStep(keyspace(), shared.txn(), log(), recovery.store(), clock);
    verification = digests;
    ColdReader expiryReader =
        new ColdReader(keyspace(), store().with(RemoteReads.REFUSE), clock, 1);
    expiryReader.fetchInBackground(coldReader);
    Housekeeping turn =
        new Housekeeping(
            evictor,
            new Deletions(keyspace(), shared, log(), evictor, made::redoSequence),
            recovery.store(),
            new ExpiryCycle(keyspace(), shared, log(), recovery.store(), expiryReader),
            new StagingSweep(shared.txn(), log(), expiryReader, clock),
            digests,
            new Defragmenter(keyspace()),
            diskReserve,
            made::spareDiskBytes,
            log(),
            clock,
            random,
            isWriting);
    HousekeepingThread turns =
        new HousekeepingThread(turn, options.tickMs(), listener::storageFailed);
    checkpointer = made;
    checkpointThread = checkpoints;
    housekeeping = turn;
    housekeepingThread = turns;
    return new Background(made, checkpoints, turn, turns);
  }

  /// All that was recovered counts as committed where the log began anew: nobody will have such a
  /// copy take frames back. It serves only by force, with all that it has, or an image takes the
  /// place of it all (I9).
  private LongSupplier withAllRecovered(LongSupplier toldSequence) {
    long recovered = log().appendedSequence();
    return () -> Math.max(recovered, toldSequence.getAsLong());
  }

  /// A transaction object for one thread.
  public OwnedTxn transaction() {
    return new OwnedTxn(keyspace(), log().appender());
  }

  /// Tells that the committed sequence has grown. Cheap: meant for each time.
  public void committed() {
    CheckpointThread thread = checkpointThread;
    if (thread != null) {
      thread.signal();
    }
  }

  /// Waits until memory has room for a command that brings so many bytes.
  ///
  /// @param isCollection whether they may come to the heap
  /// @param end hears null if there is room, or that there will be none; on any thread, also before
  ///   this returns; must not block
  public void awaitMemory(
      long bytes, boolean isCollection, Consumer<@Nullable MemoryFullException> end) {
    evictor.await(bytes, isCollection, end);
  }

  /// Tells that memory is short: eviction does not wait for its next turn.
  public void memoryIsShort() {
    HousekeepingThread thread = housekeepingThread;
    if (thread != null) {
      thread.wake();
    }
  }

  /// Asks for a checkpoint that begins from now on.
  public CompletableFuture<CheckpointReport> checkpoint() {
    CompletableFuture<CheckpointReport> report = checkpointer().request();
    CheckpointThread thread = checkpointThread;
    if (thread != null) {
      thread.wake();
    }
    return report;
  }

  /// Makes a checkpoint of what is committed now, and waits for it. Not on an event loop.
  ///
  /// @throws IOException if it fails, or takes longer than `timeoutMs`
  public CheckpointReport checkpointNow(long timeoutMs) throws IOException {
    try {
      return checkpoint().get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new StoreException("the checkpoint takes longer than " + timeoutMs + " ms", e);
    } catch (ExecutionException e) {
      throw new StoreException("the checkpoint failed: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted while waiting for a checkpoint", e);
    }
  }

  /// Copies the checkpoint's store as it is into a directory that is not there yet, by hard links,
  /// and pins the log that belongs to it. Waits for the step of the checkpointer that runs, never
  /// for a commit. Not on an event loop.
  ///
  /// @param maxPinnedBytes the pin expires when the log has grown so far beyond the redo sequence
  /// @throws IOException if it fails; what there is of the target is the caller's to delete
  public CheckpointCopy copyCheckpoint(Path target, long maxPinnedBytes) throws IOException {
    CheckpointThread thread = checkpointThread;
    if (thread == null) {
      throw new IllegalStateException("storage is not started");
    }
    try {
      return thread
          .between(() ->
              CheckpointCopy.make(
                  target,
                  maxPinnedBytes,
                  recovery.store(),
                  checkpointer().manifest(),
                  log(),
                  committedSequence.getAsLong()))
          .get();
    } catch (ExecutionException e) {
      throw new StoreException("the checkpoint cannot be copied: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted while the checkpoint is copied", e);
    }
  }

  /// Puts digests of slots into the log, while this node may write: every copy compares itself with
  /// them ([StandbyApplier#step]). Those that are going on come first.
  ///
  /// @param firstSlot and `lastSlot`, both included
  public Verification verify(int firstSlot, int lastSlot) {
    VerificationStep steps = verification;
    HousekeepingThread thread = housekeepingThread;
    if (steps == null || thread == null) {
      throw new IllegalStateException("storage is not started");
    }
    Verification wanted = new Verification(firstSlot, lastSlot);
    steps.begin(wanted);
    thread.wake();
    return wanted;
  }

  /// Grows while any [#verify] works, also one that others wait behind.
  public long digestProgress() {
    VerificationStep steps = verification;
    return steps == null ? 0 : steps.progress();
  }

  /// Changes how memory is kept below its limit, and how expired keys are looked for.
  public void housekeeping(HousekeepingOptions changed) {
    evictor.options(changed);
    Housekeeping turn = housekeeping;
    HousekeepingThread thread = housekeepingThread;
    if (turn != null && thread != null) {
      turn.expiryEffort(changed.expiryEffort());
      thread.tickMs(changed.tickMs());
      thread.wake();
    }
  }

  /// Changes when checkpoints are made.
  public void checkpointOptions(CheckpointOptions changed) {
    checkpointer().options(changed);
  }

  /// Memory of this member's keys and values, on the heap and outside of it, and of what waits
  /// beside the log's ring.
  public long keyspaceBytes() {
    return keyspace().nativeBytes() + log().bypassedBytes() + keyspace().heapBytes();
  }

  /// All memory that storage uses, the caches of log and store included.
  public long memoryBytes() {
    return Native.allocatedBytes() + keyspace().heapBytes() + storeFigures().cacheBytes();
  }

  /// A start replays the log from here on.
  public long redoSequence() {
    return checkpointer().redoSequence();
  }

  /// The last complete one.
  public CheckpointReport lastCheckpoint() {
    return checkpointer().lastReport();
  }

  /// Not for an event loop: it may wait for RocksDB.
  public StoreFigures storeFigures() {
    return recovery.store().figures();
  }

  /// Makes a last checkpoint, if all is committed, the store has space and it takes no longer than
  /// `timeoutMs`, and closes. Without it the next start replays more log; nothing is lost.
  public void close(long timeoutMs) throws IOException {
    try {
      if (checkpointer != null) {
        FinalCheckpoint.write(this, committedSequence, timeoutMs);
      }
    } finally {
      close();
    }
  }

  /// Closes without a checkpoint. Transactions must be closed before; a second call does nothing.
  /// Waits for a change of role or a cut that is under way.
  @Override
  public void close() throws IOException {
    stopThreads(); // first: a cut may wait for a checkpoint that waits for space
    closeAll();
  }

  private synchronized void closeAll() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try (images;
        CheckpointStore _ = recovery.store();
        GroupLog _ = log()) {
      coldReader.close();
      standby.close();
      keyspace().transfers().abortBatch(); // it has a cursor
      closeUpkeep();
    }
    freeKeyspace();
  }

  private void closeUpkeep() {
    if (upkeepThreads != null) {
      upkeepThreads.close();
    }
    VerificationStep digests = verification;
    if (digests != null) {
      digests.close();
    }
  }

  /// With what a checkpoint had of it that will not be written any more.
  private void freeKeyspace() {
    Checkpointer last = checkpointer;
    if (last != null) {
      last.giveUp();
    }
    keyspace().free();
  }

  /// Gives the memory back and leaves the disk as it is, as a killed process does: for simulations.
  synchronized void abandon() throws IOException {
    isClosed = true;
    standby.close();
    closeUpkeep();
    log().abandon();
    freeKeyspace();
  }

  private void stopThreads() {
    try {
      CopyTier tier = copyTier;
      if (tier != null) {
        tier.stop();
      }
      HousekeepingThread housekeeping = housekeepingThread;
      if (housekeeping != null) {
        housekeeping.stop();
      }
      evictor.close();
      CheckpointThread checkpoint = checkpointThread;
      if (checkpoint != null) {
        checkpoint.stop();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Checkpointer checkpointer() {
    Checkpointer current = checkpointer;
    if (current == null) {
      throw new IllegalStateException("storage is not started");
    }
    return current;
  }

  boolean hurryCheckpoint() {
    Checkpointer current = checkpointer;
    if (current == null) {
      return false;
    }
    if (evictor.policy().deletes()) {
      current.hurry();
    } else {
      current.makeRoom();
    }
    CheckpointThread thread = checkpointThread;
    if (thread != null) {
      thread.wake();
    }
    return current.isWorking();
  }

  private Partitions partitions(String name) {
    ThreadFactory threads = Thread.ofPlatform().daemon().name(name, 1).factory();
    return Partitions.onThreads(options.stageThreads(), threads);
  }
}
