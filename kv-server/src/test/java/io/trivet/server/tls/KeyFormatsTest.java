package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Keys as OpenSSL writes them; `generate.sh` beside them has the commands.
final class KeyFormatsTest {
  private static final Path KEYS = Path.of("src/test/resources/tls");
  private static final String PASSWORD = "sésame";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"rsa-pkcs1", "ec-sec1"})
  void readsTraditionalKeys(String name) throws IOException {
    assertThat(load(name, "")).isEqualTo(load(name, "unused"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rsa-pkcs1-aes256",
        "ec-sec1-aes128",
        "ec-sec1-des3",
        "ec-pkcs8-aes256",
        "ec-pkcs8-des3",
        "ec-pkcs8-sha1"
      })
  void readsEncryptedKeysOnlyWithTheirPassword(String name) throws IOException {
    assertThat(load(name, PASSWORD).chain()).hasSize(1);
    assertThatThrownBy(() -> load(name, "")).hasMessageContainingAll(name, "no password");
    assertThatThrownBy(() -> load(name, "wrong"))
        .hasMessageContainingAll(name, "cannot be decrypted");
  }

  /// For this scheme, the JDK and OpenSSL agree only on ASCII passwords.
  @Test
  void readsTheEncryptionOfPkcs12() throws IOException {
    assertThat(load("ec-pkcs8-pkcs12", "ascii").chain()).hasSize(1);
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void readsACertificateFromAPipe() throws Exception {
    Path pipe = directory.resolve("pipe");
    Path file = KEYS.resolve("ec.crt");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Thread.ofPlatform()
        .daemon()
        .start(new FutureTask<>(() -> Files.write(pipe, Files.readAllBytes(file))));
    assertThat(Pem.certificates(pipe)).isEqualTo(Pem.certificates(file));
  }

  @Test
  void explainsKeysThatItCannotUse() {
    assertThatThrownBy(() -> load("ec-pkcs8-scrypt", PASSWORD))
        .hasMessageContaining("openssl pkcs8");
    assertThatThrownBy(
            () -> Identity.load(KEYS.resolve("ec.crt"), KEYS.resolve("rsa-pkcs1.key"), ""))
        .hasMessageContaining("is not the certificate's EC key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsACombinedFileThatWasSavedOnWindows(String charset) throws IOException {
    String text =
        "\ufeff"
            + Files.readString(KEYS.resolve("ec.crt"))
            + Files.readString(KEYS.resolve("ec-sec1-des3.key"));
    Path both =
        Files.write(directory.resolve("both.pem"), text.replace("\n", "\r\n").getBytes(charset));
    assertThat(Identity.load(both, both, PASSWORD)).isEqualTo(load("ec-sec1", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec-sec1", "ec-sec1-aes128", "ec-pkcs8-des3"})
  void corruptKeysFailOnlyWithAnErrorThatNamesTheFile(String name) throws IOException {
    var publicKey = load(name, PASSWORD).certificate().getPublicKey();
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      byte[] bytes = Files.readAllBytes(KEYS.resolve(name + ".key"));
      bytes[random.nextInt(bytes.length / 2)] = (byte) ('A' + random.nextInt(26));
      Path file = Files.write(directory.resolve("corrupt.key"), bytes);
      try {
        var _ = Pem.privateKey(file, publicKey, PASSWORD);
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("corrupt.key");
      }
    }
  }

  private static Identity load(String name, String password) throws IOException {
    return Identity.load(
        KEYS.resolve(name.replaceFirst("-.*", ".crt")), KEYS.resolve(name + ".key"), password);
  }
}
