package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.Leaf;
import org.jspecify.annotations.Nullable;

/// Brings elements of large hashes, sets and sorted sets into the processor's cache. A look-up
/// waits for branch, leaf and cell in a row; here the leaves of all are found before any is read.
///
/// Threads: one, which holds the slots of the collections. Used once: a young object takes
/// references without the collector's fence.
public final class ElementPrefetcher {
  /// A smaller collection is in the cache anyway if it is used often enough to matter.
  private static final int LEAST_ELEMENTS = 1 << 14;

  private final Leaf[] leaves;
  private final long[] keys;
  private int count;

  public ElementPrefetcher(int mostElements) {
    leaves = new Leaf[mostElements];
    keys = new long[mostElements];
  }

  /// Notes the element `array[0, length)`, if the collection finds its elements by hash.
  public void add(CollectionValue collection, byte[] array, int length) {
    PagedMembers members = membersOf(collection);
    if (members != null && members.size() >= LEAST_ELEMENTS) {
      keys[count] = members.keyOf(array, 0, length);
      Leaf leaf = members.tree().peek(keys[count], Cell.NO_BYTES);
      if (leaf != null) {
        leaves[count++] = leaf;
      }
    }
  }

  /// Returns a sum of what it has read, which is to be kept: else the compiler leaves the reads
  /// out.
  public int fetch() {
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += leaves[i].touch(keys[i]);
    }
    return read;
  }

  private static @Nullable PagedMembers membersOf(CollectionValue collection) {
    return switch (collection) {
      case HashValue hash -> hash.members();
      case SetValue set -> set.members();
      case ZSetValue zset -> zset.members();
      case ListValue _, StreamValue _ -> null;
    };
  }
}
