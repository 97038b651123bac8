package io.trivet.server.lua;

/// Makes Lua values of MessagePack. As in Redis, the types bin and ext are bad data.
///
/// Threads: the interpreter's.
final class MessagePackReader {
  private static final int DEEPEST = 200;

  private final LuaState state;
  private final LuaStack lua;
  private final Text input;
  private int at;

  MessagePackReader(LuaState state, Text input, int offset) {
    this.state = state;
    this.lua = state.stack();
    this.input = input;
    this.at = offset;
  }

  /// Where the next value begins.
  int offset() {
    return at;
  }

  /// Pushes the next value, which lies in `depth` tables.
  void push(int depth) {
    state.run().spend(Run.STEPS_PER_ELEMENT);
    if (depth > DEEPEST || !lua.hasRoom(1)) {
      throw LuaError.of(
          "stack overflow (too many return values at once; use unpack_one or unpack_limit"
              + " instead.)");
    }
    int tag = (int) unsigned(1);
    switch (tag) {
      case 0xc0 -> lua.pushNil();
      case 0xc2, 0xc3 -> lua.pushBoolean(tag == 0xc3);
      case 0xca -> lua.pushNumber(Float.intBitsToFloat((int) unsigned(4)));
      case 0xcb -> lua.pushNumber(Double.longBitsToDouble(unsigned(8)));
      case 0xcc, 0xcd, 0xce -> lua.pushNumber((double) unsigned(1 << (tag - 0xcc)));
      case 0xd0 -> lua.pushNumber((byte) unsigned(1));
      case 0xd1 -> lua.pushNumber((short) unsigned(2));
      case 0xd2 -> lua.pushNumber((int) unsigned(4));
      case 0xcf, 0xd3 -> lua.pushNumber((double) unsigned(8)); // Redis reads both with a sign
      case 0xd9, 0xda, 0xdb -> lua.push(take(unsigned(1 << (tag - 0xd9))));
      case 0xdc, 0xdd -> pushTable(unsigned(2 << (tag - 0xdc)), false, depth);
      case 0xde, 0xdf -> pushTable(unsigned(2 << (tag - 0xde)), true, depth);
      default -> pushShort(tag, depth);
    }
  }

  /// The kinds that have their value or length in the tag.
  private void pushShort(int tag, int depth) {
    if (tag < 0x80 || tag >= 0xe0) {
      lua.pushNumber((byte) tag);
    } else if (tag < 0xa0) {
      pushTable(tag & 0xf, tag < 0x90, depth);
    } else if (tag < 0xc0) {
      lua.push(take(tag & 0x1f));
    } else {
      throw LuaError.of("Bad data format in input.");
    }
  }

  private void pushTable(long count, boolean isMap, int depth) {
    lua.pushTable(0);
    for (long i = 1; i <= count; i++) {
      if (isMap) {
        push(depth + 1);
        push(depth + 1);
        lua.set(-3);
      } else {
        push(depth + 1);
        lua.set(-2, (int) i);
      }
    }
  }

  private long unsigned(int bytes) {
    return take(bytes).integer(0, bytes, true);
  }

  private Text take(long bytes) {
    if (bytes > input.length() - at) {
      throw LuaError.of("Missing bytes in input.");
    }
    at += (int) bytes;
    return input.slice(at - (int) bytes, at);
  }
}
