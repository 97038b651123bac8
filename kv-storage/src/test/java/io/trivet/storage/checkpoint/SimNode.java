package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.LogSyncer;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.StartRooms;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.History;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.upkeep.ExpiryCycle;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// One life of a node's storage on a simulated disk and a model of the store, in one thread: a
/// workload, the log's syncer, the checkpointer and eviction in a random order.
final class SimNode {

  static final int DATABASES = 2;

  private static final int KEYS = 14;

  /// Behind the time of every key of the workload that expires soon.
  private static final long MOST_MS_TO_LIVE = 2_000_000;

  private static final LogOptions LOG =
      LogOptions.defaults()
          .withRingBytes(1 << 14)
          .withSegmentBytes(1 << 13)
          .withMaxFrameBytes(1 << 10)
          .withBypassBytes(1 << 16)
          .withRetainedBytes(0);
  private static final CheckpointOptions CHECKPOINT = new CheckpointOptions(40, 6000, 150, 48);

  private final SyncPolicy policy;
  private final ModelStore store;
  private final SettableClock clock = new SettableClock();
  private final History history;
  private final SplittableRandom random;
  private final Recovery recovery;
  private final OwnedTxn reader;
  private final Residence residence;
  private final ColdReader coldReader;
  private final PageEviction pages = new PageEviction();
  private boolean isStarved;
  private boolean hasStringInChunks;
  private int frames;
  private int coldFrames;
  private int checkpoints;
  private int loadedKeys;
  private int refused;

  /// Recovers; nothing may be changed before [#live].
  SimNode(SimDisk disk, ModelStore store, SyncPolicy policy, History history, long seed)
      throws IOException {
    this.policy = policy;
    this.store = store;
    this.history = history;
    this.random = new SplittableRandom(seed);
    this.recovery =
        Recovery.run(
            disk,
            LOG.withSyncPolicy(policy),
            store,
            DATABASES,
            EncodingLimits.defaults(),
            () -> 4711,
            clock,
            Runnable::run,
            new LogListener() {},
            StartRooms.none());
    this.reader = OwnedTxn.unlogged(recovery.keyspace());
    this.residence = new Residence(recovery.keyspace());
    this.coldReader = new ColdReader(recovery.keyspace(), store, clock, 1);
    recovery.keyspace().coldKeys(coldReader);
  }

  /// Compares what was recovered with the history, which ends here.
  void check(long promisedSequence) throws IOException {
    long end = log().appendedSequence();
    assertThat(end).as("promised sequences are there").isGreaterThanOrEqualTo(promisedSequence);
    checkStore(end);
    new KeyspaceCheck(reader, this::load).equal(history.at(end), clock.wallMs());
    history.cutAfter(end);
  }

  /// Compares again when the time of some keys has come: they go by themselves, none is missed, and
  /// no other goes with them.
  void checkExpiries() throws IOException {
    beginEpoch();
    clock.advanceMs(MOST_MS_TO_LIVE);
    long nowMs = clock.wallMs();
    KeyspaceModel left = history.now().copy();
    left.expire(nowMs);
    recovery.keyspace().room((_, _) -> true);
    try (OwnedTxn txn = new OwnedTxn(recovery.keyspace(), log().appender())) {
      ExpiryCycle cycle = new ExpiryCycle(recovery.keyspace(), txn, log(), store, coldReader);
      int expired;
      do {
        expired = cycle.stepInStore(nowMs) + cycle.stepInMemory(nowMs);
      } while (expired > 0);
    }
    for (int database = 0; database < DATABASES; database++) {
      assertThat(recovery.keyspace().size(database))
          .as("keys of db %d that have not expired", database)
          .isEqualTo(left.database(database).size());
    }
    new KeyspaceCheck(reader, this::load).equal(left, nowMs);
  }

  /// From now on it is as with the smallest `maxmemory`: before each frame the changes are
  /// checkpointed, and all that can leave memory does.
  void starve() {
    isStarved = true;
  }

  /// Works for so many steps.
  void live(int steps) throws IOException {
    recovery.keyspace().limits(Workload.SMALL);
    beginEpoch();
    LogSyncer syncer = log().newSyncer(clock.monotonicNs());
    Checkpointer checkpointer =
        new Checkpointer(
            recovery.keyspace(),
            store,
            new LogProgress(log(), this::committedSequence),
            recovery.manifest(),
            CHECKPOINT,
            clock,
            new PruningListener());
    Workload workload =
        new Workload(random, KEYS, 60)
            .withDueFields()
            .withStringEdits(700)
            .withPagedEdits()
            .mostlyPaged(isStarved);
    try (OwnedTxn txn = new OwnedTxn(recovery.keyspace(), log().appender())) {
      for (int i = 0; i < steps; i++) {
        recovery.keyspace().hasOlderPeers(i < steps / 4);
        clock.advanceMs(random.nextInt(5));
        if (isStarved && i == steps / 2) {
          renewCollections(txn, syncer, checkpointer);
        }
        step(workload, txn, syncer, checkpointer);
        checkStore(Math.min(committedSequence(), log().durableSequence()));
      }
    } finally {
      refused = workload.refused();
    }
  }

  /// What it has promised so far.
  CheckpointCrashTest.Promise promise() {
    return new CheckpointCrashTest.Promise(committedSequence(), log().durableSequence());
  }

  /// Complete checkpoints in this life.
  int checkpoints() {
    return checkpoints;
  }

  /// Transactions that did not fit into a frame, in this life.
  int refused() {
    return refused;
  }

  /// Whether this life has stored a string that was changed in place, and has paged all kinds of
  /// collections.
  boolean hasMetLargeValues() {
    return hasStringInChunks && pages.hasMetAll();
  }

  /// Keys read from the store in this life.
  int loadedKeys() {
    return loadedKeys;
  }

  /// The share of the workload's steps in this life that had to read the store.
  double coldShare() {
    return (double) coldFrames / Math.max(1, frames);
  }

  /// Pages read on demand in this life.
  long pageReads() {
    return recovery.keyspace().pageReads();
  }

  /// Gives the memory back and leaves disk and store as they are.
  void abandon() {
    reader.close();
    log().abandon();
    recovery.keyspace().free();
  }

  private void beginEpoch() throws IOException {
    int epoch = recovery.nextEpoch();
    log().openEpoch(epoch);
    recovery.keyspace().epoch(epoch);
  }

  private void step(Workload workload, OwnedTxn txn, LogSyncer syncer, Checkpointer checkpointer)
      throws IOException {
    int choice = random.nextInt(100);
    if (choice < 45) {
      if (log().hasRoom(4096)) {
        if (isStarved) {
          emptyMemory(syncer, checkpointer);
        }
        int loadedBefore = loadedKeys;
        history.appended(workload.step(txn, history.now(), this::load, clock.wallMs()));
        frames++;
        coldFrames += loadedKeys > loadedBefore ? 1 : 0;
      }
    } else if (choice < 55) {
      log().endBatch();
    } else if (choice < 68) {
      syncer.step(clock.monotonicNs());
    } else if (choice < 92) {
      for (int i = random.nextInt(8); i >= 0; i--) {
        checkpointer.step();
      }
    } else {
      residence.evictSome(random, clock.wallMs());
      pages.evict(recovery.keyspace());
    }
  }

  /// A collection that was loaded from element rows has leaves of the default size. It fits into
  /// one, and never has a cold page. Those that the workload creates from now on have small leaves.
  private void renewCollections(OwnedTxn txn, LogSyncer syncer, Checkpointer checkpointer)
      throws IOException {
    emptyMemory(syncer, checkpointer);
    history.appended(PagedEdits.removeAll(txn, history.now(), this::load, clock.wallMs()));
  }

  private void emptyMemory(LogSyncer syncer, Checkpointer checkpointer) throws IOException {
    log().flush();
    syncer.step(clock.monotonicNs());
    checkpointer.makeRoom();
    while (checkpointer.step() == Checkpointer.Step.WORKED) {}
    pages.evict(recovery.keyspace());
    while (residence.evictSome(random, clock.wallMs()) > 0) {}
  }

  /// After a checkpoint the list of expiries has each expiring entry at its time, and nothing else.
  private void checkExpiryList() {
    Set<StoreKey.Expiry> listed = new HashSet<>();
    Set<StoreKey.Expiry> expected = new HashSet<>();
    for (Map.Entry<Bytes, byte[]> each : store.rows().entrySet()) {
      byte[] row = each.getKey().array();
      StoreKey.Expiry expiry = StoreKey.readExpiry(row);
      if (expiry != null) {
        listed.add(expiry);
      } else if (row[0] == StoreKey.ENTRY) {
        EntryRow entry = EntryRow.read(each.getValue());
        if (entry != null && entry.dueMs() != 0) {
          ByteBuffer place = ByteBuffer.wrap(row, 1, Integer.BYTES + Short.BYTES);
          Bytes key = Bytes.copyOf(row, StoreKey.ENTRY_KEY_AT, row.length);
          int space = place.getInt();
          expected.add(new StoreKey.Expiry(entry.dueMs(), space, place.getShort(), key));
        }
      }
    }
    assertThat(listed).as("the list of expiries").isEqualTo(expected);
  }

  /// I9, ADR-0005: nothing is in the store that is not committed, or that a loss of power may take
  /// from the log.
  private void checkStore(long stable) {
    for (Map.Entry<Bytes, byte[]> row : store.rows().entrySet()) {
      if (row.getKey().at(0) == StoreKey.ENTRY) {
        EntryRow entry = EntryRow.read(row.getValue());
        assertThat(entry).isNotNull();
        assertThat(entry.version()).as("version in the store").isLessThanOrEqualTo(stable);
        hasStringInChunks |= entry.isInPieces() && entry.chunksVersion() != entry.version();
      }
    }
  }

  private long committedSequence() {
    return policy == SyncPolicy.ALWAYS ? log().durableSequence() : log().writtenSequence();
  }

  private void load(List<ColdKey> keys) throws IOException {
    loadedKeys += keys.size();
    coldReader.loadNow(keys);
  }

  private GroupLog log() {
    return recovery.log();
  }

  /// Prunes the log below each redo sequence.
  private final class PruningListener implements CheckpointListener {
    @Override
    public void completed(CheckpointReport report) throws IOException {
      checkpoints++;
      checkExpiryList();
      log().pruneBefore(report.redoSequence());
    }

    @Override
    public void failed(Throwable cause) {}
  }
}
