package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Await;
import io.trivet.server.crossshard.protocol.TransactionMessage.Changed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Confirmed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Delayed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Finished;
import io.trivet.server.crossshard.protocol.TransactionMessage.Heartbeat;
import io.trivet.server.crossshard.protocol.TransactionMessage.Inquiry;
import io.trivet.server.crossshard.protocol.TransactionMessage.Prepared;
import io.trivet.server.crossshard.protocol.TransactionMessage.Refused;
import io.trivet.server.crossshard.protocol.TransactionMessage.Working;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The commit protocol of one shard's primary, for one epoch (ADR 0089).
///
/// It is a deterministic state machine. It sets timers only while it has work, so an idle shard
/// pays nothing (T1).
///
/// Threads: the shard's, for all methods. All but [#stop] and [#close] may be called from a
/// callback.
public final class ShardTransactions {

  /// The resolution of timeouts, and the interval at which finishes and deletions are batched.
  private static final long TICK_NS = MILLISECONDS.toNanos(50);

  private final ShardContext context;
  private final Participant participant;
  private final Decisions decisions;
  private final Coordinator coordinator;
  private final KeyWaits waits;
  private final KeySignals signals;
  private boolean isTickScheduled;

  private ShardTransactions(ShardEnvironment environment) {
    this.context = new ShardContext(environment, this::dispatch);
    this.participant = new Participant(context);
    this.decisions = new Decisions(context);
    this.coordinator = new Coordinator(context, participant, decisions);
    this.waits = new KeyWaits(context);
    this.signals = new KeySignals(context);
  }

  /// Starts an epoch from the stored records, whose reservations are held again on return.
  ///
  /// Call it when the whole WAL is applied and committed (I24), and before the primary serves,
  /// expires or evicts anything (T7).
  ///
  /// @throws MalformedTransactionException if a record is unreadable; nothing was started
  public static ShardTransactions start(ShardEnvironment environment)
      throws MalformedTransactionException {
    List<Prepare> prepares = new ArrayList<>();
    List<Decision> decided = new ArrayList<>();
    Map<AttemptId, Long> positions = new HashMap<>();
    for (Bytes stored : environment.log().records()) {
      switch (RecordCodec.decode(stored)) {
        case Prepare prepare -> prepares.add(prepare);
        case Decision decision -> decided.add(decision);
        case Progress progress -> positions.put(progress.attempt(), progress.position());
      }
    }
    ShardTransactions started = new ShardTransactions(environment);
    started.handle(() -> {
      prepares.forEach(
          each -> started.participant.recover(each, positions.getOrDefault(each.attempt(), 0L)));
      started.decisions.recover(decided);
    });
    return started;
  }

  /// Runs a request with this shard as its home.
  public void submit(CrossShardRequest request) {
    if (context.isClosed()) {
      Outcome outcome = new Outcome.NotPrimary();
      context.environment.monitor().countEnd(outcome, request.requestCount());
      request.ended(outcome);
    } else {
      handle(() -> coordinator.submit(request));
    }
  }

  /// Ends a request with [Outcome.Cancelled], unless it is decided or has ended.
  public void cancel(CrossShardRequest request) {
    handle(() -> coordinator.cancel(request));
  }

  /// Calls back once, when a key of any shard may have changed since the previous callback for that
  /// key; soon if there was none. It replaces a callback that is pending for the key.
  public void awaitChange(int database, Bytes key, Runnable changed) {
    handle(() -> waits.await(new KeyWaits.Key(database, key), changed));
  }

  /// Drops the callback of [#awaitChange].
  public void cancelAwait(int database, Bytes key) {
    handle(() -> waits.cancel(new KeyWaits.Key(database, key)));
  }

  /// Handles a message of another shard.
  public void receive(Transport.Connection from, TransactionMessage message) {
    handle(() -> dispatch(from, message));
  }

  private void dispatch(Transport.Connection from, TransactionMessage message) {
    switch (message) {
      case Execute request -> participant.execute(from, request);
      case Heartbeat(AttemptId id) -> participant.heartbeat(from, id);
      case Commit commit -> participant.commit(commit);
      case Abort abort -> participant.abort(abort);
      case Executed(AttemptId id, int shard, Bytes result) ->
          coordinator.replied(id, shard, false, null, result);
      case Confirmed(AttemptId id, int shard, Bytes result) ->
          coordinator.replied(id, shard, true, null, result);
      case Prepared(AttemptId id, LogPosition at, Bytes result) ->
          coordinator.replied(id, at.shard(), true, at, result);
      case Refused(AttemptId id, Refusal refusal) ->
          coordinator.deliver(id, attempt -> attempt.refused(refusal));
      case Working(AttemptId id, int shard) ->
          coordinator.deliver(id, attempt -> attempt.working(shard));
      case Delayed(AttemptId id, long holderAgeMs) ->
          coordinator.deliver(id, attempt -> attempt.delayed(holderAgeMs));
      case Inquiry(AttemptId id) -> coordinator.inquire(from, id);
      case Finished finished -> decisions.finished(finished);
      case Await await -> signals.await(from, await);
      case Changed changed -> waits.changed(changed);
    }
  }

  /// The connection to a shard has failed, or the shard has another primary. This only speeds up
  /// what the timeouts would do.
  public void unreachable(int shard) {
    handle(() -> {
      coordinator.unreachable(shard);
      waits.unreachable(shard);
    });
  }

  /// A connection on which messages have arrived is closed. This only speeds up what the timeouts
  /// would do.
  public void disconnected(Transport.Connection connection) {
    handle(() -> participant.disconnected(connection));
  }

  /// Counts a large message while the transport queues it, or ends that if the bytes are negative.
  /// Large steps are refused while too many wait. From any thread.
  public void countQueued(long bytes) {
    var _ = context.environment.branches().countWaiting(bytes);
  }

  /// Refuses new attempts, or admits them again. Their homes retry meanwhile.
  public void drain(boolean isDraining) {
    handle(() -> participant.drain(isDraining));
  }

  /// Whether the shard has no reservation, no prepare record and no decision that awaits its
  /// commit. A split must wait for this while it [drains][#drain]. A planned failover that does so
  /// leaves no request in doubt.
  public boolean isDrained() {
    return participant.isEmpty() && !coordinator.isDeciding();
  }

  /// The current figures.
  public TransactionStats stats() {
    List<Participation> prepared = participant.prepared();
    long nowMs = context.environment.wallMs().getAsLong();
    long oldestMs = prepared.stream().mapToLong(Participation::preparedAtMs).min().orElse(nowMs);
    return new TransactionStats(
        coordinator.running(),
        prepared.size(),
        (int) prepared.stream().filter(Participation::isOverdue).count(),
        Math.max(0, nowMs - oldestMs),
        decisions.count());
  }

  /// The prepare records, in the order in which their attempts arrived.
  public List<PreparedTransaction> prepared() {
    return participant.prepared().stream().map(Participation::describe).toList();
  }

  /// Decides an overdue prepare record in place of its home, which may have decided otherwise. This
  /// is an operator's exception to T7.
  ///
  /// @param durable runs when that is on all in-sync copies; never if the record is not overdue or
  ///   is already being finished, or if the epoch ends first
  public void resolve(AttemptId id, boolean commits, Runnable durable) {
    handle(() -> participant.resolve(id, commits, durable));
  }

  /// Ends the epoch and all requests, but keeps the reservations. Its [ShardLog] must append
  /// nothing more.
  public void stop() {
    context.close();
    coordinator.close();
  }

  /// [Stops][#stop], and releases all branches, including prepared ones. By then nothing may change
  /// the member's keys any more (T3).
  public void close() {
    stop();
    participant.close();
    signals.close();
    context.environment.monitor().remove(this);
  }

  private void handle(Runnable event) {
    context.run(() -> {
      event.run();
      if (!isTickScheduled && needsTick()) {
        isTickScheduled = true;
        context.runAfter(TICK_NS, () -> handle(this::tick));
      }
    });
  }

  private boolean needsTick() {
    return coordinator.running() > 0
        || participant.needsTick()
        || decisions.needsTick()
        || waits.needsTick()
        || signals.needsTick();
  }

  private void tick() {
    isTickScheduled = false;
    coordinator.tick();
    participant.tick();
    decisions.tick();
    waits.tick();
    signals.tick();
    context.environment.monitor().report(this, stats());
  }

  /// See [Transport#allowanceMs].
  public int allowanceMs() {
    return context.environment.transport().allowanceMs();
  }
}
