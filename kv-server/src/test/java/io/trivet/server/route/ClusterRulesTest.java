package io.trivet.server.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.ShardPort;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Session;
import io.trivet.server.view.ServingState;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Where clients of a cluster are sent. `bar` is in slot 5061, of shard 1, whose port this is;
/// `foo` in slot 12182, of shard 3.
final class ClusterRulesTest {
  private static final String DOWN = "-CLUSTERDOWN The cluster is down\r\n";
  private static final String CROSS_SLOT =
      "-CROSSSLOT Keys in request don't hash to the same slot\r\n";
  private static final String MOVED_3 = "-MOVED 12182 127.0.0.1:7203\r\n";
  private static final String MOVED_1 = "-MOVED 5061 127.0.0.1:7101\r\n";

  private final ShardPort port = new ShardPort(1);
  private final NodeClient client = port.node().connect();

  @BeforeEach
  void serveAll() {
    port.node().group().becomePrimary(1, "n1", "n2");
    port.hear("n1", 1, 1);
    port.hear("n2", 1, 2);
    port.hear("n3", 1, 3);
  }

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  void servesItsOwnSlotsAndNamesWhoServesTheOthers() {
    assertThat(client.ask("SET", "bar", "1")).isEqualTo("+OK\r\n");
    assertThat(client.ask("GET", "bar")).isEqualTo("$1\r\n1\r\n");
    assertThat(client.ask("GET", "foo")).isEqualTo(MOVED_3);
    assertThat(client.ask("SET", "foo", "1")).isEqualTo(MOVED_3);
    assertThat(client.ask("WATCH", "foo")).isEqualTo(MOVED_3);
    assertThat(client.ask("BLPOP", "foo", "0")).isEqualTo(MOVED_3);
    assertThat(client.ask("ZINTER", "1", "foo")).isEqualTo(MOVED_3);
    assertThat(client.ask("SSUBSCRIBE", "foo")).isEqualTo(MOVED_3);
    assertThat(client.ask("SPUBLISH", "foo", "x")).isEqualTo(MOVED_3);
    assertThat(client.ask("PUBLISH", "foo", "x")).isEqualTo(":0\r\n");
    assertThat(client.ask("GET")).startsWith("-ERR wrong number of arguments");
    assertThat(client.ask("ZINTER", "x", "foo")).startsWith("-ERR");
  }

  /// Clients of a cluster add up what all members answer, and those of a node share its channels.
  @Test
  void tellsOfItsOwnSubscribersAndTheNodesPortOfAll() {
    NodeClient operator = port.node().connect(Entrance.NODE);
    try (ShardPort neighbour = new ShardPort(2)) {
      Session stranger = neighbour.node().connect().session();
      for (ChannelKind kind : ChannelKind.values()) {
        port.node().access().channels().add(kind, Bytes.utf8("bar"), stranger);
        port.node().access().channels().add(kind, Bytes.utf8("baz"), stranger);
        port.node().connect().ask(kind.began(), "bar");
      }
      for (String counts : List.of("NUMSUB", "SHARDNUMSUB")) {
        assertThat(client.ask("PUBSUB", counts, "bar")).endsWith(":1\r\n");
        assertThat(operator.ask("PUBSUB", counts, "bar")).endsWith(":2\r\n");
      }
      for (String names : List.of("CHANNELS", "SHARDCHANNELS")) {
        assertThat(client.ask("PUBSUB", names)).isEqualTo("*1\r\n$3\r\nbar\r\n");
        assertThat(operator.ask("PUBSUB", names)).startsWith("*2");
      }
      assertThat(client.ask("PUBSUB", "NUMPAT")).isEqualTo(":1\r\n");
      assertThat(operator.ask("PUBSUB", "NUMPAT")).isEqualTo(":2\r\n");
    }
  }

  @Test
  void nodeThatIsCutOffSendsItsClientsAwayUntilItHearsAnother() {
    NodeClient operator = port.node().connect(Entrance.NODE);
    port.node().group().becomeStandby(null);
    cutOff(1_900);
    assertThat(client.isClosed()).isFalse();
    cutOff(100);
    assertThat(client.isClosed()).isTrue();
    for (String subcommand : List.of("SLOTS", "SHARDS", "NODES")) {
      assertThat(operator.ask("CLUSTER", subcommand)).startsWith("-CLUSTERDOWN This node hears no");
    }
    port.hear("n3", 1);
    assertThat(operator.ask("CLUSTER", "SLOTS")).startsWith("*3");
    assertThat(port.node().connect().session().isShutOut()).isFalse();
  }

  @Test
  void standbyThatIsCutOffKeepsItsClientsWhileItCanBeRead() {
    port.node().group().becomeStandby("n2");
    port.hear("n2", 2, 1, 2);
    cutOff(2_000);
    assertThat(client.isClosed()).isFalse();
    port.node().group().staleness(5_001);
    port.node().sweep();
    assertThat(client.isClosed()).isTrue();
  }

  /// In a larger cluster a shard may have its majority among the few.
  @Test
  void nodeThatKnowsAPrimaryIsNotCutOff() {
    port.table().lost(new NodeId("n2"));
    port.table().lost(new NodeId("n3"));
    port.node().pass(2_000);
    assertThat(client.ask("CLUSTER", "SLOTS")).startsWith("*3");
  }

  /// It may wait for FAILOVER FORCE, or for CONFIG SET min-in-sync.
  @Test
  void shardThatHasItsMajorityAmongTheFewKeepsItsPortOpen() {
    ClusterMap larger = Maps.of(Maps.CLUSTER, 2, 5, 3);
    port.table().adopt(larger);
    port.node().group().serving(new ServingState.Unsettled());
    cutOff(2_000);
    assertThat(client.isClosed()).isTrue();
    port.hear(
        larger.shards().getFirst().voters().getFirst().text(), new Served(List.of(), List.of()));
    assertThat(port.node().connect().session().isShutOut()).isFalse();
  }

  private void cutOff(int forMs) {
    port.hear("n1", 1);
    port.table().lost(new NodeId("n2"));
    port.table().lost(new NodeId("n3"));
    port.node().pass(forMs);
    port.node().sweep();
  }

  @Test
  void wantsAllKeysInOneSlot() {
    assertThat(client.ask("MSET", "bar", "1", "{bar}2", "2")).isEqualTo("+OK\r\n");
    assertThat(client.ask("MGET", "bar", "hello")).isEqualTo(CROSS_SLOT); // both of shard 1
    assertThat(client.ask("MGET", "foo", "bar")).isEqualTo(CROSS_SLOT);
    assertThat(client.ask("MGET", "foo", "bar", "foo")).isEqualTo(CROSS_SLOT);
    assertThat(client.ask("MGET", "foo", "{foo}1")).isEqualTo(MOVED_3);
    assertThat(client.ask("SUNIONSTORE", "bar", "hello")).isEqualTo(CROSS_SLOT);
  }

  @Test
  void servesOtherNodesAllKeysOfItsShard() {
    NodeClient peer = port.node().connect(Entrance.PEER);
    assertThat(peer.ask("MSET", "bar", "1", "hello", "2")).isEqualTo("+OK\r\n");
    assertThat(peer.ask("MGET", "bar", "foo")).isEqualTo(CROSS_SLOT);
    assertThat(peer.ask("GET", "foo")).startsWith(MOVED_3);
  }

  @Test
  void voterNamesItsPrimaryForCommandsWithoutKeys() {
    port.node().group().serving(new ServingState.Voter(null));
    port.hear("n1", 2);
    port.hear("n2", 2, 1, 2);
    assertThat(client.ask("SCAN", "0")).isEqualTo("-MOVED 0 127.0.0.1:7101\r\n");
    assertThat(client.ask("DBSIZE")).isEqualTo("-MOVED 0 127.0.0.1:7101\r\n");
  }

  @Test
  void standbyAnswersNoOtherNode() {
    assertThat(client.ask("CONFIG", "SET", "standby-reads", "yes")).isEqualTo("+OK\r\n");
    port.node().group().becomeStandby("n2");
    port.hear("n1", 2);
    port.hear("n2", 2, 1, 2);
    assertThat(client.ask("GET", "bar")).isEqualTo("$-1\r\n");
    assertThat(port.node().connect(Entrance.PEER).ask("GET", "bar")).startsWith(MOVED_1);
    assertThat(port.node().connect(Entrance.PEER).ask("DBSIZE")).startsWith(DOWN);
    assertThat(port.node().connect(Entrance.PEER).ask("FLUSHALL")).startsWith(DOWN);
  }

  @Test
  void errorStatisticsOmitRefusalsThatAnotherNodeRetries() {
    assertThat(port.node().connect(Entrance.PEER).ask("GET")).startsWith("-ERR");
    port.node().group().becomeStandby("n2");
    port.hear("n1", 2);
    port.hear("n2", 2, 1, 2);
    assertThat(port.node().connect(Entrance.PEER).ask("DBSIZE")).startsWith(DOWN);
    assertThat(port.node().connect(Entrance.PEER).ask("GET", "bar")).startsWith(MOVED_1);
    assertThat(client.ask("GET", "bar")).startsWith(MOVED_1);

    assertThat(client.ask("INFO", "errorstats"))
        .doesNotContain("CLUSTERDOWN")
        .contains("errorstat_ERR:count=1", "errorstat_MOVED:count=1");
  }

  @Test
  void executesATransactionWhereAllItsKeysAre() {
    client.ask("MULTI");
    client.ask("SET", "bar", "1");
    client.ask("PING");
    client.ask("GET", "bar");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n+OK\r\n+PONG\r\n$1\r\n1\r\n");
    client.ask("MULTI");
    assertThat(client.ask("SET", "foo", "1")).isEqualTo(MOVED_3);
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
    client.ask("MULTI");
    client.ask("SET", "bar", "2");
    client.ask("SET", "hello", "2");
    assertThat(client.ask("EXEC")).isEqualTo(CROSS_SLOT);
    assertThat(client.ask("EXEC")).isEqualTo("-ERR EXEC without MULTI\r\n");
    assertThat(client.ask("GET", "bar")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void standbySendsToThePrimaryAndAnswersReadersThatTakeOldAnswers() {
    client.ask("SET", "bar", "1");
    port.node().group().becomeStandby("n2");
    port.hear("n1", 2);
    port.hear("n2", 2, 1, 2);
    assertThat(client.ask("GET", "bar")).isEqualTo(MOVED_1);
    assertThat(client.ask("SET", "bar", "2")).isEqualTo(MOVED_1);
    assertThat(client.ask("SPUBLISH", "bar", "1")).isEqualTo(":0\r\n");
    assertThat(client.ask("SSUBSCRIBE", "foo")).isEqualTo(MOVED_3);
    assertThat(client.ask("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(client.ask("FLUSHALL")).startsWith("-READONLY");
    client.ask("READONLY");
    assertThat(client.ask("GET", "bar")).isEqualTo("$1\r\n1\r\n");
    assertThat(client.ask("SET", "bar", "2")).isEqualTo(MOVED_1);
    assertThat(client.ask("GET", "foo")).isEqualTo(MOVED_3);
    port.node().group().staleness(5_001);
    assertThat(client.ask("GET", "bar")).startsWith("-MASTERDOWN");
    client.ask("READWRITE");
    assertThat(client.ask("GET", "bar")).isEqualTo(MOVED_1);
  }

  @Test
  void standbyAcceptsTrackingAndSendsTrackedReadsToThePrimary() {
    port.node().group().becomeStandby("n2");
    port.hear("n1", 2);
    port.hear("n2", 2, 1, 2);
    client.ask("READONLY");
    assertThat(client.ask("CLIENT", "TRACKING", "ON", "BCAST")).contains("by a primary only");
    assertThat(client.ask("CLIENT", "TRACKING", "ON")).isEqualTo("+OK\r\n");
    assertThat(client.ask("GET", "bar")).isEqualTo(MOVED_1);
    client.ask("CLIENT", "TRACKING", "OFF");
    assertThat(client.ask("GET", "bar")).isEqualTo("$-1\r\n");
  }

  @Test
  void primaryWithTooFewCopiesReads() {
    port.node().group().serving(new ServingState.TooFewCopies());
    assertThat(client.ask("SET", "bar", "2")).startsWith("-NOREPLICAS");
    assertThat(client.ask("FLUSHALL")).startsWith("-NOREPLICAS");
    assertThat(client.ask("GET", "bar")).isEqualTo("$-1\r\n");
    assertThat(client.ask("SET", "foo", "2")).isEqualTo(MOVED_3);
  }

  /// What the node itself executes for them: their other commands are for other members as well.
  @Test
  void clientsOfTheNodesOwnPortHearOfOneShardOnly() {
    NodeClient own = port.node().connect(Entrance.NODE);
    port.node().group().serving(new ServingState.TooFewCopies());
    assertThat(own.ask("SET", "bar", "2")).startsWith("-SHARDDOWN Shard 1 takes no writes");
    port.node().group().becomeStandby("n2");
    assertThat(own.ask("FLUSHALL")).startsWith("-SHARDDOWN No primary serves shard 1");
    port.node().group().serving(new ServingState.Unsettled());
    port.hear("n1", 1);
    port.node().pass(1_500);
    assertThat(own.ask("FLUSHALL")).startsWith("-SHARDDOWN No primary serves shard 1");
    assertThat(own.ask("GET", "bar")).startsWith("-SHARDDOWN No primary serves shard 1");
  }

  @Test
  void holdsACommandBackUntilItsShardIsServed() {
    port.hear("n3", 1);
    assertThat(client.ask("GET", "foo")).isEmpty();
    port.node().pass(1_400);
    assertThat(client.take()).isEmpty();
    port.hear("n1", 2, 1, 3);
    assertThat(client.take()).isEqualTo("-MOVED 12182 127.0.0.1:7003\r\n");
  }

  @Test
  void saysInTimeThatAShardIsDown() {
    for (int outage = 0; outage < 2; outage++) {
      port.hear("n3", 1);
      client.ask("GET", "foo");
      port.node().pass(1_100);
      port.hear("n2", 1); // other news do not end the wait, nor begin it anew
      port.hear("n2", 1, 2);
      port.node().pass(399);
      assertThat(client.take()).isEmpty();
      port.node().pass(1);
      assertThat(client.take()).isEqualTo(DOWN);
      assertThat(client.ask("GET")).startsWith("-ERR wrong number"); // waits for nothing
      port.hear("n3", 1, 3);
      assertThat(client.ask("GET", "foo")).isEqualTo(MOVED_3);
    }
  }

  /// Else a client would get its answers later and later, those of other commands too.
  @Test
  void shardThatIsDownHoldsNobodyBack() {
    port.hear("n3", 1);
    port.node().pass(900);
    client.send("GET", "foo");
    client.send("GET", "foo");
    client.send("PING");
    port.node().pass(599);
    assertThat(client.take()).isEmpty();
    port.node().pass(1);
    assertThat(client.take()).isEqualTo(DOWN + DOWN + "+PONG\r\n");
    assertThat(port.node().connect().ask("GET", "foo")).isEqualTo(DOWN);
  }

  @Test
  void nodeThatBeginsWaitsForTheOthers() {
    try (ShardPort begun = new ShardPort(1)) {
      begun.node().group().serving(new ServingState.Unsettled());
      NodeClient early = begun.node().connect();
      assertThat(early.ask("GET", "bar")).isEmpty();
      begun.node().pass(1_499);
      assertThat(early.take()).isEmpty();
      begun.node().pass(1);
      assertThat(early.take() + early.ask("GET", "foo")).isEqualTo(DOWN + DOWN);
    }
  }

  /// As after a lost disk. The clients of a node's own port know nothing of slots.
  @Test
  void nodeThatAwaitsItsMembersServesNothingThoughTheOthersDo() {
    try (ShardPort own = new ShardPort(0)) {
      own.hear("n2", 2, 1, 2);
      own.hear("n3", 1, 3);
      NodeClient early = own.node().connect();
      assertThat(List.of("GET foo", "MGET foo bar", "SPUBLISH foo x", "CONFIG SET min-in-sync 2"))
          .allSatisfy(line -> assertThat(early.ask(line.split(" "))).startsWith("-CLUSTERDOWN"));
      assertThat(early.ask("CLUSTER", "INFO")).contains("cluster_state:fail");
      assertThat(early.ask("CLUSTER", "SLOTS")).startsWith("*3");
      assertThat(own.node().connect(Entrance.NODE).ask("CLUSTER", "INFO"))
          .contains("cluster_state:ok");
    }
  }

  @Test
  void nodeThatAwaitsItsMembersAfterAConversionIsLoading() {
    try (ShardPort own = new ShardPort(0, 1)) {
      NodeClient early = own.node().connect();
      assertThat(early.ask("INFO", "persistence")).contains("\nloading:0");
      String source = ConvertedFrom.node(new NodeId("n1"));
      own.table().adopt(Maps.of(3, 1).edit().setting(ConvertedFrom.SETTING, source).build());

      assertThat(List.of("GET foo", "MSET foo 1 bar 2", "DBSIZE"))
          .allSatisfy(line -> assertThat(early.ask(line.split(" "))).startsWith("-LOADING"));
      assertThat(early.ask("INFO", "persistence")).contains("\nloading:1");
      assertThat(own.node().connect(Entrance.NODE).ask("INFO", "persistence"))
          .contains("\nloading:0");
    }
  }

  @Test
  void waitsAnewForEachOutage() {
    port.hear("n3", 1);
    client.ask("GET", "foo");
    port.node().pass(1_400);
    port.hear("n3", 1, 3);
    assertThat(client.take()).isEqualTo(MOVED_3);
    port.hear("n3", 1);
    client.ask("GET", "foo");
    port.node().pass(1_499);
    assertThat(client.take()).isEmpty();
    port.node().pass(1);
    assertThat(client.take()).isEqualTo(DOWN);
  }

  @Test
  void memberThatServesNoMoreSendsNobodyToItself() {
    port.node().group().serving(new ServingState.Unsettled());
    client.send("SET", "bar", "1");
    NodeClient other = port.node().connect();
    other.send("DBSIZE");
    assertThat(client.take() + other.take()).isEmpty();
    port.node().group().becomePrimary(3, "n1");
    port.hear("n1", 3, 1);
    assertThat(client.take()).isEqualTo("+OK\r\n");
    assertThat(other.take()).startsWith(":");
  }

  @Test
  void clientThatLeavesWhileItWaitsIsForgotten() {
    port.hear("n3", 1);
    client.send("GET", "foo");
    client.disconnect();
    port.hear("n3", 1, 3);
    port.node().pass(2_000);
    assertThat(client.take()).isEqualTo("<closed>");
  }

  @Test
  void hasOneDatabaseBeforePeerVersion3() {
    String refusal =
        " is not allowed in cluster mode with a database other than 0 before peer version 3:"
            + " upgrade all nodes and remove max-peer-version\r\n";
    for (NodeClient each : List.of(client, port.node().connect(Entrance.NODE))) {
      assertThat(each.ask("SELECT", "0")).isEqualTo("+OK\r\n");
      assertThat(each.ask("SELECT", "1")).isEqualTo("-ERR SELECT" + refusal);
      each.ask("SET", "bar", "1");
      assertThat(each.ask("MOVE", "bar", "1")).isEqualTo("-ERR MOVE" + refusal);
      assertThat(each.ask("COPY", "bar", "{bar}2", "DB", "1")).isEqualTo("-ERR COPY" + refusal);
      assertThat(each.ask("COPY", "bar", "{bar}2", "DB", "0", "REPLACE")).isEqualTo(":1\r\n");
      assertThat(each.ask("EVAL", "return redis.call('select', 1)", "1", "bar"))
          .startsWith("-ERR SELECT is not allowed");
      each.ask("MULTI");
      assertThat(each.ask("SELECT", "1")).isEqualTo("-ERR SELECT" + refusal);
      assertThat(each.ask("EXEC")).startsWith("-EXECABORT");
      assertThat(each.ask("GET", "bar")).isEqualTo("$1\r\n1\r\n");
    }
  }

  /// The replies are those of Valkey 9.1 with `cluster-databases 16`.
  @Test
  void hasNumberedDatabasesThatCannotBeSwapped() {
    Maps.raisePeerVersion(port.table());
    client.ask("SET", "bar", "1");
    assertThat(client.ask("COPY", "bar", "{bar}2", "DB", "1")).isEqualTo(":1\r\n");
    assertThat(client.ask("MOVE", "bar", "1")).isEqualTo(":1\r\n");
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "5061")).isEqualTo(":0\r\n");
    assertThat(client.ask("SELECT", "16")).isEqualTo("-ERR DB index is out of range\r\n");
    assertThat(client.ask("SELECT", "1")).isEqualTo("+OK\r\n");
    assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "5061")).isEqualTo(":2\r\n");
    assertThat(client.ask("COPY", "bar", "foo", "DB", "2")).isEqualTo(CROSS_SLOT);
    assertThat(client.ask("SWAPDB", "0", "1"))
        .isEqualTo("-ERR SWAPDB is not allowed in cluster mode\r\n");
    assertThat(client.ask("GET", "bar")).isEqualTo("$1\r\n1\r\n");
    assertThat(client.ask("MOVE", "foo", "2")).isEqualTo(MOVED_3);
  }

  /// A shard does not have the others, and would take them for missing.
  @Test
  void sortsByKeysOfTheSameSlotOnly() {
    client.ask("RPUSH", "{bar}", "1", "2");
    client.ask("MSET", "{bar}w1", "9", "{bar}w2", "8");
    assertThat(client.ask("SORT", "{bar}", "BY", "{bar}w*")).endsWith("2\r\n$1\r\n1\r\n");
    assertThat(client.ask("SORT", "{bar}", "BY", "w*")).startsWith("-ERR BY option of SORT denied");
    assertThat(client.ask("SORT_RO", "{bar}", "BY", "no", "GET", "#", "GET", "w*{bar}"))
        .startsWith("-ERR GET option of SORT denied");
    assertThat(client.ask("SORT", "{bar}", "BY", "no", "GET", "#")).startsWith("*2");
  }
}
