package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DefragmenterTest {
  private static final int KEYS = 8_000;

  @Test
  void freesWhatFewKeysKeepAndLeavesThemAsTheyWere() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < KEYS; i++) {
        node.set(key(i), value(i));
      }
      keepOneOf(9, node, 0);
      long before = Native.fragmentedBytes();

      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());
      for (int step = 0; step < 100; step++) {
        defragmenter.step(0);
      }

      assertThat(before - Native.fragmentedBytes()).isGreaterThan(15 << 20);
      assertThat(defragmenter.isActive()).isFalse();
      node.checkpoint();
      for (int i = 0; i < KEYS; i++) {
        assertThat(node.get(key(i))).isEqualTo(i % 9 > 0 ? null : value(i));
      }
    }
  }

  @Test
  void movesTheLeavesOfACollectionToo() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      long ofOthers = Native.fragmentedBytes();
      for (int i = 0; i < KEYS; i++) {
        String key = i % 9 == 0 ? "kept" : "deleted";
        Bytes element = Bytes.utf8(value(i));
        node.change(key, txn -> txn.edit(CollectionType.LIST, Bytes.utf8(key)).pushLast(element));
      }
      node.remove("deleted");
      node.recovery.keyspace().nativePages().freeDeferred();
      assertThat(Native.fragmentedBytes() - ofOthers).isGreaterThan(15 << 20);
      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());

      for (int step = 0; step < 100; step++) {
        defragmenter.step(0);
      }

      assertThat(Native.fragmentedBytes() - ofOthers).isLessThanOrEqualTo(4 << 20);
      node.change(
          "kept",
          txn -> {
            for (int i = 0; i < KEYS; i += 9) {
              assertThat(txn.view(CollectionType.LIST, Bytes.utf8("kept")).get(i / 9))
                  .isEqualTo(Bytes.utf8(value(i)));
            }
          });
    }
  }

  @Test
  void roundThatHasHelpedIsFollowedByAnotherThoughKeysWentMeanwhile() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      long ofOthers = Native.fragmentedBytes();
      for (int i = 0; i < 2 * KEYS; i++) {
        node.set(key(i), value(i));
      }
      keepOneOf(3, node, 0);
      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());
      defragmenter.step(0);
      defragmenter.step(0);
      assertThat(defragmenter.isActive()).isTrue();

      keepOneOf(9, node, KEYS);
      for (int step = 0; step < 100; step++) {
        defragmenter.step(0);
      }

      assertThat(Native.fragmentedBytes() - ofOthers).isLessThanOrEqualTo(4 << 20);
    }
  }

  @Test
  void roundThatMetABusySlotIsRepeatedLater() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      long ofOthers = Native.fragmentedBytes();
      for (int i = 0; i < KEYS; i++) {
        node.set("{busy}" + i, value(i));
      }
      for (int i = 0; i < KEYS; i++) {
        if (i % 9 > 0) {
          node.remove("{busy}" + i);
        }
      }
      SlotLocks locks = node.recovery.keyspace().locks();
      int slot = Slot.of("busy".getBytes(StandardCharsets.UTF_8));
      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());
      locks.lock(slot);
      for (int step = 0; step < 100; step++) {
        defragmenter.step(0);
      }
      locks.unlock(slot);
      defragmenter.step(TimeUnit.SECONDS.toNanos(1));
      assertThat(defragmenter.isActive()).isFalse();
      assertThat(Native.fragmentedBytes() - ofOthers).isGreaterThan(15 << 20);

      for (int step = 0; step < 100; step++) {
        defragmenter.step(TimeUnit.SECONDS.toNanos(10));
      }

      assertThat(Native.fragmentedBytes() - ofOthers).isLessThanOrEqualTo(4 << 20);
    }
  }

  @Test
  void emptySlabsAmongOthersGoBackToTheSystemAfterAWhile() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < KEYS; i++) {
        node.set(key(i), value(i));
        node.set("small" + i, "v".repeat(200));
      }
      for (int i = 0; i < KEYS; i++) {
        node.remove(key(i));
      }
      node.commit(); // frames that wait for the log lie in slabs, too
      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());
      defragmenter.step(0);
      defragmenter.step(TimeUnit.SECONDS.toNanos(1));
      assertThat(Native.idleBytes()).isGreaterThan(4 << 20);
      defragmenter.step(TimeUnit.SECONDS.toNanos(10));
      assertThat(Native.idleBytes()).isZero();
    }
  }

  private static void keepOneOf(int count, SimCheckpoint node, int first) throws IOException {
    for (int i = first; i < first + KEYS; i++) {
      if (i % count > 0) {
        node.remove(key(i));
      }
    }
  }

  /// Half of them are in one large table.
  private static String key(int number) {
    return (number % 2 == 0 ? "{one}" : "") + number;
  }

  private static String value(int number) {
    return "v".repeat(3000) + number;
  }
}
