package io.trivet.server.command.stream;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ids as clients write them: `ms-sequence`, or `ms` alone.
final class IdText {
  private static final int MAX_BYTES = 127;

  /// The sequence of a range's end that names none.
  private static final long LAST_SEQUENCE = -1;

  private IdText() {}

  /// An id; without a sequence it has 0.
  ///
  /// @throws CommandError if the word is none
  static StreamId id(Bytes word) {
    return id(word, 0);
  }

  /// [#id(Bytes)] of each word.
  static List<StreamId> ids(List<Bytes> words) {
    List<StreamId> ids = new ArrayList<>(words.size());
    words.forEach(word -> ids.add(id(word)));
    return ids;
  }

  /// [#id(Bytes)], or null if the word is none.
  static @Nullable StreamId find(Bytes word) {
    return find(word, 0);
  }

  /// An id, or `-` and `+` for the least and the greatest.
  static StreamId idOrEnd(Bytes word) {
    return idOrEnd(word, 0);
  }

  /// The first id of a range; after `(` the one named is left out.
  static StreamId first(Bytes word) {
    return isExclusive(word)
        ? require(id(word.slice(1, word.length()), 0).next(), ErrorText.STREAM_START_ID)
        : idOrEnd(word, 0);
  }

  /// The last id of a range; after `(` the one named is left out.
  static StreamId last(Bytes word) {
    return isExclusive(word)
        ? require(
            id(word.slice(1, word.length()), LAST_SEQUENCE).previous(), ErrorText.STREAM_END_ID)
        : idOrEnd(word, LAST_SEQUENCE);
  }

  /// Whether the word is this one character.
  static boolean is(Bytes word, char symbol) {
    return word.length() == 1 && word.at(0) == symbol;
  }

  static Reply reply(StreamId id) {
    if (id.ms() < 0 || id.sequence() < 0) {
      return Reply.bulk(id.toString());
    }
    int dash = Int64Text.length(id.ms());
    byte[] text = new byte[dash + 1 + Int64Text.length(id.sequence())];
    Int64Text.format(id.ms(), text, 0);
    text[dash] = '-';
    Int64Text.format(id.sequence(), text, dash + 1);
    return Reply.bulk(Bytes.of(text));
  }

  private static boolean isExclusive(Bytes word) {
    return word.length() > 1 && word.at(0) == '(';
  }

  private static StreamId idOrEnd(Bytes word, long missingSequence) {
    if (is(word, '-')) {
      return StreamId.MIN;
    }
    return is(word, '+') ? StreamId.MAX : id(word, missingSequence);
  }

  private static StreamId id(Bytes word, long missingSequence) {
    return require(find(word, missingSequence), ErrorText.STREAM_INVALID_ID);
  }

  private static StreamId require(@Nullable StreamId id, ErrorText text) {
    if (id == null) {
      throw new CommandError(text);
    }
    return id;
  }

  private static @Nullable StreamId find(Bytes word, long missingSequence) {
    if (word.length() > MAX_BYTES) {
      return null;
    }
    StreamId usual = usual(word.array());
    if (usual != null) {
      return usual;
    }
    String text = word.toString();
    int dash = text.indexOf('-');
    try {
      return dash < 0
          ? new StreamId(number(text), missingSequence)
          : new StreamId(number(text.substring(0, dash)), number(text.substring(dash + 1)));
    } catch (NumberFormatException _) {
      return null;
    }
  }

  /// The id in a word as the server writes most of them, without a string on the way; else null.
  private static @Nullable StreamId usual(byte[] word) {
    int dash = 0;
    while (dash < word.length && word[dash] != '-') {
      dash++;
    }
    int rest = word.length - dash - 1;
    return rest > 0
            && word[dash + 1] != '-'
            && Int64Text.isInt64(word, 0, dash)
            && Int64Text.isInt64(word, dash + 1, rest)
        ? new StreamId(Int64Text.parse(word, 0, dash), Int64Text.parse(word, dash + 1, rest))
        : null;
  }

  /// As in C, white space, a plus and zeros may come first.
  private static long number(String text) {
    return Long.parseUnsignedLong(text.stripLeading());
  }
}
