package io.trivet.storage.checkpoint;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.EntryEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns a keyspace that is all in memory into frames that put its keys, while commands go on (ADR
/// 0080). It changes nothing.
///
/// A frame has some keys of one table, as they were at one moment. The field for its start holds
/// the table's version at that moment. Applied with that version, the frames make a fuzzy image
/// like a checkpoint's: replaying the WAL from before the first frame to after the last gives an
/// exact copy (I11). Flushed databases and dropped slots are left out.
///
/// The first frame has the placement rules, if there are any. The dump is void if they change.
///
/// A rename by reference cannot be replayed if its source was dumped later. So a target that the
/// walk has passed is dumped again at the end, and the replay skips that rename.
///
/// Threads: one; takes one slot's lock at a time, except for the last frame.
public final class KeyDump implements AutoCloseable {

  /// A frame ends after the key with which it exceeds this.
  private static final int FRAME_BYTES = 256 << 10;

  private static final int CELLS_AT_ONCE = 1024;
  private static final long ORDER_END = 1L << Integer.SIZE;

  /// Frames need an epoch, although these belong to none.
  private static final int EPOCH = 1;

  private final Keyspace keyspace;
  private final EntryEncoder encoder;
  private final FrameWriter frame = new FrameWriter();
  private final EffectWriter effects = new EffectWriter(frame);

  private final Set<Name> targets = ConcurrentHashMap.newKeySet();
  private final Runnable stopListening;

  /// The targets that get a frame each; null during the walk.
  private @Nullable Iterator<Name> repeated;

  private final PlacementRules rules;
  private boolean needsRules;
  private boolean isDone;

  // The walk goes by slot, then by space, then by hash order.
  private volatile int slot;
  private long space = Long.MIN_VALUE;
  private long order;

  private record Found(long order, long hash, long record) {}

  public KeyDump(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.rules = keyspace.rules();
    this.needsRules = !rules.equals(PlacementRules.NONE);
    this.encoder = new EntryEncoder(keyspace, effects);
    this.stopListening = keyspace.transfers().onTarget(this::noteTarget);
  }

  private void noteTarget(Name target) {
    if (target.slot() <= slot) {
      targets.add(target);
    }
  }

  /// The next frame, valid until the next call; null after the last.
  ///
  /// @throws io.trivet.storage.frame.FrameTooLargeException if one value exceeds a frame
  public @Nullable ByteBuffer next() {
    frame.begin(0);
    effects.begin();
    while (!isDone) {
      long version = needsRules ? writeRules() : slot < Slot.COUNT ? step() : repeatTargets();
      if (frame.payloadBytes() > 0) {
        frame.sum();
        frame.seal(version, EPOCH, 0, version);
        return Native.view(frame.address(), frame.frameBytes());
      }
    }
    return null;
  }

  /// Makes every reply from a keyspace that was loaded from a dump wait for the commit of
  /// `endSequence`: the dump may lack keys whose deletion was not committed yet (I21).
  public static void loaded(Keyspace keyspace, long endSequence) {
    for (int database = 0; database < keyspace.databases().length(); database++) {
      keyspace.databases().space(database).assignedSequence(endSequence);
    }
  }

  @Override
  public void close() {
    stopListening.run();
    frame.close();
    encoder.close();
  }

  /// The rules are no entry, so any version will do.
  private long writeRules() {
    effects.setRules(rules.toString());
    needsRules = false;
    return 1;
  }

  /// Writes some keys, or moves on; returns their version.
  private long step() {
    int locked = slot;
    keyspace.locks().lock(locked);
    try {
      SlotTable table = nextTable();
      if (table == null) {
        slot = locked + 1;
        space = Long.MIN_VALUE;
        order = 0;
        return 0;
      }
      order = write(table, table.space().id() == space ? order : 0);
      space = table.space().id();
      if (order == ORDER_END) {
        space++;
        order = 0;
      }
      return table.lastSequence();
    } finally {
      keyspace.locks().unlock(locked);
    }
  }

  /// Writes one target again, or finally all that were renamed meanwhile; returns their version.
  private long repeatTargets() {
    if (repeated == null) {
      repeated = List.copyOf(targets).iterator();
    }
    if (!repeated.hasNext()) {
      isDone = true;
      return targets.isEmpty() ? 0 : repeatRest();
    }
    Name target = repeated.next();
    keyspace.locks().lock(target.slot());
    try {
      targets.remove(target);
      return repeat(target);
    } finally {
      keyspace.locks().unlock(target.slot());
    }
  }

  /// Takes them at one moment, so that continual renames cannot keep the dump from ending.
  private long repeatRest() {
    keyspace.locks().lockAll();
    List<Name> rest = List.copyOf(targets);
    BitSet held = new BitSet();
    rest.forEach(target -> held.set(target.slot()));
    IntStream.range(0, Slot.COUNT)
        .filter(each -> !held.get(each))
        .forEach(keyspace.locks()::unlock);
    try {
      long version = 0;
      for (Name target : rest) {
        version = Math.max(version, repeat(target));
      }
      return version;
    } finally {
      held.stream().forEach(keyspace.locks()::unlock);
    }
  }

  /// An absent key needs nothing: the WAL has its deletion.
  private long repeat(Name target) {
    Space known = keyspace.databases().knownOrNull(target.space());
    SlotTable table =
        known == null || known.database() == Space.NONE
            ? null
            : keyspace.tableIfAny(target.slot(), known);
    if (table == null) {
      return 0;
    }
    try (KeyArena keys = new KeyArena()) {
      byte[] key = target.key().array();
      long hash = KeyHash.of(key, keyspace.hashSeed());
      int cell = table.find(keys.copy(key), key.length, hash);
      if (cell != SlotTable.ABSENT && !table.isTombstone(cell)) {
        encoder.put(table, table.record(cell), hash);
      }
    }
    return table.lastSequence();
  }

  /// The visible table of the slot with the lowest space that the walk has not passed.
  private @Nullable SlotTable nextTable() {
    SlotTable next = null;
    for (SlotTable table : keyspace.tables(slot)) {
      int id = table.space().id();
      boolean isVisible = table.space().database() != Space.NONE;
      if (isVisible && id >= space && (next == null || id < next.space().id())) {
        next = table;
      }
    }
    return next;
  }

  /// Writes keys in hash order, from `fromOrder` on; returns the order at which to go on.
  private long write(SlotTable table, long fromOrder) {
    int first = table.bucketOfOrder(fromOrder);
    int end = table.stepEnd(first, CELLS_AT_ONCE);
    long toOrder = end < table.capacity() ? table.orderOfBucket(end) : ORDER_END;
    List<Found> found = new ArrayList<>();
    for (int cell = first;
        cell < table.cellCount() && (cell < end || table.record(cell) != 0);
        cell++) {
      long record = table.record(cell);
      if (record != 0 && !table.isTombstone(cell)) {
        long hash = table.hashOf(record);
        if (fromOrder <= KeyHash.order(hash) && KeyHash.order(hash) < toOrder) {
          found.add(new Found(KeyHash.order(hash), hash, record));
        }
      }
    }
    found.sort(Comparator.comparingLong(Found::order));
    for (int i = 0; i < found.size(); i++) {
      Found each = found.get(i);
      if (frame.payloadBytes() >= FRAME_BYTES && each.order > found.get(i - 1).order) {
        return each.order;
      }
      encoder.put(table, each.record, each.hash);
    }
    return toOrder;
  }
}
