package io.trivet.server.tls;

import io.trivet.server.config.FileText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads certificates and private keys from files in the PEM format. The messages of what is thrown
/// say what is wrong with the file, for an operator; they hold nothing of a key.
final class Pem {
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (?<label>ENCRYPTED |RSA |EC |)PRIVATE KEY-----\\s*+"
              + "(?:Proc-Type: *4,ENCRYPTED\\s+DEK-Info: *(?<cipher>[\\w-]+),(?<iv>\\p{XDigit}++))?"
              + "(?<body>[A-Za-z0-9+/=\\s]++)-----END \\k<label>PRIVATE KEY-----");

  /// What a key brings into a file of certificates, where the JDK would take it for one of them.
  private static final Pattern OF_A_KEY =
      Pattern.compile(
          "(?s)-----BEGIN ([A-Z ]*(?:PRIVATE KEY|PARAMETERS))-----.*?-----END \\1-----");

  private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";

  private Pem() {}

  /// The certificates of a file, in its order; at least one. It may hold a key, too.
  static List<X509Certificate> certificates(Path file) throws IOException {
    String text = OF_A_KEY.matcher(certificateText(file)).replaceAll("");
    List<X509Certificate> found;
    try (InputStream in = new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1))) {
      found =
          CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException e) {
      throw new IOException(file + " holds something that is no certificate", e);
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no certificate");
    }
    if (text.lines().filter(line -> line.startsWith("-----BEGIN CERTIFICATE-")).count()
        > found.size()) {
      throw new IOException(file + " holds an incomplete certificate"); // which the JDK skips
    }
    return found;
  }

  /// The JDK also reads binary DER, but finds a PEM block only at the start of a line.
  private static String certificateText(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    boolean isDer = bytes.length > 0 && bytes[0] == Der.SEQUENCE;
    return isDer
        ? new String(bytes, StandardCharsets.ISO_8859_1)
        : FileText.pem(bytes, file).replace(UTF_8_MARK, "");
  }

  /// The first private key of a file: PKCS #8, PKCS #1 or SEC 1, encrypted or not.
  ///
  /// @param publicKey of its certificate
  /// @param password of an encrypted one; empty for none
  static PrivateKey privateKey(Path file, PublicKey publicKey, String password) throws IOException {
    Matcher key = KEY.matcher(FileText.readPem(file));
    if (!key.find()) {
      throw new IOException(file + " holds no private key in the PKCS #8, PKCS #1 or SEC 1 format");
    }
    boolean isEncrypted = key.group("label").equals("ENCRYPTED ") || key.group("cipher") != null;
    if (isEncrypted && password.isEmpty()) {
      throw new IOException(file + " is encrypted, and there is no password for it");
    }
    String algorithm = publicKey.getAlgorithm();
    try {
      var spec = new PKCS8EncodedKeySpec(pkcs8(key, publicKey, password));
      return KeyFactory.getInstance(algorithm).generatePrivate(spec);
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(
          file + " uses an unsupported algorithm: convert it with openssl pkcs8 -topk8 -v2 aes256",
          e);
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      String how = isEncrypted ? " cannot be decrypted with this password, or" : "";
      throw new IOException(file + how + " is not the certificate's " + algorithm + " key", e);
    }
  }

  private static byte[] pkcs8(Matcher key, PublicKey publicKey, String password)
      throws GeneralSecurityException, IOException {
    byte[] der = Base64.getMimeDecoder().decode(key.group("body"));
    String cipher = key.group("cipher");
    if (cipher != null) {
      byte[] iv = HexFormat.of().parseHex(key.group("iv"));
      der = KeyEncryption.decryptTraditional(der, cipher, iv, password);
    }
    return switch (key.group("label")) {
      case "" -> der;
      case "ENCRYPTED " -> KeyEncryption.decryptPkcs8(der, password);
      default -> wrap(der, publicKey);
    };
  }

  /// PKCS #8 adds a version and the algorithm, which the public key has too, with its curve.
  private static byte[] wrap(byte[] traditional, PublicKey publicKey) {
    byte[] version = new Der(Der.INTEGER, new byte[1]).encode();
    byte[] algorithm = Der.decode(publicKey.getEncoded()).get(0).encode();
    byte[] key = new Der(Der.OCTET_STRING, traditional).encode();
    return new Der(Der.SEQUENCE, version, algorithm, key).encode();
  }
}
