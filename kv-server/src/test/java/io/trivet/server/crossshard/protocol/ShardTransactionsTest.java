package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.crossshard.protocol.SimOperation.append;
import static io.trivet.server.crossshard.protocol.SimOperation.read;
import static io.trivet.server.crossshard.protocol.SimProgram.batch;
import static io.trivet.server.crossshard.protocol.SimProgram.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.crossshard.protocol.SimFrame.Kind;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Prepared;
import io.trivet.server.crossshard.protocol.TransactionMonitor.Result;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// The protocol's costs, limits and outcomes, one scenario at a time and in simulated time.
///
/// Keys 0 to 7 are on shard 1, which is home unless a test says otherwise; 8 to 15 are on shard 2,
/// and 16 to 23 on shard 3. The forwarding timeout is 2 s.
final class ShardTransactionsTest {
  private static final Outcome COMPLETED = new Outcome.Completed();

  private final SimCluster cluster =
      new SimCluster(
          new SimWorld(0), SimSettings.calm(SimLog.Policy.WRITTEN), TransactionPlant.NONE);
  private final List<String> sent = new ArrayList<>();
  private Predicate<TransactionMessage> isLost = _ -> false;

  ShardTransactionsTest() {
    cluster.filter =
        message -> {
          sent.add(message.getClass().getSimpleName());
          return isLost.test(message);
        };
  }

  @AfterEach
  void nothingIsLeftOrHalfApplied() {
    isLost = _ -> false;
    new SimChecks(cluster).healAndCheckData(() -> true);
  }

  @Test
  void independentWritersPrepareWithOneMessageEach() {
    assertThat(run(batch(append(0, 1), append(8, 2), append(16, 3))).outcome).isEqualTo(COMPLETED);
    cluster.pass(200 * MS);

    assertThat(sent)
        .containsExactly(
            "Execute",
            "Execute",
            "Prepared",
            "Prepared",
            "Commit",
            "Commit",
            "Finished",
            "Finished");
    assertThat(frames(1)).containsExactly(Kind.DECISION, Kind.DELETION);
    assertThat(frames(2)).containsExactly(Kind.PREPARE, Kind.FINISH, Kind.EMPTY);
  }

  @Test
  void readOfTwoShardsTakesOneRoundTripAndOfThreeTwo() {
    run(batch(read(0), read(8)));
    assertThat(sent).containsExactly("Execute", "Confirmed");

    sent.clear();
    run(batch(read(0), read(8), read(16)));
    assertThat(sent)
        .containsExactly(
            "Execute",
            "Execute",
            "Executed",
            "Executed",
            "Execute",
            "Execute",
            "Confirmed",
            "Confirmed");
    assertThat(cluster.shards).allMatch(shard -> shard.log.frames.isEmpty());
  }

  @Test
  void withoutRemoteWritersHomeAppendsOneFrameAndNoRecord() {
    assertThat(run(batch(append(0, 1), read(8), read(16))).outcome).isEqualTo(COMPLETED);
    cluster.pass(200 * MS);

    assertThat(frames(1)).containsExactly(Kind.WRITE);
    assertThat(frames(2)).isEmpty();
  }

  @Test
  void finishesAndDeletionsAreBatched() {
    for (int key = 0; key < 8; key += 2) {
      submit(1, batch(append(key, key), append(8 + key, 8 + key)));
    }
    cluster.pass(200 * MS);

    assertThat(frames(2)).containsOnlyOnce(Kind.EMPTY);
    assertThat(frames(1)).containsOnlyOnce(Kind.DELETION);
    assertThat(sent).containsOnlyOnce("Finished");
  }

  @Test
  void prepareRecordHasTheSharedClaimsToo() {
    run(batch(read(10), append(8, 1)));

    assertThat(
            ((TransactionRecord.Prepare) cluster.shard(2).log.frames.getFirst().stored()).claims())
        .containsExactly(read(10).claim(), append(8, 1).claim());
  }

  @Test
  void prepareIsRestoredOnlyWithItsHome() {
    run(batch(append(8, 1)));

    assertThat(cluster.shard(2).log.frames.getFirst().dependencies())
        .containsExactly(new LogPosition(1, 0, 0));
  }

  @Test
  void rollBackDiscardsPreparedWritesAndStillConfirmsReads() {
    SimRequest request = run(batch(append(0, 1), append(8, 2), read(16)).rollingBack());

    assertThat(request.outcome).isEqualTo(COMPLETED);
    assertThat(sent).containsSubsequence("Prepared", "Confirmed", "Abort");
    assertThat(frames(1)).isEmpty();
  }

  @Test
  void requestRetriesBehindASlowHolderWithoutReservingAllShards() {
    hold(8, 10_000 * MS);

    SimRequest waiter = run(batch(append(0, 2), append(8, 3)));

    assertThat(waiter.outcome).isEqualTo(COMPLETED);
    assertThat(waiter.attempts).isBetween(3, 70);
    assertThat(primary(1).monitor.fallbacks()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"2, false", "3, false", "3, true"})
  void requestBlocksNothingBehindALongFinish(int home, boolean failsOver) {
    cluster.appliesInBatches = true;
    cluster.limits = new TransactionLimits(2_000, 30_000, 1 << 20);
    await(submit(home, batch(IntStream.range(0, 300).mapToObj(i -> append(8, i)).toList())));
    cluster.pass(500 * MS);
    if (failsOver) {
      crash(2, 0);
      cluster.pass(1_500 * MS);
    }
    SimRequest waiter = submit(1, batch(append(0, 1_000), append(8, 1_001)));
    cluster.pass(500 * MS);

    long startNs = cluster.world.nowNs();
    assertThat(single(1, append(0, 1_002)).outcome).isEqualTo(COMPLETED);
    assertThat(cluster.world.nowNs() - startNs).isLessThan(500 * MS);
    assertThat(waiter.outcome).isNull();
    assertThat(await(waiter).outcome).isEqualTo(COMPLETED);
  }

  @Test
  void requestWaitsForASlowHolderBeyondEveryTimeout() {
    cluster.hasPeerVersion4 = false;
    hold(8, 10_000 * MS);

    SimRequest waiter = run(batch(append(0, 2), append(8, 3)));

    assertThat(waiter.outcome).isEqualTo(COMPLETED);
    assertThat(waiter.attempts).isEqualTo(2);
    assertThat(cluster.world.nowNs()).isGreaterThan(10_000 * MS);
  }

  @Test
  void undeclaredKeyIsReservedInAdvanceAfterOneRestart() {
    hold(8, 100 * MS);

    assertThat(run(script(List.of(read(0), append(8, 1)), 1)).attempts).isEqualTo(2);
    assertThat(primary(1).monitor.conflicts()).isOne();
    assertThat(primary(1).monitor.fallbacks()).isZero();
  }

  @Test
  void scriptThatKeepsMeetingNewKeysReservesAllShardsAfterThreeRestarts() {
    int[] keys = {8, 10, 12, 14, 16};
    for (int i = 0; i < keys.length; i++) {
      hold(keys[i], (i + 1) * 90 * MS);
    }
    int[] attempts = {0};
    List<BiFunction<List<SimOperation>, ShardRanges, List<SimOperation>>> rounds =
        List.of((_, _) -> List.of(read(0)), (_, _) -> List.of(append(keys[attempts[0]++], 1)));

    SimRequest request = run(new SimProgram(List.of(), List.of(), rounds, true, true));

    assertThat(request.outcome).isEqualTo(COMPLETED);
    assertThat(request.attempts).isEqualTo(5);
    assertThat(primary(1).monitor.fallbacks()).isOne();
  }

  @Test
  void watchIsCheckedByTheNextPrimaryEvenWithoutAStep() {
    SimProgram empty = script(List.of(), 0);
    List<Watch> watches = List.of(single(2, read(8)).watch());
    assertThat(run(empty.watching(watches)).outcome).isEqualTo(COMPLETED);

    single(2, append(8, 1));
    assertThat(run(batch(append(0, 2)).watching(watches)).outcome)
        .isEqualTo(new Outcome.WatchFailed());

    watches = List.of(single(2, read(8)).watch());
    crash(2, 0);
    assertThat(run(empty.watching(watches)).outcome).isEqualTo(COMPLETED);
    single(2, append(8, 3));
    assertThat(run(empty.watching(watches)).outcome).isEqualTo(new Outcome.WatchFailed());
  }

  @Test
  void stepDraftOrResultBeyondTheSizeLimitIsRefused() {
    List<SimOperation> appends = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      appends.add(append(8, i));
      single(3, append(16, 100 + i));
    }
    TransactionLimits usual = cluster.limits;
    cluster.limits = new TransactionLimits(2_000, 30_000, 150);

    assertThat(run(batch(appends)).outcome).isEqualTo(new Outcome.TooLarge());
    assertThat(sent).as("a large step is not sent").isEmpty();
    assertThat(run(script(appends, 0)).outcome).isEqualTo(new Outcome.TooLarge());
    assertThat(run(batch(read(16))).outcome).isEqualTo(new Outcome.TooLarge());
    cluster.limits = usual;
  }

  @Test
  void slowScriptTimesOutButItsWaiterDoesNot() {
    SimRequest first = hold(8, 60_000 * MS);
    SimRequest second = submit(1, script(List.of(append(8, 1)), 1));
    second.pauseNs = 20_000 * MS;
    cluster.pass(51_000 * MS);

    assertThat(first.outcome).isEqualTo(new Outcome.TimedOut());
    assertThat(second.outcome).isEqualTo(COMPLETED);
  }

  @Test
  void slowStepTimesOutAlsoInARoundThatMayWait() {
    hold(8, 100 * MS);
    primary(2).stepNs = 60_000 * MS;

    assertThat(run(batch(append(8, 1))).outcome).isEqualTo(new Outcome.TimedOut());
    primary(2).stepNs = 0;
  }

  @Test
  void cancellationWorksUntilTheDecision() {
    SimRequest script = hold(8, 1_000 * MS);
    primary(3).transactions.cancel(script);
    assertThat(script.outcome).isEqualTo(new Outcome.Cancelled());

    SimRequest decided = decideWithoutFsync(500 * MS);
    primary(1).transactions.cancel(decided);
    assertThat(await(decided).outcome).isEqualTo(COMPLETED);
  }

  @Test
  void writerOrHomeWithoutRoomRejectsTheWholeRequest() {
    for (int shard = 1; shard <= 2; shard++) {
      primary(shard).fullUntilNs = cluster.world.nowNs() + 10 * MS;
      SimRequest request =
          run(batch(append(0, shard), append(8, 10 + shard), append(16, 20 + shard)));
      assertThat(request.outcome).isEqualTo(new Outcome.Rejected("OOM"));
    }
  }

  @Test
  void requestOutlastsAShortOutageAndWritesLittleDuringALongOne() {
    crash(3, 1_000 * MS);
    assertThat(run(batch(append(8, 1), append(16, 2))).outcome).isEqualTo(COMPLETED);
    cluster.pass(200 * MS);

    int before = frames(2).size();
    crash(3, 5_000 * MS);
    assertThat(run(batch(append(8, 3), append(16, 4))).outcome).isEqualTo(new Outcome.ShardDown(3));
    assertThat(frames(2).size() - before)
        .as("the first attempt's prepare and abort")
        .isLessThanOrEqualTo(2);
  }

  @Test
  void onlyTheFirstRequestWaitsForAShardThatStaysDown() {
    crash(3, 6_000 * MS);
    assertThat(run(batch(read(8), read(16))).attempts).isGreaterThan(1);
    for (int i = 1; i <= 3; i++) {
      cluster.pass(1_000 * MS);
      long startNs = cluster.world.nowNs();
      assertThat(run(batch(append(8, i), append(16, 10 + i))).outcome)
          .isEqualTo(new Outcome.ShardDown(3));
      assertThat(cluster.world.nowNs() - startNs).isLessThan(100 * MS);
    }
    assertThat(run(batch(read(0), read(8))).outcome).isEqualTo(COMPLETED);
  }

  @Test
  void requestWaitsForAFailoverAfterAnOutageHasEnded() {
    for (boolean isUsedBetween : List.of(true, false)) {
      crash(3, 2_500 * MS);
      assertThat(run(batch(read(8), read(16))).outcome).isEqualTo(new Outcome.ShardDown(3));
      cluster.pass((isUsedBetween ? 1_200 : 2_100) * MS);
      if (isUsedBetween) {
        assertThat(run(batch(read(8), read(16))).outcome).isEqualTo(COMPLETED);
      }
      crash(3, 500 * MS);
      assertThat(run(batch(read(8), read(16))).outcome).isEqualTo(COMPLETED);
    }
  }

  @Test
  void writerThatCannotFsyncIsReportedAsDown() {
    cluster.shard(2).log.syncStalledUntilNs = 5_000 * MS;

    assertThat(run(batch(append(0, 1), append(8, 2))).outcome).isEqualTo(new Outcome.ShardDown(2));
  }

  @Test
  void lostReplyCausesANewAttempt() {
    isLost = message -> message instanceof Executed && cluster.world.nowNs() < 500 * MS;

    SimRequest request = run(batch(read(8), read(16)));

    assertThat(request.outcome).isEqualTo(COMPLETED);
    assertThat(request.attempts).isEqualTo(2);
  }

  @Test
  void largeMessageIsNotMistakenForSilence() {
    SimRequest request = submit(1, script(List.of(append(8, 1), append(10, 2)), 2));
    request.pauseNs = 100 * MS;
    cluster.pass(50 * MS);
    primary(2).transport.transferringUntilNs = 3_000 * MS;

    assertThat(await(request).outcome).isEqualTo(COMPLETED);
    assertThat(request.attempts).isOne();
  }

  @ParameterizedTest
  @CsvSource({"true, 3000, false", "false, 3000, true", "true, 7000, true"})
  void expectedPauseIsNotMistakenForSilence(boolean isExpected, long pauseMs, boolean isRetried) {
    SimRequest request = submit(1, script(List.of(append(8, 1), append(10, 2)), 2));
    request.pauseNs = 100 * MS;
    cluster.pass(50 * MS);
    primary(1).transport.expectsPauses = isExpected;
    primary(2).transport.expectsPauses = isExpected;
    primary(2).transport.busyUntilNs = pauseMs * MS;

    assertThat(await(request).attempts > 1).isEqualTo(isRetried);
  }

  @Test
  void endOfTheEpochLeavesOnlyADecidedRequestInDoubt() {
    SimRequest decided = decideWithoutFsync(500 * MS);
    SimRequest running = submit(1, script(List.of(append(16, 3)), 1));
    running.pauseNs = 100 * MS;
    cluster.pass(20 * MS);
    SimPrimary home = primary(1);

    home.stepDown();
    cluster.shard(1).endEpoch(SimLog::afterFailover, 0);

    assertThat(decided.outcome).isEqualTo(new Outcome.InDoubt());
    assertThat(running.outcome).isEqualTo(new Outcome.NotPrimary());
  }

  @Test
  void preparedKeysAreFreeSoonAfterHomeHasANewPrimary() {
    isLost = message -> message instanceof Prepared;
    submit(1, batch(append(0, 1), append(8, 2)));
    cluster.pass(20 * MS);

    primary(1).kill(true);
    cluster.shard(1).endEpoch(SimLog::afterFailover, 400 * MS);
    cluster.pass(SimShard.LEASE_NS + 400 * MS);
    assertThat(stats(2).prepared()).isOne();
    cluster.pass(200 * MS);

    assertThat(stats(2).prepared()).isZero();
    assertThat(frames(2)).containsExactly(Kind.PREPARE, Kind.DELETION);
  }

  @Test
  void whileHomeIsDownPreparedKeysFailFastAndTheRecordAgesAcrossAFailover() {
    decideWithoutFsync(500 * MS);
    crash(1, 10_000 * MS);
    cluster.pass(1_000 * MS);
    crash(2, 0);
    cluster.pass(1_000 * MS);
    assertThat(stats(2).overdue()).isZero();

    assertThat(single(2, read(8)).outcome).isEqualTo(new Outcome.ShardDown(1));
    assertThat(await(submit(3, batch(read(8), read(16)))).outcome)
        .isEqualTo(new Outcome.ShardDown(1));
    assertThat(single(2, read(10)).outcome).isEqualTo(COMPLETED);
    assertThat(stats(2).overdue()).isOne();
    assertThat(stats(2).oldestPreparedAgeMs()).isBetween(3_100L, 3_300L);

    cluster.pass(8_000 * MS);
    assertThat(single(2, read(8)).operations.getFirst().seen()).containsExactly(2L);
  }

  @Test
  void monitorCountsResultsAndFollowsThePrepareRecords() {
    run(batch(append(0, 5), append(16, 6)));
    assertThat(primary(1).monitor.ended(Result.COMPLETED)).isOne();
    TransactionMonitor home = primary(1).monitor;
    decideWithoutFsync(500 * MS);
    cluster.pass(100 * MS);
    assertThat(home.stats().running()).isOne();
    crash(1, 3_000 * MS);
    cluster.pass(2_500 * MS);

    assertThat(primary(2).monitor.stats().overdue()).isOne();
    assertThat(primary(2).monitor.stats().oldestPreparedAgeMs()).isBetween(2_500L, 2_700L);
    cluster.pass(2_000 * MS);
    assertThat(primary(2).monitor.stats()).isEqualTo(TransactionStats.IDLE);
  }

  @Test
  void operatorCommitsOnlyAnOverdueRecordAndHearsOfItAfterAnFsync() {
    decideWithoutFsync(500 * MS);
    crash(1, 10_000 * MS);
    crash(2, 0);
    cluster.pass(1_000 * MS);
    PreparedTransaction prepared = primary(2).transactions.prepared().getFirst();
    assertThat(prepared.claims()).containsExactly(append(8, 2).claim());
    List<String> replies = new ArrayList<>();
    primary(2).transactions.resolve(prepared.attempt(), false, () -> replies.add("too early"));
    cluster.pass(2_000 * MS);

    cluster.shard(2).log.syncStalledUntilNs = cluster.world.nowNs() + 200 * MS;
    primary(2).transactions.resolve(prepared.attempt(), true, () -> replies.add("committed"));
    cluster.pass(100 * MS);
    assertThat(replies).isEmpty();
    cluster.pass(200 * MS);
    assertThat(replies).containsExactly("committed");
    assertThat(single(2, read(8)).operations.getFirst().seen()).containsExactly(2L);
  }

  @Test
  void operatorAbortsAnOverdueRecord() {
    isLost = message -> message instanceof Prepared;
    submit(1, batch(append(0, 1), append(8, 2)));
    cluster.pass(40 * MS);
    crash(1, 10_000 * MS);
    cluster.pass(2_500 * MS);

    AttemptId id = primary(2).transactions.prepared().getFirst().attempt();
    primary(2).transactions.resolve(id, false, () -> {});
    cluster.pass(40 * MS);
    assertThat(single(2, read(8)).operations.getFirst().seen()).isEmpty();
    assertThat(frames(2)).containsExactly(Kind.PREPARE, Kind.DELETION);
  }

  @Test
  void writerWarnsOfAnAbortOnlyIfHomeWasForcedAfterTheAttemptBegan() {
    Logger logger = (Logger) LoggerFactory.getLogger(Participation.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      cluster.shard(1).forcedEpoch = primary(1).epoch;
      crashHomeBeforeItsDecision();
      assertThat(lines.list).isEmpty();

      cluster.shard(1).forcedEpoch = primary(1).epoch + 1;
      crashHomeBeforeItsDecision();
    } finally {
      logger.detachAppender(lines);
    }
    Claim.Key written = (Claim.Key) append(8, 1).claim();
    assertThat(lines.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .contains("shard=2 coordinator=1")
        .endsWith("slots=[" + Slot.of(written.key().array()) + "]");
  }

  private void crashHomeBeforeItsDecision() {
    isLost = message -> message instanceof Prepared;
    submit(1, batch(append(8, 1), read(10)));
    cluster.pass(40 * MS);
    crash(1, 0);
    cluster.pass(1_500 * MS);
    assertThat(frames(2)).endsWith(Kind.PREPARE, Kind.DELETION);
  }

  @Test
  void successorAnnouncesADecisionOnlyAfterAnFsync() {
    decideWithoutFsync(500 * MS);
    crash(1, 0);
    cluster.shard(1).log.syncStalledUntilNs = 1_500 * MS;

    cluster.pass(1_400 * MS);
    assertThat(stats(1).decisions()).isOne();
    assertThat(sent).contains("Inquiry").doesNotContain("Commit", "Abort");

    cluster.pass(200 * MS);
    assertThat(frames(2)).contains(Kind.FINISH);
  }

  @Test
  void drainingShardFinishesItsAttemptsAndDelaysNewOnes() {
    SimRequest old = hold(8, 300 * MS);
    primary(2).transactions.drain(true);
    SimRequest fresh = submit(1, batch(append(0, 1), append(10, 2)));
    assertThat(primary(2).transactions.isDrained()).isFalse();

    cluster.pass(500 * MS);
    assertThat(old.outcome).isEqualTo(COMPLETED);
    assertThat(fresh.outcome).isNull();
    assertThat(primary(2).transactions.isDrained()).isTrue();

    primary(2).transactions.drain(false);
    assertThat(await(fresh).outcome).isEqualTo(COMPLETED);
  }

  @Test
  void decisionStaysWithTheParentOfASplit() {
    isLost = message -> message instanceof Commit;
    run(batch(append(6, 1), append(8, 2)));

    cluster.shard(1).split();
    cluster.pass(500 * MS);

    assertThat(primary(1).data.records).hasSize(1);
    assertThat(primary(4).data.records).isEmpty();
    assertThat(primary(4).data.owns(6)).isTrue();
  }

  @Test
  void unreadableRecordPreventsTheStart() {
    ShardLog corrupt =
        new ShardLog() {
          @Override
          public List<Bytes> records() {
            return List.of(Bytes.utf8("?"));
          }

          @Override
          public void append(TransactionFrame frame, LongConsumer appended) {
            throw new AssertionError(frame);
          }

          @Override
          public void whenDurable(long sequence, Runnable action) {
            throw new AssertionError(sequence);
          }

          @Override
          public void whenConfirmed(long sequence, Runnable action) {
            throw new AssertionError(sequence);
          }
        };

    assertThatThrownBy(() -> ShardTransactions.start(primary(1).environment(corrupt)))
        .isInstanceOf(MalformedTransactionException.class);
  }

  /// Starts a script on shard 3 that keeps a key reserved for so long.
  private SimRequest hold(int key, long durationNs) {
    SimRequest holder = submit(3, script(List.of(append(key, 1_000 + key)), 1));
    holder.pauseNs = durationNs;
    cluster.pass(10 * MS);
    return holder;
  }

  /// Starts a write of keys 0 and 8 whose decision is committed, but not fsynced for so long.
  private SimRequest decideWithoutFsync(long durationNs) {
    cluster.shard(1).log.syncStalledUntilNs = cluster.world.nowNs() + durationNs;
    SimRequest request = submit(1, batch(append(0, 1), append(8, 2)));
    cluster.pass(40 * MS);
    assertThat(frames(1)).endsWith(Kind.DECISION);
    return request;
  }

  private void crash(int shard, long outageNs) {
    cluster.faults.crash(primary(shard), outageNs);
  }

  private SimRequest run(SimProgram program) {
    return await(submit(1, program));
  }

  private SimRequest submit(int home, SimProgram program) {
    return SimRequest.submit(primary(home), program, _ -> {});
  }

  private SimRequest single(int shard, SimOperation operation) {
    return await(SimRequest.single(primary(shard), operation, _ -> {}));
  }

  private SimRequest await(SimRequest request) {
    assertThat(cluster.await(40_000 * MS, () -> request.outcome != null)).isTrue();
    return request;
  }

  private SimPrimary primary(int shard) {
    return cluster.shard(shard).primary();
  }

  private TransactionStats stats(int shard) {
    return primary(shard).transactions.stats();
  }

  private List<Kind> frames(int shard) {
    return cluster.shard(shard).log.frames.stream().map(SimFrame::kind).toList();
  }
}
