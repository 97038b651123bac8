package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.cluster.Await;
import io.trivet.server.crossshard.call.LuaHomeScripts;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The scripts of one EXEC share their rounds, and act as if each had waited for its own (ADR
/// 0138).
final class ScriptPipelineTest {
  private static final String ADD_JOB =
      """
      local id = redis.call('incr', KEYS[1])
      if redis.call('exists', 'job:' .. id) == 1 then return 0 end
      redis.call('hset', 'job:' .. id, 'data', 'x')
      redis.call('rpush', KEYS[2], id)
      redis.call('publish', 'added', id)
      return id
      """;
  private static final String INCREMENT = "return redis.call('incr', KEYS[1])";

  private final ThreeShards cluster = new ThreeShards();
  private final NodeFixture home = cluster.shard(1).node;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aBulkOfJobsWithCountedIdsTakesFewRounds() {
    int jobs = 3 * CommandTransaction.MAX_PIPELINED_SCRIPTS + 1;
    NodeClient subscriber = home.connect();
    subscriber.ask("SUBSCRIBE", "added");

    assertThat(exec(Collections.nCopies(jobs, eval(ADD_JOB)))).isEqualTo(integers(1, jobs));

    assertThat(cluster.sent)
        .filteredOn(TransactionMessage.Execute.class::isInstance)
        .hasSizeLessThan(60);
    assertThat(cluster.run(1, "LRANGE {c} 0 -1").text())
        .isEqualTo(integers(1, jobs).replace(":", ""));
    assertThat(subscriber.take().lines().filter(line -> line.matches("\\d+")).map(Integer::valueOf))
        .hasSize(jobs)
        .isSorted();
  }

  @Test
  void aReplyThatBreaksItsSeriesRestartsTheAttemptOnce() {
    exec(Collections.nCopies(2, eval(ADD_JOB)));
    cluster.local("SET job:20 taken");
    cluster.sent.clear();

    assertThat(exec(Collections.nCopies(25, eval(ADD_JOB))))
        .isEqualTo(integers(3, 27).replace(":20", ":0"));
    assertThat(attempts()).isEqualTo(2);
    assertThat(cluster.local("LLEN {c}")).isEqualTo(":26");
  }

  @Test
  void wrongPredictionsRestartARequestOnlyAFewTimes() {
    List<Request> scripts =
        IntStream.range(0, 8)
            .mapToObj(
                i -> eval("return redis.call('set', KEYS[2], redis.call('incr', KEYS[1])) --" + i))
            .toList();
    exec(scripts);
    cluster.sent.clear();

    exec(scripts);

    assertThat(attempts()).isEqualTo(5);
    assertThat(cluster.local("GET {c}")).endsWith("\n16");
  }

  @Test
  void aScriptNeverReadsWhatAnEarlierOneWroteOnAWrongPrediction() {
    Request copy = eval("return redis.call('set', KEYS[2], redis.call('incr', KEYS[1]))");
    Request check =
        eval("local v = redis.call('mget', KEYS[1], KEYS[2]) while v[1] ~= v[2] do end return v");
    exec(List.of(copy));

    assertThat(exec(List.of(copy, check))).isEqualTo("+OK 2 2");
  }

  @Test
  void fullMemoryRefusesOnlyTheScriptsThatStartByAddingData() {
    List<Request> scripts =
        List.of(eval("redis.call('del', KEYS[1]) " + INCREMENT), eval(INCREMENT));
    exec(scripts);
    cluster.shard(3).node.memoryFull(true);

    assertThat(exec(scripts)).startsWith(":1 -OOM");
  }

  @Test
  void aFunctionAndTimeKeepTheirPlaceAmongDeferredScripts() {
    cluster
        .shard(1)
        .client
        .ask(
            "FUNCTION",
            "LOAD",
            "#!lua name=lib\nredis.register_function('f', function(KEYS) " + INCREMENT + " end)");
    List<Request> scripts =
        List.of(
            eval(INCREMENT),
            Request.of("FCALL", "f", "1", "{a}"),
            eval(INCREMENT),
            eval("redis.call('time') " + INCREMENT));
    exec(scripts);
    cluster.sent.clear();

    assertThat(exec(scripts)).isEqualTo(integers(5, 8));
    assertThat(attempts()).isOne();
    assertThat(cluster.shard(1).client.ask("INFO", "commandstats"))
        .contains("cmdstat_incr:calls=8,");
  }

  @Test
  void aScriptThatHasDroppedItsLogIsNotReplayed() {
    exec(List.of(eval(INCREMENT)));
    Request large = eval("redis.call('echo', string.rep('x', 3e6)) " + INCREMENT);

    assertThat(exec(List.of(eval(INCREMENT), large))).isEqualTo(":2 :3");
    assertThat(home.services().requestBudget().usedBytes()).isZero();
  }

  @Test
  void killingAScriptRollsBackTheDeferredOnesToo() {
    exec(List.of(eval(INCREMENT)));
    List<Request> queue = List.of(eval(INCREMENT), eval("while true do end"));
    ThreeShards.Started exec =
        cluster.start(1, cluster.exec(0, queue, List.of()), LuaHomeScripts.of(home));

    Await.until(
        "a script is killed",
        () -> {
          cluster.settle();
          cluster.pass(home.access().scripts().acrossShards().isEmpty() ? 0 : 100);
          return cluster.shard(1).client.ask("SCRIPT", "KILL").startsWith("+OK");
        });

    assertThat(cluster.await(exec).text()).startsWith("-EXECABORT");
    assertThat(cluster.local("GET {a}")).endsWith("\n1");
  }

  private static Request eval(String script) {
    return Request.of("EVAL", script, "2", "{a}", "{c}");
  }

  private String exec(List<Request> queue) {
    HomeScripts scripts = LuaHomeScripts.of(home);
    String reply =
        cluster.await(cluster.start(1, cluster.exec(0, queue, List.of()), scripts)).text();
    LuaHomeScripts.sessionOf(scripts).reply(Reply.OK, 0); // delivers its messages
    cluster.settle();
    return reply;
  }

  private long attempts() {
    return cluster.sent.stream()
        .filter(TransactionMessage.Execute.class::isInstance)
        .map(each -> ((TransactionMessage.Execute) each).attempt())
        .distinct()
        .count();
  }

  private static String integers(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(n -> ":" + n)
        .collect(Collectors.joining(" "));
  }
}
