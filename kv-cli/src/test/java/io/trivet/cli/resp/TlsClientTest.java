package io.trivet.cli.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.jraft.TestAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The keys and certificates that the tools accept.
@Timeout(30)
final class TlsClientTest {
  private static final Path KEYS = Path.of("../kv-server/src/test/resources/tls");

  @TempDir Path directory;

  @Test
  void presentsAnEncryptedPkcs1KeyToAServerWithAWildcard() throws Exception {
    TestAuthority authority = TestAuthority.named("ca");
    authority.write(directory.resolve("ca.crt"));
    Path password = Files.writeString(directory.resolve("password"), "sésame\n");
    Tls tls =
        Tls.of(
            directory.resolve("ca.crt"),
            KEYS.resolve("rsa.crt"),
            KEYS.resolve("rsa-pkcs1-aes256.key"),
            password);
    TestAuthority.Issued wildcard = authority.issue("*.kv.test");

    assertThat(clientName(tls, wildcard, "a.kv.test")).isEqualTo("CN=test");
    assertThatThrownBy(() -> clientName(tls, wildcard, "a.b.kv.test"))
        .hasMessageContaining("a.b.kv.test");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUSTED CERTIFICATE", "X509 CERTIFICATE"})
  void acceptsOpenSslsOtherLabelsInACaFile(String label) throws Exception {
    TestAuthority authority = TestAuthority.named("ca");
    Path file = directory.resolve("ca.crt");
    authority.write(file);
    Files.writeString(file, Files.readString(file).replace("CERTIFICATE", label));

    Tls tls = Tls.of(file, KEYS.resolve("rsa.crt"), KEYS.resolve("rsa-pkcs1.key"));

    assertThat(clientName(tls, authority.issue("kv.test"), "kv.test")).isEqualTo("CN=test");
  }

  @Test
  void acceptsACaWithTrustSettingsBehindAnother() throws Exception {
    TestAuthority authority = TestAuthority.named("ca");
    Path file = directory.resolve("ca.crt");
    authority.writeWithTrustSettings(file);
    Files.writeString(file, Files.readString(KEYS.resolve("rsa.crt")) + Files.readString(file));

    Tls tls = Tls.of(file, KEYS.resolve("rsa.crt"), KEYS.resolve("rsa-pkcs1.key"));

    assertThat(clientName(tls, authority.issue("kv.test"), "kv.test")).isEqualTo("CN=test");
  }

  /// Connects to a server on the loopback, which the client takes for that host.
  private static String clientName(Tls tls, TestAuthority.Issued shown, String host)
      throws Exception {
    var server =
        (JdkSslContext)
            SslContextBuilder.forServer(shown.key(), shown.certificate())
                .sslProvider(SslProvider.JDK)
                .trustManager(KEYS.resolve("rsa.crt").toFile())
                .build();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket port =
            server.context().getServerSocketFactory().createServerSocket(0, 1, loopback);
        Socket client = new Socket(loopback, port.getLocalPort())) {
      FutureTask<String> name =
          new FutureTask<>(() -> {
            try (var accepted = (SSLSocket) port.accept()) {
              accepted.setNeedClientAuth(true);
              return accepted.getSession().getPeerPrincipal().getName();
            }
          });
      Thread.ofVirtual().start(name);
      var _ = tls.secure(client, host);
      return name.get();
    }
  }
}
