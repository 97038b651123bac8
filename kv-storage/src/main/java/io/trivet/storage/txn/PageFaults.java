package io.trivet.storage.txn;

import io.trivet.storage.Invariant;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageReader;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.value.CollectionValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/// Gets the cold pages of one collection for one transaction, by [ColdPages#read].
///
/// A lasting transaction may walk over more than memory holds, and nobody else can evict from its
/// slots. So unless memory is ample it evicts the leaves that it has read, but for the latest, and
/// above the limit all other clean pages too, so that other keys can be written. That ends at its
/// first change of the collection: an undo may need any page that it uses from then on.
/// [KeptLeaves] bounds the sum over all collections.
///
/// Threads: the transaction's.
final class PageFaults implements PageReader {
  private static final int LEAST_KEPT_PAGES = 8;
  private static final int MOST_KEPT_LEAVES = 64;

  /// More leaves stay while memory has room for so many times their bytes.
  private static final int AMPLE_RATIO = 4;

  private final KeyspaceTxn txn;
  private final KeptLeaves all;
  private final Entry entry;
  private final CollectionValue value;
  private final PageSet pageSet;
  private final Deque<Page> kept = new ArrayDeque<>(0);
  private long keptBytes;

  PageFaults(KeyspaceTxn txn, KeptLeaves all, Entry entry, CollectionValue value) {
    this.txn = txn;
    this.all = all;
    this.entry = entry;
    this.value = value;
    this.pageSet = Objects.requireNonNull(value.paged()).pages();
  }

  @Override
  public void read(List<Page> pages, boolean isContinued) {
    Invariant.check(!txn.isReplay(), "a replay or an undo meets a cold page", entry.space(), 0);
    if (txn.isLasting()) {
      all.evictFor(this, pageSet.limits().leafBytes());
      if (!isContinued && isUnchanged()) {
        evictOldest();
        evictIfFull(pages);
      }
    }
    ColdPages.read(txn, entry, value, pages);
    for (Page page : pages) {
      kept.add(page);
      keptBytes += page.bytes();
    }
    all.add(this, keptBytes);
  }

  /// Whether memory can easily keep so many bytes of leaves.
  boolean hasAmpleRoom(long bytes) {
    return txn.keyspace().excessBytes() == 0 && txn.keyspace().hasRoom(AMPLE_RATIO * bytes, true);
  }

  /// Whether a walk is at one of the pages that it keeps.
  boolean isInUse() {
    return kept.stream().anyMatch(PageSet::isPinned);
  }

  /// Evicts the pages that it has read, in favor of another collection.
  void evictAll() {
    if (isUnchanged() && pageSet.isReadBy(this)) {
      kept.reversed().forEach(pageSet::evictPage); // leaves before their branches
      kept.clear();
      var _ = txn.lookup().addHeldPages(-keptBytes);
      keptBytes = 0;
    }
  }

  private boolean isUnchanged() {
    return !entry.isChanged() && !entry.hasPendingValue();
  }

  private void evictOldest() {
    long mostBytes = (long) MOST_KEPT_LEAVES * pageSet.limits().leafBytes();
    while (kept.size() > LEAST_KEPT_PAGES && keptBytes > mostBytes && !hasAmpleRoom(keptBytes)) {
      keptBytes -= kept.element().bytes();
      var _ = txn.lookup().addHeldPages(-kept.element().bytes());
      pageSet.evictLeaf(kept.remove());
    }
  }

  /// This frees the branches of a long walk, and what was in memory before it.
  private void evictIfFull(List<Page> needed) {
    long excessBytes = txn.keyspace().excessBytes();
    if (excessBytes == 0 && txn.keyspace().hasRoom(0, true)) {
      return;
    }
    long bytes = excessBytes + needed.stream().mapToLong(Page::bytes).sum();
    needed.forEach(Page::pin);
    kept.forEach(Page::pin);
    var _ = pageSet.evict(bytes, entry.table().durableRound());
    kept.forEach(Page::unpin);
    needed.forEach(Page::unpin);
  }
}
