package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Collections that are in use, and too large to be evicted, leave room for all other keys. They
/// are streams with many groups, which stay on the heap.
final class CollectionBudgetTest {
  private static final long BUDGET_BYTES = 8 << 20;
  private static final int JOB_BYTES = 64 << 10;

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final MemoryBudget budget = MemoryBudget.of(1L << 40, 0, 0, ProcessMemory.OWN);
  private final Evictor evictor =
      new Evictor(
          keyspace,
          () -> keyspace.nativeBytes() + keyspace.heapBytes(),
          0,
          budget.share(),
          () -> {},
          () -> false);
  private final SplittableRandom random = new SplittableRandom(1);
  private int jobs;

  CollectionBudgetTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aFullCollectionLeavesRoomForOthers() throws IOException {
    fill("queue");
    assertThat(keyspace.heapBytes()).isBetween(BUDGET_BYTES * 11 / 10, BUDGET_BYTES * 9 / 8);
    assertOthersAreWritten();
  }

  @Test
  void theSameHoldsUnderAVolatilePolicy() throws IOException {
    evictor.options(HousekeepingOptions.defaults().withPolicy(EvictionPolicy.VOLATILE_LRU));
    fill("queue");
    assertOthersAreWritten();
  }

  @Test
  void aCollectionAboveABudgetThatHasShrunkLeavesRoomToo() throws IOException {
    fill("queue");
    try (MemoryShare neighbour = budget.share()) {
      neighbour.look(BUDGET_BYTES / 2, BUDGET_BYTES / 2);
      assertOthersAreWritten();
      assertThat(add("queue")).isFalse();
    }
  }

  @Test
  void twoThatExceedTheBudgetTogetherAreBothFull() throws IOException {
    while (evictor.hasRoom(2 * JOB_BYTES, true)) {
      assertThat(add("one") && add("other")).isTrue();
      keepHouse(100);
    }
    assertOthersAreWritten();
    assertThat(add("one") || add("other")).isFalse();

    node.remove("one");
    keepHouse(100);
    assertThat(add("other")).isTrue();
  }

  @Test
  void aPagedCollectionIsNeverFull() throws IOException {
    Bytes key = Bytes.utf8("queue");
    while (keyspace.nativeBytes() < 2 * BUDGET_BYTES) {
      keepHouse(100);
      assertThat(evictor.hasRoom(JOB_BYTES, true)).isTrue();
      node.change(
          "queue",
          txn -> {
            txn.heap().growth().beginCommand(JOB_BYTES);
            txn.edit(CollectionType.LIST, key).pushLast(Bytes.of(new byte[JOB_BYTES]));
          });
      node.commit();
    }
  }

  @Test
  void aCacheHasNoFullCollections() throws IOException {
    evictor.options(HousekeepingOptions.defaults().withPolicy(EvictionPolicy.ALLKEYS_LRU));
    keepHouse(100);
    while (keyspace.heapBytes() < BUDGET_BYTES * 5 / 4) {
      assertThat(add("queue")).isTrue();
    }
  }

  @Test
  void stringsHaveRoomAndAreEvictedWhileNoCollectionCanBe() throws IOException {
    for (int i = 0; i < 100; i++) {
      node.set("string" + i, "v".repeat(10_000));
    }
    node.checkpoint();
    for (int i = 0; keyspace.heapBytes() < BUDGET_BYTES * 5 / 4; i++) {
      assertThat(addDirty("dirty" + i % 10)).isTrue();
    }
    keepHouse(100);
    keepHouse(5_000);
    assertThat(evictor.hasRoom(0, true)).isFalse();
    assertThat(evictor.hasRoom(JOB_BYTES, false)).isTrue();
    assertThat(evictor.isFull()).isFalse();

    evictor.maxBytes(keyspace.nativeBytes() + keyspace.heapBytes() - 200_000);
    keepHouse(100);
    assertThat(keyspace.cooledKeys()).isPositive();
  }

  private void assertOthersAreWritten() throws IOException {
    for (int i = 0; i < 3; i++) {
      keepHouse(3_000);
    }
    assertThat(evictor.isFull()).isFalse();
    for (int i = 0; i < 20; i++) {
      assertThat(evictor.hasRoom(JOB_BYTES, false)).isTrue();
      assertThat(evictor.hasRoom(JOB_BYTES, true)).isTrue();
      assertThat(add("small" + i)).isTrue();
      keepHouse(100);
    }
  }

  private void fill(String key) throws IOException {
    do {
      keepHouse(100);
      assertThat(keyspace.heapBytes()).isLessThan(2 * BUDGET_BYTES);
    } while (add(key));
  }

  /// Returns false if the collection is full. Until a checkpoint, a group's name takes heap twice.
  private boolean add(String key) throws IOException {
    boolean isAdded = addDirty(key);
    node.checkpoint();
    return isAdded;
  }

  private boolean addDirty(String key) throws IOException {
    Bytes job = Bytes.utf8(jobs++ + "j".repeat(JOB_BYTES));
    boolean[] isAdded = {true};
    node.change(
        key,
        txn -> {
          txn.heap().growth().beginCommand(JOB_BYTES);
          try {
            txn.edit(CollectionType.STREAM, Bytes.utf8(key))
                .apply(new StreamChange.PutGroup(job, StreamId.MIN, 0));
          } catch (NoRoomException e) {
            isAdded[0] = !e.isCollectionFull();
          }
        });
    node.commit();
    return isAdded[0];
  }

  /// The largest collections are in use all the time.
  private void keepHouse(long afterMs) throws IOException {
    node.clock.advanceMs(afterMs);
    for (String key : List.of("queue", "one", "other")) {
      node.change(key, txn -> txn.touch(Bytes.utf8(key)));
    }
    evictor.step(random, node.clock.wallMs());
  }
}
