package io.trivet.cli;

import io.trivet.cli.backup.Backup;
import io.trivet.cli.backup.Restore;
import io.trivet.cli.bench.Bench;
import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.cluster.FinalizeUpgrade;
import io.trivet.cli.cluster.Verify;
import io.trivet.cli.doctor.Doctor;
import io.trivet.cli.drill.Drill;
import io.trivet.cli.export.Export;
import io.trivet.cli.group.Group;
import io.trivet.cli.importing.Import;
import io.trivet.cli.log.Log;
import io.trivet.cli.mirror.Mirror;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.tier.TierCommands;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Help;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// The `kv` command: parses the command line and runs one subcommand.
///
/// [ExitStatus] lists the exit codes. Stdout carries the result and nothing else; errors go to
/// stderr.
@Command(
    name = "kv",
    description = "Runs, operates and tests Trivet, a Redis-protocol sharded key-value server.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND")
public final class Main {
  private static final List<Class<?>> SUBCOMMANDS =
      List.of(
          ServerCommand.class,
          Cluster.class,
          Group.class,
          Doctor.class,
          Drill.class,
          Verify.class,
          FinalizeUpgrade.class,
          Backup.class,
          Restore.class,
          Import.class,
          Export.class,
          Mirror.class,
          TierCommands.class,
          Bench.class,
          Log.class,
          Completion.class,
          HelpCommand.class,
          ManPage.class,
          AotTraining.class);

  private Main() {}

  /// Runs the command line and ends the process with its exit code.
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // programs read our numbers, and not all locales have 0 to 9
    // Protobuf warns of a flaw in SOFAJRaft's generated classes, against which RpcFrame guards.
    System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
    if (args.length == 2 && args[0].equals(ServerCommand.NAME) && args[1].startsWith("/")) {
      System.exit(serve(args[1]));
    }
    CommandLine line = commandLineFor(args);
    System.exit(line.execute(AtSigns.escape(ServerCommand.shieldValues(args))));
  }

  /// A configuration file alone needs no parser, whose classes are too old for the AOT cache.
  private static int serve(String file) {
    try {
      return ServerCommand.run(List.of(file));
    } catch (IOException e) {
      System.err.println(message(e, List.of(file)));
    } catch (RuntimeException e) {
      e.printStackTrace(System.err);
    }
    return ExitCode.SOFTWARE;
  }

  private static String message(Exception failure, List<String> args) {
    return "kv: " + Redaction.apply(FileFailure.text(failure), args);
  }

  /// The whole command with its subcommands and its way to tell errors, ready to execute.
  static CommandLine commandLine() {
    return commandLine(_ -> true);
  }

  /// Building every subcommand takes longer than most commands do, so it builds only those that the
  /// arguments may name.
  static CommandLine commandLineFor(String... args) {
    List<String> words = List.of(args);
    Predicate<Class<?>> isNamed = type -> words.contains(type.getAnnotation(Command.class).name());
    boolean needsAll =
        words.stream().anyMatch(word -> word.startsWith("@"))
            || Stream.of(Completion.class, ManPage.class, AotTraining.class).anyMatch(isNamed);
    return needsAll ? commandLine() : commandLine(isNamed);
  }

  /// What the list of commands shows of one.
  private static CommandSpec outline(Class<?> type) {
    Command declared = type.getAnnotation(Command.class);
    CommandSpec spec = CommandSpec.create().name(declared.name());
    spec.usageMessage()
        .header(declared.header())
        .description(declared.description())
        .hidden(declared.hidden());
    return spec;
  }

  private static CommandLine commandLine(Predicate<Class<?>> isNeeded) {
    CommandLine line = new CommandLine(new Main());
    for (Class<?> type : SUBCOMMANDS) {
      boolean hasAliases = type.getAnnotation(Command.class).aliases().length > 0;
      line.addSubcommand(hasAliases || isNeeded.test(type) ? type : outline(type));
    }
    line.setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(Main::tellUsageError)
        .setExecutionExceptionHandler(Main::tellFailure);
    ServerCommand.passWords(line);
    HelpFlag.install(line);
    line.getCommandSpec()
        .usageMessage()
        .footerHeading("%nExit codes:%n")
        .footer(
            Stream.of(ExitStatus.values())
                .map(status -> "%5d  %s".formatted(status.code(), status.meaning()))
                .toArray(String[]::new));
    return line;
  }

  private static int tellUsageError(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    var err = command.getErr();
    err.println("kv: " + Redaction.apply(String.valueOf(wrong.getMessage()), List.of(args)));
    if (!UnmatchedArgumentException.printSuggestions(wrong, err)) {
      Help help = command.getHelp();
      err.print(help.commandListHeading() + help.commandList());
    }
    err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
    return ExitCode.USAGE;
  }

  /// An accident of the world is told in one line; anything else is a bug and keeps its stack
  /// trace.
  private static int tellFailure(Exception failure, CommandLine command, ParseResult parsed)
      throws Exception {
    if (failure instanceof IOException) {
      command.getErr().println(message(failure, parsed.expandedArgs()));
      return ExitCode.SOFTWARE;
    }
    throw failure;
  }
}
