package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.FakeMaps;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.TalkPort;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.list.LRange;
import io.trivet.server.command.list.ListPush;
import io.trivet.server.config.GroupMember;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Signpost;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.ServingState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a node's part in a cluster: the real table, talk and rules, wired as [ClusterNode]
/// does.
final class SimNode {
  private static final int STALENESS_MS = 5_000;
  private static final PeerIo IO =
      new PeerIo(PeerIo.nio().handlers(), PeerIo.nio().serverChannel(), SimChannel.class);

  private final SimNodePart part;
  private final SimulatedCluster cluster;
  private final SimMachine machine;
  private final SimRun run;
  private final SimThread disk;
  private final SimLoop loop;
  private final ClusterTable table;
  private final NodeTalk talk;
  private final Map<Integer, GroupAccess> votes = new HashMap<>(); // by shard

  SimNode(SimNodePart part) {
    this.part = part;
    this.cluster = part.cluster;
    this.machine = part.machine;
    this.run =
        new SimRun(
            machine,
            () -> cluster.machines.died(machine),
            cause -> {
              throw cause;
            });
    this.disk = new SimThread(run, true, 4 * MS, 200 * MS);
    this.loop = new SimLoop(run, cluster.machines.network, "talk");
    this.table = new ClusterTable(machine.id, machine);
    table.adopt(part.map());
    MapNode place = Objects.requireNonNull(part.map().node(machine.id));
    PeerPulse pulse = new PeerPulse();
    machine.pulse = pulse;
    this.talk =
        new NodeTalk(
            new PeerTransport(IO, null, loop),
            null,
            table,
            this::served,
            this::follow,
            pulse,
            new PortWatch(table, this::reaches, loop, loop, this::handOver, machine),
            new AddressWatch(table, _ -> place.client(), () -> null),
            () -> true,
            machine);
    machine.roleChanged = talk::tell;
    TalkPort talks = new TalkPort();
    talks.open(talk);
    cluster.machines.network.listen(place.peer().port(), loop, talks.protocol().acceptor());
    cluster.keepers.watch(run, this::follow);
    for (SimulatedGroup group : cluster.groups) {
      vote(group);
    }
  }

  private void vote(SimulatedGroup group) {
    int place = 2;
    if (group.settings(place).self().id().equals(machine.id)) {
      GroupView view =
          new GroupView(
              group.settings(place),
              new Nobody(),
              FailoverCall.plain(List.of()),
              _ -> {},
              machine,
              Thread::new);
      group.quorum.port(run::later, place).watch(view::observed);
      votes.put(cluster.shardOf(group), view);
    }
  }

  SimNodePart part() {
    return part;
  }

  ClusterFacts facts() {
    return table.facts();
  }

  Runnable halt() {
    run.end();
    machine.roleChanged = () -> {};
    return () -> {
      loop.hangUp();
      machine.world.after(0, loop::terminate);
    };
  }

  /// A request comes in on the port of a shard's member.
  ///
  /// @param refused told why it is not served there
  void ask(int shard, SimRequest request, Consumer<String> refused) {
    SimServer server = server(shard);
    GroupAccess group = server == null ? votes.get(shard) : server.access();
    if (group == null) {
      refused.accept("closed");
      return;
    }
    SimLoop clients = server == null ? loop : server.loop();
    Signpost signpost =
        new Signpost(group, table.seenFrom(shard, talk::links, new FakeMaps()), machine, clients);
    clients.later(
        machine.world.delayNs(MS, 20 * MS), () -> ask(signpost, server, request, refused));
  }

  private static void ask(
      Signpost signpost, @Nullable SimServer server, SimRequest request, Consumer<String> refused) {
    CommandSpec spec = request.isWrite() ? ListPush.RPUSH : LRange.SPEC;
    Request words =
        request.isWrite()
            ? Request.of("RPUSH", request.key.toString(), Long.toString(request.element))
            : Request.of("LRANGE", request.key.toString(), "0", "-1");
    String refusal = signpost.refusal(spec, words);
    if (refusal == null) {
      Objects.requireNonNull(server, "a voter serves").execute(request);
    } else if (!signpost.holds(() -> ask(signpost, server, request, refused))) {
      refused.accept(refusal);
    }
  }

  /// Whether a client of this machine would get an answer on a port.
  private boolean reaches(NodeAddress port) {
    SimNode node = cluster.nodeAt(port.port());
    return node != null
        && node.machine.pausedUntilNs <= machine.world.nowNs()
        && cluster.machines.network.areJoined(machine, node.machine);
  }

  private void handOver(Tenure tenure) {
    cluster.groups.get(tenure.shard() - 1).copyOn(machine).handOver();
  }

  private @Nullable SimServer server(int shard) {
    for (SimCopy copy : machine.copies) {
      if (cluster.shardOf(copy.group) == shard) {
        return copy.server();
      }
    }
    return null;
  }

  private Served served() {
    List<Tenure> tenures = new ArrayList<>();
    List<Integer> copies = new ArrayList<>();
    for (SimCopy copy : machine.copies) {
      SimServer server = copy.server();
      if (server != null) {
        int shard = cluster.shardOf(copy.group);
        Tenure tenure = tenure(shard, server.access());
        if (tenure != null) {
          tenures.add(tenure);
          cluster.watch.announced(tenure, server);
        }
        if (server.access().serving() instanceof ServingState.Standby standby
            && !standby.isOlderThan(STALENESS_MS)) {
          copies.add(shard);
        }
      }
    }
    return new Served(tenures, copies);
  }

  private @Nullable Tenure tenure(int shard, GroupAccess group) {
    GroupFacts facts = Objects.requireNonNull(group.facts());
    return cluster.plant == SimPlant.NODE_SAYS_TOO_EARLY_THAT_IT_SERVES
            && facts.role() == GroupFacts.Role.PRIMARY
        ? new Tenure(shard, facts.epoch())
        : Tenure.of(shard, group);
  }

  /// A newer map has been decided on: it is on disk before anybody goes by it.
  private void follow(ClusterMap map) {
    if (!table.isNews(map)) {
      return;
    }
    if (cluster.plant == SimPlant.NODE_GOES_BY_A_MAP_IT_FORGETS) {
      table.adopt(map);
      return;
    }
    disk.execute(() -> {
      if (table.isNews(map)) {
        part.write(map);
        table.adopt(map);
      }
    });
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(machine.toString()).append(" map ");
    text.append(part.map().version());
    facts()
        .shards()
        .forEach(shard ->
            text.append(", ")
                .append(shard.number())
                .append(shard.isServed() ? " served by " : " last served by ")
                .append(shard.primary().node().id())
                .append(" in epoch ")
                .append(shard.epoch()));
    return text.toString();
  }

  /// The clients of a voter.
  static class Nobody implements GroupClients {
    @Override
    public CompletionStage<?> cut() {
      return CompletableFuture.completedFuture(this);
    }

    @Override
    public CompletionStage<?> passLoops() {
      return CompletableFuture.completedFuture(this);
    }

    @Override
    public CompletionStage<?> finishCommands() {
      return CompletableFuture.completedFuture(this);
    }

    @Override
    public void pause(PauseControl.Scope scope, long forMs) {}

    @Override
    public void resume() {}

    @Override
    public void primaryChanged(@Nullable GroupMember before, GroupMember now) {}

    @Override
    public void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync) {}
  }
}
