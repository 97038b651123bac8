package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigLoader;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Renewals of files behind a symbolic link, as Kubernetes mounts a Secret.
final class ReloaderTest {
  private final TestAuthority authority = TestAuthority.named("ca");

  @TempDir Path directory;
  @AutoClose private Reloader<ServerEngines> reloader;
  private Config config;
  private Path mount;

  @BeforeEach
  void load() throws Exception {
    mount = directory.resolve("data");
    swap(authority.issue("first"));
    open("no");
  }

  private void open(String peerTls) throws Exception {
    config =
        ConfigLoader.load(
            null,
            List.of(
                "--cluster-enabled=yes",
                "--node-id=n1",
                "--tls-cluster=" + peerTls,
                "--tls-cert-file=" + mount.resolve("node.crt"),
                "--tls-key-file=" + mount.resolve("node.key"),
                "--tls-ca-cert-file=" + mount.resolve("ca.crt")));
    reloader =
        new Reloader<>(
            config, new SystemClock(), "certificates", "", () -> new ServerEngines(config, "yes"));
  }

  @Test
  void loadsAChangeOnceWhenTwoPollsAgree() throws IOException {
    ServerEngines first = reloader.current();
    TestAuthority.Issued renewed = authority.issue("renewed");
    swap(renewed);

    assertThat(poll(1)).isSameAs(first);
    ServerEngines second = poll(1);
    assertThat(second.identities().getFirst().certificate()).isEqualTo(renewed.certificate());
    assertThat(poll(100)).isSameAs(second);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.crt", "node.key", "ca.crt"})
  void keepsTheOldContextWhileAFileIsIncomplete(String name) throws IOException {
    ServerEngines first = reloader.current();
    TlsFiles files = TlsFiles.read(config);
    Path file = mount.resolve(name);
    String whole = Files.readString(file);

    Files.delete(file);
    assertThat(poll(2)).isSameAs(first);
    Files.writeString(file, (name.endsWith("crt") ? whole : "") + whole.substring(0, 70));
    assertThat(poll(2)).isSameAs(first);
    assertThat(TlsFiles.readOrLast(config)).isSameAs(files);
    Files.writeString(file, whole + "\n");
    assertThat(poll(2)).isNotSameAs(first);
  }

  @Test
  void warnsOfAMismatchedPairAndAnExpiredCertificate() throws IOException {
    ServerEngines first = reloader.current();
    Logger log = (Logger) LoggerFactory.getLogger(Reloader.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    try {
      swap(
          new TestAuthority.Issued(authority.issue("a").certificate(), authority.issue("b").key()));
      assertThat(poll(10)).isSameAs(first);
      swap(authority.issueExpired("a"));
      assertThat(poll(10)).isSameAs(first);
    } finally {
      log.detachAppender(lines);
    }
    assertThat(lines.list.toString())
        .containsOnlyOnce("is not the key of")
        .containsOnlyOnce("valid only from");
  }

  @Test
  void withPeerTlsAnUntrustedCertificateWaitsForItsAuthority() throws Exception {
    reloader.close();
    open("yes");
    ServerEngines first = reloader.current();
    TlsFiles files = TlsFiles.read(config);
    TestAuthority other = TestAuthority.named("other");

    swap(other.issue("renewed"));
    assertThat(poll(40)).isSameAs(first);
    assertThat(TlsFiles.readOrLast(config)).isSameAs(files);
    other.write(mount.resolve("ca.crt"));
    assertThat(poll(2)).isNotSameAs(first);
  }

  @ParameterizedTest
  @CsvSource({"no, true", "yes, false"})
  void untrustedCertificateLoadsWithoutPeerTlsOrAfterAnother(String peerTls, boolean wasTrusted)
      throws Exception {
    TestAuthority other = TestAuthority.named("other");
    swap((wasTrusted ? authority : other).issue("first"));
    reloader.close();
    open(peerTls);
    ServerEngines first = reloader.current();
    TlsFiles files = TlsFiles.read(config);

    swap(other.issue("renewed"));
    assertThat(poll(2)).isNotSameAs(first);
    assertThat(TlsFiles.readOrLast(config)).isNotSameAs(files);
  }

  private ServerEngines poll(int times) {
    for (int i = 0; i < times; i++) {
      reloader.poll();
    }
    return reloader.current();
  }

  private void swap(TestAuthority.Issued issued) throws IOException {
    Path version = Files.createTempDirectory(directory, "version");
    TlsNodes.write(version, authority, issued);
    Files.move(
        Files.createSymbolicLink(directory.resolve("next"), version),
        mount,
        StandardCopyOption.ATOMIC_MOVE);
  }
}
