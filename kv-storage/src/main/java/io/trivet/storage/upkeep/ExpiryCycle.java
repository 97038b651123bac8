package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.ExpirySource;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.KeyspaceTxn;
import io.trivet.storage.keyspace.Residence;
import io.trivet.storage.keyspace.Slot;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ExpiryWalk;
import io.trivet.storage.store.StoreException;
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
  private static final int COLD_KEYS_A_STEP = 256;
  private static final int FRAME_BYTES = 64 << 10;

  /// What a walk of a smaller slot counts against the budget of a step, for taking its lock.
  private static final int LEAST_CELLS_A_WALK = 16;

  /// Between two looks into a store where nothing is due.
  private static final long STORE_REST_MS = 1_000;

  /// Fields of a hash that go under one lock, and how often that is done in a step.
  private static final int FIELDS_AT_ONCE = 500;

  private static final int ROUNDS_A_HASH = 200;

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
    this.coldWalk = new ExpiryWalk(store, residence);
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
      int here = slot;
      position =
          source.walk(
              here,
              position,
              CELLS_AT_ONCE,
              nowMs,
              (space, key) -> due.add(new ColdKey(space, here, key, 0, false)));
      cells += Math.clamp(slotCells, LEAST_CELLS_A_WALK, CELLS_AT_ONCE);
      if (position == ExpirySource.DONE) {
        nextSlot();
      }
      expired += expire(due, nowMs);
    }
    return expired;
  }

  /// Loads some keys from the store whose time has passed, and expires them; returns how many.
  public int stepInStore(long nowMs) throws StoreException {
    long restMs = nowMs - restSinceMs;
    if (0 <= restMs && restMs < STORE_REST_MS) {
      return 0;
    }
    List<ColdKey> due = new ArrayList<>();
    for (ExpiryWalk.Due each : coldWalk.step(nowMs, COLD_KEYS_A_STEP * effort)) {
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
