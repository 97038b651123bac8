package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.reply.Reply;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command table refuses a routing that contradicts the published hints.
final class RoutingHintsTest {
  @ParameterizedTest
  @CsvSource({
    "LOCAL,       SAME, request_policy:all_shards",
    "KEYS,        SAME, request_policy:multi_shard",
    "MULTI_SHARD, SAME, nondeterministic_output",
    "ALL_SHARDS,  MIN,  request_policy:all_shards response_policy:agg_sum"
  })
  void refusesAContradiction(RequestPolicy request, ResponsePolicy response, String hints) {
    CommandSpec spec =
        CommandSpec.named("X")
            .since("1.0.0")
            .summary("Reads.")
            .complexity("O(1)")
            .flags(CommandFlag.READONLY)
            .hints(hints.split(" ", -1))
            .routing(Routing.of(request, response))
            .handler((KeyspaceHandler) (_, _) -> Reply.OK);

    assertThatThrownBy(() -> CommandTable.of(List.of(spec)))
        .hasMessageContaining("contradicts its hints");
  }
}
