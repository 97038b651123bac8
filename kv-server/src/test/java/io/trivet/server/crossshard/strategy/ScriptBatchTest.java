package io.trivet.server.crossshard.strategy;

import static io.trivet.server.crossshard.protocol.TransactionMonitor.Result.COMPLETED;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.cluster.Await;
import io.trivet.server.command.Call;
import io.trivet.server.crossshard.call.LuaHomeScripts;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.SharingHints;
import io.trivet.server.session.Session;
import io.trivet.storage.value.Bytes;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Small scripts of different clients share a transaction, and act as if they ran in turn (ADR
/// 0133).
final class ScriptBatchTest {
  private static final String TRANSFER =
      "redis.call('decr', KEYS[1]) return redis.call('incr', KEYS[2])";

  /// Loses an update if another script runs between its calls.
  private static final String READ_AND_WRITE =
      "local n = (redis.call('get', KEYS[2]) or 0) + 1 redis.call('set', KEYS[2], n) return n";

  /// Each uses or changes `n`. `K` stands for a declared key.
  private static final List<String> STATEMENTS =
      List.of(
          "redis.call('incr', K)",
          "n = redis.call('incrby', K, 3)",
          "n = n + (redis.call('get', K) or 0)",
          "redis.call('set', K, n % 1000)",
          "if n % 5 == 0 then redis.call('del', K) end",
          "n = n + redis.call('exists', K, K)",
          "redis.call('mset', K, 7, K, n % 9)",
          "if n % 7 == 3 then return 'early' end",
          "if n % 11 == 4 then error('failed') end",
          "if type(redis.pcall('lpop', K)) == 'table' then n = n + 1 end",
          "if n % 13 == 5 then redis.call('incr', '{a}0') end");

  private final ThreeShards cluster = new ThreeShards();
  private final SharingHints hints = cluster.shard(1).node.access().scripts().sharing();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void scriptsThatHaveRunBeforeShareOnePrepare() {
    await(List.of(eval(TRANSFER, "{b}", "{a}")));
    cluster.sent.clear();
    occupy();

    List<Started> scripts = repeat(20, TRANSFER);
    cluster.settle();

    assertThat(scripts).extracting(Started::text).isEqualTo(integers(2, 21));
    assertThat(prepares()).isOne();
    assertThat(cluster.local("GET {b}")).endsWith("-21");
  }

  @Test
  void aScriptWaitsForTheLastWriteOfAnEarlierOneOnItsKeys() {
    learn(READ_AND_WRITE);
    occupy();

    List<Started> scripts = repeat(10, READ_AND_WRITE);
    cluster.settle();

    assertThat(scripts).extracting(Started::text).isEqualTo(integers(1, 10));
    assertThat(prepares()).isOne();
  }

  @Test
  void scriptsOnOtherKeysShareTheirRounds() {
    learn(READ_AND_WRITE);
    occupy();

    List<Started> scripts =
        IntStream.range(0, 10).mapToObj(i -> eval(READ_AND_WRITE, "{b}" + i, "{a}" + i)).toList();
    cluster.settle();

    assertThat(scripts).extracting(Started::text).containsOnly(":1");
    assertThat(cluster.sent)
        .filteredOn(each -> each instanceof TransactionMessage.Executed(_, int at, _) && at == 3)
        .hasSize(1);
  }

  @Test
  void aLongChainOnOneKeyIsCutAndTheRestRunsAlone() {
    learn(READ_AND_WRITE);
    occupy();

    List<Started> scripts = await(repeat(ScriptBatch.MAX_ROUNDS + 2, READ_AND_WRITE));

    assertThat(scripts)
        .extracting(Started::text)
        .containsExactlyInAnyOrderElementsOf(integers(1, scripts.size()));
    assertThat(prepares()).isBetween(2L, 4L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('incr', '{c}undeclared')",
        "redis.call('time')",
        "redis.call('dbsize')",
        "redis.call('pubsub', 'channels')",
        "redis.call('copy', KEYS[2], KEYS[1], 'replace')",
        "for i = 1, 1000000 do end",
        "for i = 1, 40 do redis.call('exists', KEYS[1]) end",
        "redis.call('set', KEYS[1], string.rep('x', 40000))",
        "redis.call('publish', 'c', string.rep('x', 40000))"
      })
  void aScriptThatOutgrowsItsBatchRunsOnceAndStaysOutOfLaterOnes(String statement) {
    String script = "local n = redis.call('incr', KEYS[2]) " + statement + " return n";
    hints.record(Bytes.utf8(script), true);
    hints.record(Bytes.utf8(TRANSFER), true);
    occupy();

    List<Started> scripts =
        await(List.of(eval(TRANSFER, "{b}x", "{a}x"), eval(script, "{b}y", "{a}y")));

    assertThat(scripts).extracting(Started::text).containsOnly(":1");
    assertThat(cluster.local("MGET {a}x {a}y")).isEqualTo("*2\r\n$1\r\n1\r\n$1\r\n1");
    assertThat(hints.mayShare(Bytes.utf8(script))).isFalse();
    assertThat(hints.mayShare(Bytes.utf8(TRANSFER))).isTrue();
  }

  @Test
  void aScriptThatDiffersInEachPassStaysOutOfLaterBatches() {
    String script = "return redis.call('set', KEYS[2], os.clock())";
    hints.record(Bytes.utf8(script), true);
    Started started = eval(script, "{b}", "{a}");
    cluster.shard(1).node.loop().run();
    cluster.clock.advanceMs(1);

    assertThat(await(List.of(started)).getFirst().text()).isEqualTo("+OK");
    assertThat(hints.mayShare(Bytes.utf8(script))).isFalse();
  }

  @Test
  void aScriptThatRunsAloneKeepsWaitingForASlowShard() {
    learn(TRANSFER);
    cluster.shard(3).isDurable = false;

    eval(TRANSFER, "{b}", "{a}");
    cluster.pass(2 * GroupCommit.MAX_BATCH_MS);

    assertThat(cluster.sent).noneMatch(TransactionMessage.Abort.class::isInstance);
  }

  @Test
  void anErrorOfOneCallDoesNotStopItsScriptFromSharing() {
    learn(TRANSFER);
    cluster.local("SET {b} text");

    assertThat(await(repeat(1, TRANSFER)).getFirst().text()).startsWith("-ERR value is not an");
    occupy();
    List<Started> later = List.of(eval(TRANSFER, "{b}1", "{a}"), eval(TRANSFER, "{b}2", "{a}2"));
    cluster.sent.clear();
    cluster.settle();

    assertThat(later).extracting(Started::text).containsOnly(":1");
    assertThat(prepares()).isOne();
  }

  @Test
  void scriptsThatOnlyAddToOneQueueShareAPrepare() {
    String push = "return redis.call('rpush', KEYS[2], 'job')";
    learn(push);
    occupy();

    List<Started> scripts = repeat(10, push);
    cluster.settle();

    assertThat(scripts).extracting(Started::text).isEqualTo(integers(1, 10));
    assertThat(prepares()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "redis.call('incr', '{c}undeclared')"})
  void messagesAndSelectTakeEffectOnceAfterReplaysAndRollbacks(String statement) {
    String script =
        "redis.call('select', 2) redis.call('publish', 'news', redis.call('incr', KEYS[2])) "
            + statement;
    hints.record(Bytes.utf8(script), true);
    NodeFixture home = cluster.shard(1).node;
    NodeClient subscriber = home.connect();
    subscriber.ask("SUBSCRIBE", "news");
    HomeScripts scripts = LuaHomeScripts.of(home);
    Session session = LuaHomeScripts.sessionOf(scripts);
    Request request = Request.of("EVAL", script, "2", "{b}", "{a}");

    await(List.of(cluster.start(1, cluster.single(0, request), scripts)));
    session.reply(Reply.OK, 0);
    cluster.settle();

    assertThat(subscriber.take()).containsOnlyOnce("message").endsWith("\r\n1\r\n");
    assertThat(session.databaseIndex()).isZero();
    assertThat(cluster.local("EXISTS {a}")).isEqualTo(":0");
  }

  @Test
  void aCancelledScriptHasNoEffectAndTheOthersRunOnce() {
    learn(READ_AND_WRITE);
    occupy();
    List<Started> scripts = repeat(3, READ_AND_WRITE);
    while (cluster.sent.stream()
        .noneMatch(each -> each instanceof TransactionMessage.Executed(_, int at, _) && at == 3)) {
      assertThat(cluster.deliver()).isTrue();
    }

    scripts.get(1).command.cancel();
    await(scripts);

    assertThat(scripts.get(1).answer).isEqualTo(new Answer.Cancelled());
    assertThat(cluster.local("GET {a}")).endsWith("\n2");
  }

  @Test
  void fullMemoryRefusesOnlyTheScriptsThatStartByAddingData() {
    String replace = "redis.call('del', KEYS[2]) return redis.call('incr', KEYS[2])";
    String add = "return redis.call('incr', KEYS[2])";
    Stream.of(replace, add).forEach(script -> hints.record(Bytes.utf8(script), true));
    cluster.shard(3).node.memoryFull(true);
    occupy();

    List<Started> scripts =
        await(List.of(eval(replace, "{b}1", "{a}1"), eval(add, "{b}2", "{a}2")));

    assertThat(scripts.getFirst().text()).isEqualTo(":1");
    assertThat(scripts.getLast().text()).startsWith("-OOM");
  }

  @Test
  void aSlowBatchLetsTheEventLoopServeOthersAndCanBeCancelledMeanwhile() {
    List<Integer> started = new ArrayList<>();
    occupy();
    List<Started> scripts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int number = i;
      Runnable pass =
          () -> {
            started.add(number);
            cluster.clock.advanceMs(5);
            if (number == 1) {
              cluster.shard(1).execute(() -> scripts.forEach(each -> each.command.cancel()));
            }
          };
      Request request = Request.of("EVAL", "", "2", "{b}" + i, "{a}" + i);
      scripts.add(cluster.start(1, cluster.single(0, request), new SlowScript(pass)));
    }

    cluster.settle();

    assertThat(started).containsExactly(0, 1);
    assertThat(scripts).allMatch(each -> each.answer instanceof Answer.Cancelled);
  }

  /// Ends in its first pass, and never gets a thread.
  private record SlowScript(Runnable pass) implements HomeScripts, SharedScript {
    @Override
    public SharedScript shared(Call call) {
      return this;
    }

    @Override
    public Progress start(AttemptId attempt) {
      pass.run();
      return new Returned(Reply.OK);
    }

    @Override
    public void start(
        ScriptRounds rounds, List<Call> calls, Consumer<List<Reply>> done, Consumer<Reply> failed) {
      throw new AssertionError("it has no thread");
    }

    @Override
    public Progress resume(List<Reply> replies) {
      throw new AssertionError("it has sent nothing");
    }

    @Override
    public void report() {}

    @Override
    public void beginAttempt(Runnable ready) {}

    @Override
    public boolean stopPredicting() {
      return false;
    }

    @Override
    public void discard() {}

    @Override
    public void end(boolean isCompleted) {}
  }

  @Test
  void aScriptSharesAgainAfterManySmallRuns() {
    Bytes script = Bytes.utf8(TRANSFER);
    hints.record(script, false);
    for (int i = 1; i < SharingHints.SMALL_RUNS_AFTER_LARGE; i++) {
      hints.record(script, true);
    }
    assertThat(hints.mayShare(script)).isFalse();

    await(repeat(1, TRANSFER));

    assertThat(hints.mayShare(script)).isTrue();
  }

  @Test
  void aBlockedClientGetsAnElementBeforeALaterScriptCouldTakeIt() {
    String push = "return redis.call('rpush', KEYS[2], 'job')";
    String pop = "return redis.call('lpop', KEYS[2])";
    Stream.of(push, pop).forEach(script -> hints.record(Bytes.utf8(script), true));
    NodeClient blocked = cluster.shard(3).node.connect();
    blocked.send("BLPOP", "{a}", "0");
    occupy();

    List<Started> scripts = await(List.of(eval(push, "{b}1", "{a}"), eval(pop, "{b}2", "{a}")));

    assertThat(blocked.take()).contains("job");
    assertThat(scripts).extracting(Started::text).containsExactly(":1", "$-1");
  }

  @Test
  void aScriptThatIsFlushedBetweenItsPassesStillEnds() {
    NodeClient client = cluster.shard(1).client;
    String sha = client.ask("SCRIPT", "LOAD", TRANSFER).lines().toList().getLast();
    hints.record(Bytes.utf8(sha), true);
    Started script = start(Request.of("EVALSHA", sha, "2", "{a}", "{c}"));

    cluster.shard(1).node.loop().run();
    client.ask("SCRIPT", "FLUSH");
    cluster.settle();

    assertThat(script.text()).isEqualTo(":1");
  }

  @Test
  void onAFullDiskTheRemovalOfOneScriptDoesNotLetAnotherAddData() {
    String remove = "return redis.call('del', KEYS[2])";
    String add = "return redis.call('incr', KEYS[2])";
    Stream.of(remove, add).forEach(script -> hints.record(Bytes.utf8(script), true));
    cluster.local("SET {a}old 1");
    cluster.shard(3).node.diskShort(true);
    occupy();

    List<Started> scripts =
        await(List.of(eval(remove, "{b}1", "{a}old"), eval(add, "{b}2", "{a}new")));

    assertThat(scripts)
        .extracting(Started::text)
        .containsExactly(":1", "-" + ErrorText.DISK_RESERVE.text());
  }

  @Test
  void theCommandsOfABatchThatRollsBackAreCountedOnce() {
    String late = "redis.call('incr', KEYS[2]) return redis.call('incr', '{c}undeclared')";
    String small = "return redis.call('strlen', KEYS[2])";
    Stream.of(small, late).forEach(script -> hints.record(Bytes.utf8(script), true));
    occupy();

    await(List.of(eval(small, "{b}1", "{a}1"), eval(late, "{b}2", "{a}2")));

    assertThat(cluster.shard(1).client.ask("INFO", "commandstats"))
        .contains("cmdstat_strlen:calls=1,");
  }

  @Test
  void randomScriptsGiveTheRepliesAndDataOfOneServer() {
    for (long seed : TestSeeds.required(4).from(1)) {
      SplittableRandom random = new SplittableRandom(seed);
      try (NodeFixture single = new NodeFixture(AllCommands.declared(), null, cluster.clock)) {
        cluster.run(1, "FLUSHALL");
        List<String> texts = Stream.generate(() -> randomScript(random)).limit(3).toList();
        SerialOrder order = new SerialOrder(single);
        for (int burst = 0; burst < 12; burst++) {
          List<SerialOrder.Answered> scripts = runBurst(texts, random);
          assertThat(order.extend(scripts, cluster.contents()))
              .as("a serial order of %s in seed %d", scripts, seed)
              .isTrue();
          cluster.pass(GroupCommit.SUSPENSION_MS);
        }
      }
    }
    assertThat(prepares()).isLessThan(cluster.shard(1).monitor.ended(COMPLETED) / 2);
  }

  @Test
  void serialOrderAllowsALateReaderButNoLostUpdate() {
    try (NodeFixture single = new NodeFixture(AllCommands.declared(), null, cluster.clock)) {
      Request write = Request.of("EVAL", "return redis.call('incr', KEYS[2])", "2", "a", "k");
      Request read = Request.of("EVAL", "return redis.call('exists', KEYS[2])", "2", "b", "k");
      SerialOrder.Answered first = new SerialOrder.Answered(write, ":1\r\n");
      SerialOrder.Answered late = new SerialOrder.Answered(read, ":0\r\n");
      single.connect().send(write);
      List<String> data = single.contents();

      assertThat(new SerialOrder(single).extend(List.of(first, late), data)).isTrue();
      assertThat(new SerialOrder(single).extend(List.of(first, first), data)).isFalse();
      assertThat(new SerialOrder(single).extend(List.of(first), List.of())).isFalse();
    }
  }

  /// Returns the scripts in the order of their replies.
  private List<SerialOrder.Answered> runBurst(List<String> texts, SplittableRandom random) {
    Map<Started, Request> requests = new HashMap<>();
    occupy();
    for (int i = 0; i < 12; i++) {
      String text = texts.get(random.nextInt(texts.size()));
      Request request =
          Request.of("EVAL", text, "2", "{c}" + random.nextInt(4), "{a}" + random.nextInt(4));
      requests.put(start(request), request);
    }
    List<Started> scripts = new ArrayList<>(await(List.copyOf(requests.keySet())));
    scripts.sort(Comparator.comparingInt(each -> each.answerNumber));
    return scripts.stream()
        .map(each -> new SerialOrder.Answered(requests.get(each), each.reply(2)))
        .toList();
  }

  /// It always writes its first key.
  static String randomScript(SplittableRandom random) {
    StringBuilder text = new StringBuilder("local n = 0 redis.call('incr', KEYS[1]) ");
    for (int left = random.nextInt(3, 8); left > 0; left--) {
      String statement = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
      while (statement.matches(".* K[,)].*")) {
        statement = statement.replaceFirst(" K(?=[,)])", " KEYS[" + random.nextInt(1, 3) + "]");
      }
      text.append(statement).append(' ');
    }
    return text + "return n";
  }

  /// Runs a script until home knows which of its replies it cannot predict.
  private void learn(String script) {
    for (int i = 0; i < 3; i++) {
      await(List.of(eval(script, "{b}learned", "{a}learned")));
    }
    cluster.pass(GroupCommit.SUSPENSION_MS);
    cluster.sent.clear();
  }

  /// Starts so many scripts that the next must wait. They do not use shard 3.
  private void occupy() {
    String script = "return redis.call('exists', KEYS[2])";
    hints.record(Bytes.utf8(script), true);
    for (int i = 0; i < BatchQueue.MAX_IN_FLIGHT; i++) {
      eval(script, "{b}other" + i, "{c}other" + i);
      cluster.shard(1).node.loop().run();
    }
  }

  private List<Started> repeat(int count, String script) {
    return Stream.generate(() -> eval(script, "{b}", "{a}")).limit(count).toList();
  }

  private Started eval(String script, String first, String second) {
    return start(Request.of("EVAL", script, "2", first, second));
  }

  private Started start(Request request) {
    return cluster.start(1, cluster.single(0, request), LuaHomeScripts.of(cluster.shard(1).node));
  }

  /// Waits for scripts that may run on threads.
  private List<Started> await(List<Started> scripts) {
    Await.until(
        "the scripts have ended",
        () -> {
          cluster.settle();
          return scripts.stream().allMatch(script -> script.answer != null);
        });
    return scripts;
  }

  private static List<String> integers(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(number -> ":" + number).toList();
  }

  private long prepares() {
    return cluster.sent.stream()
        .filter(each ->
            each instanceof TransactionMessage.Prepared(_, LogPosition at, _) && at.shard() == 3)
        .count();
  }
}
