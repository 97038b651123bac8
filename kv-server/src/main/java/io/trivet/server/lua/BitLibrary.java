package io.trivet.server.lua;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/// The table `bit`: operations on 32 bits, as LuaBitOp defines them.
///
/// Threads: the interpreter's.
final class BitLibrary {

  /// A sum with it has the other number, rounded and modulo 2^32, in its low bits.
  private static final double SHIFTER = 0x1.8p52;

  private final LuaState state;

  BitLibrary(LuaState state) {
    this.state = state;
  }

  /// Puts the functions into the table on top.
  void install() {
    state.define("tobit", () -> result(bits(1)));
    state.define("bnot", () -> result(~bits(1)));
    state.define("bswap", () -> result(Integer.reverseBytes(bits(1))));
    state.define("band", () -> fold((a, b) -> a & b));
    state.define("bor", () -> fold((a, b) -> a | b));
    state.define("bxor", () -> fold((a, b) -> a ^ b));
    state.define("lshift", () -> result(bits(1) << bits(2)));
    state.define("rshift", () -> result(bits(1) >>> bits(2)));
    state.define("arshift", () -> result(bits(1) >> bits(2)));
    state.define("rol", () -> result(Integer.rotateLeft(bits(1), bits(2))));
    state.define("ror", () -> result(Integer.rotateRight(bits(1), bits(2))));
    state.define("tohex", this::toHex);
  }

  private int fold(IntBinaryOperator operator) {
    int value = bits(1);
    for (int i = state.stack().top(); i > 1; i--) {
      value = operator.applyAsInt(value, bits(i));
    }
    return result(value);
  }

  private int toHex() {
    int value = bits(1);
    long digits = state.stack().top() < 2 ? 8 : bits(2);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    state.stack().push(format.toHexDigits(value, (int) Math.min(8, Math.abs(digits))));
    return 1;
  }

  private int bits(int argument) {
    return (int) Double.doubleToRawLongBits(state.arguments().number(argument) + SHIFTER);
  }

  private int result(int value) {
    state.stack().pushNumber(value);
    return 1;
  }
}
