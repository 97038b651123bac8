package io.trivet.server.dispatch;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.crossshard.call.CrossShardCalls;
import io.trivet.server.execute.Abort;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.ColdReads;
import io.trivet.server.execute.CommandExecutor;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.QueueExecution;
import io.trivet.server.execute.Refusals;
import io.trivet.server.execute.RequestState;
import io.trivet.server.execute.RetryPolicy;
import io.trivet.server.execute.ScriptLimits;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.LongRun;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Session;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.Draws;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Hands commands over the whole keyspace, and long scripts, to a worker; the connection waits
/// meanwhile.
///
/// A command that writes holds all slots while it runs; one that reads locks as it walks. One that
/// misses many pages is attempted as the lasting transaction, which reads them itself.
///
/// Threads: called on the event loop; the rest runs on a worker, which may wait for the disk.
final class WorkerExecution {

  private static final long TURN_WAIT_MS = 5_000;
  private static final long POLL_MS = 50;

  /// A request on its way through a worker.
  ///
  /// @param seed of its [Draws], the same in each attempt
  /// @param waitsBeforeLoad as in [Backpressure#holdsLoad]; not while others wait for its turn or
  ///   reservation
  private record Job(
      Client client,
      CommandSpec spec,
      Request request,
      int database,
      long seed,
      Function<TxnRunner, Reply> work,
      boolean hasTurn,
      @Nullable Reservation admission,
      long budgetWaitMs,
      boolean waitsBeforeLoad) {

    boolean needsTurn(ColdReads reads) {
      return !hasTurn && reads.isLong(1);
    }
  }

  private final ExecutionServices services;
  private final QueueExecution exec;
  private final Refusals refusals;
  private final ReservationWaits reservationWaits;
  private final BudgetWaits budgetWaits;
  private final CrossShardCalls crossShard;
  private final Draws draws;

  /// @param draws those of the event loop's transaction
  WorkerExecution(
      ExecutionServices services,
      QueueExecution exec,
      Refusals refusals,
      ReservationWaits reservationWaits,
      BudgetWaits budgetWaits,
      CrossShardCalls crossShard,
      Draws draws) {
    this.crossShard = crossShard;
    this.reservationWaits = reservationWaits;
    this.budgetWaits = budgetWaits;
    this.draws = draws;
    this.services = services;
    this.exec = exec;
    this.refusals = refusals;
  }

  RequestState run(Client client, CommandSpec spec, Request request) {
    Request own = request.copy();
    Call call = spec.parse(own);
    call.reuse(spec, own, client.session().databaseIndex());
    Session session = client.session();
    return submit(
        client,
        spec,
        own,
        worker -> {
          OwnedTxn txn = worker.txn();
          if (spec.has(CommandFlag.WRITE)) {
            txn.lockAll();
          } else if (CommandTraits.onlyReads(spec)) {
            txn.expectOnlyReads();
          }
          return CommandExecutor.executeAtOnce(txn, session, call, null);
        },
        false);
  }

  RequestState exec(Client client, CommandSpec spec, Request request) {
    return submit(
        client,
        spec,
        request,
        worker -> {
          worker.txn().lockAll();
          return exec.execute(client.session(), worker);
        },
        false);
  }

  /// Has a worker answer a request.
  ///
  /// @param request owns its words
  /// @param work takes its locks itself, and is done again after a [ColdMissException]
  /// @param hasTurn whether the caller has taken the turn of the [LongRun], which ends with the
  ///   work
  /// @throws ReservedException if the request must wait first; the turn has ended then
  RequestState submit(
      Client client,
      CommandSpec spec,
      Request request,
      Function<TxnRunner, Reply> work,
      boolean hasTurn) {
    Reservation admission;
    try {
      admission = reservationWaits.takeAdmission(client, isRepeatable(client.session(), spec));
    } catch (ReservedException e) {
      if (hasTurn) {
        longRun(client).end();
      }
      throw e;
    }
    int database = client.session().databaseIndex();
    Job job =
        new Job(
            client,
            spec,
            request,
            database,
            draws.seed(),
            work,
            hasTurn,
            admission,
            budgetWaits.waitedMs(client),
            !hasTurn && admission == null && Backpressure.mayChangeValues(client.session(), spec));
    if (spec.handler() == FlowHandler.EXEC) {
      client.session().transaction().lend();
    }
    services.workers().submit(txn -> execute(new TxnRunner(services, txn), job));
    return RequestState.WAITING;
  }

  /// Whether nobody can tell that a request was begun and taken back.
  static boolean isRepeatable(Session session, CommandSpec spec) {
    return spec.handler() != FlowHandler.EXEC || QueueExecution.isRepeatable(session.transaction());
  }

  private void execute(TxnRunner worker, Job job) {
    long startedNs = services.clock().monotonicNs();
    Attempts attempts = new Attempts(worker, job);
    Reply reply;
    try {
      reply = attempts.run();
    } finally {
      attempts.end();
    }
    if (attempts.needsOtherShard) {
      job.client.onLoop(() -> restartAcrossShards(job));
      return;
    }
    Runnable wait = attempts.waitOnLoop;
    if (wait != null) {
      job.client.onLoop(() -> park(job, wait));
      return;
    }
    long sequence = worker.txn().observedSequence();
    long durationNs = services.clock().monotonicNs() - startedNs;
    boolean isFailed = reply == null || reply instanceof Reply.Failure;
    services.observer().executed(job.spec, job.client.session(), job.request, durationNs, isFailed);
    job.client.onLoop(() -> answer(job.client, job.spec, job.request, reply, sequence));
  }

  /// A worker must not wait for a reservation or the budget, whose holder may need a worker. The
  /// request comes again from the start, because a pause or a failover may begin meanwhile.
  private void park(Job job, Runnable wait) {
    if (job.spec.handler() == FlowHandler.EXEC) {
      job.client.session().transaction().takeBackOpen();
    }
    job.client.receipt().suspend();
    job.client.routeAgain(job.request);
    wait.run();
  }

  private void restartAcrossShards(Job job) {
    if (job.spec.handler() == FlowHandler.EXEC) {
      job.client.session().transaction().takeBackOpen();
    }
    if (crossShard.restart(job.client, job.spec, job.request, job.seed) == RequestState.DONE) {
      job.client.resume();
    }
  }

  private void answer(
      Client client, CommandSpec spec, Request request, @Nullable Reply reply, long sequence) {
    if (spec.handler() == FlowHandler.EXEC) {
      client.session().transaction().takeBack();
    }
    if (reply == null) {
      refusals.refuseLate(client.session(), spec);
    } else {
      client.session().reply(reply, sequence);
      services.observer().answered(spec, client.session(), request);
    }
    client.resume();
  }

  private static LongRun longRun(Client client) {
    return client.session().server().scripts().longRun();
  }

  /// Starts a load or a wait for memory, and waits for its end; returns its failure, or null.
  private static @Nullable IOException awaitEnd(Consumer<ColdLoader.Completion> start) {
    CompletableFuture<@Nullable IOException> end = new CompletableFuture<>();
    start.accept(end::complete);
    return end.join();
  }

  /// The attempts of one job on a worker, which waits between them.
  private final class Attempts {
    private final TxnRunner runner;
    private final Job job;
    private final ColdReads reads;
    private RetryPolicy policy = RetryPolicy.INITIAL;
    private @Nullable Runnable waitOnLoop;
    private boolean needsOtherShard;
    private boolean hasLoaded;

    Attempts(TxnRunner runner, Job job) {
      this.runner = runner;
      this.job = job;
      this.reads = new ColdReads(new Residence(runner.txn().keyspace()));
    }

    void end() {
      reads.end();
      if (job.hasTurn) {
        longRun(job.client).end();
      }
      if (job.admission != null) {
        job.admission.release();
      }
    }

    /// Returns null if it must `waitOnLoop`, `needsOtherShard`, or would write and the node may not
    /// any more.
    @Nullable Reply run() {
      while (true) {
        boolean takesTurn = job.needsTurn(reads);
        Abort abort;
        try {
          return takesTurn ? attemptInTurn() : attempt(false);
        } catch (RuntimeException e) {
          abort = Abort.of(e, job.spec);
        }
        policy = policy.after(abort, takesTurn || job.hasTurn);
        CommandError refusal = policy.refusal();
        if (refusal != null) {
          if (abort instanceof Abort.Cold) {
            restartAsDraftIfPossible();
          }
          return ErrorReplies.rolledBack(job.spec, refusal);
        }
        switch (abort) {
          case Abort.Cold(ColdMissException miss) -> refusal = load(miss, takesTurn);
          case Abort.NoRoom(NoRoomException need) -> refusal = awaitRoom(need);
          case Abort.Rejected(Reply reply) -> {
            return reply;
          }
          case Abort.Failed(Reply reply) -> {
            return reply;
          }
          case Abort.SlotTaken _ -> throw new IllegalStateException("a worker waits for slots");
          case Abort.Reserved(Claims claims) -> {
            Claims all = job.admission == null ? claims : job.admission.claims().addAll(claims);
            waitOnLoop = () -> reservationWaits.park(job.client, all);
            return null;
          }
          case Abort.Contended(long bytes) when BudgetWaits.mayWait(job.budgetWaitMs) -> {
            waitOnLoop = () -> budgetWaits.park(job.client, bytes, job.budgetWaitMs);
            return null;
          }
          case Abort.Contended contended -> refusal = contended.error();
          case Abort.OtherShard _ -> {
            needsOtherShard = true;
            return null;
          }
          case Abort.ReadOnly _ -> {
            return null;
          }
        }
        if (refusal != null) {
          return ErrorReplies.rolledBack(job.spec, refusal);
        }
      }
    }

    /// Returns why the job is given up, or null if it can run again.
    private @Nullable CommandError load(ColdMissException miss, boolean hadTurn) {
      if (miss.isSpeculative()) { // neither pinned nor required
        long maxBytes = job.client.session().server().storage().keyspaceLimitBytes() / 2;
        var _ = awaitEnd(done -> services.coldLoader().load(miss.keys(), maxBytes, done));
        return null;
      }
      if (!reads.add(miss)) {
        return new CommandError(ErrorText.COLD_KEYS_DO_NOT_STAY);
      }
      if (!hadTurn && job.needsTurn(reads)) {
        reads.end();
        return null;
      }
      if (policy.waitsBeforeLoad(miss)) {
        var _ = awaitEnd(done -> services.memoryRoom().await(0, false, done));
      } else if (!hasLoaded && job.waitsBeforeLoad && services.delaysLoadingWrites()) {
        awaitMemoryBeforeLoad();
      }
      hasLoaded = true;
      long maxBytes = ColdLoader.maxBytes(job.client.session().server());
      IOException failure =
          awaitEnd(done -> services.coldLoader().load(miss.keys(), maxBytes, done));
      if (DraftRestart.lacksMemory(failure)) {
        restartAsDraftIfPossible();
      }
      return failure == null ? null : ErrorReplies.coldRead(failure);
    }

    /// This wait is optional, so it does not delay a change of role.
    private void awaitMemoryBeforeLoad() {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      services.memoryRoom().awaitBeforeLoad(() -> ended.complete(true));
      while (!ended.isDone() && !services.workers().isAwaited()) {
        var _ = ended.copy().completeOnTimeout(false, POLL_MS, TimeUnit.MILLISECONDS).join();
      }
    }

    private void restartAsDraftIfPossible() {
      if (DraftRestart.isPossible(job.client.session(), job.spec, runner.txn().keyspace())) {
        reads.end();
        needsOtherShard = true;
        var _ = awaitEnd(done -> services.memoryRoom().await(0, false, done));
      }
    }

    /// Returns why the job is given up, or null if it can run again.
    private @Nullable CommandError awaitRoom(NoRoomException need) {
      long bytes = policy.bytesToAwait();
      IOException failure =
          awaitEnd(done ->
              services.memoryRoom().await(bytes, need.isCollection(), reads.pinned(), done));
      Session session = job.client.session();
      if (DraftRestart.isCrowdedOut(need, session.server().storage(), failure)
          && !ChunkLimits.isCache(session.server())) { // it could stop eviction
        restartAsDraftIfPossible();
      } else if (DraftRestart.isBlockedByOwnReads(session, reads, failure)
          && DraftRestart.isPossible(session, job.spec, runner.txn().keyspace())) {
        reads.end();
        needsOtherShard =
            awaitEnd(done -> services.memoryRoom().await(bytes, need.isCollection(), done)) == null;
      }
      return failure == null ? null : ErrorReplies.coldRead(failure);
    }

    /// The wait for the turn has an end, because who has it may be waiting for this worker.
    private Reply attemptInTurn() {
      LongRun turn = longRun(job.client);
      if (!turn.tryBegin()) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        turn.await(job.client.loop(), () -> ended.complete(true));
        var _ = ended.completeOnTimeout(false, TURN_WAIT_MS, TimeUnit.MILLISECONDS).join();
        if (!turn.tryBegin()) {
          return Reply.error(ErrorText.BUSY, "SCRIPT");
        }
      }
      try {
        return attempt(true);
      } finally {
        turn.end();
      }
    }

    /// Blocked clients are not served on a worker: they attempt again on their own loops.
    private Reply attempt(boolean isLasting) {
      OwnedTxn txn = runner.txn();
      runner.begin(job.database, services.clock().wallMs());
      txn.random().seed(job.seed);
      List<BlockedCall> fed = new ArrayList<>();
      Reply reply =
          runner.run(() -> {
            if (isLasting) {
              new ScriptLimits(services, job.client.session(), txn, false).beginLasting();
            }
            Reply answer = job.work.apply(runner);
            if (job.spec.mayWrite() || job.spec.handler() == FlowHandler.EXEC) {
              fed.addAll(exec.blocking().concernedBy(txn));
            }
            return answer;
          });
      fed.forEach(call -> call.waiter().retry(call));
      return reply;
    }
  }
}
