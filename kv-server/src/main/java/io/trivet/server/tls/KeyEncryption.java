package io.trivet.server.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts private keys as OpenSSL encrypts them, with the JDK's primitives. An unsupported scheme
/// throws NoSuchAlgorithmException.
final class KeyEncryption {
  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final int SALT_BYTES = 8;

  /// A corrupt count must not keep a thread busy for hours.
  private static final int MAX_ITERATIONS = 10_000_000;

  private static final Map<String, String> DIGESTS =
      Map.of(
          "2a864886f70d0207", "SHA1",
          "2a864886f70d0208", "SHA224",
          "2a864886f70d0209", "SHA256",
          "2a864886f70d020a", "SHA384",
          "2a864886f70d020b", "SHA512",
          "2a864886f70d020c", "SHA512/224",
          "2a864886f70d020d", "SHA512/256");

  private static final List<CipherSpec> CIPHERS =
      List.of(
          new CipherSpec("AES-128-CBC", "608648016503040102", "AES", 16),
          new CipherSpec("AES-192-CBC", "608648016503040116", "AES", 24),
          new CipherSpec("AES-256-CBC", "60864801650304012a", "AES", 32),
          new CipherSpec("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

  private record CipherSpec(String pemName, String oid, String jdkName, int keyBytes) {
    byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance(jdkName + "/CBC/PKCS5Padding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, 0, keyBytes, jdkName),
          new IvParameterSpec(iv));
      return cipher.doFinal(encrypted);
    }
  }

  private KeyEncryption() {}

  /// Decrypts a PEM block that has a DEK-Info header. The format fixes the key derivation: chained
  /// MD5 digests of the password and the start of the IV.
  static byte[] decryptTraditional(byte[] encrypted, String cipherName, byte[] iv, String password)
      throws GeneralSecurityException {
    CipherSpec cipher = cipher(each -> each.pemName().equalsIgnoreCase(cipherName));
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    var key = new ByteArrayOutputStream();
    while (key.size() < cipher.keyBytes()) {
      md5.update(password.getBytes(StandardCharsets.UTF_8));
      byte[] block = md5.digest(Arrays.copyOf(iv, SALT_BYTES));
      key.writeBytes(block);
      md5.update(block);
    }
    return cipher.decrypt(key.toByteArray(), iv, encrypted);
  }

  /// Decrypts an EncryptedPrivateKeyInfo of PKCS #8.
  static byte[] decryptPkcs8(byte[] der, String password)
      throws GeneralSecurityException, IOException {
    Der info = Der.decode(der);
    if (info.get(0).algorithm().equals(PBES2)) {
      return decryptPbes2(info.get(0).get(1), info.get(1).content(), password);
    }
    var sealed = new EncryptedPrivateKeyInfo(der);
    SecretKeyFactory keys = SecretKeyFactory.getInstance(sealed.getAlgName());
    Cipher cipher = Cipher.getInstance(sealed.getAlgName());
    cipher.init(
        Cipher.DECRYPT_MODE,
        keys.generateSecret(new PBEKeySpec(password.toCharArray())),
        sealed.getAlgParameters());
    return cipher.doFinal(sealed.getEncryptedData());
  }

  /// The JDK's own PBES2 lacks AES-192 and Triple DES, the default of `openssl req` 3.0.
  private static byte[] decryptPbes2(Der parameters, byte[] encrypted, String password)
      throws GeneralSecurityException {
    if (!parameters.get(0).algorithm().equals(PBKDF2)) {
      throw new NoSuchAlgorithmException("not PBKDF2");
    }
    Der derivation = parameters.get(0).get(1);
    Der scheme = parameters.get(1);
    CipherSpec cipher = cipher(each -> each.oid().equals(scheme.algorithm()));
    int iterations = new BigInteger(derivation.get(1).content()).intValue();
    Der last = derivation.elements().getLast();
    String digest = last.isSequence() ? DIGESTS.get(last.algorithm()) : "SHA1";
    if (digest == null || iterations > MAX_ITERATIONS) {
      throw new NoSuchAlgorithmException("unsupported parameters of PBKDF2");
    }
    byte[] salt = derivation.get(0).content();
    var spec =
        new PBEKeySpec(password.toCharArray(), salt, iterations, cipher.keyBytes() * Byte.SIZE);
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest).generateSecret(spec).getEncoded();
    return cipher.decrypt(key, scheme.get(1).content(), encrypted);
  }

  private static CipherSpec cipher(Predicate<CipherSpec> isWanted) throws NoSuchAlgorithmException {
    return CIPHERS.stream()
        .filter(isWanted)
        .findFirst()
        .orElseThrow(() -> new NoSuchAlgorithmException("unsupported cipher"));
  }
}
