package io.trivet.cli.resp;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.server.SecretFile;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// The client's end of TLS. A server is believed if its certificate names the host that was asked
/// for.
///
/// Threads: any.
public final class Tls {
  private final SSLContext context;
  private final String ownHost;
  private final int optionalDistance;

  /// For a client inside a node.
  ///
  /// @param ownHost an address on which that node listens, which its certificate need not name
  /// @param optionalDistance see [#optionalDistance()]
  public Tls(SSLContext context, String ownHost, int optionalDistance) {
    this.context = context;
    this.ownHost = ownHost;
    this.optionalDistance = optionalDistance;
  }

  /// Reads files in the PEM format.
  ///
  /// @param authorities that are trusted; null for those of the JDK
  /// @param certificate that is shown; null for none
  /// @param key of the certificate; null if it is in the same file
  /// @throws IOException if one cannot be used; the message names it
  public static Tls of(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key)
      throws IOException {
    return of(authorities, certificate, key, null);
  }

  /// The same for a key that may be encrypted.
  ///
  /// @param keyPasswordFile whose first line is the key's password; null for none
  public static Tls of(
      @Nullable Path authorities,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Path keyPasswordFile)
      throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    if (authorities != null) {
      builder.trustManager(SecretFile.readAuthorities(authorities));
    }
    if (certificate != null) {
      PrivateKeyEntry own =
          SecretFile.readKey(certificate, key == null ? certificate : key, keyPasswordFile);
      builder.keyManager(own.getPrivateKey(), (X509Certificate[]) own.getCertificateChain());
    }
    return new Tls(((JdkSslContext) builder.build()).context(), "", 0);
  }

  /// 0 if TLS is required. Otherwise it is tried this far above each plain-text port.
  public int optionalDistance() {
    return optionalDistance;
  }

  /// The engine of one connection.
  public SSLEngine newEngine(ServerAddress server) {
    SSLEngine engine = context.createSSLEngine(server.host(), server.port());
    engine.setUseClientMode(true);
    engine.setSSLParameters(checkingHost(engine.getSSLParameters()));
    return engine;
  }

  /// Shakes hands on a socket that is connected.
  Socket secure(Socket plain, String host) throws IOException {
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
    if (!host.equals(ownHost)) {
      socket.setSSLParameters(checkingHost(socket.getSSLParameters()));
    }
    socket.startHandshake();
    return socket;
  }

  private static SSLParameters checkingHost(SSLParameters parameters) {
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return parameters;
  }
}
