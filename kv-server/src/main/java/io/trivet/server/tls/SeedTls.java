package io.trivet.server.tls;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.NodeAddress;
import io.trivet.server.config.Config;
import io.trivet.server.config.TlsOptions;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// TLS of a node without a map, which knows no other by name. It believes who shows a certificate
/// of a trusted authority for the host that its configuration names.
public final class SeedTls {
  private SeedTls() {}

  /// Secures a connection to a seed, if the configuration wants it, with what the files hold now.
  ///
  /// @param plain stays the caller's to close
  /// @return over which to speak
  /// @throws IOException if a file cannot be used, or the other end is not believed
  public static Socket secure(Config config, Socket plain, NodeAddress seed) throws IOException {
    if (!config.get(TlsOptions.TLS_REPLICATION)) {
      return plain;
    }
    TlsFiles files = TlsFiles.read(config);
    var secure = (SSLSocket) sockets(files).createSocket(plain, seed.host(), seed.port(), true);
    secure.setEnabledProtocols(files.protocols().toArray(String[]::new));
    secure.startHandshake();
    try {
      CertificateNames names =
          CertificateNames.of((X509Certificate) secure.getSession().getPeerCertificates()[0]);
      if (!names.hasHost(seed.host())) {
        throw new IOException("its certificate is not of " + seed.host() + ", but of " + names);
      }
      return secure;
    } catch (CertificateParsingException e) {
      throw new IOException("the names of its certificate are ill-formed", e);
    }
  }

  private static SSLSocketFactory sockets(TlsFiles files) throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .keyManager(files.client().key(), files.client().chain())
            .trustManager(files.authorities());
    return ((JdkSslContext) builder.build()).context().getSocketFactory();
  }
}
