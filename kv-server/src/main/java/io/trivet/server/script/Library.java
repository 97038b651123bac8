package io.trivet.server.script;

import io.trivet.server.lua.Chunk;
import io.trivet.server.lua.RegisteredFunction;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A library of functions whose code has run.
///
/// @param text as it was loaded, with its first line
/// @param functions in the order of their registration
public record Library(Bytes name, Bytes text, List<Member> functions) {

  /// A function of a library.
  public record Member(Script script, @Nullable Bytes description) {}

  /// Runs the code of a library.
  @FunctionalInterface
  public interface Loader {
    /// What the code registers.
    ///
    /// @throws CommandError if it fails
    List<RegisteredFunction> load(Chunk code);
  }

  /// The name that the first line of a text gives.
  ///
  /// @throws CommandError if that line is not as it must be
  public static Bytes nameOf(Bytes text) {
    return name(shebang(text));
  }

  /// The library of a text.
  ///
  /// @throws CommandError if it is none
  public static Library of(Bytes text, Loader loader) {
    Shebang shebang = shebang(text);
    Bytes name = name(shebang);
    List<Member> functions =
        loader.load(shebang.code()).stream().map(each -> member(shebang.code(), each)).toList();
    if (functions.isEmpty()) {
      throw new CommandError(ErrorText.LIBRARY_EMPTY);
    }
    return new Library(name, text, functions);
  }

  private static Shebang shebang(Bytes text) {
    if (!Shebang.begins(text)) {
      throw new CommandError(ErrorText.LIBRARY_NO_METADATA);
    }
    return Shebang.of(text, ErrorText.LIBRARY_METADATA);
  }

  private static Bytes name(Shebang shebang) {
    String name = null;
    for (String option : shebang.options()) {
      if (!option.toLowerCase(Locale.ROOT).startsWith("name=")) {
        throw new CommandError(ErrorText.LIBRARY_METADATA_VALUE, option);
      }
      if (name != null) {
        throw new CommandError(ErrorText.LIBRARY_NAMED_TWICE);
      }
      name = option.substring("name=".length());
    }
    if (name == null) {
      throw new CommandError(ErrorText.LIBRARY_UNNAMED);
    }
    if (!name.matches("\\w+")) {
      throw new CommandError(ErrorText.LIBRARY_NAME);
    }
    if (!shebang.engine().equalsIgnoreCase("lua")) {
      throw new CommandError(ErrorText.LIBRARY_ENGINE, shebang.engine());
    }
    return Bytes.utf8(name);
  }

  private static Member member(Chunk code, RegisteredFunction function) {
    Set<ScriptFlag> flags = EnumSet.allOf(ScriptFlag.class);
    flags.removeIf(flag -> !function.flags().contains(flag.word()));
    return new Member(
        new Script(Script.Kind.FUNCTION, code, function.name(), flags, Bytes.EMPTY),
        function.description());
  }
}
