package io.trivet.server.node;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FreedPort;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.cluster.host.MemberHost;
import io.trivet.server.cluster.host.MemberRunner;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.failover.GroupThread;
import io.trivet.server.member.HostedMember;
import io.trivet.server.member.MaxClientsShare;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.Node;
import io.trivet.server.member.NodePort;
import io.trivet.server.member.Services;
import io.trivet.server.metrics.Health;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.net.Listener;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.process.FatalError;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.GroupAccess;
import io.trivet.storage.member.VolatileClones;
import io.trivet.storage.tier.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the members of a cluster node for its [MemberHost], with their threads, ports, metrics and
/// health checks, and stops them with the node.
///
/// Threads: any.
final class ShardMembers implements MemberRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ShardMembers.class);

  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final Health health;
  private final NodePort port;
  private final VolatileClones volatileClones;
  private final IntFunction<ClusterAccess> views;
  private final Runnable roleChanged;
  private final List<SupervisedMember> members = new CopyOnWriteArrayList<>();
  private final List<SupervisedMember> redirects = new CopyOnWriteArrayList<>();
  private final ExecutorService disk = Executors.newCachedThreadPool(Server.THREADS);
  private volatile @Nullable Begun begun;

  /// What there is once the node has a map.
  private record Begun(
      Peering peering,
      MaxClientsShare clients,
      GroupThread thread,
      MemberHost host,
      ShardDirectories store) {}

  /// Something that is done with a member.
  @FunctionalInterface
  private interface Step {
    void accept(HostedMember member) throws IOException;
  }

  /// @param views the cluster as the port of a shard sees it
  /// @param roleChanged told when a member may serve something else than before; must not block
  ShardMembers(
      Node node,
      Config config,
      ClusterTable table,
      Health health,
      NodePort port,
      VolatileClones volatileClones,
      IntFunction<ClusterAccess> views,
      Runnable roleChanged) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.health = health;
    this.port = port;
    this.volatileClones = volatileClones;
    this.views = views;
    this.roleChanged = roleChanged;
  }

  /// Starts the members that the map gives this node, without waiting for them.
  void begin(ClusterMap map, Peering peering) throws IOException {
    ConversionStart.awaitData(config, map, table.self());
    RestoreStart.awaitData(config, map, table.self());
    var clients =
        new MaxClientsShare(config, DescriptorLimit.ofProcess(), node.shares().connections());
    var thread =
        new GroupThread("host", Server.THREADS, node.clock()::monotonicNs, FatalError::halt);
    var store =
        new ShardDirectories(
            config.get(DurabilityOptions.DIR), peering.side().raft().tombstones(), volatileClones);
    MemberHost host = new MemberHost(config, table, store, this, thread, disk);
    begun = new Begun(peering, clients, thread, host, store);
    port.begin(peering.side().transport());
    host.begin();
  }

  private Begun begun() {
    return Objects.requireNonNull(begun);
  }

  @Override
  public boolean canReadAllValues(int shard) {
    Tier tier = node.runtime().tier();
    return tier == null || tier.canReadAllValues(shard);
  }

  @Override
  public void divide(int ports, int copies) {
    begun().clients().divide(ports, copies);
    node.shares().divide(copies);
  }

  @Override
  public RunningMember start(MemberSpec spec, Consumer<ConfigQuorum> voting) {
    Shard shard = new Shard(spec, voting);
    shard.supervised.member().bind(health);
    members.add(shard.supervised);
    shard.supervised.start();
    return shard;
  }

  /// {@inheritDoc} It has no health check, and metrics that nobody reads.
  @Override
  public Running redirect(FreedPort freed) {
    MemberPlan plan =
        new MemberPlan(
            freed.shard(),
            () -> configOf(freed.shard(), freed.portOffset(), "", List.of(), settings()),
            () -> null,
            views.apply(freed.shard()),
            (listener, member, _) -> node.ports().openForShard(listener, member),
            () -> {},
            () -> {});
    Metrics unread = node.metrics().unread();
    String name = "the former port of shard " + freed.shard();
    var redirect = new SupervisedMember(name, node.with(unread), plan, null, _ -> {}, () -> {});
    redirects.add(redirect);
    redirect.start();
    return done ->
        redirect.stop(() -> {
          redirects.remove(redirect);
          done.run();
        });
  }

  private Map<String, String> settings() {
    return Objects.requireNonNull(table.facts().map()).settings();
  }

  private Config configOf(
      int shard,
      int portOffset,
      String groupId,
      List<GroupMember> group,
      Map<String, String> settings) {
    Path directory = ShardDirectories.of(config.get(DurabilityOptions.DIR), shard);
    return config.ofMember(directory, portOffset, groupId, group, settings);
  }

  /// The members that run or start now.
  List<HostedMember> all() {
    return members.stream().map(SupervisedMember::member).toList();
  }

  /// What this node serves now.
  Served served() {
    Begun present = begun;
    return present == null ? new Served(List.of(), List.of()) : present.host().served();
  }

  /// Whether the disks of all members answer.
  boolean areDisksWell() {
    return members.stream().allMatch(each -> each.member().isDiskWell());
  }

  /// See [MemberHost#handOver].
  void handOver(Tenure tenure) {
    Begun present = begun;
    if (present != null) {
      present.host().handOver(tenure);
    }
  }

  /// See [ServingPart#drain].
  CompletableFuture<?> drain(long timeoutMs) {
    Begun present = begun;
    if (present != null) {
      present.host().drain();
    }
    return CompletableFuture.allOf(
        all().stream().map(member -> member.drain(timeoutMs)).toArray(CompletableFuture[]::new));
  }

  /// The node is stopping: no member is started, changed or retried after the return.
  void stopStarting() {
    Begun present = begun;
    if (present != null) {
      present.host().close();
      present.thread().close();
    }
    withRedirects().forEach(SupervisedMember::stopStarting);
  }

  /// See [ServingPart#leave].
  void leave() {
    try {
      forEach(HostedMember::leave);
    } catch (IOException e) {
      LOG.error("error during shutdown; continuing", e);
    }
  }

  /// See [ServingPart#close]. Waits for the changes of directories that are in flight.
  void close(boolean withCheckpoint) throws IOException {
    try {
      forEach(member -> member.close(withCheckpoint));
    } finally {
      disk.close();
    }
  }

  /// Follows [#close] on a removed node, which has no next start to release their packs.
  void releaseDroppedCopies() {
    Tier tier = node.runtime().tier();
    if (tier != null && begun != null) {
      tier.releaseAfterClose(begun().store()::clearDropped);
    }
  }

  private List<SupervisedMember> withRedirects() {
    return Stream.concat(members.stream(), redirects.stream()).toList();
  }

  /// Runs a step for all members in parallel, since a failover or a last checkpoint takes time.
  private void forEach(Step step) throws IOException {
    List<Future<?>> steps = new ArrayList<>();
    try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Server.THREADS)) {
      for (SupervisedMember each : withRedirects()) {
        steps.add(
            threads.submit(() -> {
              step.accept(each.member());
              return null;
            }));
      }
    }
    for (Future<?> each : steps) {
      if (each.state() == Future.State.FAILED) {
        throw new IOException("a member did not stop cleanly", each.exceptionNow());
      }
    }
  }

  /// The member of one shard.
  private final class Shard implements RunningMember {
    private final SupervisedMember supervised;
    private volatile MemberSpec spec;

    Shard(MemberSpec first, Consumer<ConfigQuorum> voting) {
      int number = first.shard();
      spec = first;
      MemberPlan plan =
          new MemberPlan(
              number,
              this::configuration,
              () -> spec,
              views.apply(number),
              this::open,
              () -> port.waits(number),
              this::roleChanged);
      Peering peering = begun().peering();
      supervised =
          new SupervisedMember(
              "shard " + number,
              node.with(peering.tls()),
              plan,
              peering.side(),
              voting,
              () -> port.failed(number));
    }

    private Config configuration() {
      MemberSpec now = spec;
      return configOf(now.shard(), now.portOffset(), now.groupId(), now.members(), now.settings());
    }

    private void open(Listener listener, Config member, Services services) throws IOException {
      table.opens();
      if (NetworkOptions.mainPort(member) != NetworkOptions.mainPort(config)) { // offset 0: none
        node.ports().openForShard(listener, member);
      }
      port.opened(spec.shard(), listener, services);
    }

    private void roleChanged() {
      roleChanged.run();
      begun().host().lookSoon();
    }

    @Override
    public void update(MemberSpec next) {
      spec = next;
      supervised.member().followSpec();
    }

    @Override
    public void reopen(MemberSpec next, Runnable done) {
      spec = next;
      var _ =
          Server.startThread(
              "restart",
              () -> {
                supervised.member().restart();
                done.run();
              });
    }

    @Override
    public void stop(Runnable done) {
      supervised.member().unbind(health);
      supervised.stop(() -> {
        members.remove(supervised);
        done.run();
      });
    }

    @Override
    public @Nullable GroupAccess group() {
      return supervised.member().group();
    }

    @Override
    public @Nullable RosterStatus rosterStatus() {
      return supervised.member().rosterStatus();
    }

    @Override
    public @Nullable SplitCopy splitCopy() {
      return supervised.member().splitCopy();
    }
  }
}
