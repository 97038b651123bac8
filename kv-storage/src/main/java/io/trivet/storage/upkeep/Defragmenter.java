package io.trivet.storage.upkeep;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.LeafCompaction;
import io.trivet.storage.table.ExpandedValues;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;

/// Moves records and the leaves of collections out of slabs that hold little else. Where few keys
/// of one size outlive many, they would keep memory that keys of other sizes cannot use.
///
/// A round over all slots begins when an eighth of what they take could be freed so. The allocator
/// is that of the process, and what a round leaves may be another member's: the next one waits
/// until there is more, unless this one has helped. It may also have met only busy slots, or leaves
/// that a checkpoint was reading, so it is repeated at growing intervals.
///
/// Threads: one, which holds no slot.
public final class Defragmenter {

  private static final long LEAST_BYTES = 4 << 20;
  private static final int SHARE = 8;
  private static final long IDLE_NS = 5_000 * Clock.NS_PER_MS;
  private static final long FIRST_RETRY_NS = 5_000 * Clock.NS_PER_MS;
  private static final long LONGEST_RETRY_NS = 128 * FIRST_RETRY_NS;
  private static final int CELLS_OF_A_LOCK = 512;
  private static final int CELLS_OF_A_STEP = 16 * CELLS_OF_A_LOCK;

  /// A leaf is larger than most records.
  private static final int CELLS_OF_A_PAGE = 4;

  private final Keyspace keyspace;
  private final LeafCompaction leaves = new LeafCompaction();

  /// What could be freed when the round began, or, between two, what the last one could not free.
  private long knownBytes;

  private long compactedBeforeBytes;
  private long endedNs;
  private long retryNs;
  private boolean isIdle;
  private long idleSinceNs;
  private int slot = Slot.COUNT;
  private int table;
  private int cell;
  private int collection;

  public Defragmenter(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Whether a round is under way.
  public boolean isActive() {
    return slot < Slot.COUNT;
  }

  /// Goes on with the round, or begins one if it is worth it.
  public void step(long nowNs) {
    releaseIdle(nowNs);
    if (!isActive() && !begins(nowNs)) {
      return;
    }
    for (int cells = 0; cells < CELLS_OF_A_STEP && isActive(); ) {
      cells += 1 + compactSome();
    }
    if (!isActive()) {
      // What is left does not tell: keys may have gone meanwhile.
      boolean hasHelped = Native.compactedBytes() - compactedBeforeBytes > knownBytes / SHARE;
      knownBytes = hasHelped ? 0 : Math.min(knownBytes, Native.fragmentedBytes());
      retryNs = hasHelped ? 0 : Math.clamp(2 * retryNs, FIRST_RETRY_NS, LONGEST_RETRY_NS);
      endedNs = nowNs;
    }
  }

  /// Empty slabs go back to the system when much has lain idle for a while: that costs huge pages.
  private void releaseIdle(long nowNs) {
    if (Native.idleBytes() <= keyspace.nativeBytes() / SHARE) {
      isIdle = false;
    } else if (!isIdle) {
      isIdle = true;
      idleSinceNs = nowNs;
    } else if (nowNs - idleSinceNs >= IDLE_NS) {
      Native.releaseIdle();
      isIdle = false;
    }
  }

  private boolean begins(long nowNs) {
    long bytes = Native.fragmentedBytes();
    knownBytes = nowNs - endedNs >= retryNs ? 0 : Math.min(knownBytes, bytes);
    if (bytes - knownBytes > Math.max(LEAST_BYTES, keyspace.nativeBytes() / SHARE)) {
      knownBytes = bytes;
      compactedBeforeBytes = Native.compactedBytes();
      slot = 0;
    }
    return isActive();
  }

  /// Returns how many cells it has looked at. Those that move meanwhile, and a slot that is taken,
  /// are left for the next round.
  private int compactSome() {
    int locked = slot;
    if (!keyspace.locks().tryLock(locked)) {
      nextSlot();
      return 0;
    }
    try {
      SlotTable[] tables = keyspace.tables(slot);
      if (table >= tables.length) {
        nextSlot();
        return 0;
      }
      int from = cell;
      cell = Math.min(from + CELLS_OF_A_LOCK, tables[table].cellCount());
      tables[table].compact(from, cell);
      int count = Math.max(0, cell - from);
      if (cell == tables[table].cellCount()) {
        count += compactLeaves(tables[table].expanded());
      }
      return count;
    } finally {
      keyspace.locks().unlock(locked);
    }
  }

  /// Goes on with the collections of the table, or else to the next table; returns the work in
  /// cells.
  private int compactLeaves(ExpandedValues values) {
    int left = CELLS_OF_A_LOCK / CELLS_OF_A_PAGE;
    while (left > 0 && collection < values.idCount()) {
      CollectionValue value = values.getIfAny(collection);
      PagedForm form = value == null ? null : value.paged();
      int pages = form == null ? 0 : leaves.step(form.pages(), left);
      if (pages < left) {
        collection++;
        leaves.restart();
      }
      left -= Math.max(1, pages);
    }
    if (collection >= values.idCount()) {
      goTo(table + 1);
    }
    return CELLS_OF_A_LOCK - left * CELLS_OF_A_PAGE;
  }

  private void nextSlot() {
    slot++;
    goTo(0);
  }

  private void goTo(int nextTable) {
    table = nextTable;
    cell = 0;
    collection = 0;
    leaves.restart();
  }
}
