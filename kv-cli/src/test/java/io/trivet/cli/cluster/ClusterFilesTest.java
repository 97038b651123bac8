package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterFilesTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();

  @TempDir Path folder;

  @Test
  void eachNodeHasItsFileAndAHundredPorts() throws IOException {
    int port = write(4, "appendfsync always");
    assertThat(ClusterFiles.exist(folder)).isTrue();
    assertThat(ClusterFiles.read(folder))
        .containsExactly(
            address(port), address(port + 100), address(port + 200), address(port + 300));
    assertThat(Files.readAllLines(LocalNode.configFile(folder, "n2")))
        .contains("port " + (port + 100), "node-id n2", "cluster-enabled yes", "appendfsync always")
        .contains("dir \"" + folder.resolve("n2").resolve("data") + "\"");
  }

  @Test
  void onlyTheirOwnerReadsFilesThatMayHaveAPassword() throws IOException {
    write(3, "requirepass secret");
    assertThat(Files.getPosixFilePermissions(LocalNode.configFile(folder, "n3")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void clusterThatWasMadeIsNotAskedToBeAnotherOne() throws IOException {
    int port = write(3, "maxmemory 100mb");
    assertThat(ClusterFiles.difference(folder, port, 3, List.of("maxmemory 100mb"))).isNull();
    assertThat(ClusterFiles.difference(folder, null, null, List.of())).isNull();
    assertThat(ClusterFiles.difference(folder, port + 1, null, List.of()))
        .contains("has a cluster already, of 3 nodes from port " + port);
    assertThat(ClusterFiles.difference(folder, null, 5, List.of()))
        .contains("omit --base-port and --nodes");
    assertThat(ClusterFiles.difference(folder, null, null, List.of("save \"\"")))
        .contains("its directives are in " + folder.resolve("n1.conf"));
  }

  @Test
  void filesAreUsedOnceANodeHasData() throws IOException {
    write(3);
    assertThat(ClusterFiles.areUsed(folder)).isFalse();
    Files.createDirectories(folder.resolve("n3").resolve("data"));
    assertThat(ClusterFiles.areUsed(folder)).isTrue();
  }

  /// Else they would be made anew, and the nodes would begin without keys.
  @Test
  void filesAreUsedThoughTheDataWasPutElsewhere(@TempDir Path disk) throws IOException {
    write(3);
    Files.writeString(
        LocalNode.configFile(folder, "n2"), "dir \"" + disk + "\"\n", StandardOpenOption.APPEND);
    assertThat(ClusterFiles.areUsed(folder)).isFalse();
    Files.createFile(disk.resolve("map"));
    assertThat(ClusterFiles.areUsed(folder)).isTrue();
  }

  @Test
  void portThatTheOperatorChangedCounts() throws IOException {
    write(3);
    Files.writeString(LocalNode.configFile(folder, "n1"), "port 7777\n", StandardOpenOption.APPEND);
    assertThat(ClusterFiles.read(folder)).startsWith(address(7777));
  }

  @Test
  void portInUseIsToldBeforeAnythingIsWritten() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      Path none = folder.resolve("none");
      assertThatThrownBy(() -> ClusterFiles.write(none, port - 2, 3, 3, List.of()))
          .hasMessageContaining(" is in use: choose another --base-port");
      assertThat(none).doesNotExist();
    }
  }

  @Test
  void sizesAndPortsHaveTheirLimits() {
    assertThatThrownBy(() -> ClusterFiles.write(folder, 65_400, 3, 3, List.of()))
        .hasMessage("--base-port is from 1 to 65332, not 65400");
    assertThatThrownBy(() -> ClusterFiles.write(folder, 7000, 3, 100, List.of()))
        .hasMessage("a cluster of one machine has from 1 to 99 shards, not 100");
    assertThatThrownBy(() -> ClusterFiles.write(folder, 7000, 2, 3, List.of()))
        .hasMessage("a cluster needs at least three nodes, not 2");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void folderWithoutAClusterSaysHowToMakeOne() throws IOException {
    assertThatThrownBy(() -> LocalCluster.open(folder, new LoginOptions()))
        .hasMessageContaining("kv cluster start --dir " + folder);
  }

  @Test
  void filesOfAGroupAreNotWrittenOver() throws IOException {
    Path file = LocalNode.configFile(folder, "n1");
    Files.writeString(file, "group-member n1 data h:1 h:2\n");
    assertThatThrownBy(() -> LocalCluster.open(folder, new LoginOptions()))
        .hasMessageContaining("kv group")
        .hasMessageNotContaining("kv cluster start");
    assertThatThrownBy(() -> ClusterFiles.write(folder, LEASE.first(), 3, 3, List.of()))
        .hasMessageStartingWith(file + " already exists");
    assertThat(file).hasContent("group-member n1 data h:1 h:2");
  }

  @Test
  void filesThatAreMadeAnewLeaveNoNodeOfBefore() throws IOException {
    write(4);
    write(3);
    assertThat(ClusterFiles.read(folder)).hasSize(3);
  }

  @Test
  void removedNodeIsLeftOutUntilItsDirectoryIsEmptied() throws Exception {
    write(4);
    List<MapNode> nodes = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      NodeAddress client = new NodeAddress("h" + i, 7000);
      nodes.add(new MapNode(new NodeId("n" + i), "", client, client.above(10_000)));
    }
    ClusterMap before =
        new FirstMap("0".repeat(40), nodes, new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3")))
            .empty(1, 2);
    String text = MapText.encode(before.withVersion(2));
    store("n4", before);
    store("n2", MapText.decode(text.replaceFirst("node n4 .*", "removed n4 h4:17000")));

    assertThat(localNodes()).containsExactly("n1", "n2", "n3");
    Files.delete(folder.resolve("n4/data/map"));
    assertThat(localNodes()).containsExactly("n1", "n2", "n3", "n4");
  }

  private void store(String id, ClusterMap map) throws IOException {
    new MapFile(Files.createDirectories(folder.resolve(id + "/data")).resolve("map")).write(map);
  }

  private List<String> localNodes() throws IOException {
    return LocalCluster.open(folder, new LoginOptions()).nodes().all().stream()
        .map(LocalNode::id)
        .toList();
  }

  private int write(int nodes, String... directives) throws IOException {
    ClusterFiles.write(folder, LEASE.first(), nodes, 3, List.of(directives));
    return LEASE.first();
  }

  private static ServerAddress address(int port) {
    return new ServerAddress("127.0.0.1", port);
  }
}
