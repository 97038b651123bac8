package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.FakeMaps;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.commit.StandbyCopies;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.SteppedLoop;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.ForceControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PolicyControl;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.SingleNode;
import io.trivet.storage.time.SettableClock;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The router's decisions on node n1, without sockets or data. `bar` and `hello` are in shard 1,
/// `c` in shard 2 and `foo` in shard 3. The node has members of shards 1 and 3.
final class RouterTest {
  private static final CommandTable COMMANDS = CommandTable.of(AllCommands.declared());

  private final SettableClock clock = new SettableClock();
  private final SteppedLoop loop = new SteppedLoop(clock);
  private final ClusterTable table = new ClusterTable(new NodeId("n1"), clock);
  private final Role first = new Role();
  private final Role third = new Role();
  private final Outstanding inFlight = new Outstanding();

  @BeforeEach
  void serveAll() {
    table.adopt(Maps.of(3, 3));
    for (int shard = 1; shard <= 3; shard++) {
      table.heard(new NodeId("n" + shard), new Served(List.of(new Tenure(shard, 1)), List.of()));
    }
    third.become("standby");
  }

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
    first.become(role);

    assertThat(route(new Signpost(first, null, clock, loop, Entrance.MEMBER), lines))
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
    first.become(role);

    assertThat(route(port(1, first, entrance), lines)).isEqualTo(expected);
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
    first.become(one);
    third.become(three);

    assertThat(route(nodePort(), lines)).isEqualTo(expected);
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
    inFlight.shard = shard;

    assertThat(route(nodePort(), lines)).isEqualTo(expected);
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
    Maps.allowCrossShard(table);
    inFlight.shard = busyShard;

    assertThat(route(nodePort(), lines)).isEqualTo(expected);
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
    Maps.allowCrossShard(table);
    Signpost client = nodePort();
    Config shared = client.session().server().config();
    shared.set(List.of(new Setting("atomic-multi-key-commands", "no")), ConfigAccess.LOCAL);
    try {
      assertThat(route(client, line)).isEqualTo(expected);
    } finally {
      shared.set(List.of(new Setting("atomic-multi-key-commands", "yes")), ConfigAccess.LOCAL);
    }
  }

  @Test
  void shardPortsKeepTheRulesOfRedisCluster() {
    Maps.allowCrossShard(table);

    assertThat(route(port(1, first, Entrance.MEMBER), "MGET bar c")).isEqualTo("refuse CROSSSLOT");
    assertThat(route(port(1, first, Entrance.MEMBER), "MULTI; SWAPDB 0 1")).isEqualTo("refuse ERR");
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
    first.range = new SlotRange(0, 4_999);

    assertThat(route(entrance == Entrance.NODE ? nodePort() : port(1, first, entrance), lines))
        .isEqualTo(expected);
  }

  @Test
  void waitForAPrimaryCountsFromItsBeginning() {
    first.become("unsettled");
    Signpost client = port(1, first, Entrance.MEMBER);

    assertThat(route(client, "GET bar")).isEqualTo("wait Primary");
    clock.advanceMs(Router.WAIT_MS - 1);
    assertThat(route(client, "GET bar")).isEqualTo("wait Primary");
    clock.advanceMs(1);
    assertThat(route(client, "GET bar")).isEqualTo("refuse CLUSTERDOWN");
  }

  @Test
  void localRouteAllocatesNothing() {
    first.range = Objects.requireNonNull(table.facts().shard(1)).range();
    Request request = Request.of("SET", "bar", "1");
    CommandSpec spec = Objects.requireNonNull(COMMANDS.find(request));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Signpost alone = new Signpost(first, null, clock, loop, Entrance.MEMBER);
    for (Signpost client : List.of(alone, port(1, first, Entrance.MEMBER), nodePort())) {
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

  private Signpost port(int shard, GroupAccess group, Entrance entrance) {
    ClusterAccess cluster = table.seenFrom(shard, List::of, new FakeMaps(), new RunningShards());
    return new Signpost(group, cluster, clock, loop, entrance);
  }

  private Signpost nodePort() {
    Signpost client = port(0, new SingleNode(), Entrance.NODE);
    LocalShards members = new LocalShards(client.session().member());
    members.add(port(1, first, Entrance.MEMBER).session().member());
    members.add(port(3, third, Entrance.MEMBER).session().member());
    members.prefer(1);
    client.session().router().forNodePort(members, inFlight);
    return client;
  }

  /// Routes requests, does to the transaction what they would, and describes the last route.
  private static String route(Signpost client, String lines) {
    Transaction transaction = client.session().transaction();
    String last = "";
    for (String line : lines.split("; ", -1)) {
      Request request = Request.of(line.split(" ", -1));
      CommandSpec spec = Objects.requireNonNull(COMMANDS.find(request));
      Route route = client.route(spec, request);
      if (line.equals("MULTI")) {
        transaction.open();
      } else if (transaction.isOpen()) {
        transaction.queue(new Transaction.Queued(spec, request));
      } else if (line.startsWith("WATCH") && route instanceof Route.Local(int shard)) {
        transaction.watch(new Transaction.Watched(0, request.word(1), 0, 1, 1, 1), shard);
      }
      last = describe(route);
    }
    return last;
  }

  private static String describe(Route route) {
    return switch (route) {
      case Route.Local(int shard) -> "local " + shard;
      case Route.Forward forward -> "forward " + forward.kind() + " " + forward.shard().number();
      case Route.Scatter scatter ->
          "scatter "
              + scatter.kind()
              + " "
              + scatter.shards().stream().map(ShardFacts::number).toList();
      case Route.Coordinate to ->
          "coordinate " + to.home().number() + (to.local() == null ? " remote" : " local");
      case Route.Redirect(CommandError error) -> "redirect " + error.text();
      case Route.Wait wait -> "wait " + wait.getClass().getSimpleName();
      case Route.Refuse.Rejected(CommandError error) -> "refuse " + code(error.text());
      case Route.Refuse.Unroutable(Reply reply) ->
          "unroutable " + (reply instanceof Reply.Failure(String text) ? code(text) : "nil");
    };
  }

  private static String code(String error) {
    return error.substring(0, error.indexOf(' '));
  }

  /// A member of which only its role is known.
  private static final class Role implements GroupAccess {
    private static final NodeAddress PRIMARY = new NodeAddress("127.0.0.1", 7101);

    private ServingState serving = ServingState.SERVING;
    private long unsettledMs = Long.MAX_VALUE;
    private @Nullable SlotRange range;

    void become(String role) {
      unsettledMs = role.equals("changing") ? 0 : Long.MAX_VALUE;
      serving =
          switch (role) {
            case "primary" -> ServingState.SERVING;
            case "too few" -> new ServingState.TooFewCopies();
            case "standby" -> new ServingState.Standby(PRIMARY, () -> 0);
            case "voter" -> new ServingState.Voter(PRIMARY);
            default -> new ServingState.Unsettled();
          };
    }

    @Override
    public ServingState serving() {
      return serving;
    }

    @Override
    public @Nullable SlotRange range() {
      return range;
    }

    @Override
    public long unsettledMs() {
      return unsettledMs;
    }

    @Override
    public @Nullable GroupFacts facts() {
      return null;
    }

    @Override
    public StandbyCopies copies() {
      return new StandbyCopies();
    }

    @Override
    public FailoverControl failovers() {
      return new SingleNode().failovers();
    }

    @Override
    public @Nullable ForceControl forces() {
      return null;
    }

    @Override
    public @Nullable PolicyControl policies() {
      return null;
    }
  }

  /// Requests to at most one shard.
  private static final class Outstanding implements InFlight {
    private int shard;

    @Override
    public boolean isIdle() {
      return shard == 0;
    }

    @Override
    public boolean includes(int other) {
      return shard == other;
    }

    @Override
    public boolean includesOtherThan(int other) {
      return shard != 0 && shard != other;
    }

    @Override
    public boolean mayBeOvertaken(ClusterFacts facts) {
      return false;
    }

    @Override
    public int watchedShard() {
      return 0;
    }
  }
}
