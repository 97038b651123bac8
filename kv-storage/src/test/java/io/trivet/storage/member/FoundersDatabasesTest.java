package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An empty member that gets a log from its beginning, whatever `databases` was where that began.
final class FoundersDatabasesTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random.split());
  private SimStore store = new SimStore(random.split());
  private Storage storage;

  @AfterEach
  void close() throws IOException {
    storage.abandon();
  }

  @Test
  void aMemberWithMoreShowsNoKeyOfAFlushedDatabaseInAnother() throws IOException {
    start(2);
    storage.beginEpoch(1);
    refill(0);

    join(4);
    storage.beginEpoch(2);
    put(3);

    assertThat(sizes()).containsExactly(1L, 0L, 0L, 1L);
  }

  @Test
  void aMemberWithFewerKeepsTheRest() throws IOException {
    start(4);
    storage.beginEpoch(1);
    put(3);

    join(2);
    checkpoint();
    restart(4);

    assertThat(sizes()).containsExactly(0L, 0L, 0L, 1L);
  }

  @Test
  void theFounderGetsWhatItsSuccessorPutsIntoADatabaseThatItLacked() throws IOException {
    start(2);
    storage.beginEpoch(1);
    join(4);
    storage.beginEpoch(2);
    put(3);

    join(2);
    checkpoint();
    restart(4);

    assertThat(sizes()).containsExactly(0L, 0L, 0L, 1L);
  }

  @Test
  void aCheckpointOfNothingSaysNothingOfDatabases() throws IOException {
    start(4);
    storage.log().openEpoch(1);
    checkpoint();

    restart(2);
    storage.beginEpoch(2);
    refill(0);
    restart(4);

    assertThat(sizes()).containsExactly(1L, 0L, 0L, 0L);
  }

  @Test
  void aCutBeforeTheFirstSpacesLeavesThemToTheNextPrimary() throws IOException {
    start(4);
    storage.log().openEpoch(1);
    long kept = storage.log().appendedSequence();
    storage.beginEpoch(2);
    put(3);
    join(2);

    storage.truncateAfter(kept);
    storage.beginEpoch(3);
    refill(0);
    join(4);

    assertThat(sizes()).containsExactly(1L, 0L, 0L, 0L);
  }

  @Test
  void aLogOfAnEarlierVersionBeginsWithTheConfiguredDatabases() throws IOException {
    start(4);
    storage.log().openEpoch(1);
    put(3);

    join(4);
    checkpoint();
    restart(6);
    storage.beginEpoch(2);
    refill(0);
    join(4);

    assertThat(sizes()).containsExactly(1L, 0L, 0L, 1L);
  }

  /// DBSIZE waits for them, and a backup is known by them.
  @Test
  void theFirstFramesOfAReignAreWrittenOnAFullDisk() throws IOException {
    disk.limitTo(1 << 16);
    start(4);
    storage.beginEpoch(1);
    long end = storage.log().appendedSequence();

    assertThat(storage.log().isDiskFull()).isTrue();
    assertThat(storage.log().writtenSequence()).isPositive().isEqualTo(end);
    restart(4);
    assertThat(storage.log().appendedSequence()).isEqualTo(end);

    disk.limitTo(1 << 30);
    storage.beginEpoch(2);
    put(3);
    restart(4);
    assertThat(sizes()).containsExactly(0L, 0L, 0L, 1L);
  }

  private List<Long> sizes() {
    return IntStream.range(0, 4).mapToObj(storage.keyspace()::size).toList();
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

  /// Goes on as a standby that has the whole log and nothing else.
  private void join(int databases) throws IOException {
    stop();
    store = new SimStore(random.split());
    start(databases);
    storage.applier();
  }

  private void restart(int databases) throws IOException {
    stop();
    start(databases);
  }

  private void stop() throws IOException {
    storage.log().flush();
    storage.abandon();
    disk.crashProcess();
    store.model().crash(store.model().pending());
  }

  private void start(int databases) throws IOException {
    StorageOptions options = SimStorage.SMALL_LOG.withDatabases(databases);
    storage =
        SimStorage.recover(disk, store, options, clock, random.split(), new StorageListener() {});
  }

  private void refill(int database) throws IOException {
    put(database);
    change(database, txn -> txn.databases().flush(database));
    put(database);
  }

  private void put(int database) throws IOException {
    change(database, txn -> txn.putString(Bytes.utf8("key"), Bytes.utf8("value")));
  }

  private void change(int database, Consumer<OwnedTxn> change) throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(database, 1);
      txn.lockAll();
      change.accept(txn);
      txn.commit();
      txn.unlock();
    }
  }
}
