package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;

/// XCFGSET: sets how long and how many idempotent IDs a stream remembers.
final class XCfgSet {
  private static final String DURATION = "IDMP-DURATION";
  private static final String MAXSIZE = "IDMP-MAXSIZE";
  private static final int NOT_GIVEN = 0;

  static final CommandSpec SPEC =
      CommandSpec.named("XCFGSET")
          .since("8.6.0")
          .group(STREAM)
          .summary("Sets how long and how many idempotent IDs a stream remembers.")
          .complexity("O(N log N), N being the number of idempotent IDs that it forgets")
          .flags(WRITE, FAST)
          .arguments(
              key("key", RW, UPDATE),
              int64("idmp-duration").after(DURATION).optional(),
              int64("idmp-maxsize").after(MAXSIZE).optional())
          .freeWords()
          .handler(XCfgSet::set);

  private XCfgSet() {}

  /// A change of either setting forgets all idempotent IDs, as in Redis.
  private static Reply set(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    StreamEditor stream = txn.edit(CollectionType.STREAM, words.take());
    if (!stream.exists()) {
      throw new CommandError(ErrorText.NO_SUCH_KEY);
    }
    Idempotency before = Deduplication.settings(stream.value(), txn);
    Idempotency after = changed(before, words);
    ExtendedState.requirePeerVersion(txn, "XCFGSET");
    if (!after.equals(before)) {
      stream.apply(new StreamChange.TrimProduced(StreamId.MAX));
    }
    if (!after.equals(stream.value().producers().idempotency())) {
      stream.apply(new StreamChange.PutIdempotency(after));
    }
    return Reply.OK;
  }

  private static Idempotency changed(Idempotency before, CallWords words) {
    if (words.left() == 0) {
      throw new CommandError(ErrorText.XCFGSET_NO_OPTION);
    }
    int seconds = NOT_GIVEN;
    int size = NOT_GIVEN;
    while (words.left() > 0) {
      if (words.left() > 1 && words.take(DURATION)) {
        seconds = take(words, DURATION, seconds, Idempotency.MAX_DURATION_SECONDS, "seconds");
      } else if (words.left() > 1 && words.take(MAXSIZE)) {
        size = take(words, MAXSIZE, size, Idempotency.MAX_SIZE, "entries");
      } else {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
    }
    return new Idempotency(
        seconds == NOT_GIVEN ? before.durationSeconds() : seconds,
        size == NOT_GIVEN ? before.maxSize() : size,
        before.added(),
        before.duplicates());
  }

  private static int take(CallWords words, String option, int earlier, int max, String unit) {
    if (earlier != NOT_GIVEN) {
      throw new CommandError(ErrorText.XCFGSET_TWICE, option);
    }
    long value = words.takeInt64(ErrorText.NOT_AN_INTEGER);
    if (value < 1 || value > max) {
      throw new CommandError(ErrorText.XCFGSET_RANGE, option, max, unit);
    }
    return (int) value;
  }
}
