package io.trivet.cli;

import io.trivet.cli.console.Console;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/// `kv server`: runs one node in the foreground until it is told to stop.
///
/// Every directive of the configuration file is an option too, so all words but `--help` go to the
/// server's own parser, which knows them.
@Command(
    name = ServerCommand.NAME,
    mixinStandardHelpOptions = true,
    description = {
      "Runs one node in the foreground until SIGTERM or Ctrl-C.",
      "By default it listens on 127.0.0.1:6379, stores its data in the directory data, and"
          + " serves metrics on its port plus 3000.",
      "Every directive of the configuration file is also an option:",
      "  kv server --port 7001 --dir /var/lib/kv --set appendfsync=always",
      "FILE is a configuration file, such as a redis.conf; - reads one from standard input."
    },
    customSynopsis =
        "kv server [[--config] FILE] [--DIRECTIVE VALUE...]... [--set DIRECTIVE=VALUE...] [-]")
final class ServerCommand implements Callable<Integer> {
  static final String NAME = "server";

  /// Before a word that picocli is to leave alone. No argument of a process can hold it.
  private static final String SHIELD = "\0";

  /// The name of a directive, whose value is the next word.
  private static final Pattern DIRECTIVE = Pattern.compile("--(?!set$)[^=\\s]+");

  @Parameters(arity = "0..*", hidden = true, description = "file and directives")
  private List<String> words = List.of();

  /// Leaves what is no option of ours to the server.
  static void passWords(CommandLine root) {
    Objects.requireNonNull(root.getSubcommands().get(NAME))
        .setUnmatchedOptionsArePositionalParams(true);
  }

  /// The command line with the word behind each directive hidden from picocli, which would read the
  /// value `@w` from a file, and take `-hello` for `-h`. Elsewhere both keep their meaning.
  static String[] shieldValues(String... args) {
    String[] shielded = args.clone();
    for (int i = 2; i < args.length && args[0].equals(NAME); i++) {
      if (DIRECTIVE.matcher(args[i - 1]).matches() && !args[i].startsWith("--")) {
        shielded[i] = SHIELD + args[i];
      }
    }
    return shielded;
  }

  /// What the server is given.
  List<String> words() {
    return words.stream().map(word -> word.replace(SHIELD, "")).toList();
  }

  @Override
  public Integer call() throws IOException {
    return run(words());
  }

  /// Runs a node until it stops, and returns the exit code.
  static int run(List<String> arguments) throws IOException {
    io.trivet.server.Main.run(arguments, node -> Console.of(node)); // a reference would load it now
    return ExitCode.OK;
  }
}
