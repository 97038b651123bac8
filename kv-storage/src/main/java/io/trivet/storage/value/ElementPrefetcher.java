package io.trivet.storage.value;

import io.trivet.storage.page.CellPrefetcher;
import org.jspecify.annotations.Nullable;

/// Brings elements of large hashes, sets and sorted sets into the processor's cache.
///
/// Threads: as [CellPrefetcher]. Used once.
public final class ElementPrefetcher {
  /// A smaller collection is in the cache anyway if it is used often enough to matter.
  private static final int LEAST_ELEMENTS = 1 << 14;

  private final CellPrefetcher cells;

  public ElementPrefetcher(int mostElements) {
    cells = new CellPrefetcher(mostElements);
  }

  /// Notes the element `array[0, length)`, if the collection finds its elements by hash.
  public void add(CollectionValue collection, byte[] array, int length) {
    PagedMembers members = membersOf(collection);
    if (members != null && members.size() >= LEAST_ELEMENTS) {
      cells.add(members.tree(), members.keyOf(array, 0, length));
    }
  }

  /// As [CellPrefetcher#fetch].
  public int fetch() {
    return cells.fetch();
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
