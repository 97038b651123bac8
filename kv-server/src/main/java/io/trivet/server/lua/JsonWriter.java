package io.trivet.server.lua;

import java.util.HexFormat;

/// `cjson.encode`.
///
/// Threads: the interpreter's.
final class JsonWriter {
  static final String ESCAPED = "\"\\/\b\f\n\r\t";
  static final String ESCAPES = "\"\\/bfnrt";

  private static final int NUMBER_BYTES = 32;

  private final LuaState state;
  private final LuaStack lua;
  private final long digits;
  private final long numberFormat;
  private long settings;

  JsonWriter(LuaState state) {
    this.state = state;
    this.lua = state.stack();
    this.digits = state.arena().allocate(NUMBER_BYTES).address();
    this.numberFormat = state.arena().allocateFrom("%.*g").address();
  }

  /// Pushes the JSON of the value at `index`, which is positive.
  void pushText(int index, long settings) {
    this.settings = settings;
    Output json = new Output(state);
    write(index, 0, json);
    json.push();
  }

  private void write(int index, int depth, Output json) {
    switch (lua.type(index)) {
      case STRING -> writeString(lua.text(index), json);
      case NUMBER -> writeNumber(index, json);
      case BOOLEAN -> json.add(lua.isTrue(index) ? "true" : "false");
      case NIL, POINTER -> json.add("null");
      case TABLE -> writeTable(index, depth + 1, json);
      case NONE, FUNCTION, USERDATA, THREAD -> throw refused(index, "type not supported");
    }
  }

  private static void writeString(Text text, Output json) {
    json.add('"');
    for (int i = 0; i < text.length(); i++) {
      int value = text.at(i);
      int escape = ESCAPED.indexOf(value);
      if (escape >= 0) {
        json.add('\\');
        json.add(ESCAPES.charAt(escape));
      } else if (value < ' ' || value == 0x7f) {
        json.add("\\u" + HexFormat.of().toHexDigits(value, 4));
      } else {
        json.add(value);
      }
    }
    json.add('"');
  }

  private void writeNumber(int index, Output json) {
    state.run().spend(50);
    double value = lua.number(index);
    if (Double.isFinite(value)) {
      int precision = JsonOption.PRECISION.get(settings);
      int length = CFunction.print(digits, NUMBER_BYTES, numberFormat, precision, value);
      json.add(new Text(digits, length));
      return;
    }
    switch (JsonOption.ENCODE_INVALID_NUMBERS.get(settings)) {
      case 0 -> throw refused(index, "must not be NaN or Inf");
      case 1 -> json.add(Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf");
      default -> json.add("null");
    }
  }

  private void writeTable(int table, int depth, Output json) {
    if (depth > Math.min(JsonOption.ENCODE_DEPTH.get(settings), JsonOption.DEEPEST)
        || !lua.hasRoom(3)) {
      throw LuaError.of("Cannot serialise, excessive nesting (" + depth + ")");
    }
    long length = arrayLength(table);
    if (length <= 0) {
      writeObject(table, depth, json);
      return;
    }
    for (int i = 1; i <= length; i++) {
      json.add(i == 1 ? '[' : ',');
      lua.get(table, i);
      write(lua.top(), depth, json);
      lua.pop(1);
    }
    json.add(']');
  }

  /// Not positive for a table that is written as an object.
  private long arrayLength(int table) {
    TableShape shape = TableShape.of(state, table);
    long ratio = JsonOption.SPARSE_RATIO.get(settings);
    long dense = Math.max(shape.count() * ratio, JsonOption.SPARSE_SAFE.get(settings));
    if (ratio == 0 || shape.highestIndex() <= dense) {
      return shape.highestIndex();
    }
    if (JsonOption.SPARSE_AS_OBJECT.get(settings) == 0) {
      throw refused(table, "excessively sparse array");
    }
    return -1;
  }

  private void writeObject(int table, int depth, Output json) {
    int key = lua.top() + 1;
    String separator = "";
    json.add('{');
    for (lua.pushNil(); lua.next(table); lua.pop(1)) {
      json.add(separator);
      separator = ",";
      if (lua.type(key) == LuaType.STRING) {
        writeString(lua.text(key), json);
      } else if (lua.type(key) == LuaType.NUMBER) {
        json.add('"');
        writeNumber(key, json);
        json.add('"');
      } else {
        throw refused(key, "table key must be a number or string");
      }
      json.add(':');
      write(key + 1, depth, json);
    }
    json.add('}');
  }

  private LuaError refused(int index, String reason) {
    return LuaError.of("Cannot serialise " + lua.type(index) + ": " + reason);
  }
}
