package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// Commands that are part of the way of a request itself: the dispatcher knows them.
public enum FlowHandler implements CommandHandler {
  /// Executes what MULTI has queued.
  EXEC,
  /// Notes how keys are, for EXEC.
  WATCH;

  @Override
  public Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    throw new CommandError(ErrorText.NOT_IN_MULTI);
  }
}
