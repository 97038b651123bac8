package io.trivet.storage.value;

import io.trivet.storage.page.PageLimits;

/// Up to which size a collection stays packed: the options of Redis 7.2 under their names.
///
/// A collection that passes a limit is expanded and stays so (only a list returns, see
/// [ListValue]). Changed limits concern later changes of a value, never values at rest.
///
/// @param hashMaxListpackEntries most fields of a packed hash
/// @param hashMaxListpackValue most bytes of a field or value in a packed hash
/// @param listMaxListpackSize most elements of a packed list; -1 to -5: most bytes, 4, 8, 16, 32 or
///   64 KiB
/// @param setMaxIntsetEntries most members of a set of integers kept as sorted numbers
/// @param setMaxListpackEntries most members of any other packed set
/// @param setMaxListpackValue most bytes of a member of such a set
/// @param zsetMaxListpackEntries most members of a packed sorted set
/// @param zsetMaxListpackValue most bytes of a member of a packed sorted set
/// @param hllSparseMaxBytes most bytes of a string that is a sparse HyperLogLog
/// @param streamNodeMaxEntries most entries of a block of a stream; 0: any number
/// @param streamNodeMaxBytes most bytes of such a block, unless it has one entry; 0: no limit here
/// @param longElementsBytes most bytes of a hash, set or sorted set that stays packed although an
///   element is longer than its limit; 0: none does
/// @param pages the sizes of the pages of new expanded collections
public record EncodingLimits(
    int hashMaxListpackEntries,
    int hashMaxListpackValue,
    int listMaxListpackSize,
    int setMaxIntsetEntries,
    int setMaxListpackEntries,
    int setMaxListpackValue,
    int zsetMaxListpackEntries,
    int zsetMaxListpackValue,
    int hllSparseMaxBytes,
    int streamNodeMaxEntries,
    int streamNodeMaxBytes,
    int longElementsBytes,
    PageLimits pages) {

  /// No packed collection is longer, whatever the options say: it would be copied by each command.
  static final int MAX_PACKED_BYTES = 1 << 26;

  /// Each command copies a packed collection, and each checkpoint writes all of it.
  private static final int LONG_ELEMENTS_BYTES = 8192;

  /// Lists limited by their number of elements are limited to this many bytes, too.
  private static final int COUNTED_CHUNK_BYTES = 8192;

  private static final EncodingLimits DEFAULTS =
      new EncodingLimits(128, 64, -2, 512, 128, 64, 128, 64, 3000, 100, 4096);

  /// The limits that have options; the others are the defaults.
  public EncodingLimits(
      int hashMaxListpackEntries,
      int hashMaxListpackValue,
      int listMaxListpackSize,
      int setMaxIntsetEntries,
      int setMaxListpackEntries,
      int setMaxListpackValue,
      int zsetMaxListpackEntries,
      int zsetMaxListpackValue,
      int hllSparseMaxBytes,
      int streamNodeMaxEntries,
      int streamNodeMaxBytes) {
    this(
        hashMaxListpackEntries,
        hashMaxListpackValue,
        listMaxListpackSize,
        setMaxIntsetEntries,
        setMaxListpackEntries,
        setMaxListpackValue,
        zsetMaxListpackEntries,
        zsetMaxListpackValue,
        hllSparseMaxBytes,
        streamNodeMaxEntries,
        streamNodeMaxBytes,
        LONG_ELEMENTS_BYTES,
        PageLimits.DEFAULT);
  }

  /// The same with other limits where there are no options.
  public EncodingLimits with(int newLongElementsBytes, PageLimits newPages) {
    return new EncodingLimits(
        hashMaxListpackEntries,
        hashMaxListpackValue,
        listMaxListpackSize,
        setMaxIntsetEntries,
        setMaxListpackEntries,
        setMaxListpackValue,
        zsetMaxListpackEntries,
        zsetMaxListpackValue,
        hllSparseMaxBytes,
        streamNodeMaxEntries,
        streamNodeMaxBytes,
        newLongElementsBytes,
        newPages);
  }

  /// Whether a packed collection stays so with a new element, as far as lengths go.
  ///
  /// @param isLong whether any of its elements is, or was, longer than its limit
  /// @param bytes of the collection with the new element
  boolean keepsPacked(boolean isLong, long bytes) {
    return Math.max(1, bytes) <= (isLong ? longElementsBytes : MAX_PACKED_BYTES);
  }

  /// The defaults of Redis 7.2.
  public static EncodingLimits defaults() {
    return DEFAULTS;
  }

  /// Most bytes of a packed list.
  int listChunkBytes() {
    return listMaxListpackSize >= 0
        ? COUNTED_CHUNK_BYTES
        : 4096 << (Math.min(-listMaxListpackSize, 5) - 1);
  }

  /// Most elements of a packed list.
  int listChunkEntries() {
    return listMaxListpackSize < 0 ? Integer.MAX_VALUE : Math.max(1, listMaxListpackSize);
  }
}
