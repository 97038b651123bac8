package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Lets the small requests of concurrent clients share transactions (ADR 0132). While a few are in
/// flight, later ones collect in a [BatchQueue].
///
/// One client's reserved key or missing shard must not hold up the others. So a batch that is slow
/// is cancelled, and after any failure similar requests run alone for a while.
///
/// Threads: the shard's. Invariants: a request that waits is started by a pending task, or by the
/// end of a transaction ahead of it; so the end of the epoch ends all.
final class GroupCommit {
  /// No request waits for a transaction of other keys that is older.
  static final long MAX_WAIT_MS = 50;

  /// A batch that is not decided by then is cancelled.
  static final long MAX_BATCH_MS = 250;

  static final long SUSPENSION_MS = 1_000;
  private static final long TICK_MS = 10;

  private record Started(BatchQueue queue, BatchQueue.Batch batch, long atNs) {}

  final AgentScheduler scheduler;

  private final ShardTransactions transactions;
  private final HomeShard home;
  private final Map<BatchQueue.Kind, BatchQueue> queues = new HashMap<>();
  private final Map<CrossShardRequest, Started> started = new LinkedHashMap<>();
  private final Map<CrossShardRequest, BatchQueue> queued = new HashMap<>();

  /// The members of running batches, unless they were cancelled.
  private final Map<CrossShardRequest, SharedTransaction> batched = new HashMap<>();

  private final Map<BatchQueue.Access, Long> suspendedAtNs = new EnumMap<>(BatchQueue.Access.class);
  private boolean isTickScheduled;

  GroupCommit(ShardTransactions transactions, AgentScheduler scheduler, HomeShard home) {
    this.transactions = transactions;
    this.scheduler = scheduler;
    this.home = home;
  }

  /// Like [ShardTransactions#submit]. The request must report its end to [#ended].
  void submit(BatchMember request) {
    BatchQueue.Kind kind = BatchQueue.Kind.of(request);
    if (kind == null || isSuspended(kind)) {
      transactions.submit(request);
      return;
    }
    BatchQueue queue = queues.computeIfAbsent(kind, BatchQueue::new);
    queue.add(request);
    queued.put(request, queue);
    if (queue.isFull()) {
      advance(queue);
    } else {
      advanceSoon(queue);
    }
  }

  /// The other requests of this turn of the event loop can still join. Clients that were answered
  /// together return together, and the first few would otherwise take a transaction each.
  private void advanceSoon(BatchQueue queue) {
    if (!queue.isAdvanceScheduled) {
      queue.isAdvanceScheduled = true;
      scheduler.execute(() -> {
        queue.isAdvanceScheduled = false;
        advance(queue);
      });
    }
  }

  /// A transaction may end within the call that starts it.
  private void advance(BatchQueue queue) {
    for (BatchQueue.Batch next = queue.poll(); next != null; next = queue.poll()) {
      start(queue, next);
      next.excluded.forEach(this::startAlone);
    }
    if (queue.isIdle()) {
      queues.remove(queue.kind, queue);
    }
    scheduleTick();
  }

  private void start(BatchQueue queue, BatchQueue.Batch batch) {
    List<BatchMember> members = batch.members;
    if (isSuspended(queue.kind)) {
      queue.forget(batch);
      members.forEach(this::startAlone);
      return;
    }
    members.forEach(queued::remove);
    boolean isAlone = members.size() == 1 && !queue.kind.access().isScript();
    CrossShardRequest transaction = isAlone ? members.getFirst() : share(members, queue.kind);
    started.put(transaction, new Started(queue, batch, scheduler.nowNs()));
    transactions.submit(transaction);
  }

  private void startAlone(BatchMember request) {
    queued.remove(request);
    transactions.submit(request);
  }

  private SharedTransaction share(List<BatchMember> members, BatchQueue.Kind kind) {
    SharedTransaction batch = new SharedTransaction(members, kind.access(), home, this);
    members.forEach(member -> batched.put(member, batch));
    return batch;
  }

  /// Like [ShardTransactions#cancel], for any request.
  void cancel(CrossShardRequest request) {
    BatchQueue queue = queued.remove(request);
    if (queue != null) {
      queue.remove(request);
      request.ended(new Outcome.Cancelled());
    } else {
      transactions.cancel(Objects.requireNonNullElse(batched.remove(request), request));
    }
  }

  /// A request or a batch has got its [Outcome].
  void ended(CrossShardRequest request) {
    batched.remove(request);
    stopWaitingFor(request);
  }

  private void stopWaitingFor(CrossShardRequest transaction) {
    Started start = started.remove(transaction);
    if (start != null) {
      start.queue().forget(start.batch());
      advance(start.queue());
    }
  }

  /// A batch has ended without an effect for this member.
  void runAlone(BatchMember member) {
    if (batched.remove(member) == null) {
      member.ended(new Outcome.Cancelled());
    } else {
      transactions.submit(member);
    }
  }

  /// A batch has failed, and the next would probably fail too.
  void suspend(BatchQueue.Access access) {
    suspendedAtNs.put(access, scheduler.nowNs());
  }

  private boolean isSuspended(BatchQueue.Kind kind) {
    Long sinceNs = suspendedAtNs.get(kind.access());
    return sinceNs != null
        && scheduler.nowNs() - sinceNs < TimeUnit.MILLISECONDS.toNanos(SUSPENSION_MS);
  }

  private void scheduleTick() {
    if (!isTickScheduled && !(queued.isEmpty() && batched.isEmpty())) {
      isTickScheduled = true;
      scheduler.after(TimeUnit.MILLISECONDS.toNanos(TICK_MS), this::tick);
    }
  }

  private void tick() {
    isTickScheduled = false;
    new LinkedHashMap<>(started).forEach(this::limit);
    scheduleTick();
  }

  /// Pops have no limit, because all of a queue need the same keys.
  private void limit(CrossShardRequest transaction, Started start) {
    long ageMs = TimeUnit.NANOSECONDS.toMillis(scheduler.nowNs() - start.atNs());
    if (ageMs < MAX_WAIT_MS || start.queue().kind.isPop()) {
      return;
    }
    if (!transaction.hasSeveralMembers()) {
      stopWaitingFor(transaction);
    } else if (ageMs >= MAX_BATCH_MS + transactions.allowanceMs()) {
      transactions.cancel(transaction);
      stopWaitingFor(transaction);
    } else {
      start.queue().markSlow(start.batch());
      advance(start.queue());
    }
  }
}
