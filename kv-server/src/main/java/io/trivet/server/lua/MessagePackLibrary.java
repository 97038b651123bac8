package io.trivet.server.lua;

/// The table `cmsgpack`, and the writing of MessagePack; [MessagePackReader] reads it.
///
/// Threads: the interpreter's.
final class MessagePackLibrary {

  /// A table at this depth is written as nil, which also ends a cycle.
  private static final int DEEPEST = 16;

  private final LuaState state;
  private final LuaStack lua;
  private final Arguments arguments;

  MessagePackLibrary(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.arguments = state.arguments();
  }

  /// Puts the functions into the table on top.
  void install() {
    state.define("pack", this::pack);
    state.define("unpack", () -> unpack(0, 0));
    state.define("unpack_one", () -> unpack(1, arguments.integerOr(2, 0)));
    state.define("unpack_limit", () -> unpack(arguments.integer(2), arguments.integerOr(3, 0)));
    lua.push("cmsgpack");
    lua.set(-2, "_NAME");
    lua.push("lua-cmsgpack 0.4.0");
    lua.set(-2, "_VERSION");
  }

  /// With a `limit` or an `offset` the first result is the offset of the rest, or -1 at the end.
  private int unpack(long limit, long offset) {
    Text input = arguments.text(1);
    if (offset < 0 || limit < 0) {
      throw LuaError.of(
          "Invalid request to unpack with offset of "
              + (int) offset
              + " and limit of "
              + input.length()
              + ".");
    }
    if (offset > input.length()) {
      throw LuaError.of(
          "Start offset " + (int) offset + " greater than input length " + input.length() + ".");
    }
    lua.setTop(1);
    boolean wantsAll = limit == 0 && offset == 0;
    var reader = new MessagePackReader(state, input, (int) offset);
    for (long i = 0; reader.offset() < input.length() && (wantsAll || i < limit); i++) {
      reader.push(0);
    }
    if (!wantsAll) {
      lua.pushNumber(reader.offset() == input.length() ? -1 : reader.offset());
      lua.insert(2);
    }
    return lua.top() - 1;
  }

  private int pack() {
    int count = lua.top();
    arguments.check(count > 0, 0, "MessagePack pack needs input.");
    arguments.check(
        lua.hasRoom(Math.max(count, 3 * DEEPEST)), 0, "Too many arguments for MessagePack pack.");
    Output packed = new Output(state);
    for (int i = 1; i <= count; i++) {
      write(i, 0, packed);
    }
    packed.push();
    return 1;
  }

  private void write(int index, int depth, Output packed) {
    LuaType type = lua.type(index);
    if (type == LuaType.STRING) {
      Text text = lua.text(index);
      if (text.length() < 32) {
        packed.add(0xa0 | text.length());
      } else {
        writeUnsigned(0xd9, 1, text.length(), packed);
      }
      packed.add(text);
    } else if (type == LuaType.NUMBER) {
      writeNumber(lua.number(index), packed);
    } else if (type == LuaType.BOOLEAN) {
      packed.add(lua.isTrue(index) ? 0xc3 : 0xc2);
    } else if (type == LuaType.TABLE && depth < DEEPEST) {
      writeTable(index, depth + 1, packed);
    } else {
      packed.add(0xc0);
    }
  }

  private static void writeNumber(double value, Output packed) {
    long integer = (long) value;
    if (value != Math.rint(value) || value >= 0x1p63 || value < -0x1p63) {
      boolean isFloat = (float) value == value;
      packed.add(isFloat ? 0xca : 0xcb);
      long bits =
          isFloat ? Float.floatToRawIntBits((float) value) : Double.doubleToRawLongBits(value);
      packed.addInteger(bits, isFloat ? 4 : 8, true);
    } else if (integer >= -32 && integer < 128) {
      packed.add((int) integer);
    } else if (integer > 0) {
      writeUnsigned(0xcc, 1, integer, packed);
    } else {
      int step = 0;
      while (integer >> ((Byte.SIZE << step) - 1) != -1) {
        step++;
      }
      packed.add(0xd0 + step);
      packed.addInteger(integer, 1 << step, true);
    }
  }

  /// Writes `value` in the fewest bytes from `bytes` on; each doubling has the next `tag`.
  private static void writeUnsigned(int tag, int bytes, long value, Output packed) {
    if (bytes < Long.BYTES && value >> (Byte.SIZE * bytes) != 0) {
      writeUnsigned(tag + 1, 2 * bytes, value, packed);
    } else {
      packed.add(tag);
      packed.addInteger(value, bytes, true);
    }
  }

  private void writeTable(int table, int depth, Output packed) {
    TableShape shape = TableShape.of(state, table);
    boolean isArray = shape.highestIndex() == shape.count();
    if (shape.count() < 16) {
      packed.add((isArray ? 0x90 : 0x80) | shape.count());
    } else {
      writeUnsigned(isArray ? 0xdc : 0xde, 2, shape.count(), packed);
    }
    int top = lua.top();
    if (isArray) {
      for (int i = 1; i <= shape.count(); i++) {
        lua.get(table, i);
        write(top + 1, depth, packed);
        lua.pop(1);
      }
      return;
    }
    for (lua.pushNil(); lua.next(table); lua.pop(1)) {
      write(top + 1, depth, packed);
      write(top + 2, depth, packed);
    }
  }
}
