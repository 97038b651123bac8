package io.trivet.storage.checkpoint;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ExpiryWalk;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;

/// Clears the store's list of expiries of rows whose entry is gone or expires at another time.
///
/// An entry that is written takes its own row along. Left behind are rows of dropped spaces, of
/// strings that a replay put others over without a look at them, and, in stores of earlier
/// versions, a row for each former expiry. Those whose time has come are cleared first, since the
/// expiry cycle would meet them round and round. The rest is looked through bit by bit, a
/// checkpoint at a time, and faster where much of it is stale.
///
/// Threads: the checkpoint's.
final class StaleExpiries {

  private static final int ROWS_AT_ONCE = 1024;
  private static final int ROWS_OF_A_SAMPLE = 256;
  private static final int MOST_STEPS = 128;
  private static final int MANY = 8;
  private static final long END_OF_TIME = Long.MAX_VALUE - 1;

  private final ExpiryWalk due;
  private final ExpiryWalk all;
  private boolean isDueDone;
  private boolean isRewarding;
  private int steps;

  StaleExpiries(CheckpointStore store, Residence residence) {
    this.due = new ExpiryWalk(store, residence::order);
    this.all = new ExpiryWalk(store, residence::order);
  }

  /// Begins the share of a checkpoint.
  void begin() {
    isDueDone = false;
    isRewarding = false;
    steps = 0;
  }

  /// Adds the deletion of some stale rows to a batch.
  ///
  /// @return whether the checkpoint should go on with it
  boolean step(long nowMs, StoreBatch rows) throws StoreException {
    boolean hasRoom = ++steps < MOST_STEPS;
    if (!isDueDone) {
      drop(due, nowMs, ROWS_AT_ONCE, rows);
      isDueDone = due.isAtStart();
      return hasRoom;
    }
    int limit = isRewarding ? ROWS_AT_ONCE : ROWS_OF_A_SAMPLE;
    isRewarding = drop(all, END_OF_TIME, limit, rows) > limit / MANY;
    return hasRoom && isRewarding && !all.isAtStart();
  }

  private static int drop(ExpiryWalk walk, long untilMs, int limit, StoreBatch rows)
      throws StoreException {
    int dropped = 0;
    for (ExpiryWalk.Due each : walk.step(untilMs, limit)) {
      if (each.isStale()) {
        rows.delete(each.row().array());
        dropped++;
      }
    }
    return dropped;
  }
}
