package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a client of a node's own port is told while one shard does not serve, and the others do. No
/// error begins with a word for which client libraries send a whole pipeline again.
@Timeout(60)
final class ShardDownTest {
  static final String DOWN =
      "SHARDDOWN No primary serves shard 2 at the moment: nothing of this command was executed"
          + " there";
  private static final String NO_WRITES =
      "SHARDDOWN Shard %d takes no writes, it has fewer copies in sync than min-in-sync: nothing of"
          + " this command was executed there";

  private LiveMembers members;
  private RedisTalk client;
  private String here;
  private String there;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    client = members.talk();
    here = members.key(1, 1);
    there = members.key(2, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void aShardWithTooFewCopiesSpeaksForItselfOnly() throws IOException {
    for (int shard = 1; shard <= 2; shard++) {
      String key = members.key(shard, 1);
      String noWrites = NO_WRITES.formatted(shard);
      members.member(shard, shard).node().group().serving(new ServingState.TooFewCopies());
      assertThat(client.askAll(List.of("GET " + key, "SET " + key + " 1", "GET " + key)))
          .containsExactly("(nil)", noWrites, "(nil)");
      assertThat(client.ask("MSET", members.key(3, 1), "1", key, "1")).isEqualTo(noWrites);
      assertThat(client.ask("BLPOP", key, "0")).isEqualTo(noWrites);
      assertThat(client.ask("FLUSHALL")).startsWith(NO_WRITES.formatted(1));
      assertThat(client.askAll(List.of("MULTI", "SET " + key + " 1", "EXEC")).getLast())
          .startsWith("EXECABORT")
          .doesNotContain("NOREPLICAS");
      assertThat(members.member(shard, shard).node().connect().ask("SET", key, "1"))
          .startsWith("-NOREPLICAS");
    }
  }

  @Test
  void aShortDiskRefusesOnlyTheTransactionsOfItsShard() throws IOException {
    members.member(1, 1).node().diskShort(true);
    assertThat(client.askAll(List.of("MULTI", "SET " + there + " 1", "EXEC")))
        .containsSequence("OK", "QUEUED");
    assertThat(client.ask("GET", there)).isEqualTo("1");
    assertThat(client.askAll(List.of("MULTI", "SET " + here + " 1", "EXEC")).getLast())
        .startsWith("EXECABORT")
        .contains("MISCONF");
    assertThat(client.ask("GET", here)).isEqualTo("(nil)");
  }

  /// The first command waits for a primary. Did each one do so, it would take minutes.
  @Tag("servers")
  @Test
  void aShardWithoutAPrimaryHoldsNobodyUpForLong() throws IOException {
    assertThat(client.ask("WATCH", there)).isEqualTo("OK");
    members.member(2, 2).node().group().serving(new ServingState.Unsettled());
    members.member(2, 2).listener().closeClients().toCompletableFuture().join();
    members.hear(2, 2);
    try (RedisTalk other = members.talk()) {
      List<String> requests =
          List.of(
              "GET " + there,
              "SET " + there + " 1",
              "MGET " + here + " " + there,
              "BLPOP " + there + " 0",
              "WATCH " + there);
      for (String request : requests) {
        assertThat(other.ask(request.split(" "))).as(request).isEqualTo(DOWN);
      }
      assertThat(other.ask("DBSIZE")).startsWith(DOWN);
      assertThat(other.ask("FLUSHALL")).startsWith(DOWN);
      assertThat(other.askAll(List.of("MULTI", "SET " + there + " 1", "EXEC")).getLast())
          .isEqualTo(DOWN);
      for (int i = 0; i < 20; i++) {
        assertThat(other.askAll(List.of("GET " + there, "INCR " + here)))
            .containsExactly(DOWN, Integer.toString(1 + i));
      }
    }
    assertThat(client.ask("BLPOP", there, "0"))
        .as("on the connection that watched")
        .isEqualTo(DOWN);
    assertThat(client.askAll(List.of("MULTI", "SET " + there + " 1", "EXEC")).getLast())
        .isEqualTo("(nil)");
  }
}
