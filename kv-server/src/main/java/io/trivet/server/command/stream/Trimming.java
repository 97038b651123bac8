package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.oneOf;

import io.trivet.server.command.Block;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.ChoiceWord;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.keyspace.KeyEvent;
import io.trivet.storage.keyspace.KeyspaceTxn;
import io.trivet.storage.keyspace.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamId;

/// The options by which XADD and XTRIM shorten a stream. They come in any order, and each is
/// checked as it comes.
final class Trimming {

  /// What is kept.
  enum Strategy {
    MAXLEN,
    MINID
  }

  /// Whether more may be kept, so that only whole blocks go.
  enum Exactness implements ChoiceWord {
    EXACTLY("="),
    ABOUT("~");

    private final String word;

    Exactness(String word) {
      this.word = word;
    }

    @Override
    public String word() {
      return word;
    }
  }

  /// How they are described.
  static final Block SYNTAX =
      block(
          "trim",
          oneOf("strategy", Strategy.class).required(),
          oneOf("operator", Exactness.class),
          bytes("threshold"),
          int64("count").after("LIMIT").optional());

  private static final long NO_LIMIT_GIVEN = -1;

  /// Without a limit `~` removes about so many blocks at most, and never more entries than this.
  private static final long DEFAULT_BLOCKS = 100;

  private static final long MAX_DEFAULT_LIMIT = 1_000_000;

  private boolean hasStrategy;
  private boolean isByBlocks;
  private long maxLength = Long.MAX_VALUE;
  private StreamId minId = StreamId.MIN;
  private long limit = NO_LIMIT_GIVEN;

  /// Takes one of the options, if one is next.
  boolean take(CallWords words) {
    if (words.left() < 2) {
      return false;
    }
    if (words.take("MAXLEN")) {
      takeExactness(words);
      maxLength = notNegative(words, "MAXLEN");
    } else if (words.take("MINID")) {
      takeExactness(words);
      minId = IdText.id(words.take());
    } else if (words.take("LIMIT")) {
      limit = notNegative(words, "LIMIT");
    } else {
      return false;
    }
    return true;
  }

  private void takeExactness(CallWords words) {
    if (hasStrategy) {
      throw new CommandError(ErrorText.STREAM_MAXLEN_AND_MINID);
    }
    hasStrategy = true;
    isByBlocks = words.left() > 1 && words.take("~");
    if (!isByBlocks && words.left() > 1) {
      words.take("=");
    }
  }

  private static long notNegative(CallWords words, String option) {
    long number = words.takeInt64(ErrorText.NOT_AN_INTEGER);
    if (number < 0) {
      throw new CommandError(ErrorText.STREAM_NEGATIVE, option);
    }
    return number;
  }

  /// Checks the options together, when all are taken.
  void check(boolean needsStrategy) {
    if (limit > 0 && !hasStrategy) {
      throw new CommandError(ErrorText.STREAM_LIMIT_ALONE);
    }
    if (needsStrategy && !hasStrategy) {
      throw new CommandError(ErrorText.STREAM_NO_STRATEGY);
    }
    if (limit != NO_LIMIT_GIVEN && !isByBlocks) {
      throw new CommandError(ErrorText.STREAM_LIMIT_EXACT);
    }
  }

  /// Has the block in memory that will be cut, once so many entries have been appended.
  void requireBlock(StreamEditor stream, int appended) {
    if (hasStrategy && !isByBlocks) {
      stream.view().require(needs -> needs.trim(maxLength - appended, minId));
    }
  }

  /// Trims the stream at a key, after [#requireBlock]; returns how many entries went.
  int apply(StreamEditor stream, Bytes key, KeyspaceTxn txn) {
    StreamEntries entries = stream.value().entries();
    StreamId last =
        hasStrategy ? entries.lastToTrim(maxLength, minId, isByBlocks, limit(txn)) : null;
    if (last == null) {
      return 0;
    }
    int before = entries.length();
    stream.apply(new StreamChange.Trim(last));
    txn.raise(KeyEvent.XTRIM, key);
    return before - entries.length();
  }

  private long limit(KeyspaceTxn txn) {
    if (!isByBlocks || limit == 0) {
      return Long.MAX_VALUE;
    }
    if (limit != NO_LIMIT_GIVEN) {
      return limit;
    }
    int blockEntries = txn.keyspace().limits().streamNodeMaxEntries();
    long assumed =
        blockEntries == 0 ? EncodingLimits.defaults().streamNodeMaxEntries() : blockEntries;
    return Math.min(DEFAULT_BLOCKS * assumed, MAX_DEFAULT_LIMIT);
  }
}
