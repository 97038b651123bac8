package io.trivet.server.tls;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.PeerRefusal;
import io.trivet.raft.peer.PeerRefusedException;
import io.trivet.raft.peer.PeerTls;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.TlsOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// TLS for one short talk with a node that is known by its address only. Believed is who shows a
/// certificate of a trusted authority for that host.
public final class SocketTls {
  /// A short conversation, which must be safe to repeat.
  @FunctionalInterface
  public interface Exchange<T> {
    T over(Socket socket) throws IOException;
  }

  private SocketTls() {}

  /// Connects to a peer port, with TLS if the configuration wants it, and runs an exchange. While
  /// `tls-cluster` allows plain text, an exchange whose TLS connection fails is repeated without.
  ///
  /// @param node that must be there; null for any
  /// @param timeoutMs of the connect and of each read
  public static <T> T withPeer(
      Config config, @Nullable NodeId node, NodeAddress peer, int timeoutMs, Exchange<T> exchange)
      throws IOException {
    boolean isRequired = requiresTls(config);
    IOException tlsFailure = null;
    if (isRequired || (config.get(TlsOptions.TLS_CLUSTER) && TlsFiles.areUsable(config))) {
      try (Socket plain = new Socket()) {
        return exchange.over(toPeer(config, connect(plain, peer, timeoutMs), node, peer));
      } catch (IOException e) {
        if (isRequired || !isDisconnect(e)) {
          throw e;
        }
        tlsFailure = HandshakeFailure.of(e) == HandshakeFailure.BROKEN ? null : e;
      }
    }
    try (Socket plain = new Socket()) {
      return exchange.over(connect(plain, peer, timeoutMs));
    } catch (IOException e) {
      throw tlsFailure != null && isDisconnect(e) ? tlsFailure : e;
    }
  }

  private static boolean requiresTls(Config config) {
    return config.get(TlsOptions.TLS_REPLICATION)
        || config.isTlsClusterEnforced()
        || TlsEnforcement.isRecorded(config);
  }

  private static boolean isDisconnect(IOException failure) {
    return switch (failure) {
      case ConnectException _ -> false;
      case SSLException _, SocketException _ -> true;
      case PeerRefusedException refused -> refused.refusal() == PeerRefusal.CLOSED;
      default -> false;
    };
  }

  private static Socket connect(Socket plain, NodeAddress peer, int timeoutMs) throws IOException {
    plain.connect(
        new InetSocketAddress(InetAddress.getByName(peer.host()), peer.port()), timeoutMs);
    plain.setSoTimeout(timeoutMs);
    return plain;
  }

  private static Socket toPeer(Config config, Socket plain, @Nullable NodeId node, NodeAddress peer)
      throws IOException {
    TlsFiles files = TlsFiles.readOrLast(config);
    SSLSocket secure = over(plain, peer, files);
    secure.startHandshake();
    if (config.get(TlsOptions.TLS_REPLICATION)) {
      var shown = (X509Certificate) secure.getSession().getPeerCertificates()[0];
      requireHost(shown, files, peer.host());
      if (node != null) {
        requireOf(shown, files, node, peer.host());
      }
    }
    return secure;
  }

  private static void requireHost(X509Certificate certificate, TlsFiles own, String host)
      throws IOException {
    try {
      CertificateNames names = CertificateNames.ofPeer(certificate, own);
      if (!names.hasHost(host)) {
        throw new IOException("its certificate is not of " + host + ", but of " + names);
      }
    } catch (CertificateParsingException e) {
      throw new IOException("the names of its certificate are ill-formed", e);
    }
  }

  /// The other end of [#withPeer]: it takes any certificate of a trusted authority.
  ///
  /// @param firstByte which the caller has read from the socket
  /// @return null if the connection stays in plain text
  public static @Nullable Socket fromPeer(Config config, Socket plain, int firstByte)
      throws IOException {
    boolean isOffered = config.get(TlsOptions.TLS_CLUSTER) && firstByte == PeerTls.FIRST_BYTE;
    if (!isOffered && !requiresTls(config)) {
      return null;
    }
    TlsFiles files = TlsFiles.readOrLast(config);
    var consumed = new ByteArrayInputStream(new byte[] {(byte) firstByte});
    SslContextBuilder builder =
        SslContextBuilder.forServer(files.server().key(), files.server().chain())
            .sslProvider(SslProvider.JDK)
            .trustManager(files.authorities());
    SSLContext context = ((JdkSslContext) builder.build()).context();
    var secure = (SSLSocket) context.getSocketFactory().createSocket(plain, consumed, true);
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
      TlsFiles files = TlsFiles.load(config);
      requireOf(files.server().certificate(), files, self, host);
      requireOf(files.client().certificate(), files, self, host);
    }
  }

  private static void requireOf(X509Certificate certificate, TlsFiles own, NodeId node, String host)
      throws IOException {
    try {
      CertificateNames names = CertificateNames.ofPeer(certificate, own);
      if (!names.areOf(node, host)) {
        throw new IOException(
            "the certificate's subject alternative names need %s and %s, and are %s"
                .formatted(node, host, names));
      }
    } catch (CertificateParsingException e) {
      throw new IOException("the names of the certificate are ill-formed", e);
    }
  }

  /// Secures a connection to another member's client port, and checks its name as clients do.
  public static Socket toClientPort(Config config, Socket plain, NodeAddress port)
      throws IOException {
    boolean isAnnounced = GroupSettings.isKnownByTlsPort(config);
    if (!isAnnounced && !GroupSettings.divertsFailoverToTls(config)) {
      return plain;
    }
    SSLSocket secure = over(plain, port, TlsFiles.readOrLast(config));
    // Certificates for tls-cluster need not name a host (ADR 0147).
    if (isAnnounced || config.get(TlsOptions.TLS_REPLICATION)) {
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
    }
    secure.startHandshake();
    return secure;
  }

  /// What shows this node's certificate and believes its authorities, as the files are now.
  ///
  /// @throws IOException if one cannot be used
  public static SSLContext clientContext(Config config) throws IOException {
    return context(TlsFiles.readOrLast(config));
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
