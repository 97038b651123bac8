package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.crossshard.host.LinkService;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// MIRROR, which Redis does not have: the requests of `kv mirror` to a primary. [LinkRequest]
/// defines them.
final class Mirror {
  private static final BytesArg REQUEST = bytes("request");

  static final CommandSpec SPEC =
      CommandSpec.named("MIRROR")
          .since("7.2.0")
          .group(CommandGroup.SERVER)
          .summary("The requests by which kv mirror runs a link.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              subcommand("ACK", "Tells a source what its target has stored."),
              subcommand("APPLY", "Applies a stored batch."),
              subcommand("EXPORT", "Returns elements of a mirrored collection."),
              Help.of("MIRROR", "7.2.0", CommandGroup.SERVER),
              subcommand("KEYS", "Lists keys, including expired ones."),
              subcommand("READ", "Returns the next durable bytes of the WAL."),
              subcommand("REPORT", "Returns the shard's links."),
              subcommand("STAGE", "Stores a batch, and applies the previous one."),
              subcommand("UPDATE", "Creates, changes or removes a link."))
          .container();

  private Mirror() {}

  private static CommandSpec subcommand(String name, String summary) {
    return CommandSpec.named("MIRROR|" + name)
        .since("7.2.0")
        .group(CommandGroup.SERVER)
        .summary(summary)
        .complexity("O(N) where N is the size of what it covers")
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.STALE, CommandFlag.NO_MULTI)
        .arguments(REQUEST)
        .deferredHandler(
            (call, session, answer) -> execute(name, call, session, answer),
            (_, _) -> Reply.error(ErrorText.NOT_IN_MULTI));
  }

  private static @Nullable Reply execute(
      String name, Call call, SessionAccess session, Answer answer) {
    ServerAccess server = session.server();
    Save.requirePersistence(server, "a link");
    ClusterAccess cluster = server.cluster();
    LinkService links =
        server.runningShards().links(cluster == null ? ClusterAccess.NO_SHARD : cluster.shard());
    if (links == null) {
      throw new CommandError(ErrorText.LINK_NOT_PRIMARY);
    }
    try {
      links.execute(session.id(), LinkRequest.decode(name, call.get(REQUEST)), answer::give);
      return null;
    } catch (IOException _) {
      throw new CommandError(ErrorText.LINK_MALFORMED);
    }
  }
}
