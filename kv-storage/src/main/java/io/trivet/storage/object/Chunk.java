package io.trivet.storage.object;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// A piece of a file or of the log, known by what it holds: equal pieces are stored once, whatever
/// their files are called and whichever member they come from.
///
/// @param sha256 of its bytes, 64 hexadecimal digits
public record Chunk(String sha256) {

  /// What each piece has but the last of its file.
  public static final int BYTES = 8 << 20;

  private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{64}");

  /// @throws IllegalArgumentException if that is no such sum
  public Chunk {
    if (!DIGITS.matcher(sha256).matches()) {
      throw new IllegalArgumentException("no SHA-256: " + sha256);
    }
  }

  /// The chunk that holds these bytes.
  public static Chunk of(byte[] bytes) {
    MessageDigest digest = newDigest();
    digest.update(bytes);
    return of(digest);
  }

  /// The chunk whose bytes went into a [#newDigest].
  public static Chunk of(MessageDigest digest) {
    return new Chunk(HexFormat.of().formatHex(digest.digest()));
  }

  /// For the bytes of a chunk that come a few at a time.
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
