package io.trivet.server.dispatch;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.Permissions;
import io.trivet.server.execute.Abort;
import io.trivet.server.execute.BlockedClients;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.ColdReads;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.RequestState;
import io.trivet.server.execute.RetryPolicy;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.BlockedCall;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Further attempts of blocking calls that no transaction could serve on its way: their keys were
/// on disk, locked or reserved, or nothing could be written.
///
/// Threads: the event loop's.
final class BlockedRetries {

  /// In place of a timeout: the call has been waiting already.
  private static final long RETRY = -2;

  /// What a call has loaded and waited for since it was woken.
  private static final class Progress {
    private final ColdReads reads;
    private RetryPolicy policy = RetryPolicy.INITIAL;

    Progress(Residence residence) {
      this.reads = new ColdReads(residence);
    }
  }

  private final ExecutionServices services;
  private final OwnedTxn txn;
  private final BatchClock time;
  private final BlockedClients blocking;
  private final KeyedExecution keyed;
  private final Residence residence;
  private boolean isClosed;

  BlockedRetries(
      ExecutionServices services,
      OwnedTxn txn,
      BatchClock time,
      BlockedClients blocking,
      KeyedExecution keyed,
      Residence residence) {
    this.services = services;
    this.txn = txn;
    this.time = time;
    this.blocking = blocking;
    this.keyed = keyed;
    this.residence = residence;
  }

  /// Attempts a call anew that was waiting and may be ready; the wait has been ended for that.
  void retry(Client client, BlockedCall waiting) {
    retry(client, waiting, new Progress(residence));
  }

  private void retry(Client client, BlockedCall waiting, Progress progress) {
    if (isClosed) {
      return; // and the client is gone
    }
    boolean writes = waiting.call().spec().has(CommandFlag.WRITE);
    if (writes && (!services.mayWrite().getAsBoolean() || services.clientPause().holdsWrites())) {
      progress.reads.end();
      blocking.postpone(client, waiting);
      return;
    }
    Call call = waiting.call();
    CommandError denied = Permissions.refusal(call.spec(), call.request(), client.session());
    if (denied != null) {
      blocking.rejected(client, call);
      fail(client, progress, denied);
      return;
    }
    time.beginBatch();
    waiting.waiter().receipt().resume();
    RequestState outcome;
    try {
      outcome = keyed.attempt(client, call, waiting.handler(), RETRY, waiting.deadlineNs());
    } catch (RuntimeException e) {
      aborted(client, waiting, progress, Abort.of(e, call.spec()));
      return;
    }
    progress.reads.end();
    if (outcome == RequestState.DONE) {
      blocking.finish(client);
    }
  }

  private void aborted(Client client, BlockedCall waiting, Progress progress, Abort abort) {
    progress.policy = progress.policy.after(abort, false);
    CommandError refusal = progress.policy.refusal();
    if (refusal != null) {
      fail(client, progress, refusal);
      return;
    }
    switch (abort) {
      case Abort.Cold(ColdMissException miss) -> loadAndRetry(client, waiting, progress, miss);
      case Abort.Reserved(Claims claims) -> {
        progress.reads.end();
        retryWhenAdmitted(client, waiting, claims);
      }
      case Abort.ReadOnly _, Abort.SlotTaken _ -> {
        progress.reads.end();
        blocking.postpone(client, waiting);
      }
      case Abort.NoRoom(NoRoomException need) ->
          services
              .memoryRoom()
              .await(
                  progress.policy.bytesToAwait(),
                  need.isCollection(),
                  progress.reads.pinned(),
                  suspend(client, waiting, progress));
      case Abort.Contended contended -> fail(client, progress, contended.error());
      case Abort.OtherShard _ -> throw new IllegalStateException("a blocking command is no script");
      case Abort.Rejected(Reply reply) -> answer(client, progress, reply, txn.observedSequence());
      case Abort.Failed(Reply reply) -> answer(client, progress, reply, services.endOfLog());
    }
  }

  private void retryWhenAdmitted(Client client, BlockedCall waiting, Claims claims) {
    if (TransactionRecords.hasUnreservedProgress(txn.keyspace())) {
      blocking.postpone(client, waiting);
      return;
    }
    BlockedCall again =
        blocking.suspended(client, waiting.call(), waiting.handler(), waiting.deadlineNs());
    for (Bytes key : waiting.keys()) {
      claims.add(new DatabaseKey(waiting.databaseIndex(), key), LockMode.EXCLUSIVE);
    }
    Consumer<Reservation> retry =
        admission -> {
          if (admission.unavailableShard() == Reservation.NO_SHARD) {
            retry(client, again, new Progress(residence), null);
          } else if (!isClosed && blocking.take(client, again)) {
            blocking.postpone(client, again); // it waits for data anyway, until its timeout
          }
          admission.release();
        };
    txn.keyspace()
        .reservations()
        .admit(claims, granted -> client.onLoop(() -> retry.accept(granted)));
  }

  private void loadAndRetry(
      Client client, BlockedCall waiting, Progress progress, ColdMissException miss) {
    if (!progress.reads.add(miss)) {
      fail(client, progress, new CommandError(ErrorText.COLD_KEYS_DO_NOT_STAY));
      return;
    }
    services.coldLoader().load(miss.keys(), suspend(client, waiting, progress));
  }

  /// Suspends a call until the result is invoked, on any thread.
  private ColdLoader.Completion suspend(Client client, BlockedCall waiting, Progress progress) {
    BlockedCall again =
        blocking.suspended(client, waiting.call(), waiting.handler(), waiting.deadlineNs());
    return failure -> client.onLoop(() -> retry(client, again, progress, failure));
  }

  private void retry(
      Client client, BlockedCall again, Progress progress, @Nullable IOException failure) {
    if (!blocking.take(client, again)) {
      progress.reads.end();
    } else if (failure == null) {
      retry(client, again, progress);
    } else {
      fail(client, progress, ErrorReplies.coldRead(failure));
    }
  }

  private void fail(Client client, Progress progress, CommandError reason) {
    answer(client, progress, reason.reply(), 0);
  }

  private void answer(Client client, Progress progress, Reply reply, long sequence) {
    progress.reads.end();
    client.session().reply(reply, sequence);
    blocking.finish(client);
  }

  /// All clients are gone.
  void close() {
    isClosed = true;
  }
}
