package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.lua.Interpreter;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A script that a client of the node's own port has sent once stays known, whoever runs it next:
/// ioredis sends the text once for each connection, and no client repeats a part of a transaction.
@Timeout(60)
final class KnownScriptsTest {
  private static final String TEXT = "return redis.call('incr', KEYS[1])";
  private static final String SHA = Interpreter.sha1Hex(Bytes.utf8(TEXT));

  private LiveMembers members;
  private RedisTalk client;
  private String here;
  private String there;
  private String far;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
    here = members.key(1, 1);
    there = members.key(2, 1);
    far = members.key(3, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void whatOneShardHasEvaluatedRunsOnAllUntilItIsFlushed() throws IOException {
    assertThat(client.askAll(List.of(eval(there), call(far), "INCR " + far, call(here))))
        .containsExactly("1", "1", "2", "1");
    assertThat(client.ask("SCRIPT", "FLUSH")).isEqualTo("OK");
    assertThat(client.askAll(List.of(call(here), call(there), call(far))))
        .allMatch(reply -> reply.startsWith("NOSCRIPT"));
    assertThat(client.askAll(List.of(eval(here), "MULTI", call(far), "EXEC")).getLast())
        .isEqualTo("[3]");
    assertThat(client.askAll(List.of("WATCH " + there, "MULTI", call(there), "EXEC")).getLast())
        .isEqualTo("[2]");
  }

  @Test
  void theNextPrimaryKnowsItWithItsFirstLine() throws IOException {
    String text = "#!lua flags=no-writes\nreturn 7";
    String sha = Interpreter.sha1Hex(Bytes.utf8(text));
    client.ask("EVAL", text, "1", there);
    client.ask("EVALSHA", sha, "1", there);

    members.move(2, 3);
    members.move(1, 2);

    assertThat(client.ask("EVALSHA", sha, "1", there)).isEqualTo("7");
    assertThat(client.ask("SCRIPT", "EXISTS", sha, SHA)).isEqualTo("[1, 0]");
    assertThat(client.ask("SCRIPT", "FLUSH")).isEqualTo("OK"); // this member serves no shard now
    assertThat(client.ask("EVALSHA", sha, "1", far)).startsWith("NOSCRIPT");
  }

  @Test
  void aFlushThatIsRefusedForgetsNothing() throws IOException {
    assertThat(client.askAll(List.of(eval(here)))).containsExactly("1");
    assertThat(client.ask("SCRIPT", "FLUSH", "x")).startsWith("ERR");
    assertThat(client.ask("SCRIPT", "FLUSH", "SYNC", "SYNC")).startsWith("ERR");
    assertThat(client.askAll(List.of(call(here), call(far)))).containsExactly("2", "1");
  }

  @Test
  void aTransactionLoadsForAllShards() throws IOException {
    String load = "SCRIPT LOAD \"" + TEXT + "\"";
    List<String> transaction = List.of("MULTI", load, call(there), "SCRIPT EXISTS " + SHA, "EXEC");
    assertThat(client.askAll(transaction).getLast()).isEqualTo("[" + SHA + ", 1, [1]]");
    assertThat(client.askAll(List.of(call(here), call(far)))).containsExactly("1", "1");
    assertThat(client.askAll(List.of("MULTI", "SCRIPT FLUSH", "EXEC")).getLast())
        .startsWith("CROSSSLOT");
  }

  /// That the shard has forgotten it shows that the text does not come with each call.
  @Test
  void theTextPassesOnceAndAgainWhenAClientHasSentItAgain() throws IOException {
    client.askAll(List.of(eval(here), call(far)));
    members.member(3, 3).node().connect().ask("SCRIPT", "FLUSH");

    assertThat(client.ask("EVALSHA", SHA, "1", far)).startsWith("NOSCRIPT");
    assertThat(client.askAll(List.of(eval(here), call(far)))).containsExactly("2", "2");
  }

  @Test
  void whatDoesNotCompileIsRefusedByItsShard() throws IOException {
    assertThat(client.askAll(List.of("MULTI", "EVAL ( 1 " + there, "INCR " + there, "EXEC")))
        .last()
        .asString()
        .startsWith("[ERR Error compiling")
        .endsWith(", 1]");
  }

  private static String eval(String key) {
    return "EVAL \"" + TEXT + "\" 1 " + key;
  }

  private static String call(String key) {
    return "EVALSHA " + SHA + " 1 " + key;
  }
}
