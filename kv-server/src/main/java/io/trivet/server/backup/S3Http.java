package io.trivet.server.backup;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.server.tls.CaBundle;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URL;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// HTTP connections to one endpoint, through its proxy and with the account's trusted CAs. The
/// libraries' own clients support neither `AWS_CA_BUNDLE` nor the same proxy variables.
///
/// Threads: any.
final class S3Http implements HttpClient {
  private static final String NO_TUNNEL_LOGIN = "jdk.http.auth.tunneling.disabledSchemes";

  static {
    // By default the JDK sends no Basic password with CONNECT. It reads this property only once.
    if (System.getProperty(NO_TUNNEL_LOGIN) == null) {
      System.setProperty(NO_TUNNEL_LOGIN, "");
    }
    // It also keeps only five idle connections, and tiering reads on many more.
    System.getProperties().putIfAbsent("http.maxConnections", "128");
  }

  private final @Nullable SSLSocketFactory sockets;
  private final ProxyRules.@Nullable Server proxy;

  /// One instance for all connections, because the JDK reuses only those with the same one.
  private final Authenticator proxyLogin = new ProxyLogin();

  private S3Http(@Nullable SSLSocketFactory sockets, ProxyRules.@Nullable Server proxy) {
    this.sockets = sockets;
    this.proxy = proxy;
  }

  /// A client for the host of a URL.
  ///
  /// @throws IOException if it needs a CA bundle or a proxy that cannot be used
  static S3Http to(URL url, S3Account account) throws IOException {
    boolean needsBundle = url.getProtocol().equals("https") && !account.caBundle().isEmpty();
    return new S3Http(
        needsBundle ? trusting(Path.of(account.caBundle())) : null,
        account.proxies().serverFor(url));
  }

  /// Trusts the CAs of a PEM file, and no others.
  private static SSLSocketFactory trusting(Path bundle) throws IOException {
    try {
      SslContextBuilder builder =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .trustManager(CaBundle.read(bundle));
      return ((JdkSslContext) builder.build()).context().getSocketFactory();
    } catch (IOException | CertificateException e) {
      String why = e instanceof IOException ? FileFailure.text(e) : e.getMessage();
      throw new IOException(
          "AWS_CA_BUNDLE or ca_bundle names %s, which cannot be used: %s".formatted(bundle, why),
          e);
    }
  }

  /// Names the proxy in a message, with a leading space; empty without one.
  String route() {
    return proxy == null ? "" : " through the proxy " + proxy;
  }

  /// A connection that is not connected yet.
  HttpURLConnection open(URL url, int connectTimeoutMs, int readTimeoutMs) throws IOException {
    HttpURLConnection connection;
    if (proxy == null) {
      connection = (HttpURLConnection) url.openConnection();
    } else {
      connection =
          (HttpURLConnection) url.openConnection(new Proxy(Proxy.Type.HTTP, proxy.address()));
      connection.setAuthenticator(proxyLogin);
    }
    if (sockets != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(sockets);
    }
    connection.setUseCaches(false);
    connection.setConnectTimeout(connectTimeoutMs);
    connection.setReadTimeout(readTimeoutMs);
    return connection;
  }

  @Override
  public ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectTimeoutMs,
      int readTimeoutMs)
      throws IOException {
    HttpURLConnection connection = open(url, connectTimeoutMs, readTimeoutMs);
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    try {
      return exchange(connection, body);
    } catch (IOException e) {
      connection.disconnect();
      throw e;
    }
  }

  private static ResponseInputStream exchange(HttpURLConnection connection, byte @Nullable [] body)
      throws IOException {
    if (body != null) {
      connection.setDoOutput(true);
      connection.getOutputStream().write(body);
    }
    int status = connection.getResponseCode();
    InputStream content =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : Objects.requireNonNullElseGet(
                connection.getErrorStream(), InputStream::nullInputStream);
    return new ResponseInputStream(connection, status, connection.getHeaderFields(), content);
  }

  /// Gives the proxy's password to the proxy, and never to the endpoint.
  private final class ProxyLogin extends Authenticator {
    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      return proxy == null || proxy.user().isEmpty() || getRequestorType() != RequestorType.PROXY
          ? null
          : new PasswordAuthentication(proxy.user(), proxy.password().toCharArray());
    }
  }
}
