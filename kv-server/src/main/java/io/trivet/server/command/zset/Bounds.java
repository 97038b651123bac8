package io.trivet.server.command.zset;

import static io.trivet.server.command.Arguments.parsed;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.LexBound;
import io.trivet.storage.value.ScoreBound;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// The ends of ranges as clients write them.
///
/// ```
/// score   = "("? number                     "(" leaves out the score itself
/// member  = "-" | "+" | ("[" | "(") bytes   below all, above all, included, left out
/// ```
final class Bounds {

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++(\\.\\d*+)?|\\.\\d++)([eE][+-]?\\d++)?");

  private Bounds() {}

  /// Declares an end of a range of scores.
  static ParsedArg<ScoreBound> scoreArg(String name) {
    return parsed(name, ArgumentType.DOUBLE, Bounds::score);
  }

  /// Declares an end of a range of members.
  static ParsedArg<LexBound> memberArg(String name) {
    return parsed(name, ArgumentType.STRING, Bounds::member);
  }

  /// @throws CommandError if `text` is no end of a range of scores
  static ScoreBound score(Bytes text) {
    boolean isExclusive = !text.isEmpty() && text.at(0) == '(';
    double score = parseScore(isExclusive ? text.slice(1, text.length()) : text);
    if (Double.isNaN(score)) {
      throw new CommandError(ErrorText.MIN_MAX_NOT_A_FLOAT);
    }
    return new ScoreBound(score, isExclusive);
  }

  /// Redis is more lenient here than for scores: the empty string is 0, leading spaces are skipped,
  /// and a number beyond a double is rounded. Some languages print their largest double that way.
  private static double parseScore(Bytes text) {
    int from = 0;
    while (from < text.length() && text.at(from) == ' ') {
      from++;
    }
    double score = text.isEmpty() ? 0 : Float64Text.parse(text.array(), from, text.length() - from);
    if (!Double.isNaN(score)) {
      return score;
    }
    String number =
        new String(text.array(), from, text.length() - from, StandardCharsets.ISO_8859_1);
    return DECIMAL.matcher(number).matches() ? Double.parseDouble(number) : Double.NaN;
  }

  /// @throws CommandError if `text` is no end of a range of members
  static LexBound member(Bytes text) {
    int first = text.isEmpty() ? 0 : text.at(0);
    if (first == '[') {
      return LexBound.inclusive(text.slice(1, text.length()));
    }
    if (first == '(') {
      return LexBound.exclusive(text.slice(1, text.length()));
    }
    if (text.length() == 1 && (first == '-' || first == '+')) {
      return first == '-' ? LexBound.MIN : LexBound.MAX;
    }
    throw new CommandError(ErrorText.MIN_MAX_NOT_A_STRING_RANGE);
  }
}
