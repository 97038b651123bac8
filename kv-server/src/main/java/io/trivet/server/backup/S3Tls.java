package io.trivet.server.backup;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.server.config.FileText;
import io.trivet.storage.disk.FileFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// HTTPS to a store whose certificate is of an authority in a file. The library's own client knows
/// only those of the JDK.
///
/// Threads: any.
final class S3Tls implements HttpClient {
  private final SSLSocketFactory sockets;

  private S3Tls(SSLSocketFactory sockets) {
    this.sockets = sockets;
  }

  /// Believes the authorities of a file in the PEM format, and no others.
  ///
  /// @throws IOException if it cannot be used; the message names it
  static S3Tls trusting(Path bundle) throws IOException {
    try {
      byte[] pem = FileText.readPem(bundle).getBytes(StandardCharsets.ISO_8859_1);
      SslContextBuilder builder =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .trustManager(new ByteArrayInputStream(pem));
      return new S3Tls(((JdkSslContext) builder.build()).context().getSocketFactory());
    } catch (IOException | IllegalArgumentException e) {
      String why = e instanceof IOException ? FileFailure.text(e) : "no valid certificates";
      throw new IOException(
          "AWS_CA_BUNDLE or ca_bundle names %s, which cannot be used: %s".formatted(bundle, why),
          e);
    }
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
    var connection = (HttpsURLConnection) url.openConnection();
    connection.setSSLSocketFactory(sockets);
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    connection.setUseCaches(false);
    connection.setConnectTimeout(connectTimeoutMs);
    connection.setReadTimeout(readTimeoutMs);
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
}
