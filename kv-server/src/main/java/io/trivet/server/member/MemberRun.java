package io.trivet.server.member;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.PolicySettings;
import io.trivet.server.backup.MemberBackups;
import io.trivet.server.backup.Primacy;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.cluster.leader.LocalNode;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.Setting;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.crossshard.call.CrossShardHome;
import io.trivet.server.crossshard.host.HostedEpoch;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.server.dispatch.Dispatcher;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.failover.CloneSource;
import io.trivet.server.failover.CopyHealth;
import io.trivet.server.failover.FailoverCall;
import io.trivet.server.failover.GroupClients;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.failover.MemberData;
import io.trivet.server.failover.NodeSurroundings;
import io.trivet.server.failover.RoleGate;
import io.trivet.server.failover.Vote;
import io.trivet.server.failover.Waiting;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.mirror.LinkFigures;
import io.trivet.server.net.Listener;
import io.trivet.server.process.Supervision;
import io.trivet.server.session.BlockedCalls;
import io.trivet.server.tls.SocketTls;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.FormerMember;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.SingleNode;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member from the recovery of its data to the end: with all that is its own. That is its data,
/// its commit mark, its role, its settings, its clients and the port on which they come.
///
/// Life: [#recover], [#join], [#serve]; [#leave], [#close].
///
/// Threads: one at a time.
public final class MemberRun {

  private static final Logger LOG = LoggerFactory.getLogger(MemberRun.class);

  /// The name of the connections of `kv import`.
  private static final Bytes IMPORT_CLIENT = Bytes.utf8("kv-import");

  private final Node node;
  private final MemberPlan plan;
  private final Config config;
  private final MemberDisks disks;
  private final LiveSettings live;
  private final Metrics metrics;
  private final CopyHealth copy;
  private final Runnable restart;
  private final @Nullable GroupSettings settings;
  private final Services services;
  private final RoleGate gate;
  private final NodeData data;
  private final Listener listener;
  private final KeyListeners keyListeners;
  private @Nullable GroupNode group;
  private @Nullable StandbyMetrics standbys;
  private @Nullable MemberBackups backups;

  /// The commit protocol of a single node, once it has restored its reservations (T7).
  private volatile @Nullable HostedEpoch ownEpoch;

  private volatile boolean hasLeft;

  private MemberRun(
      Node node,
      MemberPlan plan,
      Config config,
      MemberDisks disks,
      @Nullable GroupSettings settings,
      Metrics metrics,
      Services services,
      RoleGate gate,
      NodeData data,
      CopyHealth copy,
      Runnable restart) {
    this.node = node;
    this.plan = plan;
    this.config = config;
    this.disks = disks;
    this.live = new LiveSettings(config);
    this.metrics = metrics;
    this.copy = copy;
    this.restart = restart;
    this.settings = settings;
    this.services = services;
    this.gate = gate;
    this.data = data;
    this.keyListeners =
        new KeyListeners(
            node.channels(),
            plan.cluster(),
            node.loops().next(),
            data.watermark(),
            gate::isLeading);
    ExecutionServices shared =
        new ExecutionServices(
            node.commands(),
            new BlockedCalls(),
            data.workers(),
            data.coldLoader(),
            data.logRoom(),
            data.memoryRoom(),
            node.shares().requests().budget(),
            services.pause(),
            services.recorder(),
            data::appendedSequence,
            services::mayWrite,
            node.clock());
    CrossShardHome home = new CrossShardHome(node.shares().requests());
    this.listener =
        intercept(
            Listener.class,
            new Listener(
                node.transport(),
                node.loops(),
                () -> new Dispatcher(shared, home, data.transaction()),
                data.watermark(),
                data::endBatch,
                services::openSession,
                live::connectionLimits,
                node.shares().connections()));
  }

  /// Recovers the data of a member. One whose copy is closed for corruption runs without data.
  ///
  /// @param vote is started first in a cluster, where a slow or failed recovery must not cost the
  ///   shard a vote; null if there is no group
  /// @param restart has it begin anew, without waiting for that
  /// @throws IOException if it is not to be had; the message says what to change
  public static MemberRun recover(
      Node node, MemberPlan plan, @Nullable Vote vote, CopyHealth copy, Runnable restart)
      throws IOException {
    Config config = plan.configuration().get();
    Metrics metrics = node.metrics().ofMember(plan.label());
    RoleGate gate =
        new RoleGate(node.clock()::monotonicNs, () -> config.get(GroupOptions.CONFIRMED_READS));
    MemberDisks disks = node.runtime().disks(config);
    NodeData data = null;
    boolean isWhole = false;
    try {
      GroupSettings settings = plan.group(config);
      if (vote != null && settings != null && plan.cluster() != null) {
        vote.resume(settings, config.get(DurabilityOptions.DIR));
      }
      boolean hasData = settings == null ? plan.cluster() == null : !settings.self().isVoter();
      data =
          hasData
              ? data(node, config, disks, settings != null, metrics, gate, copy, restart)
              : noData(node, config);
      Services services = new Services(node, config);
      MemberRun run =
          new MemberRun(
              node, plan, config, disks, settings, metrics, services, gate, data, copy, restart);
      isWhole = true;
      return run;
    } finally {
      if (!isWhole) {
        metrics.close();
        config.release();
        if (data != null) {
          data.close(false);
        }
      }
    }
  }

  private static NodeData data(
      Node node,
      Config config,
      MemberDisks disks,
      boolean isInGroup,
      Metrics metrics,
      RoleGate gate,
      CopyHealth copy,
      Runnable restart)
      throws IOException {
    if (!isInGroup) {
      GroupNode.requireNoMember(config.get(DurabilityOptions.DIR));
    }
    metrics.bind(MetricSpecs.COPY_CORRUPT, () -> copy.state() == CopyHealth.State.SOUND ? 0 : 1);
    metrics.bind(MetricSpecs.CORRUPTIONS, copy::corruptions);
    NodeListener listener =
        new NodeListener(new StorageTimes(metrics), copy, isInGroup, restart, node.runtime()::halt);
    ReleasePermit permit = node.runtime().interceptor().intercept(ReleasePermit.class, gate);
    StoredData stored =
        copy.open(
            new CopyHealth.Data<StoredData>() {
              @Override
              public StoredData open() throws IOException {
                return StoredData.open(node, config, disks, listener, permit);
              }

              @Override
              public boolean isReplaceable() throws IOException {
                return isInGroup && disks.isCopyOfGroup();
              }

              @Override
              public void setAside() throws IOException {
                disks.setAside();
              }
            });
    return stored != null ? stored : noData(node, config);
  }

  private static NodeData noData(Node node, Config config) {
    return new NoData(config, node.shares().checkpoints(), node.clock(), node.runtime());
  }

  /// Begins to commit: alone, or as the group decides.
  ///
  /// @param vote null if there is no group
  /// @param waiting told before it waits for other nodes
  public void join(@Nullable Vote vote, Waiting waiting) throws IOException {
    MemberBackups made = data instanceof StoredData stored ? backups(stored) : null;
    backups = made;
    GroupAccess access =
        settings == null || vote == null ? alone() : inGroup(settings, vote, waiting);
    services.begin(
        facts(),
        data,
        made == null ? BackupControl.ABSENT : made,
        access,
        plan.cluster(),
        metrics,
        work -> data.workers().submit(_ -> work.run()),
        node.stop());
    if (data instanceof StoredData stored) {
      keyListeners.attach(stored.storage().keyspace(), services.clients().tracking(), config);
      if (group == null) {
        ownEpoch = HostedEpoch.openAlone(transactions(stored), services.access().background());
      }
    }
    NodeMetrics.bind(metrics, services, config);
    data.bind(metrics, config);
    if (made != null) {
      made.start(metrics);
      links().bind(metrics);
    }
    if (data instanceof StoredData stored) {
      scrub(stored);
    }
  }

  private void scrub(StoredData stored) {
    GroupNode joined = group;
    CopyUpkeep upkeep =
        new CopyUpkeep(
            stored.storage(),
            copy,
            config.get(DurabilityOptions.DIR),
            () ->
                DurabilityOptions.isVolatile(config) ? 0 : config.get(DurabilityOptions.SCRUB_RATE),
            () -> joined == null ? null : joined.configIfInSync(),
            node.clock());
    upkeep.bind(metrics);
    stored.scrub(upkeep);
  }

  private MemberBackups backups(StoredData stored) throws IOException {
    Primacy primacy =
        new Primacy(
            stored.storage(),
            stored.watermark(),
            gate,
            () -> settings == null || gate.isLeading(),
            node.clock());
    MemberBackups opened =
        MemberBackups.open(
            config,
            plan.shard(),
            this::mapText,
            primacy,
            services.pause(),
            node.runtime().daemons("backup"));
    opened.schedule(config, plan.shard(), store -> Loopback.backUp(config, node.access(), store));
    return opened;
  }

  /// The cluster map that this node has, with this shard's policy; empty if it has none.
  private String mapText() {
    ClusterAccess cluster = plan.cluster();
    ClusterMap map = cluster == null ? null : cluster.facts().map();
    return map == null ? "" : MapText.encode(PolicySettings.copy(SharedOptions.of(config), map));
  }

  private GroupAccess alone() throws IOException {
    if (data instanceof StoredData stored) {
      stored.beginAlone(node, config);
      stored.start(() -> ownEpoch != null && !services.pause().holdsWrites(), live);
    }
    return plan.shard() == ClusterAccess.NO_SHARD ? new SingleNode() : new FormerMember();
  }

  private GroupAccess inGroup(GroupSettings settings, Vote vote, Waiting waiting)
      throws IOException {
    StoredData stored = data instanceof StoredData copy ? copy : null;
    GroupNode joined =
        intercept(
            GroupNode.class,
            GroupNode.start(
                settings,
                disks,
                vote,
                node.runtime().groupExecutors(settings.groupId(), this::failed),
                surroundings(waiting),
                stored == null ? null : intercept(MemberData.class, memberData(stored))));
    group = joined;
    joined.listen(plan.roleChanged());
    GroupMetrics.bind(metrics, joined, settings);
    standbys = new StandbyMetrics(metrics, joined.access());
    standbys.follow(settings);
    if (stored != null) {
      stored.progress(joined.logListener());
      stored.start(() -> joined.isServing() && !services.pause().holdsWrites(), live);
    }
    return joined.access();
  }

  private MemberData memberData(StoredData stored) {
    return new MemberData(
        stored.storage(),
        stored.watermark(),
        gate,
        disks.images(stored.storage()),
        this::archivedSequence,
        clones(stored),
        transactions(stored));
  }

  private TransactionHost transactions(StoredData stored) {
    return new MemberTransactions(node, listener, services, stored).host(plan.cluster(), config);
  }

  private @Nullable CloneSource clones(StoredData stored) {
    return plan.cluster() == null
        ? null
        : disks.clones(plan.shard(), stored.storage(), stored.watermark()::committedSequence);
  }

  private LinkFigures links() {
    return new LinkFigures(node.runningShards(), plan.shard());
  }

  /// Moves wait for links as they do for the archive.
  private long archivedSequence() {
    BackupControl.Archive archive = backups == null ? BackupControl.Archive.OFF : backups.archive();
    long archived =
        archive.status() == BackupControl.ArchiveStatus.OFF ? Long.MAX_VALUE : archive.sequence();
    long needed = Math.min(archived, links().neededSequence());
    return needed == Long.MAX_VALUE ? MemberData.NO_ARCHIVE : needed;
  }

  private NodeSurroundings surroundings(Waiting waiting) {
    return new NodeSurroundings(
        node.tls(),
        node.loops().next(),
        intercept(
            GroupClients.class,
            new ServedClients(
                listener,
                data.workers(),
                services.pause(),
                services.announcement(config.get(GroupOptions.GROUP_ID)),
                keyListeners::endTenure,
                config.get(GroupOptions.NODE_ID))),
        new FailoverCall(
            () -> GroupSettings.failoverRequests(config),
            primary -> GroupSettings.failoverAddress(config, primary),
            (plain, primary) -> SocketTls.toClientPort(config, plain, primary)),
        () -> ClusterOptions.failsOver(config),
        () -> config.get(GroupOptions.GROUP_AUTO_RESUME),
        this::followPolicy,
        node.clock(),
        node.runtime().random(),
        node.runtime().threads(),
        copy,
        restart,
        waiting,
        this::failed,
        node.runtime().interceptor());
  }

  /// What this run can no longer do when it is over is for the next one to do.
  private void failed(Throwable cause) {
    if (!hasLeft) {
      node.runtime().halt(cause);
    }
  }

  /// The group's policy wins over what this node's file says.
  private void followPolicy(CommitPolicy policy) {
    List<Setting> followers = GroupSettings.followers(config, policy);
    if (!followers.isEmpty()) {
      LOG.info(
          "applied the group's write policy options={}",
          followers.stream().map(each -> each.name() + " " + each.value()).toList());
      live.set(followers);
    }
  }

  /// Listens for clients, and takes its part in the group.
  ///
  /// @throws IOException if an address is not to be had
  public void serve() throws IOException {
    plan.doors().open(listener, config, services);
    if (group != null) {
      group.begin();
    }
  }

  /// The addresses on which its clients are served.
  List<InetSocketAddress> addresses() {
    return listener.addresses();
  }

  /// Its group; null if it has none.
  public @Nullable GroupAccess group() {
    GroupNode joined = group;
    return joined == null ? null : joined.access();
  }

  /// See [GroupNode#rosterStatus].
  public @Nullable RosterStatus rosterStatus() {
    GroupNode joined = group;
    return joined == null ? null : joined.rosterStatus();
  }

  /// What the map's leader is told of it; null unless it is the primary of a shard with a roster.
  LocalNode.@Nullable Primary primary() {
    RosterStatus roster = rosterStatus();
    GroupAccess access = group();
    GroupFacts facts = roster == null || access == null ? null : access.facts();
    if (roster == null || facts == null || !(data instanceof StoredData stored)) {
      return null;
    }
    long unsavedBytes = Math.max(0, stored.appendedSequence() - stored.storage().redoSequence());
    return new LocalNode.Primary(
        plan.shard(),
        roster,
        facts,
        config.get(GroupOptions.MIN_IN_SYNC),
        stored.storage().storeFigures().fileBytes() + unsavedBytes,
        services.traffic().multiSlotRequests(),
        services.clients().hasNamed(IMPORT_CLIENT));
  }

  /// See [GroupNode#splitCopy].
  public @Nullable SplitCopy splitCopy() {
    GroupNode joined = group;
    return joined == null || hasLeft ? null : joined.splitCopy();
  }

  /// Whether its vote counts in its group.
  boolean hasVote() {
    GroupNode joined = group;
    return joined != null && joined.access().hasVote();
  }

  /// Follows the addresses and the intent of a spec. One with another role is for the next run.
  public void follow(MemberSpec spec) {
    GroupNode joined = group;
    if (joined == null || settings == null || settings.self().isVoter() == spec.hasCopy()) {
      return;
    }
    config.showMembers(spec.members());
    joined.moved(spec.members());
    Objects.requireNonNull(standbys).follow(spec.group(config));
    if (spec.intent() != null) {
      joined.intend(spec.intent());
    }
  }

  /// What it does, in a few words.
  String status() {
    GroupNode joined = group;
    if (joined == null) {
      return "Ready to accept connections";
    }
    return switch (joined.access().serving()) {
      case ServingState.Serving _ -> "primary";
      case ServingState.TooFewCopies _ -> "primary with too few copies to write";
      case ServingState.Standby standby -> standby.isLoading() ? "standby, loading" : "standby";
      case ServingState.Voter _ -> copy.state().isClosed() ? "corrupt, only votes" : "voter";
      case ServingState.Unsettled _ -> "without a role";
    };
  }

  /// Gives its log a probe; a voter has none.
  BooleanSupplier probeLog() {
    return data instanceof StoredData stored ? DataPath.probe(stored.storage().log()) : () -> true;
  }

  /// Whether [#leave] has returned.
  boolean hasLeft() {
    return hasLeft;
  }

  /// Whether its disk answers.
  boolean isDiskWell() {
    GroupNode joined = group;
    return joined == null || joined.isDiskWell();
  }

  /// Why it is not ready although it has started; empty if it is.
  String unreadiness() {
    GroupNode joined = group;
    String stall = data.figures().writeStall();
    return joined == null || !stall.isEmpty() ? stall : joined.unreadiness();
  }

  /// See [HostedMember#stopRisk(boolean, Predicate)].
  String stopRisk(boolean drains, Predicate<NodeId> isReachable) {
    GroupNode joined = group;
    GroupFacts facts = joined == null ? null : joined.access().facts();
    if (joined == null || facts == null) {
      return "";
    }
    List<NodeId> pinged = joined.access().heard();
    return StopRisk.of(facts, pinged == null ? isReachable : pinged::contains, drains);
  }

  /// See [ServingPart#drain].
  CompletableFuture<?> drain(long timeoutMs) {
    GroupNode joined = group;
    return joined == null ? CompletableFuture.completedFuture(null) : joined.drain(timeoutMs);
  }

  /// Why the data takes no writes and never will; empty if it does.
  String failure() {
    return data.failure();
  }

  /// Lets its clients go, then its group, which ends a tenure on their event loops, and then the
  /// loops: none of them touches the data from then on.
  public void leave() {
    listener.close();
    if (backups != null) {
      backups.leave();
    }
    if (group != null) {
      group.close();
    }
    HostedEpoch ended = ownEpoch;
    if (ended != null) {
      ended.closeAlone();
    }
    keyListeners.endTenure();
    listener.releaseLoops();
    hasLeft = true;
  }

  /// Closes the data, after [#leave], and whatever looks at it first.
  ///
  /// @param withCheckpoint whether a last one is made, so that the next start replays less
  public void close(boolean withCheckpoint) throws IOException {
    config.release();
    if (standbys != null) {
      standbys.close();
    }
    metrics.close();
    services.close();
    if (backups != null) {
      backups.close();
    }
    data.close(withCheckpoint);
  }

  private <T> T intercept(Class<T> type, T part) {
    return node.runtime().interceptor().intercept(type, part);
  }

  private NodeFacts facts() {
    return new NodeFacts(
        NodeFacts.newRunId(node.runtime().random()),
        node.transport().name(),
        Settings.eventLoops(config),
        Supervision.tellsSystemd(config),
        copy);
  }
}
