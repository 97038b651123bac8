package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.cluster.Await;
import io.trivet.server.crossshard.call.LuaHomeScripts;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.resp.Request;
import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Concurrent large requests stay within the heap of their home and of their shards (ADR 0094).
final class LargeRequestsTest {
  private static final int VALUE_BYTES = 100_000;
  private static final String VALUE = "v".repeat(VALUE_BYTES);

  private final ThreeShards cluster = new ThreeShards();
  private final RequestMemory results = new RequestMemory(80 * VALUE_BYTES);

  LargeRequestsTest() {
    cluster.shard(1).results = results;
    cluster.local("SET {c} " + VALUE);
    cluster.local("SET {a} " + VALUE);
  }

  @AfterEach
  void nothingStaysCounted() {
    cluster.close();
    assertThat(cluster.shards).allMatch(shard -> shard.results.budget().usedBytes() == 0);
  }

  /// Leaves the shard's branches room for two and a half values.
  private void shrinkHeap(int shard) {
    cluster.shard(shard).results = new RequestMemory(20 * VALUE_BYTES);
    cluster.failOver(shard);
  }

  private RequestMemory.Lease takeAllResultMemory() {
    RequestMemory.Lease other = results.lease();
    assertThat(other.hasTurn(Long.MAX_VALUE)).isTrue();
    return other;
  }

  @Test
  void manyReadersTakeTurnsAndAllGetTheirReplies() {
    List<Started> readers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      readers.add(cluster.start(1, "MGET {c} {a}"));
    }
    long mostBytes = 0;
    while (cluster.deliver()) {
      mostBytes = Math.max(mostBytes, results.budget().usedBytes());
    }
    cluster.settle();

    assertThat(mostBytes).isBetween(2L * VALUE_BYTES, 10L * VALUE_BYTES);
    assertThat(readers).allMatch(each -> each.text().equals(VALUE + " " + VALUE));
  }

  /// T4.
  @Test
  void aWriterWaitsForMemoryWithoutReservationsAndTakesEffectOnce() {
    RequestMemory.Lease other = takeAllResultMemory();

    Started writer = cluster.exec(1, List.of(), "INCR {b}n", "INCR {c}n", "GET {a}");

    assertThat(writer.answer).isNull();
    assertThat(cluster.run(1, "MGET {b}n {c}n").text()).isEqualTo("$-1 $-1");
    other.release();
    cluster.settle();
    assertThat(writer.text()).isEqualTo(":1 :1 " + VALUE);
  }

  @Test
  void aWaitForMemoryEndsWithItsClientOrItsEpoch() {
    RequestMemory.Lease other = takeAllResultMemory();
    Started cancelled = cluster.run(1, "MGET {c} {a}");
    Started rerouted = cluster.run(1, "MGET {c} {a}");

    cancelled.command.cancel();
    cluster.failOver(1);
    other.release();
    cluster.settle();

    assertThat(cancelled.answer).isEqualTo(new Answer.Cancelled());
    assertThat(rerouted.answer).isEqualTo(new Answer.Reroute(null));
  }

  @Test
  void aLargeRequestRunsAloneUpToTheBudget() {
    assertThat(cluster.run(1, "MGET" + " {c} {a}".repeat(19)).text()).startsWith(VALUE);
    assertThat(cluster.run(1, "MGET" + " {c} {a}".repeat(21)).text()).contains("too much data");
  }

  private static String numbered(String format, int count) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining());
  }

  /// The names of these keys take 3% of the budget.
  @Test
  void claimsCountWithTheirObjects() {
    shrinkHeap(2);
    assertThat(cluster.run(1, "DEL {a}" + numbered(" {c}%d", 6_000)).text())
        .contains("too much data");
    assertThat(cluster.run(1, "DEL {a}" + numbered(" {c}%d", 3_000)).text()).isEqualTo(":1");
  }

  /// Waiting would not help, so the answer comes without any time passing.
  @Test
  void homeAndItsOwnBranchShareOneBudget() {
    shrinkHeap(2);
    String request = "MGET" + " {c} {a}".repeat(3);
    assertThat(cluster.run(1, request).text()).startsWith(VALUE);
    assertThat(cluster.run(2, request).text()).contains("too much data");
  }

  @Test
  void resultsCountAsDecoded() {
    shrinkHeap(1);
    cluster.local("RPUSH {c}list" + " 1".repeat(1_000));
    String[] reads = Collections.nCopies(30, "LRANGE {c}list 0 -1").toArray(String[]::new);
    assertThat(cluster.exec(1, List.of(), reads).text()).contains("too much data");
  }

  @Test
  void theResultsOfFinishedCommandsAreReleased() {
    shrinkHeap(1);
    String[] reads = Collections.nCopies(30, "PFCOUNT {c} {a}").toArray(String[]::new);
    assertThat(cluster.exec(1, List.of(), reads).text()).startsWith("-WRONGTYPE");
  }

  /// LMOVE needs two rounds, which puts each SETBIT into a step of its own.
  @Test
  void thePaddingOfAllStepsMustFitIntoMemory() {
    cluster.shard(2).node.memoryRoom(500_000);
    String[] lines = numbered("SETBIT {c}%d 1600000 1,LMOVE {a}l {b}l LEFT LEFT,", 3).split(",");
    assertThat(cluster.exec(1, List.of(), lines).text()).startsWith("-EXECABORT").contains("OOM");
    assertThat(cluster.local("EXISTS {c}0")).isEqualTo(":0");
    assertThat(cluster.exec(1, List.of(), lines[0], lines[1], lines[2]).text()).startsWith(":0");
  }

  @Test
  void requestsAreRetriedWhileAShardIsShortOfHeap() {
    shrinkHeap(2);
    List<Started> writers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writers.add(cluster.start(1, "MSET {c}" + i + " " + VALUE + " {a}" + i + " x"));
    }
    for (int i = 0; i < 20; i++) {
      writers.add(cluster.start(3, "MGET {c} {b}"));
    }

    cluster.pass(2_000);

    assertThat(writers).allMatch(each -> each.text().matches("\\+OK|v+ \\$-1"));
  }

  @Test
  void stepsThatWaitForReservationsCountOnTheirShard() {
    shrinkHeap(2);
    Started holder = cluster.start(3, "MSET {c} 1 {a} 1");
    cluster.isLost = TransactionMessage.Commit.class::isInstance;
    cluster.settle();
    assertThat(holder.text()).isEqualTo("+OK");
    cluster.sent.clear();

    List<Started> writers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      writers.add(cluster.run(1, "MSET {b}" + i + " x {c} " + VALUE));
    }

    assertThat(cluster.sent)
        .anyMatch(each -> each instanceof TransactionMessage.Refused(_, Outcome.HeapShort _));
    cluster.isLost = _ -> false;
    cluster.pass(2_000);
    assertThat(writers).allMatch(each -> each.text().equals("+OK"));
  }

  @Test
  void scriptsThatWaitForTheirTurnHoldNoThread() {
    RequestMemory.Lease other = takeAllResultMemory();
    List<Started> large = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      large.add(eval("return #redis.call('GET', '{c}')"));
    }

    assertThat(await(eval("return redis.call('INCR', '{a}n')"))).isEqualTo(":1");
    assertThat(large).allMatch(each -> each.answer == null);
    other.release();
    assertThat(large).allMatch(each -> await(each).equals(":" + VALUE_BYTES));
  }

  @Test
  void scriptsThatWaitForALongAttemptHoldNoThread() {
    cluster.local("RPUSH cold" + (" " + "e".repeat(1000)).repeat(200));
    cluster.ownerOf("cold").node.evictPages("cold");
    cluster.ownerOf("cold").node.disk().hold();
    Started holder = cluster.exec(2, List.of(), "LSET cold 100 new", "SET {a}held 0");
    cluster.pass(600);
    List<Started> waiting = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      waiting.add(eval("return redis.call('LINDEX', 'cold', 100)"));
    }

    assertThat(await(eval("return redis.call('INCR', '{a}n')"))).isEqualTo(":1");
    assertThat(holder.answer).isNull();
    cluster.ownerOf("cold").node.disk().release();
    cluster.pass(200);
    assertThat(waiting).allMatch(each -> await(each).equals("new"));
  }

  @Test
  void aScriptWaitsUntilThereIsMemoryForLua() {
    RequestBudget.Account others = cluster.shard(1).node.requestBudget().newAccount();
    others.hold(RequestBudget.NODE_BYTES);
    Started script =
        eval(
            "local n = redis.call('INCR', '{a}n') local kept = {}"
                + " for i = 1, 4 do kept[i] = string.rep(i, 1e6) end redis.call('PING') return n");
    runUntil(() ->
        cluster.sent.stream().anyMatch(TransactionMessage.Abort.class::isInstance)
            || script.answer != null);
    assertThat(script.text()).isEmpty();

    others.hold(0);

    assertThat(await(script)).isEqualTo(":1");
  }

  private Started eval(String script) {
    return cluster.start(
        1,
        cluster.single(0, Request.of("EVAL", script, "0")),
        LuaHomeScripts.of(cluster.shard(1).node));
  }

  private String await(Started script) {
    runUntil(() -> script.answer != null);
    return script.text();
  }

  private void runUntil(BooleanSupplier isDone) {
    Await.until(
        "the scripts have advanced",
        () -> {
          cluster.pass(1);
          return isDone.getAsBoolean();
        });
  }

  @Test
  void aLastingShortageOfAShardEndsWithOomAndNoEffect() {
    shrinkHeap(2);
    cluster.shard(2).transactions.countQueued(10 * VALUE_BYTES);

    Started refused = cluster.run(1, "MSET {b} 1 {c} x" + VALUE);
    cluster.pass(11_000);

    assertThat(refused.text()).startsWith("-OOM too many large requests");
    cluster.shard(2).transactions.countQueued(-10 * VALUE_BYTES);
    assertThat(cluster.run(1, "EXISTS {b} {c}").text()).isEqualTo(":1");
  }
}
