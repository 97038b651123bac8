package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A transaction that has written keeps checkpoints out of its slots, so it must never wait for
/// memory that only a checkpoint frees.
final class WalkAfterWriteTest {

  private static final Bytes LIST = Bytes.utf8("{l}a");
  private static final Bytes OTHER = Bytes.utf8("{l}b");

  @Test
  void aWalkWithoutRoomIsRolledBackAndLetsTheCheckpointIn() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      List<Bytes> elements = Collections.nCopies(100, Bytes.utf8("e".repeat(3_000)));
      node.attempt(
          LIST,
          LIST,
          txn -> elements.forEach(txn.edit(CollectionType.LIST, LIST)::pushLast),
          false);
      node.checkpoint();
      node.evictAll();
      node.attempt(LIST, OTHER, txn -> txn.requireResident(List.of(LIST, OTHER)), false);
      Keyspace keyspace = node.recovery.keyspace();
      CompletableFuture<Void> checkpointed = new CompletableFuture<>();
      keyspace.room((_, _) -> checkpointed.isDone());
      int[] attempts = {0};

      int misses =
          node.attempt(
              LIST,
              OTHER,
              txn -> {
                assertThat(txn.exists(OTHER)).isFalse();
                if (attempts[0]++ == 0) {
                  borrow(keyspace.locks(), checkpointed);
                } else {
                  awaitBorrower(txn, checkpointed);
                }
                txn.putString(OTHER, OTHER);
                assertThat(txn.view(CollectionType.LIST, LIST).indexOf(LIST)).isNegative();
              },
              true);

      assertThat(misses).isOne();
      assertThat(node.get(OTHER.toString())).isEqualTo(OTHER.toString());
    }
  }

  /// The borrower may still be on its way when the next attempt has begun.
  private static void awaitBorrower(OwnedTxn txn, CompletableFuture<Void> done) {
    while (!done.isDone()) {
      txn.keyspace().locks().lend();
    }
  }

  /// Returns when another thread waits for the slot, as a checkpoint does.
  private static void borrow(SlotLocks locks, CompletableFuture<Void> done) {
    int slot = Slot.of(LIST.array());
    Thread.ofPlatform()
        .start(() -> {
          locks.lockOrBorrow(slot);
          done.complete(null);
          locks.unlock(slot);
        });
    while (!locks.hasBorrowers()) {
      Thread.yield();
    }
  }
}
