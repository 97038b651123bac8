package io.trivet.storage.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// Records the changes of recently watched keys whose versions cannot tell them (ADR 0109): a
/// missing key loses its tombstone, and a stream's version also counts its consumer groups.
///
/// A watch from another node has no session here and never ends explicitly. So keys are kept by
/// their 64-bit hashes in two generations of 1 MiB each, and the older one is dropped when the
/// newer one is full. Only a primary may use the records, because replay does not maintain them.
///
/// Threads: any, under the lock of the key's slot. Invariants: a key has not changed since the
/// sequence of its record, in the record's epoch.
public final class WatchedKeys {
  /// A key is kept while fewer than this many others are added.
  public static final int GENERATION_KEYS = 1 << 15;

  private static final int CELLS = 2 * GENERATION_KEYS;
  private static final long MIX = 0x9E3779B97F4A7C15L;

  /// What has become of a key since a sequence.
  public enum State {
    UNCHANGED,
    CHANGED,
    UNKNOWN
  }

  /// Two open-addressing tables of pairs: a key's id, and the sequence of its last change, or else
  /// the complement of the sequence at which it was added.
  private record Generations(int epoch, AtomicLongArray newer, @Nullable AtomicLongArray older) {}

  private volatile @Nullable Generations generations;

  @GuardedBy("this")
  private int newerKeys;

  /// Identifies a key in a numbered database; never 0.
  public static long id(int database, long keyHash) {
    return (keyHash + database * MIX) | Long.MIN_VALUE;
  }

  /// Records the changes of a key after `sequence`, the end of the WAL.
  public synchronized void add(long id, int epoch, long sequence) {
    Generations all = generations;
    if (all == null || all.epoch != epoch) {
      all = rotate(epoch, null);
    }
    if (has(all.newer, id)) {
      return;
    }
    AtomicLongArray older = tableOf(all, id);
    long value = older == null ? ~sequence : older.get(find(older, id) + 1);
    if (newerKeys == GENERATION_KEYS) {
      all = rotate(epoch, all.newer);
    }
    int at = find(all.newer, id);
    all.newer.set(at + 1, value);
    all.newer.set(at, id);
    newerKeys++;
  }

  private synchronized Generations rotate(int epoch, @Nullable AtomicLongArray older) {
    Generations next = new Generations(epoch, new AtomicLongArray(2 * CELLS), older);
    generations = next;
    newerKeys = 0;
    return next;
  }

  /// A frame has changed a key, which need not be watched. Allocates nothing.
  public void changed(long id, long sequence) {
    Generations all = generations;
    AtomicLongArray table = all == null ? null : tableOf(all, id);
    if (table != null) {
      table.set(find(table, id) + 1, sequence);
    }
  }

  /// Whether a key has changed after `sequence`.
  public State since(long id, int epoch, long sequence) {
    Generations all = generations;
    AtomicLongArray table = all == null || all.epoch != epoch ? null : tableOf(all, id);
    if (table == null) {
      return State.UNKNOWN;
    }
    long value = table.get(find(table, id) + 1);
    if (value < 0) {
      return ~value > sequence ? State.UNKNOWN : State.UNCHANGED;
    }
    return value > sequence ? State.CHANGED : State.UNCHANGED;
  }

  private static @Nullable AtomicLongArray tableOf(Generations all, long id) {
    if (has(all.newer, id)) {
      return all.newer;
    }
    return all.older != null && has(all.older, id) ? all.older : null;
  }

  private static boolean has(AtomicLongArray table, long id) {
    return table.get(find(table, id)) == id;
  }

  /// The index of an id, or of the free pair that it would take.
  private static int find(AtomicLongArray table, long id) {
    for (int cell = (int) id & (CELLS - 1); ; cell = (cell + 1) & (CELLS - 1)) {
      long found = table.get(2 * cell);
      if (found == id || found == 0) {
        return 2 * cell;
      }
    }
  }
}
