package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.int64;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.SlowCommands;
import io.trivet.server.view.SlowCommands.SlowCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// SLOWLOG: the commands that took long.
final class SlowLogGet {
  private static final long DEFAULT_COUNT = 10;
  private static final long ALL = -1;

  private static final Int64Arg COUNT =
      int64("count")
          .orError(ErrorText.SLOWLOG_COUNT)
          .atLeast(ALL, ErrorText.SLOWLOG_COUNT)
          .optional();

  private static final CommandSpec GET =
      subcommand("GET")
          .summary("Shows the newest slow commands.")
          .complexity("O(N) where N is the number of commands shown")
          .history("4.0.0", "Address and name of the client.")
          .hints("request_policy:all_nodes", "nondeterministic_output")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .arguments(COUNT)
          .surplusError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY)
          .handler(SlowLogGet::newest);

  private static final CommandSpec LEN =
      subcommand("LEN")
          .summary("Counts the slow commands kept.")
          .complexity("O(1)")
          .hints("request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .handler(SlowLogGet::count);

  private static final CommandSpec RESET =
      subcommand("RESET")
          .summary("Forgets the slow commands.")
          .complexity("O(N) where N is the number of commands kept")
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .routing(Routing.of(RequestPolicy.ALL_NODES, ResponsePolicy.COMMAND_LOG))
          .handler(SlowLogGet::reset);

  static final CommandSpec SPEC =
      CommandSpec.named("SLOWLOG")
          .since("2.2.12")
          .group(CommandGroup.SERVER)
          .summary("Commands about commands that took long.")
          .complexity("Depends on the subcommand.")
          .subcommands(GET, Help.of("SLOWLOG", "6.2.0", CommandGroup.SERVER), LEN, RESET)
          .container();

  private SlowLogGet() {}

  private static CommandSpec.Builder subcommand(String name) {
    return CommandSpec.named("SLOWLOG|" + name)
        .since("2.2.12")
        .group(CommandGroup.SERVER)
        .flags(CommandFlag.ADMIN, CommandFlag.LOADING, CommandFlag.STALE)
        .flags(CommandFlag.ANY_SESSION);
  }

  private static Reply newest(Call call, SessionAccess session) {
    return entries(session, ServerAccess::slowCommands, call.get(COUNT, DEFAULT_COUNT));
  }

  /// The newest entries of a log; all for -1. Each member numbers its own entries, so those of
  /// several have their time as their id.
  static Reply entries(
      SessionAccess session, Function<ServerAccess, SlowCommands> log, long wanted) {
    long count = wanted == ALL ? Long.MAX_VALUE : wanted;
    ToLongFunction<SlowCommand> id =
        session.spansNode() ? SlowCommand::finishedAtUs : SlowCommand::id;
    List<SlowCommand> all = new ArrayList<>();
    session.forEachMember(member -> all.addAll(log.apply(member).newest(count)));
    return Reply.array(
        all.stream()
            .sorted(Comparator.comparingLong(id).reversed())
            .limit(count)
            .map(command -> entry(id.applyAsLong(command), command))
            .toList());
  }

  private static Reply entry(long id, SlowCommand command) {
    return Reply.array(
        Reply.integer(id),
        Reply.integer(TimeUnit.MICROSECONDS.toSeconds(command.finishedAtUs())),
        Reply.integer(command.amount()),
        Reply.bulks(command.words()),
        Reply.bulk(command.address()),
        Reply.bulk(command.clientName()));
  }

  private static Reply count(Call call, SessionAccess session) {
    return length(session, ServerAccess::slowCommands);
  }

  /// The number of entries of a log.
  static Reply length(SessionAccess session, Function<ServerAccess, SlowCommands> log) {
    AtomicLong sum = new AtomicLong();
    session.forEachMember(member -> sum.addAndGet(log.apply(member).count()));
    return Reply.integer(sum.get());
  }

  private static Reply reset(Call call, SessionAccess session) {
    session.forEachMember(member -> member.slowCommands().reset());
    return Reply.OK;
  }
}
