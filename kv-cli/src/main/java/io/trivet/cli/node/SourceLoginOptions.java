package io.trivet.cli.node;

import io.trivet.cli.resp.Tls;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The credentials for the source of a subcommand that also logs in to a target.
public final class SourceLoginOptions {
  private static final String PASSWORD_VARIABLE = "KV_SOURCE_AUTH";

  /// The message if the source asks for a password and none was given.
  public static final String PASSWORD_MISSING =
      "a password is required. Pass --source-password-file, or set " + PASSWORD_VARIABLE;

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

  /// Checks the options.
  ///
  /// @throws IllegalArgumentException if the options do not go together
  public void check() {
    if (key != null && certificate == null) {
      throw new IllegalArgumentException("--source-key needs --source-cert");
    }
  }

  /// The login at the source, where its URL has none. The password of the target is never used.
  public Login login() throws IOException {
    Bytes password =
        passwordFile == null
            ? Bytes.utf8(System.getenv().getOrDefault(PASSWORD_VARIABLE, ""))
            : Login.ofFile(passwordFile).password();
    boolean isSecure = authorities != null || certificate != null;
    return new Login(password)
        .over(isSecure ? Tls.of(authorities, certificate, key, keyPasswordFile) : null);
  }
}
