package io.trivet.server.dispatch;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ContainerHandler;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.LongWords;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.crossshard.branch.FrameCommits;
import io.trivet.server.crossshard.branch.KeyspaceBranches;
import io.trivet.server.crossshard.call.CrossShardCalls;
import io.trivet.server.crossshard.call.CrossShardHome;
import io.trivet.server.crossshard.call.PipelineBatch;
import io.trivet.server.crossshard.call.PipelineBatcher;
import io.trivet.server.crossshard.call.SplitQueue;
import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.execute.Abort;
import io.trivet.server.execute.BlockedClients;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.NativeHandler;
import io.trivet.server.execute.QueueExecution;
import io.trivet.server.execute.Refusals;
import io.trivet.server.execute.RequestState;
import io.trivet.server.execute.RetryPolicy;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.KeysAhead;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Route;
import io.trivet.server.script.LongRun;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.Prefetcher;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.SlotTakenException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the requests of one event loop: look-up, checks, locks, handler, commit, reply.
///
/// Nothing here waits. A request whose keys are on disk or reserved, or that finds the log full, is
/// left alone until its client is resumed; one that walks over the whole keyspace goes to a worker;
/// one that blocks is registered with the keys it waits for.
///
/// Threads: the event loop's.
public final class Dispatcher implements AutoCloseable {

  private final ExecutionServices services;
  private final OwnedTxn txn;
  private final BatchClock time;
  private final Refusals refusals;
  private final Backpressure backpressure;
  private final ColdWaits coldWaits;
  private final ReservationWaits reservationWaits;
  private final BudgetWaits budgetWaits;
  private final RemoteCalls remoteCalls;
  private final BlockedClients blocking;
  private final KeyedExecution keyed;
  private final StandbyExecution leased;
  private final FrameCommits frames;
  private final BlockedRetries retries;
  private final WorkerExecution offload;
  private final ScriptExecution scripting;
  private final CrossShardCalls crossShard;
  private final Prefetcher prefetcher;
  private final KeysAhead keysAhead;
  private final KeyPositions positions = new KeyPositions();
  private @Nullable Call reusedCall;

  /// A dispatcher with a transaction of its own.
  public Dispatcher(ExecutionServices services, CrossShardHome home, OwnedTxn txn) {
    this.services = services;
    this.txn = txn;
    Residence residence = new Residence(txn.keyspace());
    this.time = new BatchClock(services.clock());
    this.refusals = new Refusals(services);
    this.coldWaits =
        new ColdWaits(services.coldLoader(), services.memoryRoom(), residence, txn.random());
    this.backpressure = new Backpressure(services, coldWaits);
    this.reservationWaits = new ReservationWaits(txn.keyspace(), services.clock());
    this.budgetWaits = new BudgetWaits(services.requestBudget());
    this.remoteCalls = new RemoteCalls(services);
    this.crossShard = new CrossShardCalls(services, home, refusals);
    this.blocking = new BlockedClients(services, this::retry);
    QueueExecution exec = new QueueExecution(services, blocking);
    this.prefetcher = new Prefetcher(txn.keyspace());
    this.keysAhead = new KeysAhead(prefetcher::add, prefetcher::addElement);
    TxnRunner runner = new TxnRunner(services, txn);
    this.keyed = new KeyedExecution(runner, time, blocking, exec, remoteCalls);
    this.leased = new StandbyExecution(keyed, coldWaits, time, services.observer());
    this.frames = new FrameCommits(services, runner, blocking);
    this.retries = new BlockedRetries(services, txn, time, blocking, keyed, residence);
    this.offload =
        new WorkerExecution(
            services, exec, refusals, reservationWaits, budgetWaits, crossShard, txn.random());
    this.scripting = new ScriptExecution(services, runner, exec, offload, coldWaits);
    txn.impatient();
  }

  /// The clock that requests go by.
  public Clock clock() {
    return services.clock();
  }

  /// Writes the frames of transactions across shards on this loop.
  public FrameRunner frames() {
    return frames;
  }

  /// Begins a batch of requests: they share one reading of the clock, for a millisecond at most.
  public void beginBatch() {
    time.beginBatch();
  }

  /// The branches of transactions across shards for one epoch; this loop is the shard's thread.
  public ShardBranches branches(
      ServerAccess server, KeyspaceBranches.Site site, RequestBudget memory) {
    return new KeyspaceBranches(services, server, txn, site, memory);
  }

  /// Begins the requests that a connection has ready: the first one's duration counts from here.
  public void beginRequests() {
    var _ = time.nextRequest();
  }

  /// Notes the keys of the first requests in `length` bytes at `address` for [#prefetch], as far as
  /// that has room.
  ///
  /// @return of how many requests
  public int noteKeys(RoutedClient client, long address, int length) {
    if (client.session().inTransaction()) {
      return 0; // EXEC does that
    }
    prefetcher.useDatabase(client.session().databaseIndex());
    return keysAhead.show(address, length, prefetcher.room());
  }

  /// Readies the entries of the keys that were noted.
  public void prefetch() {
    prefetcher.fetch();
  }

  /// Executes one request. Its words need to be valid only during the call.
  public RequestState dispatch(RoutedClient client, Request request) {
    if (remoteCalls.isRunning(client)
        || reservationWaits.isQueued(client)
        || budgetWaits.isQueued(client)) {
      return RequestState.AGAIN;
    }
    RequestState outcome = route(client, client.session().identity().admit(request));
    if (outcome == RequestState.AGAIN) {
      client.receipt().suspend(); // its next run resumes it
    } else {
      endWaits(client); // however it ended: what it waited for is not the next one's
    }
    return outcome;
  }

  private void endWaits(RoutedClient client) {
    coldWaits.end(client);
    reservationWaits.end(client);
    budgetWaits.end(client);
    remoteCalls.end(client);
  }

  /// Checks that the session may run a request, and follows its route.
  private RequestState route(RoutedClient client, Request request) {
    Session session = client.session();
    CommandSpec spec = services.commands().find(request);
    if (spec == null) {
      CommandError unknown = services.commands().unknown(request);
      session.transaction().breakOff(unknown.sentence());
      session.reply(unknown.reply(), 0);
      return RequestState.DONE;
    }
    session.began(spec);
    CommandError refusal = Refusals.refusal(session, spec, request);
    if (refusal != null) {
      return refuse(session, spec, refusal);
    }
    Route route = client.router().route(spec, request);
    if (route instanceof Route.Local local) { // the common case, ahead of the slower switch
      return at(local, client).serve(client, spec, request);
    }
    return leave(route, client, spec, request);
  }

  private RequestState leave(Route route, RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    boolean leavesMember =
        route instanceof Route.Forward
            || route instanceof Route.Scatter
            || route instanceof Route.Coordinate;
    if (leavesMember && session.isOnShardPort() && isPaused(client, spec, request)) {
      return RequestState.AGAIN; // a planned failover is about to close the connection
    }
    Runnable shown = services.observer().routed(route, spec, session, request);
    RequestState outcome = follow(route, client, spec, request);
    if (outcome != RequestState.AGAIN) {
      shown.run();
    }
    return outcome;
  }

  private RequestState follow(Route route, RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    return switch (route) {
      case Route.Local local -> at(local, client).serve(client, spec, request);
      case Route.Forward forward -> remoteRoutes(client).forward(forward, spec, request);
      case Route.Nearby nearby -> readNearby(nearby, client, spec, request);
      case Route.Scatter scatter -> remoteRoutes(client).scatter(scatter, spec, request);
      case Route.Coordinate coordinate -> coordinate(coordinate, client, spec, request);
      case Route.Redirect(CommandError error) -> refuse(session, spec, error);
      case Route.Refuse.Rejected(CommandError error) -> refuse(session, spec, error);
      case Route.Refuse.Unroutable(Reply reply) -> {
        if (spec.handler() == FlowHandler.EXEC) {
          session.transaction().close();
        }
        session.reply(reply, 0);
        yield RequestState.DONE;
      }
      case Route.Wait.Earlier _ -> remoteRoutes(client).awaitEarlier();
      case Route.Wait.Commit _ -> {
        session.outbox().whenPassed(() -> client.onLoop(client::retry));
        yield RequestState.AGAIN;
      }
      case Route.Wait.Primary wait -> {
        client.router().await(wait, client::retry);
        yield RequestState.AGAIN;
      }
      case Route.Wait.Role wait -> {
        client.router().await(wait, client::retry);
        yield RequestState.AGAIN;
      }
    };
  }

  private RequestState readNearby(
      Route.Nearby route, RoutedClient client, CommandSpec spec, Request request) {
    Route.Local local = route.local();
    if (local == null) {
      return !services.observer().isMonitored()
              && remoteRoutes(client).startNearbyRead(route, request)
          ? RequestState.WAITING
          : leave(route.otherwise(), client, spec, request);
    }
    Dispatcher standby = at(local, client);
    RequestState outcome =
        standby.isPaused(client, spec, request)
            ? RequestState.AGAIN
            : standby.leased.read(client, spec, request);
    return outcome != null ? outcome : leave(route.otherwise(), client, spec, request);
  }

  private RequestState coordinate(
      Route.Coordinate route, RoutedClient client, CommandSpec spec, Request request) {
    if (spec.handler() == FlowHandler.EXEC && isQueueAheadOfDelivery(client.session())) {
      return Backpressure.awaitDelivery(client);
    }
    RemoteRoutes remote = client.remoteRoutes();
    if (remote != null && remote.startValidatedRead(spec, request, services.observer())) {
      return RequestState.WAITING;
    }
    Route.Local local = route.local();
    if (local != null) {
      return at(local, client).serveAsHome(client, spec, request);
    }
    PipelineBatch batch = crossShard.batch(batcher(client), spec, request);
    if (batch != null) {
      return remoteRoutes(client).coordinate(route.home(), batch, request);
    }
    return spec.handler() == FlowHandler.EXEC
        ? remoteRoutes(client)
            .coordinate(route.home(), new SplitQueue(services, client.session()), request)
        : remoteRoutes(client).coordinate(route.home(), spec, request);
  }

  /// The dispatcher of the member that a route names, to which the client is bound from now on.
  private Dispatcher at(Route.Local route, RoutedClient client) {
    if (route.shard() == client.session().member().shard()) {
      return this;
    }
    endWaits(client);
    return client.moveTo(route.shard());
  }

  private static RemoteRoutes remoteRoutes(RoutedClient client) {
    return Objects.requireNonNull(client.remoteRoutes(), "this client does not forward");
  }

  private static @Nullable PipelineBatcher batcher(RoutedClient client) {
    RemoteRoutes remoteRoutes = client.remoteRoutes();
    return remoteRoutes == null || !client.session().isOnOwnPort() ? null : remoteRoutes.batcher();
  }

  private RequestState refuse(Session session, CommandSpec spec, CommandError reason) {
    session.outbox().beginReadReceipt();
    refusals.refuse(session, spec, reason);
    return RequestState.DONE;
  }

  /// Admits a request that was routed to this member.
  private RequestState serve(RoutedClient client, CommandSpec spec, Request request) {
    RequestState stopped = stop(client, spec, request);
    return stopped == null ? admit(client, spec, request) : stopped;
  }

  /// The same for a request that this member coordinates.
  private RequestState serveAsHome(RoutedClient client, CommandSpec spec, Request request) {
    RequestState stopped = stop(client, spec, request);
    if (stopped != null) {
      return stopped;
    }
    CommandError tooLong =
        LongWords.refusal(spec, request, CommandTraits.frameBytes(request), positions);
    if (tooLong != null) {
      return refuse(client.session(), spec, tooLong);
    }
    beginReceipt(client.session(), spec);
    coldWaits.seedDraws(client); // the last request may have rewound the generator
    return client.session().isAheadOfDelivery() && client.session().writes(spec)
        ? Backpressure.awaitDelivery(client)
        : crossShard.start(client, batcher(client), spec, request, txn.random().nextLong());
  }

  /// Refuses or holds a request if a limit or a pause is in its way; null if none is.
  private @Nullable RequestState stop(RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    RemoteRoutes remoteRoutes = client.remoteRoutes();
    if (remoteRoutes != null
        && (spec.group() == CommandGroup.SCRIPTING || spec.handler() == FlowHandler.EXEC)
        && session.isOnOwnPort()) {
      remoteRoutes.beforeLocal(spec, request);
    }
    CommandError refusal = refusals.refusalHere(session, spec);
    if (refusal != null) {
      return refuse(session, spec, refusal);
    }
    return isPaused(client, spec, request) ? RequestState.AGAIN : null;
  }

  /// Parks the client if a pause holds its request.
  private boolean isPaused(RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    if (services.clientPause().holds(spec, session.transaction())
        && !session.isNodeRelay()
        && !scripting.passesPause(session, spec, request, time.nowMs())) {
      session.held();
      services.clientPause().hold(spec, session.transaction(), client.loop(), client::retry);
      return true;
    }
    return false;
  }

  /// Queues or executes a request that is this member's, once log and memory have room for it.
  private RequestState admit(RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    int frameBytes = CommandTraits.frameBytes(request);
    CommandError tooLong = LongWords.refusal(spec, request, frameBytes, positions);
    if (tooLong != null) {
      refusals.refuse(session, spec, tooLong);
      return RequestState.DONE;
    }
    if (Refusals.isQueued(session, spec)) {
      return queue(session, spec, request);
    }
    CommandError unreadable = coldWaits.failure(client);
    CommandError failure = unreadable != null ? unreadable : reservationWaits.failure(client);
    if (failure != null) {
      refusals.refuse(session, spec, failure);
      return RequestState.DONE;
    }
    return backpressure.holds(client, spec, frameBytes)
        ? RequestState.AGAIN
        : execute(client, spec, request);
  }

  private RequestState execute(RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    beginReceipt(session, spec);
    coldWaits.seedDraws(client);
    if (session.identity().readRound() != 0) {
      return executeReadRound(client, spec, request);
    }
    RequestState outcome;
    try {
      outcome =
          coldWaits.needsDraft(client)
              ? aborted(client, spec, request, new Abort.OtherShard())
              : run(client, spec, request);
    } catch (RuntimeException e) {
      Abort abort = Abort.of(e, spec);
      outcome = aborted(client, spec, request, abort);
      if (abort instanceof Abort.SlotTaken && outcome == RequestState.DONE) {
        return outcome; // refused, not executed
      }
    }
    long durationNs = time.nextRequest();
    boolean isWaiting = outcome == RequestState.WAITING;
    if (isWaiting && spec.handler() instanceof BlockingHandler) {
      blocking.began(client, durationNs);
    } else if (outcome == RequestState.DONE || (isWaiting && !isOffloaded(spec))) {
      services.observer().executed(spec, session, request, durationNs, session.isErrorAnswered());
      if (!isWaiting) {
        services.observer().answered(spec, session, request);
      }
    }
    return outcome;
  }

  /// Executes a part of another node's validated read, which that node counts. It waits only for
  /// the disk and for reservations, and leaves every other case to a transaction.
  private RequestState executeReadRound(RoutedClient client, CommandSpec spec, Request request) {
    if (client.session().identity().isForStandby()) {
      RequestState outcome = leased.read(client, spec, request);
      return outcome != null ? outcome : answer(client.session(), Reply.absentArray(), 0);
    }
    boolean isPossible =
        spec.has(CommandFlag.READONLY)
            && spec.isDivisible(request)
            && !coldWaits.needsWorker(client)
            && !coldWaits.needsDraft(client);
    try {
      return isPossible
          ? keyed.readRound(client.session(), parse(client, spec, request))
          : answer(client.session(), Reply.absentArray(), 0);
    } catch (RuntimeException e) {
      Abort abort = Abort.of(e, spec);
      return abort instanceof Abort.Cold || abort instanceof Abort.Reserved
          ? aborted(client, spec, request, abort)
          : answer(client.session(), Reply.absentArray(), 0);
    } finally {
      var _ = time.nextRequest();
    }
  }

  private static void beginReceipt(Session session, CommandSpec spec) {
    if (!spec.has(CommandFlag.READONLY) || spec.mayWrite()) {
      session.outbox().beginReceipt();
    }
  }

  /// Parks the client until its request can run again, or answers it.
  private RequestState aborted(
      RoutedClient client, CommandSpec spec, Request request, Abort abort) {
    Session session = client.session();
    return switch (abort) {
      case Abort.Cold(ColdMissException miss) -> load(client, spec, miss);
      case Abort.NoRoom(NoRoomException need) ->
          awaitRoom(client, spec, need, coldWaits.aborted(client, abort));
      case Abort.Reserved(Claims claims) -> {
        reservationWaits.park(client, claims);
        yield RequestState.AGAIN;
      }
      case Abort.Contended contended -> awaitBudget(client, spec, contended);
      case Abort.SlotTaken _ -> awaitLongRun(client, spec);
      case Abort.OtherShard _ -> crossShard.start(client, null, spec, request, txn.random().seed());
      case Abort.ReadOnly _ -> {
        refusals.refuseLate(session, spec);
        yield RequestState.DONE;
      }
      case Abort.Rejected(Reply reply) -> answer(session, reply, observedBy(spec));
      case Abort.Failed(Reply reply) -> answer(session, reply, services.endOfLog());
    };
  }

  private static RequestState answer(Session session, Reply reply, long sequence) {
    session.reply(reply, sequence);
    return RequestState.DONE;
  }

  private RequestState load(RoutedClient client, CommandSpec spec, ColdMissException miss) {
    if (backpressure.holdsLoad(client, spec)) {
      return RequestState.AGAIN;
    }
    if (coldWaits.load(
        client,
        miss,
        mayMoveToWorker(spec),
        DraftRestart.isPossible(client.session(), spec, txn.keyspace()))) {
      return RequestState.AGAIN;
    }
    refusals.refuse(client.session(), spec, new CommandError(ErrorText.COLD_KEYS_DO_NOT_STAY));
    return RequestState.DONE;
  }

  private RequestState awaitRoom(
      RoutedClient client, CommandSpec spec, NoRoomException need, RetryPolicy policy) {
    CommandError refusal = policy.refusal();
    if (refusal != null) {
      return refuse(client.session(), spec, refusal);
    }
    coldWaits.awaitRoom(client, policy.bytesToAwait(), need.isCollection());
    return RequestState.AGAIN;
  }

  private RequestState awaitBudget(RoutedClient client, CommandSpec spec, Abort.Contended need) {
    long waitedMs = budgetWaits.waitedMs(client);
    if (!BudgetWaits.mayWait(waitedMs)) {
      return refuse(client.session(), spec, need.error());
    }
    coldWaits.end(client); // nothing accounts for what it has read
    budgetWaits.park(client, need.bytes(), waitedMs);
    return RequestState.AGAIN;
  }

  /// Parks a client until the long run has ended, or tells it that this has taken too long.
  private RequestState awaitLongRun(RoutedClient client, CommandSpec spec) {
    LongRun turn = longRun(client.session());
    CommandError busy = turn.busy();
    if (busy != null) {
      refusals.refuse(client.session(), spec, busy);
      return RequestState.DONE;
    }
    turn.await(client.loop(), () -> client.onLoop(client::retry));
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

  /// Whether a command on keys may be executed in the turn of the long run.
  private static boolean mayMoveToWorker(CommandSpec spec) {
    return (spec.handler() instanceof KeyspaceHandler
            && !(spec.handler() instanceof RemoteCallHandler))
        || spec.handler() instanceof ScriptHandler
        || spec.handler() == FlowHandler.EXEC;
  }

  /// Whether a command that waits is executed elsewhere, from where it is told how long it took.
  private static boolean isOffloaded(CommandSpec spec) {
    return spec.handler() instanceof WholeKeyspaceHandler
        || mayMoveToWorker(spec)
        || (spec.handler() instanceof DeferredHandler deferred && deferred.works());
  }

  private RequestState run(RoutedClient client, CommandSpec spec, Request request) {
    if (spec.inPlaceHandler() instanceof NativeHandler handler
        && request.heap() == null
        && client.session().takesReplies()
        && client.session().tracker() == null
        && services.blockedCalls().isEmpty()
        && keyed.inPlace(client, handler, request)) {
      return RequestState.DONE;
    }
    return switch (spec.handler()) {
      case RemoteCallHandler handler ->
          keyed.remoteCall(client, parse(client, spec, request), handler);
      case KeyspaceHandler _ when coldWaits.needsWorker(client) ->
          runScripts(client, spec, request);
      case KeyspaceHandler _ -> keyed.run(client, parse(client, spec, request));
      case BlockingHandler handler -> {
        Call call = parse(client, spec, request);
        long timeoutMs = handler.timeoutMs().applyAsLong(call);
        yield keyed.attempt(client, call, handler, timeoutMs, blocking.deadlineNs(timeoutMs));
      }
      case WholeKeyspaceHandler handler -> {
        requireAllSlots(client.session());
        yield handler instanceof ScanHandler scan
                && keyed.scan(client, parse(client, spec, request), scan)
            ? RequestState.DONE
            : offload.run(client, spec, request);
      }
      case ScriptHandler _ -> runScripts(client, spec, request);
      case DeferredHandler handler -> defer(client, parse(client, spec, request), handler);
      case SessionHandler _
          when CommandTraits.publishes(spec) && client.session().isAheadOfDelivery() ->
          Backpressure.awaitDelivery(client);
      case SessionHandler handler -> {
        Session session = client.session();
        Reply reply = handler.execute(parse(client, spec, request), session);
        if (spec.routing().request() == RequestPolicy.ALL_NODES
            && client.remoteRoutes() != null
            && session.isOnOwnPort()) {
          yield remoteRoutes(client).onAllNodes(spec, request, reply);
        }
        session.reply(reply, 0);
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
  private RequestState runScripts(RoutedClient client, CommandSpec spec, Request request) {
    if (!spec.has(CommandFlag.READONLY) && client.session().isAheadOfDelivery()) {
      return Backpressure.awaitDelivery(client);
    }
    RequestState outcome = scripting.run(client, spec, request, time.nowMs());
    backpressure.count(scripting.takeWrittenBytes());
    return outcome;
  }

  private static boolean isQueueAheadOfDelivery(Session session) {
    return session.isAheadOfDelivery()
        && session.transaction().queued().stream()
            .anyMatch(queued -> CommandTraits.publishes(queued.spec()));
  }

  /// What an error depends on: a command without keys has seen none, whatever was seen before it.
  private long observedBy(CommandSpec spec) {
    return switch (spec.handler()) {
      case ServerHandler _, SessionHandler _, DeferredHandler _ -> 0;
      default -> txn.observedSequence();
    };
  }

  private RequestState defer(RoutedClient client, Call call, DeferredHandler handler) {
    Consumer<Reply> told = handler.works() ? recorder(client, call) : _ -> {};
    DeferredAnswer answer = new DeferredAnswer(client, told);
    Reply reply = handler.start().execute(call, client.session(), answer);
    if (reply == null) {
      client.deferred(answer::give);
      return RequestState.WAITING;
    }
    client.session().reply(reply, 0);
    return RequestState.DONE;
  }

  /// Records, when the answer comes, that the command took all the time until then.
  private Consumer<Reply> recorder(RoutedClient client, Call call) {
    CommandSpec spec = call.spec();
    Request own = call.request().copy();
    long beganNs = time.startedNs();
    return reply ->
        services
            .observer()
            .executed(
                spec,
                client.session(),
                own,
                services.clock().monotonicNs() - beganNs,
                reply instanceof Reply.Failure);
  }

  private Call parse(RoutedClient client, CommandSpec spec, Request request) {
    Call call = reusedCall;
    if (call == null) {
      call = spec.parse(request);
      call.reuseReplies();
      reusedCall = call;
    }
    call.reuse(spec, request, client.session().databaseIndex());
    return call;
  }

  private void retry(Client client, BlockedCall waiting) {
    retries.retry(client, waiting);
  }

  /// All clients are gone; what was still under way for them comes to nothing.
  @Override
  public void close() {
    retries.close();
    txn.close();
  }

  /// Ends the client's wait for keys without an answer.
  ///
  /// @return false if it waits for none, or is being served
  public boolean endWait(RoutedClient client) {
    return blocking.cancel(client);
  }

  /// The client is gone.
  public void disconnected(RoutedClient client) {
    var _ = blocking.cancel(client);
    crossShard.disconnected(client);
    endWaits(client);
  }

  /// The requests of this loop's clients that this member coordinates.
  public CrossShardCalls crossShard() {
    return crossShard;
  }

  private RequestState runFlow(RoutedClient client, FlowHandler flow, Call call) {
    return switch (flow) {
      case WATCH -> {
        services.clientPause().noteWatch();
        yield keyed.watch(client, call);
      }
      case EXEC -> exec(client, call);
    };
  }

  private RequestState exec(RoutedClient client, Call call) {
    Session session = client.session();
    Transaction transaction = session.transaction();
    if (!transaction.isOpen()) {
      throw new CommandError(ErrorText.EXEC_WITHOUT_MULTI);
    }
    if (transaction.isBroken()) {
      CommandError aborted = Refusals.ofBrokenTransaction(session);
      transaction.close();
      throw aborted;
    }
    if (isQueueAheadOfDelivery(session)) {
      return Backpressure.awaitDelivery(client);
    }
    if (session.isOnOwnPort() && QueueExecution.queues(transaction, SessionHandler.class)) {
      session.outbox().keepNextReply(); // after INDOUBT the client would not know its database
    }
    if (QueueExecution.queues(transaction, ScriptHandler.class)
        || coldWaits.needsWorker(client)
        || scripting.mustReadDiskItself(session, time.nowMs())) {
      return runScripts(client, call.spec(), call.request());
    }
    if (QueueExecution.queues(transaction, WholeKeyspaceHandler.class)) {
      requireAllSlots(session);
      return offload.exec(client, call.spec(), call.request().copy());
    }
    return keyed.exec(session);
  }

  private RequestState queue(Session session, CommandSpec spec, Request request) {
    session.transaction().queue(new Transaction.Queued(spec, request.copy()));
    session.reply(Reply.simple("QUEUED"), 0);
    services.observer().answered(spec, session, request);
    return RequestState.DONE;
  }
}
