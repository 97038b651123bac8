package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.execute.KeyLocks;
import io.trivet.server.execute.QueueExecution;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.session.Transaction;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.OwnedTxn;
import java.util.List;

/// What follows the grant of a branch's claims: one ordinary transaction that loads the keys,
/// deletes those that are due (I30), and checks the watches.
///
/// Threads: that of its [BranchTask].
final class GrantCheck implements BranchTask.Work {
  private final Reservation holder;
  private final List<DatabaseKey> keys;
  private final List<Watch> watches;
  private boolean isDone;
  private boolean hasDeleted;
  private boolean isWatchFailed;

  /// @param keys include the watched ones
  GrantCheck(Reservation holder, List<DatabaseKey> keys, List<Watch> watches) {
    this.holder = holder;
    this.keys = keys;
    this.watches = watches;
    this.isDone = keys.isEmpty();
  }

  @Override
  public boolean isDone() {
    return isDone;
  }

  @Override
  public boolean needsWorker() {
    return false;
  }

  @Override
  public void begin(TxnRunner runner, long nowMs) {
    runner.begin(0, nowMs);
  }

  @Override
  public void run(TxnRunner runner, Scratch scratch) {
    OwnedTxn txn = runner.txn();
    txn.actFor(holder);
    txn.expectOnlyReads();
    KeyLocks locks = scratch.noKeys(txn);
    keys.forEach(key -> locks.add(key.database(), key.key(), false));
    locks.lock(txn);
    try {
      locks.requireResident(txn);
      checkWatches(txn);
    } finally {
      hasDeleted |= runner.commit() != 0; // also before a miss, after which they are not due again
    }
    isDone = true;
  }

  /// Before the commit, which would make the deletion of a key that was due at WATCH look like a
  /// change.
  private void checkWatches(OwnedTxn txn) {
    for (Watch watch : watches) {
      txn.useDatabase(watch.database());
      isWatchFailed |=
          watch.state().length() != Transaction.Watched.STATE_BYTES
              || QueueExecution.isChanged(Transaction.Watched.of(watch), txn);
    }
  }

  /// Whether it has appended a frame.
  boolean hasDeleted() {
    return hasDeleted;
  }

  boolean isWatchFailed() {
    return isWatchFailed;
  }
}
