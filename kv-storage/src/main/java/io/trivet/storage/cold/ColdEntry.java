package io.trivet.storage.cold;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.table.LoadedString;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import org.jspecify.annotations.Nullable;

/// An entry as it was read from the checkpoint store.
///
/// @param value string or packed bytes; of an expanded collection whatever its entry's row has
///   there; empty beside `string`
/// @param collection the expanded collection, all of whose rows are stored; null if it was not
///   read, or if there is none
/// @param string the string, if it was read into its record at once, or null
/// @param isColdString whether `value` is that of a `ColdString`
public record ColdEntry(
    long version,
    RecordKind kind,
    long expiresAtMs,
    Bytes value,
    @Nullable CollectionValue collection,
    @Nullable LoadedString string,
    boolean isColdString) {

  /// An entry whose value is on the heap.
  public ColdEntry(
      long version,
      RecordKind kind,
      long expiresAtMs,
      Bytes value,
      @Nullable CollectionValue collection) {
    this(version, kind, expiresAtMs, value, collection, null, false);
  }

  /// An entry with a string that was read into its record.
  public static ColdEntry of(long version, RecordKind kind, long expiresAtMs, LoadedString string) {
    return new ColdEntry(version, kind, expiresAtMs, Bytes.EMPTY, null, string, false);
  }
}
