package io.trivet.storage.txn;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// Bounds the leaves that one lasting transaction keeps of all its collections together. While
/// memory is short, the collections that it read least recently lose theirs.
///
/// Threads: the transaction's.
final class KeptLeaves {
  /// The collection that is being read has its own bound, in [PageFaults].
  private static final int MOST_LEAVES = 128;

  /// The bytes that each reader keeps, beginning with the least recently used one.
  private final Map<PageFaults, Long> readers = new LinkedHashMap<>();

  private long bytes;

  /// A reader has just read, and keeps so many bytes now.
  void add(PageFaults reader, long keptBytes) {
    readers.put(reader, keptBytes);
    bytes += keptBytes;
  }

  /// A reader is about to read. The others evict down to the bound, unless memory is ample.
  void evictFor(PageFaults reader, int leafBytes) {
    bytes -= Objects.requireNonNullElse(readers.remove(reader), 0L);
    Iterator<Map.Entry<PageFaults, Long>> others = readers.entrySet().iterator();
    long evictableBytes = bytes;
    while (evictableBytes > (long) MOST_LEAVES * leafBytes && !reader.hasAmpleRoom(bytes)) {
      Map.Entry<PageFaults, Long> oldest = others.next();
      evictableBytes -= oldest.getValue();
      if (!oldest.getKey().isInUse()) { // a walk would read ahead again for each leaf
        bytes -= oldest.getValue();
        oldest.getKey().evictAll();
        others.remove();
      }
    }
  }

  /// The transaction has ended.
  void forget() {
    if (!readers.isEmpty()) {
      readers.clear();
      bytes = 0;
    }
  }
}
