package io.trivet.server.forward;

import static io.trivet.server.forward.LiveMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.PauseControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A request that waits at the primary delays only its own client, though others share its
/// forwarding connection (ADR 0091).
@Timeout(30)
final class SharedConnectionTest {
  private static final String ENDLESS = "\"redis.call('get', KEYS[1]) while true do end\"";

  private LiveMembers members;
  private NodeFixture primary;
  private List<RedisTalk> clients;
  private RedisTalk slow;
  private RedisTalk other;
  private String key;
  private String otherKey;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    primary = members.member(2, 2).node();
    clients = members.talkTogether(4);
    slow = clients.get(0);
    other = clients.get(1);
    key = members.key(2, 1);
    otherKey = members.key(2, 2);
  }

  @AfterEach
  void close() throws IOException {
    for (RedisTalk client : clients) {
      client.close();
    }
    members.close();
  }

  /// The connection is opened while the primary may still be of an older release.
  @Test
  void pausedWriteDelaysOnlyItsClientOnceTheClusterIsUpgraded() throws IOException {
    assertThat(slow.ask("INCR", key)).isEqualTo("1");
    members.raisePeerVersion();
    pauseWrites();

    slow.sendLines("INCR " + key, "PING", "GET " + key);
    await(() -> members.waitingFor(2) == 1);
    assertThat(other.ask("GET", key)).isEqualTo("1");
    slow.sendLines("GET " + key);
    assertThat(other.ask("GET", key)).isEqualTo("1");

    primary.access().pauses().unpause();
    assertThat(slow.next(4)).containsExactly("2", "PONG", "2", "2");
  }

  @Test
  void longScriptDelaysOnlyItsClientAndUsersOfItsKeys() throws IOException {
    members.raisePeerVersion();
    beginEndlessScript();
    slow.sendLines("INCR " + otherKey);
    clients.get(2).sendLines("INCR " + key);

    assertThat(other.ask("INCR", otherKey)).isEqualTo("1");
    assertThat(other.ask("SCRIPT", "KILL")).isEqualTo("OK");
    assertThat(slow.next()).contains("killed");
    assertThat(slow.next()).isEqualTo("2");
    assertThat(clients.get(2).next()).isEqualTo("1");
  }

  @Test
  void coldReadDelaysOnlyItsClient() throws IOException {
    members.raisePeerVersion();
    primary.disk().put(0, key, "cold");
    primary.disk().hold();
    slow.sendLines("GET " + key, "INCR " + otherKey);
    await(primary.disk()::isAwaited);

    assertThat(other.ask("INCR", otherKey)).isEqualTo("1");

    primary.disk().release();
    assertThat(slow.next(2)).containsExactly("cold", "2");
  }

  /// The long request makes the short one move to a buffer of its own while it waits.
  @Test
  void waitingWritesRunOnceAtTheNextPrimary() throws IOException {
    members.raisePeerVersion();
    pauseWrites();
    slow.sendLines(
        "INCR " + key, "PING", "HDEL " + otherKey + " " + "f".repeat(20_000), "INCR " + key);
    await(() -> members.waitingFor(2) == 1);
    clients.get(2).sendLines("MULTI", "INCR " + key + "{" + key + "}", "EXEC");
    await(() -> members.waitingFor(2) == 2);
    assertThat(other.ask("GET", key)).isEqualTo("(nil)");

    members.move(2, 3);

    assertThat(slow.next(4)).containsExactly("1", "PONG", "0", "2");
    assertThat(clients.get(2).next(3)).containsExactly("OK", "QUEUED", "[1]");
  }

  @Test
  void onlyTheClientOfARunningScriptIsLeftInDoubtByAFailover() throws IOException {
    members.raisePeerVersion();
    beginEndlessScript();
    clients.get(2).sendLines("INCR " + key);
    assertThat(other.ask("INCR", otherKey)).isEqualTo("1");

    try {
      members.move(2, 3);

      assertThat(slow.next()).startsWith("INDOUBT");
      assertThat(clients.get(2).next()).isEqualTo("1");
    } finally {
      primary.access().scripts().longRun().script().kill();
    }
  }

  /// The primary gives these answers to two parcels of one client, and dies. A read that was
  /// overtaken by a write must not be retried, because it would see that write (I28).
  @ParameterizedTest
  @CsvSource({
    "GET,  INCR,   @1 &1 :7,                     INDOUBT, 7",
    "GET,  STRLEN, @1 &1 :7,                     (nil),   7",
    "INCR, INCRBY, @1 &1 -CLUSTERDOWN @0 /0,     INDOUBT, 5",
    "INCR, INCRBY, -CLUSTERDOWN,                 1,       6",
    "INCR, INCRBY, @1 &1 -CLUSTERDOWN @0 :7,     7,       5",
    "INCR, INCRBY, @1 &1 @0 :7 -CLUSTERDOWN,     7,       INDOUBT",
  })
  void onlyWhatIsSafeIsSentAgain(
      String first, String second, String answers, String firstReply, String secondReply)
      throws IOException {
    members.raisePeerVersion();
    // After this, the client's writes no longer wait for its reads.
    slow.askAll(List.of("GET " + members.key(3, 1), "DEL " + members.key(3, 1)));
    String lines =
        answers.replace(" ", "\r\n").replace("CLUSTERDOWN", ErrorText.CLUSTER_DOWN.text());
    members.replaceOnce(2, 2, lines + "\r\n", second);
    String amount = second.equals("INCRBY") ? " 5" : "";

    List<String> replies =
        slow.askAll(List.of(first + " " + key, "PING", second + " " + key + amount));

    assertThat(replies.get(0)).startsWith(firstReply);
    assertThat(replies.get(2)).startsWith(secondReply);
  }

  /// Each client counts in a database of its own, through pauses that begin and end at random.
  @Test
  void eachClientKeepsItsOrderAndGetsItsOwnReplies() throws IOException {
    members.raisePeerVersion();
    SplittableRandom random = new SplittableRandom(1);
    int[] counts = new int[clients.size()];
    for (int i = 0; i < counts.length; i++) {
      clients.get(i).ask("SELECT", Integer.toString(i));
      counts[i] = 1_000_000 * i;
      clients.get(i).ask("SET", key, Integer.toString(counts[i]));
    }
    for (int round = 0; round < 20; round++) {
      List<List<String>> expected =
          clients.stream().<List<String>>map(_ -> new ArrayList<>()).toList();
      for (int step = 0; step < 20; step++) {
        int client = random.nextInt(counts.length);
        switch (random.nextInt(8)) {
          case 0, 1 -> pauseWrites();
          case 2 -> primary.access().pauses().unpause();
          default ->
              counts[client] = sendSome(client, counts[client], expected.get(client), random);
        }
      }
      pauseWrites();
      for (int i = 0; i < counts.length; i++) {
        clients.get(i).sendLines("INCR " + key);
        expected.get(i).add(Integer.toString(++counts[i]));
      }
      await(() -> members.waitingFor(2) == counts.length);
      primary.access().pauses().unpause();
      for (int i = 0; i < counts.length; i++) {
        assertThat(clients.get(i).next(expected.get(i).size())).isEqualTo(expected.get(i));
      }
    }
  }

  private int sendSome(int client, int before, List<String> expected, SplittableRandom random)
      throws IOException {
    int count = before;
    List<String> lines = new ArrayList<>();
    for (int left = random.nextInt(1, 6); left > 0; left--) {
      switch (random.nextInt(5)) {
        case 0 -> {
          lines.add("INCR " + key);
          expected.add(Integer.toString(++count));
        }
        case 1 -> {
          lines.addAll(List.of("MULTI", "GET " + key, "INCR " + key, "EXEC"));
          expected.addAll(List.of("OK", "QUEUED", "QUEUED", List.of(count, ++count).toString()));
        }
        case 2 -> {
          lines.add("HDEL " + otherKey + " " + "f".repeat(random.nextInt(1, 20_000)));
          expected.add("0");
        }
        default -> {
          lines.add("GET " + key);
          expected.add(Integer.toString(count));
        }
      }
    }
    clients.get(client).sendLines(lines.toArray(String[]::new));
    return count;
  }

  private void pauseWrites() {
    primary.access().pauses().pause(PauseControl.Scope.WRITE, 600_000);
  }

  private void beginEndlessScript() throws IOException {
    slow.sendLines("EVAL " + ENDLESS + " 1 " + key);
    await(() -> primary.access().scripts().longRun().script() != null);
  }
}
