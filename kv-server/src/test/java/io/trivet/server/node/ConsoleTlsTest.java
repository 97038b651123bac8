package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.web.WebResponse;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node with `console-tls` and `tls-port`.
@Timeout(60)
@Tag("servers")
final class ConsoleTlsTest {
  private static final String HOST = TestCluster.HOST;

  private final TestAuthority authority = TestAuthority.named("ca");
  private final int tlsPort = RunningServer.freePort();

  @TempDir Path directory;

  @AutoClose("stop")
  private Server server;

  private int httpPort;

  @BeforeEach
  void start() throws IOException {
    authority.issue(HOST).write(directory, "node");
    Path file =
        RunningServer.write(
            directory,
            RunningServer.freePort(),
            "console-tls yes",
            "tls-port " + tlsPort,
            "tls-auth-clients no",
            "tls-cert-file " + directory.resolve("node.crt"),
            "tls-key-file " + directory.resolve("node.key"));
    server =
        Server.start(
            RunningServer.load(file), _ -> _ -> new WebResponse(200, Map.of(), "the page"));
    httpPort = server.metricsAddresses().getFirst().getPort();
  }

  @Test
  void onlyTheConsoleRequiresHttps() throws IOException {
    assertThat(request(secure(httpPort), "GET /console/")).contains("200 OK").endsWith("the page");
    assertThat(request(secure(httpPort), "GET /metrics")).contains("trivet_ready");
    assertThat(request(new Socket(HOST, httpPort), "GET /live")).contains("200 OK");
    assertThat(request(new Socket(HOST, httpPort), "GET /console/"))
        .contains("302", "location: https://localhost:1/console/");
    assertThat(request(new Socket(HOST, httpPort), "POST /console/login"))
        .contains("403", "requires HTTPS");
  }

  @Test
  void consoleAndClientsGetARenewedCertificateWithoutACommand() throws IOException {
    TestAuthority.Issued renewed = authority.issue(HOST);
    renewed.write(directory, "node");
    for (int port : List.of(httpPort, tlsPort)) {
      RunningServer.await(() -> {
        try (SSLSocket socket = secure(port)) {
          return socket.getSession().getPeerCertificates()[0].equals(renewed.certificate());
        }
      });
    }
  }

  private SSLSocket secure(int port) throws IOException {
    var client =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(authority.certificate())
                .build();
    return (SSLSocket) client.context().getSocketFactory().createSocket(HOST, port);
  }

  private static String request(Socket socket, String line) throws IOException {
    try (socket) {
      String text = line + " HTTP/1.1\r\nHost: localhost:1\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
