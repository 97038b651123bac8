package io.trivet.cli.importing;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.cli.resp.Tls;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for a source that runs.
final class LiveOptions {
  private static final String PASSWORD_VARIABLE = "KV_SOURCE_AUTH";

  /// What is told where the source asks for a password and none was given.
  static final String PASSWORD_MISSING =
      "it wants a password: give --source-password-file, or set " + PASSWORD_VARIABLE;

  private static final Pattern URL =
      Pattern.compile("(?:redis|valkey)(?<tls>s?)://(?:(?<user>.*)@)?(?<address>[^/@]+)/?");

  @Option(
      names = "--cut-over",
      description =
          "Cut over as soon as the target has caught up and is compared. Without it, at a"
              + " terminal, Enter does that.")
  private boolean cutsOverAtOnce;

  @Option(
      names = "--cut-over-when",
      paramLabel = "FILE",
      description = "Follow the source until this file is made, then cut over.")
  private @Nullable Path signal;

  @Option(
      names = "--max-pause",
      paramLabel = "MS",
      defaultValue = "1000",
      description = "How long the cut-over may hold writes at the source; ${DEFAULT-VALUE}.")
  private int maxPauseMs;

  @Option(
      names = "--source-password-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the source's password; else " + PASSWORD_VARIABLE + ".")
  private @Nullable Path passwordFile;

  @Option(names = "--source-cacert", paramLabel = "FILE", description = "--cacert for the source.")
  private @Nullable Path authorities;

  @Option(names = "--source-cert", paramLabel = "FILE", description = "--cert for the source.")
  private @Nullable Path certificate;

  @Option(names = "--source-key", paramLabel = "FILE", description = "--key for the source.")
  private @Nullable Path key;

  /// The server that a source names; null if it names files.
  ///
  /// @throws IllegalArgumentException if it is malformed, or does not go with the options
  @Nullable ClientPort source(String text) throws IOException {
    if (!text.contains("://")) {
      if (cutsOverAtOnce || signal != null) {
        throw new IllegalArgumentException("only a source that runs, redis://..., is cut over");
      }
      return null;
    }
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw new IllegalArgumentException("a source that runs reads redis://[USER@]HOST[:PORT]");
    }
    String user = Objects.requireNonNullElse(url.group("user"), "");
    if (user.contains(":")) {
      throw new IllegalArgumentException(
          "every user of the machine can read a password there: give --source-password-file, or set "
              + PASSWORD_VARIABLE);
    }
    if (maxPauseMs < 1 || (key != null && certificate == null)) {
      throw new IllegalArgumentException(
          maxPauseMs < 1 ? "--max-pause is 1 at least" : "--source-key needs --source-cert");
    }
    Bytes password =
        passwordFile == null
            ? Bytes.utf8(System.getenv().getOrDefault(PASSWORD_VARIABLE, ""))
            : Login.ofFile(passwordFile).password();
    boolean isSecure = !url.group("tls").isEmpty() || authorities != null || certificate != null;
    return new ClientPort(
        ServerAddress.parse(url.group("address")),
        new Login(user, password, Map.of())
            .over(isSecure ? Tls.of(authorities, certificate, key) : null));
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
            file + " is there already, and would cut over at once: delete it, or give --cut-over");
      }
      return new CutOver.Plan(
          "Make " + file + " to cut over.", () -> Files.exists(file), maxPauseMs);
    }
    if (!isTerminal) {
      throw new IOException("there is no terminal to ask at: give --cut-over or --cut-over-when");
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
