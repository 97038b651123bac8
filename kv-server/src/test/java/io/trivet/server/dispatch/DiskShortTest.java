package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A disk that is nearly full: new data is refused before anything happened; reads and removals go
/// on.
final class DiskShortTest {
  private static final String REFUSAL =
      "-MISCONF the disk has less free space than disk-reserve-size: writes are refused until there"
          + " is more\r\n";

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void writesAreRefusedAndReadsServed() {
    client.ask("SET", "k", "v");
    node.exhaustDisk();
    assertThat(client.ask("SET", "k", "new")).isEqualTo(REFUSAL);
    assertThat(client.ask("DEL", "k")).isEqualTo(REFUSAL);
    assertThat(client.ask("FLUSHALL")).isEqualTo(REFUSAL);
    assertThat(client.ask("BLPOP", "list", "0")).isEqualTo(REFUSAL);
    assertThat(client.ask("GET", "k")).isEqualTo("$1\r\nv\r\n");
    assertThat(client.ask("DBSIZE")).isEqualTo(":1\r\n");
    node.diskShort(false);
    assertThat(client.ask("SET", "k", "new")).isEqualTo("+OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL l",
        "UNLINK l",
        "GETDEL k",
        "EXPIRE k 0",
        "LPOP l",
        "BRPOP l 0",
        "BLMPOP 0 1 l LEFT",
        "LMOVE l m LEFT LEFT",
        "BRPOPLPUSH l m 0",
        "LREM l 0 a",
        "LTRIM l 1 0",
        "SPOP s",
        "HDEL h f",
        "BZPOPMIN z 0",
        "ZREMRANGEBYRANK z 0 1",
        "XREADGROUP GROUP g c STREAMS x >",
        "XACK x g 1-0",
        "XTRIM x MAXLEN 0",
        "FLUSHALL"
      })
  void removalsUseTheReserve(String command) {
    for (String fill :
        List.of(
            "SET k v",
            "RPUSH l a b",
            "SADD s a",
            "HSET h f v",
            "ZADD z 1 a",
            "XADD x 1 f v",
            "XGROUP CREATE x g 0")) {
      client.ask(fill.split(" "));
    }
    node.diskShort(true);

    assertThat(client.ask(command.split(" "))).isNotEmpty().doesNotStartWith("-");
    client.ask("MULTI");
    client.ask(command.split(" "));
    assertThat(client.ask("EXEC")).startsWith("*1\r\n").doesNotContain("MISCONF");
  }

  @Test
  void commandsThatCopyAValueAreRefused() {
    node.diskShort(true);
    for (String command : List.of("RENAME a b", "MOVE a 1", "COPY a b", "SUNIONSTORE a b")) {
      assertThat(client.ask(command.split(" "))).isEqualTo(REFUSAL);
    }
  }

  @Test
  void aScriptMayRecordWhatItPopsButIsRolledBackIfItAddsMuch() {
    String take = "redis.call('LPOP', 'l') return redis.call('HSET', 'taken', 'job', ARGV[1])";
    client.ask("RPUSH", "l", "a", "b", "c");
    node.diskShort(true);

    assertThat(client.ask("EVAL", "redis.call('SET', 'k', 1)", "0")).contains("MISCONF");
    assertThat(client.ask("EVAL", take, "0", "a")).isEqualTo(":1\r\n");
    assertThat(client.ask("EVAL", "#!lua\n" + take, "0", "b")).isEqualTo(":0\r\n");
    assertThat(client.ask("EVAL", take, "0", "c".repeat(70_000))).isEqualTo(REFUSAL);
    assertThat(client.ask("LLEN", "l")).isEqualTo(":1\r\n");
  }

  @Test
  void writesThatWereQueuedBeforeAreNotExecuted() {
    client.ask("MULTI");
    client.ask("SET", "k", "v");
    node.diskShort(true);
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT").endsWith(REFUSAL.substring(1));
    assertThat(client.ask("GET", "k")).isEqualTo("$-1\r\n");
  }

  @Test
  void thoseWhoWaitForTheLogAreAnswered() {
    NodeClient reader = node.connect();
    node.holdLog();
    NodeClient filler = node.connect();
    String value = "v".repeat(50_000);
    while (!filler.isParked()) {
      filler.send("SET", "k", value);
    }
    client.send("SET", "other", value);
    reader.send("ECHO", value);
    node.pass(1_000);
    assertThat(client.take() + reader.take()).isEmpty();
    node.diskShort(true);
    node.pass(1_000);
    assertThat(client.take()).isEqualTo(REFUSAL);
    assertThat(reader.take()).endsWith(value + "\r\n");
    node.releaseLog();
  }

  @Test
  void aTransactionThatWritesIsAborted() {
    node.diskShort(true);
    client.ask("MULTI");
    assertThat(client.ask("SET", "k", "v")).isEqualTo(REFUSAL);
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
    client.ask("MULTI");
    client.ask("GET", "k");
    assertThat(client.ask("EXEC")).isEqualTo("*1\r\n$-1\r\n");
  }

  @Test
  void aProducerThatStartsWithARemovalLeavesHalfOfTheReserveToConsumers() {
    String produce = "redis.call('DEL', 'marker') return redis.call('RPUSH', 'l', 'job')";
    client.ask("RPUSH", "l", "a", "b");
    client.ask("SET", "marker", "1");
    node.useHalfOfReserve();

    assertThat(client.ask("EVAL", produce, "0")).isEqualTo(REFUSAL);
    assertThat(client.ask("EXISTS", "marker")).isEqualTo(":1\r\n");
    assertThat(client.ask("LPOP", "l")).isEqualTo("$1\r\na\r\n");
    assertThat(client.ask("EVAL", "return redis.call('LPOP', 'l')", "0")).isEqualTo("$1\r\nb\r\n");
  }
}
