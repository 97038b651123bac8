package io.trivet.server.dispatch;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.CrossShardRules;
import io.trivet.server.txnhost.RunningShard;
import java.util.HashMap;
import java.util.Map;

/// The requests across shards that a member coordinates for the clients of one event loop (ADR
/// 0096).
///
/// Threads: that event loop. Bounded by the clients, each of which has at most one.
public final class CrossShardCalls {
  private final Shared shared;
  private final Refusals refusals;
  private final Map<Client, CrossShardCall> running = new HashMap<>();

  CrossShardCalls(Shared shared, Refusals refusals) {
    this.shared = shared;
    this.refusals = refusals;
  }

  /// Starts a command, or the EXEC of an open transaction, with this member as its home.
  ///
  /// @param seed of the request's random numbers
  RequestState start(Client client, CommandSpec spec, Request request, long seed) {
    RunningShard home = CrossShardRules.homeOf(client.session());
    if (home == null && client.session().isOnOwnPort()) {
      client.routeAgain(request.copy()); // the member has just stepped down
      return RequestState.WAITING;
    }
    if (home == null) {
      refusals.refuse(client.session(), spec, new CommandError(ErrorText.CLUSTER_DOWN));
      return RequestState.DONE;
    }
    CrossShardCall call =
        new CrossShardCall(
            shared,
            refusals,
            home,
            client,
            spec,
            request.copy(),
            seed,
            () -> running.remove(client));
    running.put(client, call);
    call.start();
    return RequestState.WAITING;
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
  void disconnected(Client client) {
    CrossShardCall call = running.get(client);
    if (call != null) {
      call.disconnected();
    }
  }
}
