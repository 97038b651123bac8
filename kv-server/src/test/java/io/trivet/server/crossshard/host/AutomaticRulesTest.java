package io.trivet.server.crossshard.host;

import static io.trivet.server.crossshard.host.AutomaticRules.INTERVAL_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.storage.key.PlacementRules;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which rules `auto-colocate` adds, and when.
final class AutomaticRulesTest {
  private final AutomaticRules automatic = new AutomaticRules();

  @Test
  void itsOwnChangeDoesNotShortenTheInterval() {
    assertThat(automatic.choose(frequent("a:", "b:"), 0)).isEqualTo("a:");
    automatic.follow(PlacementRules.parse("2,a:"));

    assertThat(automatic.choose(frequent("a:", "b:"), INTERVAL_NS - 1)).isNull();
    assertThat(automatic.choose(frequent("a:", "b:"), INTERVAL_NS)).isEqualTo("b:");
  }

  @Test
  void itNeitherUndoesARemovalNorOverridesARule() {
    automatic.follow(PlacementRules.parse("2,a:,bq:*:"));
    automatic.follow(PlacementRules.parse("3,app:jobs:*:,bq:*:,tenant*:"));

    assertThat(automatic.choose(frequent("a:", "bq:", "app:*:", "tenant-x:", "c:"), 0))
        .isEqualTo("c:");
  }

  private static List<KeyPrefixes.Count> frequent(String... prefixes) {
    return Stream.of(prefixes)
        .map(each -> new KeyPrefixes.Count(each, KeyPrefixes.FREQUENT_REQUESTS))
        .toList();
  }
}
