package io.trivet.storage.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The relations between scopes agree with the keys that they contain.
final class KeyScopeTest {
  private static final List<Bytes> KEYS =
      Stream.of("", "a", "aa", "ab", "b", "c").map(Bytes::utf8).toList();

  @Test
  void containmentAndOverlapFollowFromTheKeys() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      KeyScope one = anyScope(random);
      KeyScope other = anyScope(random);
      assertThat(one.contains(other))
          .as("%s contains %s", one, other)
          .isEqualTo(keysOf(one).containsAll(keysOf(other)));
      assertThat(one.overlaps(other))
          .as("%s overlaps %s", one, other)
          .isEqualTo(!Collections.disjoint(keysOf(one), keysOf(other)));
    }
  }

  private static KeyScope anyScope(Random random) {
    return new KeyScope(
        random.ints(random.nextInt(3), 0, 3).boxed().toList(),
        random.ints(random.nextInt(3), 0, KEYS.size()).mapToObj(KEYS::get).toList());
  }

  private static List<String> keysOf(KeyScope scope) {
    return IntStream.range(0, 4)
        .boxed()
        .flatMap(database ->
            KEYS.stream()
                .filter(key -> scope.contains(database, key))
                .map(key -> database + " " + key))
        .toList();
  }
}
