package io.trivet.server.crossshard.call;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.Refusals;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.RootTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The requests across shards that a member coordinates for the clients of one event loop (ADR
/// 0096).
///
/// Threads: that event loop. Bounded by the clients, each of which has at most one.
public final class CrossShardCalls {
  /// The objects that parsing and planning make of each command, argument and key.
  private static final int COMMAND_BYTES = 896;

  private static final int WORD_BYTES = 32;
  private static final int KEY_BYTES = 256;

  /// The request itself, and its parts for each shard.
  private static final int COPIES = 2;

  private final ExecutionServices services;
  private final CrossShardHome coordinator;
  private final Refusals refusals;
  private final Map<Client, CrossShardCall> running = new HashMap<>();

  /// The memory that a client was granted, while it gives its request again.
  private final Map<Client, RequestMemory.Lease> granted = new HashMap<>();

  public CrossShardCalls(
      ExecutionServices services, CrossShardHome coordinator, Refusals refusals) {
    this.coordinator = coordinator;
    this.services = services;
    this.refusals = refusals;
  }

  /// Starts a command, or the EXEC of an open transaction, with this member as its home. A large
  /// request stays in its client's input until the node has heap for its arguments.
  ///
  /// @param batcher null if the request must run alone
  /// @param seed of the request's random numbers
  public RequestState start(
      Client client,
      @Nullable PipelineBatcher batcher,
      CommandSpec spec,
      Request request,
      long seed) {
    return start(client, batcher, spec, request, seed, true);
  }

  /// The same for a request that has left its client's input, and therefore does not wait.
  public RequestState restart(Client client, CommandSpec spec, Request request, long seed) {
    return start(client, null, spec, request, seed, false);
  }

  private RequestState start(
      Client client,
      @Nullable PipelineBatcher batcher,
      CommandSpec spec,
      Request request,
      long seed,
      boolean mayWait) {
    RunningShard home = CrossShardRules.homeOf(client.session());
    if (home == null && CrossShardCall.isRoutedAgain(client.session())) {
      client.routeAgain(request.copy()); // the member has just stepped down
      return RequestState.WAITING;
    }
    if (home == null) {
      refusals.refuse(client.session(), spec, new CommandError(ErrorText.CLUSTER_DOWN));
      return RequestState.DONE;
    }
    RequestMemory memory = coordinator.memory;
    long bytes = argumentBytes(client, spec, request);
    if (bytes > memory.budget().limitBytes()) {
      refusals.refuse(client.session(), spec, new CommandError(ErrorText.CROSS_SHARD_TOO_LARGE));
      return RequestState.DONE;
    }
    RequestMemory.Lease arguments = granted.remove(client);
    if (arguments == null) {
      arguments = memory.lease();
    }
    if (!mayWait) {
      arguments.admit(bytes);
    } else if (!arguments.tryAdmit(bytes)) {
      awaitMemory(client, arguments, bytes);
      return RequestState.AGAIN;
    }
    PipelineBatch batch = batch(batcher, spec, request);
    if (batch != null && !arguments.tryAdmit(argumentBytes(batch.commands()))) {
      batch = null; // alone, small requests never wait for memory
    }
    CrossShardCall call =
        new CrossShardCall(
            services,
            coordinator,
            refusals,
            home,
            client,
            spec,
            request.copy(),
            batch,
            arguments,
            seed,
            () -> running.remove(client));
    running.put(client, call);
    call.start();
    return RequestState.WAITING;
  }

  /// The client's present request and those behind it that can share its transaction; null if there
  /// are none. Monitors see a remote home's requests as they are routed, which a batch's are not.
  public @Nullable PipelineBatch batch(
      @Nullable PipelineBatcher batcher, CommandSpec spec, Request request) {
    return batcher == null || services.observer().isMonitored()
        ? null
        : batcher.gather(spec, request);
  }

  private static long argumentBytes(Client client, CommandSpec spec, Request request) {
    if (spec.handler() == FlowHandler.EXEC) {
      Transaction transaction = client.session().transaction();
      return argumentBytes(transaction.queued()) + 2L * KEY_BYTES * transaction.watched().size();
    }
    return argumentBytes(spec, request);
  }

  private static long argumentBytes(List<Transaction.Queued> commands) {
    return commands.stream().mapToLong(each -> argumentBytes(each.spec(), each.request())).sum();
  }

  private static long argumentBytes(CommandSpec spec, Request request) {
    KeyPositions keys = new KeyPositions();
    long keyCount = spec.keys(request, keys) ? keys.count() : 0;
    return COMMAND_BYTES
        + (long) COPIES * request.extentBytes()
        + (long) WORD_BYTES * request.count()
        + KEY_BYTES * keyCount;
  }

  /// The client may have left by the time of the grant, or its request may take another route.
  private void awaitMemory(Client client, RequestMemory.Lease lease, long bytes) {
    Runnable retry =
        () -> {
          granted.put(client, lease);
          client.retry();
          if (granted.remove(client, lease)) {
            lease.release();
          }
        };
    lease.awaitAdmission(bytes, () -> client.onLoop(RootTask.of(retry)));
  }

  /// This member stops serving. A client's request is routed again unless it has had an effect.
  ///
  /// @return whether the client has one
  public boolean withdraw(Client client) {
    return end(client, CrossShardCall.Ending.WITHDRAWN);
  }

  /// Ends the wait of a client that sends nothing more. It still gets what an attempt has taken.
  ///
  /// @return whether the client has a request here
  public boolean recall(Client client) {
    return end(client, CrossShardCall.Ending.RECALLED);
  }

  private boolean end(Client client, CrossShardCall.Ending ending) {
    CrossShardCall call = running.get(client);
    if (call != null) {
      call.endEarly(ending);
    }
    return call != null;
  }

  /// The client is gone.
  public void disconnected(Client client) {
    CrossShardCall call = running.get(client);
    if (call != null) {
      call.disconnected();
    }
  }
}
