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
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the CAs that a client trusts from a PEM file. Unlike Netty, it accepts OpenSSL's labels
/// `X509 CERTIFICATE` and `TRUSTED CERTIFICATE`, and follows the trust settings in the latter.
public final class CaBundle {
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*+[#;].*");

  /// The body of a block ends with its first character that is not Base64.
  private static final Pattern BLOCK =
      Pattern.compile("-BEGIN\\s(?:TRUSTED |X509 )?CERTIFICATE-++([A-Za-z0-9+/=\\s]*+)");

  /// The object identifiers of serverAuth and anyExtendedKeyUsage.
  private static final Set<String> SERVER_USES = Set.of("2b06010505070301", "551d2500");

  /// The tag of the rejected uses in OpenSSL's `X509_CERT_AUX`. The trusted ones are a sequence.
  private static final int REJECTED = 0xa0;

  private CaBundle() {}

  /// The certificates of a file that may sign a server's, at least one. Other text is skipped.
  ///
  /// @throws CertificateException if it has none, or an invalid one; the message says what the file
  ///   holds, such as "no valid certificates"
  public static List<X509Certificate> read(Path file) throws IOException, CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> found = new ArrayList<>();
    String text = COMMENT.matcher(FileText.readPem(file)).replaceAll("");
    boolean hasBlock = false;
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      hasBlock = true;
      try {
        var der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
        var certificate = (X509Certificate) factory.generateCertificate(der);
        if (der.available() == 0 || allowsServers(Der.decode(der.readAllBytes()))) {
          found.add(certificate);
        }
      } catch (CertificateException | IllegalArgumentException e) {
        throw new CertificateException("an invalid certificate", e);
      }
    }
    if (found.isEmpty()) {
      throw new CertificateException(
          hasBlock ? "no CA whose trust settings allow servers" : "no valid certificates");
    }
    return found;
  }

  private static boolean allowsServers(Der settings) {
    return settings.elements().stream()
        .noneMatch(list ->
            list.isSequence() ? !namesServers(list) : list.hasTag(REJECTED) && namesServers(list));
  }

  private static boolean namesServers(Der uses) {
    return new Der(Der.SEQUENCE, uses.content())
        .elements().stream()
            .anyMatch(use -> SERVER_USES.contains(HexFormat.of().formatHex(use.content())));
  }
}
