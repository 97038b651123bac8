package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.TimeoutArg;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A blocking command with keys in several shards: a series of transactions, of which all but the
/// last find nothing. Between them it holds no reservation and sleeps in the [WaitQueues]. Only an
/// attempt takes data, so two shards never pop for one client.
///
/// Threads: the shard's. Invariants: it is answered once, and not while an attempt is in progress.
final class BlockingCommand implements BatchMember, RunningCommand {

  private enum State {
    ATTEMPTING,
    SLEEPING,
    ENDED
  }

  /// A longer wait is shortened to this, so that deadlines cannot overflow.
  private static final long LONGEST_MS = TimeUnit.DAYS.toMillis(100 * 365);

  private final ReceivedRequest.Single request;
  private final HomeShard home;
  private final ShardTransactions transactions;
  private final GroupCommit groups;
  private final WaitQueues queues;
  private final RequestMemory.Lease results;
  private final Receipt receipt;
  private final Consumer<Answer> answered;
  private final long timeoutMs;
  private final long startedNs;
  private State state = State.ATTEMPTING;

  /// What the last completed attempt has left in its call; null before that.
  private @Nullable Object memory;

  /// Of the current or last attempt.
  private Call call;

  private Reply reply = Reply.NONE;

  private boolean isCancelled;
  private boolean isWithdrawn;

  BlockingCommand(
      ReceivedRequest.Single request,
      HomeShard home,
      ShardTransactions transactions,
      GroupCommit groups,
      WaitQueues queues,
      RequestMemory.Lease results,
      Receipt receipt,
      Consumer<Answer> answered) {
    this.request = request;
    this.home = home;
    this.transactions = transactions;
    this.groups = groups;
    this.queues = queues;
    this.results = results;
    this.receipt = receipt;
    this.answered = answered;
    this.call = newCall();
    this.timeoutMs = Math.min(LONGEST_MS, handler().timeoutMs().applyAsLong(call));
    this.startedNs = queues.nowNs();
  }

  private Call newCall() {
    Call fresh = request.spec().parse(request.request(), request.database());
    if (memory != null) {
      fresh.remember(memory);
    }
    return fresh;
  }

  private BlockingHandler handler() {
    return (BlockingHandler) request.spec().handler();
  }

  void start() {
    List<UsedKey> keys = UsedKey.of(call, home.databases());
    switch (request.spec().strategy()) {
      case ShardStrategy.FirstReady(ValueType type) -> queues.add(this, keys, type);
      case ShardStrategy.EachStream streams -> queues.add(this, keys, streams.group().apply(call));
      case null, default -> queues.add(this, keys.subList(0, 1), ValueType.LIST); // a move's source
    }
    if (request.spec().strategy() instanceof ShardStrategy.FirstReady) {
      groups.submit(this);
    } else {
      transactions.submit(this);
    }
  }

  @Override
  public Caller caller() {
    return request.caller();
  }

  @Override
  public List<Call> calls() {
    return List.of(call);
  }

  @Override
  public void executed(List<Reply> replies) {
    reply = replies.getFirst();
  }

  boolean isSleeping() {
    return state == State.SLEEPING;
  }

  /// One of its keys may have changed, or its timer is due.
  void wake() {
    if (leftNs() <= 0) {
      end(timedOut());
    } else if (!request.isPermitted().getAsBoolean()) {
      reroute(); // it is then refused like a new command
    } else {
      state = State.ATTEMPTING;
      queues.attempting(this);
      transactions.submit(this);
    }
  }

  private long leftNs() {
    return timeoutMs == BlockingHandler.FOR_EVER
        ? Long.MAX_VALUE
        : TimeUnit.MILLISECONDS.toNanos(timeoutMs) - (queues.nowNs() - startedNs);
  }

  private Answer timedOut() {
    return new Answer.Replied(handler().atTimeout().apply(call));
  }

  @Override
  public List<Claim> claims() {
    return Planner.claimsAlone(call, home);
  }

  @Override
  public List<Watch> watches() {
    return List.of();
  }

  @Override
  public RequestMemory.Lease resultMemory() {
    return results;
  }

  @Override
  public void execute(Execution execution) {
    call = newCall();
    CommandRounds rounds = new CommandRounds(execution, request.caller(), home, new Escalation());
    rounds.run(
        List.of(Planner.orError(() -> rounds.planner().plan(call))),
        true,
        replies -> {
          reply = replies.getFirst();
          if (reply instanceof Reply.Absent
              && (memory != null || call.spec().group() != CommandGroup.STREAM)) {
            execution.rollBack(); // only XREADGROUP's first attempt registers its consumer
          } else {
            execution.commit();
          }
        },
        error -> {
          reply = error;
          execution.rollBack();
        });
  }

  @Override
  public void abandoned() {}

  @Override
  public void deciding() {
    receipt.resume();
  }

  @Override
  public void decided(long sequence) {
    if (reply instanceof Reply.Absent) {
      receipt.suspend(); // it has only registered its consumer, and waits on
    } else {
      receipt.complete(reply, sequence);
    }
  }

  @Override
  public void ended(Outcome outcome) {
    if (outcome instanceof Outcome.Completed && reply instanceof Reply.Absent) {
      memory = Objects.requireNonNullElse(call.remembered(), reply);
      foundNothing();
    } else if (outcome instanceof Outcome.NotPrimary) {
      queues.close(); // first, or each command that leaves would wake the next, recursively
      reroute();
    } else {
      end(Outcomes.answer(outcome, reply, false));
    }
    groups.ended(this);
  }

  private void foundNothing() {
    if (isCancelled) {
      end(new Answer.Cancelled());
    } else if (leftNs() <= 0) {
      end(timedOut());
    } else if (isWithdrawn) {
      reroute();
    } else {
      state = State.SLEEPING;
      results.release();
      queues.foundNothing(this, Math.min(leftNs(), untilRetryNs()));
    }
  }

  /// XREADGROUP with CLAIM can succeed through time alone.
  private long untilRetryNs() {
    return memory instanceof BlockingHandler.RetryAt(long atMs) && atMs != Long.MAX_VALUE
        ? TimeUnit.MILLISECONDS.toNanos(Math.clamp(atMs - home.wallMs().getAsLong(), 1, LONGEST_MS))
        : Long.MAX_VALUE;
  }

  /// Returns the command, which has taken no data, to its client's node.
  void reroute() {
    long leftMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNs()) + 1);
    end(new Answer.Reroute(TimeoutArg.shortened(newCall(), _ -> leftMs)));
  }

  @Override
  public void cancel() {
    isCancelled = true;
    switch (state) {
      case ATTEMPTING -> groups.cancel(this);
      case SLEEPING -> end(new Answer.Cancelled());
      case ENDED -> {}
    }
  }

  @Override
  public void clientLeft() {
    cancel();
  }

  @Override
  public void withdraw() {
    isWithdrawn = true;
    if (isSleeping()) {
      reroute();
    }
  }

  private void end(Answer answer) {
    state = State.ENDED;
    queues.remove(this);
    answered.accept(answer);
  }
}
