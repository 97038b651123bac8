package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request across its attempts: decides whether and how to retry.
///
/// The first attempt never waits. Later ones wait in shard order for every key that an earlier
/// attempt has used. They prepare only when all shards have granted, so retries during an outage
/// write nothing. A request that keeps conflicting on new keys reserves all shards, which leaves
/// nothing to conflict on.
///
/// An attempt never waits for heap, because it holds reservations. It is aborted, and the request
/// queues for more [RequestMemory] than it has needed so far.
///
/// Threads: the shard's. Invariants: at most one attempt runs, and the request ends exactly once.
final class RunningRequest {
  private static final int MOST_RESTARTS = 3;

  /// Nothing should conflict with a request that has all shards; this ends one for which that
  /// fails.
  private static final int MAX_CONFLICTS = 64;

  /// The pause after an unavailable shard doubles, because each attempt reserves keys on the
  /// others.
  private static final long FIRST_PAUSE_NS = MILLISECONDS.toNanos(20);

  private static final long LONGEST_PAUSE_NS = MILLISECONDS.toNanos(160);

  /// A request fails once a shard has been short of heap this often, and for the longest wait.
  private static final int MOST_SHORTAGES = 16;

  /// How long a request may wait without a break before it is cancelled for having no client. It
  /// outlasts a failover, so the write of a client that sends and closes is still applied.
  private static final long MAX_WAIT_WITHOUT_CLIENT_NS = MILLISECONDS.toNanos(5_000);

  /// Results that have yet to arrive are of unknown size, so a retry asks for this many times more.
  private static final int RESULT_GROWTH = 4;

  /// A claim in the set of this class, and in the first round of a retry.
  private static final int CLAIM_BYTES = 160;

  /// The key prefixes of so many requests of a batch stand for all.
  private static final int PREFIX_SAMPLES = 4;

  private final ShardContext context;
  private final Coordinator coordinator;
  private final CrossShardRequest request;
  private final ClaimSet claims = new ClaimSet();
  private final long startedNs;
  private @Nullable HomeAttempt attempt;
  private boolean isRetrying;
  private long learnedBytes;
  private int restarts;
  private int shortages;
  private long waitsForHeapUntilNs;
  private long pauseNs = FIRST_PAUSE_NS;
  private long lastSeenExecutingNs;

  /// Null until a shard has been unavailable.
  private @Nullable Long givesUpAtNs;

  private boolean hasEnded;

  RunningRequest(ShardContext context, Coordinator coordinator, CrossShardRequest request) {
    this.context = context;
    this.coordinator = coordinator;
    this.request = request;
    this.startedNs = context.nowNs();
    this.lastSeenExecutingNs = startedNs;
    claims.addLater(request.claims());
  }

  /// The declared claims, and those that its steps have made so far.
  Collection<Claim> claims() {
    return claims.all();
  }

  /// @param areCharged whether they come from the request's arguments, which account for them
  void learn(List<Claim> used, boolean areCharged) {
    if (areCharged) {
      claims.addLater(used);
      return;
    }
    for (Claim claim : used) {
      if (claims.all().add(claim)) {
        learnedBytes += CLAIM_BYTES + TransactionFields.claimBytes(claim);
      }
    }
  }

  List<Watch> watches() {
    return request.watches();
  }

  boolean changesRules() {
    return request.changesRules();
  }

  boolean isRetrying() {
    return isRetrying;
  }

  boolean runs(CrossShardRequest other) {
    return request.equals(other);
  }

  void startAttempt() {
    if (!hasEnded) {
      HomeAttempt started = coordinator.newAttempt(this);
      attempt = started;
      request.resultMemory().beginAttempt(started.id());
      Runnable refusal = charge(0, 0);
      if (refusal == null) {
        request.execute(started);
      } else {
        refusal.run();
      }
    }
  }

  /// Charges what the current attempt holds; returns null, or else what aborts the attempt.
  @Nullable Runnable charge(long stepBytes, long resultBytes) {
    RequestMemory.Lease memory = request.resultMemory();
    if (resultBytes > memory.windowBytes() && request.hasSeveralMembers()) {
      return () -> refused(new Outcome.TooLarge()); // alone, its members take turns
    }
    return switch (memory.tryHold(learnedBytes + stepBytes + resultBytes)) {
      case TOO_LARGE -> () -> refused(new Outcome.TooLarge());
      case CONTENDED -> () -> refused(new Outcome.HeapShort());
      case GRANTED -> memory.hasTurn(resultBytes) ? null : () -> retryInTurn(resultBytes);
    };
  }

  private void retryInTurn(long resultBytes) {
    isRetrying = true;
    abandonAttempt();
    retryWithMemory(RESULT_GROWTH * resultBytes);
  }

  private void retryWithMemory(long bytes) {
    if (!hasEnded) {
      request.awaitsRetry();
      request.resultMemory().awaitTurn(bytes, () -> context.post(this::startAttempt));
    }
  }

  /// Each shortage doubles the part of home's window that the request takes, up to all of it, so
  /// that fewer large requests of this node compete for the shard's heap.
  private void retryAfterShortage() {
    if (shortages == 0) {
      waitsForHeapUntilNs = context.nowNs() + MILLISECONDS.toNanos(RequestBudget.MAX_WAIT_MS);
    }
    long bytes = request.resultMemory().windowBytes() >> Math.max(0, 2 - shortages++);
    isRetrying = true;
    abandonAttempt();
    pause(() -> retryWithMemory(bytes));
  }

  /// Aborts the current attempt, and retries or ends.
  void refused(Refusal refusal) {
    if (refusal instanceof Outcome.HeapShort
        && (shortages < MOST_SHORTAGES || !context.isDue(waitsForHeapUntilNs))) {
      retryAfterShortage();
      return;
    }
    if (refusal instanceof Outcome outcome && request.retriesAfter(outcome)) {
      restart();
      return;
    }
    boolean isOnNewKey = attempt != null && attempt.isPastFirstRound();
    boolean hasWaited = isRetrying;
    isRetrying = true;
    abandonAttempt();
    switch (refusal) {
      case Outcome outcome -> end(outcome);
      case Refusal.Conflict _ when restarts >= MAX_CONFLICTS -> end(new Outcome.TimedOut());
      case Refusal.Conflict _ -> retryAtOnce(isOnNewKey, hasWaited);
      case Refusal.Unavailable _ when !request.waitsForShards() -> end(new Outcome.Cancelled());
      case Refusal.Unavailable(int shard) -> retryLater(shard);
    }
  }

  /// Aborts the current attempt and starts the next, although no shard stood in the way.
  void restart() {
    isRetrying = true;
    abandonAttempt();
    startAttempt();
  }

  /// A first round that has waited conflicts only if a step must change a key that it shares, as a
  /// read that finds an expired field does. The same claims would be granted and conflict again.
  private void retryAtOnce(boolean isOnNewKey, boolean hasWaited) {
    boolean fallsBack = (isOnNewKey || hasWaited) && ++restarts > MOST_RESTARTS;
    if (fallsBack) {
      claims.all().clear();
      learnedBytes = 0;
      claims.all().add(new Claim.Shard(true));
    } else if (hasWaited && !isOnNewKey) {
      claims.addLater(claims.all().stream().map(RunningRequest::exclusive).toList());
    }
    context.environment.monitor().countConflict(fallsBack);
    startAttempt();
  }

  private static Claim exclusive(Claim claim) {
    return switch (claim) {
      case Claim.Key key -> new Claim.Key(key.database(), key.key(), true);
      case Claim.Shard _ -> new Claim.Shard(true);
    };
  }

  /// While it waits for a long attempt, it would block all that it has reserved or queued for. So
  /// it retries later instead, unless that attempt is younger: this is wait-die, which starves no
  /// request (ADR 0126).
  void delayed(long holderAgeMs) {
    if (!context.isDue(
        startedNs
            + MILLISECONDS.toNanos(holderAgeMs)
            + LongHolders.LONG_NS
            + context.allowanceNs())) {
      abandonAttempt();
      request.awaitsRetry();
      pause(this::startAttempt);
    }
  }

  private void retryLater(int shard) {
    if (givesUpAtNs == null) {
      givesUpAtNs = context.nowNs() + MILLISECONDS.toNanos(context.limits().timeoutMs());
    }
    if (context.isDue(givesUpAtNs) || coordinator.outages.isDown(shard)) {
      coordinator.outages.failed(shard);
      end(new Outcome.ShardDown(shard));
    } else {
      pause(this::startAttempt);
    }
  }

  private void pause(Runnable next) {
    context.runAfter(pauseNs, next);
    pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
  }

  void deciding() {
    request.deciding();
  }

  void decided(long sequence) {
    request.decided(sequence);
  }

  void completed(ShardRanges ranges) {
    int requests = request.partCount();
    int stride = Math.ceilDiv(requests, PREFIX_SAMPLES);
    for (int i = 0; i < requests; i += stride) {
      countPrefix(request.claimsOf(i, this::claims), Math.min(stride, requests - i), ranges);
    }
    removeAttempt();
    end(new Outcome.Completed());
  }

  /// Scripts pass empty keys for those that they do not use.
  private void countPrefix(Collection<Claim> used, int requests, ShardRanges ranges) {
    List<Bytes> keys = new ArrayList<>();
    for (Claim claim : used) {
      if (claim instanceof Claim.Key named && !named.key().isEmpty()) {
        keys.add(named.key());
      }
    }
    int first = keys.isEmpty() ? 0 : ranges.shardOf(keys.getFirst());
    if (keys.stream().anyMatch(key -> ranges.shardOf(key) != first)) {
      context
          .environment
          .monitor()
          .prefixes()
          .add(keys, requests, context.environment.wallMs().getAsLong());
    }
  }

  /// Without this limit, clients that time out, reconnect and retry would queue ever more requests.
  void tick() {
    if (attempt != null && !attempt.mayWait()) {
      lastSeenExecutingNs = context.nowNs();
    } else if (!hasEnded
        && request.hasClientLeft()
        && context.isDue(lastSeenExecutingNs + MAX_WAIT_WITHOUT_CLIENT_NS)) {
      cancel();
    }
  }

  /// Ends the request without effect, unless it is decided.
  void cancel() {
    if (!isDecided()) {
      abandonAttempt();
      end(new Outcome.Cancelled());
    }
  }

  /// Ends the request because the epoch has ended.
  void close() {
    Outcome outcome = isDecided() ? new Outcome.InDoubt() : new Outcome.NotPrimary();
    abandonAttempt();
    end(outcome);
  }

  boolean isDecided() {
    return attempt != null && attempt.isDecided();
  }

  private void abandonAttempt() {
    if (attempt != null) {
      attempt.abandon();
      removeAttempt();
      request.abandoned();
      request.resultMemory().endAttempt();
    }
  }

  private void removeAttempt() {
    if (attempt != null) {
      coordinator.remove(attempt);
      attempt = null;
    }
  }

  private void end(Outcome outcome) {

    hasEnded = true;
    coordinator.remove(this);
    context.environment.monitor().countEnd(outcome, request.requestCount());
    request.ended(outcome);
  }
}
