package io.trivet.server.session;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ScriptRunner;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.ServingState;
import org.jspecify.annotations.Nullable;

/// Whether a client may read from a standby, and whether the standby's data are fresh enough.
///
/// Threads: those of the sessions.
public final class StandbyReads {
  private StandbyReads() {}

  /// Whether the client accepts replies from a standby.
  public static boolean areAllowed(Session session) {
    return session.isReadOnly() || session.server().config().get(GroupOptions.STANDBY_READS);
  }

  /// Why a command gets no old answer, or null. A script is let through to where its flags are
  /// known, and [#staleForScript] is asked.
  public static @Nullable CommandError stale(
      ServingState.Standby standby, CommandSpec spec, Session session) {
    boolean isJudgedLater =
        spec.handler() instanceof ScriptRunner
            && session.entrance() == Entrance.MEMBER
            && !session.inTransaction()
            && !standby.isLoading();
    return isJudgedLater ? null : stale(standby, session);
  }

  /// Why a script that is about to begin may not read, or null.
  public static @Nullable CommandError staleForScript(Session session) {
    return session.entrance() == Entrance.MEMBER
            && session.server().group().serving() instanceof ServingState.Standby standby
        ? stale(standby, session)
        : null;
  }

  /// Why a reader that takes old answers gets none from this standby, or null.
  static @Nullable CommandError stale(ServingState.Standby standby, Session session) {
    int mostMs = session.server().config().get(GroupOptions.REPLICA_MAX_STALENESS_MS);
    if (!standby.isOlderThan(mostMs)) {
      return null;
    }
    return new CommandError(standby.isLoading() ? ErrorText.LOADING : ErrorText.MASTER_DOWN);
  }
}
