package io.trivet.raft.agent;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.agent.CommitPoint.Standing;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.group.RosterStep;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node as primary of one epoch, from the appointment to its end (I22, I24, I25).
///
/// | state | from | what it does |
/// |---|---|---|
/// | appointed | the configuration | begins the epoch in the log |
/// | begun | the epoch's start is durable | feeds standbys, waits for older leases and for its tail |
/// | serving | both waited for, and a lease of its own | serves |
/// | stopped | a release or a split was proposed | nothing; the successor's appointment ends it |
///
/// Threads: the agent's.
final class Reign {
  private static final Logger LOG = LoggerFactory.getLogger(Reign.class);

  private final Surroundings world;
  private final CommitPoint commitPoint;
  private final Lease lease;
  private final LeaseKeeper keeper;
  private final Confirmations confirmations;
  private final Petitions petitions;
  private final long appointedNs;
  private final long oldLeaseWaitNs;
  private final long inheritedSequence;
  private PrimaryTenure tenure;
  private boolean isBegun;
  private boolean lacksSlots;
  private boolean isServing;
  private boolean isStopped;
  private boolean isEnded;

  /// @param wasReleased whether the epoch before was released
  /// @param observed told of each configuration that is learnt on the way
  Reign(
      Surroundings world,
      CommitPoint commitPoint,
      Lease lease,
      Confirmations confirmations,
      GroupConfig appointed,
      boolean wasReleased,
      Consumer<GroupConfig> observed) {
    this.world = world;
    this.commitPoint = commitPoint;
    this.lease = lease;
    this.confirmations = confirmations;
    this.keeper = new LeaseKeeper(world, lease, appointed.epoch(), this::leaseMs, observed);
    this.petitions = new Petitions(world, commitPoint, appointed, observed);
    this.tenure =
        PrimaryTenure.begin(appointed, wasReleased, world.replica().lineage().endSequence());
    this.inheritedSequence = tenure.tailSequence();
    this.appointedNs = world.scheduler().nowNs();
    this.oldLeaseWaitNs = world.times().oldLeaseWaitNs(appointed);
  }

  /// Begins the epoch in the log, then tells the server.
  void start() {
    // Only plain fields: writes are paused, and the first toString of a record generates classes.
    GroupConfig config = tenure.config();
    LOG.info(
        "promoted epoch={} tail={} config={} inSync={} floor={}",
        epoch(),
        tenure.tailSequence(),
        config.at(),
        config.inSync(),
        config.floor());
    keeper.tick(appointedNs);
    confirmations.begin(epoch());
    world.replica().beginEpoch(config, this::begin);
  }

  int epoch() {
    return tenure.epoch();
  }

  boolean isServing() {
    return isServing;
  }

  /// Whether it has given its epoch up.
  boolean isStopped() {
    return isStopped;
  }

  /// Whether it serves, and nobody has asked for anything for long. A move is no rest: each of its
  /// steps waits for a tick.
  boolean isAtRest(long nowNs) {
    RosterStatus roster = rosterStatus();
    return isServing
        && keeper.isAtRest(nowNs)
        && (roster == null || roster.step() instanceof RosterStep.Done);
  }

  /// A newer configuration of this epoch.
  void observed(GroupConfig config) {
    commitPoint.observing(config);
    petitions.observed(config);
    tenure = tenure.observing(config);
    if (config.isReleased()) {
      stop();
    }
  }

  void tick(long nowNs) {
    keeper.tick(nowNs);
    readLeases().tick(nowNs);
    if (isBegun && !isStopped) {
      serve(nowNs);
      petitions.tick(nowNs, isServing);
    }
  }

  ReadLeases readLeases() {
    return petitions.readLeases();
  }

  /// Only a standby that commits already wait for gets a read lease.
  ReadGrant grantReadLease(Member standby, long request) {
    long nowNs = world.scheduler().nowNs();
    GroupConfig config = tenure.config();
    boolean isAllowed =
        isServing
            && config.policy().writePolicy() == WritePolicy.IN_SYNC
            && standby.equals(config.inSync().find(standby.node()))
            && lease.permitsAt(nowNs);
    return readLeases().grant(standby, request, isAllowed ? lease.remainingNs(nowNs) : 0);
  }

  void leaseMissed() {
    keeper.missed();
  }

  /// The standby's first acknowledgement is usually the last thing that a new primary waits for.
  void joined(Member standby, long copyVersion) {
    petitions.joined(standby, copyVersion);
    if (isBegun && !isStopped) {
      serve(world.scheduler().nowNs());
    }
  }

  void left(Member standby) {
    petitions.left(standby);
  }

  /// Removes a standby from the in-sync set, without waiting for the next tick.
  void dismiss(NodeId standby) {
    if (isServing) {
      petitions.dismiss(standby);
      petitions.tick(world.scheduler().nowNs(), true);
    }
  }

  /// The newest intent that this node knows.
  void intend(ShardIntent intent) {
    petitions.roster().intend(intent);
  }

  /// See [Petitions#splitFrom].
  void splitFrom(@Nullable GroupConfig parent) {
    petitions.splitFrom(parent);
  }

  /// Null without a roster or an intent, and once the epoch is given up.
  @Nullable RosterStatus rosterStatus() {
    return isStopped ? null : petitions.roster().status();
  }

  /// Has another policy put in force.
  void changePolicy(CommitPolicy policy, Consumer<PolicyOutcome> done) {
    petitions.changePolicy(policy, done);
  }

  /// Gives the epoch up in favour of a standby that holds everything; its intake is stopped.
  ///
  /// @param done told once
  void handOver(NodeId to, Consumer<HandOver> done) {
    Standing standing = commitPoint.standing(to);
    boolean isReady =
        standing != null
            && standing.lagSequences() == 0
            && standing.member().equals(tenure.config().inSync().find(to)); // else it may not stand
    if (release(isReady, told -> petitions.release(to, told), done)) {
      LOG.info("releasing the primary role for a planned failover epoch={} to={}", epoch(), to);
    }
  }

  /// Gives the epoch up, with this node as the successor.
  ///
  /// @param done told once
  void renew(Consumer<HandOver> done) {
    var _ = release(true, told -> petitions.release(world.self().node(), told), done);
  }

  /// Gives the epoch up, and with it the slots of a child whose clones hold everything (E10).
  ///
  /// @param done told once
  void split(SplitRequest request, Consumer<HandOver> done) {
    boolean isReady =
        request.epoch() == epoch()
            && request.endSequence() == world.replica().lineage().endSequence();
    if (release(isReady, told -> petitions.split(request, told), done)) {
      LOG.info(
          "releasing the primary role for a split epoch={} child={}", epoch(), request.child());
    }
  }

  /// I25: the lease is dropped before the proposal leaves, and for good if it does. The successor
  /// waits for no lease, so the read leases must have ended too (I39).
  ///
  /// @param propose sends the proposal unless it is not allowed, and reports its outcome
  /// @return whether it was sent
  private boolean release(
      boolean isReady, Predicate<Consumer<Outcome>> propose, Consumer<HandOver> done) {
    if (!isReady || !isServing || isStopped || !petitions.mayRelease() || readLeases().recall()) {
      done.accept(HandOver.REFUSED);
      return false;
    }
    keeper.stop();
    confirmations.end();
    if (propose.test(outcome -> done.accept(released(outcome)))) {
      stop();
      return true;
    }
    keeper.resume();
    confirmations.begin(epoch());
    done.accept(HandOver.REFUSED);
    return false;
  }

  /// The tenure is over, or the process ends.
  void end() {
    LOG.info("no longer primary epoch={}", epoch());
    isEnded = true;
    stop();
    commitPoint.end(); // first: commits that wait for a policy are none when it is given up
    petitions.end();
    world.listener().ended(epoch());
  }

  /// A frame that trims the data counts as part of the tail. So it is committed before this node
  /// serves, and before the split's record is cleared.
  private void begin(long trimSequence) {
    if (isEnded) {
      return;
    }
    lacksSlots = trimSequence == LocalReplica.LACKS_SLOTS;
    if (trimSequence > 0) {
      tenure = PrimaryTenure.begin(tenure.config(), tenure.wasReleased(), trimSequence);
    }
    LocalReplica replica = world.replica();
    isBegun = true;
    commitPoint.begin(tenure);
    commitPoint.own(replica.writtenSequence(), replica.durableSequence());
    world.listener().appointed(tenure.config());
    tick(world.scheduler().nowNs());
  }

  private void serve(long nowNs) {
    boolean haveOldLeasesLapsed = nowNs - appointedNs >= oldLeaseWaitNs;
    if (!isServing
        && !lacksSlots
        && lease.isValidAt(nowNs)
        && world.replica().appliedSequence() >= inheritedSequence
        && commitPoint.serves(haveOldLeasesLapsed)) {
      isServing = true;
      LOG.info("serves epoch={}", epoch());
      world.listener().serving(epoch());
    }
  }

  private int leaseMs() {
    return tenure.leaseMs(petitions.wantedLeaseMs());
  }

  private void stop() {
    keeper.stop();
    confirmations.end();
    isStopped = true;
    isServing = false;
  }

  private static HandOver released(Outcome outcome) {
    return outcome instanceof Outcome.Committed ? HandOver.RELEASED : HandOver.UNDECIDED;
  }
}
