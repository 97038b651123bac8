package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.replay.StartReport;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The whole storage on the real file system and the real RocksDB, with its threads.
class StorageTest {

  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(3)
          .withLog(
              LogOptions.defaults()
                  .withRingBytes(1 << 20)
                  .withSegmentBytes(1 << 20)
                  .withRetainedBytes(0))
          .withCheckpoint(CheckpointOptions.defaults().withIntervalMs(20));

  @TempDir Path directory;

  @Test
  void whatWasWrittenIsThereAfterARestart() throws IOException {
    KeyspaceModel model = new KeyspaceModel(3);
    Workload workload = new Workload(new SplittableRandom(1), 50, 40);
    try (TestNode node = start()) {
      run(node, workload, model, 500);
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
    }
    try (TestNode node = start()) {
      check(node, model);
    }
  }

  static LongStream seeds() {
    return TestSeeds.required(1).from(11).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anyRunOfCheckpointsAndRestartsKeepsEverything(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    KeyspaceModel model = new KeyspaceModel(3);
    Workload workload = new Workload(random, 60, 40);
    for (int life = 0; life < 6; life++) {
      try (TestNode node = start()) {
        check(node, model);
        for (int round = random.nextInt(4); round >= 0; round--) {
          run(node, workload, model, random.nextInt(300));
          if (random.nextBoolean()) {
            node.storage().checkpointNow(TestNode.TIMEOUT_MS);
          }
        }
        if (random.nextInt(3) == 0) {
          node.stop();
        }
      }
    }
    try (TestNode node = start()) {
      check(node, model);
    }
  }

  /// As that of a standby whose primary is being written to.
  @Test
  void aStopDoesNotWaitForACommitThatCannotCome() throws IOException {
    KeyspaceModel model = new KeyspaceModel(3);
    Workload workload = new Workload(new SplittableRandom(1), 50, 40);
    AtomicLong committed = new AtomicLong();
    try (TestNode node = TestNode.primary(directory.resolve("data"), OPTIONS, committed::get)) {
      node.storage().keyspace().limits(Workload.SMALL);
      run(node, workload, model, 50);
      long half = node.storage().log().appendedSequence();
      run(node, workload, model, 50);
      committed.set(half);
      node.storage().close(2_000);
    }
    try (TestNode node = start()) {
      check(node, model);
    }
  }

  @Test
  void replayKeepsAHashPackedUpToTheConfiguredLimit() throws IOException {
    EncodingLimits large = new EncodingLimits(1000, 64, -2, 512, 128, 64, 128, 64, 3000, 100, 4096);
    StorageOptions options =
        OPTIONS.withCheckpoint(CheckpointOptions.defaults()).withEncodingLimits(large);
    Bytes key = Bytes.utf8("hash");
    for (int life = 0; life < 2; life++) {
      try (TestNode node = TestNode.start(directory.resolve("data"), options);
          OwnedTxn txn = node.storage().transaction()) {
        txn.begin(0, node.nowMs());
        txn.lock(Slot.of(key.array()));
        HashEditor hash = txn.edit(CollectionType.HASH, key);
        for (int field = 0; life == 0 && field < 200; field++) {
          hash.put(Bytes.utf8("f" + field), key);
        }
        int size = hash.value().size();
        boolean isPacked = hash.value().isPacked();
        txn.commit();
        txn.unlock();
        node.storage().log().endBatch();
        assertThat(size).isEqualTo(200);
        assertThat(isPacked).as("life %d", life).isTrue();
      }
    }
  }

  @Test
  void aCleanStopLeavesNothingToReplay() throws IOException {
    try (TestNode node = start()) {
      run(node, new Workload(new SplittableRandom(2), 50, 40), new KeyspaceModel(3), 200);
      node.stop();
    }
    try (TestNode node = start()) {
      StartReport report = node.storage().startReport();
      assertThat(report.isFresh()).isFalse();
      assertThat(report.log().wasCleanStop()).isTrue();
      assertThat(report.log().frames()).isZero();
      assertThat(report.loadedKeys()).isZero();
    }
  }

  @Test
  void theDirtyEntriesOfAFlushedDatabaseCountNoLongerThanTheNextCheckpoint() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("one", "1");
      node.set("one", "2");
      node.set("other", "3");
      assertThat(node.recovery.keyspace().dirtyEntries()).isEqualTo(2);
      node.flush(0);
      node.checkpoint();
      node.set("one", "4");
      assertThat(node.recovery.keyspace().dirtyEntries()).isEqualTo(1);
    }
  }

  @Test
  void figuresTellWhatIsThere() throws IOException {
    try (TestNode node = start()) {
      run(node, new Workload(new SplittableRandom(2), 50, 40), new KeyspaceModel(3), 200);
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
      Storage storage = node.storage();
      assertThat(storage.keyspace().dirtyEntries()).isZero();
      assertThat(storage.redoSequence()).isEqualTo(storage.log().appendedSequence());
      assertThat(storage.lastCheckpoint().redoSequence()).isEqualTo(storage.redoSequence());
      assertThat(storage.storeFigures().fileBytes()).isPositive();
      assertThat(storage.keyspaceBytes()).isPositive();
      assertThat(storage.memoryBytes()).isGreaterThan(storage.keyspaceBytes());
    }
  }

  /// Else each of them took the data of all for its own, and they would share half of the memory,
  /// or less.
  @Test
  void aMemberCountsItsOwnMemory() throws IOException {
    try (TestNode large = start();
        TestNode other = TestNode.start(directory.resolve("other"), OPTIONS);
        TestNode.Client client = large.client()) {
      long before = other.storage().keyspaceBytes();
      client.put(Bytes.utf8("key"), Bytes.of(new byte[1 << 20]));
      assertThat(large.storage().keyspaceBytes()).isGreaterThan(1 << 20);
      assertThat(other.storage().keyspaceBytes()).isEqualTo(before);
    }
  }

  private TestNode start() throws IOException {
    TestNode node = TestNode.start(directory.resolve("data"), OPTIONS);
    node.storage().keyspace().limits(Workload.SMALL);
    return node;
  }

  private static void run(TestNode node, Workload workload, KeyspaceModel model, int steps)
      throws IOException {
    Storage storage = node.storage();
    try (OwnedTxn txn = storage.transaction()) {
      for (int i = 0; i < steps; i++) {
        workload.step(txn, model, storage.coldReader()::loadNow, node.nowMs());
        storage.log().endBatch();
        storage.committed();
      }
    }
  }

  private static void check(TestNode node, KeyspaceModel model) throws IOException {
    try (OwnedTxn txn = node.storage().transaction()) {
      new KeyspaceCheck(txn, node.storage().coldReader()::loadNow).equal(model, node.nowMs());
    }
  }
}
