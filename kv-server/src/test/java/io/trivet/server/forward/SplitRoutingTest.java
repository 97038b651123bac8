package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.TrafficFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A client of the node port while a shard is split: the parent has committed its smaller range,
/// and the nodes learn of the child only later. The child starts empty here.
@Timeout(20)
final class SplitRoutingTest {
  private static final String SCRIPT = "return redis.call('incr', KEYS[1])";

  private LiveMembers members;
  private RedisTalk client;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  /// Shard 1 is on the client's node.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void pipelineIsPartitionedAgainInItsOrder(int shard) throws IOException {
    String low = members.keyOfHalf(shard, false);
    String high = members.keyOfHalf(shard, true);
    String sha = client.ask("SCRIPT", "LOAD", SCRIPT);
    client.ask("ACL", "SETUSER", "app", "on", "nopass", "+@all", "~key*");
    client.askAll(List.of("AUTH app x", "SELECT 1"));
    NodeFixture child = members.split(shard);

    sendUntilRefused(
        shard,
        "INCR " + high,
        "MSET " + low + " 10 " + high + " 20",
        "RENAME " + low + " " + high,
        "MULTI",
        "INCR " + high,
        "EXEC",
        "EVALSHA " + sha + " 1 " + high,
        "MGET " + high + " " + low);
    members.announceSplit(shard);
    send("INCR " + high);

    assertThat(replies(9))
        .containsExactly(
            "1",
            "OK",
            "CROSSSLOT The keys of this command are in different shards",
            "OK",
            "QUEUED",
            "[21]",
            "22",
            "[22, 10]",
            "23");
    assertThat(child.access().storage().keys(1)).isEqualTo(1);
    assertThat(members.member(shard, shard).node().access().storage().keys(1)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"DBSIZE, 2, 1", "FLUSHALL, OK, 0"})
  void commandForAllShardsCoversBothPartsOnce(String command, String reply, long keysOfChild)
      throws IOException {
    NodeFixture child = splitWithAKeyInEachPart();
    sendUntilRefused(2, command);
    members.announceSplit(2);
    requireCoverage(child, reply, keysOfChild);
  }

  /// The positive control of E11. The planted bug: the parent goes on accepting requests that
  /// assume the range in the map.
  @ParameterizedTest
  @CsvSource({"DBSIZE, 2, 1", "FLUSHALL, OK, 0"})
  void parentThatAcceptsItsFormerRangeIsCaught(String command, String reply, long keysOfChild)
      throws IOException {
    NodeFixture child = splitWithAKeyInEachPart();
    members.member(2, 2).node().group().range(members.shard(2).range());
    send(command);
    assertThatThrownBy(() -> requireCoverage(child, reply, keysOfChild))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("E11");
  }

  /// Splits shard 2, and returns the child.
  private NodeFixture splitWithAKeyInEachPart() throws IOException {
    client.ask("SET", members.keyOfHalf(2, false), "1");
    NodeFixture child = members.split(2);
    child.connect().ask("SET", members.keyOfHalf(2, true), "1");
    return child;
  }

  private void requireCoverage(NodeFixture child, String reply, long keysOfChild)
      throws IOException {
    assertThat(client.next()).as("E11: the reply").isEqualTo(reply);
    assertThat(child.access().storage().keys(0)).as("E11: the child's keys").isEqualTo(keysOfChild);
  }

  @Test
  void scanGoesOnIntoTheChild() throws IOException {
    List<String> keys =
        List.of(members.keyOfHalf(2, false), members.keyOfHalf(2, true), members.key(3, 1));
    client.ask("MSET", keys.getFirst(), "1", keys.getLast(), "1");
    String cursor = (String) ((List<?>) client.askTree("SCAN", "0", "COUNT", "99999")).getFirst();
    members.split(2).connect().ask("SET", keys.get(1), "1");

    sendUntilRefused(2, "SCAN " + cursor + " COUNT 99999");
    members.announceSplit(2);

    List<String> found = new ArrayList<>();
    while (!cursor.equals("0")) {
      List<String> words = List.of(client.next().substring(1).split("[\\[\\], ]+"));
      cursor = words.getFirst();
      found.addAll(words.subList(1, words.size()));
      send("SCAN " + cursor + " COUNT 99999");
    }
    assertThat(found).isEqualTo(keys);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void waiterMovesToTheChildWithTheRestOfItsTimeout(int shard) throws IOException {
    String high = members.keyOfHalf(shard, true);
    send("BLPOP " + high + " 1000");
    await(() -> members.waitingFor(shard) == 1);
    members.member(shard, shard).listener().passLoops().join();
    members.member(shard, shard).node().clock().advanceMs(999_990);
    members.skipMs(999_990);

    NodeFixture child = members.split(shard);
    members.announceSplit(shard);

    assertThat(client.next()).isEqualTo("(nil)");
    await(() -> child.access().traffic().commandsExecuted() == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void watchedKeyCountsAsChanged(int shard) throws IOException {
    String high = members.keyOfHalf(shard, true);
    List<String> increment = List.of("MULTI", "INCR " + high, "EXEC");
    client.ask("WATCH", high);
    members.split(shard);
    members.announceSplit(shard);

    assertThat(client.askAll(increment)).endsWith("(nil)");
    assertThat(client.ask("WATCH", high)).isEqualTo("OK");
    assertThat(client.askAll(increment)).endsWith("[1]");
  }

  @Test
  void firstWatchFollowsItsKey() throws IOException {
    String high = members.keyOfHalf(2, true);
    NodeFixture child = members.split(2);
    sendUntilRefused(2, "WATCH " + high);
    members.announceSplit(2);

    assertThat(client.next()).isEqualTo("OK");
    child.connect().ask("SET", high, "1");
    assertThat(client.askAll(List.of("MULTI", "INCR " + high, "EXEC"))).endsWith("(nil)");
  }

  /// The client may cache a value that changes before the child tracks, so it must flush its cache
  /// afterwards. A redirected invalidation does not wait for the client's pending replies.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void broadcastTrackingExtendsToTheChild(int shard) throws IOException {
    String low = members.keyOfHalf(shard, false);
    String high = members.keyOfHalf(shard, true);
    NodeFixture parent = members.member(shard, shard).node();
    try (RedisTalk told = members.talk()) {
      String id = told.ask("CLIENT", "ID");
      told.ask("SUBSCRIBE", "__redis__:invalidate");
      client.ask("CLIENT", "TRACKING", "ON", "BCAST", "REDIRECT", id);

      NodeFixture child = members.split(shard);
      child.access().pauses().pause(PauseControl.Scope.ALL, LiveMembers.PATIENCE_MS);
      awaitTrackingClients(parent, 0);
      members.announceSplit(shard);
      awaitTrackingClients(parent, 1);
      parent.connect().ask("SET", low, "1");
      assertThat(flushesBeforeInvalidation(told, low)).isPositive();

      child.access().pauses().unpause();
      awaitTrackingClients(child, 1);
      child.connect().ask("SET", high, "1");
      assertThat(flushesBeforeInvalidation(told, high)).as("flushes for the child").isOne();
      assertThat(client.ask("GET", high)).isEqualTo("1");
    }
  }

  /// The count changes while CLIENT TRACKING runs, so this also waits for the command's end.
  private void awaitTrackingClients(NodeFixture member, int count) {
    await(() -> member.access().clients().tracking().clientCount() == count);
    members.port().listener().passLoops().join();
  }

  private static int flushesBeforeInvalidation(RedisTalk subscriber, String key)
      throws IOException {
    int flushes = 0;
    String message = subscriber.next();
    for (; message.endsWith("(nil)]"); message = subscriber.next()) {
      flushes++;
    }
    assertThat(message).endsWith("[" + key + "]]");
    return flushes;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void primaryCountsWhatASplitCouldBreak(int shard) throws IOException {
    String low = members.keyOfHalf(shard, false);
    String high = members.keyOfHalf(shard, true);
    TrafficFacts counted = members.member(shard, shard).node().access().traffic();

    client.askAll(List.of("MSET " + low + " 1 " + high + " 2", "COPY " + low + " {" + low + "}"));
    assertThat(counted.multiSlotRequests()).isZero();
    client.ask("RENAME", low, high);
    client.askAll(List.of("MULTI", "MGET " + low + " " + high, "EXEC"));
    client.askAll(List.of("WATCH " + low, "MULTI", "GET " + high, "EXEC"));
    client.ask("EVAL", "return redis.call('get', ARGV[1])", "1", low, high);
    assertThat(counted.multiSlotRequests()).isEqualTo(4);
  }

  /// Returns when the parent has seen a new connection, which it refuses.
  private void sendUntilRefused(int shard, String... lines) throws IOException {
    TrafficFacts parent = members.member(shard, shard).node().access().traffic();
    long before = parent.connectionsAccepted();
    send(lines);
    await(() -> parent.connectionsAccepted() > before + 1);
  }

  private List<String> replies(int count) throws IOException {
    List<String> all = new ArrayList<>();
    while (all.size() < count) {
      all.add(client.next());
    }
    return all;
  }

  private void send(String... lines) throws IOException {
    client.send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.interrupted()).as("too late").isFalse();
      Thread.yield();
    }
  }
}
