package io.trivet.server.node;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupMember;
import io.trivet.server.metrics.Health;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.view.ClusterAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The members that a cluster node runs, one for each of its shards, each in `DIR/shard-K`.
///
/// Threads: any. Members start on threads of their own, so that one that waits for its group delays
/// no other.
final class ShardMembers {
  private static final Logger LOG = LoggerFactory.getLogger(ShardMembers.class);

  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final Health health;
  private final NodePort port;
  private final IntFunction<ClusterAccess> views;
  private final Runnable roleChanged;
  private final List<HostedMember> members = new CopyOnWriteArrayList<>();
  private final StartRetries retries = new StartRetries();
  private volatile boolean isLeaving;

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
      IntFunction<ClusterAccess> views,
      Runnable roleChanged) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.health = health;
    this.port = port;
    this.views = views;
    this.roleChanged = roleChanged;
    table.listen(() -> members.forEach(HostedMember::membersMoved));
  }

  /// Starts the members that the map gives this node, without waiting for them.
  void begin(ClusterMap map, Peering peering) throws IOException {
    List<MapShard> shards = map.shardsOf(table.self());
    int copies = (int) shards.stream().filter(shard -> shard.isCopy(table.self())).count();
    new MaxClientsShare(config, DescriptorLimit.ofProcess()).divide(shards.size(), copies);
    node.shares().divide(copies);
    Node shared = node.with(peering.tls());
    port.begin(shards, peering.side().transport());
    for (MapShard shard : shards) {
      HostedMember member = new HostedMember(shared, plan(map, shard), peering.side());
      member.bind(health);
      members.add(member);
      var _ = Server.startThread(member.toString(), () -> start(member));
    }
  }

  /// A member that cannot start delays no other: it is retried, and `/ready` and the log say what
  /// to do.
  private void start(HostedMember member) {
    try {
      member.start();
    } catch (IOException e) {
      if (!isLeaving) {
        LOG.error("{} failed to start and will be retried: {}", member, e.getMessage(), e);
        port.failed(member.shard());
        retries.retry(member.toString(), member::start);
      }
    }
  }

  private MemberPlan plan(ClusterMap map, MapShard shard) {
    int number = shard.number();
    Path directory = config.get(DurabilityOptions.DIR).resolve("shard-" + number);
    Supplier<List<GroupMember>> group = () -> group(shard);
    return new MemberPlan(
        number,
        () -> config.ofMember(directory, number, map.groupId(shard), group.get(), map.settings()),
        group,
        views.apply(number),
        (listener, member) -> {
          table.opens();
          node.ports().openForShard(listener, member);
          port.opened(number, listener);
        },
        () -> port.waits(number),
        roleChanged);
  }

  /// The members of a shard, at their addresses in the newest map.
  private List<GroupMember> group(MapShard shard) {
    ClusterMap map = Objects.requireNonNull(table.facts().map());
    return shard.members().stream()
        .map(id -> Objects.requireNonNull(map.node(id)))
        .map(each ->
            new GroupMember(
                each.id(),
                shard.isCopy(each.id()) ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER,
                each.client(shard),
                each.peer()))
        .toList();
  }

  /// The members that run or start now.
  List<HostedMember> all() {
    return List.copyOf(members);
  }

  /// What this node serves now.
  Served served() {
    return new Served(
        members.stream().map(HostedMember::tenure).filter(Objects::nonNull).toList(),
        members.stream().filter(HostedMember::isReadable).map(HostedMember::shard).toList());
  }

  /// Whether the disks of all members answer.
  boolean areDisksWell() {
    return members.stream().allMatch(HostedMember::isDiskWell);
  }

  /// The other members of a shard cannot reach this primary's client port.
  void handOver(Tenure tenure) {
    members.stream()
        .filter(member -> tenure.equals(member.tenure()))
        .forEach(HostedMember::handOver);
  }

  /// The node is stopping: no member is retried any more.
  void stopStarting() {
    isLeaving = true;
    retries.stop();
  }

  /// See [ServingPart#leave].
  void leave() {
    try {
      forEach(HostedMember::leave);
    } catch (IOException e) {
      LOG.error("error during shutdown; continuing", e);
    }
  }

  /// See [ServingPart#close].
  void close(boolean withCheckpoint) throws IOException {
    forEach(member -> member.close(withCheckpoint));
  }

  /// Runs a step for all members in parallel, since a failover or a last checkpoint takes time.
  private void forEach(Step step) throws IOException {
    List<Future<?>> steps = new ArrayList<>();
    try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Server.THREADS)) {
      for (HostedMember member : members) {
        steps.add(
            threads.submit(() -> {
              step.accept(member);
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
}
