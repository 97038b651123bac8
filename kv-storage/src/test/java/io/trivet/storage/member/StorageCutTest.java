package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A cut of the log that goes wrong in the middle.
final class StorageCutTest {
  private static final Bytes KEY = Bytes.utf8("list");
  private static final Bytes OTHER = Bytes.utf8("another {list}");

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random.split());
  private final SimStore store = new SimStore(random.split());
  private Storage storage = recover();

  @AfterEach
  void close() throws IOException {
    storage.abandon();
  }

  /// Whoever is told that nothing has changed follows on with what is in memory.
  @Test
  void aCutWithoutItsMemoryIsNoRefusal() throws IOException {
    storage.beginEpoch(1);
    StorageSteps steps =
        SimStorage.start(storage, storage.log()::writtenSequence, () -> false).steps();
    push("stored");
    storage.log().flush();
    for (int i = 0; i < 100; i++) {
      clock.advanceMs(1000);
      steps.checkpoint();
    }
    long kept = push("kept");
    push("cut");
    storage.log().flush();
    storage.applier();
    store.model().failAt(store.model().calls(), ModelStore.Fault.FAIL);

    Throwable thrown = catchThrowable(() -> storage.truncateAfter(kept));

    assertThat(storage.log().appendedSequence()).as("end of the log").isEqualTo(kept);
    assertThat(thrown).isInstanceOf(IOException.class).isNotInstanceOf(StoreException.class);
  }

  /// What a primary has committed alone may be in its checkpoint, and is taken back when another
  /// had not got it. The process that wrote it may be gone by then.
  @Test
  void aCutBehindWhatAnEarlierProcessStoredIsRefused() throws IOException {
    storage.beginEpoch(1);
    push("old");
    push(OTHER, "old");
    StorageSteps steps =
        SimStorage.start(storage, storage.log()::writtenSequence, () -> false).steps();
    storage.log().flush();
    clock.advanceMs(20_000);
    for (int i = 0; i < 100; i++) {
      steps.checkpoint();
    }
    long kept = push("kept");
    push("stored, and not whole");
    long end = push(OTHER, "stored, and not whole");
    storage.log().flush();
    clock.advanceMs(20_000);
    for (int i = 0; i < 100 && !isStored(end); i++) {
      steps.checkpoint();
    }
    assertThat(isStored(end)).isTrue();
    storage.abandon();
    disk.crashProcess();
    store.model().crash(store.model().pending());
    storage = recover();
    storage.applier();

    assertThatThrownBy(() -> storage.truncateAfter(kept)).isInstanceOf(StoreException.class);
  }

  private boolean isStored(long version) {
    return store.model().rows().entrySet().stream()
        .filter(row -> row.getKey().at(0) == StoreKey.ENTRY)
        .map(row -> EntryRow.read(row.getValue()))
        .anyMatch(entry -> entry != null && entry.version() == version);
  }

  private long push(String element) throws IOException {
    return push(KEY, element);
  }

  private long push(Bytes key, String element) throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 1);
      txn.lock(Slot.of(key.array()));
      txn.edit(CollectionType.LIST, key).pushLast(Bytes.utf8(element));
      long end = txn.commit();
      txn.unlock();
      return end;
    }
  }

  private Storage recover() {
    try {
      return SimStorage.recover(
          disk,
          store,
          StorageOptions.defaults()
              .withCheckpoint(CheckpointOptions.defaults().withBatchBytes(60).withLockBytes(1)),
          clock,
          random.split(),
          new StorageListener() {});
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
