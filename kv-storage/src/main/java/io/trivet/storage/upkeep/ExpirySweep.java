package io.trivet.storage.upkeep;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Walks every n-th slot round and round, and expires the keys and fields in memory that are due.
///
/// Threads: one at a time.
final class ExpirySweep {

  /// The room in the WAL that is asked for before each frame.
  static final int FRAME_BYTES = 64 << 10;

  private static final int CELLS_AT_ONCE = 512;

  /// What a walk of a smaller slot counts against the budget of a step, for taking its lock.
  private static final int LEAST_CELLS_A_WALK = 16;

  /// Fields of a hash that go under one lock, and how often that is done in a step.
  private static final int FIELDS_AT_ONCE = 500;

  private static final int ROUNDS_A_HASH = 200;

  /// Keys of one slot that expire under one lock and in one frame, and the bytes of their names.
  private static final int KEYS_A_FRAME = 32;

  private static final int KEY_BYTES_A_FRAME = FRAME_BYTES / 4;

  /// How much has gone of what is due of a key.
  private enum Outcome {
    NONE,
    SOME,
    ALL
  }

  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final GroupLog log;
  private final ExpirySource source;
  private final int firstSlot;
  private final int stride;
  private int slot;
  private long position;

  /// Its slots are `firstSlot`, `firstSlot + stride` and so on.
  ExpirySweep(Keyspace keyspace, OwnedTxn txn, GroupLog log, int firstSlot, int stride) {
    this.keyspace = keyspace;
    this.txn = txn;
    this.log = log;
    this.source = new ExpirySource(keyspace);
    this.firstSlot = firstSlot;
    this.stride = stride;
    this.slot = firstSlot;
  }

  /// Looks at about so many cells; returns how many keys have expired.
  int step(int mostCells, long nowMs) {
    int expired = 0;
    int cells = 0;
    for (int slots = firstSlot; slots < Slot.COUNT && cells < mostCells; slots += stride) {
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
    if (!txn.lockUnlessLasting(keys.getFirst().slot())) {
      return 0;
    }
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

  /// Returns false if the key was dropped meanwhile, is reserved, or was evicted: then the store
  /// lists it.
  private boolean meet(Bytes key) {
    try {
      var _ = txn.expireSome(key, FIELDS_AT_ONCE);
      return true;
    } catch (ColdMissException | SlotDroppedException | ReservedException _) {
      return false;
    }
  }

  /// Expires keys or their fields, each key in frames of its own; returns the number of frames.
  int expire(List<ColdKey> due, long nowMs) {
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
    if (!txn.lockUnlessLasting(keySlot)) {
      return Outcome.NONE;
    }
    try {
      boolean hasMore = txn.expireSome(key, FIELDS_AT_ONCE);
      if (txn.commit() == 0) {
        return Outcome.NONE;
      }
      return hasMore ? Outcome.SOME : Outcome.ALL;
    } catch (ColdMissException | SlotDroppedException | ReservedException e) {
      txn.commit();
      return Outcome.NONE; // dropped, reserved, or evicted at least in part: the store lists it
    } finally {
      txn.unlock();
    }
  }

  private void nextSlot() {
    slot = slot + stride < Slot.COUNT ? slot + stride : firstSlot;
    position = 0;
  }
}
