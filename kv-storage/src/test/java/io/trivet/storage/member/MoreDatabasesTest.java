package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Databases that are new in the configuration, beside one that was flushed: the numbers of its
/// spaces go on where those of the databases ended.
final class MoreDatabasesTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int BEFORE = 2;
  private static final int AFTER = 4;

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random.split());
  private final SimStore store = new SimStore(random.split());
  private Storage storage = recover(BEFORE);

  @AfterEach
  void close() throws IOException {
    storage.abandon();
  }

  @Test
  void aNewDatabaseHasNothingOfOneThatWasFlushed() throws IOException {
    storage.beginEpoch(1);
    put(0);
    flush(0);

    restart(AFTER);
    storage.beginEpoch(2);
    put(0);

    assertThat(storage.keyspace().size(0)).isEqualTo(1);
    assertThat(storage.keyspace().size(BEFORE)).isZero();
  }

  /// Its primary may have them first.
  @Test
  void aStandbyWithFewerDatabasesKeepsTheRest() throws IOException {
    restart(AFTER);
    storage.beginEpoch(1);
    put(AFTER - 1);
    restart(BEFORE);
    storage.applier();
    checkpoint();

    restart(AFTER);

    assertThat(storage.keyspace().size(AFTER - 1)).isEqualTo(1);
  }

  @Test
  void whatIsFlushedByAPrimaryWithFewerDatabasesDoesNotComeBack() throws IOException {
    restart(AFTER);
    storage.beginEpoch(1);
    put(AFTER - 1);
    restart(BEFORE);
    storage.beginEpoch(2);
    change(0, txn -> txn.databases().flushAll());
    restart(AFTER);

    assertThat(storage.keyspace().size(AFTER - 1)).isZero();
  }

  /// Its primary does not know of them yet.
  @Test
  void aStandbyWithMoreDatabasesLeavesThemToItsPrimary() throws IOException {
    storage.beginEpoch(1);
    put(0);
    flush(0);
    put(0);
    restart(AFTER);
    storage.applier();
    checkpoint();

    restart(AFTER);
    storage.beginEpoch(2);

    assertThat(storage.keyspace().size(0)).isEqualTo(1);
    assertThat(storage.keyspace().size(BEFORE)).isZero();
  }

  /// What was taken back had given a database another space.
  @Test
  void aCutLeavesANewDatabaseWithoutTheDataOfAnother() throws IOException {
    storage.beginEpoch(1);
    put(0);
    flush(0);
    put(0);
    checkpoint();
    restart(BEFORE);
    storage.beginEpoch(2);
    long kept = put(1);
    flush(1);
    storage.log().flush();
    restart(AFTER);
    storage.applier();

    storage.truncateAfter(kept);
    storage.beginEpoch(3);

    assertThat(storage.keyspace().databaseOf(BEFORE)).as("who has the space").isZero();
    assertThat(storage.keyspace().size(0)).isEqualTo(1);
    assertThat(storage.keyspace().size(BEFORE)).isZero();
  }

  private void checkpoint() throws IOException {
    storage.log().flush();
    StorageSteps steps =
        SimStorage.start(storage, storage.log()::writtenSequence, () -> false).steps();
    clock.advanceMs(1_000_000);
    for (int i = 0; i < 100; i++) {
      steps.checkpoint();
    }
    assertThat(storage.redoSequence()).isEqualTo(storage.log().appendedSequence());
  }

  private void restart(int databases) throws IOException {
    storage.log().flush();
    storage.abandon();
    disk.crashProcess();
    store.model().crash(store.model().pending());
    storage = recover(databases);
  }

  private long put(int database) throws IOException {
    return change(database, txn -> txn.putString(KEY, KEY));
  }

  private long flush(int database) throws IOException {
    return change(database, txn -> txn.databases().flush(database));
  }

  private long change(int database, Consumer<OwnedTxn> change) throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(database, 1);
      txn.lockAll();
      change.accept(txn);
      long end = txn.commit();
      txn.unlock();
      return end;
    }
  }

  private Storage recover(int databases) {
    try {
      return SimStorage.recover(
          disk,
          store,
          SimStorage.SMALL_LOG.withDatabases(databases),
          clock,
          random.split(),
          new StorageListener() {});
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
