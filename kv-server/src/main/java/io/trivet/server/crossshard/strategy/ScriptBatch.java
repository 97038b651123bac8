package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.command.Call;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.crossshard.strategy.SharedScript.Progress;
import io.trivet.server.crossshard.strategy.SharedScript.Returned;
import io.trivet.server.crossshard.strategy.SharedScript.Unshareable;
import io.trivet.server.crossshard.strategy.SharedScript.Waiting;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Runs the scripts of several clients in one attempt, and merges their rounds (ADR 0133).
///
/// A script starts when each earlier one that declares one of its keys has sent its last commands.
/// Scripts use only declared keys, and a shard executes a step in order, so the result is that of
/// running them in turn.
///
/// Threads: the shard's. One per attempt.
final class ScriptBatch {
  /// No script starts after so many rounds, so that a hot key cannot make the batch slow.
  static final int MAX_ROUNDS = 32;

  /// After its scripts have run for so long, the event loop serves its other clients.
  private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /// The transaction of a batch.
  interface Owner {
    /// A script has ended. A member for which this is never called has had no effect.
    ///
    /// @return false to roll back
    boolean returned(BatchMember member, Reply reply);

    void commit();

    void rollBack();
  }

  private static final class Run {
    final BatchMember member;
    final SharedScript script;
    final Call call;
    final List<Bytes> keys;
    boolean hasStarted;
    boolean hasEnded;
    Waiting wanted = new Waiting(List.of(), false);

    /// Where the replies to what it wants begin, among those of the round.
    int firstReply;

    Run(BatchMember member) {
      this.member = member;
      this.script = Objects.requireNonNull(member.script());
      this.call = member.calls().getFirst();
      this.keys = call.spec().keys(call.request(), _ -> true);
    }
  }

  private final AttemptId attempt;
  private final CommandRounds rounds;
  private final AgentScheduler scheduler;
  private final Owner owner;
  private final List<Run> running = new ArrayList<>();
  private final WaiterOrder waiters = new WaiterOrder();
  private int roundCount;
  private long usedNs;
  private boolean isAbandoned;

  ScriptBatch(AttemptId attempt, CommandRounds rounds, AgentScheduler scheduler, Owner owner) {
    this.attempt = attempt;
    this.rounds = rounds;
    this.scheduler = scheduler;
    this.owner = owner;
  }

  /// Ends with a commit or a rollback, unless the attempt is abandoned.
  void run(List<BatchMember> members) {
    members.forEach(member -> running.add(new Run(member)));
    replied(List.of());
  }

  /// No script runs any more.
  void abandon() {
    isAbandoned = true;
  }

  private void replied(List<Reply> replies) {
    if (replies.stream().anyMatch(SharedTransaction::isOutOfMemory)) {
      owner.rollBack();
    } else {
      new NextRound(replies).advance();
    }
  }

  /// Gives each script one pass, and collects their commands.
  private final class NextRound {
    private final List<Reply> replies;
    private final Set<Bytes> busy = new HashSet<>();
    private final List<Plan> plans = new ArrayList<>();
    private boolean isLast = true;
    private int index;

    NextRound(List<Reply> replies) {
      this.replies = replies;
    }

    void advance() {
      while (!isAbandoned && index < running.size()) {
        if (usedNs >= SLICE_NS) {
          usedNs = 0;
          scheduler.after(0, this::advance); // a plain task would run before the next I/O
          return;
        }
        long startedNs = scheduler.nowNs();
        if (!advance(running.get(index++))) {
          owner.rollBack();
          return;
        }
        usedNs += scheduler.nowNs() - startedNs;
      }
      if (!isAbandoned) {
        send();
      }
    }

    /// Returns false if the attempt must roll back.
    private boolean advance(Run run) {
      if (run.hasStarted) {
        int to = run.firstReply + run.wanted.commands().size();
        Progress progress = run.script.resume(replies.subList(run.firstReply, to));
        return !(progress instanceof Unshareable) && take(run, progress);
      }
      if (!Collections.disjoint(busy, run.keys)) {
        hold(run);
        return true;
      }
      run.hasStarted = true;
      return take(run, start(run));
    }

    private boolean take(Run run, Progress progress) {
      run.hasEnded = !(progress instanceof Waiting);
      switch (progress) {
        case Waiting waiting -> plan(run, waiting);
        case Unshareable _ -> run.member.abandoned();
        case Returned(Reply reply) -> {
          return owner.returned(run.member, reply);
        }
      }
      return true;
    }

    private void plan(Run run, Waiting waiting) {
      run.wanted = waiting;
      run.firstReply = plans.size();
      for (Command command : waiting.commands()) {
        waiters.add(command.spec(), command.request());
        plans.add(rounds.planner().plan(command.database(), command.spec(), command.request()));
      }
      if (!waiting.isLast()) {
        hold(run);
      }
    }

    /// The script may use its keys in a later round.
    private void hold(Run run) {
      busy.addAll(run.keys);
      isLast = false;
    }

    private void send() {
      running.removeIf(run -> run.hasEnded);
      if (running.isEmpty()) {
        owner.commit();
      } else {
        roundCount++;
        rounds.run(plans, isLast, ScriptBatch.this::replied, _ -> owner.rollBack());
      }
    }
  }

  private Progress start(Run run) {
    if (roundCount >= MAX_ROUNDS) {
      return new Unshareable();
    }
    Progress progress = run.script.start(attempt);
    return waiters.admits(run.call.spec(), run.call.request()) || onlyAdds(progress)
        ? progress
        : new Unshareable();
  }

  /// Whether a script may use a key for which an earlier one may have woken a client. All of its
  /// commands must be known.
  private boolean onlyAdds(Progress progress) {
    return progress instanceof Waiting(List<Command> commands, boolean isLast)
        && isLast
        && commands.stream().allMatch(each -> waiters.admits(each.spec(), each.request()));
  }
}
