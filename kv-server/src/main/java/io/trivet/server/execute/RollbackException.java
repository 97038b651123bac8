package io.trivet.server.execute;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import org.jspecify.annotations.Nullable;

/// A transaction with scripts cannot go on. It passes every command and every `pcall`, and all that
/// the transaction has done is taken back.
public final class RollbackException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final @Nullable CommandError answer;

  private final boolean needsOtherShard;

  private RollbackException(@Nullable CommandError answer, boolean needsOtherShard) {
    super("the transaction was rolled back", null, false, false);
    this.answer = answer;
    this.needsOtherShard = needsOtherShard;
  }

  /// It is to begin anew on a worker.
  public static RollbackException forWorker() {
    return new RollbackException(null, false);
  }

  /// It is to start again as a transaction across shards.
  public static RollbackException forOtherShard() {
    return new RollbackException(null, true);
  }

  /// It is given up, and its client is told so.
  public static RollbackException withError(ErrorText answer, Object... values) {
    return withError(new CommandError(answer, values));
  }

  /// The same with any error.
  public static RollbackException withError(CommandError answer) {
    return new RollbackException(answer, false);
  }

  public boolean needsOtherShard() {
    return needsOtherShard;
  }

  /// What the client is told; null if the transaction begins anew.
  public @Nullable CommandError answer() {
    return answer;
  }
}
