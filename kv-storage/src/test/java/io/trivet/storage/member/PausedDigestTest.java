package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.digest.Verification;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The digest of a large collection on a primary whose lease lapses.
final class PausedDigestTest {
  private static final Bytes KEY = Bytes.utf8("list");
  private static final int SLOT = Slot.of(KEY.array());
  private static final int LIST_KB = 500;

  private final SplittableRandom random = new SplittableRandom(1);
  private Storage storage;
  private StorageSteps steps;
  private Verification verification;
  private long emptySequence;

  /// The lease holds until the digests have made this much progress.
  private long leaseEnd;

  @BeforeEach
  void pauseADigest() throws IOException {
    storage =
        SimStorage.recover(
            new SimDisk(random.split()),
            new SimStore(random.split()),
            SimStorage.SMALL_LOG,
            new SettableClock(),
            random.split(),
            new StorageListener() {});
    storage.beginEpoch(1);
    steps = SimStorage.start(storage, () -> 0, () -> storage.digestProgress() < leaseEnd).steps();
    emptySequence = storage.log().appendedSequence();
    change(txn -> {
      for (int i = 0; i < LIST_KB; i++) {
        txn.edit(CollectionType.LIST, KEY).pushLast(Bytes.utf8("e".repeat(1000)));
      }
    });
    verification = storage.verify(SLOT, SLOT);
    runShortLeases(1);
    assertThat(verification.isActive()).isTrue();
  }

  @AfterEach
  void close() throws IOException {
    storage.abandon();
  }

  @Test
  void resumesWithTheCollectionAsItWasAtItsMark() throws IOException {
    change(txn -> txn.remove(KEY));

    runShortLeases(20);

    assertThat(verification.isDone()).isTrue();
    assertThat(verification.keys()).isOne();
  }

  @Test
  void restartsAfterItsMarkWasRolledBack() throws IOException {
    storage.log().flush();
    storage.applier();
    storage.truncateAfter(emptySequence);
    storage.beginEpoch(2);

    runShortLeases(20);

    assertThat(verification.isDone()).isTrue();
    assertThat(verification.keys()).isZero();
  }

  @Test
  void releasesItsSnapshotWhenCancelledWithoutALease() throws IOException {
    change(txn -> txn.remove(KEY));
    steps.keepHouse();
    long heldBytes = storage.keyspaceBytes();

    verification.cancel();
    steps.keepHouse();

    assertThat(storage.keyspaceBytes()).isLessThan(heldBytes - LIST_KB * 1000 / 2);
  }

  /// Each lasts for two parts of the collection.
  private void runShortLeases(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      leaseEnd = storage.digestProgress() + 2;
      steps.keepHouse();
    }
  }

  private void change(Consumer<OwnedTxn> change) throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 1);
      txn.lock(SLOT);
      change.accept(txn);
      txn.commit();
      txn.unlock();
    }
    storage.log().flush();
  }
}
