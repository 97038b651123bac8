package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.replay.FrameApplier;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.ReadOnlyException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A standby may know the number of a space before a database gets it: a checkpoint must not take
/// it for one that was left. The primary is a keyspace in memory that appends to the same log.
final class ComingSpaceTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final StorageOptions OPTIONS = SimStorage.SMALL_LOG.withDatabases(2);

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random.split());
  private final SimStore store = new SimStore(random.split());
  private final Keyspace primary = new Keyspace(2, 1);
  private Storage storage;
  private SimStorage standby;

  /// Database 1 has a cold key, database 0 one that waits for a checkpoint.
  @BeforeEach
  void follow() throws IOException {
    storage = SimStorage.recover(disk, store, OPTIONS, clock, random, new StorageListener() {});
    standby = SimStorage.start(storage, storage.log()::writtenSequence, () -> false);
    storage.log().openEpoch(1);
    storage.applier();
    change(txn -> add(txn, 1, "first"));
    storage.applier().step();
    beginCheckpoint();
    endCheckpoint();
    standby.evictSome(random, clock.wallMs());
    change(txn -> add(txn, 0, "first"));
    storage.applier().step();
  }

  @AfterEach
  void close() throws IOException {
    storage.abandon();
    primary.free();
  }

  @Test
  void aCheckpointBeginsWhileAFrameWithAFlushWaitsForAColdKey() throws IOException {
    long start = storage.log().appendedSequence();
    change(txn -> {
      txn.databases().flush(0);
      add(txn, 0, "second");
      add(txn, 1, "second");
    });
    try (LogReader reader = storage.log().reader(start, 1024);
        FrameApplier attempt = new FrameApplier(storage.keyspace())) {
      int bytes = reader.read(Long.MAX_VALUE) - FrameDescriptor.HEADER_BYTES;
      long payload = reader.address() + FrameDescriptor.HEADER_BYTES;
      assertThatThrownBy(() -> attempt.apply(reader.position(), 1, payload, bytes))
          .isInstanceOf(ColdMissException.class);
    }

    assertThatTheKeyOutlivesACheckpoint();
  }

  @Test
  void aFlushThatWasRefusedHereIsRepeatedAtTheNextPrimary() throws IOException {
    try (OwnedTxn late = storage.transaction()) {
      late.begin(0, 1);
      late.readOnly();
      late.lockAll();
      assertThatThrownBy(() -> late.databases().flush(0)).isInstanceOf(ReadOnlyException.class);
      late.commit();
      late.unlock();
    }
    change(txn -> txn.databases().flush(0));
    change(txn -> add(txn, 0, "second"));

    assertThatTheKeyOutlivesACheckpoint();
  }

  private void assertThatTheKeyOutlivesACheckpoint() throws IOException {
    beginCheckpoint();
    storage.applier().step();
    assertThat(storage.keyspace().size(0)).as("keys when applied").isEqualTo(1);
    endCheckpoint();
    assertThat(storage.keyspace().size(0)).as("keys after the checkpoint").isEqualTo(1);
  }

  private void beginCheckpoint() throws IOException {
    clock.advanceMs(1_000_000);
    assertThat(standby.steps().checkpoint()).isTrue();
  }

  private void endCheckpoint() throws IOException {
    for (int steps = 0; standby.steps().checkpoint(); steps++) {
      assertThat(steps).isLessThan(100);
    }
  }

  private void change(Consumer<OwnedTxn> change) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(primary, storage.log().appender())) {
      txn.begin(0, 1);
      txn.lockAll();
      change.accept(txn);
      txn.commit();
      txn.unlock();
    }
    storage.log().flush();
  }

  private static void add(OwnedTxn txn, int database, String field) {
    txn.useDatabase(database);
    txn.edit(CollectionType.HASH, KEY).put(Bytes.utf8(field), KEY);
  }
}
