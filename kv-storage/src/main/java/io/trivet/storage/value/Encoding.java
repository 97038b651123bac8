package io.trivet.storage.value;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How a value is represented, under the names that OBJECT ENCODING replies with.
///
/// `INT`, `EMBSTR` and `RAW` are strings. `LISTPACK` and `INTSET` are packed: one array of bytes in
/// the entry's record. `QUICKLIST`, `HASHTABLE`, `SKIPLIST` and `STREAM` are expanded: an object
/// with pages. The names are Redis's; the structures are ours (a zset named `skiplist` is a counted
/// B+tree).
public enum Encoding {
  INT(1, false),
  EMBSTR(2, false),
  RAW(3, false),
  LISTPACK(4, true),
  INTSET(5, true),
  QUICKLIST(6, false),
  HASHTABLE(7, false),
  SKIPLIST(8, false),
  /// A packed hash with fields that expire.
  LISTPACK_EX(9, true, "listpackex"),
  /// An expanded hash whose rows have times; to clients it is one like any other.
  HASHTABLE_EX(10, false, "hashtable"),
  STREAM(11, false),
  /// A hash or set that is packed although Redis would have expanded it for a long element. These
  /// three need peer version 3.
  HASHTABLE_PACKED(12, true, "hashtable"),
  /// The same with fields that expire.
  HASHTABLE_EX_PACKED(13, true, "hashtable"),
  /// The same of a sorted set.
  SKIPLIST_PACKED(14, true, "skiplist");

  private static final Encoding[] BY_CODE = byCode();

  private final byte code;
  private final boolean packed;
  private final String wireName;

  Encoding(int code, boolean packed) {
    this(code, packed, null);
  }

  Encoding(int code, boolean packed, @Nullable String wireName) {
    this.code = (byte) code;
    this.packed = packed;
    this.wireName = wireName != null ? wireName : name().toLowerCase(Locale.ROOT);
  }

  /// The name that OBJECT ENCODING replies with.
  public String wireName() {
    return wireName;
  }

  /// The number in records and on disk, 1 to 15. Persistent: never change, never reuse.
  public byte code() {
    return code;
  }

  /// Whether it is a collection kept as one array of bytes.
  public boolean isPacked() {
    return packed;
  }

  /// Whether an encoding has this code.
  public static boolean isCode(int code) {
    return code >= 1 && code < BY_CODE.length;
  }

  /// The encoding with this code.
  ///
  /// @throws CorruptValueException if there is none
  public static Encoding ofCode(int code) {
    if (!isCode(code)) {
      throw new CorruptValueException("encoding code " + code);
    }
    return BY_CODE[code];
  }

  private static Encoding[] byCode() {
    Encoding[] encodings = new Encoding[values().length + 1];
    for (Encoding encoding : values()) {
      encodings[encoding.code] = encoding;
    }
    encodings[0] = INT;
    return encodings;
  }
}
