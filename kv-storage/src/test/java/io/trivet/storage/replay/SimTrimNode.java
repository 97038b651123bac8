package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointListener;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.checkpoint.LogProgress;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.History;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A storage on a simulated disk that runs a workload, drops slots, rolls frames back and restarts,
/// in one thread and in a random order. After each such event it is compared with a model.
final class SimTrimNode implements AutoCloseable {

  private static final int DATABASES = SimStart.DATABASES;
  private static final int KEYS = 30;

  private final SplittableRandom random;
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk;
  private final ModelStore store;
  private final History history = new History(DATABASES);
  private final TreeMap<Long, SlotSpan> spans = new TreeMap<>(Map.of(0L, SlotSpan.ALL));
  private final Workload workload;
  private Recovery recovery;
  private Checkpointer checkpointer;
  private ColdReader cold;
  private long committed;
  private boolean evictsOnlyPages;

  SimTrimNode(long seed) throws IOException {
    this(seed, random -> new Workload(random, KEYS, 60));
  }

  SimTrimNode(long seed, Function<SplittableRandom, Workload> workloads) throws IOException {
    random = new SplittableRandom(seed);
    disk = new SimDisk(random.split());
    store = new ModelStore(random.split());
    workload = workloads.apply(random);
    start();
  }

  /// Later recoveries use [StartRooms#evictingPages].
  void evictOnlyPagesInRecovery() {
    evictsOnlyPages = true;
  }

  ModelStore store() {
    return store;
  }

  SlotSpan kept() {
    return keyspace().droppedSlots().kept();
  }

  /// Writes, checkpoints and evicts; commits too, if `isCommitting`.
  void work(int steps, boolean isCommitting) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      for (int i = 0; i < steps; i++) {
        clock.advanceMs(random.nextInt(5));
        int choice = random.nextInt(100);
        if (choice < 55) {
          write(txn);
        } else if (choice < 65) {
          long end = log().flush();
          committed = isCommitting ? history.someEnd(committed, end, random) : committed;
        } else if (choice < 92) {
          for (int more = random.nextInt(6); more >= 0; more--) {
            checkpointer.step();
          }
        } else {
          new Residence(keyspace()).evictSome(random, clock.wallMs());
          new PageEviction().evict(keyspace());
        }
      }
    }
    log().flush();
  }

  private void write(OwnedTxn txn) throws IOException {
    try {
      history.appended(workload.step(txn, history.now(), cold::loadNow, clock.wallMs()));
    } catch (SlotDroppedException e) {
      assertThat(spans.lastEntry().getValue().contains(e.slot())).isFalse();
      assertThat(txn.commit()).as("a frame of a refused transaction").isZero();
    }
    log().flush();
  }

  /// Makes one step of a staged copy.
  void stage(StagedCopies copies) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      history.appended(copies.step(txn, history.now(), cold, clock.wallMs()));
    }
    log().flush();
  }

  /// See [StagedCopies#recovered].
  void sweep(StagedCopies copies, boolean hasAllFrames) throws IOException {
    long before = log().appendedSequence();
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      copies.recovered(txn, log(), cold, clock, hasAllFrames);
    }
    long end = log().flush();
    history.appended(end > before ? end : 0);
  }

  /// Commits everything, and makes one step of a checkpoint.
  void checkpointStep() throws IOException {
    committed = log().flush();
    checkpointer.hurry();
    checkpointer.step();
  }

  /// Whether the store lacks a transfer.
  boolean hasPendingTransfers() {
    return keyspace().transfers().hasPending();
  }

  /// Drops some slots at one end; returns the frame's sequence.
  long trim() throws IOException {
    SlotSpan before = kept();
    int count = (before.to() - before.from()) * random.nextInt(2, 6) / 10;
    SlotSpan slots =
        random.nextBoolean()
            ? new SlotSpan(before.from() + count, before.to())
            : new SlotSpan(before.from(), before.to() - count);
    long sequence;
    try (OwnedTxn txn = new OwnedTxn(keyspace(), log().appender())) {
      txn.begin(0, clock.wallMs());
      txn.lockAll();
      txn.databases().keepSlots(slots, null);
      sequence = txn.commit();
      txn.unlock();
    }
    for (int database = 0; database < DATABASES; database++) {
      history
          .now()
          .database(database)
          .keySet()
          .removeIf(key -> !slots.contains(Slot.of(key.array())));
    }
    history.appended(sequence);
    spans.put(sequence, slots);
    log().flush();
    return sequence;
  }

  /// Rolls back to some frame that the store does not precede; returns its sequence.
  long cut() throws IOException {
    long end = log().appendedSequence();
    long stored = Math.max(checkpointer.redoSequence(), checkpointer.storedSequence());
    long place = history.someEnd(Math.max(stored, recovery.storedSequence()), end, random);
    BulkLoad loads = new BulkLoad(keyspace(), store, Runnable::run, clock);
    new Truncation(keyspace(), store, log(), loads, StartRooms.none())
        .run(place, end, checkpointer.manifest(), checkpointer.giveUp());
    committed = Math.min(committed, place);
    history.cutAfter(place);
    spans.tailMap(place, false).clear();
    check();
    beginEpoch();
    return place;
  }

  /// Loses power, with any part of what the store has not flushed, and recovers.
  void restart() throws IOException {
    close();
    disk.losePower();
    store.crash(random.nextInt(store.pending() + 1));
    start();
    check();
  }

  /// Commits everything, and checkpoints until nothing is left to do.
  void settle() throws IOException {
    committed = log().flush();
    var _ = checkpointer.request();
    while (checkpointer.step() != Checkpointer.Step.UNCHANGED) {
      clock.advanceMs(10);
    }
  }

  /// Commits everything, lets time pass, and makes the steps that no interval and no size asks for.
  void idle(long ms) throws IOException {
    checkpointer.options(checkpointer.options().withIntervalMs(3_600_000).withRedoBytes(1 << 30));
    committed = log().flush();
    clock.advanceMs(ms);
    while (checkpointer.step() == Checkpointer.Step.WORKED) {}
  }

  void check() throws IOException {
    assertThat(kept()).isEqualTo(spans.lastEntry().getValue());
    try (OwnedTxn reader = OwnedTxn.unlogged(keyspace())) {
      new KeyspaceCheck(reader, cold::loadNow).equal(history.now(), clock.wallMs());
    }
    TableAudit.check(keyspace(), log().appendedSequence());
  }

  /// The kinds of the rows that the store has of dropped slots.
  Set<Character> droppedRows() {
    Set<Character> kinds = new TreeSet<>();
    for (Bytes key : store.rows().keySet()) {
      int spaceAt = key.at(0) == StoreKey.EXPIRY ? 1 + Long.BYTES : 1;
      if ("ersct".indexOf(key.at(0)) >= 0) {
        ByteBuffer place = ByteBuffer.wrap(key.array()).position(spaceAt);
        if (keyspace().droppedSlots().has(place.getInt(), place.getShort())) {
          kinds.add((char) key.at(0));
        }
      }
    }
    return kinds;
  }

  /// The tables that memory has of dropped slots, but that of the function libraries.
  long droppedTables() {
    Residence residence = new Residence(keyspace());
    return IntStream.range(0, Slot.COUNT)
        .filter(slot -> !kept().contains(slot))
        .mapToLong(
            slot -> residence.spacesIn(slot).stream().filter(id -> id != Libraries.SPACE).count())
        .sum();
  }

  @Override
  public void close() {
    checkpointer.giveUp();
    log().abandon();
    keyspace().free();
  }

  private void start() throws IOException {
    StartRoom room =
        evictsOnlyPages
            ? StartRooms.evictingPages(clock)
            : StartRooms.checkpointing(clock, store.rows().size());
    recovery = SimStart.recover(disk, store, clock, room);
    keyspace().limits(Workload.SMALL);
    committed = recovery.storedSequence();
    cold = new ColdReader(keyspace(), store, clock, 1);
    checkpointer =
        new Checkpointer(
            keyspace(),
            store,
            new LogProgress(log(), () -> committed),
            recovery.manifest(),
            SimStart.CHECKPOINT,
            clock,
            new CheckpointListener() {
              @Override
              public void completed(CheckpointReport report) throws IOException {
                log().pruneBefore(report.redoSequence());
              }

              @Override
              public void failed(Throwable cause) {}
            });
    beginEpoch();
  }

  private void beginEpoch() throws IOException {
    int epoch = recovery.nextEpoch();
    log().openEpoch(epoch);
    keyspace().epoch(epoch);
  }

  private Keyspace keyspace() {
    return recovery.keyspace();
  }

  private GroupLog log() {
    return recovery.log();
  }
}
