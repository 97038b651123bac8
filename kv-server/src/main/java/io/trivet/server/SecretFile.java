package io.trivet.server;

import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.FileText;
import io.trivet.server.tls.CaBundle;
import io.trivet.server.tls.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A file with a password or a key, for tools: they must find in it what the server finds.
public final class SecretFile {
  private SecretFile() {}

  /// Its text, whichever way it was saved: bytes, one in each char.
  ///
  /// @throws IOException if it cannot be read or is no text; the message then names the file
  public static String read(Path file) throws IOException {
    return FileText.read(file);
  }

  /// The CAs that a PEM file trusts to sign a server's certificate.
  ///
  /// @throws IOException if it has none, or cannot be read; the message then names the file
  public static List<X509Certificate> readAuthorities(Path file) throws IOException {
    try {
      return CaBundle.read(file);
    } catch (CertificateException e) {
      throw new IOException(file + " holds " + e.getMessage(), e);
    }
  }

  /// A certificate chain with its private key, in any format that the server reads.
  ///
  /// @param passwordFile whose first line is the key's password; null for none
  /// @throws IOException if a file cannot be used; the message then names it
  public static PrivateKeyEntry readKey(Path certificate, Path key, @Nullable Path passwordFile)
      throws IOException {
    String password = passwordFile == null ? "" : read(passwordFile).lines().findFirst().orElse("");
    Identity identity = Identity.load(certificate, key, DirectiveText.unicodeOrLatin1(password));
    return new PrivateKeyEntry(identity.key(), identity.chain().toArray(X509Certificate[]::new));
  }
}
