package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.TransactionMonitor;
import io.trivet.server.crossshard.step.StepCodec;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.node.NodeClient;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests of different clients share a transaction, and none suffers for another (ADR 0132).
final class GroupCommitTest {
  private static final String POP = "BLPOP {b} {c} {a} 0";

  private final ThreeShards cluster = new ThreeShards();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void writesBehindThoseInFlightShareOnePrepareAndAreCountedSingly() {
    occupy("MSET {b}%d x {c}%<d x");
    List<Started> requests =
        List.of(
            start("MSET job:{b} 1 job:{a} 1"),
            exec("INCR job:{b}", "LPOP job:{a}", "INCR job:{a}"),
            start("DEL old:{b} old:{a}"));
    cluster.settle();

    assertThat(requests)
        .extracting(Started::text)
        .containsExactly("+OK", ":2 -" + ErrorText.WRONG_TYPE.text() + " :2", ":0");
    assertThat(prepares(3)).isOne();
    TransactionMonitor monitor = cluster.shard(1).monitor;
    assertThat(monitor.ended(TransactionMonitor.Result.COMPLETED))
        .isEqualTo(BatchQueue.MAX_IN_FLIGHT + 3);

    assertThat(monitor.batched()).isEqualTo(3);
  }

  @Test
  void theSampledPrefixesOfALargeBatchCountForAllItsRequests() {
    for (int i = 0; i < 23; i++) {
      start("MGET %1$s:a %1$s:b %1$s:c %1$s:d".formatted(i < 18 ? "job" : "old"));
    }
    cluster.settle();

    assertThat(cluster.shard(1).monitor.prefixes().top(cluster.clock.wallMs()))
        .containsExactly(new KeyPrefixes.Count("job:", 18), new KeyPrefixes.Count("old:", 5));
  }

  @Test
  void theMsetsOfOneTurnBecomeOneCommandForEachShard() throws MalformedTransactionException {
    List<Started> requests =
        List.of(start("MSET {b} 1 {a}x 1"), start("MSET {a}y 2 {c} 2"), start("MSET {a}x 3 {b} 3"));
    cluster.settle();

    assertThat(requests).extracting(Started::text).containsOnly("+OK");
    assertThat(prepares(3)).isOne();
    Step step = ((TransactionMessage.Execute) cluster.sent.get(1)).step();
    assertThat(StepCodec.decode(step.commands()).operations())
        .singleElement()
        .asString()
        .contains("[MSET, {a}x, 1, {a}y, 2, {a}x, 3]");
  }

  @Test
  void joinedMgetsGetTheirOwnValuesFromTheirOwnDatabases() {
    cluster.run(1, "MSET {a} a {b} b {c} c");
    List<Started> requests =
        List.of(
            start("MGET {a} {b} {a}"),
            start("MGET none {c}"),
            cluster.start(1, cluster.single(1, Request.of("MGET", "{a}", "{b}"))),
            start("EXISTS {a} {b}"),
            start("EXISTS {a} none"));
    cluster.settle();

    assertThat(requests)
        .extracting(Started::text)
        .containsExactly("a b a", "$-1 c", "$-1 $-1", ":2", ":1");
  }

  @Test
  void theErrorOfAJoinedCommandReachesNoClient() {
    Request request = Request.of("MSET", "{a}", "1");
    List<Reply> error = List.of(Reply.error("ERR of one key"));
    JoinedCalls calls = new JoinedCalls();
    calls.add(cluster.spec(request).parse(request));
    assertThat(calls.divide(error)).isEqualTo(error);

    calls.add(cluster.spec(request).parse(request));
    assertThat(calls.divide(error)).isNull();
  }

  @Test
  void aWriteOfAKeyInFlightWaitsAtHomeWhileOthersPassIt() {
    start("MSET {b}1 1 {a}hot 1");
    endTurn();
    Started same = start("MSET {b}2 2 {a}hot 2");
    Started other = start("MSET {b}3 3 {a}3 3");
    cluster.settle();

    assertThat(cluster.sent).noneMatch(TransactionMessage.Refused.class::isInstance);
    assertThat(other.answerNumber).isLessThan(same.answerNumber);
    assertThat(cluster.local("GET {a}hot")).endsWith("2");
  }

  @Test
  void aSingleRequestWaitsOnlyBrieflyBesideALargeBatch() {
    cluster.shard(2).isDurable = false;
    for (int i = 0; i <= BatchQueue.MAX_SIZE_GAP + 1; i++) {
      start("MSET {b}%d x {c}%<d x".formatted(i));
    }
    endTurn();

    Started single = cluster.run(1, "MSET {b} 1 {a} 1");
    assertThat(single.answer).isNull();
    cluster.pass(GroupCommit.MAX_WAIT_MS);
    assertThat(single.text()).isEqualTo("+OK");
  }

  @Test
  void aWriteWaitsAtHomeForASlowBatchOnlyUntilThatIsCancelled() {
    cluster.shard(2).isDurable = false;
    start("MSET {b}1 1 {c}1 1");
    start("MSET {b}2 1 {a}hot 1");
    endTurn();
    Started same = cluster.run(1, "MSET {b}3 2 {a}hot 2");

    cluster.pass(2 * GroupCommit.MAX_WAIT_MS);
    assertThat(cluster.sent).noneMatch(TransactionMessage.Refused.class::isInstance);
    cluster.pass(GroupCommit.MAX_BATCH_MS);
    assertThat(same.text()).isEqualTo("+OK");
  }

  @Test
  void aRequestThatWaitsForTheEndOfItsTurnSurvivesTheEndOfTheEpoch() {
    Started request = start("MSET {b} 1 {a} 1");
    cluster.failOver(1);
    cluster.settle();

    assertThat(request.answer).isInstanceOf(Answer.Reroute.class);
  }

  @Test
  void eachMemberHasItsOwnDatabaseAndReceipt() {
    cluster.local("SET {a} 1");
    occupy("MSET {b}%d x {c}%<d x");
    List<String> receipts = new ArrayList<>();
    for (int database : List.of(5, 0)) {
      cluster.receipt =
          new Receipt() {
            @Override
            public void suspend() {
              receipts.add(database + " suspended");
            }

            @Override
            public void resume() {
              receipts.add(database + " resumed");
            }

            @Override
            public void complete(Reply reply, long sequence) {
              receipts.add(database + " deleted " + ((Reply.Int64) reply).value());
            }
          };
      cluster.start(1, cluster.single(database, Request.of("DEL", "{b}", "{a}")));
    }
    cluster.settle();

    assertThat(receipts).containsExactly("5 resumed", "0 resumed", "5 deleted 0", "0 deleted 1");
  }

  @Test
  void popsOfTheSameKeysShareATransactionAndTheRestGoesOnToLaterKeys() {
    cluster.local("RPUSH {c} 1 2 3 4");
    cluster.local("RPUSH {a} 5");
    List<Started> pops = pops(6);
    cluster.settle();

    assertThat(pops)
        .extracting(Started::text)
        .containsExactly("{c} 1", "{c} 2", "{c} 3", "{c} 4", "{a} 5", "");
    assertThat(prepares(2)).isEqualTo(2);
    cluster.local("RPUSH {b} 6");
    assertThat(pops.getLast().text()).isEqualTo("{b} 6");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPopWhoseClientHasLeftTakesNothing(boolean hasBatchStarted) {
    cluster.local("RPUSH {c} 1 2 3");
    List<Started> pops = pops(3);
    if (hasBatchStarted) {
      deliverUntilAnswered(pops.getFirst());
    }
    pops.get(1).command.cancel();
    cluster.settle();

    assertThat(pops.get(1).answer).isEqualTo(new Answer.Cancelled());
    assertThat(pops.getLast().text()).isEqualTo("{c} 2");
    assertThat(cluster.local("LLEN {c}")).isEqualTo(":1");
  }

  @Test
  void aBlockedClientGetsAnElementBeforeALaterMemberCouldTakeIt() {
    NodeClient blocked = cluster.shard(3).node.connect();
    blocked.send("BLPOP", "{a}", "0");
    occupy("MSET {b}%d x {c}%<d x");
    exec("SET {b} 1", "RPUSH {a} job");
    Started later = exec("SET {b} 2", "LPOP {a}");
    cluster.settle();

    assertThat(blocked.take()).contains("job");
    assertThat(later.text()).isEqualTo("+OK $-1");
  }

  @Test
  void aKeyThatStaysReservedDelaysOtherKeysOnlyBriefly() {
    cluster.shard(2).isDurable = false;
    cluster.run(2, "MSET {c}held 1 {a}held 1");
    occupy("MGET {b}%d {a}held");
    Started stuck = start("MGET {b}x {a}held");
    Started free = start("MGET {b}y {a}y");
    endTurn();
    cluster.pass(GroupCommit.MAX_WAIT_MS + GroupCommit.MAX_BATCH_MS);

    assertThat(free.text()).isEqualTo("$-1 $-1");
    assertThat(stuck.answer).isNull();
    occupy("MGET {b}%d {a}held");
    assertThat(cluster.run(1, "MGET {b}z {a}z").text()).isEqualTo("$-1 $-1");
  }

  @Test
  void requestsThatCannotShareAHotKeyDoNotQueueAheadOfOthers() {
    List<Started> hot =
        Stream.generate(() -> exec("SET {b} 1", "LPUSH {a} x", "LTRIM {a} 0 9")).limit(40).toList();
    deliverUntilAnswered(start("MSET {b}other 1 {c}other 1"));

    assertThat(hot).filteredOn(each -> each.answer == null).hasSizeGreaterThan(30);
    cluster.settle();
    assertThat(hot).extracting(Started::text).allMatch(text -> text.endsWith("+OK"));
  }

  @Test
  void aBlockedClientGetsAMovedListBeforeAMemberInItsDatabase() {
    NodeClient blocked = cluster.shard(3).node.connect();
    blocked.ask("SELECT", "1");
    blocked.send("BLPOP", "{a}", "0");
    cluster.local("RPUSH {a} job");
    occupy("MSET {b}%d x {c}%<d x");
    exec("SET {b} 1", "MOVE {a} 1");
    cluster.start(1, cluster.exec(1, List.of(Request.of("LPOP", "{a}")), List.of()));
    cluster.settle();

    assertThat(blocked.take()).contains("job");
  }

  @Test
  void popsWhoseReceiptsWouldOverflowRunAloneWhileWritesStillShare() {
    cluster.local("RPUSH {c}" + (" " + "x".repeat(12 << 10)).repeat(30));
    List<Started> pops = pops(30);
    cluster.settle();
    assertThat(pops).allMatch(pop -> pop.text().startsWith("{c} x"));
    assertThat(prepares(2)).isGreaterThanOrEqualTo(30);

    occupy("MSET {b}%d x {c}%<d x");
    start("MSET {b}x x {a}x x");
    start("MSET {b}y x {a}y x");
    cluster.settle();
    assertThat(prepares(3)).isOne();
  }

  @Test
  void anUnavailableShardAffectsOnlyTheMembersThatNeedIt() {
    cluster.shard(3).transactions.drain(true);
    occupy("MSET {b}%d x {c}%<d x");
    Started waiting = exec("INCR {b}x", "INCR {a}");
    Started served = exec("INCR {b}y", "INCR {c}");
    cluster.settle();
    assertThat(served.text()).isEqualTo(":1 :1");

    cluster.shard(3).transactions.drain(false);
    cluster.pass(GroupCommit.SUSPENSION_MS);
    assertThat(waiting.text()).isEqualTo(":1 :1");
    assertThat(cluster.shard(1).monitor.ended(TransactionMonitor.Result.CANCELLED)).isZero();
  }

  @Test
  void aLargeReplyRollsTheBatchBackAndEachMemberRunsOnce() {
    cluster.local("SETRANGE {a}large " + RequestBudget.SMALL_BYTES + " x");
    occupy("MSET {b}%d x {c}%<d x");
    Started small = exec("INCR {b}x", "INCR {a}x");
    Started large = exec("INCR {a}y", "GET {a}large", "INCR {b}y");
    cluster.settle();

    assertThat(small.text()).isEqualTo(":1 :1");
    assertThat(large.text()).startsWith(":1 ").endsWith("x :1");
    assertThat(prepares(3)).isEqualTo(3);
  }

  @Test
  void atTheEndOfTheEpochOnlyTheExecutedMembersOfADecidedBatchAreInDoubt() {
    cluster.local("RPUSH {c} 1 2");
    List<Started> pops = pops(3);
    deliverUntilAnswered(pops.getFirst());
    cluster.shard(1).isDurable = false;
    Started queued = cluster.run(1, POP);
    cluster.failOver(1);

    assertThat(pops.get(1).text()).startsWith("-INDOUBT");
    assertThat(pops.get(2).answer).isInstanceOf(Answer.Reroute.class);
    assertThat(queued.answer).isInstanceOf(Answer.Reroute.class);
    assertThat(cluster.shard(1).monitor.ended(TransactionMonitor.Result.REROUTED)).isEqualTo(2);
  }

  /// Starts so many requests that the next of their kind must wait.
  private void occupy(String format) {
    for (int i = 0; i < BatchQueue.MAX_IN_FLIGHT; i++) {
      start(format.formatted(i));
      endTurn();
    }
  }

  private void endTurn() {
    cluster.shard(1).node.loop().run();
  }

  /// The first runs alone, and the others wait for it.
  private List<Started> pops(int count) {
    Started first = start(POP);
    endTurn();
    return Stream.concat(Stream.of(first), Stream.generate(() -> start(POP)).limit(count - 1))
        .toList();
  }

  private Started start(String line) {
    return cluster.start(1, line);
  }

  private Started exec(String... lines) {
    return cluster.start(
        1,
        cluster.exec(
            0, Stream.of(lines).map(line -> Request.of(line.split(" "))).toList(), List.of()));
  }

  private void deliverUntilAnswered(Started request) {
    while (request.answer == null) {
      assertThat(cluster.deliver()).isTrue();
    }
  }

  private long prepares(int shard) {
    return cluster.sent.stream()
        .filter(each ->
            each instanceof TransactionMessage.Prepared(_, LogPosition at, _)
                && at.shard() == shard)
        .count();
  }
}
