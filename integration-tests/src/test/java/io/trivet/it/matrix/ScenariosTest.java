package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The slow tests of this package cover what they claim.
final class ScenariosTest {
  @Test
  void fewScenariosCoverEveryPossiblePair() {
    List<Scenario> chosen = Scenarios.pairwise(1);

    assertThat(pairs(chosen)).isEqualTo(pairs(Scenarios.all()));
    assertThat(chosen).hasSizeLessThan(100);
  }

  @Test
  void everyServerModeAndPlacementHasItsTest() {
    assertThat(tests(MatrixPairsTest.class) + tests(MatrixTieredTest.class))
        .isEqualTo(Server.values().length);
    assertThat(tests(MatrixProductTest.class)).isEqualTo(Placement.values().length);
  }

  private static Set<List<Enum<?>>> pairs(List<Scenario> scenarios) {
    return scenarios.stream().flatMap(s -> Scenarios.pairs(s).stream()).collect(Collectors.toSet());
  }

  private static long tests(Class<?> type) {
    return Stream.of(type.getDeclaredMethods())
        .filter(m -> m.isAnnotationPresent(Test.class))
        .count();
  }
}
