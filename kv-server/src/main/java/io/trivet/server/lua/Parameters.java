package io.trivet.server.lua;

/// What the byte code of a function does with its parameters: escape analysis of the simplest kind.
///
/// A parameter has its register for all of the function. Whatever passes it on names that register:
/// an argument or a value for a closure is first moved from there, and ranges of registers begin
/// above the parameters. The instructions are those of `lopcodes.h`:
///
/// ```
///  bits:  0 operation | 6 A | 14 C | 23 B        a B or C from 256 on is a constant
/// ```
final class Parameters {
  private static final int GETTABLE = 6;
  private static final int RETURN = 30;

  /// Without an A that is a register: JMP, EQ, LT, LE.
  private static final long WITHOUT_A = bits(22, 23, 24, 25);

  /// Those that read register B: MOVE, SETTABLE, SELF, ADD to POW, UNM, NOT, CONCAT, EQ, LT, LE and
  /// TESTSET. GETTABLE and LEN only look into it.
  private static final long READING_B =
      bits(0, 9, 11, 12, 13, 14, 15, 16, 17, 18, 19, 21, 23, 24, 25, 27);

  /// Those that read register C: GETTABLE, SETTABLE, SELF, ADD to POW, CONCAT, EQ, LT and LE.
  private static final long READING_C =
      bits(GETTABLE, 9, 11, 12, 13, 14, 15, 16, 17, 21, 23, 24, 25);

  private Parameters() {}

  /// Whether a function does nothing with a table that it is given but take elements and length. No
  /// reference to that table outlives the call then.
  ///
  /// @param function see [LuaStack#pointer]
  /// @param parameter from 0
  static boolean isOnlyRead(long function, int parameter) {
    long prototype = Structures.prototype(function);
    if (prototype == 0 || Structures.varargFlags(prototype) != 0) {
      return false;
    }
    if (parameter >= Structures.parameterCount(prototype)) {
      return true;
    }
    for (int i = 0; i < Structures.instructionCount(prototype); i++) {
      if (uses(Structures.instruction(prototype, i), parameter)) {
        return false;
      }
    }
    return true;
  }

  private static boolean uses(int instruction, int register) {
    int operation = instruction & 0x3f;
    int a = (instruction >>> 6) & 0xff;
    int c = (instruction >>> 14) & 0x1ff;
    int b = instruction >>> 23;
    boolean returnsNothing = operation == RETURN && b == 1;
    return (a == register && !has(WITHOUT_A, operation) && !returnsNothing)
        || (b == register && has(READING_B, operation))
        || (c == register && has(READING_C, operation));
  }

  private static boolean has(long operations, int operation) {
    return ((operations >>> operation) & 1) != 0;
  }

  private static long bits(int... operations) {
    long bits = 0;
    for (int operation : operations) {
      bits |= 1L << operation;
    }
    return bits;
  }
}
