package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// WATCH of missing keys and streams, whose versions cannot tell whether they have changed.
final class WatchTest {
  private static final String STREAM = "XADD k IDMP p 1 * f v;XGROUP CREATE k g 0";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aMissingKeyChangesIfItIsCreatedAndRemoved() {
    for (String change :
        List.of(
            "SET k v;DEL k",
            "RPUSH k v;LPOP k",
            "SET k v;FLUSHALL",
            "SET k v;RENAME k l",
            "MULTI;SET k v;DEL k;EXEC",
            "MULTI;SADD k v;FLUSHDB;EXEC",
            "SET k v;SWAPDB 0 1",
            "SET k v PX 1")) {
      assertThat(aborts("PING", change)).as(change).isTrue();
    }
  }

  @Test
  void aMissingKeyIgnoresOtherKeys() {
    for (String change :
        List.of("DEL {k}1", "DEL k", "FLUSHALL", "SELECT 1;SET k v;DEL k;SELECT 0")) {
      assertThat(aborts("MSET k v {k}1 v;DEL k", change)).as(change).isFalse();
    }
  }

  @Test
  void aStreamIgnoresItsGroupsAndDuplicates() {
    for (String change :
        List.of(
            "XADD k IDMP p 1 * f v",
            "XREADGROUP GROUP g c STREAMS k 0",
            "XREADGROUP GROUP g c STREAMS k >",
            "MULTI;XAUTOCLAIM k g c 0 0;EXEC",
            "XGROUP DESTROY k g")) {
      assertThat(aborts(STREAM, change)).as(change).isFalse();
    }
  }

  @Test
  void aStreamChangesWithItsEntriesOrExpiry() {
    for (String change :
        List.of(
            "XADD k * f v;XGROUP DESTROY k g",
            "XTRIM k MAXLEN 0",
            "EXPIRE k 100",
            "SET k v",
            "XADD l 1 f v;RENAME l k",
            "DEL k;XGROUP CREATE k g 0 MKSTREAM",
            "SWAPDB 0 1;SELECT 1;XADD k * f v;SELECT 0;SWAPDB 0 1")) {
      assertThat(aborts(STREAM, change)).as(change).isTrue();
    }
    assertThat(aborts("SET k v", "XADD l 1 f v;RENAME l k")).isTrue();
  }

  @Test
  void aRepeatedWatchTakesNoMemoryAndHidesNoChange() {
    client.ask("WATCH", "k");
    long bytes = client.session().transaction().heapBytes();
    other.ask("SET", "k", "v");
    client.ask("WATCH", "k", "k");
    assertThat(client.session().transaction().heapBytes()).isEqualTo(bytes);
    assertThat(ask(client, "MULTI;EXEC")).isEqualTo("*-1\r\n");
  }

  private boolean aborts(String setup, String change) {
    ask(other, "FLUSHALL;" + setup);
    client.ask("WATCH", "k");
    ask(other, change);
    node.pass(10);
    return ask(client, "MULTI;EXEC").equals("*-1\r\n");
  }

  private static String ask(NodeClient sender, String requests) {
    String reply = "";
    for (String request : requests.split(";", -1)) {
      reply = sender.ask(request.split(" ", -1));
      assertThat(reply).as(request).doesNotStartWith("-");
    }
    return reply;
  }
}
