package io.trivet.it.wire;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The name by which EVALSHA knows a script.
public final class Sha1 {
  private Sha1() {}

  /// Of a text with one byte a char, as a [Wire] sends it.
  public static String of(String script) {
    try {
      byte[] text = script.getBytes(StandardCharsets.ISO_8859_1);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
