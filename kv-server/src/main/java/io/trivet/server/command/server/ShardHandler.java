package io.trivet.server.command.server;

import io.trivet.server.command.Call;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// Answers from the keyspace of a cluster's shard; refuses the command outside a cluster.
record ShardHandler(Body body) implements WholeKeyspaceHandler {
  /// Answers a call on a server that is part of a cluster.
  @FunctionalInterface
  interface Body {
    Reply execute(Call call, ServerAccess server, KeyspaceTxn txn);
  }

  /// A keyspace without a server belongs to no cluster.
  @Override
  public Reply execute(Call call, KeyspaceTxn txn) {
    throw new CommandError(ErrorText.CLUSTER_DISABLED);
  }

  @Override
  public Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    Cluster.cluster(session.server());
    return body.execute(call, session.server(), txn);
  }
}
