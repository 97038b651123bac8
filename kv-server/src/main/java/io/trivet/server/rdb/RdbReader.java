package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the lengths, strings and numbers of RDB. Every method throws a [MalformedRdbException] at
/// an invalid encoding.
///
/// ```
/// length   00llllll | 01llllll llllllll | 0x80, 4 bytes | 0x81, 8 bytes       big endian
/// string   length, bytes
///          0xC0, 0xC1, 0xC2: the digits of a signed number of 1, 2, 4 bytes   little endian
///          0xC3, length compressed, length expanded, LZF
/// ```
public final class RdbReader {
  static final int LENGTH_14 = 0x40;
  static final int LENGTH_32 = 0x80;
  public static final int LENGTH_64 = 0x81;
  static final int INTEGER_8 = 0xC0;
  static final int INTEGER_16 = 0xC1;
  static final int INTEGER_32 = 0xC2;
  private static final int COMPRESSED = 0xC3;

  private static final int TEXT_NAN = 253;
  private static final int TEXT_INFINITY = 254;
  private static final int TEXT_NEGATIVE_INFINITY = 255;

  /// Bounds the memory that a compressed string may take.
  @FunctionalInterface
  public interface ExpansionLimit {
    /// Throws if a string is too long. It must refuse what no array can hold.
    void check(long expandedBytes) throws IOException;
  }

  private final RdbInput input;

  /// Null if strings are skipped.
  private final @Nullable ExpansionLimit limit;

  private long skippedBytes;

  private RdbReader(RdbInput input, @Nullable ExpansionLimit limit) {
    this.input = input;
    this.limit = limit;
  }

  /// A reader that decodes everything. No reader buffers, so several can share an input.
  public static RdbReader of(RdbInput input, ExpansionLimit limit) {
    return new RdbReader(input, limit);
  }

  /// A reader that returns every string as empty, without copying or decompressing it.
  public static RdbReader skipping(RdbInput input) {
    return new RdbReader(input, null);
  }

  boolean isSkipping() {
    return limit == null;
  }

  /// The approximate decompressed size of all skipped strings.
  public long skippedBytes() {
    return skippedBytes;
  }

  /// Whether the whole body has been read.
  public boolean isAtEnd() {
    return input.left() == 0;
  }

  /// One byte, unsigned: a type or an opcode.
  public int octet() throws IOException {
    return input.octet();
  }

  /// An unsigned number of 64 bits in the encoding of lengths.
  public long length() throws IOException {
    return length(input.octet());
  }

  private long length(int first) throws IOException {
    if (first < LENGTH_32) {
      return first < LENGTH_14 ? first : ((first - LENGTH_14) << Byte.SIZE) | input.octet();
    }
    require(first < INTEGER_8, "a string where a length belongs");
    require(first <= LENGTH_64, "a length in an unknown encoding");
    return bigEndian(first == LENGTH_32 ? Integer.BYTES : Long.BYTES);
  }

  /// A length that counts things which follow, each of a byte at least.
  long count() throws IOException {
    long count = length();
    require(count >= 0 && count <= input.left(), "an impossible count");
    return count;
  }

  /// A string in any of its encodings.
  public Bytes string() throws IOException {
    int first = input.octet();
    if (first < INTEGER_8) {
      long bytes = length(first);
      return isSkipping() ? skip(bytes, bytes) : input.take(bytes);
    }
    if (first < COMPRESSED) {
      int width = 1 << (first - INTEGER_8);
      return isSkipping() ? skip(width, width) : Int64Text.format(signed(width));
    }
    require(first == COMPRESSED, "a string in an unknown encoding");
    return expanded();
  }

  private Bytes expanded() throws IOException {
    long compressedBytes = count();
    long bytes = length();
    if (limit == null) {
      return skip(compressedBytes, bytes);
    }
    require(
        bytes > 0 && Math.ceilDiv(bytes, Lzf.MOST_RATIO) <= compressedBytes,
        "a compressed string of an impossible length");
    limit.check(bytes);
    return Lzf.expand(new ByteCursor(input.take(compressedBytes)), Math.toIntExact(bytes));
  }

  private Bytes skip(long storedBytes, long expandedBytes) throws IOException {
    input.skip(storedBytes);
    skippedBytes += expandedBytes;
    return Bytes.EMPTY;
  }

  /// Eight bytes, little endian: a time in milliseconds, the bits of a double.
  public long int64() throws IOException {
    return signed(Long.BYTES);
  }

  /// A signed number of up to 8 bytes, little endian.
  public long signed(int width) throws IOException {
    return Long.reverseBytes(bigEndian(width)) >> (Long.SIZE - width * Byte.SIZE);
  }

  /// An unsigned number of up to 8 bytes.
  long bigEndian(int width) throws IOException {
    return input.bigEndian(width);
  }

  /// A double as older versions wrote it: a length and digits. NaN if invalid or skipped.
  double textDouble() throws IOException {
    int length = input.octet();
    if (length < TEXT_NAN && isSkipping()) {
      input.skip(length);
      return Double.NaN;
    }
    return switch (length) {
      case TEXT_NAN -> Double.NaN;
      case TEXT_INFINITY -> Double.POSITIVE_INFINITY;
      case TEXT_NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
      default -> Float64Text.parse(input.take(length));
    };
  }
}
