package io.trivet.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The bound of the cache.
final class ScriptCacheTest {

  @Test
  void aFloodOfEvalsPushesOutItsOwnOldestAndNothingThatWasLoaded() {
    try (Interpreters interpreters = new Interpreters(() -> 16 << 20)) {
      ScriptCache cache = new ScriptCache(interpreters, 2_000);
      Script loaded = cache.load(Bytes.utf8("return 'loaded'"));
      List<Script> flood =
          IntStream.range(0, 20).mapToObj(i -> cache.evaluated(Bytes.utf8("return " + i))).toList();
      assertThat(cache.bytes()).isBetween(1_500L, 2_000L);
      assertThat(cache.find(Bytes.utf8(loaded.name()))).isSameAs(loaded);
      assertThat(cache.find(Bytes.utf8(flood.getFirst().name()))).isNull();
      assertThat(cache.find(Bytes.utf8(flood.getLast().name()))).isSameAs(flood.getLast());
    }
  }

  @Test
  void anEvalAfterAnEvictionOrAFlushMakesItsShaKnownAgain() {
    try (Interpreters interpreters = new Interpreters(() -> 16 << 20)) {
      ScriptCache cache = new ScriptCache(interpreters, 2_000);
      Bytes text = Bytes.utf8("return 'first'");
      Bytes sha = Bytes.utf8(cache.evaluated(text).name());

      IntStream.range(0, 20).forEach(i -> cache.evaluated(Bytes.utf8("return " + i)));
      assertThat(cache.evaluated(text)).isSameAs(cache.find(sha));

      cache.flush();
      assertThat(cache.evaluated(text)).isSameAs(cache.find(sha));
    }
  }
}
