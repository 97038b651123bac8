package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// Six client libraries, each in every [ClientMode], all at once while a node is killed that has
/// the primary of shard 1 and the standby of shard 3. It prints the gaps and errors of each.
@Tag("clients")
final class ClientLibrariesIT {
  @AutoClose private static final PortLease LEASE = PortLease.block();

  /// So that the ports above it, for nodes and metrics, are below those that the system gives away.
  private static final int KILLED_PORT = LEASE.first();

  private static final int LIVING_PORT = KILLED_PORT + 100;

  /// Longer than the default, or a busy machine would add failures of its own to the one.
  private static final int PROMISE_MS = Integer.getInteger("trivet.clients.promiseMs", 3_000);

  /// Far above what a busy machine needs, and below the minute for which Lettuce may wait in vain.
  private static final long MAX_GAP_MS = 30_000;

  /// Of a caller that goes on; one that still asks the dead node now and then does not get them.
  private static final int ANSWERS_IN_ROW = 40;

  private record Library(String name, BiFunction<ClientMode, Integer, ClusterClient> client) {}

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("Jedis", ClusterClient::jedis),
          new Library("Lettuce", ClusterClient::lettuce),
          new Library("Redisson", ClusterClient::redisson),
          new Library("redis-py", ClusterClient::redisPy),
          new Library("ioredis", ClusterClient::ioredis),
          new Library("node-redis", ClusterClient::nodeRedis));

  private final List<ClusterClient> clients = new ArrayList<>();
  private final List<Application> applications = new ArrayList<>();
  private final KvCluster cluster;

  ClientLibrariesIT(@TempDir Path folder) {
    this.cluster = new KvCluster(folder);
  }

  @AfterEach
  void stop() {
    try {
      callers().forEach(Caller::stop);
      clients.forEach(client -> client.end().run());
    } finally {
      cluster.stop();
    }
  }

  @Test
  void everyClientGoesOnWhenANodeIsKilledAndNothingIsLostOrReadWrong() throws IOException {
    ClientProcess.install();
    cluster.start(KILLED_PORT, PROMISE_MS);
    awaitReadableStandbys();
    LIBRARIES.forEach(this::connectInAllModes);
    callers().forEach(Caller::start);
    awaitAnswers();
    awaitReadsOn(KILLED_PORT + 3);
    cluster.awaitWhole();

    callers().forEach(Caller::countAnew);
    KvCluster.kill(KILLED_PORT);
    awaitAnswers();
    callers().forEach(Caller::stop);
    awaitAll("to end", Caller::hasEnded);
    applications.forEach(application -> System.out.print(application.report()));

    List<ShardKeys> keys = applications.stream().flatMap(each -> each.keys().stream()).toList();
    assertThat(keys).flatMap(ShardKeys::wrongReads).isEmpty();
    assertAllThere(keys.stream().flatMap(each -> each.acknowledged().stream()).toList());
    assertThat(callers()).allMatch(caller -> caller.longestGapMs() < MAX_GAP_MS);
  }

  /// Most libraries never find a standby that was not named at their start, and Lettuce leaves out
  /// one whose log was empty then.
  private static void awaitReadableStandbys() throws IOException {
    try (Wire node = Wire.connect(LIVING_PORT)) {
      Patience.until(
          () -> "a key in each shard",
          () -> !node.call("MSET", "a", "", "b", "", "c", "").isError());
      Patience.until(() -> "its copy", () -> node.call("WAIT", "1", "1000").text().equals("1"));
    }
    for (int port : List.of(KILLED_PORT, LIVING_PORT, LIVING_PORT + 100)) {
      Patience.until(
          () -> "all copies to be readable", () -> KvCluster.membersFoundFrom(port) == 6);
    }
  }

  /// In cluster mode the only address that a client is given is the one that dies.
  private void connectInAllModes(Library library) {
    for (ClientMode mode : ClientMode.values()) {
      int port = mode == ClientMode.ONE_SERVER ? LIVING_PORT : KILLED_PORT;
      ClusterClient client = library.client().apply(mode, port);
      clients.add(client);
      applications.add(Application.of(library.name(), mode, client));
    }
  }

  private void awaitAnswers() {
    callers().forEach(Caller::beginRow);
    awaitAll("to get answers", caller -> caller.answersInRow() >= ANSWERS_IN_ROW);
  }

  /// Returns when each caller has been so at some time.
  private void awaitAll(String what, Predicate<Caller> condition) {
    List<Caller> missing = callers().collect(Collectors.toCollection(ArrayList::new));
    Patience.until(
        () -> missing + " " + what,
        () -> {
          missing.removeIf(condition);
          return missing.isEmpty();
        });
  }

  /// Returns when a standby has been read by all that are set up for it.
  private void awaitReadsOn(int port) throws IOException {
    List<String> missing =
        applications.stream()
            .filter(application -> application.mode() == ClientMode.STANDBY_READS)
            .map(Application::name)
            .collect(Collectors.toCollection(ArrayList::new));
    try (Wire standby = Wire.connect(port)) {
      standby.call("MONITOR");
      Patience.until(
          () -> missing + " to read from a standby",
          () -> {
            missing.removeIf(standby.read().text()::contains);
            return missing.isEmpty();
          });
    }
  }

  private static void assertAllThere(List<String> keys) {
    try (Jedis jedis = new Jedis("127.0.0.1", LIVING_PORT, (int) MAX_GAP_MS)) {
      assertThat(jedis.mget(keys.toArray(new String[0])))
          .isEqualTo(keys.stream().map(ShardKeys::valueAt).toList());
    }
  }

  private Stream<Caller> callers() {
    return applications.stream().flatMap(Application::callers);
  }
}
