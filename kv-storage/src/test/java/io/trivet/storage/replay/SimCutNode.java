package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointListener;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.checkpoint.CheckpointSource;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.checkpoint.LogProgress;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogSyncer;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.History;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StringEdits;
import io.trivet.storage.txn.Workload;
import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;

/// One life of a node whose log is cut from time to time, in one thread: a workload, checkpointer,
/// syncer and eviction in a random order, also while one of them waits for the store, and in
/// between the frames behind some place are taken back.
final class SimCutNode {

  static final int DATABASES = SimStart.DATABASES;

  private static final int KEYS = 14;

  private final SimDisk disk;
  private final ModelStore store;
  private final SettableClock clock = new SettableClock();
  private final History history;
  private final SplittableRandom random;
  private final Recovery recovery;
  private final Residence residence;
  private final ColdReader coldReader;
  private final Checkpointer checkpointer;
  private final CheckpointSteps checkpointSteps;
  private final Workload workload;
  private final PageEviction pages;
  private long committed;
  private int givenUp;
  private int cutColdStrings;
  private int loadedPieces;

  SimCutNode(SimDisk disk, ModelStore store, History history, PageEviction pages, long seed)
      throws IOException {
    this.pages = pages;
    this.disk = disk;
    this.store = store;
    this.history = history;
    this.random = new SplittableRandom(seed);
    this.recovery = SimStart.recover(disk, store, clock, StartRooms.checkpointing(clock, seed));
    this.committed = recovery.storedSequence(); // of the rest a start knows nothing
    this.residence = new Residence(keyspace());
    this.coldReader = new ColdReader(keyspace(), store, clock, 1);
    this.workload =
        new Workload(random, KEYS, 30).withDueFields().withStringEdits(700).withPagedEdits();
    this.checkpointer =
        new Checkpointer(
            keyspace(),
            store,
            new LogProgress(log(), () -> committed),
            recovery.manifest(),
            SimStart.CHECKPOINT,
            clock,
            new PruningListener());
    this.checkpointSteps = new CheckpointSteps(checkpointer, random);
  }

  /// Whether the group is below peer version 3 from now on.
  void hasOlderPeers(boolean isTrue) {
    keyspace().hasOlderPeers(isTrue);
    keyspace().allowsFormat4(!isTrue);
  }

  /// Cuts in which a checkpoint was given up that had a batch to write.
  int givenUp() {
    return givenUp;
  }

  /// Groups of keys that were read again.
  int loadedPieces() {
    return loadedPieces;
  }

  /// Works for so many steps in an epoch of its own.
  void live(int steps) throws IOException {
    keyspace().limits(Workload.SMALL);
    int epoch = log().lastEpoch() + 1;
    log().openEpoch(epoch);
    keyspace().epoch(epoch);
    LogSyncer syncer = log().newSyncer(clock.monotonicNs());
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      store.meanwhile(() -> step(txn, syncer));
      for (int i = 0; i < steps; i++) {
        clock.advanceMs(random.nextInt(5));
        step(txn, syncer);
      }
      store.endMeanwhile();
    }
    log().flush();
  }

  /// After [#live]: moves everything to disk, and edits the large strings there, twice. Checkpoints
  /// store some of that.
  void editColdStrings() throws IOException {
    StringEdits edits = new StringEdits(random, 700, true);
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      for (int round = 0; round < 2; round++) {
        committed = log().flush();
        checkpointer.hurry();
        while (checkpointer.step() == Checkpointer.Step.WORKED) {}
        while (residence.evictSome(random, clock.wallMs()) > 0) {}
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
          history.appended(edits.step(txn, history.now(), coldReader::loadNow, clock.wallMs()));
          committed = history.someEnd(committed, log().flush(), random);
          clock.advanceMs(random.nextInt(20));
          checkpointSteps.some();
        }
      }
    }
  }

  /// Strings that had only their metadata in memory when a change of them was cut.
  int cutColdStrings() {
    return cutColdStrings;
  }

  private void countColdStrings(long place) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      for (SlotTable table : keyspace().tables(slot)) {
        for (int cell = 0; cell < table.cellCount(); cell++) {
          long record = table.record(cell);
          if (record != 0 && ColdString.is(record) && RecordDescriptor.version(record) > place) {
            cutColdStrings++;
          }
        }
      }
    }
  }

  /// Takes back what is behind some committed place, and compares: with the model, with what the
  /// counters say, and with a start over the same log and store.
  void cut() throws IOException {
    long end = log().appendedSequence();
    long place = history.someEnd(storedSequence(), end, random);
    if (place == end) {
      return;
    }
    countColdStrings(place);
    Set<Integer> unwritten = checkpointer.giveUp();
    givenUp += unwritten.isEmpty() ? 0 : 1;
    BulkLoad loads = new BulkLoad(keyspace(), store, this::run, clock);
    String kept =
        new Truncation(keyspace(), store, log(), loads, StartRooms.none())
            .run(place, end, checkpointer.manifest(), unwritten);
    assertThat(kept).as("file of the cut frames").isNotNull();
    history.cutAfter(place);
    committed = Math.min(committed, place);
    TableAudit.check(keyspace(), place);
    checkStart(place);
    check();
  }

  /// Compares everything with the model.
  void check() throws IOException {
    check(recovery, coldReader);
  }

  /// Gives the memory back and leaves disk and store as they are.
  void abandon() {
    log().abandon();
    keyspace().free();
  }

  /// Nothing behind that is in the store: what was committed there may be taken back all the same,
  /// if this node had committed it alone.
  private long storedSequence() {
    return Math.max(
        recovery.storedSequence(),
        Math.max(checkpointer.redoSequence(), checkpointer.storedSequence()));
  }

  private void checkStart(long place) throws IOException {
    ModelStore sameStore = store.copy(random.split());
    SettableClock otherClock = new SettableClock();
    Recovery start =
        SimStart.recover(
            disk.copy(random.split()),
            sameStore,
            otherClock,
            StartRooms.checkpointing(otherClock, place));
    assertThat(start.log().appendedSequence()).isEqualTo(place);
    assertThat(new CheckpointSource(keyspace()).databases().spaces())
        .isEqualTo(new CheckpointSource(start.keyspace()).databases().spaces());
    for (int database = 0; database < DATABASES; database++) {
      assertThat(keyspace().size(database))
          .as("size of db %d", database)
          .isEqualTo(start.keyspace().size(database));
    }
    check(start, new ColdReader(start.keyspace(), sameStore, clock, 1));
    start.log().abandon();
    start.keyspace().free();
  }

  private void check(Recovery node, ColdReader cold) throws IOException {
    try (OwnedTxn reader = OwnedTxn.unlogged(node.keyspace())) {
      new KeyspaceCheck(reader, cold::loadNow)
          .equal(history.at(node.log().appendedSequence()), clock.wallMs());
    }
    TableAudit.check(node.keyspace(), node.log().appendedSequence());
  }

  private void step(OwnedTxn txn, LogSyncer syncer) throws IOException {
    int choice = random.nextInt(100);
    if (choice < 45) {
      if (log().hasRoom(4096)) {
        history.appended(workload.step(txn, history.now(), coldReader::loadNow, clock.wallMs()));
      }
    } else if (choice < 55) {
      log().endBatch();
    } else if (choice < 65) {
      syncer.step(clock.monotonicNs());
    } else if (choice < 69) {
      committed = history.someEnd(committed, log().writtenSequence(), random);
    } else if (choice < 92) {
      checkpointSteps.some();
    } else {
      residence.evictSome(random, clock.wallMs());
      pages.evict(keyspace());
    }
  }

  private void run(Runnable piece) {
    loadedPieces++;
    piece.run();
  }

  private Keyspace keyspace() {
    return recovery.keyspace();
  }

  private GroupLog log() {
    return recovery.log();
  }

  /// Prunes the log below each redo sequence.
  private final class PruningListener implements CheckpointListener {
    @Override
    public void completed(CheckpointReport report) throws IOException {
      log().pruneBefore(report.redoSequence());
    }

    @Override
    public void failed(Throwable cause) {}
  }
}
