package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// SORT with patterns needs memory for its elements and weights, not for all that GET could name.
final class PatternReadsTest {
  @Test
  void fetchesWeightsInBatchesAndValuesOnlyWithinTheLimit() {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.local(
          "RPUSH users"
              + IntStream.range(0, 5_000).mapToObj(i -> " " + i).collect(Collectors.joining()));
      cluster.run(1, "MSET rank:4999 -2 rank:2500 -1 name:4999 last name:2500 middle");
      cluster.sent.clear();

      String reply = cluster.run(1, "SORT users BY rank:* LIMIT 0 3 GET # GET name:*").text();

      assertThat(reply).isEqualTo("4999 last 2500 middle 0 $-1");
      List<Step> steps =
          cluster.sent.stream()
              .filter(TransactionMessage.Execute.class::isInstance)
              .map(each -> ((TransactionMessage.Execute) each).step())
              .toList();
      assertThat(steps)
          .hasSizeBetween(6, 14)
          .allMatch(step -> step.claims().size() <= 2 && step.commands().length() < 32 << 10)
          .noneMatch(step -> step.commands().toString().contains("name:1"));
    }
  }
}
