package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;

/// `cjson.decode`. Its errors name the tokens as Lua CJSON does.
///
/// Threads: the interpreter's.
final class JsonReader {
  private static final String MARKS = "{}[]:,\0";
  private static final List<String> MARK_NAMES =
      List.of(
          "T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_COLON", "T_COMMA", "T_END");

  private final LuaState state;
  private final LuaStack lua;
  private final Text json;
  private final long settings;
  private int at;

  /// Where the last token begins, or where it went wrong.
  private int tokenAt;

  /// The name of the last token, or what is wrong with it.
  private String token = "";

  /// Whether the last token is a value, which has been pushed.
  private boolean isScalar;

  JsonReader(LuaState state, Text json, long settings) {
    this.state = state;
    this.lua = state.stack();
    this.json = json;
    this.settings = settings;
  }

  /// Pushes the value that the text is.
  void push() {
    if (json.length() >= 2 && (json.at(0) == 0 || json.at(1) == 0)) {
      throw LuaError.of("JSON parser does not support UTF-16 or UTF-32");
    }
    next();
    value(0);
    next();
    expect("T_END", "the end");
  }

  private void value(int depth) {
    if (isScalar) {
      return;
    }
    boolean isObject = token.equals("T_OBJ_BEGIN");
    if (!isObject) {
      expect("T_ARR_BEGIN", "value");
    }
    if (depth >= Math.min(JsonOption.DECODE_DEPTH.get(settings), JsonOption.DEEPEST)
        || !lua.hasRoom(4)) {
      throw LuaError.of(
          "Found too many nested data structures (" + (depth + 1) + ") at character " + at);
    }
    lua.pushTable(0);
    String closer = isObject ? "T_OBJ_END" : "T_ARR_END";
    next();
    for (int count = 0; !token.equals(closer); next()) {
      if (count++ > 0) {
        expect("T_COMMA", isObject ? "comma or object end" : "comma or array end");
        next();
      }
      if (isObject) {
        expect("T_STRING", "object key string");
        next();
        expect("T_COLON", "colon");
        next();
        value(depth + 1);
        lua.set(-3);
      } else {
        value(depth + 1);
        lua.set(-2, count);
      }
    }
  }

  private void expect(String name, String words) {
    if (!token.equals(name)) {
      throw LuaError.of(
          "Expected " + words + " but found " + token + " at character " + (tokenAt + 1));
    }
  }

  private void next() {
    int from = at;
    while (" \t\n\r".indexOf(json.at(at)) >= 0) {
      at++;
    }
    tokenAt = at;
    isScalar = false;
    token = scan(json.at(at));
    state.run().spend(10L + at - from);
  }

  private String scan(int first) {
    int mark = MARKS.indexOf(first);
    if (mark >= 0) {
      at++;
      return MARK_NAMES.get(mark);
    }
    boolean isLenient = JsonOption.DECODE_INVALID_NUMBERS.get(settings) != 0;
    if (first == '"') {
      return string();
    } else if (first == '-' || CharacterClass.isDigit(first)) {
      return isLenient || !isOddNumber() ? number() : "invalid number";
    } else if (skip("true") || skip("false")) {
      lua.pushBoolean(first == 't');
      return scalar("T_BOOLEAN");
    } else if (skip("null")) {
      lua.pushPointer(0);
      return scalar("T_NULL");
    }
    return isLenient && isOddNumber() ? number() : "invalid token";
  }

  private String scalar(String name) {
    isScalar = true;
    return name;
  }

  private boolean skip(String word) {
    boolean isThere = has(word, at, 0);
    at += isThere ? word.length() : 0;
    return isThere;
  }

  private boolean has(String word, int from, int caseBit) {
    for (int i = 0; i < word.length(); i++) {
      if ((json.at(from + i) | caseBit) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /// Whether a number of C begins here that JSON does not have.
  private boolean isOddNumber() {
    int first = json.at(at) == '-' ? at + 1 : at;
    return json.at(at) == '+'
        || (json.at(first) == '0'
            && (has("x", first + 1, 0x20) || CharacterClass.isDigit(json.at(first + 1))))
        || has("inf", first, 0x20)
        || has("nan", first, 0x20);
  }

  /// Lua ends each string with a zero, at which `strtod` stops.
  private String number() {
    double value = CFunction.STRTOD.toDouble(json.address() + at, lua.cell());
    int end = (int) (Text.MEMORY.get(JAVA_LONG, lua.cell()) - json.address());
    if (end == at) {
      return "invalid number";
    }
    at = end;
    lua.pushNumber(value);
    return scalar("T_NUMBER");
  }

  private String string() {
    long heapBytes = state.allocator().heapBytes();
    Output text = new Output(state);
    for (at++; json.at(at) != '"'; ) {
      int value = json.at(at);
      int escape = value == '\\' ? JsonWriter.ESCAPES.indexOf(json.at(at + 1)) : -1;
      if (value != 0 && value != '\\') {
        text.add(value);
        at++;
      } else if (escape >= 0) {
        text.add(JsonWriter.ESCAPED.charAt(escape));
        at += 2;
      } else if (!unicode(text)) {
        tokenAt = at;
        return value == 0
            ? "unexpected end of string"
            : json.at(at + 1) == 'u' ? "invalid unicode escape code" : "invalid escape code";
      }
    }
    at++;
    text.push();
    state.allocator().releaseHeapTo(heapBytes);
    return scalar("T_STRING");
  }

  /// Adds the character that one or two escapes of UTF-16 say, if they do.
  private boolean unicode(Output text) {
    int first = unit(at);
    boolean isPair = first >= 0 && Character.isSurrogate((char) first);
    int second = isPair ? unit(at + 6) : 0;
    if (first < 0 || (isPair && !Character.isSurrogatePair((char) first, (char) second))) {
      return false;
    }
    int point = isPair ? Character.toCodePoint((char) first, (char) second) : first;
    for (byte part : Character.toString(point).getBytes(UTF_8)) {
      text.add(part);
    }
    at += isPair ? 12 : 6;
    return true;
  }

  /// The UTF-16 unit of the escape at `from`, or -1.
  private int unit(int from) {
    int value = has("\\u", from, 0) ? 0 : -1;
    for (int i = from + 2; i < from + 6 && value >= 0; i++) {
      int digit = json.at(i);
      value = HexFormat.isHexDigit(digit) ? 16 * value + HexFormat.fromHexDigit(digit) : -1;
    }
    return value;
  }
}
