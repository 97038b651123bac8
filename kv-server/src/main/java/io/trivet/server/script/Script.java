package io.trivet.server.script;

import io.trivet.server.lua.Chunk;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.util.EnumSet;
import java.util.Set;

/// Something that can be run: a script of EVAL, or a function.
///
/// @param chunk its code; of a function, that of its library
/// @param name the SHA-1 of a script, or the name of a function as it was registered
/// @param text as its client sent it, with the `#!` line; empty for a function
public record Script(Kind kind, Chunk chunk, String name, Set<ScriptFlag> flags, Bytes text) {

  /// Where it comes from.
  public enum Kind {
    /// A script without `#!`. Nothing is known of it before it runs: each command is judged alone.
    PLAIN,
    /// A script with `#!`, which is taken to write unless it says otherwise.
    DECLARED,
    /// A function, of which the same holds.
    FUNCTION
  }

  /// The script of a text, which has not been compiled.
  ///
  /// @throws CommandError if its first line is a `#!` line that makes no sense
  static Script of(String sha, Bytes text) {
    if (!Shebang.begins(text)) {
      return new Script(Kind.PLAIN, new Chunk(text), sha, Set.of(), text);
    }
    Shebang shebang = Shebang.of(text, ErrorText.SHEBANG_INVALID);
    if (!shebang.engine().equals("lua")) {
      throw new CommandError(ErrorText.SHEBANG_ENGINE, "#!" + shebang.engine());
    }
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    shebang.options().forEach(option -> addFlags(option, flags));
    return new Script(Kind.DECLARED, shebang.code(), sha, flags, text);
  }

  private static void addFlags(String option, Set<ScriptFlag> flags) {
    if (!option.startsWith("flags=")) {
      throw new CommandError(ErrorText.SHEBANG_OPTION, option);
    }
    String words = option.substring("flags=".length());
    for (String word : words.isEmpty() ? new String[0] : words.split(",", -1)) {
      ScriptFlag flag = ScriptFlag.named(word);
      if (flag == null) {
        throw new CommandError(ErrorText.SHEBANG_FLAG, word);
      }
      flags.add(flag);
    }
  }

  /// Whether it has declared a flag.
  public boolean has(ScriptFlag flag) {
    return flags.contains(flag);
  }

  /// Whether it counts as a write before it has run.
  public boolean declaresWrites() {
    return kind != Kind.PLAIN && !has(ScriptFlag.NO_WRITES);
  }
}
