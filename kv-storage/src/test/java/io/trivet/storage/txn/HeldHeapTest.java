package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.log.EmptyLog;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.memory.Native;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Whatever a transaction gathers on the heap, it is refused without a trace where that is more
/// than the spare and memory has no room (I36).
class HeldHeapTest {

  private static final int SPARE_BYTES = 64 << 10;
  private static final int KEYS = 200;
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes LONG = Bytes.of(new byte[1000]);

  private final Keyspace keyspace = new Keyspace(1, 1);
  private GroupLog log;
  private OwnedTxn txn;

  @BeforeEach
  void open() throws IOException {
    log = EmptyLog.open(LogOptions.defaults().withRingBytes(4 << 20));
    keyspace.limits(keyspace.limits().with(0, PageLimits.DEFAULT)); // a long value expands a hash
    txn = new OwnedTxn(keyspace, log.appender());
  }

  @AfterEach
  void close() {
    txn.close();
    log.abandon();
    keyspace.free();
  }

  @Test
  void theKeysOfOneCommandMayExceedTheBudgetWhileTheHeapHasRoom() {
    RequestBudget budget = new RequestBudget(1 << 20);
    var _ = txn.heap().chargeTo(budget);
    txn.heap().holdBeforeKeys(0, 15_000);
    assertThat(budget.usedBytes()).isEqualTo(budget.limitBytes());

    leaveNoRoom();
    assertThatThrownBy(() -> txn.heap().holdBeforeKeys(0, 15_000))
        .isInstanceOfSatisfying(
            NoRoomException.class, need -> assertThat(need.isRequestTooLarge()).isTrue());
  }

  @Test
  void theUndoOfElementsNeedsRoomWithinOneCommand() {
    attempt(2000, i -> txn.edit(CollectionType.SET, A).add(key(i)));
    leaveNoRoom();
    refuse(
        1,
        _ -> {
          txn.keepUndo();
          SetEditor set = txn.edit(CollectionType.SET, A);
          IntStream.range(0, 2000).forEach(i -> set.remove(key(i)));
        });
    attempt(1, _ -> assertThat(txn.view(CollectionType.SET, A).size()).isEqualTo(2000));
  }

  @Test
  void anUndoThatBeganBehindAChangeAllowsNoRefusal() {
    leaveNoRoom();
    attempt(
        KEYS,
        i -> {
          txn.edit(CollectionType.HASH, key(i)).put(A, LONG);
          txn.keepUndo();
          txn.heap().hold(LONG.length());
        });
    assertThat(keyspace.size(0)).isEqualTo(KEYS);
  }

  @Test
  void changesThatLeaveAStreamAsLargeAsItWasNeedRoom() {
    StreamChange group = new StreamChange.PutGroup(A, StreamId.MIN, 0);
    attempt(1, _ -> txn.edit(CollectionType.STREAM, A).apply(group));
    leaveNoRoom();
    refuse(1000, queued(_ -> txn.edit(CollectionType.STREAM, A).apply(group)));
  }

  @Test
  void whatEarlierCommandsHaveMadeNeedsRoom() {
    leaveNoRoom();
    refuse(KEYS, queued(i -> txn.edit(CollectionType.HASH, key(i)).put(A, LONG)));
    assertThat(keyspace.size(0)).isZero();
  }

  @Test
  void keysThatAreMetNeedRoom() {
    leaveNoRoom();
    refuse(1000, i -> txn.exists(key(i)));
  }

  @Test
  void aKeyThatIsMetAgainTakesNothingMore() {
    List<Bytes> keys = IntStream.range(0, 3).mapToObj(i -> Bytes.of(new byte[1000 + i])).toList();
    attempt(
        1,
        _ -> {
          long before = Native.allocatedBytes();
          for (int i = 0; i < 10_000; i++) {
            Bytes key = keys.get(i % keys.size());
            txn.putString(key, key(i));
            assertThat(txn.lookup().met(key)).isNotNull();
            assertThat(txn.string(key)).isEqualTo(key(i));
          }
          assertThat(Native.allocatedBytes() - before).isLessThan(1 << 20);
        });
  }

  @Test
  void packedCollectionsNeedRoomOnlyWhileOneCommandHasThem() {
    fillPacked();
    leaveNoRoom();
    refuse(KEYS, i -> txn.view(CollectionType.LIST, key(i)));
    attempt(
        KEYS,
        queued(i -> {
          txn.edit(CollectionType.LIST, key(i)).pushLast(A);
          assertThat(txn.lookup().entry(key(0)).hasLoadedValue() && i == KEYS - 1).isFalse();
        }));
    attempt(
        KEYS, queued(i -> assertThat(txn.view(CollectionType.LIST, key(i)).size()).isEqualTo(2)));
  }

  @Test
  void whatIsThereCanBeDeletedWithoutRoom() {
    attempt(KEYS, i -> txn.edit(CollectionType.HASH, key(i)).put(A, LONG));
    leaveNoRoom();
    attempt(KEYS, queued(i -> txn.remove(key(i))));
    assertThat(keyspace.heapBytes()).isZero();
  }

  @Test
  void keysThatAreReadOnceNeedNoRoom() {
    attempt(KEYS, i -> txn.putString(key(i), A));
    leaveNoRoom();
    refuse(10_000, i -> txn.string(key(i)));

    attempt(
        10_000,
        i -> txn.readOnce(() -> assertThat(txn.string(key(i))).isEqualTo(i < KEYS ? A : null)));
  }

  @Test
  void keysThatAreReadOnceDisturbNoOtherKeyOfTheTransaction() {
    SplittableRandom random = new SplittableRandom(1);
    Map<Bytes, Bytes> model = new HashMap<>();
    for (int round = 0; round < 200; round++) {
      Set<Bytes> written = new HashSet<>();
      attempt(
          random.nextInt(100),
          queued(i -> {
            Bytes key = key(random.nextInt(KEYS));
            if (random.nextInt(3) == 0) {
              txn.putString(key, key(i));
              model.put(key, key(i));
              written.add(key);
            } else {
              txn.readOnce(() -> assertThat(txn.string(key)).isEqualTo(model.get(key)));
            }
            assertThat(txn.keyCount()).isEqualTo(written.size());
          }));
    }
  }

  @Test
  void aKeyThatExpiresWhileItIsReadOnceIsLogged() {
    attempt(1, _ -> txn.putString(A, A));
    attempt(1, _ -> txn.expireAt(A, NOW_MS + 1));
    long end = log.appendedSequence();

    txn.begin(0, NOW_MS + 2);
    txn.lockAll();
    txn.readOnce(() -> assertThat(txn.string(A)).isNull());
    assertThat(txn.keyCount()).isOne();
    txn.commit();
    txn.unlock();

    assertThat(log.appendedSequence()).isGreaterThan(end);
  }

  @Test
  void stringsThatALastingTransactionRemovesTakeRoomUntilItEnds() {
    attempt(KEYS, i -> txn.putString(key(i), LONG));
    long values = (long) KEYS * LONG.length();
    keyspace.spareHeapBytes(SPARE_BYTES);
    txn.begin(0, NOW_MS);
    txn.lasting();
    txn.lockAll();
    txn.keepUndo();
    IntStream.range(0, KEYS).forEach(i -> txn.remove(key(i)));
    long meanwhile = keyspace.nativeBytes();
    txn.commit();
    txn.unlock();
    assertThat(meanwhile - keyspace.nativeBytes()).isEqualTo(values - SPARE_BYTES);
  }

  @Test
  void anUndoHoldsNoStringThatItHasGivenBack() {
    attempt(KEYS, i -> txn.putString(key(i), LONG));
    long before = keyspace.nativeBytes();
    keyspace.spareHeapBytes(0);
    List<Long> atTheLastStep = new ArrayList<>();
    txn.begin(0, NOW_MS);
    txn.lasting();
    txn.lockAll();
    txn.keepUndo();
    txn.undoLog().add(() -> atTheLastStep.add(keyspace.nativeBytes()));
    IntStream.range(0, KEYS).forEach(i -> txn.remove(key(i)));
    txn.takeBack();
    txn.commit();
    txn.unlock();
    assertThat(atTheLastStep).containsExactly(before);
    assertThat(keyspace.nativeBytes()).isEqualTo(before);
  }

  @Test
  void aReplayHoldsOnePackedCollectionAtATime() {
    fillPacked();
    leaveNoRoom();
    List<Boolean> isFirstHeld = new ArrayList<>();
    try (OwnedTxn replay = OwnedTxn.unlogged(keyspace)) {
      Iterable<EffectRecord> effects =
          () ->
              IntStream.range(0, KEYS)
                  .<EffectRecord>mapToObj(i -> {
                    Entry first = i == KEYS - 1 ? replay.lookup().met(key(0)) : null;
                    isFirstHeld.add(first != null && first.hasLoadedValue());
                    return new EffectRecord.ListPush(0, key(i), false, A);
                  })
                  .iterator();
      new EffectApplier(replay).apply(log.appendedSequence() + 1, effects);
    }
    assertThat(isFirstHeld).containsOnly(false);
    attempt(1, _ -> assertThat(txn.view(CollectionType.LIST, key(0)).size()).isEqualTo(2));
  }

  private void fillPacked() {
    attempt(KEYS, i -> txn.edit(CollectionType.LIST, key(i)).pushLast(LONG));
    assertThat(keyspace.heapBytes()).isZero();
  }

  private void leaveNoRoom() {
    long limit = keyspace.heapBytes();
    keyspace.spareHeapBytes(SPARE_BYTES);
    keyspace.room((bytes, _) -> keyspace.heapBytes() + bytes <= limit);
  }

  /// Each turn is a command of an EXEC.
  private IntConsumer queued(IntConsumer command) {
    return i -> {
      txn.keepUndo();
      txn.heap().nextCommand();
      command.accept(i);
    };
  }

  private void refuse(int turns, IntConsumer work) {
    long end = log.appendedSequence();
    assertThatThrownBy(() -> attempt(turns, work)).isInstanceOf(NoRoomException.class);
    assertThat(log.appendedSequence()).isEqualTo(end);
  }

  /// Runs something in one transaction, as a dispatcher does.
  private void attempt(int turns, IntConsumer work) {
    txn.begin(0, NOW_MS);
    txn.lockAll();
    try {
      IntStream.range(0, turns).forEach(work);
    } catch (RuntimeException e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit();
      txn.unlock();
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + number);
  }
}
