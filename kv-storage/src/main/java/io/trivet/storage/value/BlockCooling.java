package io.trivet.storage.value;

import io.trivet.storage.page.Page;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Which blocks of a stream are in memory. Those that the store has as they are may leave it, in
/// the order in which they were stored or read; the last one, where entries are appended, stays.
///
/// Threads: confined to the holder of the slot's lock.
public final class BlockCooling implements Paging {
  private final StreamLedger ledger;
  private final NavigableMap<StreamId, IndexedBlock> index;

  /// Blocks in memory that were stored once. Some may have changed since.
  private final Set<IndexedBlock> stored = new LinkedHashSet<>(0);

  private long coldBytes;

  BlockCooling(StreamLedger ledger, NavigableMap<StreamId, IndexedBlock> index) {
    this.ledger = ledger;
    this.index = index;
  }

  public boolean hasColdBlocks() {
    return coldBytes > 0;
  }

  /// The size of the cold blocks.
  public long coldBytes() {
    return coldBytes;
  }

  @Override
  public boolean lacks(Page page) {
    return page instanceof IndexedBlock block
        && block.isCold()
        && block.equals(index.get(block.base()));
  }

  @Override
  public void warm(Page page, byte[] value) {
    IndexedBlock block = (IndexedBlock) page;
    long before = block.heapBytes();
    block.warm(value);
    ledger.grow(0, block.heapBytes() - before);
    coldBytes -= block.bytes();
    stored.add(block);
  }

  @Override
  public boolean canCool() {
    return next(stored.iterator()) != null;
  }

  @Override
  public long cool(long bytes) {
    long freed = 0;
    Iterator<IndexedBlock> blocks = stored.iterator();
    for (IndexedBlock block = next(blocks); block != null; block = next(blocks)) {
      blocks.remove();
      long before = block.heapBytes();
      block.cool();
      coldBytes += block.bytes();
      freed += before - block.heapBytes();
      if (freed >= bytes) {
        break;
      }
    }
    ledger.grow(0, -freed);
    return freed;
  }

  private @Nullable IndexedBlock next(Iterator<IndexedBlock> blocks) {
    while (blocks.hasNext()) {
      IndexedBlock block = blocks.next();
      if (ledger.isChanged(block.content().row())) {
        blocks.remove();
      } else if (!block.isPinned() && !block.base().equals(index.lastKey())) {
        return block;
      }
    }
    return null;
  }

  /// The store has taken the block as it is.
  void stored(IndexedBlock block) {
    if (!block.isCold()) {
      stored.add(block);
    }
  }

  /// The block has come into the index.
  void added(IndexedBlock block) {
    coldBytes += block.isCold() ? block.bytes() : 0;
  }

  /// The block has left the index.
  void dropped(IndexedBlock block) {
    coldBytes -= block.isCold() ? block.bytes() : 0;
    stored.remove(block);
  }
}
