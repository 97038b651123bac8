package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Listing the recently used keys of one copy, and preloading them on another.
final class HotKeysTest {
  @Test
  void listsEachRecentlyUsedKeyOnceInBoundedPages() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("idle", "v");
      node.set("read", "v");
      node.clock.advanceMs(HotKeys.MAX_IDLE_MS + 1_000);
      assertThat(node.get("read")).isEqualTo("v");
      node.set("k".repeat(HotKeys.MAX_KEY_BYTES + 1), "v");
      node.set("deleted", "v");
      node.remove("deleted");
      List<HotKeys.Name> expected = new ArrayList<>(List.of(name("read")));
      for (int i = 0; i < 900; i++) {
        String key = (i % 3 == 0 ? "spread" : "{one slot}") + i;
        node.set(key, "v");
        expected.add(name(key));
      }

      List<HotKeys.Name> listed = new ArrayList<>();
      for (long cursor = 0; cursor < HotKeys.END; ) {
        HotKeys page = HotKeys.list(node.recovery.keyspace(), cursor, node.clock.wallMs());
        assertThat(page.next()).isGreaterThan(cursor);
        assertThat(page.names()).hasSizeLessThanOrEqualTo(HotKeys.MAX_NAMES);
        listed.addAll(page.names());
        cursor = page.next();
      }

      assertThat(listed).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void preloadsOnlyTheNamedKeysAndKeepsNewerValues() throws IOException {
    try (SimCheckpoint node = cold(4);
        ColdReader reader = node.coldReader) {
      node.set("key1", "newer");
      node.remove("key2");
      KeyPreloader preloader = reader.preloader(() -> true);
      HotKeys.Name ofMissingDatabase = new HotKeys.Name(1_000, Bytes.utf8("key3"));

      load(preloader, List.of(ofMissingDatabase, name("key0"), name("key1"), name("key2")));

      assertThat(isCold(node, "key0")).isFalse();
      assertThat(isCold(node, "key3")).isTrue();
      assertThat(node.get("key0")).isEqualTo("value0");
      assertThat(node.get("key1")).isEqualTo("newer");
      assertThat(node.get("key2")).isNull();
    }
  }

  @Test
  void wantsNoPageOnceAllKeysAreInMemory() throws IOException {
    try (SimCheckpoint node = cold(1);
        ColdReader reader = node.coldReader) {
      KeyPreloader preloader = reader.preloader(() -> true);
      assertThat(preloader.nextCursor(0) >>> 32).isEqualTo(Slot.of(Bytes.utf8("key0").array()));

      load(preloader, List.of(name("key0")));

      assertThat(preloader.nextCursor(0)).isEqualTo(HotKeys.END);
    }
  }

  @Test
  void stopsWhenSpareMemoryIsUsedUp() throws IOException {
    try (SimCheckpoint node = cold(3);
        ColdReader reader = node.coldReader) {
      KeyPreloader preloader = reader.preloader(() -> isCold(node, "key1"));

      load(preloader, IntStream.range(0, 3).mapToObj(i -> name("key" + i)).toList());

      assertThat(isCold(node, "key1")).isFalse();
      assertThat(isCold(node, "key2")).isTrue();
      assertThat(preloader.nextCursor(0)).isEqualTo(HotKeys.END);
    }
  }

  private static void load(KeyPreloader preloader, List<HotKeys.Name> names) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    preloader.load(names, () -> done.complete(true));
    done.join();
  }

  private static boolean isCold(SimCheckpoint node, String text) {
    Bytes key = Bytes.utf8(text);
    return node.residence.lacks(node.residence.coldKey(0, Slot.of(key.array()), key, true));
  }

  private static HotKeys.Name name(String key) {
    return new HotKeys.Name(0, Bytes.utf8(key));
  }

  private static SimCheckpoint cold(int keys) throws IOException {
    SimCheckpoint node = ColdReaderTest.cold(keys);
    node.recovery.keyspace().room((_, _) -> true);
    node.coldReader.start(ReaderThreads.fixed(1), Thread.ofPlatform().daemon().factory());
    return node;
  }
}
