package io.trivet.server.command.connection;

import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.timeoutMs;

import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.TimeoutArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.SessionAccess;

/// CLIENT PAUSE and UNPAUSE: commands of all clients wait for some time.
final class ClientPauses {
  private static final TimeoutArg TIMEOUT = timeoutMs("timeout");
  private static final Choice<Mode> MODE = oneOf("mode", Mode.class);

  private enum Mode {
    WRITE,
    ALL
  }

  static final CommandSpec PAUSE =
      Client.subcommand("PAUSE", "3.0.0")
          .summary("Holds back the commands of all clients.")
          .complexity("O(1)")
          .flags(CommandFlag.ADMIN)
          .routing(Routing.of(RequestPolicy.ALL_NODES))
          .history("6.2.0", "The mode, `WRITE` or `ALL`.")
          .arguments(TIMEOUT, MODE)
          .surplusError(ErrorText.CLIENT_PAUSE_MODE)
          .handler(ClientPauses::pause);

  static final CommandSpec UNPAUSE =
      Client.subcommand("UNPAUSE", "6.2.0")
          .summary("Lets the commands of all clients go on.")
          .complexity("O(N) where N is the number of clients held back")
          .flags(CommandFlag.ADMIN)
          .routing(Routing.of(RequestPolicy.ALL_NODES))
          .handler(ClientPauses::unpause);

  private ClientPauses() {}

  private static Reply pause(Call call, SessionAccess session) {
    long timeoutMs = call.get(TIMEOUT);
    if (timeoutMs > Long.MAX_VALUE - session.server().clock().wallMs()) {
      throw new CommandError(ErrorText.TIMEOUT_OUT_OF_RANGE);
    }
    boolean isForWrites = call.get(MODE) == Mode.WRITE;
    PauseControl.Scope scope = isForWrites ? PauseControl.Scope.WRITE : PauseControl.Scope.ALL;
    session.forEachMember(member -> member.pauses().pause(scope, timeoutMs));
    return Reply.OK;
  }

  private static Reply unpause(Call call, SessionAccess session) {
    session.forEachMember(member -> member.pauses().unpause());
    return Reply.OK;
  }
}
