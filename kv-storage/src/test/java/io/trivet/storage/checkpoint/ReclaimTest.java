package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReclaimTest {
  @Test
  void anIdleStoreCompactsSoonAfterManyDeletionsAndLaterAfterFew() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < 20; i++) {
        node.set("key" + i, "1");
      }
      assertThat(reclaimsAfter(node, 10_000)).isZero();
      node.remove("key0");
      assertThat(reclaimsAfter(node, 10_000)).isZero();
      assertThat(reclaimsAfter(node, 300_000)).isEqualTo(1);
      assertThat(reclaimsAfter(node, 3_600_000)).as("only once").isEqualTo(1);

      for (int i = 1; i < 10; i++) {
        node.remove("key" + i);
      }
      assertThat(reclaimsAfter(node, 10_000)).isEqualTo(2);
      node.flush(0);
      assertThat(reclaimsAfter(node, 10_000)).isEqualTo(3);

      node.set("key0", "any write may replace a large value");
      assertThat(reclaimsAfter(node, 10_000)).isEqualTo(3);
      assertThat(reclaimsAfter(node, 300_000)).isEqualTo(4);
    }
  }

  @Test
  void anIdleStoreDropsTheChunksOfMoreStringsThanACheckpointLooksAt() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint(SimCheckpoint.OPTIONS.withLockBytes(8))) {
      for (int i = 0; i < 4_200; i++) {
        node.set("key" + i, "two chunks");
      }
      node.checkpoint();
      for (int i = 0; i < 4_200; i++) {
        node.remove("key" + i);
      }

      assertThat(reclaimsAfter(node, 10_000)).isEqualTo(1);
      assertThat(node.rows(StoreKey.PIECE)).isZero();
    }
  }

  private static long reclaimsAfter(SimCheckpoint node, long idleMs) throws IOException {
    node.checkpoint();
    node.clock.advanceMs(idleMs);
    node.steps();
    return node.store.reclaims();
  }

  @Test
  void removingElementsOnAFullDiskStartsACompaction() throws IOException {
    Bytes key = Bytes.utf8("jobs");
    List<Bytes> jobs =
        IntStream.range(0, 200).mapToObj(i -> Bytes.utf8(i + "x".repeat(200))).toList();
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.attempt(key, key, txn -> jobs.forEach(txn.edit(CollectionType.SET, key)::add), false);
      node.checkpoint();
      node.checkpointer.spareDiskBytes(0);
      node.attempt(
          key,
          key,
          txn -> jobs.subList(0, 100).forEach(txn.edit(CollectionType.SET, key)::remove),
          false);
      node.checkpoint();
      assertThat(node.store.reclaims()).isOne();
    }
  }

  @Test
  void deletionsOnAFullDiskStartACompaction() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("a", "1");
      node.set("b", "1");
      node.checkpoint();
      node.remove("a");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("with space to spare").isZero();

      node.checkpointer.spareDiskBytes(0);
      node.set("c", "1");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("without a deletion").isZero();

      node.checkpointer.spareDiskBytes(1 << 30); // the reserve is lowered
      node.remove("b");
      node.checkpoint();
      assertThat(node.store.reclaims()).isEqualTo(1);

      node.clock.advanceMs(3_600_000);
      node.remove("c");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("long afterwards").isEqualTo(1);
    }
  }
}
