package io.trivet.server.node;

import io.trivet.raft.map.MapQuorum;
import io.trivet.server.acl.User;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.OfferPort;
import io.trivet.server.cluster.leader.Capacity;
import io.trivet.server.cluster.leader.ControlPlane;
import io.trivet.server.cluster.leader.LeaderGauges;
import io.trivet.server.cluster.leader.LocalNode;
import io.trivet.server.cluster.leader.NodeOffer;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.failover.GroupThread;
import io.trivet.server.member.HostedMember;
import io.trivet.server.member.Node;
import io.trivet.server.member.Settings;
import io.trivet.server.member.Volume;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.process.FatalError;
import io.trivet.server.view.ChangeReply;
import io.trivet.server.view.ClusterChanges;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the [ControlPlane] to a real node: its members, disk, memory, metrics and commands.
///
/// Threads: any; begun and closed by one at a time.
final class NodeControl implements ClusterChanges, LocalNode, AutoCloseable {
  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final ShardMembers members;
  private final MapKeeper keeper;
  private final Joining joining;
  private final GroupThread thread;
  private volatile @Nullable ControlPlane plane;

  NodeControl(
      Node node,
      Config config,
      ClusterTable table,
      ShardMembers members,
      MapKeeper keeper,
      Joining joining) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.members = members;
    this.keeper = keeper;
    this.joining = joining;
    this.thread =
        new GroupThread("control", Server.THREADS, node.clock()::monotonicNs, FatalError::halt);
    bind(node.metrics());
  }

  private void bind(Metrics metrics) {
    metrics.bind(MetricSpecs.MAP_LEADER, () -> gauges().isLeader() ? 1 : 0);
    metrics.bind(MetricSpecs.REPAIRS_RUNNING, () -> gauges().repairs());
    metrics.bind(MetricSpecs.REPAIRS_BLOCKED, () -> gauges().blockedRepairs());
    metrics.bind(MetricSpecs.OPERATION_MOVES_LEFT, () -> gauges().movesLeft());
    metrics.bind(MetricSpecs.OPERATION_STALLED, () -> (double) gauges().stalledSeconds());
    metrics.bind(
        MetricSpecs.SET_ASIDE_COPIES,
        () -> ShardDirectories.countSetAside(config.get(DurabilityOptions.DIR)));
  }

  private LeaderGauges gauges() {
    ControlPlane running = plane;
    return running == null ? LeaderGauges.NONE : running.gauges();
  }

  /// The node has a map, and is about to open its peer port.
  void stopJoining() {
    joining.close();
  }

  /// The gossip and the members have started.
  void begin(NodeTalk talk) {
    ControlPlane begun = new ControlPlane(table, talk, this, thread, node.clock());
    begun.begin();
    plane = begun;
  }

  @Override
  public void submit(List<String> arguments, String user, Consumer<ChangeReply> answered) {
    ControlPlane running = plane;
    if (running != null) {
      running.submit(arguments, user, answered);
    } else if (table.facts().map() == null) {
      answered.accept(
          new ChangeReply(
              ChangeReply.Kind.REFUSED, "this node is in no cluster. Ask a node of the cluster"));
    } else {
      answered.accept(new ChangeReply(ChangeReply.Kind.TRY_AGAIN, "this node is starting"));
    }
  }

  @Override
  public String join(String host, String map, boolean isDryRun) throws IOException {
    return joining.offer(host, map, isDryRun, capacity()).encode();
  }

  @Override
  public List<Primary> primaries() {
    return members.all().stream().map(HostedMember::primary).filter(Objects::nonNull).toList();
  }

  @Override
  public Capacity capacity() {
    long freeBytes = Volume.freeBytes(config.get(DurabilityOptions.DIR));
    return new Capacity(
        ClusterOptions.configuredShardPorts(config),
        Math.max(0, freeBytes - Settings.diskReserveBytes(config)),
        node.shares().maxCopies(),
        GroupOptions.peerVersions(config),
        ClusterOptions.failsOver(config));
  }

  @Override
  public long repairAfterMs() {
    return ClusterOptions.repairAfterMs(config);
  }

  @Override
  public @Nullable MapQuorum quorum() {
    return keeper.quorum();
  }

  @Override
  public void check(NodeOffer offer, Consumer<@Nullable String> verdict) {
    var _ = Server.startThread("check-node", () -> verdict.accept(objection(offer)));
  }

  private @Nullable String objection(NodeOffer offer) {
    boolean needsRequirepass =
        node.access().isLoginRequired() && node.access().defined().find(User.DEFAULT) == null;
    if (needsRequirepass && !offer.hasPassword()) {
      return offer.id()
          + " would serve the cluster's data without a password. Start it with the cluster's"
          + " requirepass";
    }
    try {
      OfferPort.probe(config, offer.id(), offer.peer(), offer.token());
      return null;
    } catch (IOException e) {
      return "%s cannot reach %s at its peer address %s: %s. Check that address, the firewall, and that tls-replication and the CA are the cluster's"
          .formatted(table.self(), offer.id(), offer.peer(), e.getMessage());
    }
  }

  @Override
  public void close() {
    joining.close();
    thread.close();
  }
}
