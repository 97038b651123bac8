package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.KeyspaceTxn;

/// A command on keys that takes something of them to another server, in three steps: it reads its
/// keys, does its [RemoteCall] while it holds no lock, and comes back to its keys (ADR 0022).
public interface RemoteCallHandler extends KeyspaceHandler {

  /// What is done between two looks at the keys.
  interface RemoteCall {
    /// The heap that it holds until it has run.
    long heapBytes();

    /// Does it, on a thread of its own, once all that was read is committed (I21). Throws nothing,
    /// and returns soon after an interrupt.
    void run();

    /// Answers, under the locks of the keys again. Anything may have happened to them.
    Reply end(KeyspaceTxn txn);
  }

  /// Reads the keys under their locks, and changes nothing. The call is good only until the return.
  ///
  /// @throws CommandError if it cannot be done
  RemoteCall begin(Call call, ServerAccess server, KeyspaceTxn txn);

  /// Inside MULTI and scripts the locks cannot be given up.
  @Override
  default Reply execute(Call call, KeyspaceTxn txn) {
    throw new CommandError(ErrorText.ERRAND_UNDER_LOCKS, call.spec().name());
  }
}
