package io.trivet.server.lua;

/// The table `struct`: values to and from the bytes of a C structure.
///
/// Threads: the interpreter's.
final class StructLibrary {
  private static final String TOO_SHORT = "data string too short";

  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;

  StructLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
  }

  /// Puts the functions into the table on top.
  void install() {
    state.define("pack", this::pack);
    state.define("unpack", this::unpack);
    state.define("size", this::size);
  }

  private int pack() {
    StructFormat item = new StructFormat(state);
    Output packed = new Output(state);
    lua.pushNil(); // Redis calls the first argument that is missing nil
    int argument = 2;
    while (item.next()) {
      packed.addInteger(0, item.padding(packed.length()), false);
      switch (item.letter()) {
        case 'x' -> packed.add(0);
        case 'c', 's' -> packString(item, argument++, packed);
        default ->
            packed.addInteger(
                bits(item.letter(), arguments.number(argument++)), item.size(), item.isBigEndian());
      }
    }
    packed.push();
    return 1;
  }

  private void packString(StructFormat item, int argument, Output packed) {
    Text text = arguments.text(argument);
    arguments.check(text.length() >= item.size(), argument + 1, "string too short");
    packed.add(item.size() == 0 ? text : text.slice(0, item.size()));
    if (item.letter() == 's') {
      packed.add(0);
    }
  }

  private static long bits(int letter, double value) {
    return switch (letter) {
      case 'f' -> Float.floatToRawIntBits((float) value);
      case 'd' -> Double.doubleToRawLongBits(value);
      default -> value < 0x1p63 ? (long) value : (long) (value - 0x1p64);
    };
  }

  private int unpack() {
    StructFormat item = new StructFormat(state);
    Text data = arguments.text(2);
    long at = arguments.integerOr(3, 1) - 1;
    arguments.check(at != -1, 3, "offset must be 1 or greater");
    int base = lua.top();
    while (item.next()) {
      at += item.padding(at);
      arguments.check(at >= 0 && at <= data.length() - item.size(), 2, TOO_SHORT);
      if (!lua.hasRoom(2)) {
        throw LuaError.of("stack overflow (too many results)");
      }
      at += unpackItem(item, data.slice((int) at, data.length()), lua.top() > base);
    }
    lua.pushNumber((double) (at + 1));
    return lua.top() - base;
  }

  /// Pushes the item with which `data` begins, and tells its bytes.
  private int unpackItem(StructFormat item, Text data, boolean hasPrevious) {
    int size = item.size();
    switch (item.letter()) {
      case 'x' -> {}
      case 'c' -> {
        size = size == 0 ? takeLength(data, hasPrevious) : size;
        lua.push(data.slice(0, size));
      }
      case 's' -> {
        Text text = data.untilZero();
        if (text.length() == data.length()) {
          throw LuaError.of("unfinished string in data");
        }
        lua.push(text);
        size = text.length() + 1;
      }
      default -> lua.pushNumber(number(item, data.integer(0, size, item.isBigEndian())));
    }
    return size;
  }

  private int takeLength(Text data, boolean hasPrevious) {
    if (!hasPrevious || !lua.isNumeric(-1)) {
      throw LuaError.of("format 'c0' needs a previous size");
    }
    long length = lua.integer(-1);
    lua.pop(1);
    arguments.check(length >= 0 && length <= data.length(), 2, TOO_SHORT);
    return (int) length;
  }

  private static double number(StructFormat item, long bits) {
    int unused = Math.max(0, Long.SIZE - Byte.SIZE * item.size());
    return switch (item.letter()) {
      case 'f' -> Float.intBitsToFloat((int) bits);
      case 'd' -> Double.longBitsToDouble(bits);
      case 'b', 'h', 'i', 'l' -> (double) ((bits << unused) >> unused);
      default -> bits >= 0 ? (double) bits : 2.0 * (double) ((bits >>> 1) | (bits & 1));
    };
  }

  private int size() {
    StructFormat item = new StructFormat(state);
    long bytes = 0;
    while (item.next()) {
      arguments.check(item.letter() != 's', 1, "option 's' has no fixed size");
      arguments.check(item.letter() != 'c' || item.size() > 0, 1, "option 'c0' has no fixed size");
      bytes += (long) item.padding(bytes) + item.size();
    }
    lua.pushNumber((double) bytes);
    return 1;
  }
}
