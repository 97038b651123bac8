package io.trivet.storage.pack;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of a pack. It includes a checksum, so that it never gets other content (O3), even from
/// a machine that was cloned while it ran.
///
/// @param series random; a copy reserves all its numbers at once
/// @param number even if other copies may have the same rows
public record PackId(long series, int number, int checksum) {
  public static final String FOLDER = "packs";
  public static final int PER_SERIES = 4096;
  static final int BYTES = Long.BYTES + Character.BYTES + Integer.BYTES;
  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{16})-(0[0-9a-f]{3})-([0-9a-f]{8})");

  public static PackId of(long series, int number, byte[] content) {
    return new PackId(series, number, Stub.checksum(content, 0, content.length));
  }

  /// Null if it is no pack's name.
  public static @Nullable PackId parse(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new PackId(
            HexFormat.fromHexDigitsToLong(parts.group(1)),
            HexFormat.fromHexDigits(parts.group(2)),
            HexFormat.fromHexDigits(parts.group(3)))
        : null;
  }

  static PackId read(ByteBuffer in) {
    return new PackId(in.getLong(), in.getChar(), in.getInt());
  }

  ByteBuffer write(ByteBuffer out) {
    return out.putLong(series).putChar((char) number).putInt(checksum);
  }

  /// Whether these are the pack's bytes.
  public boolean matches(byte[] content) {
    return equals(of(series, number, content));
  }

  public boolean isShareable() {
    return number % 2 == 0;
  }

  /// The object's key.
  public String key() {
    return FOLDER + "/" + this;
  }

  @Override
  public String toString() {
    return HEX.toHexDigits(series)
        + "-"
        + HEX.toHexDigits((char) number)
        + "-"
        + HEX.toHexDigits(checksum);
  }
}
