package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.Placement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The map's quorum follows the wanted keepers.
@Tag("servers")
final class KeeperChangeTest {
  private static final int ELECTION_TIMEOUT_MS = 300;

  @TempDir private Path parent;
  private final List<TestPort> ports = new ArrayList<>();
  private final List<JRaftMapQuorum> keepers = new ArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    ports.forEach(TestPort::close);
    keepers.forEach(JRaftMapQuorum::close);
    assertThat(failures).isEmpty();
  }

  @Test
  void allKeepersAreReplacedWhileTheMapStaysWritable() throws Exception {
    List<MapNode> nodes = new ArrayList<>();
    for (int port : ThreePeers.freePorts(6)) {
      NodeAddress client = new NodeAddress("127.0.0.1", 6379 + 100 * nodes.size());
      NodeAddress peer = new NodeAddress("127.0.0.1", port);
      nodes.add(new MapNode(new NodeId("n" + nodes.size()), "", client, peer));
    }
    List<NodeId> ids = nodes.stream().map(MapNode::id).toList();
    List<NodeId> wanted = ids.subList(3, 6);
    ClusterMap first =
        new ClusterMap(
                "5b1f0c2d".repeat(5),
                1,
                ids.subList(0, 3),
                nodes,
                Placement.of(nodes, 3, 2),
                new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3")))
            .edit()
            .elastic()
            .build();
    ids.subList(0, 3).forEach(id -> start(first, id));
    Await.until("it has a map", () -> ids.subList(0, 3).equals(keepers.getFirst().actualKeepers()));

    ClusterMap moving = commit(0, first.edit().wantedKeepers(wanted).build());
    wanted.forEach(id -> start(moving, id));
    JRaftMapQuorum last = keepers.getLast();
    ClusterMap further = moving.edit().keepers(ids.subList(0, 4)).build();
    assertThat(last.follow(further)).as("it need not start again").isTrue();
    Await.until("replaced", () -> wanted.equals(last.actualKeepers()));
    Await.until(
        "a new voter leads",
        () -> keepers.subList(3, 6).stream().anyMatch(JRaftMapQuorum::isLeader));

    ClusterMap moved = commit(5, moving.edit().keepers(wanted).build());
    for (int i = 0; i < 3; i++) {
      keepers.get(i).close();
      JRaftMapQuorum.retire(moved, parent.resolve("n" + i), ports.get(i).raft);
      assertThat(parent.resolve("n" + i)).doesNotExist();
      assertThat(ports.get(i).raft.tombstones().contains("map-" + first.clusterId())).isTrue();
    }
    commit(5, moved.nextWith("appendfsync", "no"));
  }

  private void start(ClusterMap map, NodeId id) {
    QuorumSettings settings =
        JRaftMapQuorum.settings(map, id, parent.resolve(id.text()), ELECTION_TIMEOUT_MS);
    try {
      ports.add(TestPort.open(settings.self()));
      keepers.add(
          JRaftMapQuorum.start(
              settings, ports.getLast().raft, map, new SecureRandom(), failures::add));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ClusterMap commit(int keeper, ClusterMap map) throws Exception {
    CompletableFuture<MapOutcome> outcome = new CompletableFuture<>();
    keepers.get(keeper).propose(map, outcome::complete);
    assertThat(outcome.get(20, TimeUnit.SECONDS)).isEqualTo(new MapOutcome.Committed(map));
    return map;
  }
}
