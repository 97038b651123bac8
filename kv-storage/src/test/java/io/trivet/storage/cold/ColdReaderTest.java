package io.trivet.storage.cold;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.Native;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Loads of keys that only the store has.
class ColdReaderTest {

  @Test
  void loadsInTheBackgroundAndTellsWhenItIsDone() throws IOException {
    try (SimCheckpoint node = cold(50)) {
      node.coldReader.start(ReaderThreads.fixed(2), Thread.ofPlatform().daemon().factory());
      for (int i = 0; i < 50; i++) {
        CompletableFuture<@Nullable StoreException> done = new CompletableFuture<>();
        assertThat(node.coldReader.load(List.of(key(node, i)), done::complete)).isTrue();
        assertThat(done.join()).isNull();
      }
      assertThat(node.coldReader.loadedKeys()).isEqualTo(50);
      node.store.failAt(node.store.calls(), ModelStore.Fault.FAIL);
      for (int i = 0; i < 50; i++) {
        assertThat(node.get("key" + i)).as("memory has it").isEqualTo("value" + i);
      }
      node.coldReader.close();
    }
  }

  @Test
  void refusesWhenTooMuchIsWaiting() throws IOException {
    try (SimCheckpoint node = cold(12)) {
      List<String> done = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        assertThat(node.coldReader.load(List.of(key(node, i)), failure -> done.add("" + failure)))
            .isTrue();
      }
      assertThat(done).isEmpty();
      assertThat(node.coldReader.load(List.of(key(node, 9)), failure -> done.add("refused")))
          .isFalse();
      node.coldReader.close();
      assertThat(done).hasSize(8).allMatch(text -> text.contains("closing"));
      assertThat(node.coldReader.load(List.of(key(node, 9)), failure -> done.add("" + failure)))
          .isTrue();
      assertThat(done).hasSize(9).last().asString().contains("closing");
    }
  }

  @Test
  void aFailureReachesWhoAsked() throws IOException {
    try (SimCheckpoint node = cold(1)) {
      node.store.failAt(node.store.calls(), ModelStore.Fault.FAIL);
      node.coldReader.start(ReaderThreads.fixed(1), Thread.ofPlatform().daemon().factory());
      CompletableFuture<@Nullable StoreException> done = new CompletableFuture<>();
      node.coldReader.load(List.of(key(node, 0)), done::complete);
      assertThat(done.join()).isInstanceOf(StoreException.class);
      node.coldReader.close();
    }
  }

  @Test
  void whatIsDamagedForOneIsNothingToTheOthers() throws IOException {
    try (SimCheckpoint node = cold(6)) {
      Bytes bad = Bytes.utf8("key3");
      int slot = Slot.of(bad.array());
      node.store.damage(
          new StoreKey().entry(0, slot, order(node, bad), bad.array()).copy(), new byte[3]);
      List<CompletableFuture<@Nullable StoreException>> loads = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        CompletableFuture<@Nullable StoreException> done = new CompletableFuture<>();
        node.coldReader.load(List.of(key(node, i)), done::complete);
        loads.add(done);
      }
      node.coldReader.start(ReaderThreads.fixed(1), Thread.ofPlatform().daemon().factory());
      for (int i = 0; i < 6; i++) {
        if (i == 3) {
          assertThat(loads.get(i).join()).isInstanceOf(CorruptStoreException.class);
        } else {
          assertThat(loads.get(i).join()).isNull();
          assertThat(node.get("key" + i)).isEqualTo("value" + i);
        }
      }
      node.coldReader.close();
    }
  }

  @Test
  void showsTheKeysOfAnOrderRange() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < 200; i++) {
        node.set("{slot}" + i, "value");
      }
      node.checkpoint();
      int slot = Slot.of(Bytes.utf8("{slot}").array());
      long third = (1L << 32) / 3;
      List<Bytes> all = new ArrayList<>();
      node.coldReader.visit(0, slot, 0, 1L << 32, (order, key, kind, expiry) -> all.add(key));
      List<Bytes> parts = new ArrayList<>();
      node.coldReader.visit(0, slot, 0, third, (order, key, kind, expiry) -> parts.add(key));
      assertThat(parts).isNotEmpty().hasSizeLessThan(200);
      node.coldReader.visit(0, slot, third, 1L << 32, (order, key, kind, expiry) -> parts.add(key));
      assertThat(parts).isEqualTo(all).hasSize(200);
      assertThat(all).isSortedAccordingTo((a, b) -> Long.compare(order(node, a), order(node, b)));
    }
  }

  @Test
  void aDamagedRowEndsAWalk() throws IOException {
    try (SimCheckpoint node = cold(1)) {
      Bytes key = Bytes.utf8("key0");
      int slot = Slot.of(key.array());
      byte[] row = new StoreKey().entry(0, slot, order(node, key), key.array()).copy();
      node.store.damage(row, new byte[3]);
      assertThatThrownBy(() ->
              node.coldReader.visit(0, slot, 0, 1L << 32, (order, found, kind, expiry) -> true))
          .isInstanceOf(UncheckedIOException.class)
          .hasCauseInstanceOf(CorruptStoreException.class);
    }
  }

  @Test
  void aGuessIsOnlyOfAKeyThatMemoryDoesNotKnow() throws IOException {
    try (SimCheckpoint node = cold(2)) {
      node.coldReader.loadNow(List.of(requireNonNull(guess(node, "key0"))));
      assertThat(guess(node, "key0")).isNull();
      assertThat(guess(node, "key1")).isNotNull();
      assertThat(guess(node, "in a slot of which the store has nothing")).isNull();
      node.store.failAt(node.store.calls(), ModelStore.Fault.FAIL);
      assertThat(node.get("key0")).as("memory has it").isEqualTo("value0");
    }
  }

  @Test
  void guessesThatTakeMuchAreNotRead() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      List<String> keys = List.of("in pieces", "first", "second", "third");
      for (String key : keys) {
        node.set(key, "x".repeat(key.equals("in pieces") ? 300_000 : 150_000));
      }
      node.checkpoint();
      node.evictAll();
      load(node.coldReader, keys.stream().map(key -> requireNonNull(guess(node, key))).toList());
      assertThat(keys.stream().filter(key -> guess(node, key) != null))
          .containsExactly("in pieces", "third");
    }
  }

  @Test
  void guessesThatAreReadOneAfterAnotherEndSoon() throws IOException {
    try (SimCheckpoint node = cold(5)) {
      Clock byReads = byReads(node, ColdLoad.TURN_NS / 3);
      ColdReader reader = new ColdReader(node.recovery.keyspace(), node.store, byReads, 8);
      load(reader, firstWithGuesses(node, 5));
      assertThat(reader.loadedKeys()).isEqualTo(3);
      assertThat(guess(node, "key2")).isNull();
      assertThat(guess(node, "key3")).isNotNull();
    }
  }

  @Test
  void aGuessThatFailsIsNothingToWhoAsked() throws IOException {
    try (SimCheckpoint node = cold(2)) {
      node.store.failAt(node.store.calls() + 1, ModelStore.Fault.FAIL);
      load(node.coldReader, firstWithGuesses(node, 2));
      assertThat(guess(node, "key0")).isNull();
      assertThat(guess(node, "key1")).isNotNull();
    }
  }

  /// Each key takes a whole turn. If the requests just took turns, all would be nearly complete,
  /// with their keys kept in memory, before the first one is. The bound is 4 MiB and two requests.
  @ParameterizedTest
  @CsvSource({"100000, 12, 8, 58", "1100000, 6, 2, 4"})
  void requestsForSeveralKeysDoNotFillMemoryHalfDone(
      int valueBytes, int requests, int keysEach, int mostInMemory) throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < requests * keysEach; i++) {
        node.set("key" + i, "x".repeat(valueBytes));
        node.commit();
      }
      node.checkpoint();
      node.evictAll();
      List<ColdKey> all =
          IntStream.range(0, requests * keysEach).mapToObj(i -> key(node, i)).toList();
      List<CompletableFuture<Long>> inMemory = new ArrayList<>();
      try (ColdReader reader =
          new ColdReader(
              node.recovery.keyspace(), node.store, byReads(node, ColdLoad.TURN_NS), 999)) {
        for (int i = 0; i < all.size(); i += keysEach) {
          CompletableFuture<Long> then = new CompletableFuture<>();
          reader.load(
              all.subList(i, i + keysEach),
              _ -> then.complete(all.stream().filter(key -> !node.residence.lacks(key)).count()));
          inMemory.add(then.orTimeout(10, TimeUnit.SECONDS));
        }
        reader.start(ReaderThreads.fixed(1), Thread.ofPlatform().daemon().factory());
        assertThat(inMemory.stream().map(CompletableFuture::join).sorted().toList().getFirst())
            .isBetween((long) keysEach, (long) mostInMemory);
      }
      assertThat(all).noneMatch(node.residence::lacks);
    }
  }

  /// A clock on which each call of the store takes so long.
  private static Clock byReads(SimCheckpoint node, long readNs) {
    return new Clock() {
      @Override
      public long wallMs() {
        return node.clock.wallMs();
      }

      @Override
      public long monotonicNs() {
        return node.store.calls() * readNs;
      }
    };
  }

  /// Loads on one thread, and closes the reader.
  private static void load(ColdReader reader, List<ColdKey> keys) {
    try (reader) {
      reader.start(ReaderThreads.fixed(1), Thread.ofPlatform().daemon().factory());
      CompletableFuture<@Nullable StoreException> done = new CompletableFuture<>();
      assertThat(reader.load(keys, done::complete)).isTrue();
      assertThat(done.join()).isNull();
    }
  }

  private static List<ColdKey> firstWithGuesses(SimCheckpoint node, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> i == 0 ? key(node, i) : requireNonNull(guess(node, "key" + i)))
        .toList();
  }

  private static @Nullable ColdKey guess(SimCheckpoint node, String word) {
    long address = Native.allocate(word.length());
    try {
      Native.copyIn(Bytes.utf8(word).array(), 0, word.length(), address);
      return node.residence.guess(0, address, word.length());
    } finally {
      Native.free(address, word.length());
    }
  }

  private static long order(SimCheckpoint node, Bytes key) {
    return node.residence.order(key);
  }

  private static ColdKey key(SimCheckpoint node, int number) {
    Bytes key = Bytes.utf8("key" + number);
    return node.residence.coldKey(0, Slot.of(key.array()), key, true);
  }

  /// A node with so many keys, none of them in memory.
  static SimCheckpoint cold(int keys) throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    for (int i = 0; i < keys; i++) {
      node.set("key" + i, "value" + i);
    }
    node.checkpoint();
    node.evictAll();
    return node;
  }
}
