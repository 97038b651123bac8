package io.trivet.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.ShardPort;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// CLUSTER SLOT-STATS and CLUSTERSCAN on the port of shard 1, which has the slots 0 to 5460. The
/// key `b` is in slot 3300 and `bar` in 5061. Sizes and errors are those of Valkey 9.1.
final class SlotCommandsTest {
  private final ShardPort port = new ShardPort(1);
  private final NodeClient client = port.node().connect();

  @BeforeEach
  void serveAll() {
    port.hear("n1", 4, 1);
    port.hear("n2", 5, 2);
    port.hear("n3", 6, 3);
    port.node().group().becomePrimary(4, "n1", "n2");
  }

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  void keysAreCountedInTheShardsOwnSlots() {
    ask("MSET bar 1 {bar}2 2");
    ask("SET b 1");
    assertThat(ask("CLUSTER SLOT-STATS SLOTSRANGE 5460 5470")).isEqualTo(":5460 key-count :0");
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 3"))
        .isEqualTo(":5061 key-count :2 :3300 key-count :1 :0 key-count :0");
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY key-count ASC LIMIT 2"))
        .isEqualTo(":0 key-count :0 :1 key-count :0");
  }

  @Test
  void bytesAreCountedOnlyWhileThatIsEnabled() {
    ask("SET b 0");
    ask("CONFIG SET cluster-slot-stats-enabled yes");
    ask("SET b 1");
    ask("GET b");
    ask("CLUSTERSCAN 0-{b}-0");
    String stats = "CLUSTER SLOT-STATS SLOTSRANGE 3300 3300";
    assertThat(ask(stats))
        .isEqualTo(":3300 key-count :1 cpu-usec :0 network-bytes-in :47 network-bytes-out :12");
    ask("CONFIG RESETSTAT");
    ask("MULTI");
    ask("GET b");
    ask("EXEC");
    assertThat(ask(stats)).endsWith("network-bytes-in :34 network-bytes-out :20");
    ask("CONFIG SET cluster-slot-stats-enabled cpu");
    assertThat(ask(stats)).isEqualTo(":3300 key-count :1 cpu-usec :0");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY cpu-usec")).contains("Unrecognized sort metric");
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY key-count LIMIT 0")).contains("Limit has to lie");
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY key-count LIMIT")).isEqualTo("-ERR syntax error");
    assertThat(ask("CLUSTER SLOT-STATS ORDERBY key-count ASC DESC")).contains("Multiple filters");
    assertThat(ask("CLUSTER SLOT-STATS SLOTSRANGE 2 1")).contains("Start slot number 2 is greater");
    assertThat(ask("CLUSTER SLOT-STATS SLOTSRANGE 2 16384")).contains("out of range slot");
    assertThat(ask("CLUSTER SLOT-STATS SLOTSRANGE 2")).contains("unknown subcommand or wrong");
    assertThat(ask("CLUSTERSCAN 0-{b}-x")).isEqualTo("-ERR Invalid cursor");
    assertThat(ask("CLUSTERSCAN 0-{b}-4294967296")).isEqualTo("-ERR Invalid cursor");
    assertThat(ask("CLUSTERSCAN 0-{b}-0 SLOT 1")).contains("Cursor slot mismatch");
    assertThat(ask("CLUSTERSCAN 0-{b}-0 TYPE foo")).isEqualTo("-ERR unknown type name 'foo'");
  }

  @Test
  void aScanGoesOnInTheNextShardUnlessItIsOfOneSlot() {
    ask("SET b 1");
    ask("RPUSH bar 1");
    String next = ClusterCursor.encode(ClusterCursor.startOf(5461), PlacementRules.NONE);
    assertThat(ask("CLUSTERSCAN 0-{b}-0")).isEqualTo(next + " b bar");
    assertThat(ask("CLUSTERSCAN 0-{b}-0 TYPE list")).isEqualTo(next + " bar");
    assertThat(ask("CLUSTERSCAN 0-{b}-0 MATCH ?")).isEqualTo(next + " b");
    assertThat(ask("CLUSTERSCAN 0-{b}-0 SLOT 3300")).isEqualTo("0 b");
    assertThat(ask("CLUSTERSCAN " + next)).startsWith("-MOVED 5461 ");
  }

  @Test
  void everyCursorHashesToItsSlot() {
    assertThat(IntStream.range(0, Slot.COUNT))
        .allMatch(slot -> {
          long cursor = ClusterCursor.startOf(slot) | 0xFFFF_FFFFL;
          Bytes text = Bytes.utf8(ClusterCursor.encode(cursor, PlacementRules.NONE));
          return Slot.of(text.array()) == slot && ClusterCursor.decode(text) == cursor;
        });
  }

  @Test
  void slotMigrationIsRefused() {
    assertThat(ask("CLUSTER GETSLOTMIGRATIONS")).isEmpty();
    for (String request :
        new String[] {
          "CLUSTER MIGRATESLOTS SLOTSRANGE 0 1 NODE x", "CLUSTER CANCELSLOTMIGRATIONS",
          "CLUSTER MIGRATION STATUS ALL", "CLUSTER SYNCSLOTS SNAPSHOT-EOF",
          "CLUSTER FLUSHSLOT 1", "TRIMSLOTS RANGES 1 0 1"
        }) {
      assertThat(ask(request)).as(request).contains(" is not served: ");
    }
  }

  /// The values of the reply, without the lengths of its arrays and strings.
  private String ask(String request) {
    String reply = client.ask(request.split(" "));
    return String.join(" ", reply.lines().filter(line -> !line.matches("[*$]\\d+")).toList());
  }
}
