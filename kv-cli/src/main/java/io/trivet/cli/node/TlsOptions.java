package io.trivet.cli.node;

import io.trivet.cli.resp.Tls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Whether a tool speaks TLS, in the words of redis-cli.
public final class TlsOptions {
  @Option(
      names = "--tls",
      description = "Connect with TLS. A rediss:// URL, --cacert and --cert imply it.")
  private boolean isOn;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Trusted CA certificates; the JDK's by default.")
  private @Nullable Path authorities;

  @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Private key of --cert.")
  private @Nullable Path key;

  @Option(
      names = "--key-pass-file",
      paramLabel = "FILE",
      description = "File whose first line is the password of --key.")
  private @Nullable Path keyPasswordFile;

  /// What was asked for; null for plain text.
  ///
  /// @throws IOException if a file cannot be used
  public @Nullable Tls tls() throws IOException {
    if (key != null && certificate == null) {
      throw new IOException("--key needs --cert");
    }
    if (keyPasswordFile != null && certificate == null) {
      throw new IOException("--key-pass-file needs --cert");
    }
    return isOn || authorities != null || certificate != null
        ? Tls.of(authorities, certificate, key, keyPasswordFile)
        : null;
  }
}
