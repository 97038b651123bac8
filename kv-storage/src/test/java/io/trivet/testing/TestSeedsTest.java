package io.trivet.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TestSeedsTest {
  @Test
  void regressionsAndTheRequiredRangeRunWhateverTheBudget() {
    assertThat(run(Map.of())).containsExactly(77L, 2L, 1L, 3L);
    assertThat(run(Map.of("trivet.newSeedSeconds", "1"))).containsExactly(77L, 2L, 1L, 3L);
  }

  @Test
  void newSeedsFillTheRestOfTheBudget() {
    assertThat(run(Map.of("trivet.newSeedSeconds", "6", "trivet.rotation", "40")))
        .containsExactly(77L, 2L, 1L, 3L, 1_000_040L, 1_000_041L);
  }

  @Test
  void nextPartContinuesTheRange() {
    assertThat(run(Map.of("trivet.part", "1"))).containsExactly(77L, 2L, 4L, 5L, 6L);
  }

  @Test
  void replayRunsOneSeed() {
    assertThat(run(Map.of("trivet.seed", "9", "trivet.newSeedSeconds", "6"))).containsExactly(9L);
  }

  /// Each seed takes one second.
  private static List<Long> run(Map<String, String> properties) {
    Properties settings = new Properties();
    settings.putAll(properties);
    List<Long> ran = new ArrayList<>();
    Iterable<Long> seeds =
        new TestSeeds(1, 3, 77, 2).stream(settings, () -> TimeUnit.SECONDS.toNanos(ran.size()))
            ::iterator;
    seeds.forEach(ran::add);
    return ran;
  }
}
