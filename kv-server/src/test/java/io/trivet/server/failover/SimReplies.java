package io.trivet.server.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the RESP2 replies that a simulated client receives.
final class SimReplies {
  /// A null array or bulk string.
  static final Object NIL = new Object();

  /// An error reply.
  record Failure(String text) {}

  private String input = "";
  private int position;

  void add(byte[] bytes) {
    input = input.substring(position).concat(new String(bytes, ISO_8859_1));
    position = 0;
  }

  /// The next reply, as a string, an integer, a list or one of the above; null if it is incomplete.
  @Nullable Object next() {
    int start = position;
    Object reply = parse();
    if (reply == null) {
      position = start;
    }
    return reply;
  }

  private @Nullable Object parse() {
    int start = position + 1;
    int end = input.indexOf('\n', position) - 1;
    if (end < 0) {
      return null;
    }
    position = end + 2;
    return switch (input.charAt(start - 1)) {
      case '+' -> input.substring(start, end);
      case '-' -> new Failure(input.substring(start, end));
      case ':' -> Integer.parseInt(input, start, end, 10);
      case '$' -> bulk(Integer.parseInt(input, start, end, 10));
      case '*' -> array(Integer.parseInt(input, start, end, 10));
      default -> throw new AssertionError("not RESP: " + input.substring(start - 1));
    };
  }

  private @Nullable Object bulk(int length) {
    if (length < 0) {
      return NIL;
    }
    position += length + 2;
    return position > input.length() ? null : input.substring(position - length - 2, position - 2);
  }

  private @Nullable Object array(int count) {
    List<Object> elements = new ArrayList<>();
    while (elements.size() < count) {
      Object element = parse();
      if (element == null) {
        return null;
      }
      elements.add(element);
    }
    return count < 0 ? NIL : elements;
  }
}
