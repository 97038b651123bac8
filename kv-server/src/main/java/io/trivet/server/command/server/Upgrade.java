package io.trivet.server.command.server;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.UpgradeGate;
import java.util.List;

/// UPGRADE, which Redis does not have: shows and ends the period in which an upgrade can be rolled
/// back.
final class Upgrade {
  private static final CommandSpec FINALIZE =
      subcommand("FINALIZE", "Starts to activate this version's formats, which ends rollbacks.")
          .handler(Upgrade::finalizeUpgrade);

  private static final CommandSpec STATUS =
      subcommand("STATUS", "Shows whether the upgrade is final, or the seconds until it will be.")
          .hints("nondeterministic_output")
          .handler(Upgrade::status);

  static final CommandSpec SPEC =
      CommandSpec.named("UPGRADE")
          .since("7.2.0")
          .group(CommandGroup.SERVER)
          .summary("Commands about an upgrade of the server.")
          .complexity("Depends on the subcommand.")
          .subcommands(FINALIZE, Help.of("UPGRADE", "7.2.0", CommandGroup.SERVER), STATUS)
          .container();

  private Upgrade() {}

  private static CommandSpec.Builder subcommand(String name, String summary) {
    return CommandSpec.named("UPGRADE|" + name)
        .since("7.2.0")
        .group(CommandGroup.SERVER)
        .summary(summary)
        .complexity("O(1)")
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE);
  }

  private static Reply finalizeUpgrade(Call call, SessionAccess session) {
    return session.server().upgrade().requestFinalization()
        ? Reply.OK
        : Reply.error(ErrorText.CANNOT_FINALIZE);
  }

  private static Reply status(Call call, SessionAccess session) {
    UpgradeGate gate = session.server().upgrade();
    return Reply.map(
        List.of(
            Reply.bulk("state"),
            Reply.bulk(gate.isFinal() ? "final" : "pending"),
            Reply.bulk("seconds-left"),
            Reply.integer(gate.secondsLeft())));
  }
}
