package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a command that takes from the first one that has anything, and may wait for that
/// (BLPOP, BZMPOP).
public final class WaitedKeys {

  private WaitedKeys() {}

  /// The first key that holds a collection of `type`, or null.
  ///
  /// A key of another type before it is an error, but not to a client that already waits: types may
  /// come and go unseen by it.
  public static @Nullable Bytes first(
      Call call, KeyspaceTxn txn, List<Bytes> keys, ValueType type) {
    for (Bytes key : keys) {
      if (isReady(call, txn.type(key), type)) {
        return key;
      }
    }
    call.remember(type);
    return null;
  }

  /// The same rule for one key, which holds a value of type `found` or none.
  public static boolean isReady(Call call, @Nullable ValueType found, ValueType type) {
    if (found != type && found != null && call.remembered() == null) {
      throw new CommandError(ErrorText.WRONG_TYPE);
    }
    return found == type;
  }

  /// The same rule for the reply of a command on one such key: to a client that already waits, a
  /// key of another type is absent.
  ///
  /// @throws CommandError if the reply is any other error
  public static Reply ignoringType(Call call, Reply reply) {
    if (call.remembered() != null && reply.equals(Reply.error(ErrorText.WRONG_TYPE))) {
      return Reply.absentArray();
    }
    Composition.requireSuccess(reply);
    return reply;
  }
}
