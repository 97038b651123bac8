package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import io.trivet.raft.Roster;
import io.trivet.raft.jraft.MemberLifecycle.Running;
import io.trivet.raft.jraft.MembershipRule.Report;
import io.trivet.raft.jraft.MembershipRule.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes Raft's membership match the committed state, for shards and for the map (ADR 0060).
///
/// On the leader it polls the members and takes the steps of [MembershipRule]. It keeps nothing
/// that a new leader would need. On every member it answers the polls, keeps the election priority
/// up to date and fetches the leader's report. It is idle while the membership is as wanted and
/// nobody asks for a report, and in a group without a roster.
///
/// Threads: one of its own, to which its fields are confined; it may wait for the node's lock and
/// for a restart of the node. The methods are for any thread and do not block.
final class Reconciler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  private static final int ROUND_MS = 25;

  /// Between rounds once nothing has happened for [#ACTIVE_NS], and after a step that failed.
  private static final int SLOW_ROUND_MS = 500;

  private static final long ACTIVE_NS = TimeUnit.SECONDS.toNanos(2);

  /// A voter that stays and does not catch up delays a removal for so long. Waiting for ever would
  /// also block the repair that replaces it.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

  private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int REPORT_MS = 1_500;

  private final String groupId;
  private final RaftPort port;
  private final NettyRpcClient peers;
  private final MemberLifecycle<?, ?> lifecycle;
  private final Runnable onChange;
  private final CallbackThread thread = new CallbackThread();
  private final MemberPolls polls;
  private final AtomicBoolean isRefreshing = new AtomicBoolean();
  private volatile Fetched fetched = new Fetched(null, System.nanoTime() - REFRESH_NS);
  private volatile boolean isClosed;
  private volatile boolean isChanging;
  private volatile long enlistedVersion;

  /// Of the committed membership with which the last round had nothing left to do; else -1.
  private volatile long settledIndex = -1;

  private Future<?> nextRound = CompletableFuture.completedFuture(null);
  private @Nullable TargetMembers target;
  private long targetIndex;
  private long progressNs = System.nanoTime();
  private long demandNs = System.nanoTime() - ACTIVE_NS;
  private long retryNs = System.nanoTime();
  private @Nullable MembershipReport report;

  /// The leader's report, and when it was asked for.
  private record Fetched(@Nullable MembershipReport report, long askedNs) {}

  /// @param onChange told after each committed change of the membership; must not block
  Reconciler(
      String groupId,
      RaftPort port,
      NettyRpcClient peers,
      MemberLifecycle<?, ?> lifecycle,
      Runnable onChange) {
    this.groupId = groupId;
    this.port = port;
    this.peers = peers;
    this.lifecycle = lifecycle;
    this.onChange = onChange;
    this.polls = new MemberPolls(groupId, peers, thread);
  }

  /// Answers the other members from now on.
  void start() {
    port.joins().openReconciler(groupId, this);
  }

  /// The roster, the leader or the membership may have changed.
  void wake() {
    thread.execute(this::round);
  }

  /// Whether a round would do nothing under this membership, unless the roster or the leader
  /// changes.
  boolean isSettledAt(long membershipIndex) {
    return settledIndex == membershipIndex;
  }

  /// A member asks for admission, perhaps under a new generation: polls them all for a while.
  void pollMembers() {
    thread.execute(this::demand);
  }

  /// See [io.trivet.raft.ConfigQuorum#enlisted].
  void enlisted(long version) {
    enlistedVersion = version;
  }

  /// Whether this member has begun a change. The library writes its first entry only after a new
  /// voter has caught up, so the log may not show the change yet.
  boolean isChanging() {
    return isChanging;
  }

  /// Answers the leader's poll.
  void answerPoll(Consumer<ErrorResponse> answer) {
    thread.execute(() -> {
      lifecycle.restartIfPromoted();
      Running<?, ?> running = running();
      MemberProgress own = running.member().progress(); // first: the state is then no older
      boolean isObsolete = running.enlistedVersion() > Math.max(0, enlistedVersion);
      answer.accept(
          (isObsolete ? new MemberProgress(own.generation(), own.term(), 0, 0) : own).encode());
    });
  }

  /// Answers a member that asks for the leader's report; null if this one has none.
  void answerReport(Consumer<@Nullable MembershipReport> answer) {
    thread.execute(() -> answer.accept(demand()));
  }

  /// The leader's latest report, or null if there is no recent one; asks for a newer one.
  @Nullable MembershipReport report() {
    Fetched last = fetched;
    long ageNs = System.nanoTime() - last.askedNs();
    if (ageNs >= REFRESH_NS && isRefreshing.compareAndSet(false, true)) {
      thread.execute(this::refresh);
    }
    return ageNs < TimeUnit.MILLISECONDS.toNanos(REPORT_MS) ? last.report() : null;
  }

  @Override
  public void close() {
    isClosed = true;
    port.joins().closeReconciler(groupId, this);
    thread.close();
  }

  private Running<?, ?> running() {
    return Objects.requireNonNull(lifecycle.running());
  }

  private void refresh() {
    long askedNs = System.nanoTime();
    Consumer<@Nullable MembershipReport> done =
        answer -> {
          fetched = new Fetched(answer, askedNs);
          isRefreshing.set(false);
        };
    PeerId leader = running().machine().followed();
    if (leader == null) {
      done.accept(demand());
    } else {
      peers.ask(
          leader.getEndpoint(),
          new JoinRequest.Membership(groupId).encode(),
          REPORT_MS,
          thread,
          answer -> done.accept(MembershipReport.decode(answer)));
    }
  }

  private @Nullable MembershipReport demand() {
    demandNs = System.nanoTime();
    round();
    return report;
  }

  private void round() {
    nextRound.cancel(false);
    report = null;
    settledIndex = -1;
    if (isClosed || lifecycle.running() == null) {
      return;
    }
    lifecycle.restartIfPromoted();
    Running<?, ?> running = running();
    MembershipHistory.Entry committed = running.member().committed();
    // In this order: a leader has applied all that earlier leaders committed.
    boolean isLeader = running.machine().isLeader();
    TargetMembers wanted = running.machine().target();
    PeerAddress own = wanted == null ? null : wanted.members().at(running.self());
    if (own != null) {
      running.member().setPriority(own.priority());
    }
    if (wanted == null || !isLeader) {
      target = null;
      connectForTransfer(running);
      boolean isDone =
          running.machine().followed() != null && committed.members().all().size() <= Roster.VOTES;
      settledIndex = isDone ? committed.index() : -1;
      return;
    }
    if (!wanted.equals(target)) {
      target = wanted;
      targetIndex = running.machine().stateIndex();
      progressNs = System.nanoTime();
    }
    boolean isDone = lead(running, wanted);
    settledIndex = isDone ? committed.index() : -1;
    long nowNs = System.nanoTime();
    if (!isDone || nowNs - demandNs < ACTIVE_NS) {
      int delayMs = !isDone && nowNs - progressNs < ACTIVE_NS ? ROUND_MS : SLOW_ROUND_MS;
      nextRound = thread.after(delayMs, this::round);
    }
  }

  /// Among more than three voters, the target of a leadership transfer also needs a follower's
  /// vote. The library asks only members to which it connects within milliseconds, and after a
  /// failed transfer no lease is renewed for an election timeout.
  private static void connectForTransfer(Running<?, ?> running) {
    RaftMember member = running.member();
    List<PeerAddress> all = member.committed().members().all();
    if (all.size() > Roster.VOTES) {
      all.stream()
          .filter(other -> !other.isAt(running.self()) && !member.isConnectedTo(other))
          .forEach(member::connectTo);
    }
  }

  /// Makes the report and takes the next step; returns whether the membership is as wanted.
  private boolean lead(Running<?, ?> running, TargetMembers wanted) {
    RaftMember member = running.member();
    MemberSet actual = member.members();
    MembershipHistory.Entry committed = member.committed();
    boolean isIdle =
        !isChanging
            && !committed.isJoint()
            && committed.members().configuration().equals(actual.configuration());
    List<Report> reports = reports(running, wanted.members(), actual, committed.index());
    report =
        new MembershipReport(
            wanted.version(),
            isIdle && actual.hasVotersOf(wanted.members()),
            reports.stream()
                .filter(each -> each.isCaughtUp() && actual.contains(each.member()))
                .map(each -> each.member().node())
                .collect(Collectors.toSet()));
    long nowNs = System.nanoTime();
    if (!isIdle || nowNs - retryNs < 0) {
      return false;
    }
    boolean waitsForAll = nowNs - progressNs < PATIENCE_NS;
    Step step = MembershipRule.next(wanted.members(), actual, running.self(), reports, waitsForAll);
    take(step, member, actual, actual.withPrioritiesOf(wanted.members()));
    return step instanceof MembershipRule.Done;
  }

  private List<Report> reports(
      Running<?, ?> running, MemberSet wanted, MemberSet actual, long membershipIndex) {
    boolean isAsWanted = actual.hasVotersOf(wanted) && wanted.learners().isEmpty();
    List<Report> reports = new ArrayList<>(List.of(new Report(running.self(), true)));
    if (!isAsWanted || System.nanoTime() - demandNs < ACTIVE_NS) {
      List<PeerAddress> others =
          Stream.concat(
                  wanted.all().stream(),
                  actual.voters().stream().filter(voter -> wanted.at(voter) == null))
              .filter(other -> !other.isAt(running.self()))
              .toList();
      reports.addAll(
          polls.poll(others, running.member().progress(), Math.max(membershipIndex, targetIndex)));
    }
    return reports;
  }

  /// @param updated the actual members with the wanted priorities
  private void take(Step step, RaftMember member, MemberSet actual, MemberSet updated) {
    Consumer<Status> done = status -> thread.execute(() -> finished(step, status));
    if (!(step instanceof MembershipRule.Done || step instanceof MembershipRule.Wait)) {
      LOG.info("changing the Raft membership group={} step={}", groupId, step);
      isChanging = true;
    }
    switch (step) {
      case MembershipRule.Done _, MembershipRule.Wait _ -> {}
      case MembershipRule.AddLearner(PeerAddress learner) ->
          member.change(actual, updated.withLearner(learner), done);
      case MembershipRule.Remove(PeerAddress leaving) ->
          member.change(actual, updated.without(leaving), done);
      case MembershipRule.Promote(PeerAddress learner) ->
          promote(member, actual, updated, learner, done);
      case MembershipRule.TransferLeadership(PeerAddress to) -> done.accept(member.handOver(to));
    }
  }

  /// The library cannot turn a learner into a voter: its acknowledgements would commit nothing. So
  /// the learner is removed first. If the leader fails in between, the next one adds it again.
  private void promote(
      RaftMember member,
      MemberSet actual,
      MemberSet updated,
      PeerAddress learner,
      Consumer<Status> done) {
    MemberSet without = updated.without(learner);
    MemberSet promoted = updated.withVoter(Objects.requireNonNull(updated.at(learner)));
    member.change(
        actual,
        without,
        removed -> {
          if (removed.isOk()) {
            thread.execute(() -> member.change(without, promoted, done));
          } else {
            done.accept(removed);
          }
        });
  }

  private void finished(Step step, Status status) {
    isChanging = false;
    long nowNs = System.nanoTime();
    if (status.isOk()) {
      progressNs = nowNs;
      onChange.run();
    } else {
      LOG.info(
          "the Raft membership change failed and will be retried group={} step={} reason={}",
          groupId,
          step,
          status.getErrorMsg());
    }
    if (!status.isOk() || step instanceof MembershipRule.TransferLeadership) {
      retryNs = nowNs + TimeUnit.MILLISECONDS.toNanos(SLOW_ROUND_MS);
    }
    round();
  }
}
