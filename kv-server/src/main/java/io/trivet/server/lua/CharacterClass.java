package io.trivet.server.lua;

/// What stands for one byte in a Lua pattern: itself, `.`, `%a` and its kin, or a set in brackets.
final class CharacterClass {
  private CharacterClass() {}

  /// The index after the class that begins at `from`.
  static int end(Text pattern, int from) {
    int first = pattern.at(from);
    if (first == '%') {
      if (from + 1 == pattern.length()) {
        throw LuaError.of("malformed pattern (ends with '%')");
      }
      return from + 2;
    }
    if (first != '[') {
      return from + 1;
    }
    int at = pattern.at(from + 1) == '^' ? from + 2 : from + 1;
    while (at < pattern.length()) {
      at += pattern.at(at) == '%' ? 2 : 1;
      if (pattern.at(at) == ']') {
        return at + 1;
      }
    }
    throw LuaError.of("malformed pattern (missing ']')");
  }

  /// Whether the class `[from, to)` of `pattern` has the byte `value`.
  static boolean contains(Text pattern, int from, int to, int value) {
    return switch (pattern.at(from)) {
      case '.' -> true;
      case '%' -> isOfKind(pattern.at(from + 1), value);
      case '[' ->
          pattern.at(from + 1) == '^'
              ? !isListed(pattern, from + 2, to - 1, value)
              : isListed(pattern, from + 1, to - 1, value);
      default -> pattern.at(from) == value;
    };
  }

  private static boolean isListed(Text pattern, int from, int to, int value) {
    int at = from;
    while (at < to) {
      int first = pattern.at(at);
      boolean isRange = first != '%' && pattern.at(at + 1) == '-' && at + 2 < to;
      if (first == '%'
          ? isOfKind(pattern.at(at + 1), value)
          : isBetween(value, first, isRange ? pattern.at(at + 2) : first)) {
        return true;
      }
      at += first == '%' ? 2 : isRange ? 3 : 1;
    }
    return false;
  }

  private static boolean isOfKind(int letter, int value) {
    boolean isComplement = isBetween(letter, 'A', 'Z');
    return switch (isComplement ? letter | 0x20 : letter) {
      case 'a' -> isLetter(value) != isComplement;
      case 'c' -> (value < ' ' || value == 0x7f) != isComplement;
      case 'd' -> isDigit(value) != isComplement;
      case 'l' -> isBetween(value, 'a', 'z') != isComplement;
      case 'p' -> (isBetween(value, '!', '~') && !isAlphanumeric(value)) != isComplement;
      case 's' -> (value == ' ' || isBetween(value, '\t', '\r')) != isComplement;
      case 'u' -> isBetween(value, 'A', 'Z') != isComplement;
      case 'w' -> isAlphanumeric(value) != isComplement;
      case 'x' -> (isDigit(value) || isBetween(value | 0x20, 'a', 'f')) != isComplement;
      case 'z' -> (value == 0) != isComplement;
      default -> letter == value;
    };
  }

  static boolean isAlphanumeric(int value) {
    return isLetter(value) || isDigit(value);
  }

  static boolean isDigit(int value) {
    return isBetween(value, '0', '9');
  }

  private static boolean isLetter(int value) {
    return isBetween(value | 0x20, 'a', 'z');
  }

  private static boolean isBetween(int value, int first, int last) {
    return first <= value && value <= last;
  }
}
