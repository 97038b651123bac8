package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.token;

import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Token;
import io.trivet.server.config.ProcessOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import java.util.stream.Stream;

/// SHUTDOWN: the end of the server. The log is always brought to disk before; a checkpoint, which
/// makes the next start quicker, is left out with NOSAVE. A node of a cluster or group first gives
/// up its roles, unless NOW is given without FAILOVER. That cannot be aborted. SAFE refuses a stop
/// that would leave a shard without a primary, unless FORCE is given.
final class Shutdown {

  private enum Saving {
    NOSAVE,
    SAVE
  }

  private static final Choice<Saving> SAVING = oneOf("save-selector", Saving.class);
  private static final Token NOW = token("NOW");
  private static final Token FORCE = token("FORCE");
  private static final Token SAFE = token("SAFE");
  private static final Token FAILOVER = token("FAILOVER");
  private static final Token ABORT = token("ABORT");

  static final CommandSpec SPEC =
      CommandSpec.named("SHUTDOWN")
          .since("1.0.0")
          .group(CommandGroup.SERVER)
          .summary("Brings everything to disk and ends the server.")
          .complexity("O(N) where N is the number of keys changed since the last checkpoint")
          .flags(
              CommandFlag.ADMIN,
              CommandFlag.NOSCRIPT,
              CommandFlag.LOADING,
              CommandFlag.STALE,
              CommandFlag.NO_MULTI,
              CommandFlag.ALLOW_BUSY)
          .history("7.0.0", "The options `NOW`, `FORCE` and `ABORT`.")
          .history("9.0.0", "The options `SAFE` and `FAILOVER`.")
          .arguments(SAVING, NOW, FORCE, SAFE, FAILOVER, ABORT)
          .handler(Shutdown::execute);

  private Shutdown() {}

  /// Does not reply: the connection is closed.
  private static Reply execute(Call call, ServerAccess server) {
    if (call.has(ABORT)) {
      if (call.has(SAVING) || Stream.of(NOW, FORCE, SAFE, FAILOVER).anyMatch(call::has)) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
      throw new CommandError(
          server.stops().isStopping() ? ErrorText.SHUTDOWN_GOES_ON : ErrorText.NO_SHUTDOWN);
    }
    if (call.get(SAVING) == Saving.SAVE && !call.has(FORCE)) {
      Save.requirePersistence(server, "SHUTDOWN SAVE");
    }
    boolean hasTime = server.config().get(ProcessOptions.SHUTDOWN_TIMEOUT) > 0;
    if (call.has(FAILOVER)) {
      requireFailover(server, hasTime);
    }
    boolean isNow = call.has(NOW) && !call.has(FAILOVER);
    if (call.has(SAFE) && !call.has(FORCE)) {
      String risk = server.stops().risk(hasTime && !isNow);
      if (!risk.isEmpty()) {
        throw new CommandError(ErrorText.SHUTDOWN_UNSAFE, risk);
      }
    }
    server.stops().stop(call.get(SAVING) != Saving.NOSAVE, isNow);
    return Reply.NONE;
  }

  private static void requireFailover(ServerAccess server, boolean hasTime) {
    if (server.cluster() == null && server.group().facts() == null) {
      throw new CommandError(ErrorText.SHUTDOWN_FAILOVER_ALONE);
    }
    if (!hasTime) {
      throw new CommandError(ErrorText.SHUTDOWN_FAILOVER_NO_TIME);
    }
  }
}
