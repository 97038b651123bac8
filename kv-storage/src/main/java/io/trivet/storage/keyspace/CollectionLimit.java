package io.trivet.storage.keyspace;

import io.trivet.storage.value.CollectionValue;

/// How much of the heap a single collection may take before it is full (`CollectionGrowth`).
///
/// @param addBytes up to which commands may add to it
/// @param moveBytes up to which elements may be moved into it; not less than `addBytes`
/// @param isPaging whether the pages of a collection are evicted, and therefore do not count
public record CollectionLimit(long addBytes, long moveBytes, boolean isPaging) {

  /// No collection is ever full.
  public static final CollectionLimit NONE =
      new CollectionLimit(Long.MAX_VALUE, Long.MAX_VALUE, true);

  /// The bytes of a collection that count against the limit.
  public long countedBytes(CollectionValue collection) {
    return isPaging ? collection.unpagedBytes() : collection.heapBytes();
  }
}
