package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What becomes of a change of the users, by the maps that follow it.
final class MapUsersTest {
  private final SettableClock clock = new SettableClock(0);
  private final NodeFixture node = new NodeFixture(AllCommands.declared(), null, clock);
  private final NodeClient client = node.connect();
  private final List<ClusterMap> proposals = new ArrayList<>();
  private final MapUsers users =
      new MapUsers(
          node.access().access(), new NodeId("n1"), false, proposals::add, client.loop(), clock);

  @BeforeEach
  void follow() throws IOException {
    users.follow(map(1, Map.of()));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aChangeThatAnotherCameBeforeIsMadeAnewAndAnsweredWhenItIsInTheMap() throws IOException {
    assertThat(client.ask("ACL", "SETUSER", "mine")).isEmpty();
    assertThat(node.access().access().find("mine")).isNull();
    users.follow(map(2, Map.of(MapUsers.SETTING, encoded("theirs on"))));
    assertThat(client.take()).isEmpty();
    assertThat(proposals.getLast().version()).isEqualTo(3);
    users.follow(proposals.getLast());
    assertThat(client.take()).isEqualTo("+OK\r\n");
    assertThat(client.ask("ACL", "USERS")).contains("mine", "theirs");
  }

  @Test
  void rulesThatOlderNodesCannotReadWaitForTheUpgrade() throws IOException {
    for (String rule : List.of("-commandlog", "-hotkeys", "db=1")) {
      assertThat(client.ask("ACL", "SETUSER", "mine", rule)).contains(rule, "kv finalize-upgrade");
    }
    assertThat(proposals).isEmpty();
    users.follow(map(2, Map.of(ClusterMap.PEER_VERSION, "3")));
    client.send("ACL", "SETUSER", "mine", "-hotkeys");
    users.follow(proposals.getLast());
    assertThat(client.take()).isEqualTo("+OK\r\n");
  }

  @Test
  void aChangeIsSentAgainUntilItsTimeIsUp() {
    client.send("ACL", "SETUSER", "mine");
    node.pass(1_000);
    assertThat(proposals).hasSize(2).containsOnly(proposals.getFirst());
    node.pass(10_000);
    assertThat(client.take()).contains("may or may not");
  }

  @Test
  void aChangeIsInDoubtIfTheMapThatDecidedWasNotSeen() throws IOException {
    client.send("ACL", "SETUSER", "mine");
    users.follow(map(3, Map.of()));
    assertThat(client.take()).contains("may or may not");
  }

  @Test
  void aChangeIsProposedAgainIfTheMapsThatWereNotSeenOnlyMovedMembers() throws IOException {
    ClusterMap upgraded = map(2, Map.of(ClusterMap.PEER_VERSION, "3"));
    users.follow(upgraded);
    client.send("ACL", "SETUSER", "mine");
    users.follow(upgraded.withVersion(40));
    assertThat(client.take()).isEmpty();
    assertThat(proposals.getLast().version()).isEqualTo(41);

    users.follow(proposals.getLast().withVersion(50));
    assertThat(client.take()).isEqualTo("+OK\r\n");
  }

  @Test
  void aChangeThatAnUnseenMapCommittedIsNotRepeatedAfterLaterOnes() throws IOException {
    users.follow(map(2, Map.of(ClusterMap.PEER_VERSION, "3")));
    client.send("ACL", "SETUSER", "mine");
    users.follow(UserChanges.next(proposals.getLast(), encoded("theirs on")));
    assertThat(client.take()).isEqualTo("+OK\r\n");
    assertThat(proposals.getLast().settings())
        .containsEntry(MapUsers.SETTING, encoded("theirs on"));
  }

  @Test
  void aChangeIsInDoubtAfterMoreUnseenChangesThanTheMapRemembers() throws IOException {
    users.follow(map(2, Map.of(ClusterMap.PEER_VERSION, "3")));
    client.send("ACL", "SETUSER", "mine");
    ClusterMap later = proposals.getLast();
    for (int i = 0; i < 40; i++) {
      later = UserChanges.next(later, encoded("theirs" + i + " on"));
    }
    users.follow(later);
    assertThat(client.take()).contains("may or may not");
  }

  @Test
  void whatTheMapCannotTakeIsRefused() throws IOException {
    String pattern = "~" + "k".repeat(60_000);
    assertThat(client.ask("ACL", "SETUSER", "u", pattern + 1, pattern + 2, pattern + 3))
        .contains("has room for");
    client.ask("MULTI");
    client.ask("ACL", "SETUSER", "u");
    assertThat(client.ask("EXEC")).contains("not allowed inside a transaction");
    users.follow(map(2, Map.of(MapUsers.SETTING, encoded("default on nopass +@all"))));
    assertThat(client.ask("CONFIG", "SET", "requirepass", "x")).contains("use ACL SETUSER");
    assertThat(proposals).isEmpty();
  }

  @Test
  void usersThatThisVersionCannotReadStopTheNode() {
    assertThatThrownBy(() -> users.follow(map(2, Map.of(MapUsers.SETTING, encoded("u -newer")))))
        .hasMessageContaining("cannot read the users of the map");
  }

  private static String encoded(String lines) {
    return Base64.getEncoder().encodeToString(lines.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static ClusterMap map(long version, Map<String, String> settings) {
    return new ClusterMap(
        Maps.CLUSTER, version, List.of(), List.of(), List.of(), new TreeMap<>(settings));
  }
}
