package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KeyPositionsTest {
  @Test
  void keepsLongPatternsAndTheirExceptions() {
    SplittableRandom random = new SplittableRandom(1);
    KeyPositions positions = new KeyPositions();
    for (int round = 0; round < 30; round++) {
      int[] words = new int[random.nextInt(4000)];
      int[] bits = new int[words.length];
      positions.clear();
      for (int i = 0; i < words.length; i++) {
        words[i] = random.nextInt(2000) == 0 ? 1 : i * (1 + round % 3);
        bits[i] = random.nextInt(2000) == 0 ? 1 : 2;
        positions.add(words[i], bits[i]);
      }
      assertThat(IntStream.range(0, positions.count()).map(positions::word).toArray())
          .isEqualTo(words);
      assertThat(IntStream.range(0, positions.count()).map(positions::flagBits).toArray())
          .isEqualTo(bits);
    }
  }
}
