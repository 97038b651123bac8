package io.trivet.server.dispatch;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.call.PipelineBatch;
import io.trivet.server.crossshard.call.PipelineBatcher;
import io.trivet.server.crossshard.call.SplitQueue;
import io.trivet.server.execute.CommandObserver;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.route.InFlight;
import io.trivet.server.route.Route;
import io.trivet.server.view.ShardFacts;

/// Follows the routes that lead to other nodes: each client of the node port has one.
///
/// A request's arguments need to be valid only during a call.
///
/// Threads: the client's event loop.
public interface RemoteRoutes extends InFlight {
  /// Sends a request to the primary of a shard.
  RequestState forward(Route.Forward route, CommandSpec spec, Request request);

  /// Sends parts of a request to several primaries.
  RequestState scatter(Route.Scatter route, CommandSpec spec, Request request);

  /// Starts a request across shards as a validated read; returns false if it needs a transaction.
  boolean startValidatedRead(CommandSpec spec, Request request, CommandObserver observer);

  /// Sends a read to a standby on another node; returns false if the primary is to answer.
  boolean startNearbyRead(Route.Nearby route, Request request);

  /// Sends a command to its home on another node.
  RequestState coordinate(ShardFacts home, CommandSpec spec, Request request);

  /// The same for the data commands of an EXEC. The transaction stays open until the reply.
  RequestState coordinate(ShardFacts home, SplitQueue queue, Request exec);

  /// The same for a batch.
  ///
  /// @param first its first request
  RequestState coordinate(ShardFacts home, PipelineBatch batch, Request first);

  /// Combines the client's pipelined requests across shards.
  PipelineBatcher batcher();

  /// Completes a command for all nodes that this node has executed, and answers it.
  ///
  /// @param own this node's reply
  RequestState onAllNodes(CommandSpec spec, Request request, Reply own);

  /// Resumes the client when fewer of its requests are in flight.
  RequestState awaitEarlier();

  /// A command about scripts, or an EXEC, is about to run on the session's present member.
  void beforeLocal(CommandSpec spec, Request request);

  /// Whether the client waits for another member.
  boolean isAwaited();

  /// The client waits for no keys any more. It is resumed with what another member has taken for it
  /// already, or else closed.
  ///
  /// @return false if it waits for none there
  boolean recallWait();

  /// The client is gone.
  void disconnected();
}
