package io.trivet.server.dispatch;

import static io.trivet.server.node.NodeFixture.PAGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.Entrance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A memory from which nothing can leave: what would need more is refused, the rest goes on.
final class MemoryFullTest {
  private static final String REFUSAL =
      "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

  private static final long LARGE_BYTES = 1 << 19;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void whatBringsMoreIsRefused() {
    client.ask("SET", "k", "v");
    node.memoryFull(true);
    assertThat(client.ask("SET", "k", "new")).isEqualTo(REFUSAL);
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
    assertThat(client.ask("DEL", "k")).isEqualTo(":1\r\n");
    node.memoryFull(false);
    assertThat(client.ask("SET", "k", "new")).isEqualTo("+OK\r\n");
  }

  /// Memory is beyond its limit, and no room comes.
  @ParameterizedTest
  @CsvSource({
    "RENAME k new, 1",
    "MOVE k 1, 1",
    "EXPIRE k 100, 1",
    "APPEND k x, 1",
    "MULTI;GET k;PERSIST k;EXEC, 1",
    "MULTI;GET k;DEL k;EXEC, 0",
    "GET k, 0",
    "UNLINK k, 0"
  })
  void writeWaitsOnceBeforeItLoadsAValue(String requests, int waits) {
    node.disk().put(0, "k", "v");
    List<Integer> loadsAtWait = new ArrayList<>();
    node.memoryRoomOnDemand(-1, _ -> loadsAtWait.add(node.disk().loads()));
    node.keyspace().spareHeapBytes(LARGE_BYTES);
    node.memoryRoom(-1);
    for (String request : requests.split(";", -1)) {
      assertThat(client.ask(request.split(" ", -1))).isNotEmpty().doesNotStartWith("-");
    }
    assertThat(loadsAtWait).hasSize(waits).allMatch(loads -> loads == 0);
    assertThat(node.disk().loads()).isPositive();
  }

  /// The wait would not count against a timeout.
  @ParameterizedTest
  @CsvSource({"LPOP list, 1", "BLPOP list 1, 0"})
  void onlyAPopThatCannotBlockWaitsBeforeItLoadsAPage(String request, int waits) {
    node.limits(PAGED);
    IntStream.range(0, 100).forEach(i -> client.ask("RPUSH", "list", "element" + i));
    node.evictPages("list");
    List<Long> awaited = new ArrayList<>();
    node.memoryRoomOnDemand(-1, awaited::add);
    node.keyspace().spareHeapBytes(LARGE_BYTES);
    node.memoryRoom(-1);

    assertThat(client.ask(request.split(" ", -1))).endsWith("\r\nelement0\r\n");
    assertThat(awaited).hasSize(waits);
    assertThat(node.disk().loads()).isPositive();
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aWorkerStopsWaitingBeforeItsLoadAtAChangeOfRole() {
    node.disk().put(0, "k", "v");
    List<String> waiters = new ArrayList<>();
    node.memoryRoomOnDemand(
        -1,
        _ -> {
          waiters.add(Thread.currentThread().getName());
          var _ = node.services().workers().finishSubmitted();
        });
    node.keyspace().spareHeapBytes(LARGE_BYTES);
    node.memoryRoom(-1);
    node.holdMemoryWaits();
    client.ask("MULTI");
    client.ask("KEYS", "none");
    client.ask("PERSIST", "k");

    assertThat(client.ask("EXEC")).isEqualTo("*2\r\n*0\r\n:0\r\n");
    assertThat(waiters).containsExactly("worker-0");
  }

  @Test
  void removalFromAFullDiskDoesNotWaitForMemory() {
    node.disk().put(0, "k", "v");
    List<Long> waits = new ArrayList<>();
    node.memoryRoomOnDemand(-1, waits::add);
    node.keyspace().spareHeapBytes(LARGE_BYTES);
    node.memoryRoom(-1);
    node.diskShort(true);
    assertThat(client.ask("GETDEL", "k")).isEqualTo("$1\r\nv\r\n");
    assertThat(waits).isEmpty();
  }

  /// A short request can bring half a gigabyte.
  @Test
  void whatBringsMuchMoreThanItsRequestIsRefused() {
    client.ask("SETBIT", "large", "" + 8 * LARGE_BYTES, "1");
    String[] members = new String[10_000];
    Arrays.setAll(members, i -> i == 0 ? "SADD" : i == 1 ? "set" : "member:" + i);
    client.ask(members);
    node.memoryRoom(LARGE_BYTES / 10);
    for (String[] request :
        new String[][] {
          {"SETBIT", "new", "4294967295", "1"},
          {"SETRANGE", "new", "536870000", "x"},
          {"BITFIELD", "new", "SET", "u8", "4000000000", "1"},
          {"BITOP", "NOT", "new", "large"},
          {"COPY", "large", "new"},
          {"COPY", "set", "new"},
          {"SUNIONSTORE", "new", "set"},
          {"ZUNIONSTORE", "new", "1", "set"},
          {"SORT", "set", "ALPHA", "STORE", "new"}
        }) {
      assertThat(client.ask(request)).as(String.join(" ", request)).isEqualTo(REFUSAL);
    }
    assertThat(client.ask("EXISTS", "new")).isEqualTo(":0\r\n");
    assertThat(client.ask("SETBIT", "large", "1", "1")).isEqualTo(":0\r\n");
    assertThat(client.ask("RENAME", "large", "new")).isEqualTo("+OK\r\n");
  }

  @Test
  void bitopDoesNotWaitForTheMemoryOfItsOwnSources() {
    client.ask("SETRANGE", "a", "199999", "x");
    client.ask("SETRANGE", "b", "199999", "y");
    node.memoryRoom(10_000);
    node.keyspace().excessBytes(() -> 300_000);
    assertThat(client.ask("BITOP", "OR", "new", "a", "a")).isEqualTo(REFUSAL);
    assertThat(client.ask("BITOP", "OR", "new", "a", "b")).isEqualTo(":200000\r\n");
  }

  /// What stands behind the command counts on it: here the only copy would be deleted.
  @Test
  void aTransactionIsRefusedAsAWhole() {
    NodeClient listener = node.connect();
    listener.ask("SUBSCRIBE", "news");
    client.ask("SETBIT", "large", "" + 8 * LARGE_BYTES, "1");
    client.ask("SET", "k", "v");
    node.memoryRoom(LARGE_BYTES / 10);
    for (String first : new String[] {"PING", "UNWATCH", "DBSIZE", "FLUSHDB"}) {
      client.ask("MULTI");
      client.ask("SELECT", "1");
      client.ask(first);
      client.ask("SELECT", "0");
      client.ask("SET", "k", "new");
      client.ask("PUBLISH", "news", "moved");
      client.ask("COPY", "large", "new");
      client.ask("DEL", "large");
      assertThat(client.ask("EXEC"))
          .isEqualTo("-EXECABORT Transaction discarded because of: " + REFUSAL.substring(1));
      assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
      assertThat(client.ask("EXISTS", "large", "new")).isEqualTo(":1\r\n");
    }
    assertThat(listener.ask("PING")).isEqualTo("*2\r\n$4\r\npong\r\n$0\r\n\r\n");
  }

  /// It learns only as it goes what it needs, and each attempt costs as much as the whole.
  @Test
  void whatHoldsMuchOfTheHeapWaitsOnlyAFewTimes() {
    String[] request = new String[500];
    Arrays.setAll(request, i -> i == 0 ? "EXISTS" : "key:" + i);
    List<Long> waits = new ArrayList<>();
    node.memoryRoomOnDemand(80_000, waits::add);
    assertThat(client.ask(request)).isEqualTo(REFUSAL);
    assertThat(waits).hasSizeLessThan(5);

    waits.clear();
    node.memoryRoomOnDemand(LARGE_BYTES, waits::add);
    assertThat(client.ask(request)).isEqualTo(":0\r\n");
    assertThat(waits).hasSizeLessThan(5);
  }

  /// DBSIZE takes a transaction or a script to a worker.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "COPY large new",
        "MULTI;COPY large new;EXEC",
        "MULTI;DBSIZE;COPY large new;EXEC",
        "MULTI;PING;ECHO a;TIME;INFO server;CONFIG GET port;COPY large new;EXEC",
        "MULTI;CLIENT ID;CLIENT INFO;CLIENT LIST;DBSIZE;COPY large new;EXEC",
        "MULTI;CLIENT SETINFO lib-name a;EVAL redis.call('COPY','large','new') 0;EXEC",
        "MULTI;COPY large new;CLIENT NO-EVICT ON;EXEC",
        "EVAL redis.call('COPY','large','new') 0",
        "EVAL redis.call('DBSIZE')redis.call('COPY','large','new') 0",
        "SORT list ALPHA STORE new"
      })
  void everyContextWaitsForEviction(String requests) {
    client.ask("SETBIT", "large", "" + 8 * LARGE_BYTES / 2, "1");
    client.ask("RPUSH", "list", "x".repeat(100_000), "y".repeat(100_000));
    node.memoryRoomOnDemand(8 * LARGE_BYTES, _ -> {});
    for (String request : requests.split(";", -1)) {
      assertThat(client.ask(request.split(" "))).doesNotContain("OOM");
    }
    assertThat(client.ask("EXISTS", "new")).isEqualTo(":1\r\n");
  }

  @Test
  void aForwardedExecNamesTheErrorThatItsClientHasNotSeen() {
    NodeClient peer = node.connect(Entrance.PEER);
    peer.ask("MULTI");
    node.memoryFull(true);
    assertThat(peer.ask("SET", "k", "v")).isEqualTo(REFUSAL);
    node.memoryFull(false);
    assertThat(peer.ask("EXEC"))
        .isEqualTo("-EXECABORT Transaction discarded because of: " + REFUSAL.substring(1));
  }

  /// As since Redis 7.4.
  @Test
  void onlyWhatNeedsNoMemoryIsQueued() {
    node.memoryFull(true);
    assertThat(client.ask("MULTI")).isEqualTo("+OK\r\n");
    assertThat(client.ask("GET", "k")).isEqualTo("+QUEUED\r\n");
    assertThat(client.ask("EXEC")).isEqualTo("*1\r\n$-1\r\n");
    client.ask("MULTI");
    assertThat(client.ask("SET", "k", "v")).isEqualTo(REFUSAL);
    assertThat(client.ask("EXEC"))
        .isEqualTo("-EXECABORT Transaction discarded because of previous errors.\r\n");
  }

  @Test
  void whatWasQueuedBeforeIsRefused() {
    client.ask("MULTI");
    client.ask("SET", "k", "v");
    node.memoryFull(true);
    assertThat(client.ask("EXEC"))
        .isEqualTo("-EXECABORT Transaction discarded because of: " + REFUSAL.substring(1));
  }

  @Test
  void aTransactionThatWaitsRenamesItsClientOnce() {
    node.memoryRoomOnDemand(8 * LARGE_BYTES, _ -> {});
    client.ask("MULTI");
    client.ask("CLIENT", "GETNAME");
    client.ask("CLIENT", "SETNAME", "new");
    client.ask("SETRANGE", "k", "199999", "x");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n$-1\r\n+OK\r\n:200000\r\n");
    assertThat(client.ask("CLIENT", "GETNAME")).isEqualTo("$3\r\nnew\r\n");
  }
}
