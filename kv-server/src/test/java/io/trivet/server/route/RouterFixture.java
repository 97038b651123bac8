package io.trivet.server.route;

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
import io.trivet.server.crossshard.host.IdleShards;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.SteppedLoop;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Signpost;
import io.trivet.server.session.Transaction;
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
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The ports of node n1, without sockets or data. With three shards, `bar` and `hello` are in shard
/// 1, `c` in shard 2 and `foo` in shard 3. The node has members of shards 1 and 3.
final class RouterFixture {
  static final CommandTable COMMANDS = CommandTable.of(AllCommands.declared());

  final SettableClock clock = new SettableClock();
  final SteppedLoop loop = new SteppedLoop(clock);
  final ClusterTable table = new ClusterTable(new NodeId("n1"), clock);
  final Role first = new Role();
  final Role third = new Role();
  final Outstanding inFlight = new Outstanding();
  private final RunningShards running = new RunningShards();
  private final Signpost client;
  private final LocalShards members;

  /// A cluster at peer version 1, in which this node is primary of shard 1.
  RouterFixture(int shards) {
    table.adopt(Maps.of(3, shards));
    for (int shard = 1; shard <= shards; shard++) {
      table.heard(new NodeId("n" + shard), new Served(List.of(new Tenure(shard, 1)), List.of()));
    }
    third.become("standby");
    client = port(0, new SingleNode(), Entrance.NODE);
    members = new LocalShards(client.session().member());
    members.add(port(1, first, Entrance.MEMBER).session().member());
    members.add(port(3, third, Entrance.MEMBER).session().member());
    members.prefer(1);
  }

  /// Lets the local member of a shard coordinate transactions.
  void startCoordinator(int shard) {
    IdleShards.add(running, shard, Objects.requireNonNull(table.facts().shard(shard)).range());
  }

  Signpost port(int shard, GroupAccess group, Entrance entrance) {
    ClusterAccess cluster = table.seenFrom(shard, List::of, new FakeMaps(), running);
    return new Signpost(group, cluster, clock, loop, entrance);
  }

  /// The node port's client, which has not routed anything yet.
  Signpost nodePort() {
    client.session().transaction().close();
    client.router().forNodePort(members, inFlight);
    return client;
  }

  /// Routes requests, does to the transaction what they would, and describes the last route.
  static String route(Signpost client, String lines) {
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

  static String describe(Route route) {
    return switch (route) {
      case Route.Nearby nearby -> "standby " + nearby.standby();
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
  static final class Role implements GroupAccess {
    private static final NodeAddress PRIMARY = new NodeAddress("127.0.0.1", 7101);

    private ServingState serving = ServingState.SERVING;
    private long unsettledMs = Long.MAX_VALUE;
    @Nullable SlotRange range;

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
  static final class Outstanding implements InFlight {
    int shard;
    int watchedShard;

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
      return watchedShard;
    }
  }
}
