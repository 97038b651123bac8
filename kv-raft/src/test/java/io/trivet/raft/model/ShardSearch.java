package io.trivet.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.model.Search.Result;
import java.util.EnumSet;
import java.util.Set;

/// Checks every [Property] of the real rules in one scenario.
final class ShardSearch {
  private static final boolean IS_FULL = "full".equals(System.getProperty("trivet.model"));

  private ShardSearch() {}

  /// Searches the second scenario under `-Dtrivet.model=full`, and else the first.
  static Set<ShardStep> exhaust(Scenario usual, Scenario full) {
    return exhaust(IS_FULL ? full : usual);
  }

  /// Fails with a counterexample, or returns the steps that occurred.
  static Set<ShardStep> exhaust(Scenario scenario) {
    long startNs = System.nanoTime();
    ShardModel model = new ShardModel(new ShardRules(), scenario, EnumSet.allOf(Property.class));
    Result<ShardStep> result = new Search<>(model).run();
    System.out.printf(
        "%,d states, %d steps deep, %d ms: %s%n",
        result.states(), result.depth(), (System.nanoTime() - startNs) / 1_000_000, scenario);
    assertThat(result.counterExample())
        .withFailMessage(() -> String.join("\n", result.counterExample()))
        .isEmpty();
    return result.steps();
  }
}
