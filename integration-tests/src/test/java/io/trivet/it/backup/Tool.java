package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.backup.Backup;
import io.trivet.cli.backup.Restore;
import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.doctor.Doctor;
import io.trivet.cli.export.Export;
import io.trivet.cli.importing.Import;
import io.trivet.cli.mirror.Mirror;
import io.trivet.cli.tier.TierCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import picocli.CommandLine;

/// `kv backup`, `kv cluster`, `kv restore`, `kv export`, `kv import` or `kv doctor`, run to its end
/// without a process of its own.
///
/// @param output all it printed
public record Tool(int exitCode, String output) {

  public static Tool backup(Object... words) {
    return run(new Backup(), words);
  }

  static Tool cluster(Object... words) {
    return run(new Cluster(), words);
  }

  /// The page of `kv doctor`.
  public static String doctor(String address) {
    return run(new Doctor(), address).output();
  }

  public static Tool export(Object... words) {
    return run(new Export(), words);
  }

  static Tool importing(Object... words) {
    return run(new Import(), words);
  }

  public static Tool mirror(Object... words) {
    return run(new Mirror(), words);
  }

  /// Runs `kv tier`.
  public static Tool tier(Object... words) {
    return run(new TierCommands(), words);
  }

  public static Tool restore(Object... words) {
    return run(new Restore(), words);
  }

  /// What it printed; it must have succeeded.
  public String success() {
    assertThat(exitCode).as(output).isZero();
    return output;
  }

  /// What it printed; it must have failed.
  public String failure() {
    assertThat(exitCode).as(output).isEqualTo(1);
    return output;
  }

  private static Tool run(Object command, Object... words) {
    return runInto(new StringWriter(), command, words);
  }

  /// Runs any subcommand, whose output another thread may read meanwhile.
  public static Tool runInto(StringWriter text, Object command, Object... words) {
    PrintWriter out = new PrintWriter(text, true);
    int exitCode =
        new CommandLine(command)
            .setOut(out)
            .setErr(out)
            .setExecutionExceptionHandler((failure, _, _) -> {
              if (!(failure instanceof IOException)) {
                throw failure;
              }
              out.println(failure.getMessage());
              return 1;
            })
            .execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
    return new Tool(exitCode, text.toString());
  }
}
