package io.trivet.server.command.pubsub;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;

/// PUBSUB EVENT, by which a node of a cluster tells the others of a committed keyspace event. It
/// differs from PUBLISH in who hears it: only the clients of the node's own port.
final class RelayedEvent {
  private static final BytesArg CHANNEL = bytes("channel");
  private static final BytesArg MESSAGE = bytes("message");

  static final CommandSpec SPEC =
      CommandSpec.named("PUBSUB|EVENT")
          .since("1.0.0")
          .group(CommandGroup.PUBSUB)
          .summary("Passes a keyspace event on; only between the nodes of a cluster.")
          .complexity("That of PUBLISH.")
          .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE)
          .arguments(CHANNEL, MESSAGE)
          .handler(RelayedEvent::pass);

  private RelayedEvent() {}

  private static Reply pass(Call call, SessionAccess session) {
    if (!session.isOtherNode()) {
      throw new CommandError(ErrorText.ONLY_BETWEEN_NODES);
    }
    session.server().channels().passEventOn(call.get(CHANNEL), call.get(MESSAGE));
    return Reply.OK;
  }
}
