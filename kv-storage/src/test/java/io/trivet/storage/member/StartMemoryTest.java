package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// More data than memory, with small changes all over it, and a kill: the next start meets each of
/// them in the log, and needs no more memory for that than the process before.
final class StartMemoryTest {
  private static final int HASHES = 40;
  private static final int FIELDS = 600;

  /// About three of the hashes.
  private static final long MOST_BYTES = 250_000;

  /// So that a checkpoint takes as long as on a slow disk.
  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(1)
          .withMaxMemoryBytes(MOST_BYTES)
          .withCheckpoint(
              CheckpointOptions.defaults().withIntervalMs(3_600_000).withBatchBytes(64));

  @TempDir Path directory;

  private final SettableClock clock = new SettableClock();
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void aStartKeepsToItsMemory() throws IOException {
    List<Bytes> keys =
        IntStream.range(0, HASHES)
            .mapToObj(i -> Bytes.utf8("hash" + i))
            .sorted(Comparator.comparingInt(key -> Slot.of(key.array())))
            .toList();
    try (TestNode node = TestNode.start(directory, StorageOptions.defaults().withDatabases(1));
        OwnedTxn txn = node.storage().transaction()) {
      for (Bytes key : keys) {
        change(node.storage(), txn, key, StartMemoryTest::fill);
      }
      node.stop();
    }
    changeAll(keys);
    try (TestNode node = TestNode.start(directory, OPTIONS);
        OwnedTxn txn = node.storage().transaction()) {
      assertThat(node.storage().keyspaceBytes()).isLessThan(2 * MOST_BYTES);
      for (Bytes key : keys) {
        change(
            node.storage(),
            txn,
            key,
            hash -> assertThat(hash.value().get(Bytes.utf8("0"))).isEqualTo(Bytes.utf8("changed")));
      }
    }
  }

  /// As on a standby that has received much more than it has applied.
  @ParameterizedTest
  @ValueSource(strings = {"strings", "bitmaps", "hash"})
  void aStartCheckpointsALogThatExceedsItsMemory(String kind) throws IOException {
    int count = 150;
    Bytes value = Bytes.of(new byte[200_000]);
    try (Storage storage =
            Storage.open(
                directory,
                StorageOptions.defaults().withDatabases(1),
                clock,
                random,
                new StorageListener() {});
        OwnedTxn txn = storage.transaction()) {
      storage.beginEpoch(storage.nextEpoch());
      for (int i = 0; i < count; i++) {
        Bytes key = Bytes.utf8("{a}" + i);
        txn.begin(0, clock.wallMs());
        txn.lock(Slot.of(key.array()));
        switch (kind) {
          case "strings" -> txn.putString(key, value);
          case "bitmaps" -> txn.putRange(key, value.length(), key);
          default -> txn.edit(CollectionType.HASH, Bytes.utf8("a")).put(key, value);
        }
        txn.commit();
        txn.unlock();
        storage.log().endBatch();
        if (i == 1) {
          long end = storage.log().flush();
          StorageSteps steps = storage.startStepped(() -> end, () -> true);
          var _ = storage.checkpoint();
          while (steps.checkpoint()) {}
        }
      }
      storage.log().flush();
    }
    StorageOptions small = OPTIONS.withCheckpoint(CheckpointOptions.defaults());
    try (Storage storage = Storage.open(directory, small, clock, random, new StorageListener() {});
        OwnedTxn txn = storage.transaction()) {
      assertThat(storage.keyspaceBytes()).isLessThan(count * (long) value.length() / 2);
      if (kind.equals("hash")) {
        storage.beginEpoch(storage.nextEpoch());
        storage.evictor().maxBytes(0);
        change(
            storage,
            txn,
            Bytes.utf8("a"),
            hash -> assertThat(hash.value().size()).isEqualTo(count));
      } else {
        assertThat(storage.keyspace().size(0)).isEqualTo(count);
      }
    }
  }

  /// Changes each while one checkpoint is under way; what that has written leaves memory.
  private void changeAll(List<Bytes> keys) throws IOException {
    try (Storage storage =
            Storage.open(directory, OPTIONS, clock, random, new StorageListener() {});
        OwnedTxn txn = storage.transaction()) {
      storage.beginEpoch(storage.nextEpoch());
      StorageSteps steps =
          SimStorage.start(storage, () -> storage.log().writtenSequence(), () -> true).steps();
      for (Bytes key : keys) {
        change(storage, txn, key, hash -> hash.put(Bytes.utf8("0"), Bytes.utf8("changed")));
        storage.log().flush();
        if (key.equals(keys.getFirst())) {
          var _ = storage.checkpoint();
        }
        while (storage.keyspaceBytes() > MOST_BYTES) {
          clock.advanceMs(10); // what was just used stays
          steps.keepHouse();
          steps.checkpoint();
        }
      }
      assertThat(storage.redoSequence()).as("still under way").isLessThan(txn.observedSequence());
    }
  }

  private static void fill(HashEditor hash) {
    for (int i = 0; i < FIELDS; i++) {
      hash.put(Bytes.utf8("" + i), Bytes.of(new byte[100]));
    }
  }

  private void change(Storage storage, OwnedTxn txn, Bytes key, Consumer<HashEditor> work)
      throws IOException {
    List<ColdKey> missing;
    do {
      missing = List.of();
      txn.begin(0, clock.wallMs());
      txn.lock(Slot.of(key.array()));
      try {
        txn.requireResident(key);
        work.accept(txn.edit(CollectionType.HASH, key));
      } catch (ColdMissException e) {
        missing = e.keys();
      }
      txn.commit();
      txn.unlock();
      if (!missing.isEmpty()) {
        storage.coldReader().loadNow(missing);
      }
    } while (!missing.isEmpty());
    storage.log().endBatch();
    storage.committed();
  }
}
