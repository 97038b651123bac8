package io.trivet.server.execute;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.Permissions;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Session;
import io.trivet.storage.Invariant;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.WrongTypeException;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Blocking calls of one event loop: lets them wait, and serves those for whom a transaction of
/// this loop made a key ready.
///
/// A waiter is served inside the transaction that fed it, before its commit: the push and the pop
/// are one frame (I15), and nobody can come in between. If a slot that the waiter needs besides is
/// not free at once, or one of its keys is reserved, it attempts again on its own loop.
///
/// Threads: the event loop's, but for [#concernedBy].
public final class BlockedClients {

  private static final long POSTPONED_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// A retry that is further away comes early, which does no harm.
  private static final long MAX_RETRY_DELAY_MS = TimeUnit.DAYS.toMillis(1);

  private record Answer(BlockedCall call, Reply reply) {}

  private final ExecutionServices services;
  private final BiConsumer<Client, BlockedCall> retry;
  private final UnfinishedWaits unfinished;
  private final List<Answer> answers = new ArrayList<>();

  /// @param retry attempts a call again whose wait has been ended for that
  public BlockedClients(ExecutionServices services, BiConsumer<Client, BlockedCall> retry) {
    this.services = services;
    this.retry = retry;
    this.unfinished = new UnfinishedWaits(services.observer());
  }

  /// Registers a call whose attempt found nothing; its slots are still locked.
  ///
  /// @param observedSequence what the attempt depended on, and so an answer that nothing came (I21)
  public void wait(
      Client client,
      Call call,
      BlockingHandler handler,
      List<Bytes> keys,
      long deadlineNs,
      long observedSequence) {
    Request own = call.request().copy();
    Call kept = call.spec().parse(own);
    kept.reuse(call.spec(), own, call.databaseIndex());
    Object remembered = call.remembered();
    if (remembered != null) {
      kept.remember(remembered);
    }
    Wait wait = new Wait(client, observedSequence);
    wait.receipt.suspend();
    BlockedCall blocked = new BlockedCall(wait, kept, handler, keys, deadlineNs);
    services.blockedCalls().add(blocked);
    client.session().blockedCall(blocked);
    blocked.scheduleRetry();
    if (!services.mayWrite().getAsBoolean()) {
      retrySoon(wait, blocked); // a standby has no transaction that would serve it
    } else if (deadlineNs != BlockedCall.NEVER) {
      long delayNs = deadlineNs - services.clock().monotonicNs();
      blocked.timeout(
          client.loop().schedule(() -> wait.timeOut(blocked), delayNs, TimeUnit.NANOSECONDS));
    }
  }

  /// The client's command has run for `durationNs` and has been registered by [#wait].
  public void began(Client client, long durationNs) {
    Session session = client.session();
    unfinished.begin(session, Objects.requireNonNull(session.blockedCall()), durationNs);
  }

  /// The client's wait has been answered: its command counts, and its next one may run.
  public void finish(Client client) {
    unfinished.end(client.session());
    client.resume();
  }

  /// The client's call is refused after all, and counts as that alone.
  public void rejected(Client client, Call call) {
    unfinished.forget(client.session());
    services.observer().rejected(call.spec());
  }

  /// A call that is between two attempts and waits for no key; it can be cancelled like any.
  public BlockedCall suspended(Client client, Call call, BlockingHandler handler, long deadlineNs) {
    return suspended(new Wait(client, services.endOfLog()), call, handler, deadlineNs);
  }

  private BlockedCall suspended(Wait wait, Call call, BlockingHandler handler, long deadlineNs) {
    wait.receipt.suspend();
    BlockedCall blocked = new BlockedCall(wait, call, handler, List.of(), deadlineNs);
    services.blockedCalls().add(blocked);
    wait.client.session().blockedCall(blocked);
    return blocked;
  }

  /// Has a call attempt again a little later, or give up at its deadline: nothing may be written
  /// now. On the client's loop.
  public void postpone(Client client, BlockedCall due) {
    Wait wait = new Wait(client, services.endOfLog());
    retrySoon(wait, suspended(wait, due.call(), due.handler(), due.deadlineNs()));
  }

  private void retrySoon(Wait wait, BlockedCall later) {
    long deadlineNs = later.deadlineNs();
    long leftNs =
        deadlineNs == BlockedCall.NEVER
            ? Long.MAX_VALUE
            : deadlineNs - services.clock().monotonicNs();
    Runnable next =
        () -> {
          if (leftNs > POSTPONED_NS) {
            wait.retry(later);
          } else {
            wait.timeOut(later);
          }
        };
    later.timeout(
        wait.client.loop().schedule(next, Math.min(leftNs, POSTPONED_NS), TimeUnit.NANOSECONDS));
  }

  /// When a call that starts to wait now gives up.
  public long deadlineNs(long timeoutMs) {
    return timeoutMs == BlockingHandler.FOR_EVER
        ? BlockedCall.NEVER
        : services.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  /// The client waits for nothing any more, and is not answered. On its loop.
  ///
  /// @return false if it did not wait, or is being served
  public boolean cancel(Client client) {
    BlockedCall blocked = client.session().blockedCall();
    client.session().blockedCall(null);
    if (blocked == null || !blocked.claim()) {
      return false;
    }
    services.blockedCalls().remove(blocked);
    unfinished.forget(client.session());
    return true;
  }

  /// Ends a wait, for the caller to answer it or to attempt it again. On the client's loop.
  ///
  /// @return false if it is over already
  public boolean take(Client client, BlockedCall blocked) {
    if (!blocked.claim()) {
      return false;
    }
    services.blockedCalls().remove(blocked);
    client.session().blockedCall(null);
    return true;
  }

  /// Serves those who wait for keys that the transaction has changed; before its commit.
  void serve(OwnedTxn txn) {
    if (services.blockedCalls().isEmpty()) {
      return;
    }
    int database = txn.database();
    while (serveOnce(txn)) {}
    txn.useDatabase(database);
  }

  /// Sends the answers of the waiters served, after the commit under `sequence`.
  void answer(long sequence) {
    if (answers.isEmpty()) {
      return;
    }
    for (Answer answer : answers) {
      BlockedCall.Waiter waiter = answer.call().waiter();
      waiter.receipt().complete(answer.reply(), sequence); // now, to leave with the frame
      waiter.answered(answer.call(), answer.reply(), sequence);
    }
    answers.clear();
  }

  /// Who is to attempt again after a worker's transaction; before its commit. One that holds all
  /// slots may have exchanged or flushed databases.
  public Collection<BlockedCall> concernedBy(OwnedTxn txn) {
    if (!txn.holdsAll()) {
      return waitingForChanges(txn);
    }
    services.blockedCalls().signalAll();
    return services.blockedCalls().all();
  }

  private List<BlockedCall> waitingForChanges(OwnedTxn txn) {
    List<BlockedCall> waiting = new ArrayList<>();
    txn.changedKeys((database, key) -> {
      services.blockedCalls().signal(database, key);
      waiting.addAll(services.blockedCalls().waitingFor(database, key));
    });
    return waiting;
  }

  private boolean serveOnce(OwnedTxn txn) {
    boolean served = false;
    for (BlockedCall call : waitingForChanges(txn)) {
      served |= serve(txn, call);
    }
    return served;
  }

  private boolean serve(OwnedTxn txn, BlockedCall blocked) {
    Reply reply = blocked.claimBy(() -> attempt(txn, blocked));
    if (reply == null) {
      return false;
    }
    services.blockedCalls().remove(blocked);
    blocked.waiter().receipt().resume();
    answers.add(new Answer(blocked, reply));
    return true;
  }

  private static boolean lockKeys(OwnedTxn txn, BlockedCall blocked) {
    for (Bytes key : blocked.keys()) {
      if (!txn.tryLock(txn.keyspace().slotOf(key))) {
        return false;
      }
    }
    return true;
  }

  private static @Nullable Reply attempt(OwnedTxn txn, BlockedCall blocked) {
    if (!txn.hasRoomToMove(CommandTraits.frameBytes(blocked.call().request()))
        || !blocked.waiter().isPermitted(blocked)
        || blocked.waiter().keepsWhatItReads(blocked)
        || !lockKeys(txn, blocked)) {
      blocked.waiter().retry(blocked);
      return null;
    }
    int changedBytes = txn.changedBytes();
    try {
      Reply reply = CommandExecutor.attemptBlocked(txn, blocked);
      if (reply == null) {
        blocked.scheduleRetry();
      }
      return reply;
    } catch (WrongTypeException _) {
      return null; // not the value it waits for
    } catch (CommandError e) {
      return e.reply();
    } catch (LinkConflictException conflict) {
      return ErrorReplies.error(conflict).reply();
    } catch (NoRoomException need) {
      if (!need.isWorthWaiting() || txn.changedBytes() != changedBytes) {
        return Reply.error(ErrorReplies.reason(need));
      }
      blocked.waiter().retry(blocked);
      return null;
    } catch (ColdMissException | ReservedException _) {
      // No undo separates its changes from those of the transaction, so half of it must not commit.
      Invariant.check(
          txn.changedBytes() == changedBytes,
          "a blocked command missed a page after a change",
          changedBytes,
          txn.changedBytes());
      blocked.waiter().retry(blocked);
      return null;
    }
  }

  /// How a client of this loop learns of the end of its wait.
  private final class Wait implements BlockedCall.Waiter {
    private final Client client;
    private final long observedSequence;
    private final Receipt receipt;

    Wait(Client client, long observedSequence) {
      this.client = client;
      this.observedSequence = observedSequence;
      this.receipt = client.receipt();
    }

    @Override
    public Receipt receipt() {
      return receipt;
    }

    @Override
    public Caller caller() {
      return client.session().caller();
    }

    /// At the end of a hand-over the call stays, for the next primary to answer.
    private void timeOut(BlockedCall blocked) {
      if (services.clientPause().holdsAnswers()) {
        blocked.timeout(
            client.loop().schedule(() -> timeOut(blocked), POSTPONED_NS, TimeUnit.NANOSECONDS));
      } else if (take(client, blocked)) {
        Reply reply = blocked.handler().atTimeout().apply(blocked.call());
        client.session().reply(reply, observedSequence);
        finish(client);
      }
    }

    @Override
    public void answered(BlockedCall call, Reply reply, long sequence) {
      client
          .loop()
          .execute(() -> {
            client.session().blockedCall(null);
            client.session().reply(reply, sequence);
            finish(client);
          });
    }

    @Override
    public boolean end(BlockedCall call, Reply reply) {
      if (!call.claim()) {
        return false;
      }
      services.blockedCalls().remove(call);
      // At the end of a hand-over all that it has seen is committed, and the gate may be shut.
      answered(call, reply, services.clientPause().holdsAnswers() ? 0 : observedSequence);
      return true;
    }

    @Override
    public boolean isPermitted(BlockedCall blocked) {
      Call call = blocked.call();
      return Permissions.allows(
          call.spec(), call.request(), call.databaseIndex(), client.session().user());
    }

    @Override
    public boolean keepsWhatItReads(BlockedCall call) {
      return client.session().tracker() != null && call.call().spec().has(CommandFlag.READONLY);
    }

    @Override
    public void retryAt(BlockedCall call, long atMs) {
      client
          .loop()
          .execute(() -> {
            if (call.equals(client.session().blockedCall())) {
              long delayMs = Math.clamp(atMs - services.clock().wallMs(), 1, MAX_RETRY_DELAY_MS);
              call.retryTimer(
                  client.loop().schedule(() -> retry(call), delayMs, TimeUnit.MILLISECONDS));
            }
          });
    }

    @Override
    public void retry(BlockedCall call) {
      client
          .loop()
          .execute(() -> {
            if (take(client, call)) {
              retry.accept(client, call);
            }
          });
    }
  }
}
