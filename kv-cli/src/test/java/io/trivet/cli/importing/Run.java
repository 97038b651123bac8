package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/// `kv import`, run to its end in this process.
///
/// @param output all it printed, the message of a failure too
record Run(int exitCode, String output) {
  static Run of(Object source, int port, Path workDir, String... options) {
    return printingTo(new StringWriter(), source, port, workDir, options);
  }

  static Run printingTo(
      StringWriter printed, Object source, int port, Path workDir, String... options) {
    List<String> words =
        new ArrayList<>(
            List.of(source.toString(), "--to", "" + port, "--work-dir", workDir.toString()));
    words.addAll(List.of("--max-pause", "20000")); // the machine may be busy
    words.addAll(List.of(options));
    return execute(printed, words);
  }

  static Run intoFolder(Path source, Path dir, Path workDir, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(List.of(source.toString(), "--dir=" + dir, "--work-dir=" + workDir));
    return execute(new StringWriter(), words);
  }

  private static Run execute(StringWriter printed, List<String> words) {
    PrintWriter out = new PrintWriter(printed, true);
    int exitCode =
        new CommandLine(new Import())
            .setOut(out)
            .setErr(out)
            .setExecutionExceptionHandler((failure, _, _) -> {
              if (!(failure instanceof IOException)) {
                throw failure;
              }
              out.println(failure.getMessage());
              return 1;
            })
            .execute(words.toArray(String[]::new));
    return new Run(exitCode, printed.toString());
  }

  /// What it printed, if it has succeeded.
  String success() {
    assertThat(exitCode).as(output).isZero();
    return output;
  }

  /// What it printed, if it has failed.
  String failure() {
    assertThat(exitCode).as(output).isOne();
    return output;
  }
}
