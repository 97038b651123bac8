package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// DBSIZE, RANDOMKEY, KEYS and SCAN, which are tried on the event loop first.
final class BriefScanTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DBSIZE", "RANDOMKEY", "KEYS *", "KEYS k", "KEYS {k}*", "SCAN 0"})
  void theReplyWaitsForTheCommitOfADeletion(String command) {
    client.ask("SET", "k", "1");
    node.holdLog();
    node.connect().send("DEL", "k");
    assertThat(client.ask(command.split(" ", -1))).isEmpty();
    node.releaseLog();
    assertThat(client.take()).isNotEmpty().doesNotContain("k", ":1");
  }

  @Test
  void aWorkerReadsKeysOnDiskAndTheCommandCountsOnce() {
    node.disk().put(0, "k", "1");
    assertThat(client.ask("RANDOMKEY")).isEqualTo("$1\r\nk\r\n");
    assertThat(client.ask("KEYS", "k")).isEqualTo("*1\r\n$1\r\nk\r\n");
    assertThat(client.ask("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(client.ask("INFO", "commandstats"))
        .contains("randomkey:calls=1,", "keys:calls=1,", "dbsize:calls=1,");
  }

  @ParameterizedTest
  @CsvSource({
    "{a}*, 2",
    "x{a}*, 1",
    "*{a}*, 5",
    "{}*, 2",
    "{}{a}*, 1",
    "{?}1, 2",
    "{a*, 3",
    "{a\\}*, 2",
    "{a}1, 1",
    "st\\*r, 1",
    "none, 0"
  })
  void onlyALiteralHashTagConfinesAPatternToOneSlot(String pattern, int matches) {
    for (String key : "{a}1 {a}2 x{a} {b}1 {b}{a} {}{a} {}x {ab} st*r star".split(" ", -1)) {
      client.ask("SET", key, "1");
    }
    String keys = client.ask("KEYS", pattern);
    assertThat(keys).startsWith("*" + matches + "\r\n");
    assertThat(client.ask("SCAN", "0", "MATCH", pattern, "COUNT", "100"))
        .isEqualTo("*2\r\n$1\r\n0\r\n" + keys);
  }

  @Test
  void aScanForAHashTagVisitsNoOtherKeys() {
    List<String> words = new ArrayList<>(List.of("MSET", "{tag}1", "1"));
    for (int i = 0; i < 1_000; i++) {
      words.addAll(List.of("other" + i, "1"));
    }
    client.ask(words.toArray(String[]::new));
    assertThat(client.ask("SCAN", "0", "MATCH", "{tag}*"))
        .isEqualTo("*2\r\n$1\r\n0\r\n*1\r\n$6\r\n{tag}1\r\n");
    assertThat(client.ask("KEYS", "*")).startsWith("*1001\r\n");
  }
}
