package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The versions of a key never recur, even if its value does (T15).
final class ReadVersionsTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @Test
  void everyChangeGivesNewVersionsAndAReadDoesNot() throws IOException {
    List<Consumer<OwnedTxn>> changes =
        List.of(
            txn -> txn.putString(KEY, KEY),
            txn -> txn.remove(KEY),
            txn -> txn.putString(KEY, KEY),
            txn -> txn.databases().swap(0, 1),
            txn -> txn.databases().swap(0, 1),
            txn -> txn.databases().flushAll(),
            txn -> txn.keyspace().epoch(txn.keyspace().epoch() + 1));
    try (SimCheckpoint node = new SimCheckpoint()) {
      List<Bytes> seen = new ArrayList<>(List.of(versions(node, _ -> {})));
      for (Consumer<OwnedTxn> change : changes) {
        node.change(
            "k",
            txn -> {
              txn.commit();
              txn.unlock();
              txn.lockAll();
              change.accept(txn);
            });
        seen.add(versions(node, _ -> {}));
        assertThat(versions(node, txn -> txn.string(KEY))).isNotNull().isEqualTo(seen.getLast());
      }
      assertThat(seen).doesNotHaveDuplicates();
    }
  }

  @Test
  void anExpiredKeyHasNoVersionUntilItsDeletionIsCommitted() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      Bytes before = versions(node, _ -> {});
      node.change(
          "k",
          txn -> {
            txn.putString(KEY, KEY);
            txn.expireAt(KEY, txn.nowMs() + 1);
          });
      node.clock.advanceMs(2);

      assertThat(versions(node, OwnedTxn::readOnly)).isNull();
      assertThat(versions(node, _ -> {})).isNull();
      assertThat(versions(node, _ -> {})).isNotNull().isNotEqualTo(before);
    }
  }

  private static @Nullable Bytes versions(SimCheckpoint node, Consumer<OwnedTxn> before)
      throws IOException {
    Bytes[] found = new Bytes[1];
    // Locks the slot without a look at the key.
    node.change("{k}other", before.andThen(txn -> found[0] = ReadVersions.of(txn, List.of(KEY))));
    return found[0];
  }
}
