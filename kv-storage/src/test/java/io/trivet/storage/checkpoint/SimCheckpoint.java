package io.trivet.storage.checkpoint;

import io.trivet.storage.Interlude;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.StartRooms;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A keyspace, its log and its checkpoint on simulated ground; the test makes every step and
/// decides what is committed.
public final class SimCheckpoint implements AutoCloseable {

  public static final CheckpointOptions OPTIONS =
      CheckpointOptions.defaults().withIntervalMs(1000).withRedoBytes(1 << 20);

  private static final int SEGMENT_HEADER_BYTES = 4096;
  private static final LogOptions LOG =
      LogOptions.defaults().withRingBytes(1 << 20).withSegmentBytes(1 << 20);

  public final SettableClock clock;
  public final ModelStore store;
  public final List<CheckpointReport> completed = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  public final Recovery recovery;
  public final Checkpointer checkpointer;
  public final ColdReader coldReader;
  public final Residence residence;
  private final SimDisk disk;
  private final CheckpointOptions options;
  private final OwnedTxn txn;
  private long committed;
  private Interlude<IOException> afterNextLook = () -> {};

  public SimCheckpoint() throws IOException {
    this(OPTIONS);
  }

  public SimCheckpoint(CheckpointOptions options) throws IOException {
    this(
        new SimDisk(new SplittableRandom(2)),
        new ModelStore(new SplittableRandom(1)),
        new SettableClock(),
        options,
        LOG);
  }

  private SimCheckpoint(
      SimDisk disk,
      ModelStore store,
      SettableClock clock,
      CheckpointOptions options,
      LogOptions logOptions)
      throws IOException {
    this.disk = disk;
    this.store = store;
    this.clock = clock;
    this.options = options;
    recovery =
        Recovery.run(
            disk,
            logOptions,
            store,
            2,
            EncodingLimits.defaults(),
            () -> 99,
            clock,
            Runnable::run,
            new LogListener() {},
            StartRooms.none());
    int epoch = recovery.nextEpoch();
    log().openEpoch(epoch);
    recovery.keyspace().epoch(epoch);
    coldReader = new ColdReader(recovery.keyspace(), store, clock, 8);
    recovery.keyspace().coldKeys(coldReader);
    residence = new Residence(recovery.keyspace());
    txn = new OwnedTxn(recovery.keyspace(), log().appender());
    checkpointer =
        new Checkpointer(
            recovery.keyspace(),
            store,
            new LogProgress(log(), this::lookAtCommitted),
            recovery.manifest(),
            options,
            clock,
            new CheckpointListener() {
              @Override
              public void completed(CheckpointReport report) {
                completed.add(report);
              }

              @Override
              public void failed(Throwable cause) {
                failures.add(cause);
              }
            });
  }

  /// Kills the process and starts the next; of the batches since the last flush `kept` are left.
  public SimCheckpoint restart(int kept) throws IOException {
    kill(kept);
    return start(false);
  }

  /// The process ends; of the batches since the last flush `kept` are left.
  public void kill(int kept) {
    close();
    disk.crashProcess();
    store.crash(kept);
  }

  /// Starts the next process, after [#kill].
  ///
  /// @param isForced whether it may cut the log
  public SimCheckpoint start(boolean isForced) throws IOException {
    return new SimCheckpoint(disk, store, clock, options, LOG.withForceTruncate(isForced));
  }

  /// Damages the frame that begins at a sequence, in the log's first segment.
  public void damageFrame(long sequence) {
    disk.rot("00000000000000000000.wal", SEGMENT_HEADER_BYTES + sequence, 1);
  }

  public GroupLog log() {
    return recovery.log();
  }

  /// Has something happen right after the checkpointer has next looked at what is committed.
  void afterNextLook(Interlude<IOException> event) {
    afterNextLook = event;
  }

  private long lookAtCommitted() {
    long seen = committed;
    Interlude<IOException> event = afterNextLook;
    afterNextLook = () -> {};
    try {
      event.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return seen;
  }

  /// Everything appended so far is committed.
  public void commit() throws IOException {
    log().flush();
    committed = log().appendedSequence();
  }

  public long committed() {
    return committed;
  }

  /// Changes the keyspace in a transaction of its own; returns the sequence.
  public long change(String key, Consumer<OwnedTxn> work) throws IOException {
    return change(0, key, work);
  }

  public long change(int database, String key, Consumer<OwnedTxn> work) throws IOException {
    begin(database, Bytes.utf8(key));
    return end(work);
  }

  /// Works on two keys as a transaction of a client does: where it misses something, all is taken
  /// back, and it begins anew when that has been read. Returns how often.
  public int attempt(Bytes one, Bytes other, Consumer<OwnedTxn> work, boolean isLasting)
      throws IOException {
    for (int misses = 0; ; misses++) {
      txn.begin(0, clock.wallMs());
      if (isLasting) {
        txn.lasting();
      }
      txn.lock(new int[] {Slot.of(one.array()), Slot.of(other.array())}, 2);
      txn.keepUndo();
      List<ColdKey> missed;
      try {
        work.accept(txn);
        return misses;
      } catch (ColdMissException e) {
        txn.takeBack();
        missed = e.keys();
      } finally {
        txn.commit();
        txn.unlock();
      }
      coldReader.loadNow(missed);
    }
  }

  /// The same for the function libraries.
  public void changeLibraries(Consumer<Libraries> work) throws IOException {
    begin(0, Libraries.SLOT, () -> txn.libraries().stamp());
    end(t -> work.accept(t.libraries()));
  }

  private long end(Consumer<OwnedTxn> work) {
    try {
      work.accept(txn);
      return txn.commit();
    } finally {
      txn.unlock();
    }
  }

  /// Changes the keyspace in a transaction that turns out too large for a frame.
  public void refuse(String key, Consumer<OwnedTxn> work) throws IOException {
    change(
        key,
        t -> {
          t.keepUndo();
          work.accept(t);
          t.breakOff(new FrameTooLargeException(1, 1));
        });
  }

  public void set(String key, String value) throws IOException {
    change(key, t -> t.putString(Bytes.utf8(key), Bytes.utf8(value)));
  }

  public void remove(String key) throws IOException {
    change(key, t -> t.remove(Bytes.utf8(key)));
  }

  public @Nullable String get(String key) throws IOException {
    Bytes[] value = new Bytes[1];
    change(key, t -> value[0] = t.string(Bytes.utf8(key)));
    return value[0] == null ? null : value[0].toString();
  }

  public long flush(int database) {
    return flush(database, () -> {});
  }

  /// Flushes a database in a transaction that turns out too large for a frame.
  void refuseFlush(int database) {
    flush(database, () -> txn.breakOff(new FrameTooLargeException(1, 1)));
  }

  private long flush(int database, Runnable beforeCommit) {
    txn.begin(database, clock.wallMs());
    txn.lockAll();
    txn.keepUndo();
    try {
      txn.databases().flush(database);
      beforeCommit.run();
      return txn.commit();
    } finally {
      txn.unlock();
    }
  }

  /// Its transaction, which holds nothing between the calls of this class.
  public OwnedTxn txn() {
    return txn;
  }

  /// Commits everything and runs a whole checkpoint.
  public void checkpoint() throws IOException {
    commit();
    checkpointer.hurry();
    steps();
  }

  /// Steps until there is nothing to do, or nothing that can be done.
  Checkpointer.Step steps() throws IOException {
    Checkpointer.Step step = checkpointer.step();
    while (step == Checkpointer.Step.WORKED) {
      step = checkpointer.step();
    }
    return step;
  }

  /// Lets everything clean leave memory.
  public void evictAll() {
    SplittableRandom random = new SplittableRandom(3);
    while (residence.evictSome(random, clock.wallMs()) > 0) {}
  }

  /// Rows of a kind in the store.
  public long rows(byte kind) {
    return store.rows().keySet().stream().filter(row -> row.at(0) == kind).count();
  }

  @Override
  public void close() {
    txn.close();
    log().abandon();
    recovery.keyspace().free();
  }

  private void begin(int database, Bytes key) throws IOException {
    begin(database, Slot.of(key.array()), () -> txn.requireResident(key));
  }

  private void begin(int database, int slot, Runnable look) throws IOException {
    while (true) {
      txn.begin(database, clock.wallMs());
      txn.lock(slot);
      List<ColdKey> missed;
      try {
        look.run();
        return;
      } catch (ColdMissException e) {
        missed = e.keys();
      }
      txn.commit();
      txn.unlock();
      coldReader.loadNow(missed);
    }
  }
}
