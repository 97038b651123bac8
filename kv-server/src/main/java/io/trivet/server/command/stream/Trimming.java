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
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.AckedTrim;
import io.trivet.storage.value.BlockNeeds;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
  private @Nullable References references;

  /// Takes one of the options, if one is next.
  boolean take(CallWords words) {
    if (words.left() < 2) {
      return takeReferences(words);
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
      return takeReferences(words);
    }
    return true;
  }

  private boolean takeReferences(CallWords words) {
    if (references != null) {
      return false;
    }
    references = References.take(words);
    return references != null;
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

  /// Has the blocks in memory that the trim needs once so many entries have been appended. It
  /// precedes the command's first change.
  void prepare(StreamEditor stream, int appended, KeyspaceTxn txn) {
    if (!hasStrategy || removesWholeBlocks()) {
      return;
    }
    long length = maxLength - appended;
    StreamValue value = stream.value();
    if (references == References.ACKED) {
      stream.view().require(needs -> new AckedTrim(value, length, minId, limit(txn)).name(needs));
      txn.expect(AckedTrim.MAX_BYTES);
      return;
    }
    stream.view().require(needs -> needs.trim(length, minId));
    if (references == References.DELREF) {
      stream.view().require(needs -> nameMaybeDeleted(value, length, limit(txn), needs));
      txn.expect(References.frameBytes(value, Long.MAX_VALUE));
    }
  }

  /// With DELREF and ACKED, `~` only limits the work, as in Redis.
  private boolean removesWholeBlocks() {
    return isByBlocks && (references == null || references == References.KEEPREF);
  }

  /// DELREF leaves the references to entries that were deleted earlier. Up to the greatest deleted
  /// id, only its block tells whether a pending entry is one of those.
  private void nameMaybeDeleted(StreamValue stream, long length, long most, BlockNeeds needs) {
    StreamId last = stream.entries().lastToTrim(length, minId, false, most);
    if (last != null) {
      StreamId deleted = stream.head().maxDeletedId();
      for (ConsumerGroup group : stream.groups().values()) {
        needs.entries(
            pendingUpTo(last.isAfter(deleted) ? deleted : last, group, stream), Long.MAX_VALUE);
      }
    }
  }

  private static Set<StreamId> pendingUpTo(StreamId last, ConsumerGroup group, StreamValue stream) {
    StreamId first = stream.entries().firstId();
    return first.isAfter(last) ? Set.of() : group.owners().subMap(first, true, last, true).keySet();
  }

  /// Trims the stream at a key, after [#prepare]; returns how many entries went.
  int apply(StreamEditor stream, Bytes key, KeyspaceTxn txn) {
    if (!hasStrategy) {
      return 0;
    }
    StreamEntries entries = stream.value().entries();
    int before = entries.length();
    if (references == References.ACKED) {
      new AckedTrim(stream.value(), maxLength, minId, limit(txn)).changes().forEach(stream::apply);
    } else {
      StreamId last = entries.lastToTrim(maxLength, minId, removesWholeBlocks(), limit(txn));
      if (last != null) {
        trim(stream, last);
      }
    }
    if (entries.length() < before) {
      txn.raise(KeyEvent.XTRIM, key);
    }
    return before - entries.length();
  }

  private void trim(StreamEditor stream, StreamId last) {
    StreamValue value = stream.value();
    if (references == References.DELREF) {
      for (ConsumerGroup group : value.groups().values()) {
        List<StreamId> ids =
            pendingUpTo(last, group, value).stream().filter(value.entries()::mayContain).toList();
        if (!ids.isEmpty()) {
          stream.apply(new StreamChange.RemovePending(group.name(), ids));
        }
      }
    }
    stream.apply(new StreamChange.Trim(last));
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
