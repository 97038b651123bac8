package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.txn.KeyspaceTxn;

/// A [WholeKeyspaceHandler] that only lists or counts keys. It is tried on the event loop first,
/// and repeated on a worker if it needs the disk or much time.
@FunctionalInterface
public interface ScanHandler extends WholeKeyspaceHandler {

  /// Answers a call, without any side effect.
  Reply read(Call call, KeyspaceScan scan);

  @Override
  default Reply execute(Call call, KeyspaceTxn txn) {
    return read(call, txn.scan());
  }
}
