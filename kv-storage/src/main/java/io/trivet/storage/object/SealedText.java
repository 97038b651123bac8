package io.trivet.storage.object;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.List;

/// The form of a repository's small objects: lines of words in UTF-8.
///
/// ```
///  trivet-KIND 1      what it is, and the format
///  NAME WORD...       any number
///  sha256 SUM         of all bytes before this line
/// ```
///
/// Persistent: never change, never reuse a format. A reader refuses another one.
public final class SealedText {
  private static final int FORMAT = 1;
  private static final String SEAL = "sha256 ";

  private final StringBuilder text = new StringBuilder();

  /// Begins a text.
  public SealedText(String kind) {
    this(kind, FORMAT);
  }

  /// The same with lines that a reader of an earlier format must not ignore.
  public SealedText(String kind, int format) {
    line("trivet-" + kind, format);
  }

  /// Adds a line.
  public SealedText line(String name, Object... words) {
    text.append(name);
    for (Object word : words) {
      text.append(' ').append(word);
    }
    text.append('\n');
    return this;
  }

  /// The object.
  public byte[] seal() {
    return utf8(sealed(text.toString()));
  }

  /// What `parser` makes of the lines between the first and the last, each split into its words.
  ///
  /// @param key of the object, for messages
  /// @throws RepositoryException if it is damaged, or of another format
  public static <T> T read(String kind, String key, byte[] bytes, Parser<T> parser)
      throws IOException {
    return read(kind, FORMAT, key, bytes, parser);
  }

  /// The same for a kind that has two formats.
  public static <T> T read(
      String kind, int newestFormat, String key, byte[] bytes, Parser<T> parser)
      throws IOException {
    String all = new String(bytes, StandardCharsets.UTF_8);
    String body = all.substring(0, all.lastIndexOf('\n' + SEAL) + 1);
    if (!all.equals(sealed(body)) || !body.startsWith("trivet-" + kind + " ")) {
      throw new RepositoryException("%s is corrupt: checksum mismatch", key);
    }
    List<List<String>> lines = body.lines().map(line -> List.of(line.split(" ", -1))).toList();
    String format = lines.getFirst().get(1);
    if (!format.equals(Integer.toString(FORMAT))
        && !format.equals(Integer.toString(newestFormat))) {
      throw new RepositoryException(
          "%s has format %s, and this version reads %d: use a newer version",
          key, format, newestFormat);
    }
    try {
      return parser.parse(lines.subList(1, lines.size()));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      throw new RepositoryException("%s cannot be read: %s", key, e);
    }
  }

  /// Makes something of lines, which it may take to be as they were written.
  @FunctionalInterface
  public interface Parser<T> {
    T parse(List<List<String>> lines) throws IOException;
  }

  /// The words behind the name in the first line of that name; none if there is no such line.
  public static List<String> words(List<List<String>> lines, String name) {
    return lines.stream()
        .filter(line -> line.getFirst().equals(name))
        .map(line -> line.subList(1, line.size()))
        .findFirst()
        .orElse(List.of());
  }

  /// The one word of a line that must be there.
  public static String word(List<List<String>> lines, String name) {
    return words(lines, name).get(0);
  }

  private static String sealed(String body) {
    return body + SEAL + Chunk.of(utf8(body)).sha256() + '\n';
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
