package io.trivet.storage.repository;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The key of an encrypted repository (ADR 0149). HKDF-SHA256 derives a subkey for each purpose.
///
/// ```
///  object   "TVE1", 32 random bytes, AES-256-GCM ciphertext, 16-byte tag
///  name     hexadecimal: the first 16 bytes of HMAC-SHA256(name), AES-256-CTR with those as its IV
/// ```
///
/// The random bytes select the object's own subkey, so the nonce is zero and the number of objects
/// has no practical limit. The tag also covers the object's path. Persistent: never change, never
/// reuse.
///
/// Threads: any.
public final class RepositoryKey {
  private static final byte[] MAGIC = utf8("TVE1");
  private static final int KEY_BYTES = 32;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int ID_BYTES = 8;
  private static final int AES_BLOCK_BYTES = 16;
  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern NAME = Pattern.compile("(?:[0-9a-f]{2}){17,127}");

  /// Before the ciphertext.
  static final int HEADER_BYTES = MAGIC.length + KEY_BYTES;

  /// By which an object grows.
  static final int OVERHEAD_BYTES = HEADER_BYTES + TAG_BYTES;

  private final byte[] secret;
  private final SecureRandom random;
  private final SecretKeySpec nameMac;
  private final SecretKeySpec nameCipher;

  /// @param secret random text; it is not stretched as a password would have to be
  public RepositoryKey(String secret, SecureRandom random) {
    this.secret = utf8(secret);
    this.random = random;
    this.nameMac = new SecretKeySpec(derive("name mac"), "HmacSHA256");
    this.nameCipher = new SecretKeySpec(derive("name cipher"), "AES");
  }

  /// Sixteen hexadecimal digits that identify the key without revealing it.
  String id() {
    return HEX.formatHex(derive("id"), 0, ID_BYTES);
  }

  /// Whether an object claims to be encrypted, with any key.
  static boolean isEncrypted(byte[] stored) {
    return stored.length >= OVERHEAD_BYTES
        && Arrays.equals(stored, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /// The stored form of an object, which differs at each call.
  byte[] encrypt(String path, byte[] plain) {
    byte[] salt = new byte[KEY_BYTES];
    random.nextBytes(salt);
    byte[] stored = ByteBuffer.allocate(plain.length + OVERHEAD_BYTES).put(MAGIC).put(salt).array();
    try {
      objectCipher(Cipher.ENCRYPT_MODE, path, stored)
          .doFinal(plain, 0, plain.length, stored, HEADER_BYTES);
      return stored;
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /// Null unless this key has encrypted exactly these bytes for this path.
  byte @Nullable [] decrypt(String path, byte[] stored) {
    try {
      return isEncrypted(stored)
          ? objectCipher(Cipher.DECRYPT_MODE, path, stored)
              .doFinal(stored, HEADER_BYTES, stored.length - HEADER_BYTES)
          : null;
    } catch (AEADBadTagException _) {
      return null;
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /// Decrypts a part of an object's ciphertext, which the caller must have authenticated. GCM
  /// encrypts in counter mode, from the counter 2 on (NIST SP 800-38D).
  ///
  /// @param offset within the ciphertext; a multiple of 16
  byte[] decryptPart(byte[] header, int offset, byte[] part) {
    byte[] counter =
        ByteBuffer.allocate(AES_BLOCK_BYTES)
            .putInt(NONCE_BYTES, 2 + offset / AES_BLOCK_BYTES)
            .array();
    return applyKeyStream(objectKey(header), counter, part);
  }

  private SecretKeySpec objectKey(byte[] header) {
    return new SecretKeySpec(derive("object " + HEX.formatHex(header, 0, HEADER_BYTES)), "AES");
  }

  private Cipher objectCipher(int mode, String path, byte[] stored)
      throws GeneralSecurityException {

    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        objectKey(stored),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
    cipher.updateAAD(utf8(path));
    return cipher;
  }

  /// Equal names give equal results, which deduplication needs.
  String encryptName(String name) {
    byte[] tag = nameTag(utf8(name));
    return HEX.formatHex(tag) + HEX.formatHex(applyKeyStream(nameCipher, tag, utf8(name)));
  }

  /// Null unless [#encryptName] has made this name.
  @Nullable String decryptName(String stored) {
    if (!NAME.matcher(stored).matches()) {
      return null;
    }
    byte[] tag = HEX.parseHex(stored, 0, 2 * TAG_BYTES);
    byte[] name =
        applyKeyStream(nameCipher, tag, HEX.parseHex(stored, 2 * TAG_BYTES, stored.length()));
    return MessageDigest.isEqual(tag, nameTag(name))
        ? new String(name, StandardCharsets.UTF_8)
        : null;
  }

  private byte[] nameTag(byte[] name) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(nameMac);
      return Arrays.copyOf(mac.doFinal(name), TAG_BYTES);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private static byte[] applyKeyStream(SecretKeySpec key, byte[] iv, byte[] bytes) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(iv));
      return cipher.doFinal(bytes);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private byte[] derive(String purpose) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract()
                  .addIKM(secret)
                  .thenExpand(utf8("trivet backup " + purpose), KEY_BYTES));
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private static IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("this JDK lacks AES, HMAC or HKDF", cause);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
