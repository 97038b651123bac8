package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FreedPort;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.MapFollower;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.TalkPort;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.cluster.host.MemberHost;
import io.trivet.server.cluster.host.MemberRunner;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.leader.ControlPlane;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.GroupMember;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.PauseControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a node's part in a cluster: the real table, gossip, map follower and host. The host
/// runs [SimMember]s, and [SimPorts] routes the clients.
final class SimNode implements MemberRunner {
  private static final Config CONFIG = config();

  private static final PeerIo IO =
      new PeerIo(PeerIo.nio().handlers(), PeerIo.nio().serverChannel(), SimChannel.class);

  final SimulatedCluster cluster;
  final SimMachine machine;
  final SimRun run;
  final SimLoop loop;
  final ClusterTable table;
  final MemberHost host;
  final ControlPlane control;
  final SimPorts ports = new SimPorts(this);

  /// By shard, until they have stopped.
  final SortedMap<Integer, SimMember> members = new TreeMap<>();

  /// The shard that has left each freed port, by offset.
  final SortedMap<Integer, Integer> redirects = new TreeMap<>();

  private final SimNodePart part;
  private int copies;

  SimNode(SimNodePart part) throws IOException {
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
    this.loop = new SimLoop(run, cluster.machines.network, "talk");
    this.table = new ClusterTable(machine.id, machine);
    table.adopt(part.map());
    Executor disk = new SimThread(run, true, 20 * MS, 400 * MS);
    this.host = new MemberHost(CONFIG, table, part.directories, this, run.scheduler(), disk);
    MapFollower maps =
        new MapFollower(table, new SimThread(run, true, 4 * MS, 200 * MS), this::store, _ -> {});
    NodeTalk talk = gossip(maps);
    machine.roleChanged =
        () -> {
          talk.tell();
          host.lookSoon();
        };
    cluster.keepers.watch(run, maps::follow);
    host.begin();
    this.control = new ControlPlane(table, talk, new SimControl(this), run.scheduler(), machine);
    control.begin();
  }

  private static Config config() {
    try {
      return ConfigLoader.load(null, List.of());
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  private NodeTalk gossip(MapFollower maps) {
    MapNode place = Objects.requireNonNull(part.map().node(machine.id));
    machine.pulse = new PeerPulse();
    NodeTalk talk =
        new NodeTalk(
            new PeerTransport(IO, null, loop),
            null,
            table,
            this::served,
            maps::follow,
            machine.pulse,
            new PortWatch(table, this::reaches, loop, loop, host::handOver, machine),
            new AddressWatch(table, _ -> place.client(), () -> null),
            () -> true,
            machine);
    TalkPort talks = new TalkPort();
    talks.open(talk);
    cluster.machines.network.listen(place.peer().port(), loop, talks.protocol().acceptor());
    return talk;
  }

  private boolean store(ClusterMap map) {
    if (cluster.plant != SimPlant.NODE_GOES_BY_A_MAP_IT_FORGETS) {
      part.write(map);
    }
    return true;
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
    machine.copies.forEach(copy -> copy.host(null));
    return () -> {
      loop.hangUp();
      machine.world.after(0, loop::terminate);
    };
  }

  @Override
  public void divide(int ports, int copies) {
    this.copies = copies;
  }

  /// A member is about to open its data.
  void opens() {
    long open = members.values().stream().filter(SimMember::hasCopy).count();
    SimWatch.check(open <= copies, "%s opens copy %d with room for %d", machine, open, copies);
  }

  @Override
  public RunningMember start(MemberSpec spec, Consumer<ConfigQuorum> voting) {
    SimWatch.check(!members.containsKey(spec.shard()), "%s starts a member twice", machine);
    SimWatch.check(!redirects.containsKey(spec.portOffset()), "%s has a port twice", machine);
    part.directories.create(spec.shard());
    SimMember member = new SimMember(this, spec);
    members.put(spec.shard(), member);
    member.start(voting);
    return member;
  }

  @Override
  public Running redirect(FreedPort port) {
    SimWatch.check(memberAt(port.portOffset()) == null, "%s has a port twice", machine);
    redirects.put(port.portOffset(), port.shard());
    return done ->
        run.later(
            MS,
            () -> {
              redirects.remove(port.portOffset());
              done.run();
            });
  }

  /// The member with that port; null if there is none.
  @Nullable SimMember memberAt(int portOffset) {
    return members.values().stream()
        .filter(member -> member.spec().portOffset() == portOffset)
        .findFirst()
        .orElse(null);
  }

  /// Whether a client of this machine would get an answer on a port.
  private boolean reaches(NodeAddress port) {
    SimNode node = cluster.nodeAt(port.port());
    return node != null
        && node.machine.pausedUntilNs <= machine.world.nowNs()
        && cluster.machines.network.areJoined(machine, node.machine);
  }

  private Served served() {
    Served served =
        cluster.plant == SimPlant.NODE_SAYS_TOO_EARLY_THAT_IT_SERVES ? tooEarly() : host.served();
    for (Tenure tenure : served.tenures()) {
      SimMember member = Objects.requireNonNull(members.get(tenure.shard()));
      cluster.watch.announced(tenure, Objects.requireNonNull(member.server()));
    }
    return served;
  }

  private Served tooEarly() {
    List<Tenure> tenures = new ArrayList<>();
    members.forEach((shard, member) -> {
      SimServer server = member.server();
      if (server != null && server.isPrimary()) {
        tenures.add(new Tenure(shard, Objects.requireNonNull(server.access().facts()).epoch()));
      }
    });
    return new Served(tenures, host.served().copies());
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(machine.toString()).append(" map ");
    text.append(part.map().version()).append(' ').append(part.directories);
    facts()
        .shards()
        .forEach(shard ->
            text.append(", ")
                .append(shard.number())
                .append(shard.isServed() ? " served by " : " last served by ")
                .append(shard.primary().node().id())
                .append(" in epoch ")
                .append(shard.epoch()));
    members.forEach((shard, member) -> text.append(", " + shard + ": " + member.rosterStatus()));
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
