package io.trivet.cli.importing;

import io.trivet.cli.node.Login;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.resp.Tls;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for a source that runs.
final class LiveOptions {
  private static final String PASSWORD_VARIABLE = "KV_SOURCE_AUTH";

  /// What is told where the source asks for a password and none was given.
  static final String PASSWORD_MISSING =
      "a password is required. Pass --source-password-file, or set " + PASSWORD_VARIABLE;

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

  @Option(
      names = "--source-password-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the source's password (default: $" + PASSWORD_VARIABLE + ").")
  private @Nullable Path passwordFile;

  @Option(names = "--source-cacert", paramLabel = "FILE", description = "--cacert for the source.")
  private @Nullable Path authorities;

  @Option(names = "--source-cert", paramLabel = "FILE", description = "--cert for the source.")
  private @Nullable Path certificate;

  @Option(names = "--source-key", paramLabel = "FILE", description = "--key for the source.")
  private @Nullable Path key;

  @Option(
      names = "--source-key-pass-file",
      paramLabel = "FILE",
      description = "--key-pass-file for the source.")
  private @Nullable Path keyPasswordFile;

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
    if (maxPauseMs < 1 || (key != null && certificate == null)) {
      throw new IllegalArgumentException(
          maxPauseMs < 1 ? "--max-pause must be at least 1" : "--source-key needs --source-cert");
    }
    return ServerUrl.parse(text);
  }

  /// The login at the source, where its URL has none. The password of the target is never used.
  Login login() throws IOException {
    Bytes password =
        passwordFile == null
            ? Bytes.utf8(System.getenv().getOrDefault(PASSWORD_VARIABLE, ""))
            : Login.ofFile(passwordFile).password();
    boolean isSecure = authorities != null || certificate != null;
    return new Login(password)
        .over(isSecure ? Tls.of(authorities, certificate, key, keyPasswordFile) : null);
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
