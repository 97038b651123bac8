package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// A command about the server, the same for every client (CONFIG, INFO, COMMAND).
@FunctionalInterface
public non-sealed interface ServerHandler extends CommandHandler {
  /// Answers a call, on the event loop.
  ///
  /// @throws io.trivet.server.reply.CommandError if it cannot be done
  Reply execute(Call call, ServerAccess server);

  @Override
  default Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    return execute(call, session.server());
  }
}
