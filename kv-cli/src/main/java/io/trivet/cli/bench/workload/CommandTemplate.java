package io.trivet.cli.bench.workload;

import io.trivet.cli.resp.CommandEncoder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A command, encoded once, with holes for what differs from one operation to the next. All of its
/// operations have the same length.
///
/// Its text is words with blanks between, and these in any place of a word:
///
/// - `{key}`: a key, as [KeyLayout] names it, chosen by the distribution
/// - `{value}`: random letters of the value size; `{value:300}`: 300 of them
/// - `{random}`: 12 decimal digits, a number below the number of keys, evenly chosen
/// - `{number:10-99}`: a number in that range, evenly chosen, in as many digits as its bounds have
public final class CommandTemplate {
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\{(?:(key|value|random)|value:(\\d+)|number:(\\d+)-(\\d+))}");
  private static final int RANDOM_DIGITS = 12;
  private static final int MAX_NUMBER_DIGITS = 18;
  private static final int MAX_SIZE_DIGITS = 7;

  private final String name;
  private final byte[] encoded;
  private final Hole[] holes;

  private CommandTemplate(String name, byte[] encoded, List<Hole> holes) {
    this.name = name;
    this.encoded = encoded;
    this.holes = holes.toArray(Hole[]::new);
  }

  /// What differs between operations, and where in their bytes: `[from, from + length)`.
  ///
  /// @param least the smallest number of a [HoleKind#NUMBER]
  /// @param choices how many numbers it has
  record Hole(HoleKind kind, int from, int length, long least, long choices) {
    Hole movedBy(int bytes) {
      return new Hole(kind, from + bytes, length, least, choices);
    }
  }

  /// What goes into a hole.
  enum HoleKind {
    KEY,
    VALUE,
    NUMBER
  }

  /// Encodes a command.
  ///
  /// @param name what the reports call it
  /// @throws IllegalArgumentException if the text has no word, or a placeholder is out of range
  static CommandTemplate of(String name, String text, KeyLayout layout, int valueBytes) {
    String stripped = text.strip();
    if (stripped.isEmpty()) {
      throw new IllegalArgumentException("a command without words");
    }
    String[] words = stripped.split("\\s+", -1);
    CommandEncoder encoder = new CommandEncoder().begin(words.length);
    List<Hole> holes = new ArrayList<>();
    for (String word : words) {
      List<Hole> inWord = new ArrayList<>();
      byte[] bytes = fill(word, layout, valueBytes, inWord);
      encoder.word(bytes);
      int from = encoder.size() - 2 - bytes.length;
      inWord.forEach(hole -> holes.add(hole.movedBy(from)));
    }
    return new CommandTemplate(name.toLowerCase(Locale.ROOT), encoder.toByteArray(), holes);
  }

  /// What the reports call it.
  public String name() {
    return name;
  }

  /// Length of one operation.
  int bytes() {
    return encoded.length;
  }

  Hole[] holes() {
    return holes;
  }

  /// Writes the bytes that all operations share, holes as they may be, and returns where they end.
  int write(byte[] target, int at) {
    System.arraycopy(encoded, 0, target, at, encoded.length);
    return at + encoded.length;
  }

  /// The bytes of a word, with something of the right length in its holes.
  private static byte[] fill(String word, KeyLayout layout, int valueBytes, List<Hole> holes) {
    var filled = new ByteArrayOutputStream();
    Matcher matcher = PLACEHOLDER.matcher(word);
    int done = 0;
    while (matcher.find()) {
      filled.writeBytes(word.substring(done, matcher.start()).getBytes(StandardCharsets.UTF_8));
      Hole hole = hole(matcher, layout, valueBytes).movedBy(filled.size());
      holes.add(hole);
      filled.writeBytes(hole.kind() == HoleKind.KEY ? layout.firstKey() : new byte[hole.length()]);
      done = matcher.end();
    }
    filled.writeBytes(word.substring(done).getBytes(StandardCharsets.UTF_8));
    return filled.toByteArray();
  }

  private static Hole hole(Matcher placeholder, KeyLayout layout, int valueBytes) {
    if (placeholder.group(2) != null) {
      return sizedValue(placeholder.group(2));
    }
    if (placeholder.group(3) != null) {
      return number(placeholder.group(3), placeholder.group(4));
    }
    return switch (placeholder.group(1)) {
      case "key" -> new Hole(HoleKind.KEY, 0, layout.keyBytes(), 0, 0);
      case "value" -> new Hole(HoleKind.VALUE, 0, valueBytes, 0, 0);
      default -> new Hole(HoleKind.NUMBER, 0, RANDOM_DIGITS, 0, layout.keys());
    };
  }

  private static Hole sizedValue(String size) {
    if (size.length() > MAX_SIZE_DIGITS) {
      throw new IllegalArgumentException(
          "{value:SIZE} must be below 10 MB, not " + size + "; use {value} and --value-size");
    }
    return new Hole(HoleKind.VALUE, 0, Integer.parseInt(size), 0, 0);
  }

  private static Hole number(String first, String last) {
    int digits = last.length();
    if (first.length() != digits || digits > MAX_NUMBER_DIGITS || first.compareTo(last) > 0) {
      throw new IllegalArgumentException(
          "{number:FIRST-LAST} needs ascending bounds with equally many digits, at most %d, not %s-%s"
              .formatted(MAX_NUMBER_DIGITS, first, last));
    }
    long least = Long.parseLong(first);
    return new Hole(HoleKind.NUMBER, 0, digits, least, Long.parseLong(last) - least + 1);
  }
}
