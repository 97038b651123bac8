package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// On a node port, what describes or configures the data set covers three whole nodes (ADR 0090).
@Timeout(60)
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClusterWideCommandsTest {
  private static final String HOST = "127.0.0.1";
  private static final List<Integer> NODES = List.of(1, 2, 3);

  /// One of each shard, in their order.
  private static final List<String> KEYS = List.of("b", "c", "a");

  private final Map<Integer, RunningServer> running = new HashMap<>();
  private final List<RedisTalk> clients = new ArrayList<>();
  @AutoClose private TestCluster<RunningServer> cluster;
  private Path folder;
  private RedisTalk client;

  @BeforeAll
  void create(@TempDir Path directory) throws IOException {
    folder = directory;
    cluster = TestCluster.inProcess(folder);
    ClusterMap map = Maps.upgraded(Maps.of(Maps.CLUSTER, 1, cluster.mapNodes(3), 3));
    for (int number : NODES) {
      cluster.mapFile(number).write(map);
      running.put(number, cluster.start(number));
    }
  }

  @BeforeEach
  void reset() throws IOException {
    for (int node : NODES) {
      RunningServer.await(() -> running.get(node).page("/ready").startsWith("200"));
      // Transactions across shards need format 2, which the first map gets some seconds later.
      RunningServer.await(() -> ask(node, "SMOVE", "{a}none", "{b}none", "x").equals("0"));
      RunningServer.await(() -> ask(node, "CONFIG", "RESETSTAT").equals("OK"));
    }
    client = connect(1);
    client.ask("SLOWLOG", "RESET");
    RunningServer.await(() -> client.ask("FLUSHALL").equals("OK"));
    RunningServer.await(() -> client.ask("PUBSUB", "CHANNELS").equals("[]"));
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RedisTalk each : clients) {
      each.close();
    }
    clients.clear();
  }

  @AfterAll
  void stop() {
    running.values().forEach(RunningServer::close);
  }

  @Test
  void repairAfterAndMinReplicasReachAllNodes() throws IOException {
    assertThat(client.ask("CONFIG", "SET", "repair-after", "900")).isEqualTo("OK");
    assertThat(ask(3, "CONFIG", "GET", "repair-after")).contains("900");

    RunningServer.await(
        () -> client.ask("CONFIG", "SET", "min-replicas-to-write", "1").equals("OK"));
    assertThat(ask(2, "CONFIG", "GET", "min-in-sync")).isEqualTo("[min-in-sync, 2]");
    assertThat(client.ask("CONFIG", "SET", "min-slaves-to-write", "0", "min-slaves-max-lag", "10"))
        .isEqualTo("OK");
    assertThat(ask(3, "CONFIG", "GET", "min-replicas-to-write")).endsWith(", 0]");
  }

  @Test
  void eventsThatOneNodeTurnsOnComeFromAllShards() throws IOException {
    RedisTalk subscriber = connect(2);
    subscriber.ask("SUBSCRIBE", "__keyevent@0__:set");
    assertThat(client.ask("CONFIG", "SET", "notify-keyspace-events", "E$")).isEqualTo("OK");
    for (String key : KEYS) {
      client.ask("SET", key, "v");
      assertThat(subscriber.next()).isEqualTo("[message, __keyevent@0__:set, " + key + "]");
    }
    assertThat(ask(3, "CONFIG", "SET", "notify-keyspace-events", "")).isEqualTo("OK");
    assertThat(values("notify-keyspace-events")).containsOnly("");
  }

  @Test
  void machineSettingsAndShardPortsStayOnTheirNode() throws IOException {
    assertThat(client.ask("CONFIG", "SET", "maxclients", "77", "lfu-log-factor", "7"))
        .isEqualTo("OK");
    assertThat(values("lfu-log-factor")).containsOnly("7");
    assertThat(values("maxclients")).containsOnlyOnce("77");
    assertThat(shardPort(2).ask("CONFIG", "SET", "lfu-log-factor", "8")).isEqualTo("OK");
    assertThat(client.ask("CONFIG", "SET", "lfu-log-factor", "9", "hz", "x")).contains("hz");
    assertThat(values("lfu-log-factor")).containsExactly("7", "8", "7");

    assertThat(client.askAll(List.of("MULTI", "CONFIG SET lfu-log-factor 7", "EXEC")))
        .endsWith("[OK]");
    RunningServer.await(() -> values("lfu-log-factor").equals(List.of("7", "7", "7")));
  }

  @Test
  void pubsubAndPublishCountTheSubscribersOfAllNodes() throws IOException {
    List<RedisTalk> subscribers = List.of(connect(1), connect(2), connect(3));
    for (int i = 0; i < subscribers.size(); i++) {
      subscribers.get(i).ask("SUBSCRIBE", "news");
      assertThat(client.ask("PUBSUB", "NUMSUB", "news")).isEqualTo("[news, " + (i + 1) + "]");
    }
    for (int node = 2; node <= 3; node++) {
      connect(node).ask("PSUBSCRIBE", "n*");
      connect(node).ask("SSUBSCRIBE", "shard");
      connect(node).ask("SUBSCRIBE", "only" + node);
    }
    assertThat((List<?>) client.askTree("PUBSUB", "CHANNELS"))
        .extracting(String::valueOf)
        .containsExactlyInAnyOrder("news", "only2", "only3");
    assertThat(
            client.askAll(
                List.of(
                    "PUBSUB CHANNELS *2",
                    "PUBSUB NUMPAT",
                    "PUBSUB SHARDCHANNELS",
                    "PUBSUB SHARDNUMSUB shard",
                    "SPUBLISH shard x")))
        .containsExactly("[only2]", "1", "[shard]", "[shard, 2]", "2");
    subscribers.getLast().ask("UNSUBSCRIBE");
    assertThat(client.ask("PUBLISH", "news", "x")).isEqualTo("4");
    for (String key : KEYS) {
      assertThat(client.ask("EVAL", "return redis.call('publish', 'news', 'x')", "1", key))
          .isEqualTo("4");
    }
    assertThat(shardPort(1).ask("PUBLISH", "news", "x")).isEqualTo("1");
    subscribers.get(1).close();
    RunningServer.await(() -> client.ask("PUBSUB", "NUMSUB", "news").equals("[news, 1]"));
    assertThat(client.ask("PUBSUB", "SUBSCRIBERS", "n2", "subscribe", "news", "9"))
        .contains("only for the nodes");
  }

  @Test
  void subscribeIsConfirmedOnlyWhenAllItsChannelsAreCounted() throws IOException {
    List<String> words = new ArrayList<>(List.of("SUBSCRIBE"));
    IntStream.range(0, 1_000).forEach(i -> words.add("channel" + i));
    connect(2).ask(words.toArray(String[]::new));
    assertThat(client.ask("PUBLISH", "channel999", "x")).isEqualTo("1");
  }

  @Test
  void infoCountsEachKeyOnce() throws IOException {
    List<String> requests =
        List.of("SET a 1", "SET b 1", "SET c 1 EX 1000", "SELECT 2", "SET a 1", "INFO keyspace");
    assertThat(client.askAll(requests).getLast())
        .containsPattern("db0:keys=3,expires=1,avg_ttl=[1-9]\\d{5,6}\r\ndb2:keys=1,")
        .doesNotContain("missing");
    long primaryKeys = 0;
    for (int node : NODES) {
      String info = ask(node, "INFO");
      assertThat(info).contains("tcp_port:" + port(node), "db0:keys=3,");
      primaryKeys += Long.parseLong(info.replaceAll("(?s).*cluster_primary_keys:(\\d+).*", "$1"));
    }
    assertThat(primaryKeys).isEqualTo(4);
    client.send("HELLO 3\r\nINFO keyspace\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
    assertThat(client.rest(20_000)).contains("txt:# Keyspace\r\ndb0:keys=3,");
    RunningServer.await(() -> shardPort(1).ask("INFO", "keyspace").contains("db0:keys=1,"));
  }

  @Test
  void pauseHoldsTheWritesOfAllShardsUntilAnotherNodeEndsIt() throws IOException {
    assertThat(client.ask("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("OK");
    List<RedisTalk> writers = new ArrayList<>();
    for (String key : KEYS) {
      writers.add(connect(2));
      writers.getLast().send(("SET " + key + " v\r\n").getBytes(StandardCharsets.US_ASCII));
    }
    assertThat(writers.getLast().rest(300)).isEmpty();
    assertThat(client.askAll(List.of("GET a", "GET b", "GET c"))).containsOnly("(nil)");
    assertThat(ask(3, "CLIENT", "UNPAUSE")).isEqualTo("OK");
    RunningServer.await(() -> client.ask("EXISTS", "a", "b", "c").equals("3"));
    assertThat(client.askAll(List.of("MULTI", "CLIENT PAUSE 1", "EXEC")).getLast())
        .isEqualTo("[OK]");
  }

  @Test
  void pauseOfAllCommandsCanBeExtendedAndEnds() throws IOException {
    assertThat(client.askAll(List.of("CLIENT PAUSE 50", "CLIENT PAUSE 50", "EXISTS a b c")))
        .containsExactly("OK", "OK", "0");
  }

  @Test
  void monitorSeesEachCommandOnceWithItsClient() throws IOException {
    RedisTalk other = connect(2);
    String address = other.ask("CLIENT", "INFO").replaceAll("(?s).* addr=(\\S+).*", "$1");
    RedisTalk monitor = connect(3);
    assertThat(monitor.ask("MONITOR")).isEqualTo("OK");
    List<String> requests =
        List.of(
            "SET a 1",
            "SET b 1",
            "SET c 1",
            "MGET a b c",
            "PUBLISH news x",
            "INFO keyspace",
            "MULTI",
            "INCR a",
            "EXEC");
    other.askAll(requests);
    for (String request : requests) {
      assertThat(monitor.next())
          .endsWith(" [0 " + address + "] \"" + request.replace(" ", "\" \"") + "\"");
    }
    client.ask("EVAL", "return redis.call('get', KEYS[1])", "1", "c");
    assertThat(List.of(monitor.next(), monitor.next()))
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("\"EVAL\""),
            line -> assertThat(line).endsWith("[0 lua] \"get\" \"c\""));
    assertThat(monitor.ask("RESET")).isEqualTo("RESET");
    other.ask("GET", "a");
    assertThat(monitor.ask("PING")).isEqualTo("PONG");
  }

  @Test
  void commandLogsListTheEntriesOfAllShardsNewestFirst() throws IOException {
    client.ask("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "3");
    for (String key : KEYS) {
      client.ask("SET", key, "v");
    }
    assertThat((List<?>) client.askTree("SLOWLOG", "GET"))
        .extracting(entry -> ((List<?>) entry).get(3).toString())
        .containsExactly("[SET, a, v]", "[SET, c, v]", "[SET, b, v]");
    assertThat(ask(2, "SLOWLOG", "LEN")).isEqualTo("3");
    client.ask("CONFIG", "SET", "slowlog-log-slower-than", "-1");
    assertThat(client.ask("SLOWLOG", "RESET")).isEqualTo("OK");
    assertThat(ask(2, "SLOWLOG", "LEN")).isEqualTo("0");

    client.ask("CONFIG", "SET", "commandlog-request-larger-than", "500");
    client.ask("PUBLISH", "news", "x".repeat(500));
    client.ask("SET", "a", "x".repeat(500));
    assertThat(ask(2, "COMMANDLOG", "LEN", "large-request")).isEqualTo("2");
    assertThat(ask(2, "COMMANDLOG", "GET", "1", "large-request"))
        .contains("SET")
        .doesNotContain("PUBLISH");
    client.ask("CONFIG", "SET", "commandlog-request-larger-than", "-1");
  }

  @Test
  void sumsOverNodePortsCountEachCommandAndClientOnce() throws IOException {
    RedisTalk subscriber = connect(2);
    subscriber.ask("SUBSCRIBE", "news");
    client.askAll(
        List.of("SET a 1", "MGET a b c", "LLEN a", "INCR a", "MSETNX a 1 b 1", "PUBLISH news x"));
    subscriber.next();
    for (int shard : NODES) {
      open(port(1) + shard).ask("ECHO", "x");
    }
    connect(1).send("BLPOP c 0\r\n".getBytes(StandardCharsets.US_ASCII));
    RunningServer.await(() -> sum("total_blocking_keys:") == 1);

    assertThat(sum("blocked_clients:")).isOne();
    assertThat(sum("cmdstat_echo:calls=")).isEqualTo(3);
    assertThat(sum("cmdstat_publish:calls=")).isOne();
    assertThat(sum("errorstat_WRONGTYPE:count=")).isOne();
    assertThat(sum("keyspace_hits:")).isEqualTo(2);
    assertThat(sum("keyspace_misses:")).isEqualTo(2);
    RunningServer.await(() -> client.ask("INFO", "clients").contains("connected_clients:5\r"));
  }

  private long sum(String field) {
    return NODES.stream()
        .flatMap(
            node -> Pattern.compile(field + "(\\d+)").matcher(ask(node, "INFO", "all")).results())
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  @Test
  void withoutDiscoveryNodePortsPresentAStandaloneServer() throws IOException {
    client.ask("CONFIG", "SET", "cluster-discovery", "no");
    try {
      RedisTalk other = connect(2);
      assertThat(other.ask("INFO"))
          .contains("redis_mode:standalone", "cluster_enabled:0", "role:master")
          .doesNotContain("cluster_enabled:1");
      assertThat(other.ask("HELLO")).contains("mode, standalone");
      assertThat(other.ask("ROLE")).startsWith("[master");
      for (String subcommand : List.of("INFO", "SLOTS", "SHARDS", "NODES", "MYID")) {
        assertThat(other.ask("CLUSTER", subcommand)).contains("cluster support disabled");
      }
      assertThat(shardPort(2).ask("CLUSTER", "INFO")).contains("cluster_state:");
      other.ask("CLIENT", "CAPA", "topology");
      assertThat(other.ask("CLUSTER", "INFO")).contains("cluster_state:");
    } finally {
      client.ask("CONFIG", "SET", "cluster-discovery", "yes");
    }
  }

  @Test
  void rdbFileHasAllOrNothingOfATransactionAcrossShards() throws Exception {
    client.ask("MSET", "a", "<0>", "b", "<0>", "c", "<0>");
    RedisTalk reader = connect(2);
    reader.ask("REPLCONF", "rdb-only", "1");
    reader.send("SYNC\r\n".getBytes(StandardCharsets.US_ASCII));
    FutureTask<String> file = new FutureTask<>(() -> reader.rest(30_000));
    Thread.ofPlatform().start(file);
    for (int i = 1; !file.isDone(); i++) {
      String value = "<" + i + ">";
      assertThat(client.ask("MSET", "a", value, "b", value, "c", value)).isEqualTo("OK");
    }

    List<String> values =
        Pattern.compile("<\\d+>")
            .matcher(file.get())
            .results()
            .map(match -> match.group())
            .toList();
    assertThat(values).as(file.get()).hasSize(3).containsOnly(values.getFirst());
    assertThat(Path.of(values("dir").get(1), "rdb-export")).doesNotExist();
  }

  @Test
  void uptimeIsThatOfTheProcess() throws IOException {
    long processSeconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1_000;
    assertThat(sum("uptime_in_seconds:")).isGreaterThanOrEqualTo(3 * (processSeconds - 1));
  }

  @Test
  void resetstatReachesAllMembers() throws IOException {
    RedisTalk shard = shardPort(3);
    shard.ask("ECHO", "x");
    assertThat(client.ask("CONFIG", "RESETSTAT")).isEqualTo("OK");
    assertThat(shard.ask("INFO", "commandstats")).doesNotContain("cmdstat_echo");
  }

  @Test
  void userNeedsThePermissionOnTheNodeThatItUses() throws IOException {
    client.ask("ACL", "SETUSER", "app", "on", "nopass", "+@all", "-@dangerous", "~*");
    client.ask("AUTH", "app", "x");
    assertThat(
            client.askAll(
                List.of("CONFIG SET timeout 9", "CLIENT PAUSE 60000", "MONITOR", "SLOWLOG GET")))
        .allMatch(reply -> reply.contains("NOPERM"));
    assertThat(values("timeout")).containsOnly("0");
  }

  @Test
  void nodeThatIsDownIsNamedAndCatchesUpWhenItReturns() throws IOException {
    client.askAll(List.of("SET a 1", "SET b 1", "SET c 1"));
    connect(2).ask("SUBSCRIBE", "news");
    connect(3).ask("SUBSCRIBE", "news");
    RedisTalk monitor = connect(1);
    monitor.ask("MONITOR");

    running.remove(3).close();
    assertThat(monitor.next()).contains("[0 n3]", "unreachable");
    RunningServer.await(() -> client.ask("PUBLISH", "news", "x").equals("1"));
    RunningServer.await(() -> client.ask("INFO", "keyspace").contains("db0:keys=3,"));
    assertThat(client.ask("SLOWLOG", "RESET")).isEqualTo("OK");
    assertThat(client.ask("SLOWLOG", "LEN")).containsOnlyDigits();
    assertThat(client.ask("SLOWLOG", "GET")).startsWith("[");
    assertThat(client.ask("CONFIG", "RESETSTAT")).contains("NODEDOWN", "node n3");
    assertThat(client.ask("CONFIG", "SET", "maxmemory-policy", "volatile-lru")).isEqualTo("OK");

    start(3);
    RunningServer.await(() -> monitor.next().contains("node is back"));
    RunningServer.await(() -> ask(3, "PUBSUB", "NUMSUB", "news").equals("[news, 1]"));
    RunningServer.await(() -> values("maxmemory-policy").getLast().equals("volatile-lru"));

    running.remove(2).close();
    running.remove(3).close();
    RunningServer.await(() -> client.ask("INFO").contains("trivet_missing_slots:0-16383\r\n"));
    running.remove(1).close();
    start(1);
    RunningServer.await(() -> !ask(1, "CONFIG", "GET", "maxmemory-policy").isEmpty());
    assertThat(ask(1, "CONFIG", "GET", "maxmemory-policy")).contains("volatile-lru");
    assertThat(ask(1, "CONFIG", "SET", "maxmemory-policy", "volatile-lru")).isEqualTo("OK");

    running.remove(1).close();
    Files.writeString(
        folder.resolve("n1/kv.conf"), "maxmemory-policy noeviction\n", StandardOpenOption.APPEND);
    start(1);
    RunningServer.await(() -> !ask(1, "CONFIG", "GET", "maxmemory-policy").isEmpty());
    assertThat(ask(1, "CONFIG", "GET", "maxmemory-policy")).contains("noeviction");
    start(2);
    start(3);
    RunningServer.await(() -> values("maxmemory-policy").stream().allMatch("noeviction"::equals));
  }

  @Test
  void rewrittenFileDoesNotUndoALaterChangeAtTheNextStart() throws IOException {
    client.ask("CONFIG", "SET", "lfu-decay-time", "2");
    assertThat(ask(3, "CONFIG", "REWRITE")).isEqualTo("OK");
    client.ask("CONFIG", "SET", "lfu-decay-time", "3");
    running.remove(3).close();
    start(3);
    RunningServer.await(() -> !ask(3, "CONFIG", "GET", "lfu-decay-time").isEmpty());
    assertThat(values("lfu-decay-time")).containsOnly("3");
  }

  private List<String> values(String option) {
    return NODES.stream()
        .map(node -> ask(node, "CONFIG", "GET", option).replaceAll("^\\S+ (.*)]$", "$1"))
        .toList();
  }

  private void start(int node) throws IOException {
    running.put(node, RunningServer.restart(folder.resolve("n" + node)));
  }

  private int port(int node) {
    return cluster.port(node);
  }

  private RedisTalk connect(int node) throws IOException {
    return open(port(node));
  }

  /// The port of the shard that prefers a node.
  private RedisTalk shardPort(int node) throws IOException {
    return open(port(node) + node);
  }

  private RedisTalk open(int port) throws IOException {
    Socket socket = new Socket(HOST, port);
    socket.setSoTimeout(20_000);
    clients.add(new RedisTalk(socket));
    return clients.getLast();
  }

  /// Empty while the node's port is not open.
  private String ask(int node, String... words) {
    try (RedisTalk talk = new RedisTalk(new Socket(HOST, port(node)))) {
      return talk.ask(words);
    } catch (IOException closed) {
      return "";
    }
  }
}
