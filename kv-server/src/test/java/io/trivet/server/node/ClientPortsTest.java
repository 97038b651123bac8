package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A whole node that is reached over TLS, or by a Unix socket.
@Timeout(60)
@Tag("servers")
final class ClientPortsTest {
  private final TestAuthority authority = TestAuthority.named("clients");
  private final int tlsPort = RunningServer.freePort();
  @TempDir private Path folder;

  @Test
  void overTlsClientsWaitEndAndAreLimitedAsInPlainText() throws IOException {
    try (RunningServer server = startWithTls("port 0");
        RedisTalk client = new RedisTalk(socket(known()));
        RedisTalk other = new RedisTalk(socket(known()))) {
      String large = "x".repeat(1 << 20);
      assertThat(client.ask("SET", "large", large)).isEqualTo("OK");
      assertThat(client.ask("GET", "large")).isEqualTo(large);
      assertThat(client.ask("INFO", "server"))
          .contains("tcp_port:" + tlsPort, "name=tls")
          .doesNotContain("name=tcp");

      other.send(ascii("BLPOP list 0\r\n"));
      RunningServer.await(() -> client.ask("INFO", "clients").contains("blocked_clients:1"));
      assertThat(client.ask("INFO", "clients"))
          .contains("total_blocking_keys:1", "clients_in_timeout_table:0");
      client.ask("RPUSH", "list", "a");
      assertThat(other.next()).isEqualTo("[list, a]");

      other.send(ascii("ECHO last\r\n"));
      other.endOutput();
      assertThat(other.rest(30_000)).isEqualTo("$4\r\nlast\r\n<closed>");

      client.ask("CONFIG", "SET", "client-output-buffer-limit", "normal 4mb 0 0");
      try (RedisTalk deaf = new RedisTalk(socket(known()))) {
        deaf.send(ascii("GET large\r\n".repeat(64)));
        RunningServer.await(
            () -> client.ask("INFO", "stats").contains("output_buffer_limit_disconnections:1"));
      }
      assertThat(client.ask("INFO", "stats"))
          .containsPattern("eventloop_cycles:[1-9]")
          .containsPattern("eventloop_duration_sum:[1-9]")
          .containsPattern("total_reads_processed:[1-9]");
      assertThat(server.page("/metrics")).containsPattern("trivet_tls_valid_seconds \\d");
    }
  }

  @Test
  void whoFailsTheHandshakeIsCountedAndNotServed() throws IOException {
    try (RunningServer server = startWithTls();
        RedisTalk plain = server.talk()) {
      assertRefused(socket(client().build()));
      assertRefused(socket(showing(authority.issueExpired("app"))));
      assertRefused(new Socket(InetAddress.getLoopbackAddress(), tlsPort));
      for (String why : new String[] {"no_certificate", "expired", "plain_text"}) {
        RunningServer.await(() ->
            server.page("/metrics").contains("trivet_tls_failures_total{why=\"" + why + "\"} 1"));
      }
      try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), tlsPort)) {
        probe.setSoTimeout(5_000);
        probe.shutdownOutput(); // as other nodes try a port
        assertThat(probe.getInputStream().readAllBytes().length).isLessThan(20);
      }

      assertThat(plain.ask("CONFIG", "SET", "tls-auth-clients", "optional")).isEqualTo("OK");
      try (RedisTalk anybody = new RedisTalk(socket(client().build()))) {
        assertThat(anybody.ask("PING")).isEqualTo("PONG");
      }
      assertRefused(socket(showing(authority.issueExpired("app"))));
    }
  }

  @Test
  void configSetRenewsTheCertificateAndChoosesCiphers() throws IOException {
    try (RunningServer _ = startWithTls();
        RedisTalk client = new RedisTalk(socket(known()))) {
      assertThat(client.ask("CONFIG", "SET", "tls-cert-file", folder + "/none")).contains("none");
      assertThat(client.ask("CONFIG", "SET", "tls-port", "1")).contains("start again");
      TestAuthority.Issued renewed = authority.issue("127.0.0.1");
      renewed.write(folder, "node");
      assertThat(client.ask("CONFIG", "SET", "tls-protocols", "TLSv1.2", "tls-ciphers", "CHACHA20"))
          .isEqualTo("OK");
      try (SSLSocket next = socket(known())) {
        assertThat(next.getSession().getPeerCertificates()[0]).isEqualTo(renewed.certificate());
        assertThat(next.getSession().getCipherSuite())
            .isEqualTo("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
      }
      assertThat(resumes()).isTrue();
      assertThat(client.ask("CONFIG", "SET", "tls-session-caching", "no")).isEqualTo("OK");
      assertThat(resumes()).isFalse();
    }
  }

  @Test
  void aGroupWithoutPlainPortsTellsThoseForTls() throws IOException {
    int[] ports = {tlsPort, RunningServer.freePort(), RunningServer.freePort()};
    String members = RunningServer.groupOf(ports);
    List<CompletableFuture<RunningServer>> group = new ArrayList<>();
    for (int i = 0; i < ports.length; i++) {
      Path own = Files.createDirectory(folder.resolve("n" + i));
      RunningServer.write(own, 0, tls(own, ports[i]), "node-id n" + (i + 1), members);
      group.add(
          CompletableFuture.supplyAsync(() -> restart(own), work -> new Thread(work).start()));
    }
    try (RunningServer _ = group.get(0).join();
        RunningServer _ = group.get(1).join();
        RunningServer _ = group.get(2).join();
        RedisTalk client = new RedisTalk(socket(known()))) {
      String primary = "\\[127.0.0.1, (%d|%d)]".formatted(ports[0], ports[1]);
      RunningServer.await(
          () -> client.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main").matches(primary));
    }
  }

  private static RunningServer restart(Path folder) {
    try {
      return RunningServer.restart(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "nio"})
  void aUnixSocketReplacesAStaleOneAndGoesWithTheNode(String transport) throws IOException {
    Path path = folder.resolve("kv.sock");
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(path);
    ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address).close();
    try (RunningServer _ =
            RunningServer.start(
                folder,
                "port 0",
                "unixsocket " + path,
                "unixsocketperm 660",
                "transport " + transport);
        SocketChannel client = SocketChannel.open(address)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .isEqualTo("rw-rw----");
      Channels.newOutputStream(client).write(ascii("CLIENT INFO\r\nQUIT\r\n"));
      assertThat(Channels.newInputStream(client).readAllBytes())
          .asString()
          .contains(" addr=" + path + ":0 ", " flags=U ");
    }
    assertThat(path).doesNotExist();
  }

  @Test
  void aUnixSocketTakesNobodysPlace() throws IOException {
    Path path = Files.writeString(folder.resolve("taken"), "mine");
    assertThatThrownBy(() -> RunningServer.start(folder, "unixsocket " + path))
        .hasMessageContaining("no socket");
    assertThat(path).hasContent("mine");
    Files.delete(path);
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(path));
      assertThatThrownBy(() -> RunningServer.start(folder, "unixsocket " + path))
          .hasMessageContaining("another process listens there");
      assertThat(path).exists();
    }
  }

  private RunningServer startWithTls(String... more) throws IOException {
    return RunningServer.start(folder, tls(folder, tlsPort), String.join("\n", more));
  }

  /// The lines of a node whose files are made in a folder.
  private String tls(Path files, int port) throws IOException {
    authority.write(files.resolve("ca.crt"));
    authority.issue("127.0.0.1").write(files, "node");
    return """
    tls-port %2$d
    tls-cert-file %1$s/node.crt
    tls-key-file %1$s/node.key
    tls-ca-cert-file %1$s/ca.crt
    """
        .formatted(files, port);
  }

  /// A resumed session is as old as the first.
  private boolean resumes() throws IOException {
    SslContext context = known();
    long[] createdMs = new long[2];
    for (int i = 0; i < createdMs.length; i++) {
      try (SSLSocket socket = socket(context)) {
        assertThat(new RedisTalk(socket).ask("PING")).isEqualTo("PONG");
        createdMs[i] = socket.getSession().getCreationTime();
      }
    }
    return createdMs[0] == createdMs[1];
  }

  private static void assertRefused(Socket socket) throws IOException {
    try (RedisTalk talk = new RedisTalk(socket)) {
      assertThatThrownBy(() -> talk.ask("PING")).isNotNull();
    }
  }

  private SslContextBuilder client() {
    return SslContextBuilder.forClient()
        .sslProvider(SslProvider.JDK)
        .trustManager(authority.certificate());
  }

  private SslContext known() throws IOException {
    return showing(authority.issue("app"));
  }

  private SslContext showing(TestAuthority.Issued shown) throws IOException {
    return client().keyManager(shown.key(), shown.certificate()).build();
  }

  private SSLSocket socket(SslContext context) throws IOException {
    SSLContext ofJdk = ((JdkSslContext) context).context();
    return (SSLSocket) ofJdk.getSocketFactory().createSocket("127.0.0.1", tlsPort);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
