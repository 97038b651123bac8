package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// A command that runs Lua, or uses the function libraries, which may have to run first.
///
/// It may be broken off at any point, taken back and begun anew: all that it changes outside of its
/// scope must bear that.
@FunctionalInterface
public non-sealed interface ScriptHandler extends CommandHandler {

  /// Answers a call. The slots of its keys are locked.
  ///
  /// @throws io.trivet.server.reply.CommandError if it cannot be done; nothing has been changed
  ///   then
  Reply execute(Call call, ScriptScope scope);

  /// Only the dispatcher has a scope to give.
  @Override
  default Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    throw new CommandError(ErrorText.SCRIPT_COMMAND_DENIED);
  }
}
