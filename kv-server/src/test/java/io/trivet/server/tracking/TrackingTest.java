package io.trivet.server.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.view.ServingState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// No order of reads and writes leaves a client with a stale value.
final class TrackingTest {
  private static final String INVALIDATE_K = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient reader = node.connect();
  private final NodeClient writer = node.connect();

  @BeforeEach
  void track() {
    reader.ask("HELLO", "3");
    reader.ask("CLIENT", "TRACKING", "ON");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void anInvalidationWaitsForItsCommit() {
    reader.ask("GET", "k");
    node.holdLog();
    writer.send("SET", "k", "v");
    assertThat(reader.take()).isEmpty();
    node.releaseLog();
    assertThat(reader.take()).isEqualTo(INVALIDATE_K);
  }

  @Test
  void theKeysThatAPatternOfSortLeadsToAreTracked() {
    writer.ask("RPUSH", "list", "k");
    reader.ask("SORT_RO", "list", "BY", "nosort", "GET", "*");
    writer.ask("SET", "k", "v");
    assertThat(reader.take()).isEqualTo(INVALIDATE_K);
  }

  /// The prefixes of different clients may be prefixes of each other.
  @Test
  void aChangeFindsExactlyItsPrefixesAmongOthers() {
    Map<String, NodeClient> clients = new TreeMap<>();
    for (String prefix : List.of("", "a", "aa", "aab", "ab", "aba", "abb", "abba", "b", "bab")) {
      NodeClient client = node.connect();
      client.ask("HELLO", "3");
      client.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", prefix);
      clients.put(prefix, client);
    }
    for (String key : List.of("", "a", "aaa", "aac", "abb", "abbb", "abbab", "ac", "bb", "c")) {
      writer.ask("SET", key, "v");
      clients.forEach((prefix, client) ->
          assertThat(client.take().contains("invalidate"))
              .as("prefix '%s' of '%s'", prefix, key)
              .isEqualTo(key.startsWith(prefix)));
    }
  }

  @Test
  void anInvalidationDoesNotPassTheReplyOfAWorker() {
    writer.ask("RPUSH", "k", "1");
    assertThat(exec("LLEN k", "RPUSH k 2", "DBSIZE"))
        .isEqualTo("*3\r\n:1\r\n:2\r\n:1\r\n" + INVALIDATE_K);
  }

  @Test
  void whatIsReadBehindAnOwnChangeStaysTracked() {
    reader.ask("CLIENT", "TRACKING", "ON", "NOLOOP");
    assertThat(exec("SET k 1", "GET k")).doesNotContain("invalidate");
    writer.ask("DEL", "k");
    assertThat(reader.take()).isEqualTo(INVALIDATE_K);
  }

  @Test
  void whatAServedWaiterChangesIsNotThePushersOwn() {
    reader.ask("CLIENT", "TRACKING", "ON", "NOLOOP");
    reader.ask("LLEN", "k");
    writer.send("BLMOVE", "source", "k", "LEFT", "LEFT", "0");
    assertThat(reader.ask("RPUSH", "source", "x")).isEqualTo(":1\r\n" + INVALIDATE_K);
  }

  @Test
  void aClientThatWaitsForKeysIsTold() {
    reader.ask("GET", "k");
    reader.send("BLPOP", "list", "0");
    writer.ask("SET", "k", "v");
    assertThat(reader.take()).isEqualTo(INVALIDATE_K);
  }

  @Test
  void exchangedDatabasesInvalidateAllKeys() {
    writer.ask("SWAPDB", "0", "1");
    assertThat(reader.take()).isEqualTo(">2\r\n$10\r\ninvalidate\r\n_\r\n");
  }

  @Test
  void aFullTableInvalidatesWhatItForgets() {
    writer.ask("CONFIG", "SET", "tracking-table-max-keys", "1");
    assertThat(reader.ask("MGET", "a", "b")).startsWith("*2").containsOnlyOnce("invalidate");
    assertThat(writer.ask("INFO", "stats")).contains("tracking_total_keys:1\r\n");
  }

  @Test
  void whereAChangeCouldGoUntoldTrackingIsRefused() {
    node.group().serving(new ServingState.Standby(null, () -> 0));
    assertThat(writer.ask("CLIENT", "TRACKING", "ON")).contains("by a primary only");
  }

  private String exec(String... lines) {
    reader.ask("MULTI");
    for (String line : lines) {
      reader.ask(line.split(" ", -1));
    }
    return reader.ask("EXEC");
  }
}
