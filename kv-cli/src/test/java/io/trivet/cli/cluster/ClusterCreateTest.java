package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/// `kv cluster create` with nodes that only speak of maps.
@Timeout(30)
final class ClusterCreateTest {
  private final List<FakeNode> nodes = new ArrayList<>();
  private final StringWriter printed = new StringWriter();

  @AfterEach
  void close() throws IOException {
    for (FakeNode node : nodes) {
      node.close();
    }
  }

  @Test
  void waitingNodesBecomeACluster() throws Exception {
    three();
    assertThat(create("", "--yes")).isZero();
    ClusterMap map = nodes.getFirst().map();
    assertThat(nodes.get(1).map()).isEqualTo(map);
    assertThat(nodes.get(2).map()).isEqualTo(map);
    assertThat(map.clusterId()).matches("[0-9a-f]{40}");
    assertThat(map.version()).isEqualTo(1);
    assertThat(map.keepers()).extracting(Object::toString).containsExactly("n1", "n2", "n3");
    assertThat(map.shards()).hasSize(3);
    assertThat(map.nodes())
        .extracting(MapNode::client)
        .containsExactly(
            new NodeAddress("127.0.0.1", 7000),
            new NodeAddress("127.0.0.1", 7100),
            new NodeAddress("10.0.0.3", 7200));
    assertThat(printed.toString())
        .contains("1      0-5460       n1       n2       n3")
        .contains("Cluster " + map.clusterId() + " serves all slots.");
  }

  @Test
  void aDryRunGivesNoNodeAMap() throws Exception {
    three();
    assertThat(create("", "--dry-run", "--json")).isZero();
    assertThat(printed.toString()).contains("\"planned\"", "\"0-5460\"");
    assertThat(nodes).allMatch(node -> node.adoptions() == 0);
  }

  @Test
  void theMapHasTheDirectivesOnWhichAllNodesAgree() throws Exception {
    String common = "\npeer-version 4\nconfig-notify-keyspace-events 1:xE";
    add("n1 *:7000 *:17000" + common + "\nconfig-maxmemory-policy 1:allkeys-lru");
    add("n2 *:7100 *:17100" + common);
    add("n3 *:7200 *:17200" + common);

    assertThat(create("", "--yes")).isZero();
    assertThat(nodes.getFirst().map().settings())
        .containsEntry("config-notify-keyspace-events", "1:xE")
        .doesNotContainKey("config-maxmemory-policy");
    assertThat(printed.toString()).contains("The nodes differ in maxmemory-policy");
  }

  @Test
  void whereNodesDifferTheMapHasWhatPromisesMost() throws Exception {
    add("n1 *:7000 *:17000\nappendfsync no\ndatabases 2\nmin-in-sync 1\nwrite-policy primary");
    add("n2 *:7100 *:17100\nappendfsync always\ndatabases 16\nmin-in-sync 1\nwrite-policy primary");
    add("n3 *:7200 *:17200\nappendfsync everysec\nmin-in-sync 2\nwrite-policy in-sync");
    assertThat(create("", "--yes")).isZero();
    assertThat(nodes.getFirst().map().settings())
        .hasToString("{appendfsync=always, databases=16, min-in-sync=2, write-policy=in-sync}");
    assertThat(printed.toString())
        .contains("All shards begin with appendfsync always, though n3 says everysec.");
  }

  @Test
  void theMapHasTheUsersOfTheFirstNodeThatHasAny() throws Exception {
    add("n1 *:7000 *:17000");
    add("n2 *:7100 *:17100\nusers b25l");
    add("n3 *:7200 *:17200\nusers dHdv");
    assertThat(create("", "--yes")).isZero();
    assertThat(nodes.getFirst().map().settings()).containsEntry("users", "b25l");
    assertThat(printed.toString())
        .contains("though n1 has others", "though n3 has others")
        .doesNotContain("b25l", "dHdv");
  }

  @Test
  void copiesNeedPeerVersion3AndCannotChangeByCreatingAgain() throws Exception {
    three();
    assertThat(create("", "--yes", "--copies", "3")).isOne();
    assertThat(printed.toString()).contains("--copies needs peer version 3");
    close();
    nodes.clear();
    threeOfVersion3();

    assertThat(create("", "--yes", "--copies", "3")).isZero();
    assertThat(nodes.getFirst().map().shards()).allMatch(shard -> shard.copies().size() == 3);
    assertThat(create("", "--yes", "--copies", "1")).isOne();
    assertThat(printed.toString()).contains("with --copies 3", "kv cluster set-copies");
  }

  @Test
  void defaultBlockOfShardPortsEndsBelowANearbyTlsPort() throws Exception {
    threeOfVersion3();
    nodes.forEach(node -> node.tlsDistance(10));

    assertThat(create("", "--yes")).isZero();
    assertThat(nodes.getFirst().map().nodes()).extracting(MapNode::shardPorts).containsOnly(9);
  }

  /// As `docker compose up` does at every start.
  @Test
  void firstCommandMayBeRepeatedAfterTheClusterHasGrown() throws Exception {
    threeOfVersion3();
    assertThat(create("", "--yes")).isZero();
    MapNode added =
        new MapNode(
            new NodeId("n4"),
            "",
            new NodeAddress("127.0.0.1", 7300),
            new NodeAddress("127.0.0.1", 17_300));
    ClusterMap grown = nodes.getFirst().map().edit().put(added.withShardPorts(16)).build();
    nodes.forEach(node -> node.having(grown));

    assertThat(create("")).isZero();
    assertThat(nodes).allSatisfy(node -> assertThat(node.adoptions()).isOne());
  }

  @Test
  void nothingChangesUntilTheUserAgrees() throws IOException {
    three();
    for (String answer : List.of("no\n", "\n", "")) {
      assertThat(create(answer)).isEqualTo(1);
    }
    assertThat(printed.toString())
        .contains("Create this cluster? (yes/no) ")
        .contains("Nothing has been changed.");
    assertThat(nodes).allSatisfy(node -> assertThat(node.adoptions()).isZero());
    assertThat(create("yes\n", "--shards", "1")).isZero();
  }

  @Test
  void fiveNodesKeepTheMapOfSix() throws Exception {
    for (int i = 1; i <= 6; i++) {
      add("n%d 10.0.0.%d:6379 10.0.0.%d:16379 z%d".formatted(i, i, i, i % 3));
    }
    assertThat(create("", "--yes", "--shards", "12")).isZero();
    assertThat(nodes.getFirst().map().keepers()).hasSize(5);
    assertThat(nodes.getFirst().map().shards()).hasSize(12);
  }

  @Test
  void whatWasCutOffGoesOnWithTheSameMap() throws Exception {
    three();
    nodes.get(2).refusing("the disk is full");
    assertThat(create("", "--yes")).isEqualTo(1);
    assertThat(printed.toString())
        .contains(nodes.get(2).address() + " refuses the map: ERR the disk is full")
        .contains("run the same command again");
    ClusterMap begun = nodes.getFirst().map();

    nodes.get(2).refusing("");
    assertThat(create("", "--shards", "5")).isEqualTo(1);
    assertThat(printed.toString()).contains("already, of 3 shards, not 5");
    assertThat(create("")).isZero();
    assertThat(nodes.get(2).map()).isEqualTo(begun);
    assertThat(nodes.getFirst().adoptions()).isEqualTo(1);
  }

  /// Else each would have some of the nodes, and neither a cluster.
  @Test
  void ofTwoWhoMakeAClusterAtOnceOneDoes() throws Exception {
    three();
    List<ClientPort> ports =
        nodes.reversed().stream()
            .map(node -> new ClientPort(ServerAddress.parse(node.address()), Login.NONE))
            .toList();
    Founding late = Founding.of(ports, null, null);
    ClusterMap map = Founding.of(ports, null, null).map();
    nodes.getFirst().having(map); // and no other yet
    assertThatThrownBy(late::adopt).hasMessageContaining("this node is in another cluster");
    assertThat(nodes.get(1).adoptions() + nodes.get(2).adoptions()).isZero();

    assertThat(create("")).isZero();
    assertThat(nodes.getLast().map()).isEqualTo(map);
  }

  @Test
  void anotherMachineOfTheSameNameDoesNotGetIntoAClusterThatWasBegun() throws Exception {
    three();
    assertThat(create("", "--yes")).isZero();
    nodes.removeLast().close();
    add("n3 10.0.0.4:7200 10.0.0.4:17200");
    refused("n3 is at 10.0.0.3:7200 and 127.0.0.1:17200 in the map that others have already");
  }

  @Test
  void nodeOfAnotherClusterIsLeftAlone() throws Exception {
    three();
    assertThat(create("", "--yes")).isZero();
    ClusterMap other = nodes.getFirst().map();
    nodes.removeFirst().close();
    add("n4 10.0.0.4:7000 10.0.0.4:17000");
    refused("is in a cluster already, " + other.clusterId() + " of n1, n2, n3");
  }

  @Test
  void twoNodesOfOneNameAreTold() throws IOException {
    add("n1 10.0.0.1:7000 10.0.0.1:17000");
    add("n1 10.0.0.2:7000 10.0.0.2:17000");
    add("n3 10.0.0.3:7000 10.0.0.3:17000");
    refused(
        "%s and %s are both node n1: name each node once, and"
            .formatted(nodes.getFirst().address(), nodes.get(1).address()));
  }

  @Test
  void everyNodeThatDoesNotAnswerIsNamed() throws IOException {
    three();
    nodes.get(0).close();
    nodes.get(2).close();
    refused(nodes.get(0).address() + " does not answer: Connection refused");
    refused(nodes.get(2).address() + " does not answer: Connection refused");
  }

  @Test
  void twoNodesAreTooFew() throws IOException {
    three();
    nodes.removeFirst().close();
    refused("a shard has its members on three nodes, and there are 2");
  }

  @Test
  void portsOfOneMachineMustNotMeet() throws IOException {
    for (int i = 0; i < 3; i++) {
      add("n%d *:%d *:%d".formatted(i + 1, 7000 + i, 17_000 + i));
    }
    refused("need ports at least 4 apart");
  }

  @Test
  void portsForTlsMustBeEquallyFarOnAllNodes() throws IOException {
    three();
    nodes.get(0).tlsDistance(500);
    nodes.get(1).tlsDistance(500);
    refused("n2 has a distance of 500, n3 has no tls-port");
    nodes.get(2).tlsDistance(500);
    assertThat(create("", "--yes")).isZero();
  }

  @Test
  void loopbackIsNoAddressForOthers() throws IOException {
    add("n1 *:7000 *:17000");
    add("n2 10.0.0.2:7000 10.0.0.2:17000");
    add("n3 10.0.0.3:7000 10.0.0.3:17000");
    refused("n1 would be 127.0.0.1:17000 to n3, which is elsewhere");
  }

  /// The third has an address of its own for clients only.
  private void three() throws IOException {
    add("n1 *:7000 *:17000");
    add("n2 *:7100 *:17100");
    add("n3 10.0.0.3:7200 *:17200");
  }

  private void threeOfVersion3() throws IOException {
    for (int i = 0; i < 3; i++) {
      add("n%d *:7%d00 *:17%d00\npeer-version 3".formatted(i + 1, i, i));
    }
  }

  private void add(String self) throws IOException {
    nodes.add(new FakeNode(self));
  }

  private void refused(String sentence) {
    List<Integer> before = nodes.stream().map(FakeNode::adoptions).toList();
    assertThat(create("", "--yes")).isEqualTo(1);
    assertThat(printed.toString()).contains(sentence).contains("Nothing has been changed.");
    assertThat(nodes).extracting(FakeNode::adoptions).isEqualTo(before);
  }

  private int create(String answer, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    nodes.forEach(node -> words.add(node.address()));
    PrintWriter out = new PrintWriter(printed, true);
    return new CommandLine(
            new ClusterCreate(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8))))
        .setOut(out)
        .setErr(out)
        .execute(words.toArray(new String[0]));
  }
}
