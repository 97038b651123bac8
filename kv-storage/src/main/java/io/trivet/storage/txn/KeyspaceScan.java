package io.trivet.storage.txn;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.KeyCounts;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Walks over all keys of a database, in memory and in the checkpoint store, in the order of slots
/// and hashes.
///
/// ```
///  cursor:  slot << 32 | upper 16 bits of the hash to go on at << 16 | 16 bits of its seed;
///           0 = start and end
/// ```
///
/// The cursor depends on nothing but keys, so it stays good across growth, eviction and restart. A
/// copy of the data that orders the keys of a slot by another seed begins that slot anew: so a key
/// that exists during the whole walk is shown at least once, across failover too.
///
/// What a slot has, even that it has nothing, is read under its lock: in the middle of a
/// transaction a key may be missing that is there before and after (I15). The answer depends on all
/// that was appended by then, since that may be why a key is not seen (I21). Slots that [KeyCounts]
/// knows to be empty are skipped.
///
/// Threads: any that may read the disk, or any if it is [#brief]; with its own transaction, which
/// holds all slots or none.
public final class KeyspaceScan {

  private static final long ORDER_END = 1L << 32;

  /// Orders from one place that a cursor can name to the next.
  private static final long ORDER_STEP = 1L << 16;

  private static final long SEED_MIX = 0x9E3779B97F4A7C15L;

  /// Bounds what a step has in hand, and how long it holds a slot.
  private static final int KEYS_AT_ONCE = 1000;

  /// Keys among which one is chosen: those that follow a random place of the slot, in a circle.
  private static final int KEYS_OF_A_CHOICE = 16;

  /// The work that a brief scan may do, in cells: about a quarter of a millisecond.
  private static final int BRIEF_CELLS = 4096;

  /// What a lock and a copied key count for in that work, besides the bytes of the key.
  private static final int CELLS_PER_LOCK = 2;

  private static final int CELLS_PER_KEY = 4;
  private static final int KEY_BYTES_PER_CELL = 32;

  private final KeyspaceTxn txn;
  private final Keyspace keyspace;
  private final ColdKeys coldKeys;
  private @Nullable Space hiddenSpace;
  private boolean isBrief;
  private long cellsLeft = Long.MAX_VALUE;

  public KeyspaceScan(KeyspaceTxn txn, ColdKeys coldKeys) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.coldKeys = coldKeys;
  }

  /// A walk over a space that no database has.
  static KeyspaceScan ofSpace(KeyspaceTxn txn, Space space) {
    KeyspaceScan scan = new KeyspaceScan(txn, txn.keyspace().coldKeys());
    scan.hiddenSpace = space;
    return scan;
  }

  /// Makes this scan fit for an event loop: from now on it throws [ScanLimitException] instead of
  /// blocking or taking long.
  public KeyspaceScan brief() {
    isBrief = true;
    cellsLeft = BRIEF_CELLS;
    return this;
  }

  /// The rules that decide which slot a key is found in.
  public PlacementRules rules() {
    return keyspace.rules();
  }

  /// The exact number of keys. A transaction that holds all slots sees its own changes; any other
  /// takes one lock, which keeps flushes and swaps out.
  public long size() {
    enter(0);
    try {
      return txn.holdsAll() ? space().liveKeys() : space().counts().published();
    } finally {
      leave(0);
    }
  }

  /// Number of keys in a slot.
  public long size(int slot) {
    if (keyspace.tables(slot).length == 0) {
      return 0;
    }
    enter(slot);
    try {
      SlotTable table = keyspace.tableIfAny(slot, keyspace.databases().space(txn.database()));
      return table == null ? 0 : table.liveKeys();
    } finally {
      leave(slot);
    }
  }

  /// Number of keys in a slot, whichever database they are in.
  public long sizeInAllDatabases(int slot) {
    if (keyspace.tables(slot).length == 0) {
      return 0;
    }
    enter(slot);
    try {
      long keys = 0;
      for (int database = 0; database < keyspace.databaseCount(); database++) {
        SlotTable table = keyspace.tableIfAny(slot, keyspace.databases().space(database));
        keys += table == null ? 0 : table.liveKeys();
      }
      return keys;
    } finally {
      leave(slot);
    }
  }

  private void enter(int slot) {
    spend(CELLS_PER_LOCK);
    if (!txn.holds(slot)) {
      if (!isBrief) {
        keyspace.locks().lock(slot);
      } else if (!keyspace.locks().lockUnlessLasting(slot)) {
        throw new ScanLimitException();
      }
    }
  }

  private void spend(long cells) {
    cellsLeft -= cells;
    if (cellsLeft < 0) {
      throw new ScanLimitException();
    }
  }

  /// What was read may depend on a frame that another slot's holder has appended meanwhile.
  private void leave(int slot) {
    txn.observeAll();
    if (!txn.holds(slot)) {
      keyspace.locks().unlock(slot);
    }
  }

  /// A living key of the slot that is walked.
  private record Found(long order, Bytes key, RecordKind kind, long expiresAtMs) {}

  /// Shows about `count` keys of the transaction's database from `cursor` on; returns the cursor to
  /// go on with, 0 at the end. A step that passes many expired keys ends early, perhaps with none.
  public long scan(long cursor, long count, KeyVisitor visitor) {
    return scan(cursor, Slot.COUNT, count, visitor);
  }

  /// The same, for a walk that ends before `toSlot`.
  public long scan(long cursor, int toSlot, long count, KeyVisitor visitor) {
    requireNoDeferredKeys();
    int slot = slotOf(cursor);
    if (isBrief && toSlot - slot > 1 && Math.min(count, space().liveKeys()) > KEYS_AT_ONCE / 2) {
      throw new ScanLimitException(); // before the work is wasted
    }
    long order = cursor & (ORDER_END - ORDER_STEP);
    long wanted = count;
    if (order != 0 && cursor != cursor(slot, order)) { // of another copy
      order = 0;
      wanted = Math.max(count, KEYS_AT_ONCE); // who asks two copies in turn gets on
    }
    long shown = 0;
    long expired = 0;
    while (slot < toSlot) {
      long toOrder = shown < wanted ? ORDER_END : -(-order & -ORDER_STEP);
      if (order == toOrder) {
        return cursor(slot, order);
      }
      long more = shown < wanted ? wanted - shown : wanted;
      SlotWalk walk = new SlotWalk(slot, order, toOrder, more);
      order = walk.run(visitor);
      shown += walk.shown;
      expired += walk.expired;
      if (expired >= Math.max(wanted, KEYS_AT_ONCE)) {
        shown = Math.max(shown, wanted); // the step has done its share of work
      }
      if (order == ORDER_END) {
        slot = nextSlot(slot + 1, toSlot);
        order = 0;
      }
    }
    return 0;
  }

  /// [#scan(long, long, KeyVisitor)] that skips all slots but one.
  public long scanOnly(int slot, long cursor, long count, KeyVisitor visitor) {
    return scan(slotOf(cursor) < slot ? cursor(slot, 0) : cursor, slot + 1, count, visitor);
  }

  /// Shows a key if it exists, at a cost that does not depend on the size of its slot.
  public void find(Bytes key, KeyVisitor visitor) {
    requireNoDeferredKeys();
    long order = KeyHash.order(KeyHash.of(key.array(), keyspace.hashSeed()));
    new SlotWalk(keyspace.slotOf(key), order, order + 1, 1)
        .run((other, kind, expiresAtMs) -> {
          if (other.equals(key)) {
            visitor.key(other, kind, expiresAtMs);
          }
        });
  }

  /// The first slot that a scan from this cursor may visit.
  public static int slotOf(long cursor) {
    return (int) (cursor >>> 32) & (Slot.COUNT - 1);
  }

  /// The first slot in `[from, to)` that may have keys, or `to`.
  private int nextSlot(int from, int to) {
    if (from >= to) {
      return to;
    }
    enter(from);
    try {
      return space().counts().nextMarked(from, to);
    } finally {
      leave(from);
    }
  }

  /// Under any slot lock; without one only a hint, because a flush may be under way.
  private void requireNoDeferredKeys() {
    if (space().database() >= 0) {
      keyspace.deferred().requireNone();
    }
  }

  private Space space() {
    return hiddenSpace != null ? hiddenSpace : keyspace.databases().space(txn.database());
  }

  /// The beginning of a slot is the same for all copies.
  private long cursor(int slot, long order) {
    long seed = order == 0 ? 0 : (keyspace.hashSeed() * SEED_MIX) >>> 48;
    return ((long) slot << 32) | order | seed;
  }

  /// Shows about `count` keys of one slot, or all if it has no more.
  public void scanSlot(int slot, long count, KeyVisitor visitor) {
    requireNoDeferredKeys();
    long order = 0;
    for (long shown = 0; shown < count && order < ORDER_END; ) {
      SlotWalk walk = new SlotWalk(slot, order, ORDER_END, count - shown);
      order = walk.run(visitor);
      shown += walk.shown;
    }
  }

  /// [#randomKey(RandomGenerator)] with the transaction's generator.
  public @Nullable Bytes randomKey() {
    return randomKey(txn.random());
  }

  /// A key of the transaction's database chosen at random, or null if there is none.
  public @Nullable Bytes randomKey(RandomGenerator random) {
    requireNoDeferredKeys();
    int first = randomSlot(random);
    Bytes key = randomKeyOfFirst(first, Slot.COUNT, random);
    return key != null ? key : randomKeyOfFirst(0, first, random);
  }

  /// A key of the first slot in `[from, to)` that has any.
  private @Nullable Bytes randomKeyOfFirst(int from, int to, RandomGenerator random) {
    for (int slot = nextSlot(from, to); slot < to; slot = nextSlot(slot + 1, to)) {
      Bytes key = randomKey(slot, random);
      if (key != null) {
        return key;
      }
    }
    return null;
  }

  private @Nullable Bytes randomKey(int slot, RandomGenerator random) {
    long start = random.nextLong(ORDER_END);
    List<Bytes> keys = new ArrayList<>();
    gather(slot, start, ORDER_END, keys);
    gather(slot, 0, start, keys);
    return keys.isEmpty() ? null : keys.get(random.nextInt(keys.size()));
  }

  /// Adds keys from between two orders until they are enough for a choice.
  private void gather(int slot, long fromOrder, long toOrder, List<Bytes> keys) {
    for (long order = fromOrder; order < toOrder && keys.size() < KEYS_OF_A_CHOICE; ) {
      order =
          new SlotWalk(slot, order, toOrder, KEYS_OF_A_CHOICE - keys.size())
              .run((key, kind, expiry) -> keys.add(key));
    }
  }

  /// A slot with the probability of its share of keys; counts are read without locks.
  private int randomSlot(RandomGenerator random) {
    Space space = space();
    long keys = space.liveKeys();
    long wanted = keys > 0 ? random.nextLong(keys) : 0;
    for (int group = 0; group < KeyCounts.GROUPS; group++) {
      long inGroup = space.counts().running(group);
      if (wanted < inGroup) {
        return slotOfKey(space, group * KeyCounts.GROUP_SLOTS, wanted);
      }
      wanted -= inGroup;
    }
    return 0;
  }

  /// The slot that has the key of this rank in the group that begins at `first`.
  private int slotOfKey(Space space, int first, long rank) {
    long left = rank;
    for (int slot = first; slot < first + KeyCounts.GROUP_SLOTS; slot++) {
      SlotTable table = keyspace.tableIfAny(slot, space);
      left -= table == null ? 0 : table.liveKeys();
      if (left < 0) {
        return slot;
      }
    }
    return first;
  }

  /// A step through one slot: first what is in memory, then, if that is not all, what is stored. In
  /// the other order a key could be missed that is stored and evicted in between.
  private final class SlotWalk {
    private final int slot;
    private final long fromOrder;
    private final long toOrder;
    private final long wanted;
    private final Set<Bytes> inMemory = new HashSet<>();
    private final List<Found> found = new ArrayList<>();
    private int space;
    private boolean complete = true;
    private long shown;
    private long expired;

    SlotWalk(int slot, long fromOrder, long toOrder, long wanted) {
      this.slot = slot;
      this.fromOrder = fromOrder;
      this.toOrder = toOrder;
      this.wanted = Math.min(wanted, KEYS_AT_ONCE);
    }

    /// Returns the order to go on at, `toOrder` at most.
    long run(KeyVisitor visitor) {
      enter(slot);
      long next;
      try {
        Space current = space();
        space = current.id();
        SlotTable table = keyspace.tableIfAny(slot, current);
        next = table == null || table.liveKeys() == 0 ? ORDER_END : visitMemory(table);
      } finally {
        leave(slot);
      }
      long end =
          rounded(
              Math.min(toOrder, complete ? next : shorten(visitStore(Math.min(toOrder, next)))));
      for (Found each : found) {
        if (each.order < end) {
          visitor.key(each.key, each.kind, each.expiresAtMs);
          shown++;
        }
      }
      return end;
    }

    /// The last place up to there that a cursor can name, if that is any progress.
    private long rounded(long end) {
      long place = end & -ORDER_STEP;
      return place > fromOrder ? place : end;
    }

    private long visitMemory(SlotTable table) {
      complete = table.isComplete();
      int bucket = table.bucketOfOrder(fromOrder);
      int cell = bucket;
      for (; cell < table.cellCount(); cell++) {
        if (cell > bucket && cell < table.capacity() && isEnough(table, cell)) {
          return visitRun(table, cell);
        }
        take(table, cell, ORDER_END);
      }
      return ORDER_END;
    }

    private boolean isEnough(SlotTable table, int cell) {
      return found.size() >= wanted
          || (toOrder < ORDER_END && table.orderOfBucket(cell) >= toOrder);
    }

    /// Takes what lies from `cell` on but belongs to buckets before it; returns the order of
    /// `cell`.
    private long visitRun(SlotTable table, int cell) {
      long limit = table.orderOfBucket(cell);
      for (int next = cell; table.record(next) != 0; next++) {
        take(table, next, limit);
      }
      return limit;
    }

    private void take(SlotTable table, int cell, long limit) {
      long record = table.record(cell);
      spend(
          record == 0
              ? 1
              : CELLS_PER_KEY + RecordDescriptor.keyLength(record) / KEY_BYTES_PER_CELL);
      if (record == 0) {
        return;
      }
      long order = KeyHash.order(table.hashOf(record));
      if (order < fromOrder || order >= limit) {
        return;
      }
      byte[] key = new byte[RecordDescriptor.keyLength(record)];
      Native.copyOut(RecordDescriptor.keyAddress(record), key, 0, key.length);
      Bytes bytes = Bytes.of(key);
      if (!complete) {
        inMemory.add(bytes);
      }
      long expiresAtMs = RecordDescriptor.expiresAtMs(record);
      if (!RecordDescriptor.isTombstone(record) && isAlive(bytes, expiresAtMs)) {
        found.add(new Found(order, bytes, RecordDescriptor.kind(record), expiresAtMs));
      }
    }

    /// Takes about as many keys from the store; returns the order before which all are taken.
    private long visitStore(long toOrder) {
      if (isBrief) {
        throw new ScanLimitException();
      }
      ColdStep step = new ColdStep(toOrder);
      coldKeys.visit(space, slot, fromOrder, toOrder, step);
      return step.end;
    }

    /// Keys of memory and store together may be twice as many as were wanted: returns the order up
    /// to which they are enough.
    private long shorten(long end) {
      if (found.size() <= wanted) {
        return end;
      }
      found.sort(Comparator.comparingLong(Found::order));
      long last = found.get((int) wanted - 1).order;
      return Math.min(end, Math.max(last + 1, found.get((int) wanted).order));
    }

    /// Counts the keys that are not.
    private boolean isAlive(Bytes key, long expiresAtMs) {
      boolean isAlive = expiresAtMs == KeyspaceTxn.NEVER || expiresAtMs > txn.nowMs();
      expired += isAlive ? 0 : 1;
      if (!isAlive && hiddenSpace == null) {
        txn.reserved.omitsExpired(txn.database(), key);
      }
      return isAlive;
    }

    /// Takes keys of the store that memory does not know. It ends between two orders, since an
    /// order is all that a cursor holds.
    private final class ColdStep implements ColdKeys.Visitor {
      private long end;
      private long lastOrder = -1;
      private long rows;

      ColdStep(long end) {
        this.end = end;
      }

      @Override
      public boolean key(long order, Bytes key, RecordKind kind, long expiresAtMs) {
        if (rows >= wanted && order > lastOrder) {
          end = order;
          return false;
        }
        lastOrder = order;
        if (!inMemory.contains(key)) {
          rows++;
          if (isAlive(key, expiresAtMs)) {
            found.add(new Found(order, key, kind, expiresAtMs));
          }
        }
        return true;
      }
    }
  }
}
