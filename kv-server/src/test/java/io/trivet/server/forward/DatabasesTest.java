package io.trivet.server.forward;

import static io.trivet.server.forward.Conditions.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.session.Entrance;
import io.trivet.storage.key.Slot;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Numbered databases on the node port. [DatabaseModelTest] has the common commands.
@Timeout(60)
final class DatabasesTest {
  private LiveMembers members;
  private RedisTalk client;
  private RedisTalk other;
  private String there;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
    other = members.talk();
    there = members.key(2, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    other.close();
    members.close();
  }

  @Test
  void readsAreRetriedInTheirDatabasesAfterTheConnectionBreaks() throws IOException {
    NodeClient primary = members.member(2, 2).node().connect();
    for (String database : List.of("0", "3", "4")) {
      primary.ask("SELECT", database);
      primary.ask("SET", there, "in" + database);
    }
    members.replaceOnce(2, 2, "$5\r\nfirst\r\n", "GETRANGE");
    String get = "GET " + there;
    assertThat(ask("SELECT 3", get, get, "SELECT 0", get, "SELECT 4", "GETRANGE " + there + " 0 9"))
        .containsExactly("OK", "first", "in3", "OK", "in0", "OK", "in4");
  }

  @Test
  void aClientIsClosedWhenItsDatabaseIsInDoubt() throws IOException {
    String here = members.key(1, 1);
    members.replaceOnce(2, 2, "", "EXEC");
    ask("MULTI", "SELECT 1", "SET " + there + " v");
    send("EXEC\r\nSET " + here + " v");
    assertThat(client.rest(30_000)).isEqualTo("<closed>");
    assertThat(other.askAll(List.of("GET " + here, "SELECT 1", "GET " + here)))
        .containsExactly("(nil)", "OK", "(nil)");
  }

  @Test
  void aBlockedCommandStaysInItsDatabaseAtTheNextPrimary() throws Exception {
    DyingHost former = members.replaceOnce(2, 2, "-CLUSTERDOWN The cluster is down\r\n", "BLPOP");
    ask("SELECT 2");
    send("BLPOP " + there + " 30");
    former.awaitRequests();
    NodeClient primary = members.member(2, 2).node().connect();
    primary.ask("RPUSH", there, "zero");
    primary.ask("SELECT", "2");
    primary.ask("RPUSH", there, "two");
    assertThat(client.next()).isEqualTo("[" + there + ", two]");
  }

  @Test
  void aKeyIsWatchedInTheDatabaseOfItsWatch() throws IOException {
    String set = "SET " + there + " v";
    ask("SELECT 1", "WATCH " + there, "SELECT 2");
    other.askAll(List.of(set, "SELECT 2", set));
    assertThat(ask("MULTI", "STRLEN " + there, "EXEC").getLast()).isEqualTo("[1]");

    ask("SELECT 1", "WATCH " + there, "SELECT 2");
    other.askAll(List.of("SELECT 1", set));
    assertThat(ask("MULTI", "STRLEN " + there, "EXEC").getLast()).isEqualTo("(nil)");
  }

  @Test
  void resetReturnsToDatabaseZero() throws IOException {
    assertThat(ask("SELECT 1", "SET " + there + " v", "RESET", "GET " + there))
        .containsExactly("OK", "OK", "RESET", "(nil)");
  }

  @Test
  void aSelectThatTheUserLostBeforeExecSelectsNothing() throws IOException {
    other.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~*");
    ask("AUTH u x", "SELECT 3", "MULTI", "SELECT 4", "SET " + there + " v");
    other.ask("ACL", "SETUSER", "u", "-select");
    assertThat(client.ask("EXEC")).startsWith("[NOPERM").endsWith(", OK]");
    assertThat(client.ask("EVAL", "return redis.call('get', KEYS[1])", "1", there)).isEqualTo("v");
    assertThat(client.ask("CLIENT", "INFO")).contains(" db=3 ");
  }

  @Test
  void aLongScriptKeepsItsDatabaseAndUserAfterItHasWaitedForAReservation() throws Exception {
    NodeFixture primary = members.member(2, 2).node();
    other.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~*", "-del");
    ask("AUTH u x", "SELECT 3");
    Claims key = Claims.of(new DatabaseKey(3, Bytes.utf8(there)), LockMode.SHARED);
    Reservation reservation = primary.reservations().tryReserve(key);
    String script =
        "for i = 1, 6000 do redis.call('ping') end redis.call('incr', ARGV[1])"
            + " return redis.pcall('del', ARGV[1])";

    send("EVAL \"" + script + "\" 1 {" + there + "}declared " + there + "\r\nGET " + there);
    await(() -> primary.reservations().waitingCount() > 0);
    reservation.release();

    assertThat(List.of(client.next(), client.next()))
        .satisfiesExactly(
            reply -> assertThat(reply).contains("no permissions to run the 'del' command"),
            reply -> assertThat(reply).isEqualTo("1"));
  }

  @Test
  void keysAreListedFromTheSelectedDatabaseOfAllShards() throws IOException {
    String far = members.key(3, 1);
    String slot = Integer.toString(Slot.of(far.getBytes(StandardCharsets.US_ASCII)));
    ask("MSET " + there + " 0 {" + far + "}0 0", "SELECT 5", "SET " + far + " 5");
    assertThat(ask("KEYS *", "RANDOMKEY", "CLUSTER GETKEYSINSLOT " + slot + " 9"))
        .containsExactly("[" + far + "]", far, "[" + far + "]");
    List<Object> found = new ArrayList<>();
    String cursor = "0";
    do {
      List<?> page = (List<?>) client.askTree("SCAN", cursor, "COUNT", "100000");
      cursor = (String) page.getFirst();
      found.addAll((List<?>) page.getLast());
    } while (!cursor.equals("0"));
    assertThat(found).containsExactly(far);
    assertThat(ask("FLUSHALL", "DBSIZE", "SELECT 0", "DBSIZE"))
        .containsExactly("OK", "0", "OK", "0");
  }

  @Test
  void aTrackingClientReadsAndIsInvalidatedInItsDatabase() throws IOException {
    other.askAll(List.of("SET " + there + " 0", "SELECT 1", "SET " + there + " 1"));
    for (int left = 2 * Integer.parseInt(client.ask("HELLO", "3")); left > 0; left--) {
      client.next(); // the reader gives a map or a push element by element
    }
    assertThat(ask("SELECT 1", "CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES", "GET " + there))
        .containsExactly("OK", "OK", "OK", "1");
    other.ask("INCR", there);
    assertThat(List.of(client.next(), client.next(), client.next()))
        .containsExactly("2", "invalidate", "[" + there + "]");
    assertThat(ask("GET " + there, "SELECT 0", "GET " + there)).containsExactly("2", "OK", "0");
  }

  @Test
  void keyspaceNotificationsNameTheDatabase() throws IOException {
    members.relayFrom(2, 2);
    members.member(2, 2).node().connect().ask("CONFIG", "SET", "notify-keyspace-events", "E$");
    other.ask("PSUBSCRIBE", "__keyevent@*");
    ask("SELECT 7", "SET " + there + " v");
    members.member(2, 2).node().settle();
    assertThat(other.next()).endsWith("__keyevent@7__:set, " + there + "]");
  }

  @Test
  void aMemberThatLacksTheDatabaseExecutesNothingAndEndsTheTransaction() {
    NodeClient node = members.member(2, 2).node().connect(Entrance.PEER);
    String refusal = "-ERR DB index is out of range\r\n";
    assertThat(node.ask("@16", "SET", there, "v")).isEqualTo(refusal);
    node.ask("MULTI");
    node.ask("SET", there, "v");
    assertThat(node.ask("@99", "EXEC")).isEqualTo(refusal);
    assertThat(node.ask("@15", "SET", there, "v")).isEqualTo("+OK\r\n");
    assertThat(node.ask("EXISTS", there)).isEqualTo(":0\r\n");
  }

  @Test
  void aClientCannotSendThePrefix() throws IOException {
    assertThat(client.ask("@1", "SET", there, "v")).startsWith("ERR unknown command");
  }

  private List<String> ask(String... lines) throws IOException {
    return client.askAll(List.of(lines));
  }

  private void send(String line) throws IOException {
    client.send((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
