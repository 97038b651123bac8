package io.trivet.server.config;

import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes the configuration of a node out of the defaults, a file, and the arguments of the command
/// line, each overriding the one before.
///
/// Threads: one.
public final class ConfigLoader {
  /// Directives of Redis that this server refuses, with the reason.
  private static final Map<String, String> REFUSED =
      Map.of(
          "loadmodule", "modules cannot be loaded",
          "sentinel", "Sentinel mode is not supported");

  /// Directives that Redis reads without using them.
  private static final Set<String> IGNORED =
      Set.of("list-max-ziplist-entries", "list-max-ziplist-value", "lua-replicate-commands");

  /// Stands for a file in messages.
  private static final Path STANDARD_INPUT = Path.of("standard input");

  private final ConfigProblems problems = new ConfigProblems();
  private final ConfigPlaces places = new ConfigPlaces();
  private final Set<Option<?>> inFile = new HashSet<>();
  private final Set<Option<?>> onCommandLine = new HashSet<>();
  private final Set<Path> filesWithSecrets = new LinkedHashSet<>();
  private final Set<List<Object>> usersByFile = new HashSet<>();
  private final Map<String, String> userPlaces = new HashMap<>();
  private final Set<String> withoutEffect = new HashSet<>();
  private final List<String> warnings = new ArrayList<>();
  private ConfigValues values = ConfigValues.defaults();

  private ConfigLoader() {}

  /// Reads the configuration.
  ///
  /// @param file the configuration file, or null for none
  /// @param arguments directives as `--port 7001`, `--port=7001` or `--set port=7001`
  /// @throws ConfigException if anything is unknown, ill-formed or out of range, or does not go
  ///   together
  public static Config load(@Nullable Path file, List<String> arguments) throws ConfigException {
    return load(new ConfigSource(file, null, arguments));
  }

  /// Reads the configuration from where the command line says.
  ///
  /// @throws ConfigException as the other does
  public static Config load(ConfigSource source) throws ConfigException {
    ConfigLoader loader = new ConfigLoader();
    ConfigFile reader = new ConfigFile(loader.problems, loader.warnings::add);
    if (source.file() != null) {
      reader.read(source.file()).forEach(loader::apply);
    }
    if (source.input() != null) {
      reader.read(source.input(), STANDARD_INPUT).forEach(loader::apply);
    }
    new ConfigArguments(loader.problems).read(source.directives()).forEach(loader::apply);
    return loader.finish(source);
  }

  private Config finish(ConfigSource source) throws ConfigException {
    ConfigValues unwritten = ConfigValues.defaults();
    SecretFiles.check(values, problems);
    String password = passwordOfFile();
    if (values.get(SecurityOptions.REQUIREPASS).isEmpty() && !password.isEmpty()) {
      values = values.with(SecurityOptions.REQUIREPASS, password);
      unwritten = unwritten.with(SecurityOptions.REQUIREPASS, password);
    } else if (!password.isEmpty() && !password.equals(values.get(SecurityOptions.REQUIREPASS))) {
      warnings.add(
          "requirepass overrides the different password in requirepass-file: remove one of the two"
              + " directives");
    }
    Set<Option<?>> given = new HashSet<>(inFile);
    given.addAll(onCommandLine);
    ConfigValues stated = values;
    values = RedisEquivalents.apply(values, given, warnings::add);
    for (Option<?> option : Options.all()) {
      if (DurabilityOptions.isAlwaysOff(option, values) && !given.contains(option)) {
        values = switchedOff(values, option);
      }
      if (!values.agrees(stated, option)) {
        unwritten = unwritten.with(option, values);
      }
    }
    Options.all().forEach(this::check);
    FileNames.check(values, places, problems, warnings::add);
    ConfigRelations.check(values, places, problems);
    problems.check();
    filesWithSecrets.forEach(this::warnIfOthersRead);
    warnings.addAll(ConfigRelations.warnings(values));
    warnings.addAll(ClusterOptions.warnings(values));
    warnings.addAll(Options.missed(given, withoutEffect, values));
    ConfiguredValues configured = ClusterWideOptions.configured(values, given);
    return new Config(values, unwritten, source, configured, warnings, userPlaces);
  }

  private static ConfigValues switchedOff(ConfigValues values, Option<?> option) {
    try {
      return values.after(option, List.of("no"), false);
    } catch (BadValueException e) {
      throw new IllegalStateException(option + " does not accept no", e);
    }
  }

  private void apply(Directive directive) {
    String where = directive.origin().where();
    Option<?> option = Options.named(directive.name());
    if (REFUSED.containsKey(directive.name())) {
      problems.add(where, directive.name() + ": " + REFUSED.get(directive.name()));
    } else if (option != null) {
      apply(option, directive);
      if (!option.hasEffect()) {
        withoutEffect.add(option.name());
      }
    } else if (IGNORED.contains(directive.name())) {
      withoutEffect.add(directive.name());
    } else {
      String hint = NearestName.hint(directive.name(), Options.names().keySet());
      problems.add(where, "unknown directive " + directive.name() + hint);
    }
  }

  private void apply(Option<?> option, Directive directive) {
    if (option.isSecret()
        && directive.origin() instanceof Origin.FileLine line
        && !line.file().equals(STANDARD_INPUT)) {
      filesWithSecrets.add(line.file());
    }
    try {
      boolean isAgain =
          switch (directive.origin()) {
            case Origin.FileLine _ -> !inFile.add(option);
            case Origin.CommandLine _ -> !onCommandLine.add(option);
          };
      requireNewUser(option, directive);
      values = values.after(option, directive.words(), isAgain);
      warnIfExposed(option, directive);
      places.add(option, directive.origin().where(), isAgain);
      if (option.equals(SecurityOptions.USER)) {
        userPlaces.put(directive.words().getFirst(), directive.origin().where());
      }
    } catch (BadValueException refused) {
      String name = directive.name();
      problems.add(
          directive.origin().where(), name + ": " + refused.reason() + commentHint(directive));
    }
  }

  /// Another file may define a user again: CONFIG REWRITE writes all into the main one.
  private void requireNewUser(Option<?> option, Directive directive) throws BadValueException {
    if (option.equals(SecurityOptions.USER)
        && directive.origin() instanceof Origin.FileLine line
        && !directive.words().isEmpty()
        && !usersByFile.add(List.of(line.file(), directive.words().getFirst()))) {
      throw new BadValueException(
          "Duplicate user found. A user can only be defined once in config files");
    }
  }

  private void warnIfExposed(Option<?> option, Directive directive) {
    if (option.isSecret()
        && directive.origin() instanceof Origin.CommandLine
        && !directive.words().equals(List.of(""))) {
      warnings.add(
          option.name()
              + " is on the command line, where every user of this machine can read it: on a shared"
              + " machine, put it in a file");
    }
  }

  /// What is refused may be overridden, so only the value that holds in the end is looked at.
  private void check(Option<?> option) {
    try {
      values.check(option);
    } catch (BadValueException refused) {
      problems.add(places.last(option), option.name() + ": " + refused.reason());
    }
  }

  private static String commentHint(Directive directive) {
    boolean isLikely =
        directive.origin() instanceof Origin.FileLine
            && directive.words().stream().skip(1).anyMatch(word -> word.startsWith("#"));
    return isLikely ? "; a comment needs a line of its own" : "";
  }

  private String passwordOfFile() {
    String name = values.get(SecurityOptions.REQUIREPASS_FILE);
    if (name.isEmpty()) {
      return "";
    }
    try {
      Path file = Path.of(DirectiveText.unicode(name));
      warnIfOthersRead(file);
      String text = FileText.read(file);
      String password = text.lines().findFirst().orElse("");
      if (password.isEmpty()) {
        problems.add("requirepass-file", "the first line of " + file + " is empty");
      }
      if (!DirectiveText.isUtf8(password)) {
        warnings.add(FileText.encodingWarning(file + ":1"));
      }
      return password;
    } catch (IOException | InvalidPathException unreadable) {
      problems.add("requirepass-file", "cannot read " + FileFailure.text(unreadable));
      return "";
    }
  }

  private void warnIfOthersRead(Path file) {
    try {
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (view != null && isExposed(file, view.readAttributes().permissions())) {
        warnings.add("others can read the password in " + file + ": chmod 600 it");
      }
    } catch (IOException unreadable) {
      warnings.add("cannot tell who can read " + file + ": " + unreadable.getMessage());
    }
  }

  /// A read-only file, such as a mounted Secret, may reach the server only through its group.
  private static boolean isExposed(Path file, Set<PosixFilePermission> permissions) {
    return permissions.contains(PosixFilePermission.OTHERS_READ)
        || (permissions.contains(PosixFilePermission.GROUP_READ) && Files.isWritable(file));
  }
}
