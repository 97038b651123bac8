package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.server.acl.DenialLog;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;

/// ACL, the container, and ACL LOG.
final class Acl {
  private static final int ENTRIES_SHOWN = 10;
  private static final double MS_PER_SECOND = 1_000;

  private static final BytesArg OPERATION = bytes("operation").shownAs("count|RESET").optional();

  private static final CommandSpec LOG =
      administrative("LOG", "6.0.0")
          .summary("Lists the last denials of access, or forgets them.")
          .complexity("O(N) where N is the number of entries shown")
          .history("7.2.0", "Number and times of the entries.")
          .arguments(OPERATION)
          .surplusError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY)
          .handler(Acl::log);

  static final CommandSpec SPEC =
      CommandSpec.named("ACL")
          .since("6.0.0")
          .group(CommandGroup.SERVER)
          .summary("Commands about access.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              AclUser.CAT,
              AclChange.DELUSER,
              AclUser.DRYRUN,
              AclUser.GENPASS,
              AclUser.GETUSER,
              Help.of("ACL", "6.0.0", CommandGroup.SERVER),
              AclUser.LIST,
              AclChange.LOAD,
              LOG,
              AclChange.SAVE,
              AclChange.SETUSER,
              AclUser.USERS,
              AclUser.WHOAMI)
          .container();

  private Acl() {}

  /// Begins the declaration of a subcommand of ACL that anybody may use.
  static CommandSpec.Builder subcommand(String name, String since) {
    return CommandSpec.named("ACL|" + name)
        .since(since)
        .group(CommandGroup.SERVER)
        .flags(CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE);
  }

  /// Begins the declaration of any other subcommand of ACL.
  static CommandSpec.Builder administrative(String name, String since) {
    return subcommand(name, since).flags(CommandFlag.ADMIN);
  }

  private static Reply log(Call call, ServerAccess server) {
    DenialLog log = server.access().denials();
    CallWords words = call.words();
    if (words.take("RESET")) {
      log.clear();
      return Reply.OK;
    }
    if (words.left() > 0 && !words.isInt64()) {
      throw new CommandError(ErrorText.NOT_AN_INTEGER);
    }
    long count = words.left() == 0 ? ENTRIES_SHOWN : Math.max(0, words.takeInt64());
    long nowMs = server.clock().wallMs();
    return Reply.array(log.newest(count).stream().map(entry -> entry(entry, nowMs)).toList());
  }

  private static Reply entry(DenialLog.Entry entry, long nowMs) {
    DenialLog.Event event = entry.event();
    return Reply.map(
        Reply.bulk("count"), Reply.integer(entry.count()),
        Reply.bulk("reason"), Reply.bulk(event.reason().wireName()),
        Reply.bulk("context"), Reply.bulk(event.context().wireName()),
        Reply.bulk("object"), Reply.bulk(event.object()),
        Reply.bulk("username"), Reply.bulk(event.username()),
        Reply.bulk("age-seconds"), Reply.number((nowMs - entry.updatedAtMs()) / MS_PER_SECOND),
        Reply.bulk("client-info"), Reply.bulk(entry.client()),
        Reply.bulk("entry-id"), Reply.integer(entry.id()),
        Reply.bulk("timestamp-created"), Reply.integer(entry.createdAtMs()),
        Reply.bulk("timestamp-last-updated"), Reply.integer(entry.updatedAtMs()));
  }
}
