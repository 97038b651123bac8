package io.trivet.server.command.connection;

import io.trivet.server.command.Call;
import io.trivet.server.command.ClientLine;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;

/// CLIENT LIST: a line for each client, or for those that a filter lets through.
final class ClientList {
  /// A line is on the heap by itself, joined with the others, and as bytes. An id may be repeated.
  private static final long LINE_COPIES = 4;

  static final CommandSpec SPEC =
      Client.subcommand("LIST", "2.4.0")
          .summary("Lists the clients that are connected.")
          .complexity("O(N) where N is the number of clients")
          .flags(CommandFlag.ADMIN, CommandFlag.ANY_SESSION)
          .history("2.8.12", "Lines begin with `id`.")
          .history("5.0.0", "The filter `TYPE`.")
          .history("6.0.0", "The field `user`.")
          .history("6.2.0", "The fields `argv-mem`, `tot-mem`, `laddr`, `redir`, the filter `ID`.")
          .history("7.0.0", "The fields `resp`, `multi-mem`, `rbs` and `rbp`.")
          .history("7.0.3", "The field `ssub`.")
          .history("7.4.0", "The field `watch`.")
          .history("9.0.0", "All filters of CLIENT KILL.")
          .hints("nondeterministic_output")
          .arguments(ClientFilter.syntax().optional())
          .freeWords()
          .flags(CommandFlag.REPEATABLE)
          .handler(ClientList::execute);

  private ClientList() {}

  private static Reply execute(Call call, SessionAccess session) {
    StringBuilder lines = new StringBuilder();
    ReplySize size = new ReplySize();
    ClientFilter.ofList(call.words(), session)
        .clients()
        .map(ClientLine::of)
        .forEachOrdered(line -> {
          size.add(LINE_COPIES * line.length());
          lines.append(line);
        });
    return new Reply.Verbatim("txt", Bytes.utf8(lines.toString()));
  }
}
