package io.trivet.server.crossshard.call;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.Permissions;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.strategy.Answer;
import io.trivet.server.crossshard.strategy.Merging;
import io.trivet.server.crossshard.strategy.ReceivedRequest;
import io.trivet.server.crossshard.strategy.RunningCommand;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.Refusals;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One client's request at its home: hands it to the shard's thread, and answers the client when it
/// has ended. Statistics and monitors hear of the client's commands here, and not of their steps.
///
/// Threads: the client's event loop.
final class CrossShardCall {
  private static final Reply IN_DOUBT = Reply.error(ErrorText.MEMBER_STOPPED);

  /// Why a request is ended early. That decides the reply if it has had no effect.
  enum Ending {
    /// Its home stops serving.
    WITHDRAWN,
    /// Its client sends nothing more, or another node has recalled it.
    RECALLED,
    /// CLIENT UNBLOCK TIMEOUT.
    TIMED_OUT,
    /// CLIENT UNBLOCK ERROR.
    UNBLOCKED
  }

  private final ExecutionServices services;
  private final CrossShardHome coordinator;
  private final Refusals refusals;
  private final RunningShard home;
  private final Client client;
  private final Session session;
  private final CommandSpec spec;
  private final Request request;
  private final Runnable whenEnded;
  private final long startedNs;
  private final CrossShardScripts scripts;
  private final RequestMemory.Lease memory;

  /// Null unless later requests share its transaction.
  private final @Nullable PipelineBatch batch;

  /// Null unless the request is an EXEC that runs alone.
  private final @Nullable SplitQueue queue;

  /// Null unless the request may wait for keys.
  private final @Nullable Call blocking;

  /// Confined to the shard's thread.
  private @Nullable RunningCommand command;

  private @Nullable Ending ending;
  private boolean isWithdrawn;
  private boolean hasEnded;

  /// @param request owns its arguments
  /// @param memory has admitted them; released when the request has ended
  CrossShardCall(
      ExecutionServices services,
      CrossShardHome coordinator,
      Refusals refusals,
      RunningShard home,
      Client client,
      CommandSpec spec,
      Request request,
      @Nullable PipelineBatch batch,
      RequestMemory.Lease memory,
      long seed,
      Runnable whenEnded) {
    this.services = services;
    this.coordinator = coordinator;
    this.refusals = refusals;
    this.home = home;
    this.client = client;
    this.session = client.session();
    this.spec = spec;
    this.request = request;
    this.memory = memory;
    this.whenEnded = whenEnded;
    this.startedNs = services.clock().monotonicNs();
    this.scripts =
        new CrossShardScripts(services, session, seed, task -> home.execute(_ -> task.run()));
    this.batch = batch;
    boolean isLoneExec = batch == null && spec.handler() == FlowHandler.EXEC;
    this.queue = isLoneExec ? new SplitQueue(services, session) : null;
    this.blocking = blockingCall(spec, request, session.databaseIndex());
  }

  private static @Nullable Call blockingCall(CommandSpec spec, Request request, int database) {
    if (!(spec.handler() instanceof BlockingHandler handler)) {
      return null;
    }
    try {
      Call call = spec.parse(request, database);
      return handler.timeoutMs().applyAsLong(call) == BlockingHandler.NOT_AT_ALL ? null : call;
    } catch (CommandError malformed) {
      return null; // home answers with the error
    }
  }

  void start() {
    ReceivedRequest received = received();
    noteUntracked();
    if (queue != null) {
      session.transaction().lend();
    }
    if (blocking != null) {
      beginWait();
    }
    client.deferred(this::memberStopped);
    ServerAccess server = session.server();
    Receipt receipt = queue == null || queue.isAllForHome() ? client.receipt() : Receipt.NONE;
    receipt.suspend();
    Consumer<Answer> answered = answer -> client.onLoop(RootTask.of(() -> homeAnswered(answer)));
    home.execute(_ ->
        command = coordinator.of(home, server).start(received, scripts, memory, receipt, answered));
  }

  /// A request that has turned out only here to need coordination has had no keys tracked.
  private void noteUntracked() {
    UntrackedKeys untracked = scripts.untracked;
    if (untracked == null || session.identity().isCrossShard()) {
      return;
    }
    if (queue == null) {
      untracked.add(spec, request, Set.of());
    } else {
      queue.forHome().forEach(each -> untracked.add(each.spec(), each.request(), Set.of()));
    }
  }

  private ReceivedRequest received() {
    Caller caller = session.caller();
    if (batch != null) {
      return exec(caller, batch.commands());
    }
    if (queue == null) {
      int database = session.databaseIndex();
      return new ReceivedRequest.Single(
          caller,
          database,
          spec,
          request,
          () -> Permissions.allows(spec, request, database, session.user()));
    }
    queue.checkPermissions();
    return exec(caller, queue.forHome());
  }

  private ReceivedRequest exec(Caller caller, List<Transaction.Queued> commands) {
    return new ReceivedRequest.Exec(
        caller,
        session.databaseIndex(),
        commands.stream()
            .map(each -> new ReceivedRequest.Queued(each.spec(), each.request()))
            .toList(),
        session.transaction().watched().stream().map(Transaction.Watched::toWatch).toList(),
        batch != null);
  }

  private void beginWait() {
    services.observer().began(spec, session, request, session.databaseIndex());
    session.identity().awaitsElsewhere(blocking);
    session.waiting(isError -> {
      client.onLoop(() -> endEarly(isError ? Ending.UNBLOCKED : Ending.TIMED_OUT));
      return true;
    });
  }

  void endEarly(Ending reason) {
    isWithdrawn |= reason == Ending.WITHDRAWN;
    if (ending == null || ending == Ending.WITHDRAWN) {
      ending = reason;
      tellHome(RunningCommand::withdraw);
    }
  }

  /// As in Redis, a command that does not wait is executed although its client has left. Another
  /// node may be waiting for its outcome, so the sooner that is decided the better.
  void disconnected() {
    if (blocking != null || session.isOtherNode()) {
      ending = Ending.RECALLED;
      tellHome(RunningCommand::cancel);
    } else {
      tellHome(RunningCommand::clientLeft);
    }
  }

  private void tellHome(Consumer<RunningCommand> action) {
    if (!hasEnded) {
      home.execute(_ -> action.accept(Objects.requireNonNull(command)));
    }
  }

  private void memberStopped(Reply error) {
    tellHome(RunningCommand::cancel);
    client.onLoop(RootTask.of(() -> end(new Answer.Replied(error))));
  }

  /// Home answers even after its member has stopped, and uses the memory until then.
  private void homeAnswered(Answer answer) {
    end(answer);
    memory.release();
  }

  private void end(Answer answer) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    scripts.end(false); // home has done so, unless the member has stopped
    whenEnded.run();
    session.waiting(null);
    session.identity().awaitsElsewhere(null);
    switch (answer) {
      case Answer.Replied(Reply reply) when batch != null -> endBatch(batch, reply);
      case Answer.Replied(Reply reply) -> answer(reply);
      case Answer.Reroute(Request rest) -> endWithoutEffect(rest == null ? request : rest);
      case Answer.Cancelled() -> endWithoutEffect(request);
    }
  }

  /// Whatever has refused the batch may concern only some of its requests.
  private void endBatch(PipelineBatch ended, Reply ofHome) {
    if (!(ofHome instanceof Reply.Aggregate) && !ofHome.equals(IN_DOUBT)) {
      endWithoutEffect(request);
      return;
    }
    long commandNs = (services.clock().monotonicNs() - startedNs) / ended.commands().size();
    HomeBatchReplies replies =
        new HomeBatchReplies(session, services.observer(), ofHome, commandNs);
    ended.answer(replies);
    ended.answered(replies.bytes());
    client.resume();
  }

  private void endWithoutEffect(Request rest) {
    if (batch != null) {
      batch.refused();
    }
    if (queue != null) {
      session.transaction().takeBackOpen();
    }
    if (blocking == null || ending == null || ending == Ending.WITHDRAWN) {
      reroute(rest);
    } else if (ending == Ending.TIMED_OUT) {
      answer(((BlockingHandler) spec.handler()).atTimeout().apply(blocking));
    } else if (ending == Ending.UNBLOCKED || session.isOtherNode()) {
      answer(Reply.error(ErrorText.UNBLOCKED));
    } else {
      close();
    }
  }

  /// Whether a request that has lost its home goes back to the router, instead of failing with
  /// CLUSTERDOWN.
  static boolean isRoutedAgain(Session session) {
    return session.isOnOwnPort() || session.server().cluster() == null;
  }

  private void reroute(Request rest) {
    if (isRoutedAgain(session)) {
      client.routeAgain(rest);
    } else {
      refusals.refuse(session, spec, new CommandError(ErrorText.CLUSTER_DOWN));
      client.resume();
    }
  }

  private void answer(Reply ofHome) {
    boolean losesClient =
        ofHome.equals(IN_DOUBT)
            && session.isOnOwnPort()
            && (blocking != null || (queue != null && queue.selectsDatabase()));
    Reply reply = queue == null ? ofHome : queue.finish(ofHome);
    record(reply instanceof Reply.Failure);
    if (queue != null) {
      session.transaction().takeBack();
    }
    if (losesClient) {
      close(); // as on a forwarding connection, see ADR 0064
      return;
    }
    if (blocking != null && spec.strategy() instanceof ShardStrategy.FirstReady) {
      client.router().popped(blocking, poppedKey(reply), ReplySize.bytes(reply));
    }
    session.reply(reply, 0);
    if (scripts.untracked != null) {
      scripts.untracked.invalidate();
    }
    services.observer().answered(spec, session, request);
    if (isWithdrawn && session.isOtherNode()) {
      session.reply(Reply.error(ErrorText.CLUSTER_DOWN), 0); // for what it has sent since (I28)
      session.closeAfterReply();
    }
    client.resume();
  }

  private static @Nullable Bytes poppedKey(Reply reply) {
    List<? extends Reply> elements = Merging.elements(reply);
    return !elements.isEmpty() && elements.getFirst() instanceof Reply.Bulk(Bytes key) ? key : null;
  }

  /// The wait of a blocking command is no execution time.
  private void record(boolean isFailed) {
    if (blocking == null) {
      long durationNs = services.clock().monotonicNs() - startedNs;
      services.observer().executed(spec, session, request, durationNs, isFailed);
    } else {
      services.observer().ended(spec, session, request, 0, isFailed);
    }
  }

  private void close() {
    session.closeAfterReply();
    client.resume();
  }
}
