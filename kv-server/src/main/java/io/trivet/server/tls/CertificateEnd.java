package io.trivet.server.tls;

import io.trivet.server.config.Config;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.TlsOptions;
import java.io.IOException;

/// When the certificates end that a configuration names, without a node that uses them.
public final class CertificateEnd {
  private CertificateEnd() {}

  /// The first end, on the wall clock; 0 if the node speaks no TLS.
  ///
  /// @throws IOException if a start would not take the files
  public static long of(Config config) throws IOException {
    boolean isBetweenNodes =
        config.get(TlsOptions.TLS_REPLICATION)
            || (config.get(TlsOptions.TLS_CLUSTER) && PeerProtection.hasPeers(config));
    boolean isForClients =
        config.get(TlsOptions.TLS_PORT) != 0 || config.get(TlsOptions.CONSOLE_TLS);
    if (isBetweenNodes) {
      TlsFiles files = TlsFiles.load(config);
      return Math.min(files.server().expiryMs(), files.client().expiryMs());
    }
    return isForClients ? TlsFiles.server(config).expiryMs() : 0;
  }
}
