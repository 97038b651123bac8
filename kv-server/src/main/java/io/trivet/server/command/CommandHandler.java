package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// What runs when a command is called. The kinds differ in what they may see, and so in where the
/// dispatcher runs them.
public sealed interface CommandHandler
    permits KeyspaceHandler,
        WholeKeyspaceHandler,
        BlockingHandler,
        SessionHandler,
        ServerHandler,
        DeferredHandler,
        ScriptHandler,
        FlowHandler,
        ContainerHandler {

  /// Answers a call where nobody can wait: inside MULTI and scripts. The transaction is begun, in
  /// the session's database, and holds the locks of all keys.
  ///
  /// @throws io.trivet.server.reply.CommandError if it cannot be done
  Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn);
}
