package io.trivet.it.kubernetes;

import io.trivet.it.nemesis.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A CA that issues certificates with openssl.
final class Certificates {
  private static final String REQUEST =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90";

  private final Path directory;

  Certificates(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    request("-subj /CN=ca -keyout ca.key -out ca.crt");
  }

  /// Writes `tls.crt` and `tls.key`.
  void issue(String commonName, String alternativeNames) {
    request(
        "-subj /CN=%s -addext subjectAltName=%s -addext basicConstraints=CA:FALSE -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt"
            .formatted(commonName, alternativeNames));
  }

  private void request(String options) {
    Command.run(
        Command.behind(
            List.of("env", "--chdir=" + directory), List.of((REQUEST + " " + options).split(" "))));
  }

  /// The path of `ca.crt`, `tls.crt` or `tls.key`.
  Path file(String name) {
    return directory.resolve(name);
  }

  /// A client's context that trusts this CA.
  SSLContext trust() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file("ca.crt"))) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, factory.getTrustManagers(), null);
    return context;
  }
}
