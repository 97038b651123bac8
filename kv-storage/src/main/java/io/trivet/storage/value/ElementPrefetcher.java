package io.trivet.storage.value;

import org.jspecify.annotations.Nullable;

/// Brings elements of large hashes, sets and sorted sets into the processor's cache. A look-up
/// waits for segment, hashes and element in a row; here each step is taken for all before the next.
///
/// Threads: one, which holds the slots of the collections. Used once: a young object takes
/// references without the collector's fence.
public final class ElementPrefetcher {

  private final EntrySegment[] segments;
  private final int[] hashes;
  private int count;

  public ElementPrefetcher(int mostElements) {
    segments = new EntrySegment[mostElements];
    hashes = new int[mostElements];
  }

  /// Notes the element with this [Bytes#hash], if the collection finds its elements so.
  public void add(CollectionValue collection, int hash) {
    EntryTable table = tableOf(collection);
    if (table != null) {
      segments[count] = table.segment(hash);
      hashes[count++] = hash;
    }
  }

  /// Returns a sum of what it has read, which is to be kept: else the compiler leaves the reads
  /// out.
  public int fetch() {
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += segments[i].touchPlace(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      hashes[i] = segments[i].firstNotBelow(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      read += hashes[i] < segments[i].size() ? segments[i].entry(hashes[i])[0] : 0;
    }
    return read;
  }

  private static @Nullable EntryTable tableOf(CollectionValue collection) {
    return switch (collection) {
      case HashValue hash -> hash.table();
      case SetValue set -> set.table();
      case ZSetValue zset -> zset.table();
      case ListValue _, StreamValue _ -> null;
    };
  }
}
