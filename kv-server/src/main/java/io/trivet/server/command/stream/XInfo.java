package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;

/// XINFO: tells of a stream, its groups and their consumers.
final class XInfo {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final BytesArg GROUP = bytes("group");
  private static final long DEFAULT_COUNT = 10;

  private static final CommandSpec OF_CONSUMERS =
      named("CONSUMERS", "Tells of the consumers of a group.", "O(N), N being their number")
          .hints("nondeterministic_output")
          .arguments(KEY, GROUP)
          .history("7.2.0", "Tells how long each has been inactive.")
          .handler(XInfo::consumers);

  private static final CommandSpec OF_GROUPS =
      named("GROUPS", "Tells of the groups of a stream.", "O(N), N being their number")
          .arguments(KEY)
          .history("7.0.0", "Tells the entries read and the lag.")
          .handler(XInfo::groups);

  private static final CommandSpec OF_STREAM =
      named(
              "STREAM",
              "Tells of a stream; with FULL of all its parts.",
              "O(log N + M), M being what is shown")
          .arguments(
              KEY,
              block("full-block", token("FULL"), int64("count").after("COUNT").optional())
                  .optional())
          .freeWords()
          .history("6.0.0", "Takes FULL.")
          .history("7.0.0", "Tells what was added, deleted and read, and the lag.")
          .history("7.2.0", "Tells when each consumer was active.")
          .history("8.6.0", "Reports the settings and counters of idempotent producers.")
          .history("8.8.0", "Reports the number of released entries of each group.")
          .handler(XInfo::stream);

  static final CommandSpec SPEC =
      CommandSpec.named("XINFO")
          .since("5.0.0")
          .group(STREAM)
          .summary("Tells of a stream, its groups and their consumers.")
          .complexity("That of the subcommand")
          .subcommands(OF_CONSUMERS, OF_GROUPS, Help.of("XINFO", "5.0.0", STREAM), OF_STREAM)
          .container();

  private XInfo() {}

  private static CommandSpec.Builder named(String name, String summary, String complexity) {
    return CommandSpec.named("XINFO|" + name)
        .since("5.0.0")
        .group(STREAM)
        .summary(summary)
        .complexity(complexity)
        .flags(READONLY);
  }

  private static Reply consumers(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    ConsumerGroup group = XGroup.group(existing(txn, key).value(), key, call.get(GROUP));
    return StreamReport.consumers(group, txn.nowMs());
  }

  private static Reply groups(Call call, KeyspaceTxn txn) {
    return new StreamReport(existing(txn, call.get(KEY)), txn).groups();
  }

  private static Reply stream(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    StreamReport report = new StreamReport(existing(txn, words.take()), txn);
    if (words.left() == 0) {
      return report.brief();
    }
    boolean hasCount = words.left() == 3;
    if ((words.left() != 1 && !hasCount)
        || !words.take("FULL")
        || (hasCount && !words.take("COUNT"))) {
      throw new CommandError(
          ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY, call.request().word(1), "XINFO");
    }
    long count = hasCount ? words.takeInt64(ErrorText.NOT_AN_INTEGER) : DEFAULT_COUNT;
    if (count == 0) {
      return report.full(Long.MAX_VALUE);
    }
    return report.full(count < 0 ? DEFAULT_COUNT : count);
  }

  private static StreamView existing(KeyspaceTxn txn, Bytes key) {
    StreamView stream = StreamView.of(txn, key);
    if (stream == null) {
      throw new CommandError(ErrorText.NO_SUCH_KEY);
    }
    return stream;
  }
}
