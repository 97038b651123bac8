package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.raft.agent.HandOver;
import io.trivet.raft.peer.RoundTrip;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.member.Storage;
import java.util.Comparator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A hand-over that an operator asked for: writes are held, those before them are committed, and
/// the standby applies the rest of the log. Then reads are held as well, because their answers
/// could not leave any more, and when nobody awaits one the epoch is released. Up to the release it
/// can be given up without a trace; after it this node is primary no more, whatever comes (I25). A
/// release that another change of the configuration is in the way of is tried again until the time
/// is over. If it is forced, the release does not wait longer than the time given: what the standby
/// lacks then was not acknowledged to anybody.
///
/// With a [FinalStep] in the place of a successor, commands are held and drained in the same way,
/// and every in-sync copy fsyncs its WAL before the step is taken.
///
/// Before all that, the shard refuses new transactions across shards and waits for the running
/// ones. If they take too long, a successor inherits them, and a step is abandoned.
///
/// Threads: any; its work is done on the group's thread.
final class PlannedFailover implements FailoverControl {

  private static final Logger LOG = LoggerFactory.getLogger(PlannedFailover.class);

  /// How long commands are held when no other time was given.
  private static final long MOST_MS = 10_000;

  /// How long commands stay held for a [FinalStep], unless it is abandoned or the epoch ends
  /// before. A pause that ended with the timeout could lapse just before the step is taken, and a
  /// command would then write beyond the sequence that the step names.
  private static final long STEP_HOLD_MS = 60_000;

  /// How long beyond the timeout commands stay held for a successor, unless the attempt or the
  /// epoch ends before. A write that ran after the release would be in doubt.
  private static final long RELEASE_HOLD_MS = 5_000;

  /// The longest wait for transactions across shards; never more than half of the timeout.
  private static final long TRANSACTIONS_MS = 500;

  private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final String IN_FLIGHT = "earlier commands are still in flight";
  private static final String NO_LONGER_PRIMARY = "this node is no longer the primary";

  private final Storage storage;
  private final GroupAgent agent;
  private final StandbySessions sessions;
  private final GroupClients clients;
  private final PrimaryTransactions transactions;
  private final LastAnswers answers;
  private final AgentScheduler group;
  private final BooleanSupplier isServing;
  private final Predicate<NodeId> isBarred;
  private final RoundTrip roundTrip;
  private volatile GroupFacts.Failover stage = GroupFacts.Failover.NONE;
  private volatile @Nullable Plan plan;
  private long syncRequestedAt;
  private PauseControl.Scope held = PauseControl.Scope.WRITE;
  private long deadlineNs;

  /// How the epoch is to end.
  private sealed interface Plan {}

  private record Successor(NodeId node, boolean isForced) implements Plan {
    @Override
    public String toString() {
      return node.text();
    }
  }

  private record Step(FinalStep step) implements Plan {
    @Override
    public String toString() {
      return "-";
    }
  }

  /// @param isBarred whether a standby's copy is known to be another than this primary's
  PlannedFailover(
      MemberData data,
      GroupAgent agent,
      StandbySessions sessions,
      GroupClients clients,
      PrimaryTransactions transactions,
      AgentScheduler group,
      BooleanSupplier isServing,
      Predicate<NodeId> isBarred,
      RoundTrip roundTrip) {
    this.storage = data.storage();
    this.agent = agent;
    this.sessions = sessions;
    this.clients = clients;
    this.transactions = transactions;
    this.answers =
        new LastAnswers(
            () -> storage.log().appendedSequence(), data.watermark(), data.gate(), clients);
    this.group = group;
    this.isServing = isServing;
    this.isBarred = isBarred;
    this.roundTrip = roundTrip;
  }

  GroupFacts.Failover stage() {
    return stage;
  }

  @Override
  public Answer begin(Request request) {
    NodeId chosen = successor(request.target());
    return begin(
        chosen == null ? null : new Successor(chosen, request.isForced()), request.timeoutMs());
  }

  /// Holds and drains commands, has every in-sync copy fsync, and then takes the step. After
  /// [Answer#BEGUN] the step is either taken or abandoned.
  ///
  /// @param timeoutMs after which it is abandoned, and commands go on
  Answer begin(FinalStep step, long timeoutMs) {
    return begin(new Step(step), timeoutMs);
  }

  private synchronized Answer begin(@Nullable Plan wanted, long timeoutMs) {
    if (!isServing.getAsBoolean()) {
      return Answer.NOT_PRIMARY;
    }
    if (stage != GroupFacts.Failover.NONE) {
      return Answer.BUSY;
    }
    if (wanted == null) {
      return Answer.NO_STANDBY;
    }
    stage = GroupFacts.Failover.WAITING_FOR_STANDBY;
    plan = wanted;
    group.execute(() -> start(wanted, timeoutMs > 0 ? timeoutMs : MOST_MS));
    return Answer.BEGUN;
  }

  @Override
  public Answer beginFromAnywhere(Consumer<@Nullable String> told) {
    return begin(new Request(null, MOST_MS, false));
  }

  @Override
  public boolean abort() {
    return giveUp("aborted");
  }

  private synchronized boolean giveUp(String reason) {
    if (stage != GroupFacts.Failover.WAITING_FOR_STANDBY) {
      return false;
    }
    LOG.warn("planned failover aborted to={} reason={}", plan, reason);
    end(reason);
    clients.resume();
    return true;
  }

  /// A tenure is over: what was planned in it is.
  void tenureEnded() {
    end(NO_LONGER_PRIMARY);
  }

  private synchronized void end(String reason) {
    if (stage == GroupFacts.Failover.WAITING_FOR_STANDBY && plan instanceof Step(FinalStep step)) {
      group.execute(() -> step.abandoned(reason));
    }
    stage = GroupFacts.Failover.NONE;
    plan = null;
    transactions.admit();
  }

  /// Whether that plan was neither given up, and perhaps followed by an equal one, nor carried out.
  @SuppressWarnings("ReferenceEquality") // the very plan
  private boolean isWaiting(Plan begun) {
    return stage == GroupFacts.Failover.WAITING_FOR_STANDBY && plan == begun;
  }

  /// Read leases end first, within one lease at most, while commands still run.
  private synchronized void start(Plan begun, long forMs) {
    if (isWaiting(begun) && agent.commitPoint().hasReaders()) {
      agent.recallReadLeases();
      group.after(LOOK_AGAIN_NS, () -> start(begun, forMs));
    } else if (isWaiting(begun)) {
      LOG.info("planned failover started to={}", begun);
      int extraMs = roundTrip.allowanceMs(); // once for the transactions, and once for the rest
      deadlineNs =
          group.nowNs()
              + TimeUnit.MILLISECONDS.toNanos(forMs)
              + TimeUnit.MILLISECONDS.toNanos(2L * extraMs);
      syncRequestedAt = -1;
      long waitNs = TimeUnit.MILLISECONDS.toNanos(Math.min(forMs / 2, TRANSACTIONS_MS) + extraMs);
      awaitTransactions(begun, transactions.drain(), group.nowNs() + waitNs);
    }
  }

  /// Commands are not held yet, because that would hold the frames that end those transactions.
  private synchronized void awaitTransactions(Plan begun, Future<?> drained, long untilNs) {
    if (!isWaiting(begun)) {
      return;
    }
    boolean isLate = group.nowNs() - untilNs >= 0;
    boolean mayInherit =
        begun instanceof Step(FinalStep step) ? !step.waitsForTransactions() : isLate;
    if (drained.isDone() || mayInherit) {
      hold(PauseControl.Scope.WRITE);
      look(begun);
    } else if (isLate) {
      giveUp("transactions across shards are still open");
    } else {
      group.after(LOOK_AGAIN_NS, () -> awaitTransactions(begun, drained, untilNs));
    }
  }

  /// Unless it was given up: nobody would let the commands go on.
  private synchronized void hold(PauseControl.Scope scope) {
    if (stage == GroupFacts.Failover.WAITING_FOR_STANDBY) {
      held = scope;
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - group.nowNs());
      clients.pause(scope, plan instanceof Step ? STEP_HOLD_MS : leftMs + RELEASE_HOLD_MS);
      answers.begin();
    }
  }

  private void look(Plan begun) {
    if (isWaiting(begun)) {
      switch (begun) {
        case Successor successor -> awaitSuccessor(successor);
        case Step step -> awaitStep(step);
      }
    }
  }

  /// Until the standby shows everything, and all are answered.
  private void awaitSuccessor(Successor successor) {
    NodeId to = successor.node();
    long end = storage.log().appendedSequence();
    boolean isDone = isDrained(applied(to)) && applied(to) >= end;
    if (!inSync().contains(to)) {
      giveUp("the standby is not in sync any more");
    } else if (isDone || (isTimeUp() && successor.isForced())) {
      finish(successor, done -> agent.handOver(to, done));
    } else if (isTimeUp()) {
      giveUp(applied(to) < end ? "the standby is behind" : IN_FLIGHT);
    } else {
      group.after(LOOK_AGAIN_NS, () -> look(successor));
    }
  }

  /// The copies and the step prepare while the last answers leave.
  private void awaitStep(Step last) {
    boolean isDrained = isDrained(Long.MAX_VALUE);
    long end = storage.log().appendedSequence();
    if (end != syncRequestedAt) {
      syncRequestedAt = end;
      storage.log().requestSync();
      sessions.requestSync(end);
    }
    boolean isReady = last.step().isReady(end);
    boolean isSynced = isSyncedThrough(end);
    if (isTimeUp()) {
      giveUp(!isReady ? "the step is not ready" : isSynced ? IN_FLIGHT : "a copy has not synced");
    } else if (isDrained && isReady && isSynced) {
      finish(last, done -> last.step().take(end, done));
    } else {
      group.after(LOOK_AGAIN_NS, () -> look(last));
    }
  }

  /// Whether all commands are held and answered. Reads are held as soon as the writes are committed
  /// and lie within `sequence`; the log need not come to rest before, since reads append the
  /// deletion of each expired key that they meet.
  private boolean isDrained(long sequence) {
    if (held == PauseControl.Scope.DATA) {
      return answers.haveLeft();
    }
    if (answers.areCommittedWithin(sequence) && !isTimeUp()) {
      hold(PauseControl.Scope.DATA);
    }
    return false;
  }

  private boolean isSyncedThrough(long sequence) {
    GroupConfig config = agent.status().config();
    for (Member member : config.inSync().members()) {
      SessionProgress session = sessions.progress(member.node());
      boolean isSynced =
          config.isPrimary(member.node())
              ? storage.log().durableSequence() >= sequence
              : session != null
                  && session.member().equals(member)
                  && session.durableSequence() >= sequence;
      if (!isSynced) {
        return false;
      }
    }
    return true;
  }

  private synchronized void finish(Plan begun, Consumer<Consumer<HandOver>> release) {
    if (isWaiting(begun)) {
      stage = GroupFacts.Failover.HANDING_OVER;
      release.accept(outcome -> finished(begun, outcome));
    }
  }

  private synchronized void finished(Plan begun, HandOver outcome) {
    if (outcome != HandOver.REFUSED) {
      LOG.info("failover outcome={}", outcome);
    } else if (stage == GroupFacts.Failover.HANDING_OVER) {
      stage = GroupFacts.Failover.WAITING_FOR_STANDBY;
      if (isTimeUp()) {
        giveUp("it was refused after the timeout");
      } else {
        clients.resume();
        hold(PauseControl.Scope.WRITE);
        group.after(LOOK_AGAIN_NS, () -> look(begun));
      }
    } else if (begun instanceof Step(FinalStep step)) {
      step.abandoned(NO_LONGER_PRIMARY);
    }
  }

  /// The named standby if it can take over; without a name, the one that has applied the most,
  /// preferably with a vote.
  private @Nullable NodeId successor(@Nullable NodeId wanted) {
    InSyncSet inSync = inSync();
    Roster roster = agent.status().config().roster();
    Comparator<SessionProgress> suitability =
        Comparator.<SessionProgress, Boolean>comparing(
                session -> roster == null || roster.hasVote(session.member().node()))
            .thenComparingLong(SessionProgress::appliedSequence);
    return sessions.progress().stream()
        .filter(session -> !session.status().isLeaving())
        .sorted(suitability.reversed())
        .map(session -> session.member().node())
        .filter(node -> inSync.contains(node) && !isBarred.test(node))
        .filter(node -> wanted == null || wanted.equals(node))
        .findFirst()
        .orElse(null);
  }

  private boolean isTimeUp() {
    return group.nowNs() - deadlineNs >= 0;
  }

  private InSyncSet inSync() {
    return agent.status().config().inSync();
  }

  private long applied(NodeId node) {
    SessionProgress session = sessions.progress(node);
    return session == null ? 0 : session.appliedSequence();
  }
}
