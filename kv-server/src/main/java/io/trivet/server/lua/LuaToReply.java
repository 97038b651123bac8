package io.trivet.server.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a reply of what a script has returned. It looks past metatables, so no script runs.
///
/// Threads: the interpreter's.
final class LuaToReply {

  /// Whoever writes a reply does so by recursion.
  private static final int DEEPEST = 200;

  private static final int FORMAT_LENGTH = 3;

  private final LuaState state;
  private final LuaStack lua;

  LuaToReply(LuaState state) {
    this.state = state;
    this.lua = state.stack();
  }

  /// The reply that the value on top is.
  Reply convert() {
    return convert(lua.top(), 0);
  }

  private Reply convert(int index, int depth) {
    state.allocator().takeHeap(LuaStack.OBJECT_BYTES);
    state.run().spend(10);
    return switch (lua.type(index)) {
      case STRING -> Reply.bulk(lua.bytes(index));
      case NUMBER -> Reply.integer(lua.integer(index));
      case BOOLEAN -> truth(lua.isTrue(index));
      case TABLE -> table(index, depth);
      case NONE, NIL, POINTER, FUNCTION, USERDATA, THREAD -> Reply.absent();
    };
  }

  private Reply truth(boolean value) {
    if (state.run().protocol() == 3) {
      return Reply.truth(value);
    }
    return value ? Reply.integer(1) : Reply.absent();
  }

  private Reply table(int table, int depth) {
    if (depth == DEEPEST || !lua.hasRoom(16)) {
      return Reply.error("ERR reached lua stack limit");
    }
    int top = lua.top();
    Reply tagged = tagged(table, depth);
    lua.setTop(top);
    return tagged != null ? tagged : array(table, depth);
  }

  /// What a field of the table says that it is, if one does. Leaves the fields on the stack.
  private @Nullable Reply tagged(int table, int depth) {
    if (lua.get(table, "err") == LuaType.STRING) {
      return Reply.error(Lines.join(Lines.trim("-" + lua.string(-1))).substring(1));
    }
    if (lua.get(table, "ok") == LuaType.STRING) {
      return Reply.simple(Lines.join(lua.string(-1)));
    }
    if (lua.get(table, "double") == LuaType.NUMBER) {
      return Reply.number(lua.number(-1));
    }
    if (lua.get(table, "big_number") == LuaType.STRING) {
      return Reply.bigNumber(Lines.join(new String(lua.bytes(-1).array(), ISO_8859_1)));
    }
    if (lua.get(table, "verbatim_string") == LuaType.TABLE
        && lua.get(-1, "format") == LuaType.STRING
        && lua.get(-2, "string") == LuaType.STRING) {
      Bytes text = lua.bytes(-1);
      return new Reply.Verbatim((lua.string(-2) + "   ").substring(0, FORMAT_LENGTH), text);
    }
    if (lua.get(table, "map") == LuaType.TABLE) {
      return Reply.map(fields(true, depth));
    }
    return lua.get(table, "set") == LuaType.TABLE ? Reply.set(fields(false, depth)) : null;
  }

  /// The keys of the table on top, each with its value or without.
  private List<Reply> fields(boolean withValues, int depth) {
    List<Reply> flat = new ArrayList<>();
    int table = lua.top();
    lua.pushNil();
    while (lua.next(table)) {
      flat.add(convert(table + 1, depth + 1));
      if (withValues) {
        flat.add(convert(table + 2, depth + 1));
      }
      lua.pop(1);
    }
    return flat;
  }

  private Reply array(int table, int depth) {
    List<Reply> elements = new ArrayList<>();
    int element = lua.top() + 1;
    for (lua.get(table, 1); !lua.isNil(element); lua.get(table, elements.size() + 1)) {
      elements.add(convert(element, depth + 1));
      lua.pop(1);
    }
    lua.pop(1);
    return Reply.array(elements);
  }
}
