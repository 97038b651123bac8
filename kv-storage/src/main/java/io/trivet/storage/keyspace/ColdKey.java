package io.trivet.storage.keyspace;

import io.trivet.storage.page.Page;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key to look for in the checkpoint store.
///
/// @param departures what `Departures` said before the store is asked: `Residence.install` refuses
///   what was read if the key may have come and gone since
/// @param withValue whether a large collection or string is wanted itself; else only its metadata
/// @param blocks if any: the key's collection is in memory, and these pages of it are wanted
/// @param isGuess whether no command has missed it yet: it is read only if that takes little, and a
///   failure of that concerns nobody
/// @param range if not null: the key holds a large string, and these bytes of it are wanted
/// @param maxRowBytes of a larger value in its entry's row, only the metadata is wanted
public record ColdKey(
    int space,
    int slot,
    Bytes key,
    int departures,
    boolean withValue,
    List<Page> blocks,
    boolean isGuess,
    @Nullable Range range,
    int maxRowBytes) {
  /// The bytes `[from, to)` of a string, at least one.
  public record Range(int from, int to) {}

  /// A key of which no range is wanted.
  public ColdKey(
      int space,
      int slot,
      Bytes key,
      int departures,
      boolean withValue,
      List<Page> blocks,
      boolean isGuess) {
    this(space, slot, key, departures, withValue, blocks, isGuess, null, Integer.MAX_VALUE);
  }

  /// An entry.
  public ColdKey(int space, int slot, Bytes key, int departures, boolean withValue) {
    this(space, slot, key, departures, withValue, List.of(), false);
  }

  /// Pages of a collection.
  public ColdKey(int space, int slot, Bytes key, List<Page> blocks) {
    this(space, slot, key, 0, true, blocks, false);
  }

  /// What is wanted, equal whenever it is missed.
  public ColdKey timeless() {
    return new ColdKey(space, slot, key, 0, withValue, blocks, isGuess, range, Integer.MAX_VALUE);
  }

  /// The same key, of whose string these bytes are wanted.
  public ColdKey withRange(@Nullable Range wanted) {
    return new ColdKey(
        space, slot, key, departures, withValue, blocks, isGuess, wanted, maxRowBytes);
  }

  /// The same key with another [#maxRowBytes].
  public ColdKey withMaxRowBytes(int bytes) {
    return new ColdKey(space, slot, key, departures, withValue, blocks, isGuess, range, bytes);
  }
}
