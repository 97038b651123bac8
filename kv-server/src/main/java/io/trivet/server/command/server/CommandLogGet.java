package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.parsed;

import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.SlowCommands;
import io.trivet.storage.value.Bytes;
import java.util.Locale;

/// COMMANDLOG: the slow log, and the commands with large requests or replies.
final class CommandLogGet {
  private enum Type {
    SLOW,
    LARGE_REQUEST,
    LARGE_REPLY
  }

  private static final Int64Arg COUNT =
      int64("count").orError(ErrorText.SLOWLOG_COUNT).atLeast(-1, ErrorText.SLOWLOG_COUNT);
  private static final ParsedArg<Type> TYPE =
      parsed("type", ArgumentType.STRING, CommandLogGet::type)
          .shownAs("SLOW|LARGE-REQUEST|LARGE-REPLY");

  private static final CommandSpec GET =
      subcommand("GET")
          .summary("Returns the newest slow commands, large requests or large replies.")
          .complexity("O(N) where N is the number of entries returned")
          .hints("request_policy:all_nodes", "nondeterministic_output")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .arguments(COUNT, TYPE)
          .handler(CommandLogGet::newest);

  private static final CommandSpec LEN =
      subcommand("LEN")
          .summary("Returns the number of entries in a command log.")
          .complexity("O(1)")
          .hints("request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .arguments(TYPE)
          .handler(CommandLogGet::count);

  private static final CommandSpec RESET =
      subcommand("RESET")
          .summary("Clears a command log.")
          .complexity("O(N) where N is the number of entries")
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .arguments(TYPE)
          .handler(CommandLogGet::reset);

  static final CommandSpec SPEC =
      CommandSpec.named("COMMANDLOG")
          .since("8.1.0")
          .group(CommandGroup.SERVER)
          .summary("Commands about slow commands, large requests and large replies.")
          .complexity("Depends on the subcommand.")
          .subcommands(GET, Help.of("COMMANDLOG", "8.1.0", CommandGroup.SERVER), LEN, RESET)
          .container();

  private CommandLogGet() {}

  private static CommandSpec.Builder subcommand(String name) {
    return CommandSpec.named("COMMANDLOG|" + name)
        .since("8.1.0")
        .group(CommandGroup.SERVER)
        .flags(CommandFlag.ADMIN, CommandFlag.LOADING, CommandFlag.STALE)
        .flags(CommandFlag.ANY_SESSION);
  }

  private static Type type(Bytes word) {
    return switch (word.toString().toLowerCase(Locale.ROOT)) {
      case "slow" -> Type.SLOW;
      case "large-request" -> Type.LARGE_REQUEST;
      case "large-reply" -> Type.LARGE_REPLY;
      default -> throw new CommandError(ErrorText.COMMANDLOG_TYPE);
    };
  }

  private static SlowCommands log(Call call, ServerAccess server) {
    return switch (call.get(TYPE)) {
      case SLOW -> server.slowCommands();
      case LARGE_REQUEST -> server.statistics().usage().largeRequests();
      case LARGE_REPLY -> server.statistics().usage().largeReplies();
    };
  }

  private static Reply newest(Call call, SessionAccess session) {
    return SlowLogGet.entries(session, member -> log(call, member), call.get(COUNT));
  }

  private static Reply count(Call call, SessionAccess session) {
    return SlowLogGet.length(session, member -> log(call, member));
  }

  private static Reply reset(Call call, SessionAccess session) {
    session.forEachMember(member -> log(call, member).reset());
    return Reply.OK;
  }
}
