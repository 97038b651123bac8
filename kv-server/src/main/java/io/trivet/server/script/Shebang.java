package io.trivet.server.script;

import io.trivet.server.lua.Chunk;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A text that begins with a line as `#!lua name=counter`.
///
/// @param engine the first word, without `#!`
/// @param options the other words, without the quotes around or in them
/// @param code the rest, from the line feed on, so that lines keep their numbers
record Shebang(String engine, List<String> options, Chunk code) {
  private static final int MOST_LINE_BYTES = 1 << 16;

  static boolean begins(Bytes text) {
    return text.length() >= 2 && text.at(0) == '#' && text.at(1) == '!';
  }

  /// Splits a text that [#begins] so.
  ///
  /// @throws CommandError with `invalid` if the line has no end, or a quote in it has none
  static Shebang of(Bytes text, ErrorText invalid) {
    int end = 0;
    while (end < text.length() && text.at(end) != '\n') {
      end++;
    }
    Request line =
        end == text.length() || end > MOST_LINE_BYTES ? null : Request.ofLine(text.slice(0, end));
    if (line == null) {
      throw new CommandError(invalid);
    }
    List<String> words = line.words(0, line.count()).stream().map(Shebang::latin1).toList();
    return new Shebang(
        words.getFirst().substring(2),
        words.subList(1, words.size()),
        new Chunk(text.slice(end, text.length())));
  }

  /// Bytes as the texts of replies have them: a character each.
  static String latin1(Bytes bytes) {
    return new String(bytes.array(), StandardCharsets.ISO_8859_1);
  }
}
