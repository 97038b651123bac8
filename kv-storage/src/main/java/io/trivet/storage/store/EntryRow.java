package io.trivet.storage.store;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ValueType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The value of an entry's row.
///
/// ```
///  offset  bytes  field
///       0      8  version: sequence of the last frame that changed the entry
///       8      1  kind: RecordKind code, bit 6 set if the value is a string in pieces
///       9      8  expires at, milliseconds since 1970; 0: never
///      17      .  string or packed bytes; of an expanded collection 4 bytes, the number of
///                 elements, and of a hash with times 8 more (RecordKind.hasFieldTimes); of a
///                 string in pieces 4 bytes, its length, and 8 more once it was changed in place:
///                 the version in the keys of its chunks (needs an extended CheckpointManifest)
/// ```
///
/// Persistent, big-endian: never change. A reader that meets an unknown kind treats the row as
/// damaged.
///
/// @param row the whole value
public record EntryRow(
    long version, RecordKind kind, long expiresAtMs, boolean isInPieces, Bytes row) {

  public static final int HEADER_BYTES = 17;

  /// What [#read] needs to tell everything but the content of a string or a packed collection.
  public static final int START_BYTES = HEADER_BYTES + Integer.BYTES + Long.BYTES;

  private static final int KIND_AT = 8;
  private static final int EXPIRY_AT = 9;
  private static final int IN_PIECES = 0x40;
  private static final int CHUNKS_VERSION_AT = HEADER_BYTES + Integer.BYTES;

  /// In the number of elements, from peer version 3 on.
  private static final int IN_PAGES = 1 << 31;

  /// Writes the header into `target` at `at`.
  public static void writeHeader(
      byte[] target, int at, long version, RecordKind kind, long expiresAtMs) {
    ByteBuffer.wrap(target, at, HEADER_BYTES)
        .putLong(version)
        .put((byte) kind.code())
        .putLong(expiresAtMs);
  }

  /// Writes the number of elements behind a header that begins at `at`.
  public static void writeElements(byte[] target, int at, CollectionValue collection) {
    ByteBuffer.wrap(target, at + HEADER_BYTES, Integer.BYTES)
        .putInt(collection.size() | (collection.hasPageRows() ? IN_PAGES : 0));
  }

  /// Writes the length of a string in pieces behind a header that begins at `at`.
  public static void writePieces(byte[] target, int at, int length) {
    target[at + KIND_AT] |= IN_PIECES;
    ByteBuffer.wrap(target, at + HEADER_BYTES, Integer.BYTES).putInt(length);
  }

  /// An expanded collection's row, made of what is known of it in memory.
  ///
  /// @param content what the row has behind its header
  public static EntryRow ofCollection(RecordKind kind, long expiresAtMs, Bytes content) {
    byte[] row = new byte[HEADER_BYTES + content.length()];
    writeHeader(row, 0, 0, kind, expiresAtMs);
    System.arraycopy(content.array(), 0, row, HEADER_BYTES, content.length());
    return new EntryRow(0, kind, expiresAtMs, false, Bytes.of(row));
  }

  /// The row of a string whose chunks are stored under `chunksVersion`.
  public static EntryRow ofChunks(
      long version, RecordKind kind, long expiresAtMs, int length, long chunksVersion) {
    byte[] row = new byte[CHUNKS_VERSION_AT + (chunksVersion == version ? 0 : Long.BYTES)];
    writeHeader(row, 0, version, kind, expiresAtMs);
    writePieces(row, 0, length);
    if (chunksVersion != version) {
      ByteBuffer.wrap(row).putLong(CHUNKS_VERSION_AT, chunksVersion);
    }
    return new EntryRow(version, kind, expiresAtMs, true, Bytes.of(row));
  }

  /// Reads a row, which stays in use; null if it is none.
  public static @Nullable EntryRow read(byte[] value) {
    if (value.length < HEADER_BYTES) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(value);
    int code = bytes.get(KIND_AT);
    boolean isInPieces = (code & IN_PIECES) != 0;
    RecordKind kind = RecordKind.ofCode(code & ~IN_PIECES);
    if (kind == null
        || kind == RecordKind.TOMBSTONE
        || (isInPieces && kind.type() != ValueType.STRING)
        || (isInPieces
            && value.length != CHUNKS_VERSION_AT
            && value.length != CHUNKS_VERSION_AT + Long.BYTES)
        || (kind.isExpanded() && value.length != HEADER_BYTES + kind.expandedBytes())
        || (kind.hasFieldTimes() && value.length < START_BYTES)) {
      return null;
    }
    long version = bytes.getLong(0);
    long expiresAtMs = bytes.getLong(EXPIRY_AT);
    return version < 0 || expiresAtMs < 0
        ? null
        : new EntryRow(version, kind, expiresAtMs, isInPieces, Bytes.of(value));
  }

  /// Whether the row that begins so has an expiry.
  public static boolean expires(byte[] header) {
    return header.length >= HEADER_BYTES && ByteBuffer.wrap(header).getLong(EXPIRY_AT) != 0;
  }

  /// When the key or the first of its fields expires, whichever is earlier; 0: never.
  public long dueMs() {
    if (!kind.hasFieldTimes()) {
      return expiresAtMs;
    }
    int at = HEADER_BYTES + kind.fieldExpiryAt();
    long fieldMs = Long.reverseBytes(ByteBuffer.wrap(row.array()).getLong(at));
    return RecordKind.earlier(expiresAtMs, fieldMs);
  }

  /// A copy of what follows the header.
  public Bytes content() {
    return row.slice(HEADER_BYTES, row.length());
  }

  /// The number of elements, if this is an expanded collection.
  public int elements() {
    return ByteBuffer.wrap(row.array()).getInt(HEADER_BYTES) & ~IN_PAGES;
  }

  /// Whether it is a collection whose rows are pages.
  public boolean isInPages() {
    return kind.isExpanded() && (ByteBuffer.wrap(row.array()).getInt(HEADER_BYTES) & IN_PAGES) != 0;
  }

  /// The version in the keys of the chunks, if this is a string in pieces.
  public long chunksVersion() {
    return row.length() == CHUNKS_VERSION_AT
        ? version
        : ByteBuffer.wrap(row.array()).getLong(CHUNKS_VERSION_AT);
  }

  /// The length of a string.
  public int stringLength() {
    return isInPieces
        ? ByteBuffer.wrap(row.array()).getInt(HEADER_BYTES)
        : row.length() - HEADER_BYTES;
  }
}
