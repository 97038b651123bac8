package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PauseControl;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Commands for all nodes when nodes are older or hang, and when members start.
@Timeout(20)
final class AllNodesTest {
  private LiveMembers members;
  private RedisTalk client;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    client = members.talk();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @Test
  void olderNodesAreNotAsked() throws IOException {
    client.askAll(List.of("SET " + members.key(1, 1) + " v", "SET " + members.key(2, 1) + " v"));
    assertThat(client.ask("INFO", "keyspace")).contains("db0:keys=1,").doesNotContain("missing");
    assertThat(client.ask("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("OK");
    assertThat(List.of(isPaused(1, 1), isPaused(2, 1))).containsExactly(true, false);
  }

  @Test
  void memberThatStartsDuringAPauseIsPaused() throws IOException {
    members.raisePeerVersion();
    assertThat(client.ask("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("OK");
    members.start(1, 3);
    assertThat(List.of(isPaused(1, 3), isPaused(2, 1))).containsOnly(true);
  }

  @Test
  void infoListsTheSlotsOfNodesThatHang() throws IOException {
    members.raisePeerVersion();
    client.ask("SET", members.key(1, 1), "v");
    for (int node = 2; node <= 3; node++) {
      members.member(node, 1).node().access().pauses().pause(PauseControl.Scope.ALL, 60_000);
    }
    assertThat(client.ask("INFO", "keyspace"))
        .contains("db0:keys=1,", "missing_slots:" + members.shard(2).range().first() + "-16383");
  }

  @Test
  void countersOutliveTheirMemberUntilTheyAreReset() throws IOException {
    members.raisePeerVersion();
    client.ask("GET", members.key(1, 1));
    members.stop(1, 1);
    members.port().node().access().clients().members().remove(members.member(1, 1).node().access());

    assertThat(client.ask("INFO", "stats", "commandstats"))
        .contains("keyspace_misses:1\r", "cmdstat_get:calls=1,");
    client.ask("CONFIG", "RESETSTAT");
    assertThat(client.ask("INFO", "stats", "commandstats"))
        .contains("keyspace_misses:0\r")
        .doesNotContain("cmdstat_get");
  }

  @Test
  void slowLogSkipsNodesThatHang() throws IOException {
    members.raisePeerVersion();
    members.member(2, 1).node().access().pauses().pause(PauseControl.Scope.ALL, 60_000);

    assertThat(client.ask("SLOWLOG", "LEN")).containsOnlyDigits();
  }

  private boolean isPaused(int node, int shard) {
    return members.member(node, shard).node().access().pauses().holdsWrites();
  }
}
