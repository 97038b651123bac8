package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.Slot;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PrefetcherTest {

  /// Else it would fetch the wrong cells, and nothing but time would tell.
  @Test
  void aKeyOnTheHeapHasTheHashOfItsBytes() {
    SplittableRandom random = new SplittableRandom(1);
    try (KeyArena arena = new KeyArena()) {
      for (int length = 0; length < 40; length++) {
        byte[] key = new byte[length];
        random.nextBytes(key);
        assertThat(KeyHash.of(key, 4711)).isEqualTo(KeyHash.of(arena.copy(key), length, 4711));
      }
    }
  }

  /// A read just behind the last byte would stay inside the allocation, and go unnoticed.
  @Test
  void aBitmapEndsWithItsLastByte() {
    assertThat(LongStream.of(-1, 0, 7, 8, 79, 80).map(bit -> Prefetcher.byteIndex(bit, 10)))
        .containsExactly(-1L, 0L, 0L, 1L, 9L, -1L);
  }

  /// A read far behind it would end the process.
  @Test
  void readsNothingBehindABitmap() throws IOException {
    int bytes = 100_000;
    try (SimCheckpoint node = new SimCheckpoint();
        KeyArena arena = new KeyArena()) {
      node.set("bits", "b".repeat(bytes));
      Prefetcher prefetcher = new Prefetcher(node.recovery.keyspace());
      long last = 8L * bytes - 1;
      for (Object offset : List.of(0, last, last + 1, last + 800, -8, "9999999999", "x", "")) {
        byte[] word = Bytes.utf8(offset.toString()).array();
        prefetcher.add(arena.copy(Bytes.utf8("bits").array()), 4);
        prefetcher.addElement(arena.copy(word), word.length);
      }
      assertThatCode(prefetcher::fetch).doesNotThrowAnyException();
    }
  }

  @Test
  void leavesLocksAndCountersAsTheyWere() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint();
        KeyArena arena = new KeyArena()) {
      node.set("a", "");
      node.set("{a}long", "v".repeat(500));
      node.set("held", "v");
      for (int i = 0; i < 200; i++) {
        Bytes member = Bytes.utf8("member" + i);
        node.change(
            "{a}set", txn -> txn.edit(CollectionType.SET, Bytes.utf8("{a}set")).add(member));
      }
      Keyspace keyspace = node.recovery.keyspace();
      int held = Slot.of("held".getBytes(StandardCharsets.UTF_8));
      keyspace.locks().lock(held);
      Prefetcher prefetcher = new Prefetcher(keyspace);
      for (int database = 0; database < 2; database++) {
        for (String key : new String[] {"{a}long", "{a}set", "a", "{a}set", "held", "absent", ""}) {
          prefetcher.useDatabase(database);
          prefetcher.add(arena.copy(key.getBytes(StandardCharsets.UTF_8)), key.length());
          prefetcher.addElement(arena.copy(Bytes.utf8("member7").array()), 7);
        }
        prefetcher.fetch();
      }
      assertThat(IntStream.range(0, Slot.COUNT).filter(slot -> keyspace.locks().touch(slot) != 0))
          .containsExactly(held);
      assertThat(keyspace.hits() + keyspace.misses()).isZero();
      keyspace.locks().unlock(held);
    }
  }
}
