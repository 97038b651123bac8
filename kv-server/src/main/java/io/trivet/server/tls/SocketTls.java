package io.trivet.server.tls;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.TlsOptions;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// TLS for one short talk with a node that is known by its address only. Believed is who shows a
/// certificate of a trusted authority for that host.
public final class SocketTls {
  private SocketTls() {}

  /// Secures a connection to the peer port of a seed, if the configuration wants it, with what the
  /// files hold now.
  ///
  /// @param plain stays the caller's to close
  /// @return over which to speak
  /// @throws IOException if a file cannot be used, or the other end is not believed
  public static Socket toSeed(Config config, Socket plain, NodeAddress seed) throws IOException {
    if (!config.get(TlsOptions.TLS_REPLICATION)) {
      return plain;
    }
    SSLSocket secure = over(plain, seed, TlsFiles.read(config));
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

  /// The same for the peer port of a node that is to join, whose certificate must also have its id.
  public static Socket toNewNode(Config config, Socket plain, NodeId node, NodeAddress peer)
      throws IOException {
    Socket socket = toSeed(config, plain, peer);
    if (socket instanceof SSLSocket secure) {
      requireOf((X509Certificate) secure.getSession().getPeerCertificates()[0], node, peer.host());
    }
    return socket;
  }

  /// The other end of [#toNewNode]: it takes any certificate of a trusted authority.
  public static Socket fromPeer(Config config, Socket plain) throws IOException {
    if (!config.get(TlsOptions.TLS_REPLICATION)) {
      return plain;
    }
    TlsFiles files = TlsFiles.read(config);
    SslContextBuilder builder =
        SslContextBuilder.forServer(files.server().key(), files.server().chain())
            .sslProvider(SslProvider.JDK)
            .trustManager(files.authorities());
    SSLContext context = ((JdkSslContext) builder.build()).context();
    var secure = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
    secure.setEnabledProtocols(files.protocols().toArray(String[]::new));
    secure.setNeedClientAuth(true);
    secure.startHandshake();
    return secure;
  }

  /// Checks that other nodes would take this node's certificates for its own, if peers use TLS.
  ///
  /// @param host of its peer address
  /// @throws IOException if they would not, or a file cannot be used
  public static void requireOwn(Config config, NodeId self, String host) throws IOException {
    if (config.get(TlsOptions.TLS_REPLICATION)) {
      TlsFiles files = TlsFiles.read(config);
      requireOf(files.server().certificate(), self, host);
      requireOf(files.client().certificate(), self, host);
    }
  }

  private static void requireOf(X509Certificate certificate, NodeId node, String host)
      throws IOException {
    try {
      CertificateNames names = CertificateNames.of(certificate);
      if (!names.hasId(node) || !names.hasHost(host)) {
        throw new IOException(
            "the certificate's subject alternative names need %s and %s, and are %s"
                .formatted(node, host, names));
      }
    } catch (CertificateParsingException e) {
      throw new IOException("the names of the certificate are ill-formed", e);
    }
  }

  /// The same for another member's port for clients, whose name is checked as clients do.
  public static Socket toClientPort(Config config, Socket plain, NodeAddress port)
      throws IOException {
    if (!GroupSettings.isKnownByTlsPort(config)) {
      return plain;
    }
    SSLSocket secure = over(plain, port, TlsFiles.read(config));
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    return secure;
  }

  /// What shows this node's certificate and believes its authorities, as the files are now.
  ///
  /// @throws IOException if one cannot be used
  public static SSLContext clientContext(Config config) throws IOException {
    return context(TlsFiles.read(config));
  }

  private static SSLSocket over(Socket plain, NodeAddress other, TlsFiles files)
      throws IOException {
    var secure =
        (SSLSocket)
            context(files).getSocketFactory().createSocket(plain, other.host(), other.port(), true);
    secure.setEnabledProtocols(files.protocols().toArray(String[]::new));
    return secure;
  }

  private static SSLContext context(TlsFiles files) throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .keyManager(files.client().key(), files.client().chain())
            .trustManager(files.authorities());
    return ((JdkSslContext) builder.build()).context();
  }
}
