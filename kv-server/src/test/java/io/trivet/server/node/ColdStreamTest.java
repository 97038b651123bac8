package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.member.HostedMember;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands on streams whose blocks are on disk.
@Timeout(120)
@Tag("servers")
final class ColdStreamTest {
  private static final String VALUE = "v".repeat(15_000);

  /// Each works on a stream of its own, `@`, of the entries 1 to 40, three in a block.
  private static final List<String> CASES =
      List.of(
          "XRANGE @ 20 + COUNT 2; XREVRANGE @ 39 - COUNT 2",
          "XREAD COUNT 2 STREAMS @ 21",
          "XINFO STREAM @",
          "XADD @ MAXLEN 21 41 f v",
          "XADD @ MINID 20 41 f v",
          "XADD @ MAXLEN ~ 5 41 f v",
          "XTRIM @ MAXLEN 20",
          "XDEL @ 1 20 40; XADD @ 41 f v",
          "XREADGROUP GROUP g c COUNT 3 STREAMS @ >",
          "XREADGROUP GROUP g c STREAMS @ 0",
          "XCLAIM @ g d 0 17 35 FORCE",
          "XAUTOCLAIM @ g d 0 0 JUSTID",
          "XDELEX @ DELREF IDS 3 1 17 40; XPENDING @ g",
          "XACKDEL @ g IDS 2 16 19",
          "XADD @ ACKED MAXLEN 0 41 f v",
          "XACK @ g 18; XTRIM @ ACKED MAXLEN 0",
          "XTRIM @ DELREF MINID 30; XPENDING @ g",
          "XNACK @ g FAIL IDS 2 17 35 FORCE; XREAD STREAMS @ +",
          "EVAL return(#redis.call('XREADGROUP','GROUP','g','d','COUNT',5,'CLAIM',0,'STREAMS',"
              + "KEYS[1],'>')[1][2]) 1 @; XPENDING @ g",
          "MULTI; INCR @n; XTRIM @ MAXLEN 20; XRANGE @ 38 38; EXEC",
          "MULTI; INCR @n; PING; XTRIM @ MAXLEN 20; XRANGE @ 38 38; EXEC",
          "MULTI; RENAME @ @b; PING; XRANGE @b 20 20; RENAME @b @; EXEC",
          "MULTI; INCR @n; PING; COPY @ @b; EXEC",
          "EVAL redis.call('INCR',KEYS[2])return(redis.call('XRANGE',KEYS[1],20,20)) 2 @ @n",
          "RENAME @ @b; RENAME @b @",
          "COPY @ @b; XRANGE @b - +",
          "DEBUG DIGEST-VALUE @",
          "DUMP @");

  @TempDir private Path folder;

  @Test
  void answerAndChangeWhatTheyDoInMemory() throws IOException {
    try (RunningServer node =
        RunningServer.start(folder, "stream-node-max-bytes 50000", "enable-debug-command yes")) {
      List<List<String>> expected = new ArrayList<>();
      String jobs;
      try (RedisTalk client = node.talk()) {
        fill(client);
        for (int i = 0; i < CASES.size(); i++) {
          client.ask("COPY", "model", "s" + i);
          expected.add(run(client, i));
          client.ask("DEL", "s" + i + "n", "s" + i + "b");
          client.ask("COPY", "model", "s" + i, "REPLACE");
        }
        produceAndRelease(client, "checkpointed");
        assertThat(client.ask("SAVE")).isEqualTo("OK");
        produceAndRelease(client, "logged");
        jobs = client.ask("XINFO", "STREAM", "jobs", "FULL");
      }
      ((HostedMember) node.server().serving()).restart();
      try (RedisTalk client = node.talk()) {
        assertThat(Long.parseLong(client.ask("MEMORY", "USAGE", "model")))
            .isLessThan(10L * VALUE.length());
        assertThat(client.ask("XINFO", "STREAM", "jobs", "FULL")).isEqualTo(jobs);
        assertThat(jobs).contains(produce(client, "checkpointed"), produce(client, "logged"));
        for (int i = 0; i < CASES.size(); i++) {
          assertThat(run(client, i).equals(expected.get(i))).as(CASES.get(i)).isTrue();
        }
      }
    }
  }

  @Test
  void aRangeMayExceedMaxmemory() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "maxmemory 2mb");
        RedisTalk client = node.talk()) {
      for (int id = 1; id <= 400; id++) {
        client.ask("XADD", "s", "" + id, "f", VALUE);
      }

      assertThat(client.ask("XREVRANGE", "s", "+", "-").length())
          .isGreaterThan(400 * VALUE.length());
      assertThat(client.ask("SET", "other", "1")).isEqualTo("OK");
    }
  }

  private static void produceAndRelease(RedisTalk client, String name) throws IOException {
    String id = produce(client, name);
    client.ask("XGROUP", "CREATE", "jobs", name, "0");
    assertThat(client.ask("XNACK", "jobs", name, "FATAL", "IDS", "1", id, "FORCE")).isEqualTo("1");
  }

  private static String produce(RedisTalk client, String idempotentId) throws IOException {
    return client.ask("XADD", "jobs", "IDMP", "p", idempotentId, "*", "f", "v");
  }

  private static void fill(RedisTalk client) throws IOException {
    for (int id = 1; id <= 40; id++) {
      client.ask("XADD", "model", "" + id, "f", id + VALUE);
    }
    client.ask("XGROUP", "CREATE", "model", "g", "15");
    client.ask("XREADGROUP", "GROUP", "g", "c", "COUNT", "4", "STREAMS", "model", ">");
  }

  /// The replies, and all entries afterwards.
  private static List<String> run(RedisTalk client, int index) throws IOException {
    List<String> replies = new ArrayList<>();
    for (String command : (CASES.get(index) + "; XRANGE @ - +").split("; ", -1)) {
      String reply = client.ask(command.replace("@", "s" + index).split(" ", -1));
      assertThat(reply.contains("ERR ")).as(command).isFalse();
      replies.add(reply);
    }
    return replies;
  }
}
