package io.trivet.server.lua;

/// Texts of scripts on their way into a status or an error, which must be one line.
final class Lines {
  private Lines() {}

  /// `text` with blanks for its line ends.
  static String join(String text) {
    return text.replace('\r', ' ').replace('\n', ' ');
  }

  /// `text` without line ends before and after it.
  static String trim(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isLineEnd(text.charAt(from))) {
      from++;
    }
    while (to > from && isLineEnd(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isLineEnd(char character) {
    return character == '\r' || character == '\n';
  }
}
