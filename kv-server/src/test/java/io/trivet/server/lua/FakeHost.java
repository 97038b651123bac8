package io.trivet.server.lua;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A server without keys that knows ECHO and GET, and stops a script after so many polls.
final class FakeHost implements ScriptHost {
  static final RuntimeException COLD = new RuntimeException("cold");

  final List<String> commands = new ArrayList<>();
  private int pollsLeft;

  FakeHost(int polls) {
    pollsLeft = polls;
  }

  @Override
  public Reply execute(List<Bytes> command, int protocol) {
    commands.add(command.getFirst().toString());
    return switch (commands.getLast()) {
      case "echo" -> Reply.bulk(command.get(1));
      case "get" -> Reply.absent();
      case "scores" -> Reply.pairs(List.of(Reply.bulk("a"), Reply.number(1.5)));
      case "fields" -> Reply.bulkMap(List.of(Bytes.utf8("f"), Bytes.utf8("v")));
      case "many" -> Reply.array(Collections.nCopies(20_000, Reply.bulk("a")));
      case "manyfields" -> Reply.bulkMap(Collections.nCopies(40_000, Bytes.utf8("f")));
      case "cold" -> throw COLD;
      default -> Reply.error("ERR Wrong number of args calling Redis command from script");
    };
  }

  @Override
  public Permission permission(List<Bytes> command) {
    return Permission.GRANTED;
  }

  @Override
  public long randomSeed() {
    return 1;
  }

  @Override
  public double clockSeconds() {
    return 1.5;
  }

  @Override
  public void log(int level, Bytes message) {}

  @Override
  public @Nullable String replicate(int targets) {
    return null;
  }

  @Override
  public @Nullable String poll() {
    return pollsLeft-- > 0 ? null : "ERR stopped";
  }

  /// Runs `script`, and shows its reply in one line with the type marks of RESP3.
  String run(Interpreter interpreter, Chunk script) {
    return show(interpreter.run(script, "SHA", List.of(), List.of(), this).reply());
  }

  static String show(Reply reply) {
    return switch (reply) {
      case Reply.Simple(String text) -> "+" + text;
      case Reply.Failure(String text) -> "-" + text;
      case Reply.Int64(long value) -> ":" + value;
      case Reply.Bulk(Bytes value) -> "$" + show(value);
      case Reply.Absent _ -> "_";
      case Reply.Float64(double value) -> "," + value;
      case Reply.Truth(boolean value) -> value ? "#t" : "#f";
      case Reply.BigNumber(String digits) -> "(" + digits;
      case Reply.Verbatim(String format, Bytes text) -> "=" + format + ":" + show(text);
      case Reply.Aggregate(Reply.Form form, List<? extends Reply> elements) ->
          (form == Reply.Form.MAP ? "%" : form == Reply.Form.SET ? "~" : "*")
              + elements.stream().map(FakeHost::show).toList();
      case Reply.BulkText _, Reply.Decimal _, Reply.Bulks _, Reply.Attributed _, Reply.Several _ ->
          throw new AssertionError(reply);
    };
  }

  private static String show(Bytes bytes) {
    StringBuilder text = new StringBuilder();
    for (byte value : bytes.array()) {
      boolean isPlain = value >= ' ' && value < 0x7f && value != '\\';
      text.append(isPlain ? Character.toString(value) : "\\x%02x".formatted(value));
    }
    return text.toString();
  }
}
