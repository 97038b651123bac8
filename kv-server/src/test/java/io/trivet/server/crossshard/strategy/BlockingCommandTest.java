package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.resp.Request;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Commands that wait for keys of several shards.
final class BlockingCommandTest {
  private static final TestSeeds SEEDS = TestSeeds.required(6);
  private static final List<String> KEYS = List.of("{a}", "{b}", "{c}");

  private final ThreeShards cluster = new ThreeShards();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void clientsAreServedInTheOrderOfTheirArrival() {
    List<Started> clients =
        IntStream.range(0, 4).mapToObj(_ -> blocked("BLPOP {c} {a} 0")).toList();

    cluster.local("RPUSH {a} 1");
    cluster.local("RPUSH {c} 2 3");

    assertThat(clients).map(Started::text).containsExactly("{a} 1", "{c} 2", "{c} 3", "");
  }

  private Started blocked(String command) {
    Started started = cluster.run(1, command);
    assertThat(started.answer).isNull();
    return started;
  }

  @Test
  void homesFailoverReturnsAllDueClientsWithoutRecursion() {
    IntSummaryStatistics stackDepths = new IntSummaryStatistics();
    Consumer<Answer> answered = _ -> stackDepths.accept(new Throwable().getStackTrace().length);
    ReceivedRequest pop = cluster.single(0, Request.of("BLPOP", "{c}", "{a}", "0"));
    for (int i = 0; i < 50; i++) {
      var _ =
          cluster
              .shard(1)
              .requests
              .start(pop, null, cluster.shard(1).results.lease(), Receipt.NONE, answered);
      cluster.settle();
    }
    cluster.isLost = TransactionMessage.Execute.class::isInstance;
    cluster.local("RPUSH {a} 1");

    cluster.failOver(1);

    assertThat(stackDepths.getCount()).isEqualTo(50);
    assertThat(stackDepths.getMax() - stackDepths.getMin()).isLessThan(20);
  }

  @Test
  void oneElementDoesNotWakeEveryClient() {
    IntStream.range(0, 20).forEach(_ -> blocked("BLPOP {c} {a} 0"));
    cluster.sent.clear();

    cluster.local("RPUSH {a} 1");

    assertThat(cluster.sent)
        .filteredOn(TransactionMessage.Execute.class::isInstance)
        .hasSizeLessThan(15);
  }

  @Test
  void oneClientTakesOneElementWhenTwoShardsGetData() {
    Started client = blocked("BRPOP {c} {a} 0");

    cluster.exec(2, List.of(), "RPUSH {a} 1", "RPUSH {c} 2");

    assertThat(client.text()).isEqualTo("{c} 2");
    assertThat(cluster.local("LLEN {a}")).isEqualTo(":1");
  }

  @Test
  void everyReaderOfAStreamAndOneConsumerOfEachGroupGetAnEntry() {
    for (String key : List.of("{a}", "{c}")) {
      cluster.ownerOf(key).client.ask("XGROUP", "CREATE", key, "g", "$", "MKSTREAM");
      cluster.ownerOf(key).client.ask("XGROUP", "CREATE", key, "h", "$");
    }
    List<Started> clients =
        List.of(
            blocked("XREAD BLOCK 0 STREAMS {a} {c} $ $"),
            blocked("XREAD BLOCK 0 STREAMS {a} {c} $ $"),
            blocked("XREADGROUP GROUP g 1 BLOCK 0 STREAMS {a} {c} > >"),
            blocked("XREADGROUP GROUP h 1 BLOCK 0 STREAMS {a} {c} > >"),
            blocked("XREADGROUP GROUP g 2 BLOCK 0 STREAMS {a} {c} > >"));

    cluster.local("XADD {c} 1-1 f v");

    String entry = "{c} 1-1 f v";
    assertThat(clients).map(Started::text).containsExactly(entry, entry, entry, entry, "");
  }

  @Test
  void aWaitEndsAtItsTimeoutAndSoonLeavesNoTimerOrMessage() {
    Started client = blocked("BLPOP {c} {a} 1.5");
    cluster.pass(1_450);
    assertThat(client.answer).isNull();
    cluster.pass(50);
    assertThat(client.text()).isEqualTo("*-1");

    cluster.pass(7_000);
    assertThat(cluster.shards).allMatch(shard -> shard.node.loop().scheduledCount() == 0);
  }

  @Test
  void aClientThatHasLostItsPermissionLeavesTheElementToTheNext() {
    AtomicBoolean isPermitted = new AtomicBoolean(true);
    Request request = Request.of("BLPOP", "{c}", "{a}", "0");
    Started first =
        cluster.start(
            1,
            new ReceivedRequest.Single(
                Caller.PLAIN, 0, cluster.spec(request), request, isPermitted::get));
    cluster.settle();
    Started second = blocked("BLPOP {c} {a} 0");

    isPermitted.set(false);
    cluster.local("RPUSH {a} 1");

    assertThat(first.answer).isInstanceOf(Answer.Reroute.class);
    assertThat(second.text()).isEqualTo("{a} 1");
  }

  @Test
  void aLostSignalOnlyDelaysTheClient() {
    Started client = blocked("BLPOP {c} {a} 0");
    cluster.isLost = TransactionMessage.Changed.class::isInstance;
    cluster.local("RPUSH {a} 1");
    cluster.isLost = _ -> false;
    assertThat(client.answer).isNull();

    cluster.pass(1_200);

    assertThat(client.text()).isEqualTo("{a} 1");
  }

  @Test
  void aWaitSurvivesTheFailoverOfAKeysShard() {
    Started client = blocked("BLPOP {c} {a} 0");

    cluster.failOver(3);
    cluster.local("RPUSH {a} 1");
    cluster.pass(200);

    assertThat(client.text()).isEqualTo("{a} 1");
  }

  @Test
  void homesFailoverReturnsTheRequestWithItsRemainingTimeAndResolvedIds() {
    cluster.local("XADD {c} 5-1 f v");
    Started client = blocked("XREAD BLOCK 5000 STREAMS {a} {c} $ $");
    cluster.pass(1_000);

    cluster.failOver(1);

    assertThat(((Answer.Reroute) client.answer).rest())
        .hasToString("[XREAD, BLOCK, 4001, STREAMS, {a}, {c}, 0-0, 5-1]");
  }

  /// Timeouts, disconnects, withdrawals and failovers fall between any two messages.
  static LongStream seeds() {
    return SEEDS.stream();
  }

  /// Each seed has its own shards, whose WAL ends after one segment.
  @ParameterizedTest
  @MethodSource("seeds")
  void noElementIsLostOrDeliveredTwiceAndNoClientSleepsBesideData(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Started> clients = new ArrayList<>();
    List<String> pushed = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      act(random, clients, pushed);
    }
    cluster.pass(2_500);

    List<String> left = new ArrayList<>();
    KEYS.forEach(key -> left.addAll(elements(cluster.local("LRANGE " + key + " 0 -1"))));
    List<Started> waiting = clients.stream().filter(client -> client.answer == null).toList();
    assertThat(left.isEmpty() || waiting.isEmpty()).as("seed %d", seed).isTrue();
    clients.stream()
        .filter(client -> client.answer instanceof Answer.Replied)
        .forEach(client -> left.addAll(elements(client.text())));
    assertThat(left).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(pushed);

    waiting.forEach(client -> client.command.cancel());
    cluster.settle();
  }

  private void act(SplittableRandom random, List<Started> clients, List<String> pushed) {
    int dice = random.nextInt(100);
    int shard = random.nextInt(1, 4);
    if (dice < 8) {
      String keys = random.nextBoolean() ? "{a} {b} {c}" : "{c} {b} {a}";
      clients.add(cluster.start(shard, "BLPOP " + keys + (dice < 4 ? " 0" : " 0.02")));
    } else if (dice < 13) {
      String key = KEYS.get(shard - 1);
      pushed.add("e" + pushed.size());
      cluster.ownerOf(key).client.send("RPUSH", key, pushed.getLast());
    } else if (dice < 17 && !clients.isEmpty()) {
      RunningCommand command = clients.get(random.nextInt(clients.size())).command;
      Runnable end = dice < 15 ? command::cancel : command::withdraw;
      end.run();
    } else if (dice < 18) {
      cluster.failOver(shard);
    } else if (dice < 25) {
      cluster.clock.advanceMs(10);
    } else {
      cluster.deliver();
    }
  }

  private static List<String> elements(String reply) {
    return Stream.of(reply.split("\\s+")).filter(word -> word.matches("e\\d+")).toList();
  }
}
