package io.trivet.cli.node;

import io.trivet.cli.resp.Tls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Whether a tool speaks TLS, in the words of redis-cli.
public final class TlsOptions {
  @Option(names = "--tls", description = "Connect with TLS; each of the next three implies it.")
  private boolean isOn;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Certificates of the authorities that are trusted; else those of the JDK.")
  private @Nullable Path authorities;

  @Option(names = "--cert", paramLabel = "FILE", description = "Certificate to show to servers.")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "Private key of --cert, in the PKCS #8 form.")
  private @Nullable Path key;

  /// What was asked for; null for plain text.
  ///
  /// @throws IOException if a file cannot be used
  public @Nullable Tls tls() throws IOException {
    if (key != null && certificate == null) {
      throw new IOException("--key needs --cert");
    }
    return isOn || authorities != null || certificate != null
        ? Tls.of(authorities, certificate, key)
        : null;
  }
}
