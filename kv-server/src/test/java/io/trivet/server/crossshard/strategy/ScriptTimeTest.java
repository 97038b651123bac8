package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.Call;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Scripts on one key never see TIME run backwards, whatever the clocks of their homes show.
final class ScriptTimeTest {
  private final ThreeShards cluster = new ThreeShards();
  private final List<Long> seenMs = new ArrayList<>();
  private final long startMs = cluster.clock.wallMs();

  ScriptTimeTest() {
    cluster.useChunks(1 << 20); // peer version 4
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /// Starts a script that only reads TIME, at a home whose clock is so far ahead.
  private void readTime(int home, long aheadMs, String first, String second) {
    start(
        home,
        first,
        second,
        (rounds, call, done) ->
            rounds.readTime(
                call.request().words(3, 5),
                () -> (cluster.clock.wallMs() + aheadMs) * 1_000,
                time -> {
                  seenMs.add(((Reply.Int64) time.getFirst()).value() / 1_000 - startMs);
                  done.accept(Reply.OK);
                },
                done));
  }

  private void start(int home, String first, String second, Body body) {
    ShardFixture shard = cluster.shard(home);
    var _ =
        shard.requests.start(
            cluster.single(0, Request.of("EVAL", "", "2", first, second)),
            new FakeScript(body),
            shard.results.lease(),
            Receipt.NONE,
            _ -> {});
    cluster.settle();
  }

  @Test
  void aTimeFromAFastClockReachesAllLaterScriptsOnTheSameKeys() {
    readTime(1, 5_000, "{b}", "{c}");
    readTime(2, -5_000, "{c}", "{a}");

    assertThat(seenMs).containsExactly(5_000L, 5_000L);
    assertThat(cluster.shard(3).client.ask("EVAL", "return redis.call('TIME')[1]", "1", "{a}"))
        .contains(Long.toString(startMs / 1_000 + 5));
  }

  @Test
  void theTimeIsReadOnceTheDeclaredKeysAreHeld() {
    cluster.isLost = TransactionMessage.Commit.class::isInstance;
    cluster.run(1, "MSET {b} 1 {a} 1");
    readTime(2, 0, "{c}", "{a}");
    cluster.pass(2_000);
    cluster.isLost = _ -> false;
    cluster.pass(500);

    assertThat(seenMs).singleElement().matches(ms -> ms >= 2_000);
  }

  @Test
  void expiryCountsFromTheEndOfAWaitThatCameBeforeTime() {
    cluster.isLost = TransactionMessage.Commit.class::isInstance;
    cluster.run(1, "MSET {b} 1 {a} 1");
    start(
        3,
        "{c}",
        "{a}",
        (rounds, call, done) -> {
          Runnable set = () -> run(rounds, "SET {c} 1 EX 3", done);
          List<Bytes> keys = call.request().words(3, 5);
          run(
              rounds,
              "GET {a}",
              _ -> rounds.readTime(keys, cluster.clock::wallUs, _ -> set.run(), done));
        });
    cluster.pass(3_500);
    cluster.isLost = _ -> false;
    cluster.pass(300);

    assertThat(cluster.local("TTL {c}")).isEqualTo(":3");
  }

  private void run(ScriptRounds rounds, String line, Consumer<Reply> done) {
    Request request = Request.of(line.split(" "));
    var command = new ScriptRounds.Command(0, cluster.spec(request), request);
    rounds.run(List.of(command), false, false, replies -> done.accept(replies.getFirst()), done);
  }

  private interface Body {
    void run(ScriptRounds rounds, Call call, Consumer<Reply> done);
  }

  private record FakeScript(Body body) implements HomeScripts {

    @Override
    public void beginAttempt(Runnable ready) {
      ready.run();
    }

    @Override
    public void start(
        ScriptRounds rounds, List<Call> calls, Consumer<List<Reply>> done, Consumer<Reply> failed) {
      body.run(rounds, calls.getFirst(), reply -> done.accept(List.of(reply)));
    }

    @Override
    public boolean stopPredicting() {
      return false;
    }

    @Override
    public void discard() {}

    @Override
    public void end(boolean isCompleted) {}
  }
}
