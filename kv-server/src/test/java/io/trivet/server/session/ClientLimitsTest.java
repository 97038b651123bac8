package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestSize;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.resp.Request;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What one client can make the server keep or compute is limited, and more is refused.
final class ClientLimitsTest {
  /// Two fifths of the memory of all clients.
  private static final String NO_ROOM = "would take more than 400000 bytes";

  private final ClientMemory memory = new ClientMemory(1_000_000);
  private final NodeFixture node =
      new NodeFixture(AllCommands.declared(), null, new SettableClock(), memory);
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "SUBSCRIBE %s, UNSUBSCRIBE",
    "PSUBSCRIBE %s, PUNSUBSCRIBE",
    "SSUBSCRIBE %s, SUNSUBSCRIBE",
    "WATCH %s, UNWATCH",
    "CLIENT TRACKING ON BCAST PREFIX %s, CLIENT TRACKING OFF"
  })
  void stateGrowsToTheLimitAndIsGivenBack(String grow, String free) {
    int accepted = fill(client, grow);
    assertThat(accepted).isBetween(10, 400);
    assertThat(client.session().facts().memory().totalBytes()).isBetween(350_000L, 400_000L);
    client.ask(free.split(" "));
    assertThat(client.session().facts().memory().totalBytes()).isZero();
    assertThat(fill(client, grow)).isEqualTo(accepted);
  }

  @Test
  void allKindsOfStateShareOneLimit() {
    client.ask("HELLO", "3");
    fill(client, "WATCH %s");
    assertThat(client.ask("SUBSCRIBE", name(0), name(1))).contains(NO_ROOM);
    assertThat(node.access().channels().count(ChannelKind.CHANNEL)).isZero();
  }

  @Test
  void aQueueBeyondTheLimitAbortsItsTransaction() {
    client.ask("MULTI");
    fill(client, "SET key %s");
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
    assertThat(client.ask("EXISTS", "key")).isEqualTo(":0\r\n");
  }

  @Test
  void aQueueMayTakeAllMemoryOfClientsWhileCollectionsLeaveTheHeapFree() {
    memory.borrowFrom(() -> 840_000);
    queue(client, 850);
    assertThat(client.ask("EXEC")).startsWith("*850\r\n");
    List<NodeClient> crowd = Stream.generate(node::connect).limit(4).toList();
    crowd.forEach(each -> queue(each, 200));
    assertThat(crowd).noneMatch(NodeClient::isClosed);
  }

  @Test
  void aQueueBorrowsOnlyWhatIsFreeAndItsClientIsClosedWhenCollectionsTakeThat() {
    memory.borrowFrom(() -> 200_000);
    queue(client, 520);
    assertThat(client.ask("SET", "key", "v".repeat(50_000))).contains("more than 600000 bytes");
    memory.borrowFrom(() -> 0);
    client.session().buffers().checkMemory();
    assertThat(client.session().buffers().isEvicted()).isTrue();
  }

  @Test
  void aRequestMayTakeAQuarterOfTheFreeHeapMore() {
    long eighth = Runtime.getRuntime().maxMemory() / 8;
    Request request =
        Request.of(Collections.nCopies((int) (eighth / 128), "k").toArray(String[]::new));
    long excess = request.wordBytes() + 128L * request.count() - eighth;
    CommandSpec eval =
        AllCommands.declared().stream()
            .filter(spec -> spec.name().equals("eval"))
            .findAny()
            .orElseThrow();
    assertThat(RequestSize.refusal(eval, request, () -> 4 * excess - 4)).isNotNull();
    assertThat(RequestSize.refusal(eval, request, () -> 4 * excess)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"sadd, true", "hset, false", "rpush, false", "mset, false"})
  void theArgumentsOfAWriteCountByTheTypeThatStoresThem(String command, boolean isRefused) {
    CommandSpec spec =
        AllCommands.declared().stream()
            .filter(each -> each.name().equals(command))
            .findAny()
            .orElseThrow();
    long eighth = Runtime.getRuntime().maxMemory() / 8;
    int count = (int) (eighth / 500) | 1;
    Request request = Request.of(Collections.nCopies(count, "k").toArray(String[]::new));
    long freeHeap = 2 * (50L * count - eighth); // half of it counts: 50 bytes per argument
    assertThat(RequestSize.refusal(spec, request, () -> freeHeap) != null).isEqualTo(isRefused);
  }

  private static void queue(NodeClient client, int commands) {
    client.ask("MULTI");
    for (int i = 0; i < commands; i++) {
      assertThat(client.ask("SET", "key", name(i))).isEqualTo("+QUEUED\r\n");
    }
  }

  @Test
  void aTransactionBehindARefusedWatchDoesNotRun() {
    assertThat(client.ask(request("WATCH", 500))).contains(NO_ROOM);
    for (String answer : List.of("-EXECABORT", "*1\r\n:1\r\n")) {
      client.ask("MULTI");
      client.ask("INCR", "key");
      assertThat(client.ask("EXEC")).startsWith(answer);
    }
  }

  @Test
  void theKeysOfABlockingCommandCount() {
    assertThat(client.ask(request("BLPOP", 500, "0"))).contains(NO_ROOM);
    assertThat(client.ask(request("BLPOP", 100, "0"))).isEmpty();
    assertThat(client.session().facts().memory().totalBytes()).isGreaterThan(200_000);
  }

  @Test
  void clientsThatTogetherKeepTooMuchAreClosedLargestFirst() {
    client.ask("SUBSCRIBE", "news");
    List<NodeClient> crowd = Stream.generate(node::connect).limit(10).toList();
    crowd.forEach(each -> each.send(request("SUBSCRIBE", 100)));
    assertThat(crowd).filteredOn(each -> !each.isClosed()).hasSize(2);
    assertThat(client.isClosed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CLIENT SETNAME",
        "CLIENT SETINFO lib-name",
        "CLIENT SETINFO lib-ver",
        "HELLO 2 SETNAME"
      })
  void aNameHasAKibibyteAtMost(String command) {
    assertThat(client.ask((command + " " + "n".repeat(1024)).split(" "))).doesNotStartWith("-");
    assertThat(client.ask((command + " " + "n".repeat(1025)).split(" "))).contains("1024 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEYS %s",
        "SCAN 0 MATCH %s",
        "HSCAN key 0 MATCH %s",
        "SSCAN key 0 MATCH %s",
        "ZSCAN key 0 MATCH %s",
        "PSUBSCRIBE news %s",
        "PUBSUB CHANNELS %s",
        "PUBSUB SHARDCHANNELS %s",
        "COMMAND LIST FILTERBY PATTERN %s",
        "FUNCTION LIST LIBRARYNAME %s",
        "ACL SETUSER u ~%s",
        "ACL SETUSER u &%s",
        "ACL SETUSER u (~%s)"
      })
  void aGlobPatternBeyondTheLimitsIsRefused(String command) {
    for (String pattern : List.of("a".repeat(65_537), "*" + "a".repeat(1_025) + "*")) {
      assertThat(client.ask(command.formatted(pattern).split(" ")))
          .startsWith("-ERR pattern is too long: the limit is 65536 bytes, and 1024 between");
    }
    assertThat(client.session().subscriptions().isAny()).isFalse();
    assertThat(client.ask(command.formatted("*" + "a".repeat(1_024) + "*").split(" ")))
        .doesNotStartWith("-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONFIG GET %s", "SORT key BY %s", "SORT_RO key GET %s"})
  void soIsALongPatternOfAnotherSyntax(String command) {
    assertThat(client.ask(command.formatted("*".repeat(65_537)).split(" ")))
        .startsWith("-ERR pattern is too long");
  }

  @Test
  void anErrorRepeatsOnlyTheBeginningOfAnArgument() {
    assertThat(client.ask("EXPIRE", "key", "1", "x".repeat(100_000)))
        .startsWith("-ERR Unsupported option xxx")
        .hasSizeLessThan(5_000);
  }

  @Test
  void aMonitorSeesAMebibyteOfARequest() {
    try (NodeFixture roomy = new NodeFixture(AllCommands.declared())) {
      NodeClient monitor = roomy.connect();
      monitor.ask("MONITOR");
      roomy.connect().ask("EXISTS", "\1k", "v".repeat(1 << 20), "a", "b");
      assertThat(monitor.take())
          .contains("\"EXISTS\" \"\\x01k\" \"vvv")
          .endsWith("vvv... (8 more bytes)\" \"... (2 more arguments)\"\r\n");
    }
  }

  @Test
  void theErrorsOfScriptsAddNoLabelsAndFewLinesOfInfo() {
    String script = "return redis.error_reply(ARGV[1])";
    for (String text : List.of("order:17 failed", "A".repeat(33) + " x", "X\"{}=, y", "no-blank")) {
      client.ask("EVAL", script, "0", text);
    }
    client.ask("EVAL", script, "0", "MY_CODE failed");
    client.ask("EVAL", script, "0", "WRONGTYPE of mine");
    assertThat(client.ask("INFO", "errorstats").lines().filter(line -> line.contains("count")))
        .containsExactly(
            "errorstat_ERR:count=1",
            "errorstat_MY_CODE:count=1",
            "errorstat_OTHER:count=3",
            "errorstat_WRONGTYPE:count=1");
    assertThat(node.access().statistics().errors().sinceStart())
        .containsOnlyKeys("ERR", "OTHER", "WRONGTYPE");
  }

  /// Repeats a command with ever new names until it is refused; returns how often it was not.
  private static int fill(NodeClient client, String command) {
    for (int accepted = 0; accepted < 1_000; accepted++) {
      String answer = client.ask(command.formatted(name(accepted)).split(" "));
      if (answer.startsWith("-")) {
        assertThat(answer).startsWith("-OOM").contains(NO_ROOM).doesNotEndWith("<closed>");
        return accepted;
      }
    }
    throw new AssertionError("never refused: " + command);
  }

  private static String[] request(String command, int names, String... last) {
    List<String> words = new ArrayList<>(List.of(command));
    IntStream.range(0, names).forEach(number -> words.add(name(number)));
    words.addAll(List.of(last));
    return words.toArray(String[]::new);
  }

  private static String name(int number) {
    return number + ":" + "n".repeat(1_000);
  }
}
