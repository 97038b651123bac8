package io.trivet.cli.node;

import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Where a subcommand prints its answer: picocli gives it its declaration before it is called.
public final class Printing {
  private Printing() {}

  public static PrintWriter out(@Nullable CommandSpec spec) {
    return Objects.requireNonNull(spec).commandLine().getOut();
  }

  /// Tells on the standard error of something that does not stop the subcommand.
  public static void warn(@Nullable CommandSpec spec, String text) {
    PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
    err.println("kv: warning: " + text);
    err.flush();
  }
}
