package io.trivet.server.command.scripting;

import static io.trivet.server.command.CommandFlag.ALLOW_BUSY;
import static io.trivet.server.command.CommandFlag.NOSCRIPT;
import static io.trivet.server.command.CommandGroup.SCRIPTING;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.RunningScript;
import io.trivet.server.view.ServerAccess;

/// SCRIPT KILL and FUNCTION KILL: each ends a long run of its own kind that has not written.
final class Kill {
  static final CommandSpec SCRIPT = declare("SCRIPT|KILL", "2.6.0", false);
  static final CommandSpec FUNCTION = declare("FUNCTION|KILL", "7.0.0", true);

  private Kill() {}

  private static CommandSpec declare(String name, String since, boolean isFunction) {
    return CommandSpec.named(name)
        .since(since)
        .group(SCRIPTING)
        .summary(
            "Ends the running %s, unless it has written."
                .formatted(isFunction ? "function" : "script"))
        .complexity("O(1)")
        .flags(NOSCRIPT, ALLOW_BUSY)
        .hints("request_policy:all_shards", "response_policy:one_succeeded")
        .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.ANY))
        .handler((Call _, ServerAccess server) -> kill(server, isFunction));
  }

  private static Reply kill(ServerAccess server, boolean isFunction) {
    RunningScript running = server.scripts().running();
    if (running == null) {
      throw new CommandError(ErrorText.NOT_BUSY);
    }
    if (running.isFunction() != isFunction && !running.hasWritten()) {
      throw running.busy();
    }
    if (!running.kill()) {
      throw new CommandError(ErrorText.UNKILLABLE);
    }
    return Reply.OK;
  }
}
