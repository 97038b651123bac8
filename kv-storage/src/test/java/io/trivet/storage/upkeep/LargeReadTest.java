package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Requests that need more of a collection at once than `maxmemory` holds.
final class LargeReadTest {
  private static final Bytes KEY = Bytes.utf8("board");
  private static final long MAX_BYTES = 1 << 20;

  /// Leaves 8 MiB each for keys and for the heap budget.
  private final MemoryBudget smallMachine = MemoryBudget.of(0, 0, 0, ProcessMemory.OWN);

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final Evictor evictor = evictor();
  private Runnable whileWaiting =
      () -> {
        throw new AssertionError("the read waits for memory");
      };
  private long usedElsewhere;
  private long waitedMs;

  LargeReadTest() throws IOException {}

  @AfterEach
  void close() {
    evictor.close();
    node.close();
  }

  @Test
  void aRangeOfASortedSetGetsItsScatteredPagesBeyondMaxmemory() throws IOException {
    fill(2_000);

    readRanks(800);

    assertThat(keyspace.nativeBytes()).isGreaterThan(MAX_BYTES * 3 / 2);
  }

  @Test
  void pagesBeyondHalfOfTheMachineAreRefusedBeforeTheyAreRead() throws IOException {
    fill(9_000);

    assertTooLarge(() -> readRanks(3_500));

    assertThat(keyspace.pageReads()).as("of the range, not of its members").isLessThan(2_000);
  }

  @Test
  void aCacheReadsNoPagesForWhichItWouldDeleteItsKeys() throws IOException {
    fill(2_000);
    evictor.options(
        HousekeepingOptions.defaults()
            .withPolicy(EvictionPolicy.ALLKEYS_LRU)
            .withMaxMemoryBytes(MAX_BYTES));

    assertTooLarge(() -> readRanks(800));
  }

  @Test
  void aValueBeyondTheHeapBudgetIsRefusedWithoutAWait() {
    assertTooLarge(() -> evictor.take(11 << 20, true));
  }

  @Test
  void aReadWaitsLongOnlyIfACheckpointCouldMakeRoom() throws IOException {
    assertThat(msUntilRefused()).isBetween(2_000L, 2_500L);
    node.set("dirty", "value");
    assertThat(msUntilRefused()).isBetween(20_000L, 30_500L);
  }

  private long msUntilRefused() {
    long before = waitedMs;
    usedElsewhere = 2 * MAX_BYTES;
    whileWaiting =
        () -> {
          for (; evictor.isAwaited(); waitedMs += 100) {
            evictor.step(new SplittableRandom(1), waitedMs);
          }
        };
    assertThatThrownBy(() -> evictor.take(1, true)).hasCauseInstanceOf(MemoryFullException.class);
    evictor.giveBack(1, true);
    return waitedMs - before;
  }

  private static void assertTooLarge(ThrowingCallable read) {
    assertThatThrownBy(read)
        .isInstanceOf(StoreException.class)
        .cause()
        .isInstanceOfSatisfying(
            MemoryFullException.class, full -> assertThat(full.isRequestTooLarge()).isTrue());
  }

  private Evictor evictor() {
    return new Evictor(
        keyspace,
        () -> keyspace.nativeBytes() + keyspace.heapBytes() + usedElsewhere,
        MAX_BYTES,
        smallMachine.share(),
        () -> whileWaiting.run(),
        () -> false);
  }

  /// With members of 1 KB, which are only in the store.
  private void fill(int members) throws IOException {
    for (int first = 0; first < members; first += 250) {
      IntStream some = IntStream.range(first, first + 250);
      node.change(
          KEY.toString(),
          txn ->
              some.forEach(i ->
                  txn.edit(CollectionType.ZSET, KEY).put(Bytes.utf8(i + "m".repeat(1000)), i)));
      node.commit();
    }
    node.checkpoint();
    node.evictAll();
  }

  /// Reads the pages that the removal of the lowest members needs, as a command has them read.
  private void readRanks(int count) throws IOException {
    try (ColdReader reader =
        new ColdReader(keyspace, node.store, evictor, node.clock, 1, _ -> {})) {
      for (List<ColdKey> missed = missed(count); !missed.isEmpty(); missed = missed(count)) {
        reader.loadNow(missed);
      }
    }
  }

  private List<ColdKey> missed(int count) {
    OwnedTxn txn = node.txn();
    txn.begin(0, 0);
    txn.lock(Slot.of(KEY.array()));
    try {
      ZSetValue zset = txn.view(CollectionType.ZSET, KEY);
      ColdPages.require(txn, zset, () -> zset.wantRanks(0, count));
      return List.of();
    } catch (ColdMissException e) {
      return e.keys();
    } finally {
      txn.commit();
      txn.unlock();
    }
  }
}
