package io.trivet.cli.importing;

import io.trivet.cli.node.Login;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.node.SourceLoginOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options for a source that runs.
final class LiveOptions {
  @Option(
      names = "--cut-over",
      description =
          "Cut over as soon as the target has caught up and has been compared. By default, press"
              + " Enter to cut over.")
  private boolean cutsOverAtOnce;

  @Option(
      names = "--cut-over-when",
      paramLabel = "FILE",
      description = "Follow the source until this file is created, then cut over.")
  private @Nullable Path signal;

  @Option(
      names = "--max-pause",
      paramLabel = "MS",
      defaultValue = "1000",
      description =
          "How long the cut-over may pause the source's writes (default: ${DEFAULT-VALUE}).")
  private int maxPauseMs;

  @Option(
      names = "--scan",
      description =
          "Copy with SCAN and DUMP instead of PSYNC. This is automatic for Trivet and for a source"
              + " that refuses PSYNC.")
  private boolean scans;

  @Mixin private SourceLoginOptions login = new SourceLoginOptions();

  /// The server that a source names; null if it names files.
  ///
  /// @throws IllegalArgumentException if it is malformed, or does not go with the options
  @Nullable ServerUrl source(String text) {
    if (!text.contains("://")) {
      if (cutsOverAtOnce || signal != null || scans) {
        throw new IllegalArgumentException(
            "--cut-over, --cut-over-when and --scan need a running source, redis://HOST:PORT");
      }
      return null;
    }
    if (maxPauseMs < 1) {
      throw new IllegalArgumentException("--max-pause must be at least 1");
    }
    login.check();
    return ServerUrl.parse(text);
  }

  /// See [SourceLoginOptions#login].
  Login login() throws IOException {
    return login.login();
  }

  boolean scans() {
    return scans;
  }

  /// When to cut over.
  CutOver.Plan cutOver(boolean isTerminal) throws IOException {
    Path file = signal;
    if (cutsOverAtOnce) {
      return new CutOver.Plan("", () -> true, maxPauseMs);
    }
    if (file != null) {
      if (Files.exists(file)) {
        throw new IOException(
            file
                + " already exists and would start the cut-over at once. Delete it, or pass --cut-over");
      }
      // Scripts wait for this released line before they create the file.
      return new CutOver.Plan(
          "Make " + file + " to cut over.", () -> Files.exists(file), maxPauseMs);
    }
    if (!isTerminal) {
      throw new IOException(
          "there is no terminal to confirm the cut-over. Pass --cut-over or --cut-over-when");
    }
    return new CutOver.Plan("Press Enter to cut over.", new Enter(), maxPauseMs);
  }

  /// Whether Enter was pressed since it was first asked: one pressed while waiting for the snapshot
  /// must not stop the source's writes an hour later.
  private static final class Enter implements BooleanSupplier {
    private boolean isListening;

    @Override
    public boolean getAsBoolean() {
      try {
        if (!isListening) {
          isListening = true;
          var _ = System.in.readNBytes(System.in.available());
        }
        return System.in.available() > 0 && System.in.readNBytes(System.in.available()).length > 0;
      } catch (IOException _) {
        return false;
      }
    }
  }
}
