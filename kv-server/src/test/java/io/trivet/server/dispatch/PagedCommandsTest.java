package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.view.ServingState;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.EncodingLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands on collections of many tiny pages, all of which are evicted before each request.
@Timeout(60)
final class PagedCommandsTest {
  private static final EncodingLimits LIMITS =
      new EncodingLimits(0, 0, 1, 0, 0, 0, 0, 0, 3000, 100, 4096).with(0, new PageLimits(48, 8));
  private static final int ELEMENTS = 400;
  private static final String[] KEYS = {"h", "s", "t", "z", "y", "l", "m", "k", "u", "out"};

  /// More than a request needs, and less than a collection.
  private static final long ROOM_BYTES = 6_000;

  /// `#` is a random number below [#ELEMENTS], `%` one below 20.
  private static final List<String> COMMANDS =
      List.of(
          """
          HSET h # # # # # #; HMGET h # # # # #; HDEL h # #; HINCRBY h # 1; HGETALL h; HSCAN h 0
          HPEXPIRE h #00 FIELDS 3 # # #; HPERSIST h FIELDS 2 # #; HPTTL h FIELDS 3 # # #
          HSETEX h PX #00 FIELDS 2 # a # b; HGETEX h PX #00 FIELDS 2 # #; HGETDEL h FIELDS 2 # #
          SADD s # # #; SREM t # #; SMISMEMBER s # # # #; SMOVE s t #; SMOVE t s #; SMEMBERS t
          SINTER s t; SDIFF s t; SINTERCARD 2 s t; SINTERCARD 2 s t LIMIT %; SUNIONSTORE out s t
          ZADD z # # # # # #; ZADD y GT CH # #; ZINCRBY z % #; ZREM z # #; ZMSCORE z # # #
          ZRANK z #; ZRANGE z # # BYSCORE; ZPOPMIN z %; BZPOPMAX y 0; ZREMRANGEBYRANK z 1% 2%
          ZINTER 2 z y WITHSCORES; ZDIFFSTORE out 2 z s; ZINTERCARD 2 z y; ZRANGESTORE out y % #
          GEOADD y 1.# 2.# # 1.# 2.# #; GEOPOS y # # #; GEOSEARCH y FROMLONLAT 1 2 BYRADIUS # km ASC
          LPUSH l # # #; RPOP l %; LMOVE l m LEFT RIGHT; BLMOVE m l RIGHT LEFT 0; LSET l # #
          LPOS l # COUNT 0; LREM l 0 #; LINSERT m BEFORE # #; LTRIM m 1 -3; LRANGE l % #
          SORT l LIMIT % %; SORT s DESC LIMIT 0 % STORE out; SORT m BY nosort LIMIT # %
          COPY l m REPLACE; COPY z y REPLACE; COPY l k REPLACE; RENAME k m; COPY t u; RENAME u s
          COPY z out REPLACE; RENAME out out2; DUMP h; INCR n; PUBLISH c #\
          """
              .split("; |\n", -1));

  private final NodeFixture node = filled();
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void repliesEventsAndDataAreThoseOfANodeThatEvictsNothing(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    try (NodeFixture warm = filled()) {
      NodeClient twin = warm.connect();
      NodeClient events = subscriber(node);
      NodeClient twinEvents = subscriber(warm);
      for (int step = 0; step < 250; step++) {
        node.pass(100);
        warm.pass(100);
        node.evictPages(KEYS);
        for (String request : step(random)) {
          assertThat(ask(client, request)).as(request).isNotEmpty().isEqualTo(ask(twin, request));
          assertThat(events.take()).as("events of %s", request).isEqualTo(twinEvents.take());
        }
      }
      node.evictPages(KEYS);
      assertThat(ask(client, "DEBUG DIGEST")).hasSize(43).isEqualTo(ask(twin, "DEBUG DIGEST"));
      assertThat(node.disk().heldLoads()).as("reads on a worker").isPositive();
    }
  }

  /// A command, a transaction or a script.
  private static List<String> step(SplittableRandom random) {
    int kind = random.nextInt(6);
    if (kind > 1) {
      return List.of(command(random));
    }
    List<String> commands = new ArrayList<>();
    for (int i = random.nextInt(6); i >= 0; i--) {
      commands.add(command(random));
    }
    if (kind == 0) {
      commands.add(
          random.nextInt(commands.size()),
          random.nextInt(4) == 0 ? "CLIENT NO-EVICT ON" : "INCR n");
      commands.addFirst("MULTI");
      commands.add("EXEC");
      return commands;
    }
    return List.of(
        commands.stream()
            .map(command -> "redis.pcall('" + command.replace(" ", "','") + "')")
            .collect(Collectors.joining(",", "EVAL return{", "} 0")));
  }

  private static String command(SplittableRandom random) {
    return Pattern.compile("[#%]")
        .matcher(COMMANDS.get(random.nextInt(COMMANDS.size())))
        .replaceAll(found -> "" + random.nextInt(found.group().equals("#") ? ELEMENTS : 20));
  }

  private static NodeClient subscriber(NodeFixture of) {
    NodeClient subscriber = of.connect();
    assertThat(ask(subscriber, "CONFIG SET notify-keyspace-events KA")).isEqualTo("+OK\r\n");
    ask(subscriber, "PSUBSCRIBE *");
    return subscriber;
  }

  /// Each of the two trees has three levels below its root, at most.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "HGET h 7",
        "ZINCRBY z 300 7",
        "ZRANGE z 100 105 BYSCORE",
        "HSET h @@",
        "HMGET h @",
        "HDEL h @",
        "HEXPIRE h 9 FIELDS 100 @",
        "HTTL h FIELDS 100 @",
        "SADD s @",
        "SREM s @",
        "SMISMEMBER s @",
        "ZADD z @@",
        "ZREM z @",
        "ZMSCORE z @",
        "ZREMRANGEBYRANK z 10 200",
        "ZPOPMIN z 200",
        "SPOP s 40",
        "SRANDMEMBER s -200",
        "HRANDFIELD h -200",
        "ZRANDMEMBER z -200"
      })
  void aCommandThatNamesItsMembersMissesOncePerLevelOnTheEventLoop(String request) {
    node.evictPages(KEYS);
    String pairs = words(100, i -> 3 * i + " " + 4 * i);
    String reply =
        ask(client, request.replace("@@", pairs).replace("@", words(100, i -> "" + 4 * i)));
    assertThat(reply).doesNotStartWith("-");
    assertThat(node.disk().loads()).isBetween(1, 8);
    assertThat(node.disk().heldLoads()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SRANDMEMBER s",
        "SPOP s",
        "HRANDFIELD h",
        "ZRANDMEMBER z",
        "EVAL return(redis.call('SRANDMEMBER','s')) 0"
      })
  void aRandomChoiceReadsOnePathAndIsNotDrawnToIt(String request) {
    Set<String> chosen = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      node.evictPages(KEYS);
      long reads = node.disk().pages().reads();
      chosen.add(ask(client, request));
      assertThat(node.disk().pages().reads() - reads).isBetween(1L, 3L);
    }
    assertThat(chosen).hasSizeGreaterThan(30);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SINTERCARD 2 big big",
        "SDIFF big big",
        "ZINTERCARD 2 big big",
        "LPOS long none",
        "LREM long 0 3999",
        "LINSERT long AFTER 3999 new",
        "SORT long DESC LIMIT 0 3",
        "DEBUG DIGEST-VALUE long",
        "DEBUG DIGEST"
      })
  void aWalkReadsEachPageAboutOnceAndKeepsFew(String request) {
    long emptyBytes = node.usedBytes();
    ask(client, "SADD big " + words(4000, i -> "" + i));
    ask(client, "RPUSH long " + words(4000, i -> "" + i));
    long bothBytes = node.usedBytes() - emptyBytes;
    node.evictPages("big", "long");
    node.memoryRoom(ROOM_BYTES);

    assertThat(ask(client, request)).doesNotStartWith("-");
    assertThat(node.disk().heldLoads()).isPositive();
    assertThat(node.disk().pages().reads()).isLessThan(3_000);
    assertThat(node.usedBytes() - emptyBytes).isLessThan(bothBytes / 4);
  }

  @Test
  void aWriteDoesNotWaitForTheMemoryThatItsOwnPagesFill() {
    IntFunction<String> member = i -> i + "m".repeat(100);
    ask(client, "SADD big " + words(3000, member));
    node.evictPages("big");
    node.disk()
        .afterLoading(() -> {
          if (node.disk().pages().reads() > 1_000) {
            node.memoryRoom(0);
          }
        });

    assertThat(ask(client, "SADD big new " + words(3000, member))).isEqualTo(":1\r\n");
    assertThat(ask(client, "SADD other " + words(3000, member))).startsWith("-OOM");
  }

  @Test
  void aWalkKeepsItsPagesIfMemoryIsAmple() {
    node.evictPages(KEYS);
    String all = ask(client, "HGETALL h");
    int loads = node.disk().loads();
    assertThat(ask(client, "HGETALL h")).isEqualTo(all);
    assertThat(node.disk().loads()).isEqualTo(loads);
  }

  @Test
  void monitorsAndStatisticsSeeARestartedTransactionOnce() {
    NodeClient monitor = node.connect();
    monitor.ask("MONITOR");
    node.evictPages(KEYS);
    List.of("MULTI", "INCR n", "INCR h", "HGET h 1", "SINTERCARD 2 s t")
        .forEach(request -> ask(client, request));
    assertThat(ask(client, "EXEC")).startsWith("*4\r\n:1\r\n-WRONGTYPE");
    assertThat(monitor.take()).containsOnlyOnce("\"INCR\" \"n\"").containsOnlyOnce("\"HGET\"");
    assertThat(ask(client, "INFO commandstats errorstats"))
        .contains("cmdstat_incr:calls=2,", "errorstat_WRONGTYPE:count=1\r");
  }

  /// The destination is cold, and no undo covers the move.
  @Test
  void aBlockedMoveIntoAColdListIsServedByTheTransactionThatFeedsIt() {
    NodeClient waiter = node.connect();
    waiter.send("BLMOVE", "out", "l", "LEFT", "RIGHT", "0");
    node.evictPages(KEYS);
    assertThat(ask(client, "RPUSH out job")).isEqualTo(":1\r\n");
    assertThat(waiter.take()).isEqualTo("$3\r\njob\r\n");
    assertThat(node.disk().loads()).isZero();
    assertThat(ask(client, "LRANGE l -2 -1")).isEqualTo("*2\r\n$3\r\n399\r\n$3\r\njob\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"BZMPOP 0 1 z MIN COUNT 30", "BLMPOP 0 1 l RIGHT COUNT 30"})
  void aBlockedPopWhoseKeyArrivesColdReadsItsPagesInBatches(String request) {
    NodeClient waiter = node.connect();
    ask(waiter, "SELECT 1");
    waiter.send(request.split(" ", -1));
    node.evictPages(KEYS);
    ask(client, "SWAPDB 0 1");
    assertThat(waiter.take()).contains("*30\r\n");
    assertThat(node.disk().loads()).isBetween(1, 8);
  }

  /// With KEYS the transaction is a worker's from the start.
  @ParameterizedTest
  @ValueSource(strings = {"INCR n", "KEYS none"})
  void aPageThatCannotBeReadInTheMiddleOfACommandRollsTheTransactionBack(String first) {
    node.evictPages(KEYS);
    node.disk()
        .whileLoading(() -> {
          if (node.disk().heldLoads() > 0) {
            node.disk().damage("t");
          }
        });
    List.of("MULTI", first, "INCR count", "LPOS l none", "SMOVE s t 7")
        .forEach(request -> ask(client, request));
    assertThat(ask(client, "EXEC")).startsWith("-").contains("damaged");
    assertThat(ask(client, "EXISTS count")).isEqualTo(":0\r\n");
    assertThat(ask(client, "SISMEMBER s 7")).isEqualTo(":1\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"LREM l 0 399", "SORT l LIMIT 0 1 STORE l"})
  void aLongWalkGivesWayToAChangeOfRole(String request) {
    node.evictPages(KEYS);
    node.disk()
        .whileLoading(() -> {
          if (node.disk().heldLoads() == 1) {
            node.clock().advanceMs(2_000);
            node.group().serving(new ServingState.Standby(null, () -> 0));
          }
        });
    assertThat(ask(client, request)).startsWith("-ERR the command was rolled back");
    node.group().serving(ServingState.SERVING);
    assertThat(ask(client, "LLEN l")).isEqualTo(":" + 3 * ELEMENTS + "\r\n");
  }

  @Test
  void aCopyWithoutDiskSpaceRollsBackItsTransactionOrScript() {
    node.evictPages("z");
    node.spareDiskBytes(0);

    assertThat(ask(client, "COPY z backup")).contains("needs free disk space");
    for (String request : List.of("MULTI", "DEL y", "COPY z backup", "DEL z")) {
      ask(client, request);
    }
    assertThat(ask(client, "EXEC")).startsWith("-EXECABORT").contains("needs free disk space");
    String script = "redis.call('del', 'y'); redis.pcall('copy', 'z', 'b'); redis.call('del', 'z')";
    assertThat(client.ask("EVAL", script, "3", "y", "z", "b")).contains("needs free disk space");

    assertThat(ask(client, "EXISTS y z")).isEqualTo(":2\r\n");
  }

  private static NodeFixture filled() {
    NodeFixture filled = new NodeFixture(AllCommands.declared(), "--enable-debug-command", "yes");
    filled.limits(LIMITS);
    NodeClient filler = filled.connect();
    for (String start : List.of("HSET h", "ZADD z", "ZADD y")) {
      ask(filler, start + " " + words(ELEMENTS, i -> i + " " + i));
    }
    ask(filler, "RPUSH l " + words(2 * ELEMENTS, _ -> "1000")); // so that a search is long
    for (String start : List.of("SADD s", "RPUSH l", "RPUSH m")) {
      ask(filler, start + " " + words(ELEMENTS, i -> "" + i));
    }
    ask(filler, "SADD t " + words(ELEMENTS, i -> "" + 2 * i));
    return filled;
  }

  private static String words(int count, IntFunction<String> word) {
    return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(" "));
  }

  private static String ask(NodeClient who, String request) {
    return who.ask(request.split(" ", -1));
  }
}
