package io.trivet.storage.value;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The entries of a stream, in blocks ordered by their bases. Whatever is asked or changed costs
/// the search for a block and the blocks that it touches. Each change returns what takes it back.
///
/// Lengths and the ids at the ends come from the index. Whoever reads or changes the entries of a
/// block has it in memory first ([BlockNeeds]); blocks that go as a whole need not be.
///
/// Threads: confined to the holder of the slot's lock. Invariants: no block is empty, and each ends
/// before the base of the next.
public final class StreamEntries {
  /// No block grows beyond this, whatever the options say: it is stored and searched as a whole.
  private static final int MAX_BLOCK_BYTES = 1 << 20;

  private final StreamLedger ledger;
  private final NavigableMap<StreamId, IndexedBlock> blocks = new TreeMap<>();
  private final BlockCooling cooling;
  private int length;

  // Where commands work, so that they need not search a long index. Null while there is none.
  private @Nullable IndexedBlock firstBlock;
  private @Nullable IndexedBlock lastBlock;
  private @Nullable IndexedBlock foundBlock;

  StreamEntries(StreamLedger ledger) {
    this.ledger = ledger;
    this.cooling = new BlockCooling(ledger, blocks);
  }

  public BlockCooling cooling() {
    return cooling;
  }

  /// The number of entries.
  public int length() {
    return length;
  }

  public int blockCount() {
    return blocks.size();
  }

  /// The id of the first entry; [StreamId#MIN] if there is none.
  public StreamId firstId() {
    return firstBlock == null ? StreamId.MIN : firstBlock.firstId();
  }

  /// The id of the last entry; [StreamId#MIN] if there is none.
  public StreamId lastId() {
    return lastBlock == null ? StreamId.MIN : lastBlock.lastId();
  }

  /// Whether an entry has this id.
  public boolean contains(StreamId id) {
    IndexedBlock block = blockOf(id);
    return block != null && block.content().idAt(block.content().countBefore(id)).equals(id);
  }

  /// [#contains] without reading a block: true for any id within a cold one.
  public boolean mayContain(StreamId id) {
    IndexedBlock block = blockOf(id);
    return block != null && (block.isCold() ? !block.firstId().isAfter(id) : contains(id));
  }

  /// Shows the entries from `first` to `last`, while the visitor returns true.
  public void forEach(StreamId first, StreamId last, Predicate<StreamEntry> visitor) {
    IndexedBlock block = first.isAfter(last) ? null : blockOf(first);
    if (block == null) {
      block = behind(first, last);
    }
    while (block != null
        && block.content().forEach(first, last, visitor)
        && last.isAfter(block.lastId())) {
      block = behind(block.lastId(), last);
    }
  }

  /// The first block with a base behind an id, unless that is behind `last` too.
  private @Nullable IndexedBlock behind(StreamId id, StreamId last) {
    IndexedBlock next = lastId().isAfter(id) ? valueOf(blocks.higherEntry(id)) : null;
    return next == null || next.base().isAfter(last) ? null : next;
  }

  /// Shows the entries from `last` down to `first`, while the visitor returns true.
  public void forEachReverse(StreamId first, StreamId last, Predicate<StreamEntry> visitor) {
    for (IndexedBlock block : between(first, last).descendingMap().values()) {
      if (!block.content().forEachReverse(first, last, visitor)) {
        return;
      }
    }
  }

  /// Shows all entries, those of a block at a time.
  public void forEachBlock(Consumer<List<StreamEntry>> visitor) {
    for (IndexedBlock block : blocks.values()) {
      List<StreamEntry> entries = new ArrayList<>(block.count());
      block.content().forEach(StreamId.MIN, StreamId.MAX, entries::add);
      visitor.accept(entries);
    }
  }

  NavigableMap<StreamId, IndexedBlock> between(StreamId first, StreamId last) {
    if (first.isAfter(last)) {
      return Collections.emptyNavigableMap();
    }
    IndexedBlock block = blockOf(first);
    return blocks.subMap(block == null ? first : block.base(), true, last, true);
  }

  /// Whether the last block has no room for this entry.
  public boolean needsBlockFor(StreamEntry entry, EncodingLimits limits) {
    if (lastBlock == null) {
      return true;
    }
    StreamBlock block = lastBlock.content();
    int maxBytes = limits.streamNodeMaxBytes() == 0 ? MAX_BLOCK_BYTES : limits.streamNodeMaxBytes();
    return block.usedBytes() + entry.contentBytes() >= Math.min(maxBytes, MAX_BLOCK_BYTES)
        || (limits.streamNodeMaxEntries() > 0 && block.appended() >= limits.streamNodeMaxEntries());
  }

  /// The last entry that must go so that at most `maxLength` are left and none is before `minId`;
  /// null if none must.
  ///
  /// @param isByBlocks only whole blocks go
  /// @param limit no block is begun with that would bring the number that go above this
  public @Nullable StreamId lastToTrim(
      long maxLength, StreamId minId, boolean isByBlocks, long limit) {
    StreamId last = null;
    long gone = 0;
    for (IndexedBlock block : blocks.values()) {
      long surplus = length - gone - maxLength;
      gone += block.count();
      if (gone > limit) {
        break;
      }
      if (surplus < block.count() && !minId.isAfter(block.lastId())) {
        if (isByBlocks || (surplus <= 0 && !minId.isAfter(block.firstId()))) {
          return last;
        }
        StreamBlock cut = block.content();
        return cut.idAt((int) Math.max(surplus, cut.countBefore(minId)) - 1);
      }
      last = block.lastId();
    }
    return last;
  }

  NavigableMap<StreamId, IndexedBlock> blocks() {
    return blocks;
  }

  /// @throws CorruptValueException if the entry does not come behind all others
  Runnable append(StreamEntry entry, boolean beginsBlock) {
    if (beginsBlock || lastBlock == null) {
      return append(new IndexedBlock(StreamBlock.of(entry)));
    }
    requireLast(entry.id());
    return change(lastBlock, block -> block.append(entry));
  }

  /// @throws CorruptValueException if the block does not come behind all others
  Runnable append(IndexedBlock block) {
    requireLast(block.base());
    IndexedBlock full = lastBlock;
    if (full != null && !full.isCold()) {
      long before = full.heapBytes();
      full.content().shrink();
      ledger.grow(0, full.heapBytes() - before);
    }
    return add(block);
  }

  /// Appends a block that only the store has, which is no change.
  ///
  /// @throws CorruptValueException if it does not come behind all others
  void appendCold(IndexedBlock block) {
    requireLast(block.base());
    index(block);
    ledger.grow(block.count(), block.heapBytes());
  }

  private void requireLast(StreamId id) {
    if (!id.isAfter(lastId())) {
      throw new CorruptValueException("stream entry " + id + " behind " + lastId());
    }
  }

  Runnable remove(StreamId id) {
    IndexedBlock block = blockOf(id);
    if (block == null || !contains(id)) {
      return Undo.NOTHING;
    }
    int index = block.content().countBefore(id);
    return remove(block, index, index + 1);
  }

  Runnable trim(StreamId last) {
    StreamId kept = last.next();
    return Undo.each(
        List.copyOf(blocks.headMap(last, true).values()),
        block ->
            kept != null && block.lastId().isAfter(last)
                ? remove(block, 0, block.content().countBefore(kept))
                : drop(block));
  }

  private Runnable remove(IndexedBlock block, int from, int to) {
    return to - from == block.count()
        ? drop(block)
        : change(block, content -> content.remove(from, to));
  }

  /// The block in whose range of ids this one is, or null.
  @Nullable IndexedBlock blockOf(StreamId id) {
    IndexedBlock floor = foundBlock;
    if (floor == null || !id.isWithin(floor.base(), floor.lastId())) {
      floor = id.isAfter(lastId()) ? null : valueOf(blocks.floorEntry(id));
    }
    if (floor == null || id.isAfter(floor.lastId())) {
      return null;
    }
    foundBlock = floor;
    return floor;
  }

  @Nullable IndexedBlock lastBlock() {
    return lastBlock;
  }

  private static @Nullable IndexedBlock valueOf(Map.@Nullable Entry<StreamId, IndexedBlock> found) {
    return found == null ? null : found.getValue();
  }

  private void findEnds() {
    firstBlock = valueOf(blocks.firstEntry());
    lastBlock = valueOf(blocks.lastEntry());
    foundBlock = null;
  }

  private Runnable add(IndexedBlock block) {
    index(block);
    ledger.added(Bytes.of(block.row()), block.count(), block.heapBytes());
    return () -> drop(block);
  }

  private void index(IndexedBlock block) {
    cooling.added(block);
    blocks.put(block.base(), block);
    findEnds();
    length += block.count();
  }

  private Runnable drop(IndexedBlock block) {
    cooling.dropped(block);
    blocks.remove(block.base());
    findEnds();
    length -= block.count();
    ledger.removed(Bytes.of(block.row()), block.count(), block.heapBytes());
    return () -> add(block);
  }

  private Runnable change(IndexedBlock block, Function<StreamBlock, Runnable> change) {
    int count = block.count();
    long bytes = block.heapBytes();
    Runnable undo = change.apply(block.edit());
    length += block.count() - count;
    ledger.grow(block.count() - count, block.heapBytes() - bytes);
    ledger.changed(block.content().row());
    return () ->
        change(
            block,
            _ -> {
              undo.run();
              return Undo.NOTHING;
            });
  }
}
