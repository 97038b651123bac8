package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.server.cluster.Maps;
import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// CLUSTER COLOCATE on three real nodes with a shard each (ADR 0131).
@Tag("servers")
final class ColocateTest {
  private static final int KEYS = 30;

  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  @AutoClose private RedisTalk client;

  @Test
  void movesKeysOfAllTypesAndDatabasesAndKeepsThemOverRestarts() throws Exception {
    create(2);
    for (int i = 0; i < KEYS; i++) {
      run(
          "SET app:s%d v%<d PXAT 99999999999999; RPUSH app:l%<d a b; ZADD app:z%<d 1.5 m; SET other:%<d 1"
              .formatted(i));
      run(
          "HSET app:h%d f v; HPEXPIREAT app:h%<d 9999999999999 FIELDS 1 f; XADD app:x%<d 1-1 f v"
              .formatted(i));
      run(
          "XGROUP CREATE app:x%d g 0; XREADGROUP GROUP g c STREAMS app:x%<d >; SELECT 3; SADD app:s%<d %<d; SELECT 0"
              .formatted(i));
    }
    client.ask("EVAL", "for i = 1, 20000 do redis.call('RPUSH', KEYS[1], i) end", "1", "app:large");
    List<String> before = contents();
    restartAll(); // the keys are on disk now

    assertThat(ask("CLUSTER COLOCATE ADD app:*")).isEqualTo("[app:, bull:*:]");

    assertThat(contents()).isEqualTo(before);
    assertThat(ask("CLUSTER KEYSLOT app:s1")).isEqualTo(ask("CLUSTER KEYSLOT {app:}"));
    assertThat(keysInSlotOf("app:")).isEqualTo(5 * KEYS + 1);
    RunningServer.await(() -> ask("CLUSTER MAP").contains("placement-rules 2,app:,bull:*:"));
    restartAll();
    assertThat(contents()).isEqualTo(before);

    assertThat(ask("CLUSTER COLOCATE REMOVE app:")).isEqualTo("[bull:*:]");

    assertThat(keysInSlotOf("app:")).isZero();
    cluster.stop(2);
    assertThat(contents()).isEqualTo(before);
  }

  private List<String> contents() {
    List<String> all = new ArrayList<>(run("DBSIZE; LRANGE app:large 0 -1"));
    for (int i = 0; i < KEYS; i++) {
      all.addAll(
          run(
              "GET app:s%d; PEXPIRETIME app:s%<d; LRANGE app:l%<d 0 -1; ZSCORE app:z%<d m; GET other:%<d"
                  .formatted(i)));
      all.addAll(
          run(
              "HPEXPIRETIME app:h%d FIELDS 1 f; XPENDING app:x%<d g; SELECT 3; SMEMBERS app:s%<d; SELECT 0"
                  .formatted(i)));
    }
    return all;
  }

  @Test
  void blockedClientsWatchesAndScansFollowTheMovedKeys() throws Exception {
    create(2);
    for (int i = 0; i < KEYS; i++) {
      run("SET bull:%d:a 1; SET app:%<d 1".formatted(i));
    }
    try (RedisTalk one = cluster.node(2).talk();
        RedisTalk several = cluster.node(3).talk();
        RedisTalk watcher = cluster.node(2).talk()) {
      one.sendLines("BLMOVE app:q app:q LEFT RIGHT 0");
      several.sendLines("BLMOVE app:from app:to LEFT RIGHT 0");
      watcher.askAll(List.of("WATCH app:1", "MULTI", "INCR app:1"));
      Set<Object> scanned = new HashSet<>();
      String cursor = "0";
      while (scanned.size() < KEYS) {
        cursor = scan(cursor, scanned);
      }

      run(
          "CLUSTER COLOCATE ADD app:; CLUSTER COLOCATE REMOVE bull:*:; RPUSH app:q x; RPUSH app:from y; SET app:1 5");

      assertThat(List.of(one.next(), several.next())).containsExactly("x", "y");
      watcher.askTree("EXEC");
      assertThat(ask("GET app:1")).isEqualTo("5");
      run("DEL app:q app:to");
      while (!cursor.equals("0")) {
        cursor = scan(cursor, scanned);
      }
      assertThat(scanned).hasSize(2 * KEYS);
    }
  }

  /// The three tags are in different shards, so the client has local and remote watches (ADR 0145).
  @ParameterizedTest
  @ValueSource(strings = {"appendfsync everysec", "persistence none"})
  void watchesSurviveANewEpochUnlessTheirKeysChange(String persistence) throws Exception {
    create(2, persistence);
    for (String tag : List.of("{a}", "{b}", "{c}")) {
      Executable changeRules = () -> run("CLUSTER COLOCATE ADD rule-" + tag.charAt(1));
      for (Executable event : List.of(changeRules, () -> failOver(tag))) {
        run("SET %spresent 1; SET %<swritten 1".formatted(tag));
        assertThat(commitsAfter(event, tag + "present", tag + "missing")).containsOnly(true);
      }
      run("SET %swritten 1".formatted(tag));
      Executable writes =
          () -> {
            run("SET %swritten 1; SET %<smissing 1; DEL %<smissing".formatted(tag));
            failOver(tag);
          };
      assertThat(commitsAfter(writes, tag + "written", tag + "missing")).containsOnly(false);
    }
  }

  @Test
  void aWatchFailsWhereADeletionHasLeftNoTrace() throws Exception {
    create(2);
    Executable move = () -> run("SET app:1 1; DEL app:1; CLUSTER COLOCATE ADD app:");
    assertThat(commitsAfter(move, "app:1")).containsOnly(false);

    run("MSET a 1 b 1 c 1");
    Executable moveAndReturn =
        () ->
            run("CLUSTER COLOCATE REMOVE app:; SET app:1 1; DEL app:1; CLUSTER COLOCATE ADD app:");
    assertThat(commitsAfter(moveAndReturn, "app:1")).containsOnly(false);
  }

  /// The client may have read a write that the next primary lacks.
  @Test
  void aWatchFailsInAFailoverThatMayLoseWrites() throws Exception {
    create(2);
    assertThat(ask("CONFIG SET write-policy primary")).isEqualTo("OK");
    RunningServer.await(() -> ask("INFO replication").contains("write_policy:primary"));
    run("SET b 1");

    assertThat(commitsAfter(() -> failOver("b"), "b")).containsOnly(false);
  }

  /// Watches each key on its own connection to each node; returns whether their EXECs run.
  private List<Boolean> commitsAfter(Executable event, String... keys) throws IOException {
    List<RedisTalk> watchers = new ArrayList<>();
    try {
      for (int node : cluster.started()) {
        for (String key : keys) {
          watchers.add(cluster.node(node).talk());
          run(watchers.getLast(), "WATCH %s; MULTI; EXISTS %<s".formatted(key));
        }
      }
      assertDoesNotThrow(event);
      return watchers.stream()
          .map(each -> run(each, "EXEC").getFirst().matches("\\[[01]]"))
          .toList();
    } finally {
      for (RedisTalk each : watchers) {
        each.close();
      }
    }
  }

  private void failOver(String key) throws IOException {
    RunningServer.await(this::hasAllCopies);
    String before = ask("CLUSTER SLOTS");
    RunningServer.await(() -> {
      try (RedisTalk standby = copyOfStandardSlot(key, 1)) {
        return standby.ask("CLUSTER", "FAILOVER").equals("OK");
      } catch (IOException | IndexOutOfBoundsException notListedYet) {
        return false;
      }
    });
    RunningServer.await(() -> !ask("CLUSTER SLOTS").equals(before) && hasAllCopies());
  }

  @Test
  void keysThatAreCreatedOrExpireDuringTheSearchAreMovedToo() throws Exception {
    create(2);
    AtomicBoolean isChanged = new AtomicBoolean();
    int count;
    try (RedisTalk writer = cluster.node(2).talk()) {
      CompletableFuture<Integer> written =
          CompletableFuture.supplyAsync(
              () -> {
                int next = 0;
                for (; next < 5_000 && !isChanged.get(); next++) {
                  assertThat(run(writer, "INCR app:%d; SET app:brief:%<d 1 PX 1".formatted(next)))
                      .containsExactly("1", "OK");
                }
                return next;
              },
              Thread.ofPlatform()::start);
      for (int i = 0; i < 3; i++) {
        assertThat(run("CLUSTER COLOCATE ADD app:; CLUSTER COLOCATE REMOVE app:"))
            .containsExactly("[app:, bull:*:]", "[bull:*:]");
      }
      run("CLUSTER COLOCATE ADD app:");
      isChanged.set(true);
      count = written.get();
    }

    assertThat(client.askAll(IntStream.range(0, count).mapToObj(i -> "EXISTS app:" + i).toList()))
        .containsOnly("1");
    RunningServer.await(() -> number(ask("DBSIZE")) == count);
  }

  private String scan(String cursor, Set<Object> keys) throws IOException {
    List<?> page = (List<?>) client.askTree("SCAN", cursor, "COUNT", "3");
    keys.addAll((List<?>) page.getLast());
    return (String) page.getFirst();
  }

  @Test
  void aShardPortServesTheKeysOfItsStandardSlots() throws Exception {
    create(2);
    for (int i = 0; i < KEYS; i++) {
      String key = "bull:mail:" + i;
      try (RedisTalk shard = primaryOfStandardSlot(key)) {
        assertThat(shard.askAll(List.of("SET " + key + " 1", "PING", "INCR " + key)))
            .containsExactly("OK", "PONG", "2");
        String sha = shard.ask("SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1]) -- " + i);
        assertThat(shard.ask("EVALSHA", sha, "1", key)).isEqualTo("3");
        assertThat(run(shard, "WATCH %s; MULTI; INCR %<s; INCR {%<s}x; EXEC".formatted(key)))
            .endsWith("[4, 1]");

        run(shard, "WATCH %s; MULTI; INCR %<s".formatted(key));
        run("SET " + key + " 9");
        run(shard, "EXEC");
        assertThat(run(shard, "MGET %s {%<s}x; DEL %<s".formatted(key)))
            .containsExactly("[9, 1]", "1");

        shard.sendLines("BLMOVE %s %<s LEFT RIGHT 0".formatted(key));
        run("RPUSH " + key + " x");
        assertThat(shard.next()).isEqualTo("x");
        assertThat(run(shard, "SORT %s ALPHA GET {%<s}*".formatted(key))).containsExactly("[1]");
        String both = "#!lua\nreturn redis.call('EXISTS', KEYS[1], KEYS[2])";
        assertThat(shard.ask("EVAL", both, "2", key, "{" + key + "}x")).isEqualTo("2");
        assertThat(shard.ask("WAIT", "1", "10000")).isEqualTo("1");
        assertThat(shard.ask("MGET", key, "unrelated")).contains("CROSSSLOT");
      }
    }
    assertThat(keysInSlotOf("bull:mail:")).isEqualTo(KEYS);
  }

  @Test
  void aChangeClosesClientsThatAreBlockedOnAStandbyOrThroughAShardPort() throws Exception {
    create(2);
    try (RedisTalk reader = copyOfStandardSlot("app:s", 1);
        RedisTalk worker = primaryOfStandardSlot("bull:mail:wait")) {
      run(reader, "READONLY");
      reader.sendLines("XREAD BLOCK 0 STREAMS app:s $");
      worker.sendLines("BLPOP bull:mail:wait {bull:mail:wait}x 0");

      run("CLUSTER COLOCATE ADD app:");

      for (RedisTalk blocked : List.of(reader, worker)) {
        assertThatThrownBy(() -> blocked.next(2))
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(SocketTimeoutException.class);
      }
    }
    assertThat(run("RPUSH bull:mail:wait x; LLEN bull:mail:wait")).containsExactly("1", "1");
  }

  @Test
  void aStandbyRedirectsToThePrimaryOfTheStandardSlot() throws Exception {
    create(2);
    for (String key : List.of("bull:mail:1", "bull:mail:2", "bull:mail:3")) {
      try (RedisTalk standby = copyOfStandardSlot(key, 1)) {
        assertThat(standby.ask("SET", key, "1"))
            .contains("MOVED")
            .isEqualTo(standby.ask("SET", "{" + key + "}", "1"));
        assertThat(run(standby, "READONLY; EXISTS " + key)).containsExactly("OK", "0");
      }
    }
  }

  @Test
  void refusesTooManyBytesUntilSomeAreDeleted() throws Exception {
    create(2);
    client.askAll(IntStream.range(0, 40).mapToObj("SETRANGE app:%d 1000000 x"::formatted).toList());
    assertThat(ask("CLUSTER COLOCATE ADD app:")).contains("more than 32 MiB");
    restartAll(); // the keys are on disk now
    assertThat(ask("CLUSTER COLOCATE ADD app:")).contains("more than 32 MiB");

    client.askAll(IntStream.range(2, 40).mapToObj("DEL app:%d"::formatted).toList());
    assertThat(ask("CLUSTER COLOCATE ADD app:")).isEqualTo("[app:, bull:*:]");
    assertThat(keysInSlotOf("app:")).isEqualTo(2);
  }

  /// Nothing can be evicted while the change holds the shards.
  @ParameterizedTest
  @ValueSource(strings = {"appendfsync everysec", "persistence none"})
  void aFullCacheFinishesAChange(String persistence) throws Exception {
    create(2, "maxmemory 24mb", "maxmemory-policy allkeys-lru", persistence);
    String value = "x".repeat(10_000);
    for (int i = 0; i < 5_100; i++) {
      assertThat(client.ask("SET", (i < 4_500 ? "filler:" : "app:") + i, value)).isEqualTo("OK");
    }

    assertThat(ask("CLUSTER COLOCATE ADD app:")).isEqualTo("[app:, bull:*:]");
    assertThat(ask("MSET a 1 b 1 c 1")).isEqualTo("OK");
    assertThat(keysInSlotOf("app:")).isPositive();
  }

  private RedisTalk primaryOfStandardSlot(String key) throws IOException {
    return copyOfStandardSlot(key, 0);
  }

  private RedisTalk copyOfStandardSlot(String key, int copy) throws IOException {
    int slot = Slot.of(Bytes.utf8(key).array());
    for (Object each : (List<?>) client.askTree("CLUSTER", "SLOTS")) {
      List<?> range = (List<?>) each;
      if (number(range.get(0)) <= slot && slot <= number(range.get(1))) {
        Socket socket =
            new Socket(
                InetAddress.getLoopbackAddress(), number(((List<?>) range.get(2 + copy)).get(1)));
        socket.setSoTimeout(20_000);
        return new RedisTalk(socket);
      }
    }
    throw new AssertionError("no shard has slot " + slot);
  }

  @Test
  void refusesBadPatternsAndTooManyKeysWithoutEffect() throws Exception {
    create(2);
    assertThat(ask("CLUSTER COLOCATE ADD good: *bad")).contains("starts with fixed text");
    assertThat(ask("CLUSTER COLOCATE ADD")).contains("syntax error");
    for (int batch = 0; batch < 21; batch++) {
      client.askAll(
          IntStream.range(1000 * batch, 1000 * batch + 1000)
              .mapToObj(i -> "SET app:" + i + " 1")
              .toList());
    }

    assertThat(ask("CLUSTER COLOCATE ADD app:")).contains("more than 20000 keys");

    assertThat(run("CLUSTER COLOCATE LIST; DBSIZE")).containsExactly("[bull:*:]", "21000");
    restartAll(); // the keys are on disk now
    assertThat(ask("CLUSTER COLOCATE ADD app:1")).isEqualTo("[app:1, bull:*:]");
    assertThat(keysInSlotOf("app:1")).isBetween(11_111, 11_130);
    assertThat(ask("DBSIZE")).isEqualTo("21000");
  }

  @Test
  void aCacheKeepsItsRulesThroughFullResyncsAndEmptyRestarts() throws Exception {
    create(2, "persistence none");
    for (int i = 0; i < KEYS; i++) {
      run("SET app:%d:a 1; SET app:%<d:b 2".formatted(i));
    }
    run("CLUSTER COLOCATE ADD app:*:");
    for (int node : List.of(2, 3)) {
      cluster.stop(node);
      start(node, "persistence none");
      RunningServer.await(this::hasAllCopies);
    }
    for (int i = 0; i < KEYS; i++) {
      assertThat(ask("MGET app:%d:a app:%<d:b".formatted(i))).isEqualTo("[1, 2]");
    }

    restartAll("persistence none");

    assertThat(ask("CLUSTER COLOCATE LIST")).isEqualTo("[app:*:, bull:*:]");
  }

  @Test
  void aShardThatHasLostAChangeRepeatsItAndOverwritesNoMovedKey() throws Exception {
    create(1);
    for (int i = 0; i < KEYS; i++) {
      run("SET app:" + i + " old");
    }
    int owner = 1 + 3 * Slot.of(Bytes.utf8("app:").array()) / Slot.COUNT;
    String other = "shard-" + (owner % 3 + 1);
    cluster.started().forEach(cluster::stop);
    for (int node = 1; node <= 3; node++) {
      copy(cluster.directory(node).resolve(other), folder.resolve("before-" + node));
    }
    restartAll();
    run("CLUSTER COLOCATE ADD app:");
    for (int i = 0; i < KEYS; i++) {
      run("SET app:" + i + " new");
    }
    cluster.started().forEach(cluster::stop);
    for (int node = 1; node <= 3; node++) {
      Files.move(cluster.directory(node).resolve(other), folder.resolve("after-" + node));
      Files.move(folder.resolve("before-" + node), cluster.directory(node).resolve(other));
    }

    restartAll();

    assertThat(number(ask("DBSIZE"))).isEqualTo(KEYS);
    assertThat(IntStream.range(0, KEYS).mapToObj(i -> ask("GET app:" + i))).containsOnly("new");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  void autoColocateAddsARuleForAFrequentPrefix() throws Exception {
    create(2, "auto-colocate yes");
    run("MSET lock:a 1 lock:b 2 lock:c 3 lock:d 4");

    for (int sent = 0; sent <= KeyPrefixes.FREQUENT_REQUESTS; sent += 50) {
      assertThat(client.askAll(Collections.nCopies(50, "MGET lock:a lock:b lock:c lock:d")))
          .containsOnly("[1, 2, 3, 4]");
    }

    RunningServer.await(() -> ask("CLUSTER COLOCATE LIST").equals("[bull:*:, lock:]"));
    assertThat(keysInSlotOf("lock:")).isEqualTo(4);
  }

  private void create(int copies, String... directives) throws Exception {
    cluster = TestCluster.inProcess(folder);
    var settings =
        new TreeMap<>(
            Map.of(ClusterMap.PEER_VERSION, "4", ClusterMap.PLACEMENT_RULES, "1,bull:*:"));
    ClusterMap first = new FirstMap(Maps.CLUSTER, cluster.mapNodes(3), settings).empty(3, copies);
    for (int node = 1; node <= 3; node++) {
      cluster.mapFile(node).write(first);
    }
    restartAll(directives);
    RunningServer.await(() -> copies == 1 || hasAllCopies());
  }

  /// WAIT already counts a standby while its admission to the in-sync set is being committed.
  private boolean hasAllCopies() {
    if (!run("DEL a b c; WAIT 1 100").getLast().equals("1")) {
      return false;
    }
    for (String key : List.of("a", "b", "c")) {
      try (RedisTalk primary = primaryOfStandardSlot(key)) {
        if (!primary.ask("INFO", "replication").matches("(?s).*\\bin_sync:\\w+,.*")) {
          return false;
        }
      } catch (IOException failingOver) {
        return false;
      }
    }
    return true;
  }

  private void restartAll(String... directives) throws Exception {
    cluster.started().forEach(cluster::stop);
    for (int node = 1; node <= 3; node++) {
      start(node, directives);
    }
    RunningServer.await(this::connect);
  }

  /// Reconnects; returns whether all shards take writes.
  private boolean connect() {
    try {
      if (client != null) {
        client.close();
      }
      client = cluster.node(1).talk();
      return client.ask("MSET", "a", "1", "b", "1", "c", "1").equals("OK")
          && client.ask("DEL", "a", "b", "c").equals("3");
    } catch (IOException starting) {
      return false;
    }
  }

  private void start(int node, String... directives) throws IOException {
    cluster.start(
        node,
        Stream.concat(Stream.of("shard-ports 3", "shutdown-timeout 0"), Stream.of(directives))
            .toArray(String[]::new));
  }

  private int keysInSlotOf(String tag) {
    return number(ask("CLUSTER COUNTKEYSINSLOT " + Slot.of(Bytes.utf8(tag).array())));
  }

  private static int number(Object reply) {
    return Integer.parseInt(reply.toString());
  }

  private String ask(String command) {
    return run(command).getFirst();
  }

  private List<String> run(String commands) {
    return run(client, commands);
  }

  /// The replies to commands that are separated by semicolons.
  private List<String> run(RedisTalk connection, String commands) {
    List<String> replies = new ArrayList<>();
    try {
      for (String command : commands.split("; ")) {
        replies.add(
            command.startsWith("CLUSTER COLOCATE")
                ? askNodeWithPrimary(command)
                : String.valueOf(connection.askTree(command.split(" "))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return replies;
  }

  private String askNodeWithPrimary(String command) throws IOException {
    for (int node : cluster.started()) {
      try (RedisTalk talk = cluster.node(node).talk()) {
        String reply = String.valueOf(talk.askTree(command.split(" ")));
        if (!reply.contains("TRYAGAIN")) {
          return reply;
        }
      }
    }
    throw new AssertionError("no node executes " + command);
  }
}
