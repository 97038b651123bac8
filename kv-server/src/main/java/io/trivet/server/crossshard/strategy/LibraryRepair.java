package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.command.Composition;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the function libraries of the other shards to one that has lost its data, under
/// `persistence none`. It is a transaction across shards, as is every change of the libraries, so
/// it cannot bring back one that was deleted.
///
/// Shards that have lost nothing agree, and the others have only the libraries that were loaded
/// since. So the largest dump counts.
///
/// Threads: the shard's. One per epoch.
public final class LibraryRepair implements CrossShardRequest {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryRepair.class);
  private static final long FIRST_RETRY_MS = 100;
  private static final long MAX_RETRY_MS = 2_000;

  /// About a day, for another shard that is down.
  private static final int MAX_FAILURES = 43_200;

  private static final int FAILURES_BEFORE_WARNING = 25;

  private final int shard;
  private final boolean mayBeStale;
  private final ShardTransactions transactions;
  private final AgentScheduler scheduler;
  private final RequestMemory memory;
  private RequestMemory.Lease results;
  private int failures;
  private boolean hasRestored;
  private @Nullable Reply error;

  /// @param mayBeStale whether libraries that the shard has may be deleted: it was recovered in
  ///   this epoch, perhaps from an outdated copy
  public LibraryRepair(
      int shard,
      boolean mayBeStale,
      ShardTransactions transactions,
      AgentScheduler scheduler,
      RequestMemory memory) {
    this.shard = shard;
    this.mayBeStale = mayBeStale;
    this.transactions = transactions;
    this.scheduler = scheduler;
    this.memory = memory;
    this.results = memory.lease();
  }

  /// Tries until it has succeeded or the epoch has ended.
  public void start() {
    transactions.submit(this);
  }

  @Override
  public List<Claim> claims() {
    return List.of(new Claim.Shard(false));
  }

  @Override
  public List<Watch> watches() {
    return List.of();
  }

  @Override
  public RequestMemory.Lease resultMemory() {
    return results;
  }

  /// It must not keep the other shards reserved while one is down.
  @Override
  public boolean waitsForShards() {
    return false;
  }

  @Override
  public void execute(Execution execution) {
    abandoned();
    Map<Integer, Step> steps = new TreeMap<>();
    execution.ranges().shards().forEach(each -> steps.put(each, step(each, "dump")));
    execution.run(steps, dumps -> compare(execution, dumps));
  }

  private void compare(Execution execution, Map<Integer, Bytes> encoded) {
    Map<Integer, Bytes> dumps = new TreeMap<>();
    encoded.forEach((each, result) -> {
      if (reply(result) instanceof Reply.Bulk bulk) {
        dumps.put(each, bulk.value());
      }
    });
    Bytes own = dumps.remove(shard);
    Bytes best = dumps.values().stream().max(Comparator.comparingInt(Bytes::length)).orElse(own);
    if (error != null
        || own == null
        || best == null
        || best.equals(own)
        || (!mayBeStale && own.length() >= best.length())) {
      execution.rollBack();
      return;
    }
    execution.runLast(
        Map.of(shard, step(shard, "restore", best, Bytes.utf8(mayBeStale ? "FLUSH" : "REPLACE"))),
        done -> {
          hasRestored = !(reply(Objects.requireNonNull(done.get(shard))) instanceof Reply.Failure);
          execution.commit();
        });
  }

  private Step step(int target, String subcommand, Bytes... arguments) {
    List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(subcommand)));
    words.addAll(List.of(arguments));
    StepBuilder step = new StepBuilder(Caller.PLAIN).claim(new Claim.Shard(target == shard));
    step.run(0, "function|" + subcommand, Composition.command("function", words));
    return step.build();
  }

  private Reply reply(Bytes result) {
    Reply reply = StepResult.decode(result).reply(0);
    if (reply instanceof Reply.Failure) {
      error = reply;
    }
    return reply;
  }

  @Override
  public void abandoned() {
    error = null;
    hasRestored = false;
  }

  @Override
  public void ended(Outcome outcome) {
    results.release();
    if (outcome instanceof Outcome.Completed && error == null) {
      if (hasRestored) {
        LOG.info("function libraries copied from the other shards shard={}", shard);
      }
    } else if (!(outcome instanceof Outcome.NotPrimary || outcome instanceof Outcome.InDoubt)) {
      retry(error == null ? outcome : error);
    }
  }

  private void retry(Object reason) {
    failures++;
    results = memory.lease();
    if (failures == FAILURES_BEFORE_WARNING) {
      LOG.warn(
          "cannot copy the function libraries from the other shards, so functions may be missing here; retrying for a day. Start all shards, or run FUNCTION LOAD REPLACE shard={} reason={}",
          shard,
          reason);
    }
    if (failures < MAX_FAILURES) {
      scheduler.after(
          TimeUnit.MILLISECONDS.toNanos(Math.min(failures * FIRST_RETRY_MS, MAX_RETRY_MS)),
          this::start);
    }
  }
}
