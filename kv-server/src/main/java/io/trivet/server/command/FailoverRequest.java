package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What SENTINEL FAILOVER and CLUSTER FAILOVER have in common: OK means that the primary has begun.
public final class FailoverRequest {
  private FailoverRequest() {}

  /// Asks for a hand-over, on any member.
  ///
  /// @param impossible the error if there is no primary, or nobody to take over
  /// @param later given the answer, on any thread, if this returns null
  public static @Nullable Reply begin(
      ServerAccess server, ErrorText impossible, Consumer<Reply> later) {
    return switch (server
        .group()
        .failovers()
        .beginFromAnywhere(failure -> later.accept(reply(failure)))) {
      case BEGUN -> Reply.OK;
      case PASSED_ON -> null;
      case BUSY -> throw new CommandError(ErrorText.FAILOVER_RUNNING);
      case NOT_PRIMARY, NO_STANDBY -> throw new CommandError(impossible);
    };
  }

  private static Reply reply(@Nullable String failure) {
    return failure == null ? Reply.OK : Reply.error(ErrorText.FAILOVER_NOT_CONFIRMED, failure);
  }
}
