package io.trivet.server.lua;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Pushes a command's reply as the value that a script sees of it.
///
/// Threads: the interpreter's.
final class ReplyToLua {

  /// The field that marks an error table as a command's own answer.
  static final String OF_COMMAND = "ignore_error_stats_update";

  private final LuaState state;
  private final LuaStack lua;

  ReplyToLua(LuaState state) {
    this.state = state;
    this.lua = state.stack();
  }

  /// Pushes `reply` as a client of RESP2, or of RESP3, would understand it.
  void push(Reply reply, boolean isResp3) {
    switch (reply) {
      case Reply.Bulk(Bytes value) -> lua.push(value);
      case Reply.BulkText(String text) -> lua.push(text);
      case Reply.Int64(long value) -> lua.pushNumber((double) value);
      case Reply.Absent _ -> pushBulk(null, isResp3);
      case Reply.Simple(String text) -> {
        lua.push(text);
        wrap("ok");
      }
      case Reply.Failure(String text) -> {
        pushError(text);
        lua.pushBoolean(true);
        lua.set(-2, OF_COMMAND);
      }
      case Reply.Float64(double value) when isResp3 -> {
        lua.pushNumber(value);
        wrap("double");
      }
      case Reply.Float64(double value) -> lua.push(Float64Text.format(value));
      case Reply.Decimal(String digits) when isResp3 ->
          push(Reply.number(Float64Text.parse(Bytes.utf8(digits))), true);
      case Reply.Decimal(String digits) -> lua.push(digits);
      case Reply.Truth(boolean value) when isResp3 -> lua.pushBoolean(value);
      case Reply.Truth(boolean value) -> lua.pushNumber(value ? 1 : 0);
      case Reply.BigNumber(String digits) -> {
        lua.push(digits);
        if (isResp3) {
          wrap("big_number");
        }
      }
      case Reply.Verbatim(String format, Bytes text) -> pushVerbatim(format, text, isResp3);
      case Reply.Aggregate(Reply.Form form, List<? extends Reply> all) ->
          pushAll(form, all.size(), i -> push(all.get(i), isResp3), isResp3);
      case Reply.Bulks(Reply.Form form, List<? extends @Nullable Bytes> all) ->
          pushAll(form, all.size(), i -> pushBulk(all.get(i), isResp3), isResp3);
      case Reply.Attributed(_, Reply plain) -> push(plain, isResp3);
      case Reply.Several(List<? extends Reply> all) ->
          push(all.isEmpty() ? Reply.absent() : all.getFirst(), isResp3);
    }
  }

  /// Pushes `{err = line}`; a line of one word gets `ERR` before it.
  void pushError(String line) {
    int blank = line.indexOf(' ');
    String word = blank < 0 ? "ERR" : line.substring(0, blank);
    lua.push(word + " " + Lines.trim(line.substring(blank + 1)));
    wrap("err");
  }

  /// Replaces the top by a table that has it as its `field`.
  void wrap(String field) {
    lua.pushTable(0);
    lua.insert(-2);
    lua.set(-2, field);
  }

  private void pushBulk(@Nullable Bytes value, boolean isResp3) {
    if (value != null) {
      lua.push(value);
    } else if (isResp3) {
      lua.pushNil();
    } else {
      lua.pushBoolean(false);
    }
  }

  private void pushVerbatim(String format, Bytes text, boolean isResp3) {
    lua.push(text);
    if (isResp3) {
      wrap("string");
      lua.push(format);
      lua.set(-2, "format");
      wrap("verbatim_string");
    }
  }

  private void pushAll(Reply.Form form, int count, IntConsumer element, boolean isResp3) {
    if (!lua.hasRoom(8)) {
      throw LuaError.plain("reached lua stack limit");
    }
    if (isResp3 && (form == Reply.Form.MAP || form == Reply.Form.MAP_OR_PAIRS)) {
      pushFields("map", count / 2, i -> element.accept(2 * i), i -> element.accept(2 * i + 1));
    } else if (isResp3 && form == Reply.Form.SET) {
      pushFields("set", count, element, _ -> lua.pushBoolean(true));
    } else if (form == (isResp3 ? Reply.Form.PAIRS : Reply.Form.MAP_OR_PAIRS)) {
      pushArray(count / 2, pair -> pushArray(2, i -> element.accept(2 * pair + i)));
    } else {
      pushArray(count, element);
    }
  }

  private void pushFields(String kind, int count, IntConsumer key, IntConsumer value) {
    lua.pushTable(0);
    for (int i = 0; i < count; i++) {
      state.run().spend(2L * Run.STEPS_PER_ELEMENT);
      key.accept(i);
      value.accept(i);
      lua.set(-3);
    }
    wrap(kind);
  }

  private void pushArray(int count, IntConsumer element) {
    lua.pushTable(count);
    for (int i = 0; i < count; i++) {
      state.run().spend(Run.STEPS_PER_ELEMENT);
      element.accept(i);
      lua.set(-2, i + 1);
    }
  }
}
