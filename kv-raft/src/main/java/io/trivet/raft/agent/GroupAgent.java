package io.trivet.raft.agent;

import io.trivet.raft.Cadence;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.agent.AgentStatus.Role;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.JoinRule;
import io.trivet.raft.group.JoinRule.Fenced;
import io.trivet.raft.group.JoinRule.FollowFrom;
import io.trivet.raft.group.JoinRule.Join;
import io.trivet.raft.group.JoinRule.NotKnownYet;
import io.trivet.raft.group.JoinRule.TakeImage;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.RebuildRule;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The brain of one data node: whom it follows, when it asks to be primary, what it does as one.
///
/// It starts with a linearizable read and does nothing before that is confirmed: nothing is
/// acknowledged, led or asked for. From then on the newest committed configuration it has seen says
/// what it is: the primary that this process was appointed as ([Reign]); a follower of another; or
/// one that waits, and may stand ([Candidacy]) or take part in a resume ([Resumption]). A voter has
/// no agent.
///
/// Threads: all methods may be called from any thread and do not block. The work is done on the
/// scheduler's thread, where answers and the listener's calls come too. A broken invariant is
/// thrown there: the node must stop.
public final class GroupAgent {
  private final Surroundings world;
  private final Promises promises;
  private final Candidacy candidacy;
  private final Resumption resumption;
  private final CommitPoint commitPoint;
  private final Lease lease = new Lease(() -> onThread(this::leaseMissed));
  private final Confirmations confirmations;
  private @Nullable Reign reign;
  private boolean isStarted;
  private boolean isClosed;
  private volatile int followedEpoch;
  private volatile boolean isPrimaryHeard;
  private volatile boolean isPrimaryIll;
  private long seenSequence;
  private volatile long beaconUntilNs;
  private volatile boolean isReigning;
  private volatile AgentStatus status;
  private @Nullable ShardIntent intent;
  private volatile @Nullable RosterStatus rosterStatus;

  /// An agent that is not started yet.
  ///
  /// @param self this node as it now is
  /// @param random of its delays
  /// @param isThere whether another node is heard at this moment, whatever its part in the group
  ///   does
  public GroupAgent(
      AgentSettings settings,
      Member self,
      ConfigQuorum quorum,
      LocalReplica replica,
      AgentListener listener,
      AgentScheduler scheduler,
      RandomGenerator random,
      Liveness isThere) {
    world = new Surroundings(settings, self, quorum, replica, listener, scheduler, random, isThere);
    promises = new Promises(replica.fence());
    CandidacyHost host = new CandidacyHost();
    candidacy = new Candidacy(world, promises, host);
    resumption = new Resumption(world, promises, candidacy, host);
    commitPoint = new CommitPoint(listener);
    confirmations =
        new Confirmations(
            quorum,
            scheduler,
            AgentTimes.ns(world.times().renewMs()),
            this::observed,
            listener::mayAnswer);
    status = new AgentStatus(Role.STARTING, promises.known(), promises.fence(), null, null);
  }

  /// Watches the quorum, and takes part as soon as it has answered.
  public void start() {
    onThread(() -> {
      world.quorum().watch(config -> onThread(() -> observed(config)));
      read();
      scheduleTick(untilNextTickNs(false));
    });
  }

  /// Ends: a tenure is over, and nothing is begun any more. The promises stay as they are on disk.
  public void close() {
    onThread(() -> {
      endReign();
      followedEpoch = 0;
      isClosed = true;
    });
  }

  /// What is committed by this node as primary.
  public CommitPoint commitPoint() {
    return commitPoint;
  }

  /// Whether this node may answer as primary.
  public Lease lease() {
    return lease;
  }

  /// The same for answers that shall not rest on a clock.
  public Confirmations confirmations() {
    return confirmations;
  }

  /// A standby of an epoch asks for a read lease.
  ///
  /// @param answer told at most once
  public void grantReadLease(int epoch, Member standby, long request, Consumer<ReadGrant> answer) {
    onReign(epoch, current -> answer.accept(current.grantReadLease(standby, request)));
  }

  /// A standby has dropped its read lease after the refusal of a request.
  public void readLeaseReturned(int epoch, Member standby, long request) {
    onReign(epoch, current -> current.readLeases().returned(standby, request));
  }

  /// Asks the standbys to return their read leases; see [CommitPoint#hasReaders].
  public void recallReadLeases() {
    onReign(status.config().epoch(), current -> current.readLeases().recall());
  }

  /// The newest snapshot.
  public AgentStatus status() {
    return status;
  }

  /// How far the shard has followed the cluster map; null unless this node is its primary and has
  /// both a roster and an intent.
  public @Nullable RosterStatus rosterStatus() {
    return rosterStatus;
  }

  /// Sets what the cluster map wants of this shard. As primary, this node proposes the steps that
  /// lead there. An intent of an older map is ignored; writes and failovers need none (E1).
  public void intend(ShardIntent wanted) {
    onThread(() -> {
      if (intent == null || wanted.mapVersion() >= intent.mapVersion()) {
        intent = wanted;
        if (reign != null) {
          reign.intend(wanted);
        }
      }
    });
  }

  /// What this node has promised: a standby acknowledges nothing of an epoch that it does not
  /// admit.
  public EpochFence fence() {
    return promises.fence();
  }

  /// Whether this node, as primary, should greet its standbys now: not when its data path is stuck
  /// or when it has been without a lease for long, so that they can stand (I26).
  public boolean beaconsAt(long nowNs) {
    return isReigning && beaconUntilNs - nowNs > 0 && world.replica().isHealthyAt(nowNs);
  }

  /// A standby is in a session of this node's epoch; its acknowledgements go to the [#commitPoint].
  ///
  /// @param copyVersion the standby's [LocalReplica#copyVersion]
  public void joined(int epoch, Member standby, long copyVersion) {
    if (commitPoint.joined(epoch, standby)) {
      onReign(epoch, current -> current.joined(standby, copyVersion));
    }
  }

  /// The session of a standby has ended.
  public void left(int epoch, Member standby) {
    onReign(epoch, current -> current.left(standby));
  }

  /// A standby is about to stop. If this node serves, it takes that standby out of the in-sync set
  /// now; a repeated call hurries the next step.
  public void dismiss(NodeId standby) {
    onReign(status.config().epoch(), current -> current.dismiss(standby));
  }

  /// The primary of this epoch, which this node follows, spoke. Costs nothing.
  public void heardFromPrimary(int epoch) {
    if (epoch == followedEpoch) {
      isPrimaryHeard = true;
    }
  }

  /// The primary of this epoch, which this node follows, said that it should be replaced. Costs
  /// nothing.
  public void heardFromIllPrimary(int epoch) {
    if (epoch == followedEpoch) {
      isPrimaryIll = true;
    }
  }

  /// The connection to the primary of this epoch was reset or refused.
  public void lostPrimary(int epoch) {
    onThread(() -> {
      if (epoch == followedEpoch) {
        listen();
        candidacy.lost();
      }
    });
  }

  /// A primary that this node was told to follow has greeted it. No frame may enter the log
  /// meanwhile.
  ///
  /// @param epoch of that primary
  /// @param primaryLog that primary's log
  /// @param decided told once, when what is promised by it is durable
  public void greeted(int epoch, Lineage primaryLog, Consumer<Join> decided) {
    onThread(() -> meet(epoch, primaryLog, decided));
  }

  /// Gives this node's epoch up in favour of a standby. The caller has stopped its intake, and
  /// waited until the standby had applied the end of the log; it may take intake up again only if
  /// the answer is [HandOver#REFUSED].
  ///
  /// @param done told once
  public void handOver(NodeId to, Consumer<HandOver> done) {
    release(current -> current.handOver(to, done), done);
  }

  /// Gives this node's epoch up in favour of itself, as [#handOver] does for a standby.
  ///
  /// @param done told once
  public void renewEpoch(Consumer<HandOver> done) {
    release(current -> current.renew(done), done);
  }

  /// Gives this node's epoch up and transfers the pending child's slots (E10). The caller may take
  /// its intake up again only if the answer is [HandOver#REFUSED]. After [HandOver#UNDECIDED] the
  /// next configuration shows whether the split happened, and the clones must be kept until then.
  ///
  /// @param done told once
  public void split(SplitRequest request, Consumer<HandOver> done) {
    release(current -> current.split(request, done), done);
  }

  /// Lets this node, whose copy is a clone, bootstrap the child of a split unless another clone
  /// has. Call it after each start for as long as the parent has the record.
  ///
  /// @param parent a committed configuration whose split record names this group's shard
  public void foundChild(GroupConfig parent) {
    onThread(() -> {
      candidacy.foundChild(parent);
      if (isStarted && promises.known().epoch() == 0) {
        candidacy.tick(world.scheduler().nowNs());
      }
    });
  }

  private void release(Consumer<Reign> release, Consumer<HandOver> done) {
    onThread(() -> {
      Reign current = reign;
      if (current == null) {
        done.accept(HandOver.REFUSED);
      } else {
        release.accept(current);
        if (current.isStopped()) {
          candidacy.promiseAnew();
        }
      }
    });
  }

  /// Has another policy put in force, by this node as primary. While that waits for copies to hold
  /// what is committed as firmly as the new policy asks, commits wait too.
  ///
  /// @param done told once, unless the agent is closed before
  public void changePolicy(CommitPolicy policy, Consumer<PolicyOutcome> done) {
    onThread(() -> {
      Reign current = reign;
      if (current == null || current.isStopped()) {
        done.accept(PolicyOutcome.NOT_PRIMARY);
      } else {
        current.changePolicy(policy, done);
      }
    });
  }

  /// Makes this node primary at an operator's word, although nobody vouches for its copy: what it
  /// lacks is lost. A majority must answer; the epoch and the end of the log must be those that the
  /// operator has seen; and no primary may be heard here.
  ///
  /// @param done told once, unless the agent is closed before
  public void force(int epochSeen, long sequenceSeen, Consumer<ForceOutcome> done) {
    world.quorum().read(reading -> onThread(() -> force(reading, epochSeen, sequenceSeen, done)));
  }

  private void force(
      Reading reading, int epochSeen, long sequenceSeen, Consumer<ForceOutcome> done) {
    if (!(reading instanceof Reading.Confirmed(GroupConfig config)) || !isStarted) {
      done.accept(ForceOutcome.NO_MAJORITY);
      return;
    }
    observed(config);
    if (reign != null && !promises.known().isReleased()) {
      done.accept(ForceOutcome.NEEDS_NO_FORCE);
    } else if (promises.known().epoch() != epochSeen) {
      done.accept(ForceOutcome.CHANGED);
    } else {
      candidacy.force(sequenceSeen, done);
    }
  }

  private void onThread(Runnable task) {
    world
        .scheduler()
        .execute(() -> {
          if (!isClosed) {
            task.run();
            publish();
          }
        });
  }

  private void onReign(int epoch, Consumer<Reign> task) {
    onThread(() -> {
      Reign current = reign;
      if (current != null && current.epoch() == epoch) {
        task.accept(current);
      }
    });
  }

  private void leaseMissed() {
    Reign current = reign;
    if (current != null) {
      current.leaseMissed();
    }
  }

  private void read() {
    world.quorum().read(reading -> onThread(() -> answered(reading)));
  }

  private void answered(Reading reading) {
    if (reading instanceof Reading.Confirmed(GroupConfig config)) {
      promises.observe(config);
      isStarted = true;
      resumption.start();
      candidacy.promiseAnew();
      settle(promises.known());
    } else {
      long delayNs = AgentTimes.ns(world.times().retryMs());
      world.scheduler().after(delayNs, () -> onThread(this::read));
    }
  }

  private void scheduleTick(long delayNs) {
    world.scheduler().after(delayNs, () -> onThread(this::tick));
  }

  private long untilNextTickNs(boolean isAtRest) {
    AgentTimes times = world.times();
    Reign current = reign;
    boolean isUrgent = current != null && !current.isServing() && !current.isStopped();
    long tickNs = AgentTimes.ns(times.tickMs());
    if (isUrgent) {
      return tickNs / 8;
    }
    // The primaries of a node tick together, so that their lease renewals can share a message.
    return isAtRest || (current != null && current.isServing())
        ? Cadence.untilNextNs(
            world.scheduler().nowNs(), isAtRest ? AgentTimes.ns(times.restTickMs()) : tickNs)
        : tickNs;
  }

  private void tick() {
    long nowNs = world.scheduler().nowNs();
    boolean isAtRest = isAtRest(nowNs);
    Reign current = reign;
    if (current != null && !current.isStopped()) {
      current.tick(nowNs);
      // From the end of the last lease: a short one may have begun and ended since the last look.
      long leftNs = AgentTimes.ns(world.times().beaconMs()) - lease.lapsedNs(nowNs);
      if (leftNs > 0) {
        beaconUntilNs = nowNs + leftNs;
      }
    } else if (isStarted) {
      listen();
      candidacy.tick(nowNs);
      if (reign == null && promises.known().mayHoldCopy(world.self().node())) {
        resumption.tick(nowNs);
      }
    }
    scheduleTick(untilNextTickNs(isAtRest));
  }

  /// As primary: nobody asks. As standby: the primary was heard since the last look, or its node is
  /// there, and it wrote nothing.
  private boolean isAtRest(long nowNs) {
    Reign current = reign;
    if (current != null) {
      return current.isAtRest(nowNs);
    }
    long endSequence = world.replica().writtenSequence();
    boolean isQuiet = endSequence == seenSequence && (isPrimaryHeard || isPrimaryThere());
    seenSequence = endSequence;
    return isQuiet;
  }

  private boolean isPrimaryThere() {
    NodeId primary = promises.known().primary();
    return primary != null && world.isThere().test(primary);
  }

  private void listen() {
    if (isPrimaryHeard) {
      isPrimaryHeard = false;
      candidacy.heard();
      resumption.heard();
    }
    if (isPrimaryIll) {
      isPrimaryIll = false;
      candidacy.ill();
      resumption.heard();
    }
  }

  private void observed(GroupConfig config) {
    GroupConfig before = promises.known();
    if (promises.observe(config) && isStarted) {
      if (RebuildRule.isBetween(before, config)) {
        resumption.quorumRebuilt();
      }
      settle(config);
    }
  }

  /// Does what the newest configuration asks for.
  private void settle(GroupConfig config) {
    act(config);
    publish();
  }

  private void act(GroupConfig config) {
    Reign current = reign;
    if (current != null && config.epoch() > current.epoch()) {
      endReign();
      current = null;
    }
    if (current != null) {
      current.observed(config);
    } else if (candidacy.isAppointed(config)) {
      reign(config, candidacy.appointed());
    } else {
      candidacy.decided(config);
      follow(config);
    }
    world.listener().config(config);
    if (config.isReleased()) {
      candidacy.released();
    }
  }

  private void reign(GroupConfig config, boolean wasReleased) {
    Reign begun =
        new Reign(world, commitPoint, lease, confirmations, config, wasReleased, this::observed);
    AgentTimes times = world.times();
    beaconUntilNs =
        world.scheduler().nowNs() + times.oldLeaseWaitNs(config) + AgentTimes.ns(times.beaconMs());
    isReigning = true;
    reign = begun;
    begun.splitFrom(candidacy.parent());
    if (intent != null) {
      begun.intend(intent);
    }
    begun.start();
  }

  private void endReign() {
    Reign current = reign;
    if (current != null) {
      isReigning = false;
      reign = null;
      current.end();
    }
  }

  private void follow(GroupConfig config) {
    int epoch = config.epoch();
    if (!config.mayHoldCopy(world.self().node())) {
      if (followedEpoch != 0) {
        world.replica().detach(() -> {});
      }
      followedEpoch = 0;
    } else if (epoch == 0
        || config.isPrimary(world.self().node())
        || !promises.fence().admits(epoch)) {
      followedEpoch = 0;
    } else if (followedEpoch != epoch) {
      followedEpoch = epoch;
      isPrimaryHeard = false;
      isPrimaryIll = false;
      candidacy.promiseAnew();
      world.listener().follow(config);
    }
    if (epoch == 0) {
      world.listener().unfounded();
    }
  }

  private void meet(int epoch, Lineage primaryLog, Consumer<Join> decided) {
    EpochFence fence = promises.fence();
    boolean isExpected = followedEpoch != 0 && epoch >= followedEpoch;
    if (!isExpected || primaryLog.lastEpoch() > epoch) {
      decided.accept(new Fenced(fence.promisedEpoch()));
      return;
    }
    Join join =
        JoinRule.meet(world.replica().lineage(), fence, promises.known(), epoch, primaryLog);
    if (join instanceof NotKnownYet) {
      decided.accept(join);
      return;
    }
    if (join instanceof FollowFrom || join instanceof TakeImage) {
      candidacy.heard();
      promises.follow(epoch);
    }
    if (promises.fence().equals(fence)) {
      decided.accept(join);
    } else {
      world.replica().saveFence(promises.fence(), () -> decided.accept(stillFenced(epoch, join)));
    }
  }

  private Join stillFenced(int epoch, Join join) {
    EpochFence fence = promises.fence();
    return followedEpoch != 0 && fence.admits(epoch) ? join : new Fenced(fence.promisedEpoch());
  }

  private void publish() {
    status =
        new AgentStatus(
            role(),
            promises.known(),
            promises.fence(),
            candidacy.lastVerdict(),
            resumption.waiting());
    rosterStatus = reign == null ? null : reign.rosterStatus();
  }

  private Role role() {
    Reign current = reign;
    if (current != null) {
      return current.isStopped()
          ? Role.RELEASED
          : current.isServing() ? Role.SERVING : Role.APPOINTED;
    }
    if (!isStarted) {
      return Role.STARTING;
    }
    if (candidacy.isOpen()) {
      return Role.STANDING;
    }
    return followedEpoch != 0 ? Role.FOLLOWING : Role.WAITING;
  }

  /// What the candidacy may do to the agent.
  private final class CandidacyHost implements Candidacy.Host {

    @Override
    public boolean isReigning() {
      return reign != null;
    }

    @Override
    public boolean holdsBack() {
      return resumption.holdsBack();
    }

    @Override
    public void standing() {
      endReign();
      followedEpoch = 0;
    }

    @Override
    public void resting() {
      follow(promises.known());
    }

    @Override
    public void observed(GroupConfig config) {
      GroupAgent.this.observed(config);
    }
  }
}
