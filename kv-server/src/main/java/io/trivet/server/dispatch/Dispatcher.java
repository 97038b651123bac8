package io.trivet.server.dispatch;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ContainerHandler;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.EntryHandler;
import io.trivet.server.command.ErrandHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.LongWords;
import io.trivet.server.command.Permissions;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.LongRun;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ServingState;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.KeyspaceTxn;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.ReadOnlyException;
import io.trivet.storage.keyspace.Residence;
import io.trivet.storage.keyspace.Slot;
import io.trivet.storage.keyspace.SlotTakenException;
import io.trivet.storage.keyspace.WrongTypeException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the requests of one event loop: look-up, checks, locks, handler, commit, reply.
///
/// Nothing here waits. A request whose keys are on disk, or that finds the log full, is left alone
/// until its client is resumed; one that walks over the whole keyspace goes to a worker; one that
/// blocks is registered with the keys it waits for.
///
/// Threads: the event loop's.
public final class Dispatcher implements AutoCloseable {

  private static final int FRAME_SLACK_BYTES = 4096;

  /// After so many bytes of requests memory is looked at: a look for each would cost too much.
  private static final int UNSEEN_BYTES = 256 << 10;

  /// In place of a timeout: the call has been waiting already.
  private static final long RETRY = -2;

  /// After which a publisher that is ahead of its messages tries again.
  private static final int DELIVERY_MS = 1;

  private final Shared shared;
  private final KeyspaceTxn txn;
  private final KeyPositions positions = new KeyPositions();
  private final KeyLocks locks = new KeyLocks();
  private final Blocking blocking;
  private final QueueExecution exec;
  private final Offload offload;
  private final Residence residence;
  private final ColdWaits coldWaits;
  private final Errands errands;
  private final Scripting scripting;
  private @Nullable Call reusedCall;
  private long nowMs;
  private boolean isClosed;

  /// Bytes of requests since memory was found to have room.
  private long unseenBytes;

  /// When the request before this one ended, or the connection's first began: one reading of the
  /// clock serves both.
  private long startedNs;

  /// The time of the batch is not older than this.
  private long renewedNs;

  /// A dispatcher with a transaction of its own.
  public Dispatcher(Shared shared, KeyspaceTxn txn) {
    this.shared = shared;
    this.txn = txn;
    this.renewedNs = shared.clock().monotonicNs();
    this.blocking = new Blocking(shared, this);
    this.exec = new QueueExecution(shared, blocking);
    this.offload = new Offload(shared, exec, this);
    this.residence = new Residence(txn.keyspace());
    this.coldWaits = new ColdWaits(shared.coldLoader(), residence);
    this.errands = new Errands(shared);
    this.scripting = new Scripting(shared, txn, exec, offload, coldWaits);
    txn.impatient();
  }

  /// The clock that requests go by.
  public Clock clock() {
    return shared.clock();
  }

  /// Begins a batch of requests: they share one reading of the clock, for a millisecond at most.
  public void beginBatch() {
    nowMs = shared.clock().wallMs();
  }

  /// Begins the requests that a connection has ready: the first one's duration counts from here.
  public void beginRequests() {
    startAt(shared.clock().monotonicNs());
  }

  /// The next request begins. By the time of long ago a key would expire as it is set.
  private void startAt(long nowNs) {
    startedNs = nowNs;
    if (nowNs - renewedNs >= Clock.NS_PER_MS) {
      renewedNs = nowNs;
      beginBatch();
    }
  }

  /// Executes one request. Its words need to be valid only during the call.
  public RequestState dispatch(Client client, Request request) {
    if (errands.isAway(client)) {
      return RequestState.AGAIN;
    }
    RequestState outcome = route(client, client.session().identity().admit(request));
    if (outcome != RequestState.AGAIN) {
      coldWaits.end(client); // however it ended: what it waited for is not the next one's
      errands.end(client);
    }
    return outcome;
  }

  /// Refuses a request, holds it back, passes it on to another member, or admits it here.
  private RequestState route(Client client, Request request) {
    Session session = client.session();
    CommandSpec spec = shared.commands().find(request);
    if (spec == null) {
      session.transaction().breakOff();
      session.reply(shared.commands().unknown(request).reply(), 0);
      return RequestState.DONE;
    }
    session.began(spec);
    CommandError refusal = refusal(session, spec, request);
    Elsewhere elsewhere = client.elsewhere();
    if (refusal == null && elsewhere != null) {
      RequestState outcome = elsewhere.take(spec, request);
      if (outcome != null) {
        return outcome;
      }
    }
    if (refusal == null) {
      refusal = refusalHere(session, spec, request);
      if (refusal != null && elsewhere != null && refusal.isOfRole()) {
        RequestState outcome = elsewhere.take(spec, request); // it has ceased to serve since
        if (outcome != null) {
          return outcome;
        }
      }
    }
    if (refusal != null) {
      if (session.entrance() != Entrance.PEER && session.awaitsPrimary(client::resume)) {
        return RequestState.AGAIN;
      }
      refuse(session, spec, refusal);
      return RequestState.DONE;
    }
    if (shared.clientPause().holds(spec, session.transaction())
        && !scripting.passesPause(session, spec, request, nowMs)) {
      session.held();
      shared.clientPause().hold(spec, session.transaction(), client.loop(), client::resume);
      return RequestState.AGAIN;
    }
    return admit(client, spec, request);
  }

  /// Queues or executes a request that is this member's, once log and memory have room for it.
  private RequestState admit(Client client, CommandSpec spec, Request request) {
    Session session = client.session();
    int frameBytes = frameBytes(request);
    CommandError tooLong = LongWords.refusal(spec, request, frameBytes, positions);
    if (tooLong != null) {
      refuse(session, spec, tooLong);
      return RequestState.DONE;
    }
    if (isQueued(session, spec)) {
      return queue(session, spec, request);
    }
    CommandError unreadable = coldWaits.failure(client);
    if (unreadable != null) {
      refuse(session, spec, unreadable);
      return RequestState.DONE;
    }
    if (!shared.logRoom().isDiskShort() && !shared.logRoom().claim(frameBytes, client)) {
      return RequestState.AGAIN;
    }
    unseenBytes += frameBytes;
    if (unseenBytes >= UNSEEN_BYTES && session.isAheadOfEvents(spec)) {
      return awaitDelivery(client);
    }
    if (unseenBytes >= UNSEEN_BYTES && awaitsMemory(client, spec, frameBytes)) {
      return RequestState.AGAIN;
    }
    return execute(client, spec, request);
  }

  /// Looks at memory; if it is short, a client whose command needs some waits until others have
  /// made room.
  private boolean awaitsMemory(Client client, CommandSpec spec, int frameBytes) {
    Session session = client.session();
    long bytes = session.inTransaction() ? session.transaction().queuedBytes() : frameBytes;
    boolean isCollection = spec.group() != CommandGroup.STRING;
    if (shared.memoryRoom().isFor(bytes, isCollection)) {
      unseenBytes = 0;
      return false;
    }
    if (session.needsMemory(spec)) {
      shared.memoryRoom().await(bytes, isCollection, coldWaits.resumption(client));
      return true;
    }
    // A script that only deletes must run when no room will come; its other writes are refused
    // then.
    if (!runsWritingScript(session, spec)
        || session.server().storage().isMemoryFull()
        || coldWaits.foundNoRoom(client)) {
      return false;
    }
    shared.memoryRoom().await(bytes, isCollection, coldWaits.resumptionEvenWithoutRoom(client));
    return true;
  }

  private static boolean runsWritingScript(Session session, CommandSpec spec) {
    return spec.handler() == FlowHandler.EXEC
        ? session.transaction().queued().stream()
            .anyMatch(queued -> runsWritingScript(session, queued.spec()))
        : isScript(spec) && spec.mayWrite();
  }

  private static @Nullable CommandError refusal(
      Session session, CommandSpec spec, Request request) {
    return spec.acceptsCount(request.count())
        ? session.refusal(spec, request)
        : new CommandError(ErrorText.WRONG_ARITY, spec.name());
  }

  private @Nullable CommandError refusalHere(Session session, CommandSpec spec, Request request) {
    CommandError refusal = session.refusalHere(spec, request);
    if (refusal == null
        && spec.has(CommandFlag.TELLS_BUSY)
        && session.entrance() != Entrance.PEER) {
      return longRun(session).busy();
    }
    return refusal == null && needsDisk(session, spec) && shared.logRoom().isDiskShort()
        ? new CommandError(ErrorText.DISK_RESERVE)
        : refusal;
  }

  /// On a node's own port only EXEC tells whose disk the queued writes are for.
  private static boolean needsDisk(Session session, CommandSpec spec) {
    return session.writes(spec)
        && !(session.entrance() == Entrance.NODE && isQueued(session, spec));
  }

  private static boolean isQueued(Session session, CommandSpec spec) {
    return session.inTransaction() && !spec.has(CommandFlag.NOT_QUEUED);
  }

  /// A command that may not be queued breaks the transaction; an EXEC that may not run ends it.
  /// Another node that hears that this member does not serve takes all to the one that does, what
  /// it has sent behind this command too: so nothing of that may be executed here (I28, I29).
  private void refuse(Session session, CommandSpec spec, CommandError reason) {
    shared.observer().rejected(spec);
    if (session.entrance() == Entrance.PEER && reason.isOfRole()) {
      session.reply(reason.reply(), 0);
      session.closeAfterReply();
      return;
    }
    CommandError refusal = session.worded(reason);
    if (spec.handler() == FlowHandler.EXEC) {
      session.transaction().close();
      session.reply(
          refusal.isRedirect()
              ? refusal.reply()
              : Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, refusal.sentence()),
          0);
    } else {
      session.transaction().breakOff();
      session.reply(refusal.reply(), 0);
    }
  }

  /// Refuses a write that was admitted, and found that the node may write no more.
  void refuseLate(Session session, CommandSpec spec) {
    boolean isPrimary = session.server().group().serving() instanceof ServingState.TooFewCopies;
    refuse(
        session,
        spec,
        new CommandError(isPrimary ? ErrorText.NO_REPLICAS : ErrorText.CLUSTER_DOWN));
  }

  private RequestState execute(Client client, CommandSpec spec, Request request) {
    Session session = client.session();
    RequestState outcome;
    try {
      outcome = run(client, spec, request);
    } catch (ColdMissException miss) {
      outcome = load(client, spec, miss);
    } catch (SlotTakenException _) {
      outcome = awaitLongRun(client, spec);
      if (outcome == RequestState.DONE) {
        return outcome; // refused, not executed
      }
    } catch (ReadOnlyException _) {
      refuseLate(session, spec);
      outcome = RequestState.DONE;
    } catch (NoRoomException need) {
      MemoryRoom room = shared.memoryRoom();
      room.await(need.bytes(), need.isCollection(), coldWaits.resumption(client));
      outcome = RequestState.AGAIN;
    } catch (CommandError | WrongTypeException e) {
      session.reply(Failure.reply(e, spec.name()), observedBy(spec));
      outcome = RequestState.DONE;
    } catch (RuntimeException e) {
      session.reply(Failure.reply(e, spec.name()), shared.endOfLog());
      outcome = RequestState.DONE;
    }
    long endedNs = shared.clock().monotonicNs();
    long durationNs = endedNs - startedNs;
    startAt(endedNs);
    boolean isWaiting = outcome == RequestState.WAITING;
    if (isWaiting && spec.handler() instanceof BlockingHandler) {
      blocking.began(client, durationNs);
    } else if (outcome == RequestState.DONE || (isWaiting && !isOffloaded(spec))) {
      shared.observer().executed(spec, session, request, durationNs, session.isErrorAnswered());
    }
    return outcome;
  }

  private RequestState load(Client client, CommandSpec spec, ColdMissException miss) {
    if (coldWaits.load(client, miss)) {
      return RequestState.AGAIN;
    }
    refuse(client.session(), spec, new CommandError(ErrorText.COLD_KEYS_DO_NOT_STAY));
    return RequestState.DONE;
  }

  /// Parks a client until the long run has ended, or tells it that this has taken too long.
  private RequestState awaitLongRun(Client client, CommandSpec spec) {
    LongRun turn = longRun(client.session());
    CommandError busy = turn.busy();
    if (busy != null) {
      refuse(client.session(), spec, busy);
      return RequestState.DONE;
    }
    turn.await(client.loop(), () -> client.onLoop(client::resume));
    return RequestState.AGAIN;
  }

  private static LongRun longRun(Session session) {
    return session.server().scripts().longRun();
  }

  /// Makes sure that a worker will not be kept waiting for the slots of a long run.
  private static void requireAllSlots(Session session) {
    if (longRun(session).isTaken()) {
      throw new SlotTakenException();
    }
  }

  private static boolean isScript(CommandSpec spec) {
    return spec.handler() instanceof ScriptHandler;
  }

  /// Whether a command that waits is executed elsewhere, from where it is told how long it took.
  private static boolean isOffloaded(CommandSpec spec) {
    return spec.handler() instanceof WholeKeyspaceHandler
        || isScript(spec)
        || spec.handler() == FlowHandler.EXEC
        || (spec.handler() instanceof DeferredHandler deferred && deferred.works());
  }

  private RequestState run(Client client, CommandSpec spec, Request request) {
    if (spec.inPlaceHandler() instanceof NativeHandler handler
        && request.heap() == null
        && client.session().takesReplies()
        && client.session().tracker() == null
        && shared.blockedCalls().isEmpty()
        && runNative(client, handler, request)) {
      return RequestState.DONE;
    }
    return switch (spec.handler()) {
      case ErrandHandler handler -> runErrand(client, parse(client, spec, request), handler);
      case KeyspaceHandler handler -> runKeyed(client, parse(client, spec, request), handler);
      case BlockingHandler handler -> {
        Call call = parse(client, spec, request);
        long timeoutMs = handler.timeoutMs().applyAsLong(call);
        yield runBlocking(client, call, handler, timeoutMs, blocking.deadlineNs(timeoutMs));
      }
      case WholeKeyspaceHandler handler -> {
        requireAllSlots(client.session());
        yield offload.run(client, spec, handler, request);
      }
      case ScriptHandler _ -> runScripts(client, spec, request);
      case DeferredHandler handler -> defer(client, parse(client, spec, request), handler);
      case SessionHandler _ when publishes(spec) && client.session().isAheadOfDelivery() ->
          awaitDelivery(client);
      case SessionHandler handler -> {
        Session session = client.session();
        session.reply(handler.execute(parse(client, spec, request), session), 0);
        yield RequestState.DONE;
      }
      case ServerHandler handler -> {
        Session session = client.session();
        Call call = parse(client, spec, request);
        session.reply(handler.execute(call, session.server()), 0);
        yield RequestState.DONE;
      }
      case FlowHandler flow -> runFlow(client, flow, parse(client, spec, request));
      case ContainerHandler _ -> throw new CommandError(ErrorText.WRONG_ARITY, spec.name());
    };
  }

  /// What scripts write and publish is not known before: the next one waits for what it has come
  /// to.
  private RequestState runScripts(Client client, CommandSpec spec, Request request) {
    if (!spec.has(CommandFlag.READONLY) && client.session().isAheadOfDelivery()) {
      return awaitDelivery(client);
    }
    RequestState outcome = scripting.run(client, spec, request, nowMs);
    unseenBytes += scripting.takeWrittenBytes();
    return outcome;
  }

  static boolean publishes(CommandSpec spec) {
    return spec.has(CommandFlag.PUBSUB) && spec.has(CommandFlag.MAY_REPLICATE);
  }

  private static RequestState awaitDelivery(Client client) {
    var _ = client.loop().schedule(RootTask.of(client::resume), DELIVERY_MS, TimeUnit.MILLISECONDS);
    return RequestState.AGAIN;
  }

  /// What an error depends on: a command without keys has seen none, whatever was seen before it.
  private long observedBy(CommandSpec spec) {
    return switch (spec.handler()) {
      case ServerHandler _, SessionHandler _, DeferredHandler _ -> 0;
      default -> txn.observedSequence();
    };
  }

  private RequestState defer(Client client, Call call, DeferredHandler handler) {
    Consumer<Reply> told = handler.works() ? recorder(client, call) : _ -> {};
    Reply reply = handler.start().execute(call, client.session(), new DeferredAnswer(client, told));
    if (reply == null) {
      return RequestState.WAITING;
    }
    client.session().reply(reply, 0);
    return RequestState.DONE;
  }

  /// Records, when the answer comes, that the command took all the time until then.
  private Consumer<Reply> recorder(Client client, Call call) {
    CommandSpec spec = call.spec();
    Request own = call.request().copy();
    long beganNs = startedNs;
    return reply ->
        shared
            .observer()
            .executed(
                spec,
                client.session(),
                own,
                shared.clock().monotonicNs() - beganNs,
                reply instanceof Reply.Failure);
  }

  private Call parse(Client client, CommandSpec spec, Request request) {
    Call call = reusedCall;
    if (call == null) {
      call = spec.parse(request);
      reusedCall = call;
    }
    call.reuse(spec, request, client.session().databaseIndex());
    return call;
  }

  private boolean runNative(Client client, NativeHandler handler, Request request) {
    Session session = client.session();
    int slot = Slot.of(request.place(1), request.length(1));
    shared.begin(txn, session.databaseIndex(), nowMs);
    if (session.traits().leavesAccessClock()) {
      txn.keepAccessClock();
    }
    txn.lock(slot);
    boolean done;
    try {
      done = handler.execute(request, slot, txn, session.outbox().open(), session.protocol());
    } catch (ColdMissException | FrameTooLargeException _) {
      done = false; // the plain way meets it again, and waits or refuses
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit();
      txn.unlock();
    }
    session.outbox().need(txn.observedSequence());
    return done;
  }

  private RequestState runKeyed(Client client, Call call, KeyspaceHandler handler) {
    Session session = client.session();
    lockKeys(client, call);
    Reply reply;
    try {
      reply = handler.execute(call, requireResident());
      blocking.serve(txn);
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  /// The first step of a command with an errand, or, when the request comes again, the last.
  private RequestState runErrand(Client client, Call call, ErrandHandler handler) {
    ErrandHandler.Errand back = errands.of(client);
    if (back != null) {
      return runKeyed(client, call, (_, locked) -> back.end(locked));
    }
    lockKeys(client, call);
    ErrandHandler.Errand errand;
    try {
      txn.requireWritable();
      errand = handler.begin(call, client.session().server(), requireResident());
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit(); // the deletion of keys that it found expired
      txn.unlock();
    }
    errands.start(client, errand);
    return RequestState.AGAIN;
  }

  private RequestState runBlocking(
      Client client, Call call, BlockingHandler handler, long timeoutMs, long deadlineNs) {
    Session session = client.session();
    lockKeys(client, call);
    Reply reply;
    try {
      reply = handler.attempt().execute(call, requireResident());
      if (reply == null) {
        if (timeoutMs == BlockingHandler.NOT_AT_ALL) {
          reply = handler.atTimeout().apply(call);
        } else {
          txn.commit(); // the deletion of keys that it found expired
          blocking.wait(client, call, handler, locks.keys(), deadlineNs, txn.observedSequence());
          return RequestState.WAITING;
        }
      }
      blocking.serve(txn);
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  private void loadAndRetry(
      Client client, BlockedCall waiting, ColdReads reads, ColdMissException miss) {
    if (!reads.add(miss)) {
      fail(client, reads, new CommandError(ErrorText.COLD_KEYS_DO_NOT_STAY));
      return;
    }
    BlockedCall again =
        blocking.suspended(client, waiting.call(), waiting.handler(), waiting.deadlineNs());
    shared
        .coldLoader()
        .load(miss.keys(), failure -> client.onLoop(() -> retry(client, again, reads, failure)));
  }

  private void retry(
      Client client, BlockedCall again, ColdReads reads, @Nullable IOException failure) {
    if (!blocking.take(client, again)) {
      reads.end();
    } else if (failure == null) {
      retry(client, again, reads);
    } else {
      fail(client, reads, Failure.coldRead(failure));
    }
  }

  private void fail(Client client, ColdReads reads, CommandError reason) {
    reads.end();
    client.session().reply(reason.reply(), 0);
    blocking.finish(client);
  }

  /// Attempts a call anew that was waiting and may be ready; the wait has been ended for that.
  void retry(Client client, BlockedCall waiting) {
    retry(client, waiting, new ColdReads(residence));
  }

  /// @param reads what has been read from disk for this attempt
  private void retry(Client client, BlockedCall waiting, ColdReads reads) {
    if (isClosed) {
      return; // and the client is gone
    }
    boolean writes = waiting.call().spec().has(CommandFlag.WRITE);
    if (writes && (!shared.mayWrite().getAsBoolean() || shared.clientPause().holdsWrites())) {
      reads.end();
      blocking.postpone(client, waiting);
      return;
    }
    Call call = waiting.call();
    CommandError denied = Permissions.refusal(call.spec(), call.request(), client.session());
    if (denied != null) {
      blocking.rejected(client, call);
      fail(client, reads, denied);
      return;
    }
    beginBatch();
    RequestState outcome;
    try {
      outcome = runBlocking(client, call, waiting.handler(), RETRY, waiting.deadlineNs());
    } catch (CommandError | WrongTypeException e) {
      client.session().reply(Failure.reply(e, call.spec().name()), txn.observedSequence());
      outcome = RequestState.DONE;
    } catch (ColdMissException miss) {
      loadAndRetry(client, waiting, reads, miss);
      return;
    } catch (ReadOnlyException | SlotTakenException _) {
      blocking.postpone(client, waiting);
      outcome = RequestState.WAITING;
    } catch (RuntimeException e) {
      client.session().reply(Failure.reply(e, call.spec().name()), shared.endOfLog());
      outcome = RequestState.DONE;
    }
    reads.end();
    if (outcome == RequestState.DONE) {
      blocking.finish(client);
    }
  }

  /// All clients are gone; what was still under way for them comes to nothing.
  @Override
  public void close() {
    isClosed = true;
    txn.close();
  }

  /// Ends the client's wait for keys without an answer.
  ///
  /// @return false if it waits for none, or is being served
  public boolean endWait(Client client) {
    return blocking.cancel(client);
  }

  /// The client is gone.
  public void disconnected(Client client) {
    var _ = blocking.cancel(client);
    coldWaits.end(client);
    errands.end(client);
  }

  private RequestState runFlow(Client client, FlowHandler flow, Call call) {
    return switch (flow) {
      case WATCH -> watch(client, call);
      case EXEC -> exec(client, call);
    };
  }

  private RequestState watch(Client client, Call call) {
    Session session = client.session();
    if (session.inTransaction()) {
      throw new CommandError(ErrorText.WATCH_INSIDE_MULTI);
    }
    lockKeys(client, call);
    try {
      txn.requireResident(locks.keys()); // what has expired is deleted now: it is no change later
      txn.commit();
      for (Bytes key : locks.keys()) {
        session.transaction().watch(exec.watched(session.databaseIndex(), key, txn));
      }
    } finally {
      txn.commit();
      txn.unlock();
    }
    session.reply(Reply.OK, 0);
    return RequestState.DONE;
  }

  private RequestState exec(Client client, Call call) {
    Session session = client.session();
    Transaction transaction = session.transaction();
    if (!transaction.isOpen()) {
      throw new CommandError(ErrorText.EXEC_WITHOUT_MULTI);
    }
    if (transaction.isBroken()) {
      transaction.close();
      throw new CommandError(ErrorText.EXEC_ABORTED);
    }
    if (session.isAheadOfDelivery()
        && transaction.queued().stream().anyMatch(queued -> publishes(queued.spec()))) {
      return awaitDelivery(client);
    }
    if (QueueExecution.queues(transaction, ScriptHandler.class)) {
      return runScripts(client, call.spec(), call.request());
    }
    if (QueueExecution.queues(transaction, WholeKeyspaceHandler.class)) {
      requireAllSlots(session);
      return offload.exec(client, call.spec(), call.request().copy());
    }
    shared.begin(txn, session.databaseIndex(), nowMs);
    Reply reply;
    try {
      reply = exec.execute(session, txn);
      blocking.serve(txn);
      transaction.close();
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  private static RequestState queue(Session session, CommandSpec spec, Request request) {
    session.transaction().queue(new Transaction.Queued(spec, request.copy()));
    session.reply(Reply.simple("QUEUED"), 0);
    return RequestState.DONE;
  }

  private void lockKeys(Client client, Call call) {
    locks.clear();
    call.spec().keys(call, positions);
    locks.add(call.request(), positions, call.databaseIndex(), needsValues(call.spec()));
    shared.begin(txn, call.databaseIndex(), nowMs);
    if (client.session().traits().leavesAccessClock()
        && !call.spec().has(CommandFlag.ALWAYS_TOUCHES)) {
      txn.keepAccessClock();
    }
    client.session().executes(call.spec(), txn);
    txn.expect(frameBytes(call.request()));
    locks.lock(txn);
  }

  /// The transaction, all of whose keys are in memory if there are several: so a miss never comes
  /// after a change. A single key is met first of all anyway.
  private KeyspaceTxn requireResident() {
    if (positions.count() > 1) {
      locks.requireResident(txn);
    }
    return txn;
  }

  /// Whether a command uses what its keys hold, or only what is known of them.
  static boolean needsValues(CommandSpec spec) {
    return !(spec.handler() instanceof EntryHandler)
        && !isScript(spec)
        && spec.handler() != FlowHandler.WATCH;
  }

  /// About what a request puts into the log, if it puts nothing there that was stored before.
  static int frameBytes(Request request) {
    long bytes = FRAME_SLACK_BYTES;
    for (int i = 0; i < request.count(); i++) {
      bytes += request.length(i);
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }
}
