package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The policies of a cache: which keys are deleted, how many, and when no more may come.
class DeletionsTest {

  private static final int KEYS = 2_000;
  private static final int VALUE_BYTES = 300;

  /// What a record with its place in the table takes, about.
  private static final int KEY_BYTES = 340;

  @Test
  void deletesWhatWasNotUsedForLongest() throws IOException {
    try (SimCheckpoint node = filled()) {
      node.clock.advanceMs(60_000);
      read(node, 0, KEYS / 2);
      evict(node, EvictionPolicy.ALLKEYS_LRU, 10, KEYS / 4);
      assertThat(present(node, 0, KEYS / 2)).isGreaterThan(KEYS / 2 - 20);
      assertThat(present(node, KEYS / 2, KEYS)).isBetween(KEYS / 5, KEYS * 2 / 5);
      assertThat(keyspace(node).evictedKeys()).isEqualTo(KEYS - keyspace(node).size(0));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_LFU"})
  void sparesKeysThatAreUsedAfterAStepHasReadTheTime(EvictionPolicy policy) throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      keyspace(node).accessClock().countFrequency(policy == EvictionPolicy.ALLKEYS_LFU, 0, 1);
      fill(node);
      node.clock.advanceMs(120_000 - node.clock.wallMs() % 60_000 - 50);
      long stepMs = node.clock.wallMs();
      node.clock.advanceMs(100);
      for (int i = 0; i < 3; i++) {
        read(node, 0, KEYS / 4);
      }
      var pool = new EvictionSource(keyspace(node)).pool(new SplittableRandom(7), stepMs);
      for (int i = 0; i < 50; i++) {
        assertThat(number(pool.next(policy, 16).key())).isGreaterThanOrEqualTo(KEYS / 4);
      }
    }
  }

  /// A sample of 200 asks for more keys than there are.
  @ParameterizedTest
  @ValueSource(ints = {16, 200})
  void pooledVictimsRankAsHighAsTheBestOfASample(int samples) throws IOException {
    try (SimCheckpoint node = filled()) {
      var pool = new EvictionSource(keyspace(node)).pool(new SplittableRandom(7), 0);
      int sum = 0;
      for (int i = 0; i < 1_000; i++) {
        sum += number(pool.next(EvictionPolicy.VOLATILE_TTL, samples).key());
      }
      assertThat(sum / 1_000.0).isLessThan(1.2 * KEYS / samples);
    }
  }

  private static int number(Bytes key) {
    return Integer.parseInt(key.toString().substring("key:".length()));
  }

  @Test
  void sparesReservedKeys() throws IOException {
    try (SimCheckpoint node = filled()) {
      Claims claims = new Claims();
      for (int i = 0; i < 100; i++) {
        claims.add(new DatabaseKey(0, key(i)), LockMode.SHARED);
      }
      Reservation reservation = keyspace(node).reservations().tryReserve(claims);
      evict(node, EvictionPolicy.ALLKEYS_RANDOM, 5, KEYS / 4);
      reservation.release();
      assertThat(present(node, 0, 100)).isEqualTo(100);
      assertThat(keyspace(node).evictedKeys()).isGreaterThan(KEYS / 5);
    }
  }

  @Test
  void aWaitEndsAlthoughAllKeysStayReserved() throws IOException {
    try (SimCheckpoint node = filled();
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      Reservation reservation =
          keyspace(node).reservations().tryReserve(Claims.ofShard(LockMode.EXCLUSIVE));
      Evictor evictor =
          new Evictor(
              keyspace(node),
              () -> 16 << 20,
              0,
              MemoryBudget.unlimited().share(),
              () -> {},
              () -> false);
      evictor.options(
          HousekeepingOptions.defaults()
              .withMaxMemoryBytes(8 << 20)
              .withPolicy(EvictionPolicy.ALLKEYS_LRU));
      Deletions deletions = new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0);
      evictor.await(0, false, _ -> {});
      SplittableRandom random = new SplittableRandom(7);

      assertThat(deletions.step(random, node.clock.wallMs())).as("has more to do").isFalse();
      assertThat(evictor.isAwaited()).isTrue();
      deletions.step(random, node.clock.wallMs() + 5_000);
      assertThat(evictor.isAwaited()).isFalse();
      assertThat(evictor.isFull()).isFalse();
      reservation.release();
    }
  }

  /// A script changes memory and its overdraft on another thread, here at each of the step's
  /// readings of memory in turn.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void evictsNothingForAScriptThatEndsOrGrowsDuringAStep(boolean isRolledBack) throws IOException {
    try (SimCheckpoint node = filled();
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      for (int reading = 1; ; reading++) {
        RunningScript script = new RunningScript(keyspace(node), reading, isRolledBack);
        new Deletions(keyspace(node), txn, node.log(), script.evictor, () -> 0)
            .step(new SplittableRandom(7), node.clock.wallMs());
        assertThat(keyspace(node).evictedKeys()).as("at reading %d", reading).isZero();
        if (script.readingsLeft > 0) {
          assertThat(reading).as("readings in a step").isGreaterThan(2);
          return;
        }
      }
    }
  }

  /// Has added 6 MiB to the 5 MiB of a cache of 8 MiB. It is rolled back after a reading of memory,
  /// or adds as much again before one.
  private static final class RunningScript {
    private static final long ADDED_BYTES = 6 << 20;

    private final Evictor evictor;
    private final boolean isRolledBack;
    private long usedBytes = (5 << 20) + ADDED_BYTES;
    private int readingsLeft;

    RunningScript(Keyspace keyspace, int reading, boolean isRolledBack) {
      this.isRolledBack = isRolledBack;
      this.readingsLeft = reading;
      this.evictor =
          new Evictor(
              keyspace, this::read, 0, MemoryBudget.unlimited().share(), () -> {}, () -> false);
      evictor.options(
          HousekeepingOptions.defaults()
              .withMaxMemoryBytes(8 << 20)
              .withPolicy(EvictionPolicy.ALLKEYS_LRU));
      evictor.overdraw(ADDED_BYTES);
    }

    private long read() {
      long before = usedBytes;
      if (--readingsLeft == 0) {
        long change = isRolledBack ? -ADDED_BYTES : ADDED_BYTES;
        usedBytes += change;
        evictor.overdraw(change);
      }
      return isRolledBack ? before : usedBytes;
    }
  }

  @Test
  void deletesWhatIsUsedLeastOften() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      keyspace(node).accessClock().countFrequency(true, 0, 1);
      fill(node);
      for (int i = 0; i < 5; i++) {
        read(node, 0, KEYS / 2);
      }
      evict(node, EvictionPolicy.ALLKEYS_LFU, 10, KEYS / 4);
      assertThat(present(node, 0, KEYS / 2)).isGreaterThan(KEYS / 2 - 20);
    }
  }

  @Test
  void deletesTheNextToExpireAndNothingThatLasts() throws IOException {
    try (SimCheckpoint node = filled()) {
      evict(node, EvictionPolicy.VOLATILE_TTL, 20, KEYS / 4);
      int expiring = 0;
      for (int i = 1; i < KEYS; i += 2) {
        expiring += isPresent(node, i) ? 1 : 0;
      }
      assertThat(expiring).as("keys that expire").isBetween(KEYS / 5, KEYS * 2 / 5);
      assertThat(present(node, KEYS * 3 / 4, KEYS)).as("late ones").isGreaterThan(KEYS / 4 - 20);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS / 2 + expiring);
    }
  }

  @Test
  void isFullWhenNothingMayGoAndNoTombstoneWillBeFreed() throws IOException {
    try (SimCheckpoint node = filled();
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      long[] redoSequence = {0};
      long maxBytes = Native.allocatedBytes() - KEYS * 3L / 4 * KEY_BYTES;
      Evictor evictor = evictor(node, maxBytes, EvictionPolicy.VOLATILE_RANDOM, 5);
      Deletions deletions =
          new Deletions(keyspace(node), txn, node.log(), evictor, () -> redoSequence[0]);
      steps(() -> deletions.step(new SplittableRandom(7), node.clock.wallMs()));
      node.log().endBatch();
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS / 2);
      assertThat(evictor.isFull()).as("before the checkpoint").isFalse();
      node.checkpoint();
      redoSequence[0] = node.log().appendedSequence();
      deletions.step(new SplittableRandom(7), node.clock.wallMs());
      deletions.step(new SplittableRandom(7), node.clock.wallMs());
      assertThat(evictor.isFull()).isTrue();
      evictor.maxBytes(0);
      assertThat(evictor.isFull()).isFalse();

      evictor.maxBytes(maxBytes);
      deletions.step(new SplittableRandom(7), node.clock.wallMs());
      assertThat(evictor.isFull()).isTrue();
      for (int i = 0; i < KEYS; i += 2) {
        node.remove(key(i).toString());
      }
      assertThat(evictor.isFull()).as("when keys have gone, before the next step").isFalse();
    }
  }

  @Test
  void tombstonesThatAwaitACheckpointCountAsFree() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < KEYS; i++) {
        Bytes key = Bytes.utf8("%0300d".formatted(i));
        node.change(key.toString(), txn -> txn.putString(key, Bytes.utf8("x")));
      }
      node.commit();
      long toFree = KEYS / 4 * KEY_BYTES;
      try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
        long maxBytes = Native.allocatedBytes() - toFree;
        Evictor evictor = evictor(node, maxBytes, EvictionPolicy.ALLKEYS_RANDOM, 5);
        Deletions deletions = new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0);
        steps(() -> deletions.step(new SplittableRandom(7), 0));
        assertThat(keyspace(node).size(0)).as("keys left").isBetween(KEYS * 2L / 3, KEYS * 4L / 5);
      }
    }
  }

  @Test
  void steadyEvictionAsksForACheckpointAtItsStartAndAfterItsEnd() throws IOException {
    try (SimCheckpoint node = filled();
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      long maxBytes = 1 << 20;
      long[] excess = {0};
      int[] asked = {0};
      Evictor evictor =
          new Evictor(
              keyspace(node),
              () -> maxBytes + excess[0],
              0,
              MemoryBudget.unlimited().share(),
              () -> {},
              () -> asked[0]++ < 0);
      evictor.options(
          HousekeepingOptions.defaults()
              .withMaxMemoryBytes(maxBytes)
              .withPolicy(EvictionPolicy.ALLKEYS_LRU));
      Deletions deletions = new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0);
      SplittableRandom random = new SplittableRandom(7);
      for (int i = 0; i < 10; i++) {
        excess[0] += 64; // more than a tombstone
        deletions.step(random, node.clock.wallMs());
        node.clock.advanceMs(500);
      }
      assertThat(asked[0]).isEqualTo(1);

      node.clock.advanceMs(500);
      deletions.step(random, node.clock.wallMs());
      assertThat(asked[0]).isEqualTo(2);
    }
  }

  @Test
  void aFlushedDatabaseThatAwaitsACheckpointCountsAsFree() throws IOException {
    try (SimCheckpoint node = filled()) {
      node.flush(0);
      fill(node);
      Evictor evictor = evict(node, EvictionPolicy.ALLKEYS_LRU, 5, KEYS / 2);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
      assertThat(evictor.isFull()).isFalse();
      evict(node, EvictionPolicy.ALLKEYS_LRU, 5, KEYS * 3 / 2);
      assertThat(keyspace(node).size(0)).as("where that is not enough").isLessThan(KEYS);
    }
  }

  @Test
  void aLargeCollectionThatIsDeletedCountsAsFreeAtOnce() throws IOException {
    try (SimCheckpoint node = filled();
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      long maxBytes = keyspace(node).nativeBytes() + 100_000;
      pushMegabytes(node, "list", 2);
      node.clock.advanceMs(60_000);
      node.remove("list");
      Evictor evictor =
          evictor(node, keyspace(node)::nativeBytes, maxBytes, EvictionPolicy.ALLKEYS_LRU, 5);

      assertThat(keyspace(node).nativeBytes()).isGreaterThan(maxBytes);
      assertThat(evictor.isAbove()).isFalse();
      new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0)
          .step(new SplittableRandom(7), node.clock.wallMs());

      assertThat(keyspace(node).nativeBytes()).isLessThan(maxBytes);
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
    }
  }

  @Test
  void pagesAreNotDeletedForAStreamThatFillsTheHeap() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      pushMegabytes(node, "list", 1);
      node.clock.advanceMs(60_000);
      Bytes stream = Bytes.utf8("stream");
      StreamChange group = new StreamChange.PutGroup(Bytes.of(new byte[500_000]), StreamId.MIN, 0);
      node.change("stream", txn -> txn.edit(CollectionType.STREAM, stream).apply(group));

      assertThat(
              new EvictionSource(keyspace(node))
                  .next(
                      EvictionPolicy.ALLKEYS_LRU,
                      5,
                      new SplittableRandom(7),
                      node.clock.wallMs(),
                      true)
                  .key())
          .isEqualTo(stream);
    }
  }

  private static void pushMegabytes(SimCheckpoint node, String key, int megabytes)
      throws IOException {
    Bytes element = Bytes.of(new byte[100_000]);
    for (int i = 0; i < 10 * megabytes; i++) {
      node.change(key, txn -> txn.edit(CollectionType.LIST, Bytes.utf8(key)).pushLast(element));
      node.commit();
    }
  }

  @Test
  void nobodyWaitsForWhatACrashHasLeftOfAFlushedDatabase() throws IOException {
    SimCheckpoint before = filled();
    before.checkpoint();
    before.flush(0);
    before.checkpoint();
    try (SimCheckpoint node = before.restart(0);
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      assertThat(new EvictionSource(keyspace(node)).flushedBytes()).isPositive();
      Evictor evictor = evictor(node, 1, EvictionPolicy.VOLATILE_LRU, 5);
      new Deletions(keyspace(node), txn, node.log(), evictor, node.checkpointer::redoSequence)
          .step(new SplittableRandom(7), node.clock.wallMs());
      assertThat(evictor.isFull()).isTrue();
    }
  }

  /// They were read from the disk, where they came under another policy or by a restart.
  @Test
  void keysThatMayNotBeDeletedLeaveMemoryFarAboveTheLimit() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < KEYS; i++) {
        node.set(key(i).toString(), "v".repeat(10_000));
      }
      node.checkpoint();
      try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
        long maxBytes = keyspace(node).nativeBytes() / 2;
        Evictor evictor =
            evictor(node, keyspace(node)::nativeBytes, maxBytes, EvictionPolicy.VOLATILE_LRU, 5);
        Deletions deletions = new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0);
        steps(() -> deletions.step(new SplittableRandom(7), node.clock.wallMs()));
        assertThat(keyspace(node).nativeBytes()).isBetween(maxBytes, maxBytes + maxBytes / 8);
        assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
        assertThat(evictor.isFull()).as("refuses writes, as Redis does").isTrue();
      }
    }
  }

  @Test
  void aReadOfALargeStringWaitsWhileKeysThatMayNotBeDeletedLeaveMemory() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < 20_000; i++) {
        node.set(key(i).toString(), "v".repeat(100));
      }
      node.checkpoint();
      Keyspace keyspace = keyspace(node);
      long others = 100 << 20;
      long maxBytes = others + keyspace.nativeBytes() - 12_000 * 160;
      Runnable[] turns = new Runnable[1];
      Evictor evictor =
          new Evictor(
              keyspace,
              () -> others + keyspace.nativeBytes(),
              0,
              MemoryBudget.unlimited().share(),
              () -> turns[0].run(),
              () -> false);
      evictor.options(
          HousekeepingOptions.defaults()
              .withMaxMemoryBytes(maxBytes)
              .withPolicy(EvictionPolicy.VOLATILE_LRU));
      try (OwnedTxn txn = new OwnedTxn(keyspace, node.log().appender())) {
        Deletions deletions = new Deletions(keyspace, txn, node.log(), evictor, () -> 0);
        RandomGenerator random = new SplittableRandom(7);
        turns[0] =
            () -> steps(() -> deletions.step(random, node.clock.wallMs()) || evictor.isAwaited());
        evictor.take(30 << 20, false);
      }
      assertThat(others + keyspace.nativeBytes()).isLessThanOrEqualTo(maxBytes);
      assertThat(keyspace.size(0)).isEqualTo(20_000);
    }
  }

  @Test
  void sparesAKeyThatWasMadeToLastSinceItWasChosen() throws IOException {
    Bytes chosen = Bytes.utf8("b"); // of a lower slot than the other
    Bytes other = Bytes.utf8("a");
    try (SimCheckpoint node = new SimCheckpoint();
        OwnedTxn client = new OwnedTxn(keyspace(node), node.log().appender())) {
      long nowMs = node.clock.wallMs();
      node.change("b", txn -> txn.putString(chosen, chosen, nowMs + 1_000));
      node.change("a", txn -> txn.putString(other, other, nowMs + 2_000));
      stepBeside(
          node,
          evictor(node, 1, EvictionPolicy.VOLATILE_TTL, 5),
          () -> {
            client.begin(0, nowMs);
            client.lock(Slot.of(chosen.array()));
            client.putString(chosen, Bytes.utf8("for ever"));
            client.commit();
            client.unlock();
          });
      assertThat(node.get("b")).isEqualTo("for ever");
      assertThat(node.get("a")).isNull();
    }
  }

  @Test
  void deletesNothingOnceThePolicyIsNoeviction() throws IOException {
    try (SimCheckpoint node = filled()) {
      Evictor evictor = evictor(node, 1, EvictionPolicy.VOLATILE_LRU, 5);
      stepBeside(
          node,
          evictor,
          () -> evictor.options(HousekeepingOptions.defaults().withMaxMemoryBytes(8 << 10)));
      assertThat(keyspace(node).size(0)).isEqualTo(KEYS);
      assertThat(evictor.isFull()).isFalse();
    }
  }

  /// Makes a step; something else happens when its first sample has come to the second table.
  private static void stepBeside(SimCheckpoint node, Evictor evictor, Runnable meanwhile) {
    RandomGenerator zeros =
        new RandomGenerator() {
          private int tables;

          @Override
          public int nextInt(int bound) {
            boolean isCell = 1 < bound && bound < Slot.COUNT;
            if (isCell && ++tables == 2) {
              meanwhile.run();
            }
            return 0;
          }

          @Override
          public long nextLong() {
            return 0;
          }
        };
    try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0)
          .step(zeros, node.clock.wallMs());
    }
  }

  /// Deletes until memory for `keys` keys is free; then the tombstones have gone too.
  private static Evictor evict(SimCheckpoint node, EvictionPolicy policy, int samples, int keys)
      throws IOException {
    try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      long maxBytes = Native.allocatedBytes() - (long) keys * KEY_BYTES;
      Evictor evictor = evictor(node, maxBytes, policy, samples);
      Deletions deletions = new Deletions(keyspace(node), txn, node.log(), evictor, () -> 0);
      steps(() -> deletions.step(new SplittableRandom(7), node.clock.wallMs()));
      node.log().endBatch();
      return evictor;
    }
  }

  private static Evictor evictor(
      SimCheckpoint node, long maxBytes, EvictionPolicy policy, int samples) {
    return evictor(node, Native::allocatedBytes, maxBytes, policy, samples);
  }

  private static Evictor evictor(
      SimCheckpoint node, LongSupplier used, long maxBytes, EvictionPolicy policy, int samples) {
    Evictor evictor =
        new Evictor(
            keyspace(node), used, 0, MemoryBudget.unlimited().share(), () -> {}, () -> false);
    evictor.options(
        HousekeepingOptions.defaults()
            .withMaxMemoryBytes(maxBytes)
            .withPolicy(policy)
            .withSamples(samples));
    return evictor;
  }

  private static void steps(BooleanSupplier step) {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = step.getAsBoolean();
    }
  }

  private static SimCheckpoint filled() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    fill(node);
    return node;
  }

  /// Every other key expires, the later the higher its number.
  private static void fill(SimCheckpoint node) throws IOException {
    Bytes value = Bytes.of(new byte[VALUE_BYTES]);
    long soonMs = node.clock.wallMs() + 1_000_000;
    for (int i = 0; i < KEYS; i++) {
      Bytes key = key(i);
      long expiresAtMs = i % 2 == 0 ? KeyspaceTxn.NEVER : soonMs + i * 1_000L;
      node.change(key.toString(), txn -> txn.putString(key, value, expiresAtMs));
    }
    node.commit();
  }

  private static void read(SimCheckpoint node, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Bytes key = key(i);
      node.change(key.toString(), txn -> txn.touch(key));
    }
  }

  private static int present(SimCheckpoint node, int from, int to) throws IOException {
    int count = 0;
    for (int i = from; i < to; i++) {
      count += isPresent(node, i) ? 1 : 0;
    }
    return count;
  }

  private static boolean isPresent(SimCheckpoint node, int number) throws IOException {
    boolean[] found = {false};
    Bytes key = key(number);
    node.change(
        key.toString(),
        txn -> {
          txn.keepAccessClock();
          found[0] = txn.exists(key);
        });
    return found[0];
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key:" + number);
  }

  private static Keyspace keyspace(SimCheckpoint node) {
    return node.recovery.keyspace();
  }
}
