package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// SORT with patterns needs memory for its elements and weights, not for all that GET could name.
final class PatternReadsTest {
  @Test
  void concurrentSortsIgnoreExpiredAndMistypedWeights() {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.local("RPUSH tags a b c");
      cluster.local("SET w{a} 5");
      cluster.local("SET w{b} 9 PX 10");
      cluster.local("SADD w{c} 7");
      cluster.pass(50);

      var first = cluster.start(1, "SORT_RO tags BY w{*}");
      var second = cluster.start(3, "SORT_RO tags BY w{*} DESC GET w{*}");
      var stored = cluster.start(2, "SORT tags BY w{*} STORE tags");
      cluster.pass(500);

      assertThat(first.text()).isEqualTo("b c a");
      assertThat(second.text()).isEqualTo("5 $-1 $-1");
      assertThat(stored.text()).isEqualTo(":3");
    }
  }

  @Test
  void theSortsOfOneRequestShareTheLimitOnReservedKeys() {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.local(
          "RPUSH users"
              + IntStream.range(0, 600).mapToObj(i -> " " + i).collect(Collectors.joining()));
      cluster.sent.clear();

      var exec =
          cluster.exec(1, List.of(), "SORT users BY a:* LIMIT 0 1", "SORT users BY b:* LIMIT 1 1");
      cluster.settle();

      assertThat(exec.text()).isEqualTo("0 1");
      List<String> reserved =
          cluster.sent.stream()
              .filter(TransactionMessage.Execute.class::isInstance)
              .flatMap(each -> ((TransactionMessage.Execute) each).step().claims().stream())
              .map(claim -> claim instanceof Claim.Key key ? key.key().toString() : "shard")
              .toList();
      assertThat(reserved)
          .contains("shard")
          .anyMatch(key -> key.startsWith("a:"))
          .noneMatch(key -> key.startsWith("b:"));
    }
  }

  /// Its rounds need no message, so nothing else would return to the event loop.
  @Test
  void aSortOfKeysAtItsHomeLetsTheEventLoopServeOthers() {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.local(
          "RPUSH {b}users"
              + IntStream.range(0, 60_000).mapToObj(i -> " " + i).collect(Collectors.joining()));
      cluster.shard(1).nsPerClockRead = 1_000_000;
      List<Long> turnsMs = new ArrayList<>(List.of(cluster.clock.wallMs()));

      var sort = cluster.start(1, "SORT_RO {b}users BY {b}rank:* LIMIT 0 1");
      takeTurns(cluster, sort, turnsMs);
      cluster.settle();

      assertThat(sort.text()).isEqualTo("0");
      long totalMs = turnsMs.getLast() - turnsMs.getFirst();
      assertThat(
              IntStream.range(1, turnsMs.size())
                  .mapToLong(i -> turnsMs.get(i) - turnsMs.get(i - 1))
                  .max()
                  .orElseThrow())
          .isLessThan(totalMs / 4);
    }
  }

  private static void takeTurns(ThreeShards cluster, ThreeShards.Started sort, List<Long> turnsMs) {
    long nowMs = cluster.clock.wallMs();
    if (nowMs != turnsMs.getLast()) {
      turnsMs.add(nowMs);
    }
    if (sort.answer == null) {
      cluster.shard(1).after(0, () -> takeTurns(cluster, sort, turnsMs));
    }
  }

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
