package io.trivet.server.failover;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.PolicyOutcome;
import io.trivet.raft.group.ResumeWait;
import io.trivet.server.commit.StandbyCopies;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.replication.JoinCounts;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.ForceControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.GroupFacts.PrimaryChange;
import io.trivet.server.view.LeasedReads;
import io.trivet.server.view.PolicyControl;
import io.trivet.server.view.ResumeFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.VerifyControl;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What commands see of this node's group: what every member knows of it, and what only a member
/// with data does ([DataFacts]).
///
/// Threads: any reads; configurations come on one thread.
final class GroupView implements GroupAccess {

  private static final Logger LOG = LoggerFactory.getLogger(GroupView.class);

  /// What a member with data knows beyond the configuration.
  interface DataFacts {
    /// The facts of this moment.
    GroupFacts facts(
        GroupSettings settings, GroupConfig config, @Nullable PrimaryChange lastChange);

    /// Why the group has no primary and does not resume; null if that is not so.
    default @Nullable ResumeWait waiting() {
      return null;
    }
  }

  private final RoleState roles;
  private final GroupClients clients;
  private final Consumer<CommitPolicy> policyChanged;
  private final Clock clock;
  private final StandbyCopies copies = new StandbyCopies();
  private volatile PlacementRules epochRules = PlacementRules.NONE;
  private volatile GroupConfig config = GroupConfig.NONE;
  private final AtomicLong plannedChanges = new AtomicLong();
  private final AtomicLong unplannedChanges = new AtomicLong();
  private final AtomicLong forcedChanges = new AtomicLong();
  private final ResumeLog resumes = new ResumeLog();
  private volatile @Nullable PrimaryChange lastChange;
  private volatile DataFacts facts;
  private volatile VerifyControl verifications = VerifyControl.ABSENT;
  private volatile JoinCounts joins = new JoinCounts();
  private final AskedFailover failovers;
  private volatile QuorumRecovery quorums = QuorumRecovery.NONE;
  private volatile @Nullable ForceControl forces;
  private volatile @Nullable Predicate<NodeAddress> answers;
  private volatile Supplier<@Nullable PrimaryReceipts> receipts = () -> null;
  private volatile @Nullable LeasedReads leasedReads;
  private volatile BooleanSupplier hasVote = () -> false;
  private volatile Consumer<GroupConfig> watcher = _ -> {};
  private volatile Runnable membersWatcher = () -> {};
  private volatile PolicyControl policies =
      new PolicyWishes((policy, told) -> told.accept(PolicyOutcome.NOT_PRIMARY));

  GroupView(
      GroupSettings settings,
      GroupClients clients,
      FailoverCall failoverCall,
      Consumer<CommitPolicy> policyChanged,
      Clock clock,
      ThreadFactory threads) {
    this.roles = new RoleState(settings, clock);
    this.clients = clients;
    this.policyChanged = policyChanged;
    this.clock = clock;
    this.facts = GroupView::voterFacts;
    this.failovers = new AskedFailover(roles::primaryAddress, failoverCall, threads);
  }

  /// This node keeps data. Before its part begins.
  void data(
      DataFacts known,
      FailoverControl control,
      VerifyControl verified,
      JoinCounts joined,
      ForceControl force,
      BiConsumer<CommitPolicy, Consumer<PolicyOutcome>> policy) {
    facts = known;
    verifications = verified;
    joins = joined;
    policies = new PolicyWishes(policy);
    forces = force;
    failovers.own(control);
  }

  /// Tells of each configuration from now on, on the thread on which they come.
  void watch(Consumer<GroupConfig> told) {
    watcher = told;
  }

  /// Tells of each change by [#moved] from now on, on the thread on which it comes.
  void watchMembers(Runnable told) {
    membersWatcher = told;
  }

  /// This member can become primary.
  void receipts(Supplier<@Nullable PrimaryReceipts> current) {
    receipts = current;
  }

  void leasedReads(LeasedReads reads) {
    leasedReads = reads;
  }

  @Override
  public @Nullable LeasedReads leasedReads() {
    return leasedReads;
  }

  @Override
  public @Nullable PrimaryReceipts receipts() {
    return receipts.get();
  }

  /// This member has joined its quorum.
  void votes(BooleanSupplier isCounted) {
    hasVote = isCounted;
  }

  @Override
  public boolean hasVote() {
    return hasVote.getAsBoolean();
  }

  /// This member pings the others.
  ///
  /// @param answered tells whether the one with a peer port answers
  void pings(Predicate<NodeAddress> answered) {
    answers = answered;
  }

  /// This member has its place on the node's Raft port.
  void quorums(QuorumRecovery ofNode) {
    quorums = ofNode;
  }

  @Override
  public QuorumRecovery quorums() {
    return quorums;
  }

  RoleState roles() {
    return roles;
  }

  /// How many tenures this node saw begin after another one.
  ///
  /// @param isPlanned those after a release of the one before, else the others
  long changes(boolean isPlanned) {
    return (isPlanned ? plannedChanges : unplannedChanges).get();
  }

  /// How many tenures this node saw begin at an operator's word; none of them is in [#changes].
  long forcedChanges() {
    return forcedChanges.get();
  }

  /// A newer configuration is committed.
  void observed(GroupConfig newest) {
    GroupConfig before = config;
    config = newest;
    roles.config(newest);
    watcher.accept(newest);
    if (newest.epoch() > 0 && (before.epoch() == 0 || !newest.policy().equals(before.policy()))) {
      policyChanged.accept(newest.policy());
    }
    boolean mayHaveLost = newest.forcedEpoch() > before.forcedEpoch() && before.primary() != null;
    boolean isResumed = mayHaveLost && newest.forcedEpoch() == newest.resume().epoch();
    boolean isForced = mayHaveLost && !isResumed;
    if (isResumed) {
      resumes.resumed(before, newest, clock.wallMs());
    } else if (isForced) {
      forcedChanges.incrementAndGet();
      LOG.warn(
          "epoch forced by an operator epoch={} node={} floor={} floorBefore={}",
          newest.forcedEpoch(),
          newest.primary(),
          newest.floor(),
          before.floor());
    } else if (newest.epoch() > before.epoch() && before.primary() != null) {
      (before.isReleased() ? plannedChanges : unplannedChanges).incrementAndGet();
    }
    if (newest.epoch() > before.epoch() && newest.primary() != null) {
      lastChange =
          new PrimaryChange(
              newest.epoch(),
              before.primary(),
              newest.primary(),
              clock.wallMs(),
              before.isReleased(),
              isForced);
      LOG.info(
          "primary node={} epoch={} before={}", newest.primary(), newest.epoch(), before.primary());
    }
    if (newest.primary() != null && !Objects.equals(newest.primary(), before.primary())) {
      tellOfPrimary(member(before.primary()));
    }
    tellOfStandbys(before, newest);
  }

  private void tellOfStandbys(GroupConfig before, GroupConfig newest) {
    GroupMember primary = member(newest.primary());
    if (primary == null || before.primary() == null) {
      return;
    }
    for (GroupMember member : roles.settings().dataMembers()) {
      boolean isInSync = newest.inSync().contains(member.id());
      if (!member.id().equals(primary.id()) && isInSync != before.inSync().contains(member.id())) {
        clients.standbyChanged(member, primary, isInSync);
      }
    }
  }

  /// Clients reach the members there now. Who waits to hear of another primary is told if it is the
  /// primary that has moved.
  void moved(List<GroupMember> members) {
    if (members.equals(roles.listed())) {
      return;
    }
    GroupMember before = primary();
    roles.moved(members);
    membersWatcher.run();
    tellOfPrimary(before);
  }

  /// A primary whose client address is not known here yet is announced by [#moved].
  private void tellOfPrimary(@Nullable GroupMember before) {
    GroupMember now = primary();
    if (now != null) {
      clients.primaryChanged(before, now);
    }
  }

  private @Nullable GroupMember primary() {
    return member(config.primary());
  }

  private @Nullable GroupMember member(@Nullable NodeId id) {
    return id == null ? null : roles.settings().member(id);
  }

  @Override
  public GroupFacts facts() {
    return facts.facts(roles.settings(), config, lastChange);
  }

  @Override
  public ServingState serving() {
    return roles.serving();
  }

  @Override
  public long unsettledMs() {
    return roles.unsettledMs();
  }

  @Override
  public void awaitRole(long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
    roles.awaitRole(timeoutMs, loop, resume);
  }

  @Override
  public PlacementRules epochRules() {
    return epochRules;
  }

  /// This member begins to serve.
  void epochRules(PlacementRules rules) {
    epochRules = rules;
  }

  @Override
  public @Nullable SlotRange range() {
    ShardState shard = config.shard();
    return shard == null ? null : shard.range();
  }

  @Override
  public int peerVersion() {
    return config.peerVersion();
  }

  @Override
  public @Nullable List<NodeId> heard() {
    Predicate<NodeAddress> known = answers;
    return known == null
        ? null
        : roles.settings().members().stream()
            .filter(member -> known.test(member.peer()))
            .map(GroupMember::id)
            .toList();
  }

  @Override
  public ResumeFacts resumes() {
    return resumes.facts(facts.waiting());
  }

  @Override
  public StandbyCopies copies() {
    return copies;
  }

  @Override
  public JoinCounts joins() {
    return joins;
  }

  @Override
  public VerifyControl verifications() {
    return verifications;
  }

  @Override
  public FailoverControl failovers() {
    return failovers;
  }

  @Override
  public @Nullable ForceControl forces() {
    return forces;
  }

  @Override
  public PolicyControl policies() {
    return policies;
  }

  /// What a voter knows.
  private static GroupFacts voterFacts(
      GroupSettings settings, GroupConfig config, @Nullable PrimaryChange lastChange) {
    return new GroupFacts(
        settings,
        GroupFacts.Role.VOTER,
        config.epoch(),
        config.primary(),
        config.primary() != null,
        config.inSync().members().stream().map(Member::node).toList(),
        0,
        GroupFacts.LogEnds.NONE,
        List.of(),
        GroupFacts.Link.NONE,
        GroupFacts.Failover.NONE,
        lastChange);
  }
}
