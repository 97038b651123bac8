package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.CollectionLimit;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.memory.Native;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.replay.PagePrefetch;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Collections of which some pages are only in the store. Nothing is read ahead here, so a page
/// that a command or a replay fails to name is missing when it is used. `-Dtrivet.seeds=N` tries
/// more.
final class ColdPagesTest {
  private static final TestSeeds SEEDS = TestSeeds.required(3);
  private static final Bytes KEY = Bytes.utf8("{l}a");
  private static final Bytes OTHER = Bytes.utf8("{l}b");

  /// Batches and parts so small that a checkpoint is mostly in the middle of a collection.
  private static final CheckpointOptions SMALL = new CheckpointOptions(40, 6000, 3000, 500);

  private final PageEviction pages = new PageEviction();
  private SimCheckpoint node = new SimCheckpoint(SMALL);
  private SplittableRandom random = new SplittableRandom(1);
  private KeyspaceModel model = new KeyspaceModel(2);
  private boolean hasOlderPeers;
  private boolean isRunning = true;

  ColdPagesTest() throws IOException {}

  @AfterEach
  void close() {
    if (isRunning) {
      node.close();
    }
  }

  @Test
  void noElementIsLostWhereverEvictionsCheckpointsRollbacksAndRestartsCome() throws IOException {
    int rolledBackMisses = 0;
    for (long seed : SEEDS) {
      node.close();
      node = new SimCheckpoint(SMALL);
      random = new SplittableRandom(seed);
      model = new KeyspaceModel(2);
      PagedEdits edits = new PagedEdits(random.split(), seed % 3 == 2 ? 300 : 40).withLasting();
      try {
        live(edits, true, 100);
        assertThatAnOlderReleaseCanReadTheStore();
        live(edits, false, seed % 3 == 2 ? 150 : 500);
      } catch (AssertionError | RuntimeException | IOException e) {
        throw new AssertionError("seed " + seed, e);
      }
      rolledBackMisses += edits.rolledBackMisses();
    }
    assertThat(rolledBackMisses).isGreaterThan(100);
    pages.assertMetAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HDEL", "ZREM", "ZADD", "SREM", "SADD"})
  void aRollbackNeedsNoPageForACommandThatChangedNothing(String command) throws IOException {
    Bytes present = element(0, 100);
    configure();
    for (int i = 0; i < 2_000; i++) {
      Bytes member = element(i, 100);
      attempt(txn -> {
        switch (command.charAt(0)) {
          case 'H' -> txn.edit(CollectionType.HASH, KEY).put(member, KEY);
          case 'Z' -> txn.edit(CollectionType.ZSET, KEY).put(member, 1);
          default -> txn.edit(CollectionType.SET, KEY).add(member);
        }
      });
      node.commit();
    }
    node.checkpoint();
    restart(0);
    attempt(txn -> assertThat(txn.collection(KEY)).isNotNull());
    keyspace().room((_, _) -> false);

    Consumer<OwnedTxn> work =
        txn -> {
          switch (command) {
            case "HDEL" -> txn.edit(CollectionType.HASH, KEY).remove(OTHER);
            case "ZREM" -> txn.edit(CollectionType.ZSET, KEY).remove(OTHER);
            case "ZADD" -> txn.edit(CollectionType.ZSET, KEY).put(present, 1);
            case "SREM" -> txn.edit(CollectionType.SET, KEY).remove(OTHER);
            default -> txn.edit(CollectionType.SET, KEY).add(present);
          }
          Object before = KeyspaceCheck.plain(txn.collection(KEY)); // evicts what it has read
          txn.takeBack();
          assertThat(KeyspaceCheck.plain(txn.collection(KEY))).isEqualTo(before);
        };
    node.attempt(KEY, OTHER, work, true);
  }

  @Test
  void aReplayMakesNothingThatAnOlderPeerCannotRead() throws IOException {
    hasOlderPeers = true;
    configure();
    attempt(txn -> txn.edit(CollectionType.HASH, KEY).put(KEY, element(0, 100)));
    node.commit();
    restart(0);
    node.checkpoint();

    assertThatAnOlderReleaseCanReadTheStore();
    attempt(txn -> assertThat(txn.encoding(KEY)).isEqualTo(Encoding.HASHTABLE));
  }

  @Test
  void aLongListIsUsedAtItsEndsWithLittleOfItInMemory() throws IOException {
    fillAndRestart(400, 10_000);
    attempt(txn -> {
      ListEditor list = txn.edit(CollectionType.LIST, KEY);
      assertThat(list.pop(true)).isEqualTo(element(0, 10_000));
      assertThat(list.pop(false)).isEqualTo(element(399, 10_000));
      list.pushLast(KEY);
      assertThat(list.value().size()).isEqualTo(399);
    });
    assertThat(keyspace().heapBytes() + keyspace().nativeBytes()).isLessThan(150_000);
  }

  @Test
  void aCollectionWithPinnedPagesDoesNotStopEvictionInItsSlot() throws IOException {
    fillAndRestart(100, 1_000);
    attempt(txn -> {
      try {
        assertThat(txn.view(CollectionType.LIST, KEY).get(50)).isEqualTo(element(50, 1_000));
      } catch (ColdMissException miss) {
        miss.keys().forEach(node.residence::keep);
        throw miss;
      }
    });
    node.clock.advanceMs(60_000);
    attempt(txn -> txn.putString(OTHER, KEY));
    node.checkpoint();

    while (node.residence.evictSome(random, node.clock.wallMs()) > 0) {}

    assertThat(keyspace().cooledKeys()).isEqualTo(1);
  }

  @Test
  void coldPagesFillAListOnlyWhileAStandbyMayNeedThemInMemory() throws IOException {
    fillAndRestart(40, 10_000);
    keyspace().collectionLimit(new CollectionLimit(100_000, 100_000, true));
    Consumer<OwnedTxn> push =
        txn -> {
          txn.heap().growth().beginCommand(100);
          txn.edit(CollectionType.LIST, KEY).pushLast(KEY);
        };
    attempt(push);
    keyspace().hasOlderPeers(true);
    assertThatThrownBy(() -> attempt(push)).isInstanceOf(NoRoomException.class);
  }

  /// In the former rows each round halves the gap between the keys of two, until none is left.
  @Test
  void elementsThatOutgrowOnePlaceKeepTheOrderOfAListsRows() throws IOException {
    hasOlderPeers = true;
    keyspace().hasOlderPeers(true);
    List<Bytes> list = fillAndRestart(2_400, 0);
    keyspace().hasOlderPeers(true);
    for (int i = 0; i < 30; i++) {
      int index = 1_200 - i;
      Bytes large = element(i, 9_000);
      attempt(txn -> txn.edit(CollectionType.LIST, KEY).set(index, large));
      list.set(index, large);
      node.checkpoint();
    }
    restart(0);
    compareAll();
  }

  @Test
  void aListThatIsTrimmedAndRenamedComesBackWhole() throws IOException {
    fillAndRestart(100, 1_000);
    attempt(txn -> {
      txn.edit(CollectionType.LIST, KEY).trim(40, 50);
      txn.move(KEY, 0, OTHER);
      txn.takeBack();
    });
    attempt(txn -> txn.edit(CollectionType.LIST, KEY).set(0, element(0, 1_000)));
    node.checkpoint();
    restart(0);
    compareAll();
  }

  @Test
  void anExpiryThatIsRolledBackLeavesTheColdPages() throws IOException {
    List<Bytes> list = fillAndRestart(100, 1_000);
    long nowMs = node.clock.wallMs();
    attempt(txn -> txn.edit(CollectionType.LIST, KEY).set(0, list.getFirst()));
    attempt(txn -> txn.expireAt(KEY, nowMs + 1));
    node.clock.advanceMs(1);
    attempt(txn -> {
      assertThat(txn.exists(KEY)).isFalse();
      txn.edit(CollectionType.SET, KEY).add(KEY);
      txn.takeBack();
    });
    node.checkpoint();
    node.evictAll();

    model.put(0, KEY, list, nowMs + 1);
    new KeyspaceCheck(node.txn(), node.coldReader::loadNow).equal(model, nowMs);
  }

  @Test
  void aLastingTransactionWalksOverMoreThanItKeepsInMemory() throws IOException {
    List<Bytes> list = fillAndRestart(4_000, 1_000);
    keyspace().room((bytes, _) -> bytes <= 0);
    int misses =
        node.attempt(
            KEY,
            KEY,
            txn -> {
              assertThat(txn.view(CollectionType.LIST, KEY).indexOf(list.getLast()))
                  .isEqualTo(3_999);
              assertThat(keyspace().nativeBytes()).isLessThan(1 << 20);
            },
            true);
    assertThat(misses).isZero();
  }

  @Test
  void aLastingTransactionWalksOverManyCollectionsInLittleMemory() throws IOException {
    List<Bytes> keys = IntStream.range(0, 40).mapToObj(i -> Bytes.utf8("{l}" + i)).toList();
    List<Bytes> list = IntStream.range(0, 150).mapToObj(i -> element(i, 1_000)).toList();
    for (Bytes key : keys) {
      attempt(txn -> list.forEach(txn.edit(CollectionType.LIST, key)::pushLast));
      node.commit();
    }
    node.checkpoint();
    isRunning = false;
    node = node.restart(0);
    isRunning = true;
    keyspace().room((bytes, _) -> bytes <= 0);
    long bytesBefore = keyspace().nativeBytes();

    int misses =
        node.attempt(
            KEY,
            KEY,
            txn -> {
              for (Bytes key : keys) {
                assertThat(txn.view(CollectionType.LIST, key).indexOf(list.getLast()))
                    .isEqualTo(149);
              }
              assertThat(keyspace().nativeBytes() - bytesBefore).isLessThan(1 << 20);
            },
            true);

    assertThat(misses).isZero();
  }

  @Test
  void theDigestOfALargeCollectionPausesBetweenItsParts() throws IOException {
    fillAndRestart(1_000, 1_000);
    int slot = Slot.of(KEY.array());
    Verification verification = new Verification(slot, slot);
    int[] pauses = {0};
    try (VerificationStep step =
        new VerificationStep(keyspace(), node.txn(), node.log(), node.store, node.clock)) {
      step.begin(verification);
      step.step(0, () -> false);
      assertThat(verification.isActive()).isTrue();
      assertThat(verification.keys()).isZero();
      assertThat(step.progress()).as("a backup waits while this grows").isPositive();
      step.step(0, () -> ++pauses[0] > 0);
    }
    assertThat(verification.isDone()).isTrue();
    assertThat(verification.keys()).isOne();
    assertThat(pauses[0]).isGreaterThan(10);
  }

  @Test
  void aTransactionWithChangesLendsNoSlotToACheckpoint() throws IOException {
    fillAndRestart(1_000, 1_000);
    keyspace().room((_, _) -> true);
    CompletableFuture<Void> borrowed = new CompletableFuture<>();
    SlotLocks locks = keyspace().locks();
    int slot = Slot.of(KEY.array());
    Consumer<OwnedTxn> walk =
        txn -> {
          txn.putString(OTHER, OTHER);
          Thread.ofPlatform()
              .start(() -> {
                locks.lockOrBorrow(slot);
                borrowed.complete(null);
                locks.unlock(slot);
              });
          while (!locks.hasBorrowers()) {
            Thread.yield();
          }
          assertThat(txn.view(CollectionType.LIST, KEY).indexOf(KEY)).isNegative();
          assertThat(borrowed).isNotDone();
        };
    node.attempt(KEY, OTHER, walk, true);
    borrowed.join();
  }

  @Test
  void aSampleNeedsOnlySomeOfItsPagesAtOnce() throws IOException {
    keyspace().limits(Workload.SMALL);
    for (int batch = 0; batch < 12; batch++) {
      IntStream numbers = IntStream.range(1000 * batch, 1000 * batch + 1000);
      List<Bytes> members = numbers.mapToObj(i -> element(i, 30)).toList();
      attempt(txn -> members.forEach(txn.edit(CollectionType.SET, KEY)::add));
    }
    node.checkpoint();
    restart(0);
    keyspace().room((_, _) -> true);
    long before = keyspace().pageReads();
    List<Long> reads = new ArrayList<>();
    node.attempt(
        KEY,
        KEY,
        txn ->
            txn.view(CollectionType.SET, KEY)
                .sample(random, 1400, (_, _, _) -> reads.add(keyspace().pageReads() - before)),
        true);
    assertThat(reads).hasSize(1400);
    assertThat(reads.getFirst()).isLessThan(reads.getLast() / 2);
  }

  @Test
  void noNativePageOutlivesItsKeyspace() throws IOException {
    node.close();
    long before = Native.allocatedBytes();
    node = new SimCheckpoint(SMALL);
    live(new PagedEdits(random.split(), 40).withLasting(), false, 200);
    isRunning = false;
    node.close();
    assertThat(Native.allocatedBytes()).isEqualTo(before);
  }

  @Test
  void thePagesOfABatchOfFramesAreReadBeforeItIsApplied() throws IOException {
    configure();
    attempt(txn ->
        IntStream.range(0, 200)
            .forEach(i -> txn.edit(CollectionType.ZSET, KEY).put(element(i, 3), i)));
    attempt(txn ->
        IntStream.range(0, 200)
            .forEach(i -> txn.edit(CollectionType.LIST, OTHER).pushLast(element(i, 3))));
    node.checkpoint();
    pagesOnlyInStore();
    List<EffectRecord> effects = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      effects.add(new EffectRecord.ZSetPut(0, KEY, 199.5 - i, element(i, 3)));
      effects.add(new EffectRecord.ListPop(0, OTHER, true, 1));
    }
    long sequence = node.log().appendedSequence();

    try (PagePrefetch prefetch = new PagePrefetch(keyspace());
        OwnedTxn replay = OwnedTxn.unlogged(keyspace())) {
      effects.forEach(effect -> prefetch.add(Long.MAX_VALUE, effect));
      BulkLoad loads = new BulkLoad(keyspace(), node.store, Runnable::run, node.clock);
      loads.prefetchPages(prefetch::missing);
      loads.prefetchPages(prefetch::missing); // such trees are deeper than real ones
      assertThat(loads.loadedKeys()).isGreaterThan(100);
      for (EffectRecord effect : effects) {
        new EffectApplier(replay).apply(++sequence, List.of(effect)); // a miss would throw
      }
    }
    attempt(txn -> assertThat(txn.view(CollectionType.LIST, OTHER).size()).isEqualTo(100));
  }

  private void pagesOnlyInStore() throws IOException {
    node.evictAll();
    attempt(txn -> txn.requireResident(List.of(KEY, OTHER)));
  }

  @Test
  void aRowThatIsNotItsPageIsReportedAsCorruption() throws IOException {
    fillAndRestart(10, 10_000);
    attempt(txn -> txn.view(CollectionType.LIST, KEY));
    node.store
        .rows()
        .forEach((row, value) -> {
          if (row.at(0) == StoreKey.ROW) {
            value[value.length / 2] ^= 1;
          }
        });
    assertThatThrownBy(() -> attempt(txn -> txn.edit(CollectionType.LIST, KEY).pop(false)))
        .isInstanceOf(CorruptStoreException.class);
  }

  private void assertThatAnOlderReleaseCanReadTheStore() throws IOException {
    assertThat(CheckpointManifest.read(node.store).isExtended()).isFalse();
    node.store
        .rows()
        .forEach((row, value) -> {
          if (row.at(0) == StoreKey.ENTRY) {
            EntryRow entry = EntryRow.read(value);
            assertThat(entry.isInPages() || entry.kind().needsPeerVersion3()).isFalse();
          }
        });
  }

  private List<Bytes> fillAndRestart(int count, int bytes) throws IOException {
    List<Bytes> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(element(i, bytes));
    }
    for (int from = 0, step = 200_000 / (bytes + 200); from < count; from += step) {
      List<Bytes> some = elements.subList(from, Math.min(count, from + step));
      attempt(txn -> some.forEach(txn.edit(CollectionType.LIST, KEY)::pushLast));
      node.commit();
    }
    model.put(0, KEY, elements, 0);
    node.checkpoint();
    isRunning = false;
    node = node.restart(0);
    isRunning = true;
    return elements;
  }

  private static Bytes element(int number, int bytes) {
    return Bytes.utf8(number + "e".repeat(bytes));
  }

  private void restart(int keptBatches) throws IOException {
    isRunning = false;
    node = node.restart(keptBatches);
    isRunning = true;
    configure();
  }

  private void configure() {
    keyspace().limits(Workload.SMALL);
    keyspace().hasOlderPeers(hasOlderPeers);
    keyspace().room((_, _) -> true);
  }

  private void live(PagedEdits edits, boolean isBelowVersion3, int steps) throws IOException {
    hasOlderPeers = isBelowVersion3;
    configure();
    for (int i = 0; i < steps; i++) {
      step(edits);
    }
    compareAll();
  }

  private void step(PagedEdits edits) throws IOException {
    int choice = random.nextInt(100);
    if (choice < 50) {
      long freeBytes = choice % 3 == 0 ? -1 : choice % 3 == 1 ? 0 : Long.MAX_VALUE;
      keyspace().room((bytes, _) -> bytes <= freeBytes);
      edits.step(node.txn(), model, node.coldReader::loadNow, node.clock.wallMs());
    } else if (choice < 58) {
      node.checkpoint();
    } else if (choice < 68) {
      node.commit();
      node.checkpointer.hurry();
      for (int i = random.nextInt(6); i >= 0; i--) {
        node.checkpointer.step();
      }
    } else if (choice < 86) {
      pages.evict(keyspace());
    } else if (choice < 96) {
      node.residence.evictSome(random, node.clock.wallMs());
    } else if (choice < 99) {
      node.commit();
      restart(random.nextInt(node.store.pending() + 1));
    } else {
      compareAll();
    }
  }

  private void compareAll() throws IOException {
    new KeyspaceCheck(node.txn(), node.coldReader::loadNow).equal(model, node.clock.wallMs());
    TableAudit.check(keyspace());
  }

  private void attempt(Consumer<OwnedTxn> work) throws IOException {
    keyspace().room((_, _) -> true);
    node.attempt(KEY, OTHER, work, false);
  }

  private Keyspace keyspace() {
    return node.recovery.keyspace();
  }
}
