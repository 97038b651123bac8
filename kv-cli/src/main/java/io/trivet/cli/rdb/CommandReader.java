package io.trivet.cli.rdb;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads the commands of an append-only file, or those that a primary sends to its replicas.
public final class CommandReader {
  private static final int MOST_DIGITS = 10;

  private CommandReader() {}

  /// Passes over annotations, as `#TS:1700000000`, and empty lines, and tells whether more comes
  /// before a position. The last annotation may be cut off there.
  public static boolean hasNext(RedisInput input, long end) throws IOException {
    boolean isInAnnotation = false;
    while (input.position() < end) {
      if (!isInAnnotation && input.peek() != '#' && input.peek() != '\n') {
        return true;
      }
      isInAnnotation = input.octet() != '\n';
    }
    return false;
  }

  /// The words of the next command, behind what [#hasNext] passes over.
  ///
  /// @throws java.io.EOFException if the input ends before its last byte
  public static List<Bytes> read(RedisInput input) throws IOException {
    input.require(
        hasNext(input, Long.MAX_VALUE) && input.octet() == '*', "something that is no command");
    long count = number(input);
    input.require(count > 0, "a command without words");
    List<Bytes> words = new ArrayList<>((int) Math.min(count, 16));
    for (; count > 0; count--) {
      input.require(input.octet() == '$', "something that is no word of a command");
      words.add(input.take(number(input)));
      input.require(input.octet() == '\r' && input.octet() == '\n', "a word without its end");
    }
    return words;
  }

  private static long number(RedisInput input) throws IOException {
    long number = 0;
    int digits = 0;
    for (int next = input.octet(); next != '\r'; next = input.octet()) {
      input.require(next >= '0' && next <= '9' && ++digits <= MOST_DIGITS, "a malformed length");
      number = number * 10 + next - '0';
    }
    input.require(input.octet() == '\n' && digits > 0, "a malformed length");
    return number;
  }
}
