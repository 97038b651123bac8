package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ExpiryWalk;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Expires keys and fields that nobody asks for, in memory and in the store, in bounded steps.
///
/// A key is expired by meeting it in a transaction: that logs its deletion. So this is for the node
/// that may write, the primary (I30).
///
/// Threads: the housekeeping's.
public final class ExpiryCycle {

  private static final int CELLS_AT_ONCE = 512;
  private static final int CELLS_A_STEP = 20_000;
  private static final int COLD_KEYS_AT_ONCE = 256;
  private static final int FRAME_BYTES = 64 << 10;

  /// What a walk of a smaller slot counts against the budget of a step, for taking its lock.
  private static final int LEAST_CELLS_A_WALK = 16;

  /// Between two looks into a store where nothing is due.
  private static final long STORE_REST_MS = 1_000;

  /// Fields of a hash that go under one lock, and how often that is done in a step.
  private static final int FIELDS_AT_ONCE = 500;

  private static final int ROUNDS_A_HASH = 200;

  /// Keys of one slot that expire under one lock and in one frame, and the bytes of their names.
  private static final int KEYS_A_FRAME = 32;

  private static final int KEY_BYTES_A_FRAME = FRAME_BYTES / 4;

  /// A step in the store goes on while it finds keys, until they are so many that the housekeeping
  /// takes its next turn at once.
  private static final int COLD_KEYS_A_STEP = 1_000;

  /// How much has gone of what is due of a key.
  private enum Outcome {
    NONE,
    SOME,
    ALL
  }

  private final Keyspace keyspace;
  private final KeyspaceTxn txn;
  private final GroupLog log;
  private final ExpirySource source;
  private final Residence residence;
  private final ExpiryWalk coldWalk;
  private final ColdReader reader;
  private final ColdFieldExpiry coldFields;
  private volatile int effort = 1;
  private long restSinceMs;
  private int slot;
  private long position;

  /// @param reader that never waits for memory: nobody else makes room
  public ExpiryCycle(
      Keyspace keyspace, KeyspaceTxn txn, GroupLog log, CheckpointStore store, ColdReader reader) {
    this.keyspace = keyspace;
    this.txn = txn;
    this.log = log;
    this.source = new ExpirySource(keyspace);
    this.residence = new Residence(keyspace);
    this.coldWalk = new ExpiryWalk(store, residence::order);
    this.reader = reader;
    this.coldFields = new ColdFieldExpiry(txn, log, reader);
  }

  /// Changes how much a step searches: so many times the least.
  void effort(int times) {
    effort = times;
  }

  /// Whether a key in memory can expire.
  boolean hasExpiringKeys() {
    return source.hasExpiringKeys();
  }

  /// Looks at some keys in memory and expires those whose time has passed; returns how many.
  public int stepInMemory(long nowMs) {
    if (!hasExpiringKeys()) {
      return 0;
    }
    int expired = 0;
    int cells = 0;
    int most = CELLS_A_STEP * effort;
    for (int slots = 0; slots < Slot.COUNT && cells < most; slots++) {
      long slotCells = source.cellsToWalk(slot);
      if (slotCells == 0) {
        nextSlot();
        continue;
      }
      List<ColdKey> due = new ArrayList<>();
      List<ColdKey> hashes = new ArrayList<>();
      int here = slot;
      position =
          source.walk(
              here,
              position,
              CELLS_AT_ONCE,
              nowMs,
              (space, key, hasFieldTimes) ->
                  (hasFieldTimes ? hashes : due).add(new ColdKey(space, here, key, 0, false)));
      cells += Math.clamp(slotCells, LEAST_CELLS_A_WALK, CELLS_AT_ONCE);
      if (position == ExpirySource.DONE) {
        nextSlot();
      }
      expired += expireInFrames(due, nowMs) + expire(hashes, nowMs);
    }
    return expired;
  }

  /// Loads some keys from the store whose time has passed, and expires them; returns how many.
  public int stepInStore(long nowMs) throws StoreException {
    long restMs = nowMs - restSinceMs;
    if (0 <= restMs && restMs < STORE_REST_MS) {
      return 0;
    }
    int expired = 0;
    int more;
    do {
      more = expireStored(nowMs);
      expired += more;
    } while (more >= COLD_KEYS_AT_ONCE / 4 && expired < COLD_KEYS_A_STEP && !coldWalk.isAtStart());
    return expired;
  }

  private int expireStored(long nowMs) throws StoreException {
    List<ColdKey> due = new ArrayList<>();
    for (ExpiryWalk.Due each : coldWalk.step(nowMs, COLD_KEYS_AT_ONCE * effort)) {
      int space = each.expiry().space();
      if (!each.isStale()
          && keyspace.databaseOf(space) >= 0
          && !keyspace.droppedSlots().has(space, each.expiry().slot())) {
        due.add(
            residence.coldKey(space, each.expiry().slot(), each.expiry().key(), each.isOfField()));
      }
    }
    if (due.isEmpty()) {
      restSinceMs = coldWalk.isAtStart() ? nowMs : 0;
      return 0;
    }
    int expired = 0;
    coldFields.beginStep(effort);
    for (ColdKey key : due) { // one by one: large strings must not all be in memory
      if (!log.hasRoom(FRAME_BYTES)) {
        return expired;
      }
      expired += load(key) ? expire(List.of(key), nowMs) : 0;
      expired += key.withValue() ? coldFields.expire(key, nowMs) : 0;
    }
    return expired;
  }

  /// A hash may be larger than the heap. One that has no room now is met again in the next round.
  private boolean load(ColdKey key) throws StoreException {
    if (key.withValue()) {
      return reader.loadIfRoom(key);
    }
    reader.loadNow(List.of(key));
    return true;
  }

  /// Expires keys of one slot and space, several in a frame.
  private int expireInFrames(List<ColdKey> due, long nowMs) {
    int expired = 0;
    int from = 0;
    while (from < due.size() && log.hasRoom(FRAME_BYTES)) {
      int to = endOfFrame(due, from);
      expired += expireTogether(due.subList(from, to), nowMs);
      from = to;
    }
    return expired;
  }

  private static int endOfFrame(List<ColdKey> due, int from) {
    int last = Math.min(due.size(), from + KEYS_A_FRAME);
    int to = from;
    long bytes = 0;
    while (to < last && bytes < KEY_BYTES_A_FRAME) {
      bytes += due.get(to++).key().length();
    }
    return to;
  }

  private int expireTogether(List<ColdKey> keys, long nowMs) {
    int database = keyspace.databaseOf(keys.getFirst().space());
    if (database < 0) {
      return 0;
    }
    txn.begin(database, nowMs);
    txn.keepAccessClock();
    txn.lock(keys.getFirst().slot());
    try {
      int met = 0;
      for (ColdKey key : keys) {
        met += meet(key.key()) ? 1 : 0;
      }
      return txn.commit() == 0 ? 0 : met;
    } finally {
      txn.unlock();
    }
  }

  /// Returns false if the key was dropped meanwhile, or evicted: then the store lists it.
  private boolean meet(Bytes key) {
    try {
      var _ = txn.expireSome(key, FIELDS_AT_ONCE);
      return true;
    } catch (ColdMissException | SlotDroppedException _) {
      return false;
    }
  }

  private int expire(List<ColdKey> due, long nowMs) {
    int expired = 0;
    for (ColdKey key : due) {
      int database = keyspace.databaseOf(key.space());
      Outcome outcome = database >= 0 ? Outcome.SOME : Outcome.NONE;
      for (int i = 0;
          outcome == Outcome.SOME && i < ROUNDS_A_HASH && log.hasRoom(FRAME_BYTES);
          i++) {
        outcome = expire(database, key.slot(), key.key(), nowMs);
        expired += outcome == Outcome.NONE ? 0 : 1;
      }
    }
    return expired;
  }

  private Outcome expire(int database, int keySlot, Bytes key, long nowMs) {
    txn.begin(database, nowMs);
    txn.keepAccessClock();
    txn.lock(keySlot);
    try {
      boolean hasMore = txn.expireSome(key, FIELDS_AT_ONCE);
      if (txn.commit() == 0) {
        return Outcome.NONE;
      }
      return hasMore ? Outcome.SOME : Outcome.ALL;
    } catch (ColdMissException | SlotDroppedException e) {
      txn.commit();
      return Outcome.NONE; // dropped meanwhile, or evicted at least in part: the store lists it
    } finally {
      txn.unlock();
    }
  }

  private void nextSlot() {
    slot = (slot + 1) % Slot.COUNT;
    position = 0;
  }
}
