package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which certificates of a file a client trusts.
final class CaBundleTest {
  private final TestAuthority first = TestAuthority.named("first");
  private final TestAuthority second = TestAuthority.named("second");
  private Path file;
  private String plain;

  @BeforeEach
  void writeFirst(@TempDir Path directory) throws IOException {
    file = directory.resolve("ca.crt");
    first.write(file);
    plain = Files.readString(file);
  }

  private List<X509Certificate> read(String text) throws IOException, CertificateException {
    return CaBundle.read(Files.writeString(file, text));
  }

  /// The settings are what `openssl x509` writes for these options.
  @ParameterizedTest
  @CsvSource({
    "-addtrust serverAuth, 300c300a06082b06010505070301, true",
    "-addreject serverAuth, 300ca00a06082b06010505070301, false",
    "-addtrust clientAuth, 300c300a06082b06010505070302, false",
    "-addtrust anyExtendedKeyUsage -setalias x, 300b30060604551d25000c0178, true",
    "-setalias x, 30030c0178, true",
    "-addtrust serverAuth -addreject emailProtection,"
        + " 3018300a06082b06010505070301a00a06082b06010505070304, true",
    "-addtrust serverAuth -addreject anyExtendedKeyUsage,"
        + " 3014300a06082b06010505070301a0060604551d2500, false"
  })
  void followsTrustSettings(String options, String settings, boolean isTrusted) throws Exception {
    second.writeWithTrustSettings(file, settings);

    List<X509Certificate> found = read(plain + Files.readString(file));

    assertThat(found).contains(first.certificate());
    assertThat(found.contains(second.certificate())).as(options).isEqualTo(isTrusted);
  }

  @Test
  void saysWhenEveryCaIsRejected() throws Exception {
    second.writeWithTrustSettings(file, "300ca00a06082b06010505070301");

    assertThatThrownBy(() -> SecretFile.readAuthorities(file))
        .hasMessage(file + " holds no CA whose trust settings allow servers");
  }

  @Test
  void skipsCommentsAndAcceptsAnyLayout() throws Exception {
    for (String text :
        List.of(
            "\uFEFF" + plain.replace("\n", "\r\n"),
            plain.indent(4),
            plain.replaceAll("(?m)^", "#") + plain.replaceAll("(?m)^", "; \t") + plain,
            "subject=first\n" + plain.replace("-----END", "# note\n-----END"))) {
      assertThat(read(text)).as(text).containsExactly(first.certificate());
    }
  }

  @Test
  void refusesACorruptBlockBesideAValidOne() {
    for (String corrupt : List.of(plain.substring(0, 200), plain.replaceFirst("\nMI", "\nM?"))) {
      assertThatThrownBy(() -> read(plain + corrupt)).isInstanceOf(CertificateException.class);
    }
  }
}
