package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.Maps;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes follow maps that move and convert members while they run (E7, E12). A map reaches
/// them as the file of n5, which has no member, and passes it on when it starts. The other metadata
/// voters never run, so the map has no leader that would change it (E1).
@Timeout(30)
@Tag("servers")
final class MemberMoveTest {
  private static final String HOST = "127.0.0.1";
  private static final String CONNECTIONS = "trivet_connections{shard=\"";
  @TempDir Path folder;
  @AutoClose private TestCluster<RunningServer> cluster;
  private List<MapNode> nodes;

  @BeforeEach
  void leasePorts() {
    cluster = TestCluster.inProcess(folder);
    nodes = cluster.mapNodes(7);
  }

  @Test
  void copyMovesToAnotherNodeAndThenChangesPlacesWithTheVoter() throws Exception {
    ClusterMap founding = first();
    for (int node = 1; node <= 4; node++) {
      cluster.mapFile(node).write(founding);
    }
    try (RunningServer first = start(1);
        RunningServer second = start(2);
        RunningServer third = start(3);
        RunningServer fourth = start(4)) {
      RunningServer.await(() -> answer(first.port(), "SET", "key", "value").equals("OK"));
      for (int node = 1; node <= 3; node++) {
        Path record = cluster.directory(node).resolve("shard-1").resolve(ShardDirectories.RECORD);
        RunningServer.await(() -> Files.exists(record));
      }

      RunningServer.await(() -> answer(second.port(), "GET", "key").equals("value"));
      RedisTalk ofPrimary = kept(first);
      RedisTalk ofStandby = kept(second);
      expectNodePortClientsAtHome(second);

      ClusterMap moving = Maps.exchanged(Maps.active(founding), 1, id(2), id(4));
      tell(
          moving,
          () ->
              inSync(fourth, "n1,n4")
                  && !Files.exists(cluster.directory(2).resolve("shard-1/wal")));
      assertThat(second.page("/ready")).startsWith("200");
      assertThat(cluster.directory(2).resolve("shard-1/raft"))
          .as("its vote, until the report")
          .exists();
      RunningServer.await(() -> first.page("/metrics").contains("standby=\"n4\""));

      ClusterMap moved = Maps.reported(moving, 1, 1);
      tell(moved, () -> !Files.exists(cluster.directory(2).resolve("shard-1")));
      RunningServer.await(() -> answer(second.port() + 1, "GET", "key").contains("MOVED"));
      assertThat(answer(second.port() + 1, "FLUSHALL")).contains("MOVED");
      assertThat(answer(second.port(), "GET", "key")).isEqualTo("value");
      assertThat(second.page("/ready")).startsWith("200").doesNotContain("shard 1");
      assertThat(second.page("/metrics")).doesNotContain("trivet_group_epoch{");
      RunningServer.await(() -> second.page("/metrics").contains(CONNECTIONS + "0\"} 1.0"));
      RunningServer.await(() -> !first.page("/metrics").contains("standby=\"n2\""));

      ClusterMap converting = Maps.exchanged(moved, 1, id(1), id(3));
      tell(
          converting,
          () ->
              inSync(third, "n3,n4") && !Files.exists(cluster.directory(1).resolve("shard-1/wal")));
      RunningServer.await(() -> answer(first.port(), "GET", "key").equals("value"));
      for (RedisTalk client : List.of(ofPrimary, ofStandby)) {
        assertThat(client.ask("EXEC")).as("queued before the moves").isEqualTo("[value]");
        client.close();
      }
    }
  }

  /// Tools that visit every shard port see the clients of the node port, and the reverse.
  private static void expectNodePortClientsAtHome(RunningServer node) throws IOException {
    try (RedisTalk plain = node.talk();
        RedisTalk ofShard = new RedisTalk(new Socket(HOST, node.port() + 1))) {
      String id = plain.ask("CLIENT", "ID");
      ofShard.ask("CLIENT", "SETNAME", "of-shard");
      assertThat(plain.ask("CLIENT", "LIST")).contains("name=of-shard");
      RunningServer.await(() -> node.page("/metrics").contains(CONNECTIONS + "1\"} 3.0"));
      assertThat(node.page("/metrics")).contains(CONNECTIONS + "0\"} 0.0");
      assertThat(ofShard.ask("INFO", "clients")).contains("connected_clients:3\r");
      assertThat(ofShard.ask("CLIENT", "KILL", "ID", id)).isEqualTo("1");
      assertThat(plain.rest(20_000)).isEqualTo("<closed>");
    }
  }

  /// A client of the node port with an open transaction.
  private static RedisTalk kept(RunningServer node) throws IOException {
    RedisTalk client = node.talk();
    assertThat(client.askAll(List.of("MULTI", "GET key"))).containsExactly("OK", "QUEUED");
    return client;
  }

  private ClusterMap first() {
    ClusterMap map = Maps.of(Maps.CLUSTER, 1, nodes, 1);
    MapShard shard = MapShard.of(1, map.shard(1).slots(), List.of(id(1), id(2)), List.of(id(3)));
    List<NodeId> keepers = List.of(id(5), id(6), id(7));
    return Maps.upgraded(
        map.edit().put(shard).keepers(keepers).wantedKeepers(keepers).build().withVersion(1));
  }

  private void tell(ClusterMap map, RunningServer.Condition isFollowed) throws IOException {
    cluster.mapFile(5).write(map);
    try (RunningServer _ = start(5)) {
      RunningServer.await(isFollowed);
    }
  }

  private static boolean inSync(RunningServer node, String copies) {
    return answer(node.port() + 1, "INFO", "replication").contains("in_sync:" + copies + "\r\n");
  }

  private static String answer(int port, String... words) {
    try (RedisTalk client = new RedisTalk(new Socket(HOST, port))) {
      return String.valueOf(client.ask(words));
    } catch (IOException closed) {
      return "";
    }
  }

  private static NodeId id(int node) {
    return new NodeId("n" + node);
  }

  private RunningServer start(int number) throws IOException {
    return cluster.start(number, "shutdown-timeout 0");
  }
}
