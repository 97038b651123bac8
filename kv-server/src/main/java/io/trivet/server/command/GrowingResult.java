package io.trivet.server.command;

import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.ScoredVisitor;
import io.trivet.storage.value.ZSetValue;

/// A collection that a command makes of others. It can become as large as they are, and they can
/// have more than half of the heap: to ask for room when it is whole would be too late.
public final class GrowingResult {
  /// So much the heap can spare. For more no command waits: it has room at once, or is refused.
  private static final long SPARE_BYTES = RequestBudget.NODE_BYTES / 2;

  private GrowingResult() {}

  /// A visitor that copies elements into `result`, and calls [#requireRoom] after each.
  public static ScoredVisitor into(ZSetValue result, KeyspaceTxn txn) {
    EncodingLimits limits = txn.keyspace().limits();
    return (array, from, to, score) -> {
      result.put(Bytes.copyOf(array, from, to), score, limits);
      requireRoom(result, txn);
    };
  }

  /// To be asked after each element, before the command has changed anything.
  ///
  /// @throws io.trivet.storage.keyspace.NoRoomException if it has become too large
  public static void requireRoom(CollectionValue result, KeyspaceTxn txn) {
    long bytes = result.heapBytes();
    if (bytes > SPARE_BYTES) {
      txn.keyspace().requireRoom(bytes, true);
    }
    RequestMeter.reply(bytes);
  }
}
