package io.trivet.server.lua;

/// A format of `struct`, read item by item.
///
/// Threads: the interpreter's.
final class StructFormat {
  private static final int WIDEST_INTEGER = 32;

  private final Arguments arguments;
  private final Text format;
  private int at;
  private int alignment = 1;
  private boolean isBigEndian;
  private int letter;
  private int size;

  /// The format that is the first argument.
  StructFormat(LuaState state) {
    arguments = state.arguments();
    format = arguments.text(1).untilZero();
    state.run().spend(format.length());
  }

  /// Goes to the next item that stands for data; false at the end.
  boolean next() {
    while (at < format.length()) {
      letter = format.at(at++);
      switch (letter) {
        case ' ' -> {}
        case '<', '>' -> isBigEndian = letter == '>';
        case '!' -> align(number(Double.BYTES));
        default -> {
          size = readSize();
          return true;
        }
      }
    }
    return false;
  }

  private void align(int bytes) {
    if (Integer.bitCount(bytes) != 1) {
      throw LuaError.of("alignment " + bytes + " is not a power of 2");
    }
    alignment = bytes;
  }

  private int readSize() {
    return switch (letter) {
      case 'b', 'B', 'x' -> 1;
      case 'h', 'H' -> 2;
      case 'f' -> 4;
      case 'l', 'L', 'T', 'd' -> 8;
      case 's' -> 0;
      case 'c' -> number(1);
      case 'i', 'I' -> {
        int bytes = number(4);
        if (bytes > WIDEST_INTEGER) {
          throw LuaError.of(
              "integral size " + bytes + " is larger than limit of " + WIDEST_INTEGER);
        }
        yield bytes;
      }
      default -> throw arguments.bad(1, "invalid format option '" + (char) letter + "'");
    };
  }

  private int number(int otherwise) {
    int first = at;
    long value = 0;
    while (CharacterClass.isDigit(format.at(at))) {
      value = value * 10 + format.at(at++) - '0';
      if (value > Integer.MAX_VALUE) {
        throw LuaError.of("integral size overflow");
      }
    }
    return at == first ? otherwise : (int) value;
  }

  int letter() {
    return letter;
  }

  /// The item's bytes; 0 for a string whose length the format does not say.
  int size() {
    return size;
  }

  boolean isBigEndian() {
    return isBigEndian;
  }

  /// The bytes to skip before the item, if it would begin at `offset`.
  int padding(long offset) {
    int unit = Math.min(size, alignment);
    return unit == 0 || letter == 'c' ? 0 : (int) (unit - (offset & (unit - 1))) & (unit - 1);
  }
}
