package io.trivet.server.lua;

import static io.trivet.server.lua.Structures.VALUE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trivet.storage.value.Bytes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// The stack of the coroutine that runs, as the C API shows it: index 1 is the first argument, -1
/// the top.
///
/// Nothing here runs a metamethod, so nothing makes Lua raise an error. The caller sees to it that
/// there is [room][#hasRoom] for what it pushes, and that what it takes for a table is one.
///
/// What only reads or moves values of the stack is done in place, by [Structures].
///
/// Threads: the interpreter's.
final class LuaStack {
  static final int REGISTRY = -10000;
  static final int GLOBALS = -10002;

  private static final int SCRATCH_BYTES = 16 << 10;
  private static final int FIRST_KEPT = 64;

  /// What an object on Java's heap takes beside its bytes, roughly.
  static final int OBJECT_BYTES = 48;

  private final Allocator allocator;
  private final Pace pace;
  private final MemorySegment scratch;

  /// The references of the strings that name fields. Bounded: only our own code has such names.
  private final Map<String, Integer> fieldNames = new HashMap<>();

  /// What [#keep] has put into the registry, by its reference. Lua's objects never move.
  private long[] keptContents = new long[FIRST_KEPT];

  private LuaType[] keptTypes = new LuaType[FIRST_KEPT];
  private long thread;

  LuaStack(Allocator allocator, Pace pace, Arena arena) {
    this.pace = pace;
    this.allocator = allocator;
    this.scratch = Text.MEMORY.asSlice(arena.allocate(SCRATCH_BYTES, 8).address(), SCRATCH_BYTES);
  }

  /// The `lua_State` of the coroutine that runs.
  long thread() {
    return thread;
  }

  /// The address of a word in which a function of C may leave a second result.
  long cell() {
    return scratch.address();
  }

  void switchTo(long thread) {
    this.thread = thread;
  }

  /// The index of a builtin's own value `number`, from 1; before them it has its identity.
  static int upvalue(int number) {
    return GLOBALS - 1 - number;
  }

  /// The identity of the builtin that runs.
  int identity() {
    return (int) Double.longBitsToDouble(Structures.content(Structures.firstUpvalue(thread)));
  }

  int top() {
    return topOf(thread);
  }

  /// How many values the function that runs in `thread` has.
  static int topOf(long thread) {
    return (int) ((Structures.top(thread) - Structures.base(thread)) / VALUE_BYTES);
  }

  void setTop(int index) {
    long top = index < 0 ? value(index) + VALUE_BYTES : value(index + 1);
    for (long value = Structures.top(thread); value < top; value += VALUE_BYTES) {
      Structures.set(value, LuaType.NIL, 0);
    }
    Structures.top(thread, top);
  }

  void pop(int count) {
    Structures.top(thread, Structures.top(thread) - (long) VALUE_BYTES * count);
  }

  /// Makes room for `count` more values; false if there would be more than 8000.
  boolean hasRoom(int count) {
    return (int) CFunction.CHECKSTACK.call(thread, count, 0, 0) != 0;
  }

  /// Moves the top to `index`, and what is there upwards.
  void insert(int index) {
    long target = value(index);
    long spare = Structures.top(thread); // Lua keeps a few beyond the room that it grants
    for (long value = spare; value > target; value -= VALUE_BYTES) {
      Structures.copy(value - VALUE_BYTES, value);
    }
    Structures.copy(spare, target);
  }

  void remove(int index) {
    long last = value(-1);
    for (long value = value(index); value < last; value += VALUE_BYTES) {
      Structures.copy(value + VALUE_BYTES, value);
    }
    Structures.top(thread, last);
  }

  /// Moves the top to `index`, over what is there.
  void replace(int index) {
    quick(CFunction.REPLACE, index);
  }

  LuaType type(int index) {
    if (index <= REGISTRY) {
      return LuaType.of((int) quick(CFunction.TYPE, index));
    }
    long value = value(index);
    return value < Structures.top(thread) ? Structures.type(value) : LuaType.NONE;
  }

  boolean isNil(int index) {
    LuaType type = type(index);
    return type == LuaType.NIL || type == LuaType.NONE;
  }

  /// Whether it is a string or a number.
  boolean isText(int index) {
    LuaType type = type(index);
    return type == LuaType.STRING || type == LuaType.NUMBER;
  }

  /// Whether it is a number or a string that reads as one.
  boolean isNumeric(int index) {
    return (int) quick(CFunction.ISNUMBER, index) != 0;
  }

  /// Whether it is a function that is not written in Lua.
  boolean isNative(int index) {
    return (int) quick(CFunction.ISCFUNCTION, index) != 0;
  }

  boolean isTrue(int index) {
    return (int) quick(CFunction.TOBOOLEAN, index) != 0;
  }

  /// The number, or 0 if it is not [numeric][#isNumeric].
  double number(int index) {
    return index > REGISTRY && type(index) == LuaType.NUMBER
        ? Double.longBitsToDouble(Structures.content(value(index)))
        : CFunction.TONUMBER.toDouble(thread, index);
  }

  /// The number without its fraction; one that no long holds is the least, as in C on x86-64.
  long integer(int index) {
    double number = number(index);
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  /// The address of a table, a function or userdata.
  long pointer(int index) {
    return index > REGISTRY && type(index) == LuaType.TABLE
        ? Structures.content(value(index))
        : quick(CFunction.TOPOINTER, index);
  }

  /// The bytes of a string. A number is replaced by its text first; anything else is empty.
  Text text(int index) {
    if (index > REGISTRY && type(index) == LuaType.STRING) {
      return Structures.text(value(index));
    }
    long address = CFunction.TOLSTRING.call(thread, index, scratch.address(), 0);
    return new Text(address, (int) scratch.get(JAVA_LONG, 0));
  }

  /// A copy of [#text] that counts against the limit.
  Bytes bytes(int index) {
    Text text = text(index);
    allocator.takeHeap(OBJECT_BYTES + (long) text.length());
    byte[] copy = new byte[text.length()];
    text.copyTo(copy, 0);
    return Bytes.of(copy);
  }

  /// [#text] up to its first zero, one character a byte; counts against the limit.
  String string(int index) {
    Text text = text(index).untilZero();
    allocator.takeHeap(OBJECT_BYTES + 4L * text.length()); // messages are copied on their way
    return text.toString();
  }

  /// `#` of a table.
  int length(int table) {
    return (int) quick(CFunction.OBJLEN, table);
  }

  void pushCopy(int index) {
    quick(CFunction.PUSHVALUE, index);
  }

  void pushNil() {
    push(LuaType.NIL, 0);
  }

  void pushBoolean(boolean value) {
    push(LuaType.BOOLEAN, value ? 1 : 0);
  }

  void pushNumber(double value) {
    push(LuaType.NUMBER, Double.doubleToRawLongBits(value));
  }

  void pushPointer(long address) {
    push(LuaType.POINTER, address);
  }

  private void push(LuaType type, long content) {
    long top = Structures.top(thread);
    Structures.set(top, type, content);
    Structures.top(thread, top + VALUE_BYTES);
  }

  void push(Text text) {
    allocator.requireRoom(text.length());
    pace.noteString(text.length());
    CFunction.PUSHLSTRING.call(thread, text.address(), text.length(), 0);
  }

  void push(Bytes bytes) {
    push(bytes.array(), bytes.length());
  }

  /// Pushes a string of one byte a character.
  void push(String text) {
    push(text.getBytes(ISO_8859_1), text.length());
  }

  /// Pushes the first `length` of `bytes`.
  void push(byte[] bytes, int length) {
    if (length <= SCRATCH_BYTES) {
      pushThrough(scratch, bytes, length);
      return;
    }
    allocator.requireRoom(length);
    try (Arena arena = Arena.ofConfined()) {
      pushThrough(arena.allocate(length), bytes, length);
    }
  }

  private void pushThrough(MemorySegment buffer, byte[] bytes, int length) {
    MemorySegment.copy(bytes, 0, buffer, JAVA_BYTE, 0, length);
    push(new Text(buffer.address(), length));
  }

  /// Pushes a new table with room for so many `elements` from index 1 on.
  void pushTable(int elements) {
    allocator.requireRoom(16L * elements);
    CFunction.CREATETABLE.call(thread, elements, 0, 0);
  }

  /// Replaces the key on top by its value in `table`.
  void get(int table) {
    quick(CFunction.RAWGET, table);
  }

  /// Pushes an element of `table`.
  void get(int table, int key) {
    CFunction.RAWGETI.quick(thread, table, key, 0);
  }

  /// Pushes a field of `table` and tells its type. No script may have chosen `key`.
  LuaType get(int table, String key) {
    pushFieldName(key);
    get(below(table));
    return type(-1);
  }

  /// Takes a key and, on top, a value, and puts them into `table`.
  ///
  /// @throws LuaError if no table can have that key
  void set(int table) {
    LuaType key = type(-2);
    if (key == LuaType.NIL || (key == LuaType.NUMBER && Double.isNaN(number(-2)))) {
      throw LuaError.plain(key == LuaType.NIL ? "table index is nil" : "table index is NaN");
    }
    allocator.requireRoom(0);
    CFunction.RAWSET.call(thread, table, 0, 0);
  }

  /// Takes the top and makes it an element of `table`.
  void set(int table, int key) {
    allocator.requireRoom(0);
    CFunction.RAWSETI.call(thread, table, key, 0);
  }

  /// Takes the top and makes it a field of `table`. No script may have chosen `key`.
  void set(int table, String key) {
    pushFieldName(key);
    insert(-2);
    CFunction.RAWSET.call(thread, below(table), 0, 0);
  }

  private void pushFieldName(String name) {
    Integer reference = fieldNames.get(name);
    if (reference == null) {
      push(name);
      reference = keep();
      fieldNames.put(name, reference);
    }
    pushKept(reference);
  }

  /// Replaces the key on top, nil at first, by the next one of `table` and its value; after the
  /// last it takes the key and is false. Neither the key nor the table may change meanwhile.
  boolean next(int table) {
    return (int) quick(CFunction.NEXT, table) != 0;
  }

  /// Pushes the metatable of a value, if it has one.
  boolean pushMetatable(int index) {
    return (int) quick(CFunction.GETMETATABLE, index) != 0;
  }

  /// Pushes a field of a value's metatable, if there is one.
  boolean pushMetafield(int index, String key) {
    if (!pushMetatable(index)) {
      return false;
    }
    boolean isThere = get(-1, key) != LuaType.NIL;
    remove(-2);
    if (!isThere) {
      pop(1);
    }
    return isThere;
  }

  /// Takes the top, a table or nil, and makes it the metatable of a value.
  void setMetatable(int index) {
    quick(CFunction.SETMETATABLE, index);
  }

  /// Takes the top, which is not nil, and keeps it from the collector; [#pushKept] finds it by the
  /// result.
  int keep() {
    LuaType type = type(-1);
    long content = Structures.content(value(-1));
    int reference = (int) CFunction.REF.call(thread, REGISTRY, 0, 0);
    if (reference >= keptTypes.length) {
      keptTypes = Arrays.copyOf(keptTypes, 2 * reference);
      keptContents = Arrays.copyOf(keptContents, 2 * reference);
    }
    keptTypes[reference] = type;
    keptContents[reference] = content;
    return reference;
  }

  void pushKept(int reference) {
    push(keptTypes[reference], keptContents[reference]);
  }

  void release(int reference) {
    CFunction.UNREF.call(thread, REGISTRY, reference, 0);
  }

  /// Where the value at `index` of the stack itself is, or would be.
  private long value(int index) {
    return index > 0
        ? Structures.base(thread) + (index - 1L) * VALUE_BYTES
        : Structures.top(thread) + (long) index * VALUE_BYTES;
  }

  /// What `index` becomes by one push.
  private static int below(int index) {
    return index < 0 && index > REGISTRY ? index - 1 : index;
  }

  private long quick(CFunction function, long argument) {
    return function.quick(thread, argument, 0, 0);
  }
}
