package io.trivet.server.failover;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPort;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.CommandCatalog;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.Demands;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.execute.NativeCommands;
import io.trivet.server.member.ClientPorts;
import io.trivet.server.member.Node;
import io.trivet.server.member.Shares;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.net.IoTransport;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeParts;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.replication.LinkPort;
import io.trivet.server.session.ClientMemory;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.StopControl;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.disk.SimCrash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// One life of the server process on a machine: what its members share, as `Server` sets it up.
final class SimProcess implements StopControl {
  /// No member creates it.
  static final Path DIRECTORY = Path.of("/nonexistent/simulated");

  private static final CommandTable COMMANDS =
      CommandTable.of(NativeCommands.bind(AllCommands.declared()));
  private static final CommandCatalog CATALOG = Demands.catalog(AllCommands.declared());
  private static final Metrics METRICS = unreadMetrics();
  private static final IoTransport IO =
      new IoTransport(
          "simulated",
          PeerIo.nio().handlers(),
          SimServerChannel.class,
          SimChannel.class,
          SimServerChannel.class);

  final SimMachine machine;
  final SimMachines machines;
  final SimRun run;
  final Config config;
  final SimLoop peerLoop;
  final Vote.Network peers;
  final RunningShards runningShards = new RunningShards();

  /// Those that have not been closed.
  final List<SimRuntime> runtimes = new ArrayList<>();

  private final List<SimLoop> loops;
  private final EventLoopGroup commandLoops;
  private final AccessControl access;
  private final Shares shares;
  private final Channels channels = new Channels();
  private final ClientMemory clientMemory = new ClientMemory(1L << 30);
  private final AtomicLong lastClientId = new AtomicLong();

  SimProcess(SimMachines machines, SimMachine machine, int port, boolean isInCluster)
      throws IOException {
    SimulatedGroup group = machine.copies.getFirst().group;
    int count = isInCluster && machine.world.chance(50) ? 2 : 1;
    this.machine = machine;
    this.machines = machines;
    this.run = newRun();
    this.config = configure(port, isInCluster, group.isVolatile());
    this.loops =
        IntStream.rangeClosed(0, count)
            .mapToObj(number -> new SimLoop(run, machines.network, number))
            .toList();
    this.peerLoop = loops.getFirst();
    this.commandLoops = new Loops(loops.subList(1, loops.size()));
    this.access = AccessControl.open(config, CATALOG, machine);
    this.shares = new Shares(config);
    machine.pulse = new PeerPulse();
    this.peers =
        new Vote.Network(
            new PeerTransport(IO.peerIo(), null, peerLoop), new LinkPort(), machine.pulse);
    peers.links().transfers().limit(group::transferRate);
  }

  private static Metrics unreadMetrics() {
    try (Metrics metrics = new Metrics()) {
      return metrics.unread();
    }
  }

  private Config configure(int port, boolean isInCluster, boolean isVolatile) {
    try {
      return ConfigLoader.load(
          null,
          List.of(
              "--node-id=" + machine.id,
              "--bind=127.0.0.1",
              "--port=" + port,
              "--dir=" + DIRECTORY,
              "--cluster-enabled=" + (isInCluster ? "yes" : "no"),
              "--persistence=" + (isVolatile ? "none" : "disk"),
              "--databases=" + SimulatedGroup.DATABASES,
              "--appendfsync=" + (machine.world.chance(50) ? "everysec" : "no"),
              "--forward-ordering=" + (machine.world.chance(25) ? "strict" : "shard"),
              "--read-from=" + (machines.readsNearest ? "nearest" : "primary"),
              "--disk-reserve-size=0",
              "--scrub-rate=0"));
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  /// The life of a part that has no data.
  SimRun newRun() {
    return new SimRun(
        machine,
        () -> machines.died(machine),
        cause -> {
          throw cause;
        });
  }

  /// The node as the member with that runtime sees it.
  Node node(SimRuntime runtime) {
    return new Node(
        machine,
        runtime,
        COMMANDS,
        access,
        METRICS,
        IO,
        new ClientPorts(config, null),
        commandLoops,
        channels,
        clientMemory,
        lastClientId,
        runningShards,
        null,
        shares,
        member -> NodeParts.conversions(member, access),
        new UpgradeGate(config, machine::monotonicNs),
        this,
        this::exit);
  }

  /// Listens for standbys, and for these other protocols.
  void openPeerPort(int port, PeerProtocol... others) {
    List<PeerProtocol> protocols = new ArrayList<>(List.of(others));
    protocols.add(peers.links().protocol());
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    runBlocking(() -> PeerPort.open(peers.transport(), address, protocols, machines.all().size()));
  }

  /// The first of the loops that execute commands.
  SimLoop loop() {
    return loops.get(1);
  }

  boolean areLoopsIdle() {
    return loops.stream().allMatch(SimLoop::isIdle);
  }

  /// Runs a step of a start or a stop that waits for the event loops. The simulation has only one
  /// thread, so the loops do at once whatever the step gives them.
  void runBlocking(Simulation.Chapter step) {
    run.drainLoops = this::drainLoops;
    try {
      step.tell();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      run.drainLoops = null;
    }
  }

  /// Runs the event loops until they are idle.
  void drainLoops() {
    Runnable before = run.drainLoops;
    run.drainLoops = null;
    while (!areLoopsIdle()) {
      loops.forEach(loop -> RootTask.of(loop.thread()::runOne).run());
    }
    run.drainLoops = before;
  }

  /// The process cannot go on. That is right after a disk error, and otherwise a bug.
  void exit(Throwable cause) {
    if (run.isGone() || cause instanceof SimCrash) {
      return;
    }
    if (machine.copies.stream().noneMatch(SimCopy::hasFailed)) {
      machines.broken(machine + " exits: " + cause, cause);
    }
    machine.hasExited = true;
  }

  /// Nothing of it runs any more. Its peers learn of that if the machine has power.
  void end() {
    run.end();
    runtimes.forEach(runtime -> runtime.run.end());
    peerLoop.hangUp();
    machine.world.after(0, this::freeMemory);
  }

  private void freeMemory() {
    loops.forEach(SimLoop::terminate);
    loops.forEach(loop -> loop.thread().clear());
    runtimes.forEach(SimRuntime::abandon);
    run.allocator.freeAll();
  }

  @Override
  public void stop(boolean saves, boolean isNow) {
    machines.broken(machine + " stops although nobody has asked for that", null);
  }

  @Override
  public String risk(boolean drains) {
    return "";
  }

  @Override
  public boolean isStopping() {
    return machine.isLeaving;
  }

  /// Hands out existing loops in turn.
  private static final class Loops extends MultithreadEventLoopGroup {
    Loops(List<SimLoop> loops) {
      super(loops.size(), (Executor) Runnable::run, loops.iterator());
    }

    @Override
    protected EventLoop newChild(Executor unused, Object... arguments) {
      return (EventLoop) ((Iterator<?>) arguments[0]).next();
    }
  }
}
