package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands on lists whose pages are on disk.
@Timeout(120)
@Tag("servers")
final class ColdListTest {
  private static final String VALUE = "v".repeat(2_500);

  /// Each has a leaf of its own.
  private static final int ELEMENTS = 360;

  /// Each works on a list of its own, `@`; `$` is the common end of the elements.
  private static final List<String> CASES =
      List.of(
          "LRANGE @ -5 -2; LRANGE @ 300 299",
          "LINDEX @ -7; LINDEX @ 999",
          "LPOS @ 350$",
          "LPOS @ 357$ RANK -1 MAXLEN 3",
          "RPUSH @ a b; RPOP @ 5",
          "RPOP @; BRPOP @ 0",
          "LMPOP 1 @ RIGHT COUNT 150",
          "LMOVE @ @b RIGHT LEFT; LMOVE @b @ LEFT RIGHT",
          "LMOVE @ @ RIGHT RIGHT",
          "RPOPLPUSH @ @",
          "LSET @ -4 $$$",
          "LINSERT @ BEFORE 340$ new",
          "LREM @ -1 340$",
          "LTRIM @ 250 -30",
          "MULTI; INCR @n; LTRIM @ 0 -20; RPOP @ 2; EXEC",
          "MULTI; LTRIM @ -20 -1; LREM @ 1 350$; EXEC",
          "EVAL redis.call('INCR',KEYS[2])return(redis.call('RPOP',KEYS[1])) 2 @ @n",
          "SORT @ ALPHA LIMIT 0 2",
          "RENAME @ @b; RENAME @b @",
          "COPY @ @b; LINDEX @b -1",
          "DEBUG DIGEST-VALUE @",
          "DUMP @");

  @TempDir private Path folder;

  @Test
  void answerAndChangeWhatTheyDoInMemory() throws IOException {
    List<List<String>> expected = new ArrayList<>();
    try (RunningServer node = RunningServer.start(folder, "enable-debug-command yes");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < ELEMENTS; i++) {
        client.ask("RPUSH", "model", i + VALUE);
      }
      for (int i = 0; i < CASES.size(); i++) {
        client.ask("COPY", "model", "l" + i);
        expected.add(run(client, i));
        client.ask("DEL", "l" + i + "n", "l" + i + "b");
        client.ask("COPY", "model", "l" + i, "REPLACE");
      }
      assertThat(client.ask("SAVE")).isEqualTo("OK");
    }
    try (RunningServer node =
            RunningServer.start(folder, "enable-debug-command yes", "maxmemory 4mb");
        RedisTalk client = node.talk()) {
      assertThat(client.ask("LLEN", "model")).isEqualTo("" + ELEMENTS);
      assertThat(usedBytes(client)).isLessThan(220L * VALUE.length());
      for (int i = 0; i < CASES.size(); i++) {
        assertThat(run(client, i).equals(expected.get(i))).as(CASES.get(i)).isTrue();
      }
    }
  }

  @Test
  void aQueueLargerThanMemoryIsFilledAndDrainedAcrossARestart() throws IOException {
    String job = "j".repeat(50_000);
    int jobs = 400;
    try (RunningServer node = RunningServer.start(folder, "maxmemory 4mb");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < jobs; i++) {
        assertThat(client.ask("LPUSH", "queue", i + job)).isEqualTo("" + (i + 1));
      }
    }
    try (RunningServer node = RunningServer.restart(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("LREM", "queue", "1", "none")).isEqualTo("0");
      assertThat(client.ask("LPOS", "queue", 0 + job)).isEqualTo("" + (jobs - 1));
      assertThat(client.ask("RENAME", "queue", "other")).isEqualTo("OK");
      assertThat(client.ask("COPY", "other", "queue")).isEqualTo("1");
      for (int i = 0; i < jobs; i++) {
        assertThat(client.ask("RPOPLPUSH", "queue", "working").equals(i + job)).isTrue();
        assertThat(client.ask("LTRIM", "working", "0", "1")).isEqualTo("OK");
      }
      assertThat(client.ask("EXISTS", "queue")).isEqualTo("0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "KEYS none"})
  void aTransactionThatCannotBeRestartedReadsItsPages(String command) throws IOException {
    try (RunningServer node = RunningServer.start(folder, "maxmemory 4mb");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < ELEMENTS; i++) {
        client.ask("RPUSH", "queue", i + VALUE);
      }
      assertThat(client.ask("SAVE")).isEqualTo("OK");
    }
    try (RunningServer node = RunningServer.restart(folder);
        RedisTalk client = node.talk()) {
      client.ask("MULTI");
      client.ask("INCR", "taken");
      client.ask("CLIENT", "NO-EVICT", "ON");
      client.ask(command.split(" ", -1));
      client.ask("RPOP", "queue");
      assertThat(client.ask("EXEC").replace(VALUE, "$")).contains((ELEMENTS - 1) + "$");
      assertThat(client.ask("GET", "taken")).isEqualTo("1");
      assertThat(client.ask("LLEN", "queue")).isEqualTo("" + (ELEMENTS - 1));
    }
  }

  /// Writes are admitted up to an eighth above the limit, also by releases that page no lists.
  @Test
  void aListThatFittedAsAWholeCanStillBeUsedAsAWhole() throws IOException {
    String job = "j".repeat(50_000);
    int jobs = 86;
    try (RunningServer node = RunningServer.start(folder, "maxmemory 4mb");
        RedisTalk client = node.talk()) {
      for (int i = 0; i < jobs; i++) {
        assertThat(client.ask("RPUSH", "queue", i + job)).isEqualTo("" + (i + 1));
      }
    }
    try (RunningServer node = RunningServer.restart(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("LREM", "queue", "1", (jobs - 1) + job)).isEqualTo("1");
    }
  }

  @Test
  void setsLargerThanMemoryAreCombined() throws IOException {
    int members = 2_400;
    try (RunningServer node =
            RunningServer.start(folder, "maxmemory 4mb", "enable-debug-command yes");
        RedisTalk client = node.talk()) {
      for (int first = 0; first < members; first += 40) {
        List<String> add = new ArrayList<>(List.of("SADD", "set"));
        List<String> scored = new ArrayList<>(List.of("ZADD", "zset"));
        for (int i = first; i < first + 40; i++) {
          add.add(i + VALUE);
          scored.addAll(List.of("" + i, (i + 100) + VALUE));
        }
        assertThat(client.ask(add.toArray(String[]::new))).isEqualTo("40");
        assertThat(client.ask(scored.toArray(String[]::new))).isEqualTo("40");
      }
      assertThat(client.ask("ZINTERCARD", "2", "set", "zset")).isEqualTo("" + (members - 100));
      assertThat(client.ask("ZDIFFSTORE", "rest", "2", "zset", "set")).isEqualTo("100");
      assertThat(client.ask("SINTERCARD", "2", "set", "set")).isEqualTo("" + members);
      assertThat(client.ask("SORT", "set", "ALPHA", "LIMIT", "0", "1")).contains(0 + VALUE);
      assertThat(client.ask("DEBUG", "DIGEST")).matches("[0-9a-f]{40}");
      assertThat(usedBytes(client)).isLessThan(8 << 20);
      assertThat(client.ask("SUNIONSTORE", "copy", "set")).isEqualTo("" + members);
      assertThat(client.ask("SINTERCARD", "2", "copy", "set")).isEqualTo("" + members);
    }
  }

  private static long usedBytes(RedisTalk client) throws IOException {
    String info = client.ask("INFO", "memory");
    return Long.parseLong(info.split("used_memory:", 2)[1].split("\\D", 2)[0]);
  }

  /// The replies, and a digest of all elements afterwards.
  private static List<String> run(RedisTalk client, int index) throws IOException {
    List<String> replies = new ArrayList<>();
    for (String command : (CASES.get(index) + "; DEBUG DIGEST-VALUE @").split("; ", -1)) {
      String reply =
          client.ask(command.replace("@", "l" + index).replace("$", VALUE).split(" ", -1));
      assertThat(reply.replace(VALUE, "$")).as(CASES.get(index)).doesNotContain("ERR ", "OOM ");
      replies.add(reply);
    }
    return replies;
  }
}
