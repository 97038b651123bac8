package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Values that are larger than a batch: they are written in pieces, and never seen in part.
class LargeValuesTest {

  private static final CheckpointOptions SMALL =
      SimCheckpoint.OPTIONS.withBatchBytes(300).withLockBytes(64);
  private static final String OLD = "old".repeat(700);
  private static final String NEW = "newer".repeat(500);

  @Test
  void aStringInPiecesIsReadBackWhole() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint(SMALL)) {
      node.set("key", OLD);
      node.checkpoint();
      assertThat(node.rows(StoreKey.PIECE)).isGreaterThan(30);
      assertThat(node.store.largestBatch()).isLessThan(600);
      node.evictAll();
      assertThat(node.get("key")).isEqualTo(OLD);
      assertThat(node.coldReader.loadedKeys()).isPositive();
    }
  }

  @Test
  void aCrashBetweenTwoPiecesLeavesTheValueOfBefore() throws IOException {
    SimCheckpoint first = new SimCheckpoint(SMALL);
    first.set("key", OLD);
    first.checkpoint();
    first.set("key", NEW);
    first.commit();
    first.checkpointer.hurry();
    while (first.rows(StoreKey.PIECE) < 45) { // 33 are those of before
      assertThat(first.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED);
    }
    try (SimCheckpoint next = first.restart(first.store.pending())) {
      assertThat(next.get("key")).as("the log has it").isEqualTo(NEW);
      next.checkpoint();
      assertThat(next.rows(StoreKey.PIECE)).as("of one value").isEqualTo(NEW.length() / 64 + 1);
    }
  }

  @Test
  void aStringMayChangeWhileItIsWritten() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint(SMALL)) {
      node.set("key", OLD);
      node.commit();
      node.checkpointer.hurry();
      while (node.rows(StoreKey.PIECE) == 0) {
        assertThat(node.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED);
      }
      Bytes key = Bytes.utf8("key");
      node.change("key", txn -> txn.putRange(key, 1500, Bytes.utf8("changed in place")));
      String changed = node.get("key");
      assertThat(changed).isNotEqualTo(OLD).contains("changed in place");
      node.steps();
      assertThat(stored(node)).as("what it was when the checkpoint came").isEqualTo(OLD);
      node.remove("key");
      node.checkpoint();
      node.checkpoint();
      assertThat(node.rows(StoreKey.PIECE)).isZero();
      assertThat(node.get("key")).isNull();
    }
  }

  @Test
  void aCollectionLargerThanABatchIsReadBackWhole() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint(SMALL)) {
      Bytes key = Bytes.utf8("list");
      node.change(
          "list",
          txn -> {
            ListEditor list = txn.edit(CollectionType.LIST, key);
            for (int i = 0; i < 3000; i++) {
              list.pushLast(Bytes.utf8("a longer element " + i));
            }
          });
      node.checkpoint();
      assertThat(node.rows(StoreKey.ROW)).isPositive();
      assertThat(node.rows(StoreKey.SPILLED)).isZero();
      assertThat(node.store.largestBatch()).isLessThan(20_000);
      node.evictAll();
      node.change(
          "list", txn -> assertThat(txn.view(CollectionType.LIST, key).size()).isEqualTo(3000));
    }
  }

  /// The string that the store has.
  private static String stored(SimCheckpoint node) {
    StringBuilder text = new StringBuilder();
    node.store
        .rows()
        .forEach((row, value) -> {
          if (row.at(0) == StoreKey.PIECE) {
            text.append(Bytes.of(value));
          }
        });
    return text.toString();
  }
}
