package io.trivet.storage.table;

import io.trivet.storage.key.Slot;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// How many keys one [Space] has and in which slots, so that DBSIZE, SCAN and RANDOMKEY need not
/// visit every slot (ADR 0081).
///
/// The *running* counts follow each change, also in the middle of a transaction. The *published*
/// count changes once per transaction, after its frame is appended and before its slots are
/// unlocked. It is therefore exact without the locks of the counted slots (I15), and depends on no
/// frame beyond the end of the WAL (I21).
///
/// Threads: a slot's part changes under that slot's lock; any thread may read.
///
/// Invariants: a slot is marked as occupied while it has keys, and until the transaction that
/// removed its last key has been published.
public final class KeyCounts {

  /// Slots that share one running count.
  public static final int GROUP_SLOTS = 128;

  public static final int GROUPS = Slot.COUNT / GROUP_SLOTS;

  private static final int MARK_WORDS = Slot.COUNT / Long.SIZE;

  /// The array holds the marks, then the running counts, then the published count.
  private static final int FIRST_GROUP = MARK_WORDS;

  private static final int PUBLISHED = FIRST_GROUP + GROUPS;

  /// Makes the changes of several spaces visible together, as those of MOVE.
  private static final Object SEVERAL_SPACES = new Object();

  /// Allocated for the first key: there may be a million databases.
  private volatile @Nullable AtomicLongArray words;

  /// The tables that a transaction has used. A table may occur more than once.
  public interface Tables {
    int size();

    SlotTable table(int index);
  }

  /// Publishes what a transaction has changed in its tables, atomically.
  public static void publish(Tables tables) {
    Space only = null;
    for (int i = 0; i < tables.size(); i++) {
      SlotTable table = tables.table(i);
      if (table.hasUnpublishedKeys()) {
        if (only != null && only != table.space()) {
          publishSeveral(tables);
          return;
        }
        only = table.space();
      }
    }
    if (only != null) {
      long keys = 0;
      for (int i = 0; i < tables.size(); i++) {
        keys += tables.table(i).takeUnpublishedKeys();
      }
      only.counts().addPublished(keys);
    }
  }

  private static void publishSeveral(Tables tables) {
    synchronized (SEVERAL_SPACES) {
      for (int i = 0; i < tables.size(); i++) {
        tables.table(i).publishKeys();
      }
    }
  }

  /// The keys as of the transactions that have ended.
  public long published() {
    synchronized (SEVERAL_SPACES) {
      AtomicLongArray all = words;
      return all == null ? 0 : all.get(PUBLISHED);
    }
  }

  void addPublished(long keys) {
    if (keys != 0) {
      allocated().getAndAdd(PUBLISHED, keys);
    }
  }

  /// The sum of the running counts; exact only under all slot locks.
  long running() {
    long keys = 0;
    if (words != null) {
      for (int group = 0; group < GROUPS; group++) {
        keys += running(group);
      }
    }
    return keys;
  }

  /// The running count of the slots from `group * GROUP_SLOTS` on.
  public long running(int group) {
    AtomicLongArray all = words;
    return all == null ? 0 : all.get(FIRST_GROUP + group);
  }

  /// Changes the running count of a slot, and marks the slot if it gains keys.
  void addRunning(int slot, long keys) {
    if (keys != 0) {
      AtomicLongArray all = allocated();
      all.getAndAdd(FIRST_GROUP + slot / GROUP_SLOTS, keys);
      if (keys > 0 && (all.get(slot / Long.SIZE) & (1L << slot)) == 0) {
        all.getAndAdd(slot / Long.SIZE, 1L << slot); // only the slot's holder changes its bit
      }
    }
  }

  /// Removes the mark of a slot that has no keys.
  void unmark(int slot) {
    AtomicLongArray all = words;
    if (all != null && (all.get(slot / Long.SIZE) & (1L << slot)) != 0) {
      all.getAndAdd(slot / Long.SIZE, -(1L << slot));
    }
  }

  /// The first marked slot in `[from, to)`, or `to`.
  public int nextMarked(int from, int to) {
    AtomicLongArray all = words;
    for (int slot = from; all != null && slot < to; slot = (slot | (Long.SIZE - 1)) + 1) {
      long marks = all.get(slot / Long.SIZE) >>> slot;
      if (marks != 0) {
        return Math.min(to, slot + Long.numberOfTrailingZeros(marks));
      }
    }
    return to;
  }

  private AtomicLongArray allocated() {
    AtomicLongArray all = words;
    return all == null ? allocate() : all;
  }

  private synchronized AtomicLongArray allocate() {
    AtomicLongArray all = words;
    if (all == null) {
      all = new AtomicLongArray(PUBLISHED + 1);
      words = all;
    }
    return all;
  }
}
