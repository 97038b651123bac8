package io.trivet.server.forward;

import static io.trivet.server.forward.Conditions.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisOracle;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.Entrance;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands on many keys, transactions and waits on the node's own port are as those of one server,
/// as far as they can be.
@Timeout(60)
@Tag("servers")
final class OneServerTest {
  private static final String CROSS_SHARD =
      "CROSSSLOT The keys of this command are in different shards";

  private LiveMembers members;
  private RedisTalk client;
  private RedisTalk other;
  private String here;
  private String there;
  private String far;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    client = members.talk();
    other = members.talk();
    here = members.key(1, 1);
    there = members.key(2, 1);
    far = members.key(3, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    other.close();
    members.close();
  }

  @Test
  void partsOfACommandGoWhereTheirKeysAre() throws IOException {
    assertThat(client.ask("MSET", far, "3", here, "1", there, "2")).isEqualTo("OK");
    assertThat(client.ask("MGET", here, "none", there, there, far, here))
        .isEqualTo("[1, (nil), 2, 2, 3, 1]");
    assertThat(client.ask("EXISTS", here, there, far, far, "none")).isEqualTo("4");
    assertThat(client.ask("TOUCH", here, far)).isEqualTo("2");
    assertThat(client.ask("UNLINK", here)).isEqualTo("1");
    assertThat(client.ask("DEL", here, there, far)).isEqualTo("2");
    assertThat(client.ask("MGET", here, there, far)).isEqualTo("[(nil), (nil), (nil)]");
  }

  @Test
  void msetexIsNotSplitWhileAPrimaryMayBeTooOldForIt() throws IOException {
    assertThat(client.ask("MSETEX", "2", here, "1", there, "2")).contains("needs peer version 3");
    assertThat(client.ask("EXISTS", here, there)).isEqualTo("0");
    assertThat(client.ask("MSETEX", "2", there, "1", members.key(2, 2), "2")).isEqualTo("1");
  }

  @Test
  void msetexIsSplitUnlessItHasACondition() throws IOException {
    members.raisePeerVersion();
    String beside = members.key(2, 2);
    assertThat(client.ask("MSETEX", "2", here, "1", there, "2", "NX")).isEqualTo(CROSS_SHARD);
    assertThat(client.ask("MSETEX", "2", here, "1", there, "2", "EX", "0")).contains("expire time");
    assertThat(client.ask("MSETEX", "3", here, "1", there, "2")).contains("key-value pairs");
    assertThat(client.ask("EXISTS", here, there)).isEqualTo("0");
    String all =
        "MSETEX 4 %s 2 %s NX %s 3 %s 4 EXAT 4000000000".formatted(there, here, far, beside);
    assertThat(client.ask(all.split(" "))).isEqualTo("1");
    assertThat(client.ask("MSETEX", "2", far, "0", there, "0", "XX")).isEqualTo(CROSS_SHARD);
    assertThat(client.ask("MSETEX", "2", beside, "5", there, "6", "XX", "KEEPTTL")).isEqualTo("1");
    assertThat(client.ask("MGET", here, there, far, beside)).isEqualTo("[NX, 6, 3, 5]");
    for (String key : List.of(here, there, far, beside)) {
      assertThat(client.ask("EXPIRETIME", key)).isEqualTo("4000000000");
    }
  }

  @Test
  void keysMigrateFromTheirShard(@TempDir Path folder) throws Exception {
    try (RedisOracle redis = new RedisOracle(folder)) {
      String port = Integer.toString(redis.port());
      client.ask("MSET", here, "1", there, "2");
      assertThat(client.ask("MIGRATE", "127.0.0.1", port, here, "0", "9000")).isEqualTo("OK");
      assertThat(client.ask("MIGRATE", "127.0.0.1", port, "", "0", "9000", "KEYS", there))
          .isEqualTo("OK");
      assertThat(client.ask("EXISTS", here, there)).isEqualTo("0");
      assertThat(redis.ask("EXISTS", here, there)).isEqualTo(Reply.integer(2));
    }
  }

  @Test
  void whatAnySessionDoesAlikeGoesWithItsTransaction() throws IOException {
    List<String> transaction =
        List.of("MULTI", "SELECT 0", "INCR " + there, "PING", "ECHO a", "UNWATCH", "EXEC");
    assertThat(client.askAll(transaction).getLast()).isEqualTo("[OK, 1, PONG, a, OK]");
  }

  /// The members here share no users: the other one knows only what it is told.
  @Test
  void aUsersRulesHoldWhereverItsCommandsAreExecuted() throws IOException {
    other.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~" + there);
    client.ask("AUTH", "u", "x");
    assertThat(client.ask("GET", far)).isEqualTo("NOPERM No permissions to access a key");
    assertThat(client.ask("SORT", there, "GET", "#")).contains("denied due to insufficient ACL");

    String script = "return redis.call('EXISTS', ARGV[1])";
    String beside = "{" + there + "}beside";
    assertThat(client.ask("EVAL", script, "1", there, there)).isEqualTo("0");
    assertThat(client.ask("EVAL", script, "1", there, beside)).contains("ACL failure in script");
    assertThat(other.ask("EVAL", script, "1", there, beside)).isEqualTo("0");

    client.askAll(List.of("MULTI", "INCR " + there, "DECR " + there, "SORT " + there + " GET #"));
    other.ask("ACL", "SETUSER", "u", "-incr");
    assertThat(client.ask("EXEC"))
        .startsWith("[NOPERM ACLs rules changed")
        .contains(", -1, ERR GET option of SORT denied");
    assertThat(other.ask("INCR", there)).isEqualTo("0");
  }

  @Test
  void scriptsAndFunctionsAreKnownToAllShardsAndRunWhereTheirKeysAre() throws IOException {
    String sha = client.ask("SCRIPT", "LOAD", "return redis.call('incr', ARGV[1])");
    String library =
        "#!lua name=l\n"
            + "redis.register_function('f', function(keys) return redis.call('incr', keys[1]) end)";
    assertThat(client.ask("FUNCTION", "LOAD", library)).isEqualTo("l");
    for (String key : List.of(here, there, far)) {
      assertThat(client.ask("EVALSHA", sha, "1", key, key)).isEqualTo("1");
      assertThat(client.ask("FCALL", "f", "1", key)).isEqualTo("2");
    }
    assertThat(client.ask("EVALSHA", sha, "1", there, members.key(2, 2))).isEqualTo("1");
    assertThat(client.ask("EVALSHA", sha, "1", there, far)).contains("non local key");
    assertThat(client.ask("EVALSHA", sha, "2", there, far)).isEqualTo(CROSS_SHARD);
    assertThat(client.ask("SCRIPT", "EXISTS", sha, "none")).isEqualTo("[1, 0]");
    assertThat(client.ask("SCRIPT", "KILL")).startsWith("NOTBUSY");
    assertThat(client.ask("SCRIPT", "FLUSH")).isEqualTo("OK");
    assertThat(client.ask("EVALSHA", sha, "1", far, far)).startsWith("NOSCRIPT");
  }

  @Test
  void aScriptIsNotSentAgainForWhatItAnswers() throws IOException {
    String script = "redis.call('incr', KEYS[1]) return redis.error_reply('READONLY mine')";
    assertThat(client.ask("EVAL", script, "1", there)).isEqualTo("ERR READONLY mine");
    assertThat(client.ask("GET", there)).isEqualTo("1");
  }

  @Test
  void theKeysOfASlotAreAskedOfItsShard() throws IOException {
    for (String key : List.of(here, there)) {
      client.ask("SET", key, "1");
      String slot = client.ask("CLUSTER", "KEYSLOT", key);
      assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", slot)).isEqualTo("1");
      assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", slot, "5")).isEqualTo("[" + key + "]");
    }
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "16384")).isEqualTo("ERR Invalid slot");
  }

  @Test
  void aTransactionDoesNotRunBehindAWatchThatItsShardHadNoRoomFor() throws IOException {
    members.member(2, 2).node().memoryRoomOnDemand(0, _ -> {});
    assertThat(client.ask("WATCH", there)).startsWith("OOM");
    assertThat(client.askAll(List.of("MULTI", "INCR " + here, "EXEC")).getLast())
        .startsWith("EXECABORT");
  }

  @Test
  void aFaultyTransactionIsNotBlamedOnAShard() throws IOException {
    members.move(1, 2);
    assertThat(client.askAll(List.of("MULTI", "WATCH " + there, "INCR " + there, "INCR", "EXEC")))
        .contains("ERR WATCH inside MULTI is not allowed")
        .endsWith("EXECABORT Transaction discarded because of previous errors.");
  }

  @Test
  void aMalformedCommandIsRefusedBeforeAnyPartOfIt() throws IOException {
    assertThat(client.ask("MSET", far, "3", here))
        .isEqualTo("ERR wrong number of arguments for 'mset' command");
    assertThat(client.ask("MGET", here, far)).isEqualTo("[(nil), (nil)]");
  }

  @Test
  void allKeysAreThoseOfAllShards() throws IOException {
    assertThat(client.ask("RANDOMKEY")).isEqualTo("(nil)");
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      keys.add(members.key(1 + i % 3, i));
      assertThat(client.ask("SET", keys.getLast(), "x")).isEqualTo("OK");
    }
    assertThat(client.ask("DBSIZE")).isEqualTo("60");
    assertThat(strings(client.askTree("KEYS", "*"))).hasSameElementsAs(keys).hasSize(60);
    assertThat(keys).contains(client.ask("RANDOMKEY"));
    List<String> scanned = new ArrayList<>();
    String cursor = "0";
    do {
      List<?> step = (List<?>) client.askTree("SCAN", cursor, "COUNT", "7");
      cursor = (String) step.getFirst();
      scanned.addAll(strings(step.getLast()));
    } while (!cursor.equals("0"));
    assertThat(scanned).hasSameElementsAs(keys);
    assertThat(client.ask("SCAN", "x")).isEqualTo("ERR invalid cursor");
    assertThat(client.ask("SCAN", "18446744073709551615")).isEqualTo("[0, []]");
    assertThat(client.ask("FLUSHALL")).isEqualTo("OK");
    assertThat(client.ask("DBSIZE")).isEqualTo("0");
  }

  private static List<String> strings(Object tree) {
    return ((List<?>) tree).stream().map(String.class::cast).toList();
  }

  @Test
  void whatEachShardHasForItselfIsSetForAll() throws IOException {
    assertThat(client.ask("CONFIG", "SET", "appendfsync", "always", "min-in-sync", "2"))
        .isEqualTo("OK");
    for (int shard = 1; shard <= 3; shard++) {
      assertThat(option(shard, "appendfsync")).isEqualTo("always");
      assertThat(option(shard, "min-in-sync")).isEqualTo("2");
    }
    assertThat(client.ask("CONFIG", "GET", "appendfsync")).isEqualTo("[appendfsync, always]");
    members.member(3, 3).node().connect().ask("CONFIG", "SET", "appendfsync", "no");
    assertThat(client.ask("CONFIG", "GET", "appendfsync"))
        .startsWith("ERR the shards have different values")
        .contains("127.0.0.1:7101", "127.0.0.1:7202", "127.0.0.1:7303");
    assertThat(client.ask("CONFIG", "GET", "*"))
        .contains("maxmemory")
        .doesNotContain("appendfsync,", "write-policy,", "min-in-sync,");
    assertThat(client.ask("CONFIG", "SET", "appendfsync", "sometimes"))
        .startsWith("ERR CONFIG SET failed")
        .doesNotContain("shard");
  }

  @Test
  void whatIsTheNodesIsNotSetTogetherWithThat() throws IOException {
    String refusal =
        "ERR CONFIG SET: appendfsync, write-policy and min-in-sync are set on all shards";
    assertThat(client.ask("CONFIG", "SET", "appendfsync", "always", "maxmemory-samples", "7"))
        .startsWith(refusal);
    assertThat(client.askAll(List.of("MULTI", "CONFIG SET appendfsync always", "EXEC")).getLast())
        .startsWith("[" + refusal);
    assertThat(client.ask("CONFIG", "SET", "maxmemory-samples", "7")).isEqualTo("OK");
    assertThat(option(1, "appendfsync")).isEqualTo("everysec");
    assertThat(option(1, "maxmemory-samples")).isEqualTo("7");
    assertThat(option(2, "maxmemory-samples")).isEqualTo("16");
  }

  /// Whatever the member does that the client is connected to.
  @Test
  void copiesAreCountedWhereTheClientHasWritten() throws IOException {
    members.member(2, 2).node().group().acknowledge("n3", Long.MAX_VALUE, true);
    members.member(3, 3).node().group().acknowledge("n1", Long.MAX_VALUE, false);
    assertThat(client.ask("WAIT", "x", "0")).startsWith("ERR value is not an integer");
    assertThat(client.ask("SET", there, "1")).isEqualTo("OK");
    assertThat(client.ask("GET", here)).isEqualTo("(nil)");
    move(1, 2);
    assertThat(client.ask("WAIT", "1", "0")).isEqualTo("1");
    assertThat(client.ask("WAITAOF", "0", "1", "0")).isEqualTo("[0, 1]");
    assertThat(client.ask("WAIT", "2", "1")).isEqualTo("1");
    assertThat(client.ask("MSET", there, "1", far, "2")).isEqualTo("OK");
    assertThat(client.ask("WAIT", "1", "0")).isEqualTo("1");
    assertThat(client.ask("WAITAOF", "0", "1", "1")).isEqualTo("[0, 0]");
    String id = client.ask("CLIENT", "ID");
    for (String how : List.of("TIMEOUT", "ERROR")) {
      send("WAIT 2 0");
      await(() -> unblock(id, how));
      assertThat(client.next()).startsWith(how.equals("ERROR") ? "UNBLOCKED " : "1");
    }
    move(1, 1);
    assertThat(client.askAll(List.of("SET " + here + " 1", "WAIT 1 1"))).containsExactly("OK", "0");
  }

  @Test
  void theShardThatRefusesIsNamed() throws IOException {
    members.member(2, 2).node().group().serving(new ServingState.TooFewCopies());
    assertThat(client.ask("FLUSHALL"))
        .startsWith("SHARDDOWN ")
        .endsWith(" (shard 2, 127.0.0.1:7202)");
  }

  private String option(int shard, String name) {
    String reply = members.member(shard, shard).node().connect().ask("CONFIG", "GET", name);
    return reply.split("\r\n")[4];
  }

  @Test
  void keysOfOneShardMayBeUsedTogether() throws IOException {
    for (int shard = 1; shard <= 2; shard++) {
      String target = members.key(shard, 7);
      assertThat(client.ask("SADD", members.key(shard, 2), "a", "b")).isEqualTo("2");
      assertThat(client.ask("SADD", members.key(shard, 3), "b", "c")).isEqualTo("2");
      assertThat(client.ask("SINTERSTORE", target, members.key(shard, 2), members.key(shard, 3)))
          .isEqualTo("1");
      assertThat(client.ask("SMEMBERS", target)).isEqualTo("[b]");
    }
    assertThat(client.ask("RENAME", here, there)).isEqualTo(CROSS_SHARD);
    assertThat(client.ask("SINTER", there, far)).isEqualTo(CROSS_SHARD);
  }

  @Test
  void transactionsAreExecutedAsAWholeByOneMember() throws IOException {
    for (String key : List.of(here, there)) {
      List<String> transaction =
          List.of("SET " + key + " 5", "MULTI", "INCR " + key, "LPUSH " + key + " a", "EXEC");
      assertThat(client.askAll(transaction))
          .containsExactly(
              "OK",
              "OK",
              "QUEUED",
              "QUEUED",
              "[6, WRONGTYPE Operation against a key holding the wrong kind of value]");
    }
    assertThat(client.askAll(List.of("MULTI", "INCR " + here, "INCR " + there, "EXEC", "PING")))
        .containsExactly("OK", "QUEUED", "QUEUED", CROSS_SHARD, "PONG");
    assertThat(client.askAll(List.of("MULTI", "INCR " + there, "CLIENT ID", "EXEC")).getLast())
        .startsWith("ERR 'client|id' is not possible in a transaction");
    assertThat(client.askAll(List.of("MULTI", "INCR " + there, "INCR", "EXEC")).getLast())
        .startsWith("EXECABORT");
    assertThat(client.ask("MGET", here, there)).isEqualTo("[6, 6]");
    for (String all : List.of("FLUSHALL", "DBSIZE", "KEYS *")) {
      assertThat(client.askAll(List.of("MULTI", all, "EXEC")).getLast()).isEqualTo(CROSS_SHARD);
      assertThat(client.askAll(List.of("MULTI", "INCR " + there, all, "EXEC")).getLast())
          .isEqualTo(CROSS_SHARD);
    }
    assertThat(client.ask("MGET", here, there)).isEqualTo("[6, 6]");
  }

  @Test
  void aTransactionMayAskForCopiesWhereverItsKeysAre() throws IOException {
    for (String key : List.of(here, there)) {
      List<String> transaction =
          List.of("MULTI", "INCR " + key, "WAIT 1 0", "WAITAOF 0 1 0", "EXEC");
      assertThat(client.askAll(transaction).getLast()).matches("\\[1, 0, \\[[01], 0]]");
    }
  }

  @Test
  void watchedKeysOfOtherMembersCount() throws IOException {
    assertThat(client.askAll(List.of("SET " + there + " 1", "WATCH " + there, "GET " + there)))
        .containsExactly("OK", "OK", "1");
    assertThat(other.ask("INCR", there)).isEqualTo("2");
    List<String> increment = List.of("MULTI", "INCR " + there, "EXEC");
    assertThat(client.askAll(increment).getLast()).isEqualTo("(nil)");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[3]");
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[4]");
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    assertThat(client.ask("WATCH", far)).isEqualTo(CROSS_SHARD);
    assertThat(other.ask("INCR", there)).isEqualTo("5");
    assertThat(client.ask("UNWATCH")).isEqualTo("OK");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[6]");
  }

  /// Nil would have the client try again for ever.
  @Test
  void aTransactionThatWatchesTwoShardsIsRefused() throws IOException {
    for (String key : List.of(there, here)) {
      List<String> requests =
          List.of("WATCH " + there, "WATCH " + here, "MULTI", "INCR " + key, "EXEC");
      assertThat(client.askAll(requests).getLast()).isEqualTo(CROSS_SHARD);
    }
  }

  @Test
  void keysOfOneShardAreNotRefusedWhenItLeavesBetweenTwoWatches() throws IOException {
    assertThat(client.ask("WATCH", here)).isEqualTo("OK");
    members.member(1, 1).node().group().serving(new ServingState.Unsettled());
    assertThat(client.askAll(List.of("WATCH " + here, "MULTI", "INCR " + here, "EXEC")))
        .containsExactly("OK", "OK", "QUEUED", "(nil)");
  }

  @Test
  void aWatchedKeyCountsAsChangedAfterAWaitElsewhere() throws IOException {
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    assertThat(client.ask("BLPOP", far, "0.01")).isEqualTo("(nil)");
    assertThat(other.ask("INCR", there)).isEqualTo("1");
    List<String> increment = List.of("MULTI", "INCR " + there, "EXEC");
    assertThat(client.askAll(increment).getLast()).isEqualTo("(nil)");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[2]");
  }

  @Test
  void aWatchedKeyCountsAsChangedAfterAChangeOfProtocol() throws IOException {
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    assertThat(other.ask("INCR", there)).isEqualTo("1");
    send("HELLO 3", "MULTI", "INCR " + there, "EXEC");
    assertThat(client.rest(500)).endsWith("+QUEUED\r\n_\r\n");
    assertThat(other.ask("GET", there)).isEqualTo("1");
  }

  @Test
  void aWatchEndsWithTheMemberThatKeptIt() throws IOException {
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    members.member(2, 2).listener().closeClients().toCompletableFuture().join();
    assertThat(client.askAll(List.of("MULTI", "INCR " + there, "EXEC")).getLast())
        .isEqualTo("(nil)");
    assertThat(client.ask("GET", there)).isEqualTo("(nil)");
  }

  @Test
  void moreKeysMayBeWatchedAfterTheirShardHasMoved() throws IOException {
    List<String> increment = List.of("MULTI", "INCR " + there, "EXEC");
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    move(2, 3);
    assertThat(client.askAll(List.of("WATCH " + there, "WATCH " + there))).containsOnly("OK");
    assertThat(client.askAll(increment).getLast()).isEqualTo("(nil)");
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[1]");
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    move(2, 2);
    assertThat(client.askAll(List.of("WATCH " + there, "UNWATCH", "WATCH " + there)))
        .containsOnly("OK");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[1]");
  }

  /// Positions in its log may have come to be those of other changes meanwhile.
  @Test
  void whatWasWatchedHereCountsAsChangedWhenTheShardHasBeenAway() throws IOException {
    List<String> increment = List.of("MULTI", "INCR " + here, "EXEC");
    assertThat(client.ask("WATCH", here)).isEqualTo("OK");
    move(1, 2, 1);
    assertThat(client.askAll(increment).getLast()).isEqualTo("(nil)");
    assertThat(client.askAll(increment).getLast()).isEqualTo("[1]");
    assertThat(client.ask("WATCH", here)).isEqualTo("OK");
    move(1, 2);
    assertThat(client.askAll(List.of("WATCH " + here, "WATCH " + far))).containsOnly("OK");
    assertThat(client.askAll(List.of("MULTI", "INCR " + far, "EXEC")).getLast()).isEqualTo("(nil)");
    move(1, 1);
    for (List<String> end :
        List.of(List.of("UNWATCH"), List.of("MULTI", "DISCARD"), List.of("RESET"))) {
      assertThat(client.ask("WATCH", here)).isEqualTo("OK");
      move(1, 2, 1);
      assertThat(client.askAll(end).getLast()).isIn("OK", "RESET");
      assertThat(client.askAll(increment).getLast()).startsWith("[");
    }
  }

  private void move(int shard, int... nodes) {
    for (int node : nodes) {
      members.move(shard, node);
    }
  }

  @Test
  void aStopLetsTheAnswersToWritesLeaveFirst() throws IOException {
    LiveMembers.Member member = members.member(2, 2);
    assertThat(client.ask("INCR", there)).isEqualTo("1");
    member.node().holdLog();
    long before = member.node().access().saves().appendedSequence();
    send("INCR " + there);
    await(() -> member.node().access().saves().appendedSequence() > before);
    Thread.ofPlatform().start(member.listener()::close);
    awaitLastWord(member);
    member.node().releaseLog();
    assertThat(client.next()).isEqualTo("2");
  }

  @Test
  void aStopLetsThemLeaveFirstBeforeACommandThatWaitsForItsKey() throws Exception {
    LiveMembers.Member member = members.member(2, 2);
    String cold = members.key(2, 2);
    member.node().disk().put(0, cold, "x");
    member.node().disk().hold();
    assertThat(client.ask("INCR", there)).isEqualTo("1");
    member.node().holdLog();
    send("INCR " + there, "GET " + cold);
    await(member.node().disk()::isAwaited);
    Thread.ofPlatform().start(member.listener()::close);
    awaitLastWord(member);
    member.node().disk().release();
    member.listener().passLoops().get();
    member.node().releaseLog();
    assertThat(client.next()).isEqualTo("2");
  }

  private static void awaitLastWord(LiveMembers.Member member) {
    await(() ->
        member.node().access().clients().all().stream()
            .allMatch(each -> each.flags().contains("c")));
  }

  @Test
  void aWaitForOthersHoldsUpNobodyElse() throws IOException {
    send("BLPOP " + there + " 0", "PING");
    awaitBlocked(1);
    assertThat(other.ask("GET", there)).isEqualTo("(nil)");
    assertThat(other.ask("RPUSH", there, "a", "b")).isEqualTo("2");
    assertThat(client.next()).isEqualTo("[" + there + ", a]");
    assertThat(client.next()).isEqualTo("PONG");
    assertThat(client.ask("BLPOP", there, "0")).isEqualTo("[" + there + ", b]");
  }

  @Test
  void aClientIsClosedWhoseUserLosesTheKeyThatItWaitsForElsewhere() throws IOException {
    other.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~*");
    client.ask("AUTH", "u", "x");
    send("BLPOP " + there + " 0");
    awaitBlocked(1);
    other.ask("ACL", "SETUSER", "u", "resetkeys");
    assertThat(client.rest(10_000)).isEqualTo("<closed>");
  }

  @Test
  void aWaitGoesOnWhereTheShardIsServedNext() throws IOException {
    send("BLPOP " + there + " 0");
    awaitBlocked(1);
    members.move(2, 3);
    assertThat(other.ask("RPUSH", there, "a")).isEqualTo("1");
    assertThat(client.next()).isEqualTo("[" + there + ", a]");
  }

  /// The clocks of the members stand still but for this test; that of the lanes runs.
  @ParameterizedTest
  @CsvSource({
    "1,2,BLPOP KEY 1000,(nil)",
    "2,3,BLPOP KEY 1000,(nil)",
    "2,3,BZMPOP 1000 1 KEY MIN,(nil)",
    "2,3,WAIT 1 1000000,0"
  })
  void aWaitThatGoesOnKeepsItsDeadline(int shard, int next, String line, String answer)
      throws IOException {
    String key = members.key(shard, 1);
    NodeFixture first = members.member(shard, shard).node();
    assertThat(client.ask("DEL", key)).isEqualTo("0");
    send(line.replace("KEY", key));
    await(() -> members.waitingFor(shard) == 1);
    members.member(shard, shard).listener().passLoops().join();
    first.clock().advanceMs(999_990);
    members.skipMs(999_990);
    members.move(shard, next);
    assertThat(client.next()).isEqualTo(answer);
  }

  /// A connection that was closed keeps its port for a minute.
  @Test
  void watchesAndWaitsUseTheirConnectionsAgain() throws IOException {
    String list = members.key(2, 2);
    for (int i = 1; i <= 10; i++) {
      assertThat(
              client.askAll(
                  List.of(
                      "WATCH " + list,
                      "UNWATCH",
                      "RPUSH " + list + " a",
                      "BLPOP " + far + " 0.001",
                      "BLPOP " + list + " 0",
                      "WATCH " + there,
                      "MULTI",
                      "INCR " + there,
                      "EXEC")))
          .endsWith("[" + i + "]");
    }
    assertThat(members.member(2, 2).node().access().traffic().connectionsAccepted()).isEqualTo(2);
  }

  @Test
  void aMessageDoesNotOvertakeTheWriteBeforeIt() throws IOException {
    assertThat(other.ask("SUBSCRIBE", "news")).contains("subscribe");
    members.silence(2, 2);
    send("SET " + there + " 1", "PUBLISH news written");
    assertThat(other.rest(200)).isEmpty();
    members.move(2, 3);
    assertThat(client.next()).isEqualTo("OK");
    assertThat(client.next()).isEqualTo("1");
  }

  @Test
  void aMessageOfAScriptReachesOtherNodesWhereverItRuns() throws IOException {
    members.relayFrom(2, 2);
    other.ask("SUBSCRIBE", "news");

    client.ask("EVAL", "redis.call('publish', 'news', 'one')", "1", there);

    assertThat(other.next()).isEqualTo("[message, news, one]");
  }

  /// SORT has the script taken back, and begun anew on a worker.
  @Test
  void aMessageOfAScriptForAnotherNodeLeavesOnceAndAfterItsCommit() throws IOException {
    NodeFixture node = members.member(2, 2).node();
    NodeClient listener = node.connect();
    listener.ask("SUBSCRIBE", "news");
    String script =
        "redis.call('incr', KEYS[1]) redis.call('publish', 'news', 'one')"
            + " redis.call('sort', '{' .. KEYS[1] .. '}none')";
    node.holdLog();
    long before = node.access().saves().appendedSequence();

    send("EVAL \"" + script + "\" 1 " + there);
    await(() -> node.access().saves().appendedSequence() > before);

    assertThat(listener.take()).isEmpty();
    node.releaseLog();
    assertThat(client.next()).isEqualTo("(nil)");
    assertThat(listener.take()).containsOnlyOnce("one");
  }

  @Test
  void aMessageOfAnotherNodeWaitsForNoCommit() {
    NodeFixture node = members.member(2, 2).node();
    NodeClient listener = node.connect();
    listener.ask("SUBSCRIBE", "news");
    node.holdLog();
    node.connect().send("SET", there, "1");
    node.connect(Entrance.PEER).send("PUBLISH", "news", "one");
    assertThat(listener.take()).endsWith("one\r\n");
  }

  /// As that to a machine which went without a word.
  @Test
  void anIdleConnectionToAFormerPrimaryIsNotUsed() throws IOException {
    assertThat(client.ask("INCR", there)).isEqualTo("1");
    members.member(2, 2).node().holdLog();
    members.hear(3, 2, 2, 3);
    assertThat(client.ask("INCR", there)).as("of a member without data").isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRequestWithoutMemoryLeavesNothingInItsLane(boolean isQueued) throws IOException {
    members.buffers().mostBytes(20_000);
    String large = "SET " + there + " " + "x".repeat(30_000);
    send(isQueued ? "MULTI\r\n" + large + "\r\nEXEC" : large);
    assertThat(client.rest(5_000)).endsWith("<closed>");
    for (int i = 1; i <= 8; i++) {
      try (RedisTalk next = members.talk()) {
        assertThat(next.ask("INCR", there)).isEqualTo(Integer.toString(i));
      }
    }
  }

  @Test
  void answersWithoutMemoryAreRefused() throws IOException {
    String value = "x".repeat(15_000);
    assertThat(client.ask("MSET", there, value, far, value)).isEqualTo("OK");
    members.buffers().mostBytes(20_000);
    assertThat(client.ask("MGET", there, far)).startsWith("ERR the answer would take more");
    assertThat(client.ask("MGET", there, there, here)).startsWith("ERR the answer would take more");
    members.buffers().mostBytes(5_000);
    assertThat(client.ask("GETRANGE", there, "1", "6000")).hasSize(6_000);
  }

  @Test
  void aWaitEndsWithItsClientOrWhenItIsTold() throws IOException {
    try (RedisTalk leaving = members.talk()) {
      leaving.send(("BLPOP " + there + " 0\r\n").getBytes(StandardCharsets.US_ASCII));
      awaitBlocked(1);
    }
    awaitBlocked(0);
    String id = client.ask("CLIENT", "ID");
    send("BLPOP " + there + " 0");
    awaitBlocked(1);
    assertThat(other.ask("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo("1");
    assertThat(client.next()).startsWith("UNBLOCKED");
    assertThat(other.ask("RPUSH", there, "a")).isEqualTo("1");
    assertThat(other.ask("LLEN", there)).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({"TIMEOUT, (nil)", "ERROR, UNBLOCKED"})
  void aWaitCanBeEndedBeforeItHasReachedAPrimary(String how, String answer) throws IOException {
    String id = client.ask("CLIENT", "ID");
    members.silence(2, 2);
    send("BLPOP " + there + " 0");
    await(() -> unblock(id, how));
    members.move(2, 3);
    assertThat(client.next()).startsWith(answer);
    assertThat(client.askAll(List.of("RPUSH " + there + " a", "LLEN " + there)))
        .containsExactly("1", "1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaitThatCannotBeEndedWithoutMemoryEndsWithItsClient(boolean isForCopies)
      throws IOException {
    String id = client.ask("CLIENT", "ID");
    client.ask("DEL", there);
    send(isForCopies ? "WAIT 2 0" : "BLPOP " + there + " 0");
    awaitBlocked(1);
    members.buffers().mostBytes(1_000);
    assertThat(unblock(id, "TIMEOUT")).isTrue();
    assertThat(client.rest(5_000)).endsWith("<closed>");
    awaitBlocked(0);
  }

  private boolean unblock(String id, String how) {
    try {
      return other.ask("CLIENT", "UNBLOCK", id, how).equals("1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitBlocked(int count) {
    await(() -> members.member(2, 2).node().access().clients().blockedCount() == count);
  }

  @Test
  void messagesReachThoseWhoListenOnOtherNodes() throws IOException {
    List<NodeClient> listeners = new ArrayList<>();
    for (int node = 2; node <= 3; node++) {
      listeners.add(members.member(node, 1).node().connect());
      assertThat(listeners.getLast().ask("SUBSCRIBE", "news")).endsWith(":1\r\n");
    }
    assertThat(client.ask("PUBLISH", "news", "one")).as("those of this node").isEqualTo("0");
    assertThat(client.askAll(List.of("MULTI", "PUBLISH news two", "EXEC")).getLast())
        .isEqualTo("[0]");
    for (NodeClient each : listeners) {
      StringBuilder received = new StringBuilder();
      while (!received.toString().endsWith("two\r\n")) {
        received.append(each.take());
      }
      assertThat(received.toString().split("message")).hasSize(3);
    }
  }

  /// Whoever has the slots of their channels.
  @Test
  void messagesOfShardsReachThoseWhoListenOnOtherNodes() throws IOException {
    NodeClient listener = members.member(2, 1).node().connect(Entrance.NODE);
    for (String channel : List.of("a", "b", "c")) {
      assertThat(listener.ask("SSUBSCRIBE", channel)).contains("ssubscribe");
    }
    for (String channel : List.of("a", "b", "c")) {
      assertThat(client.ask("SPUBLISH", channel, "news")).isEqualTo("0");
    }
    StringBuilder received = new StringBuilder();
    while (received.toString().split("smessage").length < 4) {
      received.append(listener.take());
    }
  }

  @Test
  void repliesAreGivenAsTheClientWantsThem() throws IOException {
    assertThat(client.ask("HSET", there, "f", "v")).isEqualTo("1");
    send("HELLO 3", "HGETALL " + there, "CLIENT REPLY SKIP", "GET " + far);
    send("CLIENT REPLY OFF", "GET " + far, "MGET " + far + " " + here, "CLIENT REPLY ON");
    assertThat(client.rest(500)).endsWith("*0\r\n%1\r\n$1\r\nf\r\n$1\r\nv\r\n+OK\r\n");
  }

  private void send(String... lines) throws IOException {
    client.send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
