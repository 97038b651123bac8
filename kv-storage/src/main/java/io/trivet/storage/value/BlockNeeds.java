package io.trivet.storage.value;

import io.trivet.storage.page.Page;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The blocks of a stream that must be in memory for some reads and changes, told from its index
/// alone.
///
/// Who goes along a stream and meets a cold block will meet the next ones soon: some of those are
/// named with it.
///
/// Threads: confined to the holder of the slot's lock.
public final class BlockNeeds {
  private static final int READ_AHEAD_BYTES = 128 << 10;

  private final StreamEntries entries;
  private final NavigableMap<StreamId, IndexedBlock> index;
  private final Set<IndexedBlock> needed = new LinkedHashSet<>();
  private boolean isMet = true;

  /// No needs so far.
  public BlockNeeds(StreamEntries entries) {
    this.entries = entries;
    this.index = entries.blocks();
  }

  /// Whether none of the blocks is cold.
  public boolean isMet() {
    return isMet;
  }

  /// The blocks, those in memory too: they are to stay there while the others are read.
  public List<Page> blocks() {
    return List.copyOf(needed);
  }

  /// To read `count` of the entries from `first` to `last`, beginning at either end.
  public void range(StreamId first, StreamId last, long count, boolean isReverse) {
    NavigableMap<StreamId, IndexedBlock> range = entries.between(first, last);
    long found = 0; // at least
    long aheadBytes = 0;
    for (IndexedBlock block : (isReverse ? range.descendingMap() : range).values()) {
      if (found >= count) {
        aheadBytes += block.bytes();
        if (isMet || aheadBytes > READ_AHEAD_BYTES) {
          return;
        }
      }
      add(block);
      boolean hasFirst = block.firstId().isWithin(first, last);
      boolean hasLast = block.lastId().isWithin(first, last);
      found += hasFirst && hasLast ? block.count() : hasFirst || hasLast ? 1 : 0;
    }
  }

  /// To read or remove the entries with the first `count` of these ids.
  public void entries(Iterable<StreamId> ids, long count) {
    Iterator<StreamId> each = ids.iterator();
    for (long left = count; left > 0 && each.hasNext(); left--) {
      add(entries.blockOf(each.next()));
    }
  }

  /// To append an entry.
  public void end() {
    add(entries.lastBlock());
  }

  /// To trim exactly, as [StreamEntries#lastToTrim] is asked to. Blocks that go as a whole are not
  /// read.
  public void trim(long maxLength, StreamId minId) {
    long surplus = entries.length() - maxLength;
    for (IndexedBlock block : index.values()) {
      if (surplus < block.count() && !minId.isAfter(block.lastId())) {
        if (surplus > 0 || minId.isAfter(block.firstId())) {
          cut(block);
        }
        return;
      }
      surplus -= block.count();
    }
  }

  /// To make a change now.
  public void change(StreamChange change) {
    if (change instanceof StreamChange.Append append && !append.beginsBlock()) {
      end();
    } else if (change instanceof StreamChange.Remove remove) {
      add(entries.blockOf(remove.id()));
    } else if (change instanceof StreamChange.Trim trim) {
      IndexedBlock block = entries.blockOf(trim.last());
      if (block != null && block.lastId().isAfter(trim.last())) {
        add(block); // none ahead: a frame may cut many streams, and cannot be refused
      }
    }
  }

  /// To make one of several changes that are all named, in order, before the first is made.
  /// Removals may take the last blocks away, so that an append goes to the one before them.
  ///
  /// @param thinned the blocks that the changes before remove from; this one's is added
  public void changeAmongOthers(StreamChange change, Set<IndexedBlock> thinned) {
    change(change);
    if (change instanceof StreamChange.Remove) {
      thinned.addAll(needed);
    } else if (change instanceof StreamChange.Append append && !append.beginsBlock()) {
      for (IndexedBlock block : index.descendingMap().values()) {
        if (!thinned.contains(block)) {
          add(block);
          return;
        }
      }
    }
  }

  private void cut(IndexedBlock block) {
    range(block.firstId(), StreamId.MAX, 1, false);
  }

  private void add(@Nullable IndexedBlock block) {
    if (block != null) {
      needed.add(block);
      isMet &= !block.isCold();
    }
  }
}
