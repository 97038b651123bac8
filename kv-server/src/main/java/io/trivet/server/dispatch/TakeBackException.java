package io.trivet.server.dispatch;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import org.jspecify.annotations.Nullable;

/// A transaction with scripts cannot go on. It passes every command and every `pcall`, and all that
/// the transaction has done is taken back.
final class TakeBackException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final @Nullable CommandError answer;

  private final boolean needsOtherShard;

  private TakeBackException(@Nullable CommandError answer, boolean needsOtherShard) {
    super("the transaction was rolled back", null, false, false);
    this.answer = answer;
    this.needsOtherShard = needsOtherShard;
  }

  /// It is to begin anew on a worker.
  static TakeBackException forWorker() {
    return new TakeBackException(null, false);
  }

  /// It is to start again as a transaction across shards.
  static TakeBackException forOtherShard() {
    return new TakeBackException(null, true);
  }

  /// It is given up, and its client is told so.
  static TakeBackException forGood(ErrorText answer, Object... values) {
    return forGood(new CommandError(answer, values));
  }

  /// The same with any error.
  static TakeBackException forGood(CommandError answer) {
    return new TakeBackException(answer, false);
  }

  boolean needsOtherShard() {
    return needsOtherShard;
  }

  /// What the client is told; null if the transaction begins anew.
  @Nullable CommandError answer() {
    return answer;
  }
}
