package io.trivet.server.crossshard.branch;

import static io.trivet.server.crossshard.branch.BranchDriver.exclusive;
import static io.trivet.server.crossshard.branch.BranchDriver.shared;
import static io.trivet.server.node.NodeFixture.PAGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.SlotRange;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Transaction;
import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reservations, steps and the finish of a branch on a real keyspace (ADR 0094).
final class KeyspaceBranchTest {
  private static final SlotRange ALL_SLOTS = new SlotRange(0, SlotRange.SLOTS - 1);
  private static final int DRAFTS_BYTES = 8 << 20;
  private static final String NIL = "$-1\r\n";
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  private final NodeFixture node =
      new NodeFixture(AllCommands.declared(), "--enable-debug-command", "yes");
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();
  private final ShardBranches branches =
      node.branches(0, ALL_SLOTS, new RequestBudget(DRAFTS_BYTES));
  private final List<BranchDriver> opened = new ArrayList<>();

  @AfterEach
  void releasingLeavesNoReservation() {
    try (node) {
      opened.forEach(each -> each.branch.release());
      node.settle();
      node.settle();
      assertThat(node.reservations().tryReserve(Claims.ofShard(LockMode.EXCLUSIVE))).isNotNull();
    }
  }

  /// T2.
  @Test
  void stepsSeeEarlierStepsAndLeaveNoChangeOrLock() {
    client.ask("SET", "k", "5");
    String digest = client.ask("DEBUG", "DIGEST");
    BranchDriver writer = open().hold(exclusive("k"));

    assertThat(writer.run("INCR k", "INCR k")).isEqualTo(Reply.integer(7));
    assertThat(writer.run("INCR k")).isEqualTo(Reply.integer(8));

    assertThat(client.ask("DEBUG", "DIGEST")).isEqualTo(digest);
    assertThat(client.ask("GET", "k")).isEmpty();
    writer.branch.release();
    assertThat(client.take()).isEqualTo("$1\r\n5\r\n");
  }

  /// T3.
  @Test
  void aReservedKeyChangesOnlyAfterTheFinish() {
    BranchDriver writer = open().hold(exclusive("k"), shared("read"));
    writer.run("SET k 5");

    assertThat(client.ask("INCR", "k")).isEmpty();
    assertThat(other.ask("GET", "read")).isEqualTo(NIL);
    assertThat(other.ask("INCR", "read")).isEmpty();
    assertThat(open().reserve(false, List.of(), shared("k"))).isEqualTo(new Refusal.Conflict());
    BranchDriver next = open();
    assertThat(next.reserve(true, List.of(), shared("k"))).isNull();

    writer.finish();
    assertThat(client.take() + other.take()).isEqualTo(":6\r\n:1\r\n");
    assertThat(next.outcome()).isEqualTo(true);
    assertThat(next.run("GET k")).isEqualTo(Reply.bulk(Bytes.utf8("6")));
  }

  /// T9: the first attempt to apply misses a page after it has changed another key.
  @Test
  void aRestoredDraftAppliesOnceThoughItMissesPages() {
    node.limits(PAGED);
    for (int i = 0; i < 200; i++) {
      client.ask("RPUSH", "paged", "element " + i);
    }
    List<Claim> claims = List.of(exclusive("log"), exclusive("paged"), shared("read"));
    node.evictPages("paged");
    BranchDriver first = open().hold(claims.toArray(Claim[]::new));
    first.run("RPUSH log once");
    first.run("LSET paged 100 changed");
    assertThat(node.disk().pages().reads()).isPositive();
    Bytes draft = first.branch.draft();
    first.branch.release();
    node.evictPages("paged");
    long reads = node.disk().pages().reads();

    BranchDriver restored =
        new BranchDriver(
            node,
            branches.restore(
                new TransactionRecord.Prepare(BranchDriver.ATTEMPT, 0, claims, draft)));
    assertThat(other.ask("SET", "read", "1")).isEmpty();
    restored.finish();

    assertThat(node.disk().pages().reads()).isGreaterThan(reads);
    assertThat(client.ask("LLEN", "log") + client.ask("LINDEX", "paged", "100"))
        .isEqualTo(":1\r\n$7\r\nchanged\r\n");
  }

  /// T10.
  @Test
  void theFinishNeedsNeitherMemoryNorLease() {
    BranchDriver writer = open().hold(exclusive("k"), exclusive("set"));
    writer.run("SETRANGE k 200000 x", "SADD set " + String.join(" ", numbered("member", 2_000)));
    assertThat(writer.branch.secureRoom()).isNull();
    node.memoryFull(true);
    node.memoryRoomOnDemand(0, _ -> {});
    node.mayWrite(false);

    writer.finish();

    node.mayWrite(true);
    node.memoryRoom(Long.MAX_VALUE);
    assertThat(client.ask("STRLEN", "k") + client.ask("SCARD", "set"))
        .isEqualTo(":200001\r\n:2000\r\n");
  }

  @Test
  void noDraftIsPreparedWithoutDiskSpaceOrLease() {
    BranchDriver writer = open().hold(exclusive("k"));
    writer.run("SET k 1");
    node.diskShort(true);
    assertThat(writer.branch.secureRoom())
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.DISK_RESERVE));
    node.mayWrite(false);
    assertThat(writer.branch.secureRoom()).isEqualTo(new Refusal.Unavailable(0));
  }

  @Test
  void aDraftOfRemovalsUsesTheDiskReserve() {
    client.ask("SET", "k", "1");
    node.diskShort(true);
    node.spareDisk().set(0);
    BranchDriver writer = open().hold(exclusive("k"));
    writer.run("DEL k");
    assertThat(writer.branch.secureRoom()).isNull();
    node.exhaustDisk();
    assertThat(writer.branch.secureRoom())
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.DISK_RESERVE));
  }

  /// T14.
  @Test
  void aBlockedClientSeesNoStateBetweenTwoBatches() {
    NodeClient blocked = node.connect();
    blocked.send("BLPOP", "list", "0");
    BranchDriver writer = open().hold(exclusive("list"), exclusive("k"));
    writer.run("LPUSH list early", "SET k 1", "LPUSH list late");

    writer.applyBatch(0);
    node.settle();
    assertThat(writer.branch.isPartlyApplied()).isTrue();
    assertThat(blocked.take()).isEmpty();
    writer.finish();
    assertThat(blocked.take()).contains("late");
  }

  /// T10.
  @Test
  void aPrepareSetsDiskSpaceAsideUntilItsRelease() {
    node.spareDisk().set(3_000);
    BranchDriver first = open().hold(exclusive("a"));
    BranchDriver second = open().hold(exclusive("b"));
    first.run("SET a " + "x".repeat(1_000));
    second.run("SET b " + "x".repeat(1_000));

    assertThat(first.branch.secureRoom()).isNull();
    assertThat(second.branch.secureRoom())
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.DISK_RESERVE));

    second.branch.release();
    first.finish();
    assertThat(node.spareDisk()).hasValue(3_000);
  }

  @Test
  void fullMemoryRefusesOnlyCommandsThatAddData() {
    client.ask("SET", "old", "1");
    node.memoryFull(true);
    BranchDriver writer = open().hold(exclusive("k"), exclusive("old"));

    assertThat(writer.attempt(writer.step(Caller.PLAIN, "DEL old", "SET k 1")))
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
    assertThat(writer.branch.draftBytes()).isZero();
    assertThat(writer.run("DEL old")).isEqualTo(Reply.integer(1));
    assertThat(writer.execute(writer.step(new Caller(false, true, false), "SET k 1")).reply(0))
        .isEqualTo(Reply.error(ErrorText.OUT_OF_MEMORY));
    assertThat(writer.execute(writer.step(new Caller(false, true, true), "SET k 1")).reply(0))
        .isEqualTo(Reply.OK);
  }

  @Test
  void aScriptThatHasWrittenGoesOnWithoutRoom() {
    node.memoryRoom(0);
    String write = "SET k " + "x".repeat(300_000);
    BranchDriver script = open().hold(exclusive("k"));

    assertThat(script.execute(script.step(new Caller(false, true, true), write)).reply(0))
        .isEqualTo(Reply.OK);
    assertThat(script.attempt(script.step(Caller.PLAIN, write)))
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
  }

  @Test
  void aDraftNearTheMemoryLimitNeedsRoomOnlyForItself() {
    node.memoryRoomOnDemand(700_000, _ -> {});
    BranchDriver writer = open().hold(exclusive("k"));

    assertThat(writer.run("SET k " + "x".repeat(550_000))).isEqualTo(Reply.OK);
    assertThat(writer.attempt(writer.step(Caller.PLAIN, "SET k " + "y".repeat(300_000))))
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
  }

  @Test
  void eventsInvalidationsAndBlockedClientsWaitForTheCommitOfTheFinish() {
    NodeClient subscriber = node.connect();
    client.ask("CONFIG", "SET", "notify-keyspace-events", "KEl");
    subscriber.ask("SUBSCRIBE", "__keyevent@0__:rpush");
    other.ask("HELLO", "3");
    other.ask("CLIENT", "TRACKING", "ON");
    other.ask("LLEN", "queue");
    client.send("BLPOP", "queue", "0");
    BranchDriver writer = open().hold(exclusive("queue"));
    writer.run("RPUSH queue job");

    node.holdLog();
    assertThat(client.take() + other.take() + subscriber.take()).isEmpty();
    writer.finish();
    assertThat(client.take() + other.take() + subscriber.take()).isEmpty();
    node.releaseLog();

    assertThat(client.take()).endsWith("job\r\n");
    assertThat(other.take()).containsOnlyOnce("invalidate");
    assertThat(subscriber.take()).containsOnlyOnce("queue");
  }

  @Test
  void aReadDependsOnTheWriteThatItSaw() {
    node.holdLog();
    client.send("SET", "k", "1");
    long written = node.access().storage().appendedSequence();
    for (String read : List.of("GET k", "DBSIZE", "KEYS *")) {
      BranchDriver reader = open().hold(new Claim.Shard(false));
      reader.run(read);
      assertThat(reader.branch.readSequence()).as(read).isEqualTo(written);
    }
  }

  @Test
  void dueKeysAreDeletedBeforeTheGrantAndNoneExpiresAfterIt() {
    client.ask("SET", "due", "1", "PX", "10");
    client.ask("SET", "k", "1", "PX", "30");
    node.pass(20);
    BranchDriver reader = open().hold(shared("due"));
    assertThat(client.ask("DBSIZE")).isEqualTo(":1\r\n");

    node.pass(20);
    reader.hold(shared("k"));

    assertThat(reader.run("EXISTS due", "PTTL k")).isEqualTo(Reply.integer(10));
    assertThat(reader.branch.draftBytes()).isZero();
  }

  @Test
  void aLaterReaderWaitsUntilItMayDeleteADueKey() {
    client.ask("SET", "k", "1", "PX", "10");
    BranchDriver early = open().hold(shared("k"));
    node.pass(20);
    BranchDriver late = open();

    assertThat(late.reserve(true, List.of(), shared("k"))).isNull();
    assertThat(early.run("EXISTS k")).isEqualTo(Reply.integer(1));
    early.branch.release();

    assertThat(late.outcome()).isEqualTo(true);
    assertThat(late.run("EXISTS k")).isEqualTo(Reply.integer(0));
  }

  @Test
  void claimingAKeyAgainDoesNotExpireItUnderTheDraft() {
    client.ask("SET", "k", "old", "PX", "10");
    node.pass(20);
    BranchDriver writer = open().hold(new Claim.Shard(true));
    writer.run("APPEND k new");
    long end = node.access().storage().appendedSequence();

    writer.hold(exclusive("k"));

    assertThat(node.access().storage().appendedSequence()).isEqualTo(end);
    writer.finish();
    assertThat(client.ask("GET", "k")).isEqualTo("$3\r\nnew\r\n");
  }

  @Test
  void aWatchFailsIfItsKeyHasChangedOrComeAndGone() {
    client.ask("SET", "changed", "1");
    client.ask("SET", "same", "1");
    client.ask("WATCH", "changed", "gone", "same", "absent");
    other.ask("SET", "changed", "1");
    other.ask("SET", "gone", "1");
    other.ask("DEL", "gone");

    List<Object> outcomes = new ArrayList<>();
    for (Transaction.Watched watched : client.session().transaction().watched()) {
      outcomes.add(
          open()
              .reserve(false, List.of(watched.toWatch()), new Claim.Key(0, watched.key(), false)));
    }

    assertThat(outcomes)
        .containsExactly(new Outcome.WatchFailed(), new Outcome.WatchFailed(), true, true);
  }

  @Test
  void anOverdueBranchFailsThoseWhoWaitForIt() {
    BranchDriver prepared = open().hold(exclusive("k"));
    BranchDriver waiting = open();
    client.send("GET", "k");
    assertThat(waiting.reserve(true, List.of(), shared("k"))).isNull();

    prepared.branch.markOverdue(BranchDriver.HOME);
    assertThat(waiting.outcome()).isEqualTo(new Outcome.ShardDown(BranchDriver.HOME));
    assertThat(client.take()).startsWith("-SHARDDOWN");
    for (String command :
        List.of("SET k 1", "BLPOP k 0", "FLUSHALL", "EVAL return(redis.call('GET','k')) 0")) {
      client.send(command.split(" "));
      node.settle();
      assertThat(client.take()).as(command).startsWith("-SHARDDOWN");
    }
    client.ask("MULTI");
    client.ask("GET", "k");
    assertThat(client.ask("EXEC")).contains("SHARDDOWN");
    assertThat(client.ask("GET", "free")).isEqualTo(NIL);

    prepared.branch.markOverdue(LocalBranch.NOT_OVERDUE);
    assertThat(client.ask("GET", "k")).isEmpty();
    prepared.branch.release();
    assertThat(client.take()).isEqualTo(NIL);
  }

  @Test
  void aPausedWriterWaitsWithoutHoldingItsKeys() {
    client.ask("CLIENT", "PAUSE", "100", "WRITE");
    BranchDriver writer = open();

    assertThat(writer.reserve(true, List.of(), exclusive("k"))).isNull();
    open().hold(shared("k")).branch.release();
    node.pass(110);

    assertThat(writer.outcome()).isEqualTo(true);
  }

  @Test
  void manyColdValuesOfAStepAreNotKeptTogether() {
    IntStream.range(0, 200).forEach(i -> node.disk().put(0, "{a}" + i, "v".repeat(10_000)));
    node.disk()
        .afterLoading(() -> {
          node.disk().evictAll();
          assertThat(node.keyspace().nativeBytes()).isLessThan(300_000);
        });
    BranchDriver writer = open().hold(new Claim.Shard(true));
    assertThat(
            writer.run(
                IntStream.range(0, 200)
                    .mapToObj(i -> "APPEND {a}" + i + " x")
                    .toArray(String[]::new)))
        .isEqualTo(Reply.integer(10_001));
  }

  /// T10: the fixture's memory limit is 4 MiB.
  @Test
  void belowPeerVersion4NoDraftIsPreparedThatOneFrameCannotApply() {
    node.keyspace().allowsFormat4(false);
    IntStream.range(0, 6).forEach(i -> node.disk().put(0, "k" + i, "v".repeat(1_000_000)));
    BranchDriver writer = open().hold(new Claim.Shard(true));
    writer.run("DEL k0 k1 k2 k3 k4");
    assertThat(writer.branch.secureRoom()).isNull();
    writer.run("DEL k5");
    assertThat(writer.branch.secureRoom())
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
  }

  @Test
  void coldKeysAreLoadedTogether() {
    List<String> keys = numbered("cold", 50);
    keys.forEach(key -> node.disk().put(0, key, "1"));
    BranchDriver writer = open().hold(new Claim.Shard(true));

    Reply last = writer.run(keys.stream().map(key -> "INCR " + key).toArray(String[]::new));

    assertThat(last).isEqualTo(Reply.integer(2));
    assertThat(node.disk().loads()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "1000, 64"})
  void smallColdValuesAreLoadedInLargerGroups(int valueBytes, int maxLoads) {
    List<String> keys = numbered("cold", 1_000);
    keys.forEach(key -> node.disk().put(0, key, "v".repeat(valueBytes)));
    BranchDriver reader = open().hold(new Claim.Shard(false));

    Reply last = reader.run(keys.stream().map(key -> "GET " + key).toArray(String[]::new));

    assertThat(last).isEqualTo(Reply.bulk(Bytes.utf8("v".repeat(valueBytes))));
    assertThat(node.disk().loads()).isBetween(maxLoads * 3 / 4, maxLoads);
  }

  @Test
  void aKeyThatIsMissedTwiceInEveryGroupDoesNotFailTheStep() {
    int groups = 20;
    List<String> keys = numbered("cold", groups * 256);
    keys.forEach(key -> node.disk().put(0, key, "v"));
    node.disk()
        .afterLoading(() -> {
          int loads = node.disk().loads();
          if (loads % 2 == 1) {
            node.disk().forget(keys.get(loads / 2 * 256));
          }
        });
    BranchDriver reader = open().hold(new Claim.Shard(false));

    Reply last = reader.run(keys.stream().map(key -> "GET " + key).toArray(String[]::new));

    assertThat(last).isEqualTo(Reply.bulk(Bytes.utf8("v")));
    assertThat(node.disk().loads()).isEqualTo(2 * groups);
  }

  @Test
  void aKeyThatNeverStaysFailsTheStep() {
    node.disk().put(0, "cold", "v");
    node.disk().afterLoading(() -> node.disk().forget("cold"));
    BranchDriver reader = open().hold(new Claim.Shard(false));

    assertThat(reader.attempt(reader.step(Caller.PLAIN, "GET cold")))
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.COLD_KEYS_DO_NOT_STAY));
    assertThat(node.disk().loads()).isEqualTo(16);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "0, false"})
  void aStepThatWaitsForMemorySaysWhetherItPinsValues(int coldKeys, boolean isPinning) {
    List.of("a", "b").subList(0, coldKeys).forEach(key -> node.disk().put(0, key, "v"));
    List<Long> waits = new ArrayList<>();
    node.memoryRoomOnDemand(10_000_000, waits::add);
    node.disk().afterLoading(() -> node.memoryRoom(0));
    BranchDriver writer = open().hold(exclusive("a"), exclusive("b"));

    Reply length = writer.run("GET b", "SETRANGE a 200000 x");

    assertThat(length).isEqualTo(Reply.integer(200_001));
    assertThat(waits).isNotEmpty();
    assertThat(node.hasPinnedWhileWaiting()).isEqualTo(isPinning);
  }

  @ParameterizedTest
  @CsvSource({
    "EXPIRE cold 100, false, 1",
    "EXPIRE cold 100, true, 0",
    "EXPIRE hot 100, false, 0",
    "UNLINK cold, false, 0",
    "STRLEN cold, false, 0"
  })
  void aBranchThatChangesLoadedValuesWaitsOnceForMemory(
      String command, boolean isDiskShort, int waits) {
    client.ask("SET", "hot", "v");
    node.disk().put(0, "cold", "v");
    List<Long> awaited = new ArrayList<>();
    node.memoryRoomOnDemand(-1, awaited::add);
    node.keyspace().spareHeapBytes(DRAFTS_BYTES);
    node.memoryRoom(-1);
    node.diskShort(isDiskShort);
    BranchDriver writer = open().hold(exclusive(command.split(" ", -1)[1]));

    assertThat(writer.run(command)).isEqualTo(Reply.integer(1));
    writer.run(command);

    assertThat(awaited).hasSize(waits);
  }

  @Test
  void aBranchThatWaitsForMemoryDelaysOnlyReadsOfItsKeys() {
    client.ask("SET", "hot", "v");
    node.disk().put(0, "cold", "v");
    node.keyspace().spareHeapBytes(DRAFTS_BYTES);
    node.memoryRoom(-1);
    node.holdMemoryWaits();
    BranchDriver writer = open().hold(exclusive("cold"));

    assertThat(writer.attempt(writer.step(Caller.PLAIN, "EXPIRE cold 100"))).isNull();

    assertThat(other.ask("GET", "hot")).isEqualTo("$1\r\nv\r\n");
    assertThat(client.ask("TTL", "cold")).isEmpty();
    writer.branch.release();
    assertThat(client.take()).isEqualTo(":-1\r\n");
  }

  @Test
  void aBranchThatHoldsTheWholeShardChangesLoadedValuesWithoutAWait() {
    node.disk().put(0, "cold", "v");
    List<Long> awaited = new ArrayList<>();
    node.memoryRoomOnDemand(-1, awaited::add);
    node.keyspace().spareHeapBytes(DRAFTS_BYTES);
    node.memoryRoom(-1);
    BranchDriver writer = open().hold(new Claim.Shard(true));

    assertThat(writer.run("EXPIRE cold 100")).isEqualTo(Reply.integer(1));

    assertThat(node.disk().loads()).isPositive();
    assertThat(awaited).isEmpty();
  }

  @Test
  void anUnreadableKeyRefusesTheBranchAndAReleaseEndsALoad() {
    node.disk().put(0, "damaged", "1");
    node.disk().damage("damaged");
    assertThat(open().reserve(false, List.of(), shared("damaged")))
        .isInstanceOf(Outcome.Rejected.class);

    node.disk().put(0, "slow", "1");
    node.disk().hold();
    BranchDriver released = open();
    assertThat(released.reserve(false, List.of(), exclusive("slow"))).isNull();
    released.branch.release();
    node.disk().release();
    assertThat(released.outcome()).isNull();
    assertThat(client.ask("INCR", "slow")).isEqualTo(":2\r\n");
  }

  @Test
  void aWalkOverColdPagesEndsOnAWorker() {
    node.limits(PAGED);
    numbered("element", 400).forEach(element -> client.ask("RPUSH", "paged", element));
    node.evictPages("paged");
    BranchDriver writer = open().hold(exclusive("paged"));

    assertThat(writer.run("LREM paged 0 element399")).isEqualTo(Reply.integer(1));
    writer.finish();

    assertThat(node.disk().heldLoads()).isPositive();
    assertThat(client.ask("LLEN", "paged")).isEqualTo(":399\r\n");
  }

  @Test
  void aRollbackDiscardsTheStepsAfterTheSavepoint() {
    BranchDriver writer = open().hold(exclusive("k"));
    StepBuilder first = writer.step(Caller.PLAIN, "APPEND k kept");
    first.savepoint();
    writer.execute(first);
    StepBuilder second = writer.step(Caller.PLAIN, "SET k discarded");
    second.rollBack();
    second.dryRun(0, "del", Request.of("DEL", "k"));
    writer.execute(second);

    assertThat(writer.run("GET k")).isEqualTo(Reply.bulk(Bytes.utf8("kept")));
  }

  /// A step that repeated all earlier effects would take minutes.
  @Test
  @Tag("simulations")
  @Timeout(30)
  void manyStepsOnOneKeyTakeLinearTime() {
    int steps = 14_000;
    client.ask("RPUSH", "k", "first");
    BranchDriver writer = open().hold(exclusive("k"));
    for (int i = 1; i < steps; i++) {
      writer.run("RPUSH k " + i);
    }
    assertThat(writer.run("LINDEX k 12345")).isEqualTo(Reply.bulk(Bytes.utf8("12345")));
    writer.finish();
    assertThat(client.ask("LLEN", "k")).isEqualTo(":" + steps + "\r\n");
  }

  /// A purge script. Its SCAN must not repeat all earlier deletions.
  @Test
  @Tag("simulations")
  @Timeout(30)
  void aScanSkipsTheDeletionsBehindItsCursor() {
    List<String> keys = new ArrayList<>(numbered("k", 20_000));
    keys.sort(Comparator.comparingLong(KeyspaceBranchTest::cursorBefore));
    client.ask(("MSET " + String.join(" v ", keys) + " v").split(" "));
    BranchDriver writer = open().hold(new Claim.Shard(true));
    for (int end = 20; end <= keys.size(); end += 20) {
      List<String> page = keys.subList(end - 20, end);
      writer.run("DEL " + String.join(" ", page), "SCAN " + cursorBefore(page.getLast()));
    }
    assertThat(writer.run("DBSIZE")).isEqualTo(Reply.integer(0));
  }

  /// DBSIZE makes a step repeat the whole draft, which gives the expected replies.
  @Test
  void aStepWithAScanSeesEarlierChangesOnBothSidesOfItsCursor() {
    SplittableRandom random = new SplittableRandom(1);
    Supplier<String> key = () -> "k" + random.nextInt(12);
    numbered("k", 6).forEach(each -> client.ask("SET", each, "old"));
    BranchDriver writer = open().hold(new Claim.Shard(true));
    for (int i = 0; i < 30; i++) {
      writer.run("APPEND " + key.get() + " x", "RENAME " + key.get() + " " + key.get());
      writer.run(i == 25 ? "SWAPDB 0 1" : "DEL " + key.get(), "APPEND " + key.get() + " y");
      String scan = "SCAN " + cursorBefore(key.get()) + " COUNT 99";
      for (String read :
          List.of("GET " + key.get(), "SCAN " + cursorBefore(key.get()) + " COUNT 99", "KEYS *")) {
        assertThat(writer.run(scan, read)).as(read).isEqualTo(writer.run("DBSIZE", read));
      }
    }
    assertThat(writer.run("SCAN x")).isEqualTo(Reply.error(ErrorText.INVALID_CURSOR));
  }

  private static long cursorBefore(String key) {
    return (long) Slot.of(Bytes.utf8(key).array()) << 32;
  }

  @Test
  void aWorkingCopyFollowsARollbackAndIsFreed() {
    client.ask("SET", "k", "0");
    long usedBytes = node.usedBytes();
    BranchDriver writer = open().hold(exclusive("k"));
    for (int i = 0; i < 50; i++) {
      writer.run("INCR k");
    }
    assertThat(node.usedBytes()).isGreaterThan(usedBytes);
    StepBuilder mark = new StepBuilder(Caller.PLAIN);
    mark.savepoint();
    writer.execute(mark);
    writer.run("INCR k");
    StepBuilder undone = writer.step(Caller.PLAIN, "INCR k");
    undone.rollBack();
    writer.execute(undone);

    assertThat(writer.run("INCR k")).isEqualTo(Reply.integer(51));
    writer.branch.release();
    assertThat(node.usedBytes()).isEqualTo(usedBytes);
  }

  @Test
  void databasesAndLibrariesChangeOnlyAtTheFinish() {
    client.ask("SET", "k", "1");
    for (boolean commits : List.of(false, true)) {
      BranchDriver writer = open().hold(new Claim.Shard(true));
      StepBuilder step =
          writer.step(Caller.PLAIN, "SWAPDB 0 1", "SET a 1", "FLUSHDB", "MSET b 1 c 1");
      step.run(0, "function|load", Request.of("FUNCTION", "LOAD", LIBRARY));
      assertThat(writer.execute(step).reply(4)).isNotInstanceOf(Reply.Failure.class);
      assertThat(writer.run("DBSIZE")).isEqualTo(Reply.integer(2));
      if (commits) {
        writer.apply();
      }
      writer.branch.release();

      assertThat(client.ask("DBSIZE")).isEqualTo(commits ? ":2\r\n" : ":1\r\n");
      assertThat(client.ask("FCALL", "f", "0"))
          .startsWith(commits ? ":7" : "-ERR Function not found");
    }
    client.ask("SELECT", "1");
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void draftsAndRepliesAreLimitedPerAttempt() {
    client.ask("SETRANGE", "large", "600000", "x");
    BranchDriver writer = open().hold(exclusive("large"), exclusive("a"), exclusive("b"));

    assertThat(writer.attempt(writer.step(Caller.PLAIN, "COPY large a", "COPY large b")))
        .isEqualTo(new Outcome.TooLarge());
    assertThat(
            writer.attempt(
                writer.step(Caller.PLAIN, "GET large", "GET large", "GET large", "GET large")))
        .isEqualTo(new Outcome.TooLarge());

    writer.branch.release();
    assertThat(client.ask("EXISTS", "a", "b")).isEqualTo(":0\r\n");
  }

  @Test
  void allDraftsAndRepliesShareOneLimit() {
    client.ask("SETRANGE", "large", "250000", "x");
    Function<String, Object> copy =
        key -> {
          BranchDriver writer = open().hold(shared("large"), exclusive(key));
          return writer.attempt(writer.step(Caller.PLAIN, "COPY large " + key));
        };
    assertThat(numbered("copy", 4).stream().map(copy)).allMatch(StepResult.class::isInstance);

    assertThat(copy.apply("fifth")).isEqualTo(new Outcome.HeapShort());
    opened.getLast().branch.release();
    BranchDriver reader = open().hold(shared("large"));
    assertThat(reader.run("STRLEN large")).isEqualTo(Reply.integer(250_001));
    assertThat(reader.attempt(reader.step(Caller.PLAIN, "GET large")))
        .isEqualTo(new Outcome.HeapShort());
    reader.branch.release();
    opened.getFirst().branch.release();

    assertThat(copy.apply("fifth")).isInstanceOf(StepResult.class);
  }

  /// As for one MGET on a node with two primaries.
  @Test
  void twoReadersFitWithRepliesOfNearlyTheLimitOfAStep() {
    client.ask("SETRANGE", "large", Long.toString(DRAFTS_BYTES / 9), "x");
    Supplier<Object> read =
        () -> {
          BranchDriver reader = open().hold(shared("large"));
          return reader.attempt(reader.step(Caller.PLAIN, "GET large"));
        };

    assertThat(read.get()).isInstanceOf(StepResult.class);
    assertThat(read.get()).isInstanceOf(StepResult.class);
    assertThat(read.get()).isEqualTo(new Outcome.HeapShort());
  }

  @Test
  void aStepOnUnclaimedKeysIsRefused() {
    BranchDriver writer = open().hold(exclusive("k"));

    assertThat(writer.attempt(writer.step(Caller.PLAIN, "SET unclaimed 1")))
        .isInstanceOf(Outcome.Rejected.class);
  }

  private static List<String> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private BranchDriver open() {
    opened.add(
        new BranchDriver(
            node, branches.open(new AttemptId(BranchDriver.HOME, 1, 1L + opened.size()))));
    return opened.getLast();
  }
}
