package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FreedPort;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.FakeMaps;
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
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.crossshard.transport.ObservedTransport;
import io.trivet.server.crossshard.transport.TransactionPort;
import io.trivet.server.forward.FaultyForwarding;
import io.trivet.server.member.ClientPorts;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.MemberRun;
import io.trivet.server.member.NodePort;
import io.trivet.server.net.Listener;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a node's part in a cluster: the real table, gossip, map follower, node port and host.
/// The host runs [SimMember]s.
final class SimNode implements MemberRunner {

  final SimulatedCluster cluster;
  final SimMachine machine;
  final SimRun run;
  final SimLoop loop;
  final ClusterTable table;
  final MemberHost host;
  final ControlPlane control;
  final SimProcess process;
  final NodePort port;

  /// By shard, until they have stopped.
  final SortedMap<Integer, SimMember> members = new TreeMap<>();

  /// The shard that has left each freed port, by offset.
  final SortedMap<Integer, Integer> redirects = new TreeMap<>();

  private final SimNodePart part;
  private final SimRuntime portRuntime;
  private final NodeTalk talk;
  private int copies;

  SimNode(SimNodePart part) throws IOException {
    this.part = part;
    this.cluster = part.cluster;
    this.machine = part.machine;
    this.process =
        new SimProcess(cluster.machines, machine, SimulatedCluster.nodePort(machine), true);
    machine.process = process;
    this.run = process.newRun();
    this.loop = process.peerLoop;
    this.table = new ClusterTable(machine.id, machine);
    table.adopt(part.map());
    table.listen(() -> cluster.watch.changed(machine, table.facts()));
    this.portRuntime = new SimRuntime(process, process.newRun(), null, null);
    this.port = new NodePort(process.node(portRuntime), process.config, table, this::seenFrom);
    Executor disk = new SimThread(run, true, 20 * MS, 400 * MS);
    this.host =
        new MemberHost(process.config, table, part.directories, this, run.scheduler(), disk);
    MapFollower maps =
        new MapFollower(table, new SimThread(run, true, 4 * MS, 200 * MS), this::store, _ -> {});
    this.talk = gossip(maps);
    openPeerPort();
    port.begin(process.peers.transport());
    cluster.keepers.watch(run, maps::follow);
    host.begin();
    this.control = new ControlPlane(table, talk, new SimControl(this), run.scheduler(), machine);
    control.begin();
  }

  private NodeTalk gossip(MapFollower maps) {
    MapNode place = Objects.requireNonNull(part.map().node(machine.id));
    return new NodeTalk(
        process.peers.transport(),
        null,
        table,
        this::served,
        maps::follow,
        machine.pulse,
        new PortWatch(table, this::reaches, loop, loop, host::handOver, machine),
        new AddressWatch(
            table,
            _ -> place.client(),
            () -> part.map().runsKeeper(machine.id) ? cluster.keepers.quorum(machine) : null),
        () -> true,
        machine);
  }

  private void openPeerPort() {
    TalkPort talks = new TalkPort();
    talks.open(talk);
    var transactions =
        new TransactionPort(machine.id, table::facts, () -> false, machine::monotonicNs);
    process.runningShards.connect(shard ->
        ObservedTransport.open(
            transactions,
            shard,
            process.peers.transport(),
            message -> SimTransactionWatch.sent(cluster.groups.get(shard.shard() - 1), message)));
    PeerProtocol forwarding =
        switch (cluster.plant) {
          case FORWARDED_WRITE_IS_REPEATED -> FaultyForwarding.withoutReceipts(port.protocol());
          case FORWARDED_PIPELINE_IS_REORDERED -> FaultyForwarding.reordering(port.protocol());
          case TRANSACTION_VERSIONS_STAY -> FaultyForwarding.withConstantVersions(port.protocol());
          default -> port.protocol();
        };
    process.openPeerPort(
        Objects.requireNonNull(part.map().node(machine.id)).peer().port(),
        talks.protocol(),
        transactions.protocol(),
        forwarding);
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

  /// The cluster as the port of a shard sees it.
  ClusterAccess seenFrom(int shard) {
    return table.seenFrom(shard, List::of, new FakeMaps(), process.runningShards);
  }

  /// A member may serve something else than before.
  void roleChanged() {
    if (!run.isGone()) {
      talk.tell();
      host.lookSoon();
    }
  }

  /// Opens the port of a member, unless the map gives it none.
  void openPort(Listener listener, Config member) throws IOException {
    if (!member.get(NetworkOptions.PORT).equals(process.config.get(NetworkOptions.PORT))) {
      new ClientPorts(process.config, null).openForShard(listener, member);
    }
  }

  void halt() {
    run.end();
    machine.copies.forEach(copy -> copy.host(null));
  }

  /// Ends the gossip, and closes the node port behind its last replies.
  void shutDown(Runnable done) {
    halt();
    talk.close();
    portRuntime.stopMember(port::leave, port::close, done);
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
  public Running redirect(FreedPort freed) {
    SimRuntime runtime = new SimRuntime(process, process.newRun(), null, null);
    MemberPlan plan =
        new MemberPlan(
            freed.shard(),
            () ->
                process.config.ofMember(
                    SimProcess.DIRECTORY, freed.portOffset(), "", List.of(), Map.of()),
            () -> null,
            seenFrom(freed.shard()),
            (listener, config, _) -> process.runBlocking(() -> openPort(listener, config)),
            () -> {},
            () -> {});
    MemberRun member = runtime.startWithoutData(plan, null);
    redirects.put(freed.portOffset(), freed.shard());
    return done ->
        runtime.stopMember(
            member::leave,
            () -> member.close(false),
            () -> {
              redirects.remove(freed.portOffset());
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
    return new Served(tenures, host.served().copies(), List.of(), List.of(), host.served().rules());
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
}
