package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a comparison with one server cannot show: costs, failures, and replies that may differ.
final class StrategiesTest {
  private final ThreeShards cluster = new ThreeShards();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void independentCommandsNeedOneRequestPerShard() {
    ThreeShards.Started exec =
        cluster.exec(1, List.of(), "MSET {a} 1 {b} 2 {c} 3", "INCR {a}", "MGET {a} {c}");

    assertThat(exec.text()).isEqualTo("+OK :2 2 3");
    assertThat(cluster.sent).filteredOn(TransactionMessage.Execute.class::isInstance).hasSize(2);
  }

  @Test
  void aBatchDoesNotWaitForAnUnavailableShardAsAnExecDoes() {
    Request mset = Request.of("MSET", "{a}", "1", "{b}", "2");
    List<ReceivedRequest.Queued> queue =
        List.of(new ReceivedRequest.Queued(cluster.spec(mset), mset));
    cluster.isLost = _ -> true;

    ThreeShards.Started batch =
        cluster.start(1, new ReceivedRequest.Exec(Caller.PLAIN, 0, queue, List.of(), true));
    ThreeShards.Started exec = cluster.exec(1, List.of(), "MSET {a}x 1 {b}x 2");
    cluster.pass(2_000);

    assertThat(batch.answer).isEqualTo(new Answer.Cancelled());
    assertThat(exec.answer).isNull();
    assertThat(cluster.contents()).isEmpty();
  }

  @Test
  void aMoveSendsAsManyBytesForALongListAsForAShortOne() {
    cluster.local("RPUSH {a}1 x x");
    cluster.local("RPUSH {a}2" + " x".repeat(5_000));
    cluster.local("RPUSH {c}1 x");
    cluster.local("RPUSH {c}2" + " x".repeat(5_000));

    assertThat(bytesOf("LMOVE {a}2 {c}2 LEFT LEFT"))
        .isEqualTo(bytesOf("LMOVE {a}1 {c}1 LEFT LEFT"));
    assertThat(cluster.local("LLEN {c}2")).isEqualTo(":5001");
  }

  @Test
  void theLargestInputAndAnOverwrittenValueStayOnTheirShards() {
    cluster.local("SETRANGE {a} 100000 x");
    cluster.local("SETRANGE {c}target 100000 x");
    cluster.local("SET {c} x");
    cluster.local("SET {b} y");

    assertThat(bytesOf("LCS {b} {a} LEN")).isLessThan(2_000);
    assertThat(bytesOf("COPY {b} {c}target REPLACE")).isLessThan(2_000);
    assertThat(cluster.local("STRLEN {c}target")).isEqualTo(":1");
  }

  private long bytesOf(String command) {
    long before = cluster.sentBytes;
    assertThat(cluster.run(1, command).text()).isNotEmpty().doesNotStartWith("-");
    cluster.pass(100);
    return cluster.sentBytes - before;
  }

  @Test
  void aCommandThatWouldDelayHeartbeatsSucceedsOnAWorker() {
    slowDownSetrange(Thread.currentThread());

    ThreeShards.Started exec = cluster.exec(1, List.of(), "SETRANGE {a} 100000 x", "INCR {c}");
    cluster.pass(8_000);

    assertThat(exec.text()).isEqualTo(":100001 :1");
  }

  /// It takes 1.5 s on shard 3, which the other shards notice only if it holds the event loop.
  private void slowDownSetrange(Thread loop) {
    cluster
        .shard(3)
        .node
        .duringRoomCheck(_ -> {
          if (Thread.currentThread().equals(loop)) {
            cluster.clock.advanceMs(1_500);
          }
          slowDownSetrange(loop);
        });
  }

  @Test
  void aPopThatFindsDataAtHomeSendsNothing() {
    cluster.local("RPUSH {b} x");

    assertThat(cluster.run(1, "BLPOP {b} {a} 0").text()).isEqualTo("{b} x");
    assertThat(cluster.sent).isEmpty();
  }

  @Test
  void aShardWithoutMemoryLeavesAllShardsUnchanged() {
    cluster.local("RPUSH {c} x");
    List<String> before = cluster.contents();
    cluster.shard(3).node.memoryFull(true);

    assertThat(cluster.run(1, "MSET {b}1 1 {c}1 1 {a}1 1").text()).startsWith("-OOM");
    assertThat(cluster.run(1, "LMOVE {c} {a} LEFT LEFT").text()).startsWith("-OOM");
    assertThat(cluster.exec(1, List.of(), "DEL {c}", "SET {a} 1").text()).startsWith("-EXECABORT");
    assertThat(cluster.contents()).isEqualTo(before);
  }

  /// Memory is checked once per 256 KiB of drafts, which the large value has passed.
  @ParameterizedTest
  @ValueSource(
      strings = {"DEL {a} {b}", "FLUSHALL", "BLPOP {c} {a} 0", "SUNIONSTORE {a} {b}1 {c}1"})
  void commandsThatFreeMemoryDoNotWaitForIt(String command) {
    cluster.local("RPUSH {a} x");
    cluster.shard(3).node.memoryRoom(0);
    assertThat(cluster.run(1, "MSET {b} 1 {a}1 " + "x".repeat(300_000)).text()).startsWith("-OOM");

    assertThat(cluster.run(1, command).text()).isNotEmpty().doesNotStartWith("-");

    assertThat(cluster.contents()).isEmpty();
  }

  @Test
  void aRequestThatHoldsAllKeysDoesNotWaitForTheirEviction() {
    cluster.shard(3).node.memoryRoom(0); // a wait would fail

    ThreeShards.Started exec =
        cluster.exec(1, List.of(), "FLUSHDB", "SET {a} " + "x".repeat(300_000));

    assertThat(exec.text()).isEqualTo("+OK +OK");
  }

  @Test
  void aLibraryThatOnlyOneShardRefusesIsLoadedNowhere() {
    String code = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
    cluster.shard(2).client.ask("FUNCTION", "LOAD", code);

    assertThat(run("FUNCTION", "LOAD", code).text()).contains("already exists");
    assertThat(cluster.shard(3).client.ask("FCALL", "f", "0")).contains("not found");

    Reply.Bulk dump =
        (Reply.Bulk) ((Answer.Replied) cluster.run(2, "FUNCTION DUMP").answer).reply();
    List<Bytes> restore =
        List.of(Bytes.utf8("FUNCTION"), Bytes.utf8("RESTORE"), dump.value(), Bytes.utf8("FLUSH"));
    cluster.start(1, cluster.single(0, Request.of(restore)));
    cluster.settle();
    assertThat(cluster.shard(3).client.ask("FCALL", "f", "0")).isEqualTo(":1\r\n");
  }

  private ThreeShards.Started run(String... words) {
    ThreeShards.Started started = cluster.start(1, cluster.single(0, Request.of(words)));
    cluster.settle();
    return started;
  }

  @Test
  void aWatchFailsIfItsShardDoesNotKnowItsEpoch() {
    Watch seen = cluster.watch(0, "{a}");
    Watch watch = new Watch(0, seen.key(), seen.epoch() + 1, seen.state());

    assertThat(cluster.exec(1, List.of(watch), "SET {b} 1").text()).isEqualTo("*-1");
    assertThat(cluster.contents()).isEmpty();
  }

  @Test
  void anExpiredKeyFailsAWatchOnlyIfItWasWrittenSince() {
    cluster.local("SET {a} 1 PX 1");
    cluster.clock.advanceMs(2);
    Watch swappedIn = cluster.watch(1, "{a}");
    cluster.run(1, "SWAPDB 0 1");
    assertThat(cluster.exec(1, List.of(swappedIn), "SET {b} 1").text()).isEqualTo("+OK");

    Watch absent = cluster.watch(0, "{c}");
    cluster.local("SET {c} 1 PX 1");
    Watch alive = cluster.watch(0, "{c}");
    cluster.clock.advanceMs(2);
    assertThat(cluster.exec(1, List.of(absent), "SET {b} 2").text()).isEqualTo("*-1");
    assertThat(cluster.exec(1, List.of(alive), "SET {b} 2").text()).isEqualTo("*-1");
  }

  @Test
  void scanAndRandomkeyInAnExecReachEveryShard() {
    cluster.run(1, "MSET {a} 1 {b} 1 {c} 1 {c}2 1");
    List<String> scanned = new ArrayList<>();
    String cursor = "0";
    do {
      List<String> reply =
          List.of(cluster.exec(2, List.of(), "SCAN " + cursor + " COUNT 99999").text().split(" "));
      cursor = reply.getFirst();
      scanned.addAll(reply.subList(1, reply.size()));
    } while (!cursor.equals("0"));
    Set<String> picked = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      picked.add(cluster.exec(2, List.of(), "RANDOMKEY").text().substring(0, 3));
    }

    assertThat(scanned).containsExactlyInAnyOrder("{a}", "{b}", "{c}", "{c}2");
    assertThat(picked).containsExactlyInAnyOrder("{a}", "{b}", "{c}");
  }
}
