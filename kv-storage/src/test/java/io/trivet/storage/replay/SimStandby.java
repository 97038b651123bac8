package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.Interlude;
import io.trivet.storage.checkpoint.CheckpointListener;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.checkpoint.LogProgress;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.log.LogReceiver;
import io.trivet.storage.log.LogSyncer;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.TierException;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.History;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One life of a standby in one thread, in a random order: a primary puts frames into the log, the
/// applier applies them, and beside it work checkpointer, eviction and readers, also while one of
/// them waits for the store.
///
/// The primary is a keyspace in memory that appends to the standby's own log, as if the link took
/// no time. Now and then another one takes its place, that does not have all frames.
public final class SimStandby {

  public static final int DATABASES = SimStart.DATABASES;

  private static final int KEYS = 14;
  private static final int STEP_BYTES = 600;

  private final SimDisk disk;
  private final ModelStore store;
  private final SettableClock clock = new SettableClock();
  private final History history;
  private final SplittableRandom random;
  private final Recovery recovery;
  private final OwnedTxn reader;
  private final Residence residence;
  private final ColdReader coldReader;
  private final BulkLoad loads;
  private final StandbyApplier applier;
  private final LogSyncer syncer;
  private final Checkpointer checkpointer;
  private final CheckpointSteps checkpointSteps;
  private final Workload workload;
  private final @Nullable SimTier tier;
  private final DeferredReplay deferredReplay;
  private Interlude<StoreException> pendingStubs = () -> {};
  private PageEviction pages = new PageEviction();
  private Primary primary;
  private ColdReader primaryReader;
  private int epoch;
  private long committed;
  private boolean isAlone;
  private int checkpoints;
  private int loadedKeys;
  private int cooledReads;
  private int digests;

  /// A node whose keyspace has everything that the log has.
  ///
  /// @param store where it finds what is not in memory
  public record Primary(Keyspace keyspace, CheckpointStore store) {

    /// One that has seen everything from the beginning.
    public static Primary first() {
      return new Primary(new Keyspace(DATABASES, 1), new ModelStore(new SplittableRandom(1)));
    }
  }

  /// Something that needs the keyspace as it is.
  private interface Work {
    void run() throws IOException;
  }

  /// Recovers.
  public SimStandby(SimDisk disk, ModelStore store, Primary primary, History history, long seed)
      throws IOException {
    this(disk, store, null, primary, history, seed);
  }

  /// The same with remote values.
  SimStandby(
      SimDisk disk,
      ModelStore store,
      @Nullable SimTier tier,
      Primary primary,
      History history,
      long seed)
      throws IOException {
    this.tier = tier;
    this.disk = disk;
    this.store = store;
    this.history = history;
    this.primary = primary;
    this.random = new SplittableRandom(seed);
    this.workload =
        new Workload(random, KEYS, 30).withDueFields().withStringEdits(700).withPagedEdits();
    if (tier != null && seed % 2 == 0) {
      workload.withTransfers();
    }
    this.recovery =
        tier == null
            ? SimStart.recover(disk, store, clock)
            : SimStart.recover(
                disk, tier.over(store, false), clock, StartRooms.checkpointing(clock, seed));
    this.deferredReplay =
        new DeferredReplay(keyspace(), recovery.store(), log(), Runnable::run, clock);
    assertThat(recovery.storedSequence())
        .as("the limit of a rollback")
        .isGreaterThanOrEqualTo(HighestVersion.read(store));
    this.epoch = recovery.nextEpoch();
    this.committed = recovery.storedSequence(); // of the rest a start knows nothing
    keyspace().limits(Workload.SMALL);
    this.reader = OwnedTxn.unlogged(keyspace());
    this.residence = new Residence(keyspace());
    this.coldReader = new ColdReader(keyspace(), recovery.store(), clock, 1);
    keyspace().coldKeys(coldReader);
    long from = log().appendedSequence();
    this.loads = new BulkLoad(keyspace(), recovery.store(), this::run, clock);
    this.applier =
        new StandbyApplier(
            keyspace(),
            log(),
            recovery.store(),
            loads,
            Thread::new,
            from,
            recovery.storedSequence(),
            options(seed),
            () -> {});
    this.syncer = log().newSyncer(clock.monotonicNs());
    this.checkpointer =
        new Checkpointer(
            keyspace(),
            recovery.store(),
            new LogProgress(
                log(), () -> committed, () -> applier.isWhole() ? applier.appliedSequence() : 0),
            recovery.manifest(),
            SimStart.CHECKPOINT,
            clock,
            new PruningListener());
    this.checkpointSteps = new CheckpointSteps(checkpointer, random);
  }

  /// In every other life, even two frames are divided among eight partitions. Those run one after
  /// another, which changes the order of frames as threads would, and in the same way each time.
  private static StandbyApplier.Options options(long seed) {
    Partitions threads = seed % 2 == 0 ? Partitions.ONE : new Partitions(8, Runnable::run);
    return new StandbyApplier.Options(STEP_BYTES, threads, 2);
  }

  public Keyspace keyspace() {
    return recovery.keyspace();
  }

  public StandbyApplier applier() {
    return applier;
  }

  /// Sets who evicts its pages, and notes which it has had.
  void pages(PageEviction eviction) {
    pages = eviction;
  }

  /// Whether the group is below peer version 3 from now on.
  void hasOlderPeers(boolean isTrue) {
    keyspace().hasOlderPeers(isTrue);
    primary.keyspace.hasOlderPeers(isTrue);
  }

  /// Complete checkpoints in this life.
  int checkpoints() {
    return checkpoints;
  }

  /// Keys that the applier had to read from the store.
  int loadedKeys() {
    return loadedKeys;
  }

  /// Keys that readers had to read from the store.
  int cooledReads() {
    return cooledReads;
  }

  /// Digests that the primary put into the log.
  int digests() {
    return digests;
  }

  /// Works for so many steps; at the end everything is written, and not all is applied.
  public void live(int steps) throws IOException {
    log().openEpoch(epoch);
    primary.keyspace.epoch(epoch++);
    primary.keyspace.limits(Workload.SMALL);
    if (tier != null) {
      primary.keyspace.allowsFormat4(true);
    }
    try (OwnedTxn writer = new OwnedTxn(primary.keyspace, log().appender());
        VerificationStep verification =
            new VerificationStep(primary.keyspace, writer, log(), primary.store, clock)) {
      primaryReader = new ColdReader(primary.keyspace, primary.store, clock, 1);
      if (tier == null) {
        store.meanwhile(() -> step(writer, verification));
      }
      for (int i = 0; i < steps; i++) {
        clock.advanceMs(random.nextInt(5));
        if (tier != null) {
          tierStep(tier);
        }
        step(writer, verification);
      }
      store.endMeanwhile();
    }
    log().flush();
  }

  /// Puts the digests of slots, both included, into the log.
  public void digest(int firstSlot, int lastSlot) throws IOException {
    try (OwnedTxn writer = new OwnedTxn(primary.keyspace, log().appender());
        VerificationStep verification =
            new VerificationStep(primary.keyspace, writer, log(), primary.store, clock)) {
      Verification wanted = new Verification(firstSlot, lastSlot);
      verification.begin(wanted);
      while (!wanted.isDone()) {
        verification.step(clock.wallMs(), () -> true);
        log().flush();
      }
    }
  }

  /// Applies everything.
  public void catchUp() throws IOException {
    while (applier.step()) {}
    assertThat(applier.appliedSequence()).isEqualTo(log().appendedSequence());
  }

  /// Another node takes the primary's place, which does not have all frames: the log is cut to what
  /// it has, and it does not have less than this node's store.
  void cut() throws IOException {
    long applied = applier.appliedSequence();
    long stored = Math.max(recovery.storedSequence(), checkpointer.storedSequence());
    long from = Math.max(stored, checkpointer.redoSequence());
    long place = history.someEnd(from, log().appendedSequence(), random);
    if (applied <= place) {
      log().truncateAfter(place);
    } else {
      new Truncation(keyspace(), recovery.store(), log(), loads, StartRooms.none())
          .run(place, applied, checkpointer.manifest(), checkpointer.giveUp());
      applier.restart(place);
    }
    history.cutAfter(place);
    committed = Math.min(committed, place);
    check();
    primary.keyspace.free();
    ModelStore otherStore = store.copy(random.split());
    Recovery other =
        SimStart.recover(
            disk.copy(random.split()),
            tier == null ? otherStore : tier.over(otherStore, true),
            clock);
    other.log().abandon();
    primary = new Primary(other.keyspace(), other.store());
  }

  /// Who is primary by now.
  Primary primary() {
    return primary;
  }

  /// Turns the data into an image of itself, the log of which has yet to come ([#receive]).
  ///
  /// @return a node that has the log
  static Recovery image(SimDisk disk, ModelStore store, SplittableRandom random)
      throws IOException {
    Recovery source =
        SimStart.recover(
            disk.copy(random.split()), store.copy(random.split()), new SettableClock());
    new LogBeginning(source.manifest().redoSequence(), source.storedSequence())
        .replaceLog(disk, source.log().epochs());
    return source;
  }

  /// Receives a part of another node's log, applies it, and works.
  ///
  /// @return whether there is more
  boolean receive(GroupLog source) throws IOException {
    int bytes;
    try (LogReader reader = source.reader(log().appendedSequence(), STEP_BYTES);
        LogReceiver receiver = log().receiver()) {
      bytes = reader.read(Long.MAX_VALUE);
      for (int at = 0; at < bytes; ) {
        long frame = reader.address() + at;
        if (FrameDescriptor.epoch(frame) > log().lastEpoch()) {
          receiver.beginEpoch(FrameDescriptor.epoch(frame));
        }
        receiver.append(frame, FrameDescriptor.length(frame));
        at += FrameDescriptor.length(frame);
      }
    }
    log().flush();
    committed = log().writtenSequence();
    for (int i = random.nextInt(8); i >= 0; i--) {
      applier.step();
      checkpointSteps.some();
      residence.evictSome(random, clock.wallMs());
      pages.evict(keyspace());
    }
    if (applier.isWhole()) {
      check();
    }
    return bytes > 0;
  }

  /// Compares everything with what the applied frames make.
  void check() throws IOException {
    if (lacksRemoteValues()) {
      return;
    }
    KeyspaceModel expected = history.at(applier.appliedSequence());
    new KeyspaceCheck(reader, this::load).equal(expected, clock.wallMs());
    TableAudit.check(keyspace(), applier.appliedSequence(), checkpointSteps.isWaiting());
  }

  /// Gives the memory back and leaves disk and store as they are.
  public void abandon() throws IOException {
    applier.close();
    reader.close();
    log().abandon();
    keyspace().free();
  }

  private void step(OwnedTxn writer, VerificationStep verification) throws IOException {
    int choice = random.nextInt(100);
    if (choice < 40) {
      if (log().hasRoom(4096)) {
        history.appended(
            workload.step(writer, history.now(), primaryReader::loadNow, clock.wallMs()));
      }
    } else if (choice < 50) {
      log().endBatch();
    } else if (choice < 54) {
      committed = history.someEnd(committed, log().writtenSequence(), random);
    } else if (choice < 58) {
      syncer.step(clock.monotonicNs());
    } else if (choice < 66) {
      alone(applier::step);
    } else if (choice < 84) {
      checkpointSteps.some();
    } else if (choice < 94) {
      residence.evictSome(random, clock.wallMs());
      pages.evict(keyspace());
    } else if (choice < 96) {
      if (tier == null) {
        digest(verification);
      }
    } else if (choice < 99) {
      alone(this::readSomeKey);
    } else {
      alone(this::check);
    }
  }

  /// Applies or compares, unless somebody waits who does: the state would change under who
  /// compares.
  private void alone(Work work) throws IOException {
    if (!isAlone) {
      isAlone = true;
      work.run();
      isAlone = false;
    }
  }

  private void digest(VerificationStep verification) {
    int slot = Slot.of(someKey().array());
    Verification one = new Verification(slot, slot);
    verification.begin(one);
    verification.step(clock.wallMs(), () -> true);
    digests += one.isDone() ? 1 : 0;
  }

  /// A key may be unavailable, but never out of date.
  private void readSomeKey() throws IOException {
    try {
      read(random.nextInt(DATABASES), someKey());
    } catch (TierException _) {
      assertThat(lacksRemoteValues()).as("a reason for TIERDOWN").isTrue();
    }
  }

  private boolean lacksRemoteValues() {
    return tier != null && (tier.isDown() || !keyspace().deferred().isEmpty());
  }

  private void tierStep(SimTier remote) throws IOException {
    remote.noteDeferred(keyspace().deferred().names().size());
    residence.evictSome(random, clock.wallMs());
    int choice = random.nextInt(200);
    if (choice < 10) {
      pendingStubs.run();
      pendingStubs = remote.upload(store, ((TieredStore) recovery.store()).rows(), random);
    } else if (choice < 12) {
      remote.setDown(!remote.isDown());
    } else if (choice < 18) {
      deferredReplay.run(
          checkpointer::redoSequence,
          Math.min(committed, log().durableSequence()),
          () -> random.nextInt(400) > 0);
    } else if (choice < 21) {
      committed = log().flush();
      catchUp();
      checkpointer.makeRoom();
      for (int i = 0; i < 200 && checkpointer.step() == Checkpointer.Step.WORKED; i++) {}
    } else if (choice < 40) {
      readSomeKey();
    }
  }

  /// Once the object store answers, one pass must bring every key up to date.
  void endOutage() throws IOException {
    tier.setDown(false);
    deferredReplay.run(checkpointer::redoSequence, 0, () -> true);
    assertThat(keyspace().deferred().names()).isEmpty();
    check();
  }

  private Bytes someKey() {
    int number = random.nextInt(KEYS + PagedEdits.KEYS.size());
    return number < KEYS ? Workload.key(number) : PagedEdits.KEYS.get(number - KEYS);
  }

  private void read(int database, Bytes key) throws IOException {
    KeyspaceModel expected = history.at(applier.appliedSequence());
    assertThat(new KeyspaceCheck(reader, this::load).read(database, key, clock.wallMs()))
        .as("%s of db %d, slot %d", key, database, Slot.of(key.array()))
        .isEqualTo(expected.get(database, key));
  }

  private void load(List<ColdKey> keys) throws IOException {
    cooledReads += keys.size();
    coldReader.loadNow(keys);
  }

  private void run(Runnable load) {
    loadedKeys++;
    load.run();
  }

  private GroupLog log() {
    return recovery.log();
  }

  /// Prunes the log below each redo sequence.
  private final class PruningListener implements CheckpointListener {
    @Override
    public void completed(CheckpointReport report) throws IOException {
      checkpoints++;
      log().pruneBefore(report.redoSequence());
    }

    @Override
    public void failed(Throwable cause) {}
  }
}
