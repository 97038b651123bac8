package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ShardFacts;
import java.util.function.Consumer;

/// Asks shards on behalf of a client that waits for the answer to one command.
///
/// Threads: the client's event loop.
interface Asker {
  /// Has the primary of a shard execute a request.
  ///
  /// @param answered given the reply, which may be an error, and owns it
  void ask(ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered);

  /// Answers the client, who goes on.
  ///
  /// @param reply that the client's outbox owns from now on
  void answer(ByteBuf reply);
}
