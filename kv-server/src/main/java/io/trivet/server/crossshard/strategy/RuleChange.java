package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.RuleOperation;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives all shards new placement rules, and moves the keys whose slot they change (ADR 0131).
///
/// It runs as two requests. In the first, each shard searches for those keys and reserves nothing.
/// The second is a [RuleTransaction], which reserves all shards.
///
/// Threads: the shard's.
public final class RuleChange implements CrossShardRequest {
  /// All shards wait while the keys are read, so a slower change is cancelled.
  private static final long MAX_EXPORT_SECONDS = 3;

  private final Request request;
  private final AgentScheduler scheduler;
  private final ShardTransactions transactions;
  private final RequestMemory memory;
  private final Consumer<Reply> done;
  private RequestMemory.Lease results;
  private boolean isSearched;
  private boolean drainsWatches;
  private boolean isTooSlow;
  private @Nullable RuleTransaction attempt;
  private Reply reply = Reply.OK;

  /// What to change.
  ///
  /// @param basis the change fails if a shard has newer rules than these
  /// @param maxKeys it also fails if it would move more
  /// @param maxMegabytes or if the search finds more, before any shard pauses
  public record Request(
      PlacementRules basis, PlacementRules target, int maxKeys, int maxMegabytes) {}

  /// @param done gets OK once the change is committed, or an error
  public RuleChange(
      Request request,
      ShardTransactions transactions,
      AgentScheduler scheduler,
      RequestMemory memory,
      Consumer<Reply> done) {
    this.request = request;
    this.transactions = transactions;
    this.scheduler = scheduler;
    this.memory = memory;
    this.done = done;
    this.results = memory.lease();
  }

  /// Begins the change.
  public void start() {
    transactions.submit(this);
  }

  @Override
  public List<Claim> claims() {
    return isSearched ? List.of(new Claim.Shard(true)) : List.of();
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
  public boolean changesRules() {
    return true;
  }

  /// It must not keep the other shards reserved while one is down.
  @Override
  public boolean waitsForShards() {
    return !isSearched;
  }

  @Override
  public void execute(Execution execution) {
    if (isSearched) {
      RuleTransaction started = new RuleTransaction(execution, request, error -> reply = error);
      attempt = started;
      started.start(() -> limitExport(started));
    } else {
      search(execution, true);
    }
  }

  /// A repeated change has no limit, because its shard is unreachable without it.
  private void limitExport(RuleTransaction started) {
    scheduler.after(
        TimeUnit.SECONDS.toNanos(MAX_EXPORT_SECONDS),
        () -> {
          if (started.equals(attempt)
              && started.isExporting()
              && !request.basis().equals(request.target())) {
            isTooSlow = true;
            transactions.cancel(this);
          }
        });
  }

  /// Shards that are done are asked too, which keeps their search from timing out.
  private void search(Execution execution, boolean isFirst) {
    execution.runChunk(
        RuleTransaction.steps(
            execution, _ -> List.of(new RuleOperation.Search(request.target(), isFirst))),
        answers -> {
          boolean isDone = true;
          long bytes = 0;
          for (Bytes answer : answers.values()) {
            List<? extends Reply> fields = Merging.elements(StepResult.decode(answer).reply(0));
            isDone &= fields.getFirst().equals(Reply.integer(1));
            bytes += ((Reply.Int64) fields.getLast()).value();
          }
          if (bytes > ((long) request.maxMegabytes() << 20)
              && !request.basis().equals(request.target())) {
            reply = Reply.error(ErrorText.RULES_TOO_MANY_BYTES, request.maxMegabytes());
            execution.rollBack();
          } else if (isDone) {
            holdWatches(execution);
          } else {
            search(execution, false);
          }
        });
  }

  /// A watch fails if its key moves, and some libraries then drop their work (ADR 0145).
  private void holdWatches(Execution execution) {
    execution.runChunk(
        RuleTransaction.steps(
            execution, _ -> List.of(new RuleOperation.HoldWatches(request.target()))),
        answers -> {
          drainsWatches =
              answers.values().stream()
                  .anyMatch(answer -> StepResult.decode(answer).reply(0).equals(Reply.integer(1)));
          execution.commit();
        });
  }

  @Override
  public void abandoned() {
    attempt = null;
    reply = Reply.OK;
  }

  @Override
  public void ended(Outcome outcome) {
    results.release();
    if (outcome instanceof Outcome.Completed && !isSearched && reply.equals(Reply.OK)) {
      isSearched = true;
      results = memory.lease();
      if (drainsWatches) {
        scheduler.after(
            TimeUnit.MILLISECONDS.toNanos(RuleOperation.HoldWatches.DRAIN_MS), this::start);
      } else {
        start();
      }
    } else if (isTooSlow) {
      done.accept(Reply.error(ErrorText.RULES_TOO_SLOW, MAX_EXPORT_SECONDS));
    } else if (outcome instanceof Outcome.TooLarge) {
      done.accept(Reply.error(ErrorText.RULES_TOO_LARGE));
    } else {
      done.accept(
          Outcomes.answer(outcome, reply, false) instanceof Answer.Replied(Reply answer)
              ? answer
              : Reply.error(ErrorText.RULES_INTERRUPTED));
    }
  }
}
