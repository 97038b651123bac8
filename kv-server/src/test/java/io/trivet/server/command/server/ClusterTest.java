package io.trivet.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.ShardPort;
import io.trivet.server.session.Entrance;
import io.trivet.server.view.HexId;
import io.trivet.server.view.NodeLinkFacts;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// CLUSTER on the ports of a node of a cluster: n1 serves shard 1, n2 shard 2, n3 shard 3, and the
/// standbys are n2, n3 and n1.
final class ClusterTest {
  private final ShardPort port = new ShardPort(1);
  private final NodeClient client = port.node().connect();

  @BeforeEach
  void serveAll() {
    serveAll(port);
    port.node().group().becomePrimary(4, "n1", "n2");
  }

  private static void serveAll(ShardPort port) {
    port.hear("n1", 4, 1);
    port.hear("n2", 5, 2);
    port.hear("n3", 6, 3);
  }

  @AfterEach
  void close() {
    port.close();
  }

  private static String id(String node, int shard) {
    return HexId.ofMember(Maps.CLUSTER, node, shard);
  }

  private static String text(NodeClient asked, String... words) {
    String reply = asked.ask(words);
    int end = reply.indexOf("\r\n");
    assertThat(reply).startsWith("$").endsWith("\r\n");
    return reply.substring(end + 2, reply.length() - 2);
  }

  @Test
  void nodesAreTheMembersOfAllShards() {
    assertThat(text(client, "CLUSTER", "NODES"))
        .isEqualTo(
            """
            %s 127.0.0.1:7001@17000 myself,master - 0 0 4 connected 0-5460
            %s 127.0.0.1:7101@17001 slave %s 0 0 4 connected
            %s 127.0.0.1:7102@17001 master - 0 0 5 connected 5461-10922
            %s 127.0.0.1:7202@17002 slave %s 0 0 5 connected
            %s 127.0.0.1:7003@17000 slave %s 0 0 6 connected
            %s 127.0.0.1:7203@17002 master - 0 0 6 connected 10923-16383
            """
                .formatted(
                    id("n1", 1),
                    id("n2", 1),
                    id("n1", 1),
                    id("n2", 2),
                    id("n3", 2),
                    id("n2", 2),
                    id("n1", 3),
                    id("n3", 3),
                    id("n3", 3)));
  }

  @Test
  void silentNodeHasFailedAndItsSlotsWaitAtTheirStandby() {
    port.table().lost(new NodeId("n3"));
    assertThat(text(client, "CLUSTER", "NODES"))
        .contains(
            ":7203@17002 slave,fail " + id("n1", 3) + " 0 0 6 disconnected\n",
            ":7202@17002 slave,fail " + id("n2", 2) + " 0 0 5 disconnected\n");
    assertThat(client.ask("CLUSTER", "COUNT-FAILURE-REPORTS", id("n3", 3))).isEqualTo(":1\r\n");
    assertThat(client.ask("CLUSTER", "COUNT-FAILURE-REPORTS", id("n2", 1))).isEqualTo(":0\r\n");
    assertThat(text(client, "CLUSTER", "INFO").lines())
        .contains(
            "cluster_state:ok", // clients would leave the shards that are served, too
            "cluster_slots_assigned:16384",
            "cluster_slots_ok:10923",
            "cluster_slots_fail:5461");
  }

  @Test
  void clientsAreSentToAPrimaryThatOnlyOthersHear() {
    port.table().lost(new NodeId("n3"));
    port.table().reported(new NodeId("n3"), new Tenure(3, 7));
    assertThat(client.ask("GET", "foo")).isEqualTo("-MOVED 12182 127.0.0.1:7203\r\n");
    assertThat(text(client, "CLUSTER", "NODES"))
        .contains(":7203@17002 master - 0 0 7 connected 10923-16383\n");
    assertThat(text(client, "CLUSTER", "INFO").lines())
        .contains("cluster_slots_pfail:5461", "cluster_slots_fail:0");
  }

  @Test
  void slotsOfASplitStayWithTheParentUntilTheChildServes() {
    ClusterMap active = Maps.active(Maps.of(3, 3));
    MapShard parent = active.shard(3);
    List<SlotRange> upper = List.of(new SlotRange(12000, 16383));
    MapShard founders = MapShard.of(4, upper, parent.copies(), parent.voters());
    MapShard child =
        new MapShard(
            4,
            "",
            upper,
            MapShard.State.PENDING,
            3,
            founders.placement(),
            parent.preferred(),
            founders.versions());
    port.table().adopt(active.edit().put(child).build());

    port.hear("n3", new Served(List.of(new Tenure(3, 7)), List.of(), List.of(), List.of(4)));
    assertThat(text(client, "CLUSTER", "NODES"))
        .contains(
            ":7203@17002 master - 0 0 7 connected 10923-16383\n",
            ":7204@17002 master - 0 0 0 connected\n");
    assertThat(client.ask("CLUSTER", "SLOTS")).contains(":10923\r\n:16383\r\n").startsWith("*3");
    assertThat(client.ask("CLUSTER", "SHARDS")).contains("slots\r\n*0\r\n", ":10923\r\n:16383");

    port.hear("n3", 7, 3, 4);
    assertThat(text(client, "CLUSTER", "NODES"))
        .contains(
            ":7203@17002 master - 0 0 7 connected 10923-11999\n",
            ":7204@17002 master - 0 0 7 connected 12000-16383\n");
    assertThat(client.ask("GET", "foo")).isEqualTo("-MOVED 12182 127.0.0.1:7204\r\n");
  }

  @Test
  void slotsNameNobodyWhoIsSilent() {
    port.table().lost(new NodeId("n3"));
    assertThat(client.ask("CLUSTER", "SLOTS"))
        .isEqualTo(
            "*3\r\n"
                + range(0, 5460, server(7001, id("n1", 1)), server(7101, id("n2", 1)))
                + range(5461, 10922, server(7102, id("n2", 2)))
                + range(10923, 16383, server(7003, id("n1", 3))));
  }

  /// Clients read from all standbys that are named, and some never ask the primary then.
  @Test
  void slotsNameNoStandbyThatCannotBeRead() {
    port.hear("n3", new Served(List.of(new Tenure(3, 6)), List.of()));
    assertThat(client.ask("CLUSTER", "SLOTS"))
        .contains(range(5461, 10922, server(7102, id("n2", 2))))
        .contains(range(10923, 16383, server(7203, id("n3", 3)), server(7003, id("n1", 3))));
    assertThat(client.ask("CLUSTER", "SHARDS")).containsOnlyOnce("$7\r\nloading\r\n");
  }

  @Test
  void slotsNameThePrimaryFirst() {
    port.hear("n1", 7, 1, 3);
    port.hear("n3", 6);
    assertThat(client.ask("CLUSTER", "SLOTS"))
        .isEqualTo(
            "*3\r\n"
                + range(0, 5460, server(7001, id("n1", 1)), server(7101, id("n2", 1)))
                + range(5461, 10922, server(7102, id("n2", 2)), server(7202, id("n3", 2)))
                + range(10923, 16383, server(7003, id("n1", 3)), server(7203, id("n3", 3))));
  }

  private static String range(int first, int last, String... servers) {
    return "*%d\r\n:%d\r\n:%d\r\n%s"
        .formatted(2 + servers.length, first, last, String.join("", servers));
  }

  private static String server(int port, String id) {
    return "*4\r\n$9\r\n127.0.0.1\r\n:%d\r\n$40\r\n%s\r\n*0\r\n".formatted(port, id);
  }

  @Test
  void shardsTellSlotsAndMembers() {
    String shards = client.ask("CLUSTER", "SHARDS");
    assertThat(shards)
        .startsWith("*3\r\n*4\r\n$5\r\nslots\r\n*2\r\n:0\r\n:5460\r\n$5\r\nnodes\r\n*2\r\n*14\r\n")
        .contains(
            "$2\r\nid\r\n$40\r\n%s\r\n$4\r\nport\r\n:7101\r\n$2\r\nip\r\n$9\r\n127.0.0.1\r\n"
                    .formatted(id("n2", 1))
                + "$8\r\nendpoint\r\n$9\r\n127.0.0.1\r\n$4\r\nrole\r\n$7\r\nreplica\r\n"
                + "$18\r\nreplication-offset\r\n:0\r\n$6\r\nhealth\r\n$6\r\nonline\r\n");
  }

  @Test
  void eachPortKnowsWhichMemberItIs() {
    assertThat(text(client, "CLUSTER", "MYID")).isEqualTo(id("n1", 1));
    assertThat(text(client, "CLUSTER", "MYSHARDID")).isEqualTo(HexId.ofShard(Maps.CLUSTER, 1));
    // the node passes for its standby
    NodeClient guest = port.node().connect(Entrance.NODE);
    assertThat(text(guest, "CLUSTER", "MYID")).isEqualTo(id("n1", 3));
    assertThat(text(guest, "CLUSTER", "NODES").lines())
        .filteredOn(line -> line.contains("myself"))
        .singleElement()
        .asString()
        .startsWith(id("n1", 3) + " 127.0.0.1:7003@17000 myself,slave");
    assertThat(text(guest, "CLUSTER", "NODES").replace("myself,", ""))
        .isEqualTo(text(client, "CLUSTER", "NODES").replace("myself,", ""));
    try (ShardPort standby = new ShardPort(3)) {
      serveAll(standby);
      assertThat(text(standby.node().connect(), "CLUSTER", "MYID")).isEqualTo(id("n1", 3));
    }
  }

  @Test
  void infoSaysThatAllIsWell() {
    assertThat(text(client, "CLUSTER", "INFO"))
        .isEqualTo(
            """
            cluster_state:ok
            cluster_slots_assigned:16384
            cluster_slots_ok:16384
            cluster_slots_pfail:0
            cluster_slots_fail:0
            cluster_known_nodes:6
            cluster_size:3
            cluster_current_epoch:6
            cluster_my_epoch:4
            """
                .replace("\n", "\r\n"));
    port.table().lost(new NodeId("n1"));
    port.hear("n2", 9, 1, 2, 3);
    assertThat(text(client, "CLUSTER", "INFO")).contains("cluster_state:ok");
    port.table().lost(new NodeId("n3")); // this node hears one of three
    assertThat(text(client, "CLUSTER", "INFO")).contains("cluster_state:fail");
    assertThat(text(client, "INFO", "cluster")).contains("cluster_enabled:1\r\n");
    assertThat(text(client, "INFO", "server")).contains("redis_mode:cluster\r\n");
    assertThat(client.ask("HELLO")).contains("$4\r\nmode\r\n$7\r\ncluster\r\n");
  }

  @Test
  void replicasAreThoseOfAPrimary() {
    assertThat(client.ask("CLUSTER", "REPLICAS", id("n1", 1)))
        .startsWith("*1\r\n$")
        .contains(id("n2", 1) + " 127.0.0.1:7101@17001 slave " + id("n1", 1))
        .isEqualTo(client.ask("CLUSTER", "SLAVES", id("n1", 1)));
    assertThat(client.ask("CLUSTER", "REPLICAS", id("n2", 1)))
        .isEqualTo("-ERR The specified node is not a master\r\n");
    assertThat(client.ask("CLUSTER", "REPLICAS", "x")).isEqualTo("-ERR Unknown node x\r\n");
  }

  @Test
  void linksAreConnectionsOfNodes() {
    port.links().add(new NodeLinkFacts(true, new NodeId("n2"), 1_700_000_000_000L, 0));
    assertThat(client.ask("CLUSTER", "LINKS"))
        .isEqualTo(
            "*1\r\n*12\r\n$9\r\ndirection\r\n$2\r\nto\r\n$4\r\nnode\r\n$40\r\n"
                + id("n2", 1)
                + "\r\n$11\r\ncreate-time\r\n:1700000000000\r\n$6\r\nevents\r\n$1\r\nr\r\n"
                + "$21\r\nsend-buffer-allocated\r\n:0\r\n$16\r\nsend-buffer-used\r\n:0\r\n");
  }

  @Test
  void tellsTheKeysOfASlot() {
    assertThat(client.ask("CLUSTER", "KEYSLOT", "x{bar}y")).isEqualTo(":5061\r\n");
    client.ask("MSET", "bar", "1", "{bar}2", "2", "{bar}3", "3");
    client.ask("SET", "hello", "1");
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "5061")).isEqualTo(":3\r\n");
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "5062")).isEqualTo(":0\r\n");
    assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", "866", "10"))
        .isEqualTo("*1\r\n$5\r\nhello\r\n");
    assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", "5061", "10"))
        .startsWith("*3\r\n")
        .contains("$3\r\nbar\r\n", "{bar}2", "{bar}3");
    assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", "5061", "2")).startsWith("*2\r\n");
    assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", "5061", "0")).isEqualTo("*0\r\n");
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "16384"))
        .isEqualTo("-ERR Invalid slot\r\n");
    assertThat(client.ask("CLUSTER", "GETKEYSINSLOT", "1", "-1"))
        .isEqualTo("-ERR Invalid slot or number of keys\r\n");
  }

  @Test
  void failoverIsAskedOfTheStandby() {
    assertThat(client.ask("CLUSTER", "FAILOVER"))
        .isEqualTo("-ERR You should send CLUSTER FAILOVER to a replica\r\n");
    port.node().group().becomeStandby("n2");
    assertThat(client.ask("CLUSTER", "FAILOVER")).isEqualTo("+OK\r\n");
    assertThat(port.node().group().requests()).hasSize(1);
    assertThat(client.ask("CLUSTER", "FAILOVER", "FORCE")).contains("fails over automatically");
    assertThat(port.node().group().requests()).hasSize(1);
  }

  @Test
  void changesAreTheMapsAffair() {
    for (String words :
        List.of(
            "ADDSLOTS 1",
            "DELSLOTS 1",
            "SETSLOT 1 STABLE",
            "FORGET x",
            "REPLICATE x",
            "RESET",
            "MEET 127.0.0.1 7000")) {
      assertThat(client.ask(("CLUSTER " + words).split(" ")))
          .startsWith("-ERR CLUSTER " + words.replaceAll(" .*", "") + " is not served: ")
          .contains("kv cluster create");
    }
  }

  @Test
  void nodeTellsOfItselfAndTakesItsFirstMap() {
    assertThat(text(client, "CLUSTER", "SELF"))
        .isEqualTo("n1 127.0.0.1:7000 127.0.0.1:17000 zone-a");
    assertThat(client.ask("CLUSTER", "MAP")).isEqualTo("$-1\r\n");
    assertThat(client.ask("CLUSTER", "ADOPT", "one\nmap\n")).isEqualTo("+OK\r\n");
    assertThat(client.ask("CLUSTER", "ADOPT", "one\nmap\n")).isEqualTo("+OK\r\n");
    assertThat(client.ask("CLUSTER", "ADOPT", "another"))
        .isEqualTo("-ERR the map is not taken: the node is in another cluster\r\n");
    assertThat(text(client, "CLUSTER", "MAP")).isEqualTo("one\nmap\n");
  }
}
