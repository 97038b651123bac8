package io.trivet.server.tls;

import io.trivet.server.config.FileText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the CAs that a client trusts from a PEM file. Unlike Netty, it accepts OpenSSL's labels
/// `X509 CERTIFICATE` and `TRUSTED CERTIFICATE`, and ignores the trust settings in the latter.
public final class CaBundle {
  private static final Pattern BLOCK =
      Pattern.compile("-BEGIN\\s(?:TRUSTED |X509 )?CERTIFICATE-++([A-Za-z0-9+/=\\s]++)-++END\\s");

  private CaBundle() {}

  /// The certificates of a file, at least one. Anything else in it is skipped.
  ///
  /// @throws CertificateException if it has none, or an invalid one
  public static List<X509Certificate> read(Path file) throws IOException, CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> found = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(FileText.readPem(file)); block.find(); ) {
      found.add((X509Certificate) factory.generateCertificate(decode(block.group(1))));
    }
    if (found.isEmpty()) {
      throw new CertificateException("no certificate");
    }
    return found;
  }

  private static ByteArrayInputStream decode(String base64) throws CertificateException {
    try {
      return new ByteArrayInputStream(Base64.getMimeDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new CertificateException(e);
    }
  }
}
