package io.trivet.server.route;

import static io.trivet.server.route.RouterFixture.COMMANDS;
import static io.trivet.server.route.RouterFixture.route;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Signpost;
import io.trivet.server.session.Transaction;
import io.trivet.storage.value.Bytes;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The router's decisions on node n1, without sockets or data. `bar` and `hello` are in shard 1,
/// `c` in shard 2 and `foo` in shard 3. The node has members of shards 1 and 3.
final class RouterTest {
  private final RouterFixture node = new RouterFixture(3);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          primary   | SET bar 1     | local 0
          too few   | GET bar       | local 0
          too few   | SET bar 1     | refuse NOREPLICAS
          standby   | SET bar 1     | refuse READONLY
          standby   | GET bar       | redirect MOVED 5061 127.0.0.1:7101
          standby   | PING          | local 0
          voter     | SET bar 1     | redirect MOVED 5061 127.0.0.1:7101
          unsettled | GET bar       | refuse CLUSTERDOWN
          changing  | GET bar       | wait Role
          changing  | PING          | local 0
          """)
  void routesByRoleWithoutACluster(String role, String lines, String expected) {
    node.first.become(role);

    assertThat(route(new Signpost(node.first, null, node.clock, node.loop, Entrance.MEMBER), lines))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MEMBER | primary   | GET bar        | local 1
          MEMBER | primary   | GET foo        | redirect MOVED 12182 127.0.0.1:7203
          MEMBER | primary   | MGET bar hello | refuse CROSSSLOT
          MEMBER | primary   | SWAPDB 0 1     | refuse ERR
          MEMBER | too few   | SET bar 1      | refuse NOREPLICAS
          MEMBER | standby   | FLUSHALL       | refuse READONLY
          MEMBER | standby   | DBSIZE         | local 1
          MEMBER | unsettled | GET bar        | wait Primary
          PEER   | primary   | MGET bar hello | local 1
          PEER   | primary   | MGET bar foo   | refuse CROSSSLOT
          PEER   | standby   | DBSIZE         | refuse CLUSTERDOWN
          PEER   | standby   | PUBLISH a b    | local 1
          PEER   | unsettled | GET bar        | refuse CLUSTERDOWN
          """)
  void routesBySlotAtAMember(Entrance entrance, String role, String lines, String expected) {
    node.first.become(role);

    assertThat(route(node.port(1, node.first, entrance), lines)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          primary | standby | GET bar                          | local 1
          primary | standby | RENAME bar hello                 | local 1
          primary | standby | GET c                            | forward COMMAND 2
          primary | standby | GET foo                          | forward COMMAND 3
          primary | primary | GET foo                          | local 3
          standby | primary | GET bar                          | forward COMMAND 1
          standby | primary | INFO                             | local 1
          standby | primary | EVAL x 0                         | forward COMMAND 1
          too few | standby | SET bar 1                        | refuse SHARDDOWN
          primary | standby | BLPOP c 0                        | forward BLOCKING 2
          primary | standby | BLPOP c x                        | unroutable ERR
          primary | standby | WATCH c                          | forward WATCH 2
          primary | standby | MGET bar c                       | scatter KEYS [1, 2, 3]
          primary | standby | MSET bar 1 c                     | unroutable ERR
          primary | primary | RENAME bar foo                   | unroutable CROSSSLOT
          primary | standby | FLUSHALL                         | scatter ALL [1, 2, 3]
          primary | standby | WAIT 1 0                         | scatter COPIES [1]
          primary | standby | SET c 1; GET bar; WAIT 1 0       | scatter COPIES [2]
          primary | standby | MULTI; GET c                     | local 1
          primary | standby | MULTI; GET c; EXEC               | forward TRANSACTION 2
          primary | primary | MULTI; GET foo; EXEC             | local 3
          primary | primary | MULTI; GET foo; GET bar; EXEC    | unroutable CROSSSLOT
          primary | standby | MULTI; GET c; CLIENT ID; EXEC    | unroutable ERR
          primary | primary | WATCH foo; WATCH bar             | unroutable CROSSSLOT
          primary | primary | WATCH foo; MULTI; PING; EXEC     | local 3
          primary | primary | WATCH foo; MULTI; GET bar; EXEC  | unroutable CROSSSLOT
          """)
  void routesToAnyShardFromTheNodePort(String one, String three, String lines, String expected) {
    node.first.become(one);
    node.third.become(three);

    assertThat(route(node.nodePort(), lines)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2 | GET bar            | local 1
          1 | GET bar            | wait Earlier
          2 | GET c              | forward COMMAND 2
          2 | BLPOP c 0          | wait Earlier
          2 | PUBLISH a b        | wait Earlier
          2 | DBSIZE             | wait Earlier
          2 | CLIENT TRACKING ON | wait Earlier
          2 | PING               | local 1
          """)
  void neverOvertakesForwardedRequests(int shard, String lines, String expected) {
    node.inFlight.shard = shard;

    assertThat(route(node.nodePort(), lines)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 | MGET bar hello                    | local 1
          0 | MGET c c foo                      | coordinate 2 remote
          0 | RENAME c foo                      | coordinate 2 remote
          0 | MSET bar 1 c                      | unroutable ERR
          0 | BLPOP c foo 0                     | coordinate 2 remote
          0 | FLUSHALL                          | coordinate 1 remote
          0 | SWAPDB 0 1                        | coordinate 1 remote
          0 | SORT c BY w*                      | coordinate 2 remote
          0 | DBSIZE                            | scatter ALL [1, 2, 3]
          0 | KEYS *                            | scatter ALL [1, 2, 3]
          0 | MULTI; KEYS *; EXEC               | coordinate 1 remote
          0 | WATCH c                           | scatter VERSIONS [1, 2, 3]
          0 | WATCH bar                         | local 1
          0 | WATCH bar; MULTI; GET bar; EXEC   | local 1
          0 | WATCH bar; MULTI; GET c; EXEC     | coordinate 2 remote
          0 | MULTI; GET c; MIGRATE h 1 c 0 1; CLIENT ID; EXEC | coordinate 2 remote
          0 | MULTI; GET foo; MIGRATE h 1 c 0 1; EXEC | unroutable ERR
          0 | MULTI; SCRIPT FLUSH; EXEC         | unroutable ERR
          0 | MULTI; GET c; EXEC                | forward TRANSACTION 2
          0 | MULTI; GET c; SET foo 1; EXEC     | coordinate 3 remote
          0 | MULTI; GET c; CLIENT ID; EXEC     | coordinate 2 remote
          0 | MULTI; SET c 1; PUBLISH a b; EXEC | coordinate 2 remote
          0 | MULTI; SET bar 1; PUBLISH a b; EXEC | local 1
          0 | MULTI; PUBLISH a b; EVAL x 1 c; EXEC | forward TRANSACTION 2
          0 | MULTI; SWAPDB 0 1                 | local 1
          0 | MULTI; DBSIZE; EXEC               | coordinate 1 remote
          0 | MSET c 1 foo 1; WAIT 1 0          | scatter COPIES [2, 3]
          2 | MGET c foo                        | wait Earlier
          2 | EVAL x 1 c                        | forward COMMAND 2
          2 | EVAL x 1 bar                      | wait Earlier
          2 | EVAL x 1 c; GET c                 | forward COMMAND 2
          2 | EVAL x 1 c; GET bar               | wait Earlier
          2 | EVAL x 1 c; GET foo               | wait Earlier
          """)
  void coordinatesOnceEveryShardIsUpgraded(int busyShard, String lines, String expected) {
    Maps.allowCrossShard(node.table);
    node.inFlight.shard = busyShard;

    assertThat(route(node.nodePort(), lines)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          foo       | BLPOP bar c foo 0       | coordinate 3 remote
          foo       | BLMPOP 0 2 bar foo LEFT | coordinate 3 remote
          foo       | BLPOP bar c 0           | coordinate 1 local
          foo       | LMPOP 2 bar foo LEFT    | coordinate 1 local
          foo       | BLMPOP 0 9 bar foo LEFT | local 1
          foo c     | BLPOP bar c foo 0       | coordinate 2 remote
          foo c     | BLPOP bar foo c 0       | coordinate 3 remote
          c foo     | BLPOP bar c foo 0       | coordinate 3 remote
          foo bar   | BLPOP bar c foo 0       | coordinate 1 local
          foo nil   | BLPOP bar c foo 0       | coordinate 1 local
          large foo | BLPOP bar c foo 0       | coordinate 1 local
          """)
  void aBlockingPopGoesToItsFirstKeyThatHadElements(String sources, String line, String expected) {
    Maps.allowCrossShard(node.table);
    node.startCoordinator(1);
    Signpost client = node.nodePort();
    Request pop = Request.of("BLPOP", "bar", "c", "foo", "large", "0");
    Call call = Objects.requireNonNull(RouterFixture.COMMANDS.find(pop)).parse(pop);
    for (String source : sources.split(" ", -1)) {
      int replyBytes = source.equals("large") ? ReadyKeys.MAX_REPLY_BYTES + 1 : 30;
      client.router().popped(call, source.equals("nil") ? null : Bytes.utf8(source), replyBytes);
    }

    assertThat(route(client, line)).isEqualTo(expected);
  }

  @Test
  void aBlockingPopStaysLocalIfItsUsualShardIsDownOrKeepsNoReceipts() throws ConfigSetException {
    Maps.allowCrossShard(node.table);
    node.startCoordinator(1);
    Signpost client = node.nodePort();
    String line = "BLPOP bar foo 0";
    Request pop = Request.of(line.split(" ", -1));
    client
        .router()
        .popped(
            Objects.requireNonNull(RouterFixture.COMMANDS.find(pop)).parse(pop),
            Bytes.utf8("foo"),
            30);
    Config shared = client.session().server().config();
    shared.set(List.of(new Setting("write-policy", "primary")), ConfigAccess.LOCAL);
    try {
      assertThat(route(client, line)).isEqualTo("coordinate 1 local");
    } finally {
      shared.set(List.of(new Setting("write-policy", "in-sync")), ConfigAccess.LOCAL);
    }
    assertThat(route(client, line)).isEqualTo("coordinate 3 remote");

    node.table.heard(new NodeId("n3"), new Served(List.of(), List.of()));

    assertThat(route(client, line)).isEqualTo("coordinate 1 local");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MSET c 1 foo 1   | scatter KEYS [1, 2, 3]
          FLUSHALL         | scatter ALL [1, 2, 3]
          MSETNX c 1 foo 1 | coordinate 2 remote
          SWAPDB 0 1       | coordinate 1 remote
          """)
  void splitsWhatItCanIfAtomicityIsOff(String line, String expected) throws ConfigSetException {
    Maps.allowCrossShard(node.table);
    Signpost client = node.nodePort();
    Config shared = client.session().server().config();
    shared.set(List.of(new Setting("atomic-multi-key-commands", "no")), ConfigAccess.LOCAL);
    try {
      assertThat(route(client, line)).isEqualTo(expected);
    } finally {
      shared.set(List.of(new Setting("atomic-multi-key-commands", "yes")), ConfigAccess.LOCAL);
    }
  }

  /// The request was for a shard that had the slots up to `last`, and is now shards 1 and 2, or all
  /// three.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          yes | 10000 | GET bar      | forward COMMAND 1
          yes | 10000 | MGET bar c c | coordinate 2 remote
          no  | 10000 | MGET bar c c | scatter KEYS [1, 2, 3]
          yes | 10000 | FLUSHALL     | scatter ALL [1, 2]
          yes | 16383 | FLUSHALL     | coordinate 1 remote
          yes | 10000 | WAIT 0 0     | scatter COPIES [1, 2]
          """)
  void reroutesAfterASplitByTheSameRules(String isAtomic, int last, String line, String expected)
      throws ConfigSetException {
    Maps.allowCrossShard(node.table);
    Signpost client = node.nodePort();
    Request request = Request.of(line.split(" ", -1));
    CommandSpec spec = Objects.requireNonNull(COMMANDS.find(request));
    Config shared = client.session().server().config();
    shared.set(List.of(new Setting("atomic-multi-key-commands", isAtomic)), ConfigAccess.LOCAL);
    try {
      Route route =
          client
              .router()
              .reroute(
                  spec, request, new Transaction(), new SlotRange(0, last), node.table.facts());
      assertThat(RouterFixture.describe(route)).isEqualTo(expected);
    } finally {
      shared.set(List.of(new Setting("atomic-multi-key-commands", "yes")), ConfigAccess.LOCAL);
    }
  }

  @Test
  void waitCoversAllShardsAfterAQueuedScript() {
    Maps.allowCrossShard(node.table);
    Signpost client = node.nodePort();
    route(client, "MULTI; EVAL x 1 c; EXEC");
    client.session().transaction().close();

    assertThat(route(client, "WAIT 1 0")).isEqualTo("scatter COPIES [1, 2, 3]");
  }

  @Test
  void shardPortsKeepTheRulesOfRedisCluster() {
    Maps.allowCrossShard(node.table);

    assertThat(route(node.port(1, node.first, Entrance.MEMBER), "MGET bar c"))
        .isEqualTo("refuse CROSSSLOT");
    assertThat(route(node.port(1, node.first, Entrance.MEMBER), "MULTI; SWAPDB 0 1"))
        .isEqualTo("refuse ERR");
  }

  /// Shard 1 has given slots from 5000 on, among them that of `bar`, to a shard that is not known
  /// yet.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MEMBER | GET hello      | local 1
          MEMBER | GET bar        | wait Primary
          PEER   | GET bar        | refuse CLUSTERDOWN
          PEER   | MGET hello bar | refuse CROSSSLOT
          NODE   | GET bar        | forward COMMAND 1
          """)
  void memberServesByItsCommittedRange(Entrance entrance, String lines, String expected) {
    node.first.range = new SlotRange(0, 4_999);

    assertThat(
            route(
                entrance == Entrance.NODE ? node.nodePort() : node.port(1, node.first, entrance),
                lines))
        .isEqualTo(expected);
  }

  @Test
  void waitForAPrimaryCountsFromItsBeginning() {
    node.first.become("unsettled");
    Signpost client = node.port(1, node.first, Entrance.MEMBER);

    assertThat(route(client, "GET bar")).isEqualTo("wait Primary");
    node.clock.advanceMs(Router.WAIT_MS - 1);
    assertThat(route(client, "GET bar")).isEqualTo("wait Primary");
    node.clock.advanceMs(1);
    assertThat(route(client, "GET bar")).isEqualTo("refuse CLUSTERDOWN");
  }

  @Test
  void localRouteAllocatesNothing() {
    node.first.range = Objects.requireNonNull(node.table.facts().shard(1)).range();
    Request request = Request.of("SET", "bar", "1");
    CommandSpec spec = Objects.requireNonNull(COMMANDS.find(request));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Signpost alone = new Signpost(node.first, null, node.clock, node.loop, Entrance.MEMBER);
    for (Signpost client :
        List.of(alone, node.port(1, node.first, Entrance.MEMBER), node.nodePort())) {
      Route local = client.route(spec, request);
      assertThat(local).isInstanceOf(Route.Local.class);
      long before = threads.getCurrentThreadAllocatedBytes();
      int routes = 10_000;
      for (int i = 0; i < routes; i++) {
        client.route(spec, request);
      }

      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(routes);
    }
  }
}
