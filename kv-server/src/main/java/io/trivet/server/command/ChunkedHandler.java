package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The handler of a command that can also process its values in chunks (ADR 0115).
///
/// @param whole executes a call in one transaction
/// @param chunked describes the same call; null if it needs no value
public record ChunkedHandler(
    KeyspaceHandler whole, Function<Call, @Nullable ChunkedCommand> chunked)
    implements KeyspaceHandler {

  @Override
  public Reply execute(Call call, KeyspaceTxn txn) {
    return whole.execute(call, txn);
  }

  /// The same for a command that runs on a worker.
  public record OnWorker(
      WholeKeyspaceHandler whole, Function<Call, @Nullable ChunkedCommand> chunked)
      implements WholeKeyspaceHandler {
    @Override
    public Reply execute(Call call, KeyspaceTxn txn) {
      return whole.execute(call, txn);
    }
  }

  /// Whether some calls of a command can run in chunks.
  public static boolean isDeclaredBy(CommandSpec spec) {
    return spec.handler() instanceof ChunkedHandler || spec.handler() instanceof OnWorker;
  }

  /// What a call does in chunks; null if it cannot run in that way.
  ///
  /// @throws io.trivet.server.reply.CommandError if its arguments are invalid
  public static @Nullable ChunkedCommand describe(Call call) {
    return switch (call.spec().handler()) {
      case ChunkedHandler handler -> handler.chunked.apply(call);
      case OnWorker handler -> handler.chunked.apply(call);
      default -> null;
    };
  }
}
