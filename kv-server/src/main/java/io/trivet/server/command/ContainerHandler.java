package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// The handler of a command that is only the first word of its subcommands. It is never run.
public enum ContainerHandler implements CommandHandler {
  CONTAINER;

  @Override
  public Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    throw new CommandError(ErrorText.NOT_IN_MULTI);
  }
}
