package io.trivet.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.model.Search.Result;
import java.util.Arrays;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The positive control of [ShardModel]: each property, checked alone, catches a planted bug in a
/// scenario that the real rules pass.
@Tag("controls")
final class ShardBugTest {

  @ParameterizedTest
  @EnumSource
  void isCaught(ShardBug bug) {
    for (Property property : bug.violated) {
      ShardModel model = new ShardModel(bug.rules, bug.scenario, EnumSet.of(property));
      Result<ShardStep> result = new Search<>(model).run();
      System.out.printf("%s, %,d states:%n", bug, result.states());
      result.counterExample().forEach(line -> System.out.println("    " + line));
      assertThat(result.counterExample()).endsWith(property.message());
    }
    ShardSearch.exhaust(bug.scenario);
  }

  @Test
  void everyPropertyHasABug() {
    assertThat(Arrays.stream(ShardBug.values()).flatMap(bug -> bug.violated.stream()))
        .contains(Property.values());
  }
}
