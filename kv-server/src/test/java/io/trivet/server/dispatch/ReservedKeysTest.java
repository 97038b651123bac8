package io.trivet.server.dispatch;

import static io.trivet.storage.reservation.LockMode.EXCLUSIVE;
import static io.trivet.storage.reservation.LockMode.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.execute.NativeCommands;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestLimits;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.value.Bytes;
import java.lang.foreign.Arena;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A request that meets a reservation has no effect, holds nothing, and runs in its turn (ADR
/// 0088).
final class ReservedKeysTest {
  private static final String OK = "+OK\r\n";
  private static final String NIL = "$-1\r\n";
  private static final String INCR_BOTH =
      "redis.call('INCR', 'free') return redis.pcall('INCR', 'k')";

  private final NodeFixture node = new NodeFixture(NativeCommands.bind(AllCommands.declared()));
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  @AfterEach
  void nothingIsLeft() {
    try (node) {
      assertThat(node.reservations().tryReserve(Claims.ofShard(EXCLUSIVE))).isNotNull();
    }
  }

  @Test
  void anExclusiveReservationHoldsReadsOfItsKeyInItsDatabaseOnly() {
    Reservation reservation = reserve("k", EXCLUSIVE);
    assertThat(client.ask("GET", "k")).isEmpty();
    assertThat(other.ask("SET", "{k}same slot", "1")).isEqualTo(OK);
    other.ask("SELECT", "1");
    assertThat(other.ask("SET", "k", "1")).isEqualTo(OK);
    reservation.release();
    assertThat(client.take()).isEqualTo(NIL);
  }

  @Test
  void aSharedReservationLetsReadsPassAndHoldsAWholeWrite() {
    Reservation reservation = reserve("k", SHARED);
    assertThat(client.ask("MSET", "free", "1", "k", "1")).isEmpty();
    assertThat(other.ask("MGET", "free", "k")).isEqualTo("*2\r\n" + NIL + NIL);
    assertThat(other.ask("EVAL_RO", "return redis.call('GET', 'k')", "0")).isEqualTo(NIL);
    assertThat(exec(other, "GET k")).isEqualTo("*1\r\n" + NIL);
    assertThat(other.ask("DBSIZE")).isEqualTo(":0\r\n");
    reservation.release();
    assertThat(client.take()).isEqualTo(OK);
  }

  @Test
  void aFunctionAcrossShardsHoldsChangesOfTheLibrariesButNoOtherCall() {
    String code =
        "#!lua name=l\nredis.register_function('f', function(k) return redis.call('INCR', k[1]) end)";
    client.ask("FUNCTION", "LOAD", code);
    Reservation running = node.reservations().restore(Claims.of(DraftPart.LIBRARIES, SHARED));

    assertThat(client.ask("FCALL", "f", "1", "k")).isEqualTo(":1\r\n");
    assertThat(exec(other, "FCALL f 1 k", "FUNCTION DELETE l")).isEmpty();
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\n1\r\n");

    running.release();
    assertThat(other.take()).isEqualTo("*2\r\n:2\r\n" + OK);
  }

  @Test
  void nativeGetAndSetWaitToo() {
    try (Arena arena = Arena.ofConfined()) {
      Reservation shared = reserve("k", SHARED);
      sendNative(client, arena, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\n5\r\n");
      sendNative(other, arena, "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
      assertThat(client.take() + other.take()).isEqualTo(NIL);
      assertThat(shared.tryExtend(claim("k", EXCLUSIVE))).isTrue();
      sendNative(other, arena, "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
      assertThat(other.take()).isEmpty();
      shared.release();
      assertThat(client.take() + other.take()).isEqualTo(OK + "$1\r\n5\r\n");
    }
  }

  @Test
  void aReadDoesNotExpireAKeyThatIsReserved() {
    client.ask("SET", "k", "1", "PX", "10");
    Reservation reservation = reserve("k", SHARED);
    node.pass(20);
    assertThat(client.ask("GET", "k")).isEmpty();
    assertThat(other.ask("DBSIZE")).isEqualTo(":1\r\n");
    reservation.release();
    assertThat(client.take()).isEqualTo(NIL);
  }

  @Test
  void aLaterReservationDoesNotOvertakeAWaitingRequest() {
    Reservation first = reserve("k", EXCLUSIVE);
    client.send("INCR", "k");
    Reservation later = node.reservations().reserve(claim("k", EXCLUSIVE), _ -> {});
    other.send("INCR", "k");
    first.release();
    assertThat(client.take() + other.take()).isEqualTo(":1\r\n");
    assertThat(later.holds(claim("k", EXCLUSIVE))).isTrue();
    later.release();
    assertThat(other.take()).isEqualTo(":2\r\n");
  }

  @Test
  void aRequestQueuesForAllTheKeysThatItHasMet() {
    Reservation first = reserve("a", EXCLUSIVE);
    Reservation second = reserve("b", EXCLUSIVE);
    client.send("MSET", "a", "1", "b", "1");
    first.release();
    assertThat(client.take()).isEmpty();
    assertThat(node.reservations().tryReserve(claim("a", SHARED))).isNull();
    second.release();
    assertThat(client.take()).isEqualTo(OK);
  }

  @Test
  void aClientThatLeavesOrWaitsForSomethingElseKeepsNobodyOut() {
    Reservation reservation = reserve("k", EXCLUSIVE);
    NodeClient leaving = node.connect();
    leaving.send("SET", "k", "1");
    client.send("SET", "k", "2");
    leaving.disconnect();
    assertThat(node.reservations().waitingCount()).isEqualTo(1);
    other.ask("CLIENT", "PAUSE", "100", "WRITE");
    reservation.release();
    assertThat(client.take()).isEmpty();
    reserve("k", EXCLUSIVE).release();
    node.pass(200);
    assertThat(client.take()).isEqualTo(OK);
  }

  @Test
  void aScriptIsRolledBackThoughItUsesPcall() {
    for (String delay : List.of("", "for i = 1, 6000 do redis.call('PING') end ")) {
      Reservation reservation = reserve("k", SHARED);
      assertThat(client.ask("EVAL", delay + INCR_BOTH, "0")).isEmpty();
      assertThat(other.ask("GET", "free")).isEqualTo(NIL);
      assertThat(other.ask("EVAL", delay + "return 7", "0")).isEqualTo(":7\r\n");
      reservation.release();
      assertThat(client.take()).isEqualTo(":1\r\n");
      assertThat(other.ask("GETDEL", "free")).isEqualTo("$1\r\n1\r\n");
      other.ask("DEL", "k");
    }
  }

  @Test
  void commandsOverTheWholeKeyspaceWait() {
    for (String command : List.of("FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "DBSIZE", "KEYS *")) {
      client.ask("SET", "free", "1");
      Reservation reservation = reserve("k", command.startsWith("FLUSH") ? SHARED : EXCLUSIVE);
      assertThat(client.ask(command.split(" "))).as(command).isEmpty();
      assertThat(other.ask("EXISTS", "free")).as(command).isEqualTo(":1\r\n");
      reservation.release();
      node.settle();
      assertThat(client.take()).as(command).isNotEmpty().doesNotStartWith("-");
    }
  }

  @Test
  void aReservationOfTheShardHoldsEveryKeyButNoDigest() {
    try (NodeFixture debugged =
        new NodeFixture(AllCommands.declared(), "--enable-debug-command", "yes")) {
      NodeClient asker = debugged.connect();
      asker.ask("SET", "k", "1");
      String digest = asker.ask("DEBUG", "DIGEST");
      Reservation reservation = debugged.reservations().tryReserve(Claims.ofShard(EXCLUSIVE));
      assertThat(asker.ask("DEBUG", "DIGEST")).startsWith("+").isEqualTo(digest);
      assertThat(asker.ask("GET", "any")).isEmpty();
      reservation.release();
      assertThat(asker.take()).isEqualTo(NIL);
    }
  }

  @Test
  void anExecRunsOnceOnTheLoopAndOnAWorker() {
    for (String last : List.of("INCR k", "FLUSHDB", "EVAL return(redis.call('INCR','k')) 0")) {
      for (String first : List.of("EXISTS free", "CLIENT SETNAME changed", "CLIENT NO-EVICT ON")) {
        client.ask("CLIENT", "SETNAME", "before");
        client.ask("CLIENT", "NO-EVICT", "OFF");
        Reservation reservation = reserve("k", SHARED);
        assertThat(exec(client, first, "INCR free", last)).as(last).isEmpty();
        assertThat(other.ask("GET", "free")).as(last).isEqualTo(NIL);
        assertThat(other.ask("CLIENT", "LIST"))
            .as(last)
            .doesNotContain("changed", "flags=e", "flags=xe");
        reservation.release();
        node.settle();
        assertThat(client.take()).as(last).matches("\\*3\r\n(:0|\\+OK)\r\n:1\r\n(:1|\\+OK)\r\n");
        other.ask("DEL", "free", "k");
      }
    }
  }

  @Test
  void aBlockedClientIsNotServedIntoAReservedKey() {
    client.send("BLMOVE", "source", "k", "LEFT", "LEFT", "0");
    Reservation reservation = reserve("k", SHARED);
    assertThat(other.ask("RPUSH", "source", "job")).isEqualTo(":1\r\n");
    assertThat(client.take()).isEmpty();
    assertThat(other.ask("LLEN", "source") + other.ask("LLEN", "k")).isEqualTo(":1\r\n:0\r\n");
    reservation.release();
    assertThat(client.take()).isEqualTo("$3\r\njob\r\n");
  }

  /// The holder may have extended the key's expiry in time, and then the key has never been absent.
  @Test
  void aScanPassesALongReservationUnlessItsKeyIsDue() {
    for (String scan : List.of("KEYS *", "SCAN 0", "RANDOMKEY")) {
      client.ask("SET", "k", "1", "PX", "100");
      Reservation reservation = reserve("k", EXCLUSIVE);
      reservation.allowScans(true);
      assertThat(client.ask(scan.split(" "))).contains("k");
      node.clock().advanceMs(100);
      assertThat(client.ask(scan.split(" "))).as(scan).isEmpty();
      reservation.release();
      node.settle();
      assertThat(client.take()).isNotEmpty().doesNotContain("k");
    }
  }

  private Reservation reserve(String key, LockMode mode) {
    Reservation reservation = node.reservations().tryReserve(claim(key, mode));
    assertThat(reservation).isNotNull();
    return reservation;
  }

  private static Claims claim(String key, LockMode mode) {
    return Claims.of(new DatabaseKey(0, Bytes.utf8(key)), mode);
  }

  private static String exec(NodeClient client, String... commands) {
    client.ask("MULTI");
    for (String command : commands) {
      assertThat(client.ask(command.split(" "))).isEqualTo("+QUEUED\r\n");
    }
    return client.ask("EXEC");
  }

  private static void sendNative(NodeClient client, Arena arena, String request) {
    RequestDecoder decoder = new RequestDecoder(RequestLimits.DEFAULT);
    var _ = decoder.decode(arena.allocateFrom(request).address(), request.length());
    client.send(decoder.request());
  }
}
