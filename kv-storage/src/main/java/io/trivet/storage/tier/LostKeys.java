package io.trivet.storage.tier;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.keyspace.DeferredKeys;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/// Lists a copy's lost keys, and deletes them at an operator's request (ADR 0188).
///
/// Threads: the one that replays deferred keys, between two passes.
record LostKeys(TieredCopy copy, Clock clock, TierLoop loop) {
  private static final int MAX_KEYS = 10_000;
  private static final int FRAME_BYTES = 64 << 10;
  private static final long COMMIT_WAIT_MS = 10_000;
  private static final long POLL_MS = 10;

  /// Returns a limited number of deferred keys, once the deletions are committed.
  List<LostKey> find(boolean deletes) throws IOException {
    DeferredKeys deferred = copy.keyspace().deferred();
    int epoch = copy.keyspace().epoch();
    List<LostKey> found = new ArrayList<>();
    BulkLoad loads =
        new BulkLoad(copy.keyspace(), copy.store(), Runnable::run, clock)
            .withoutDeferral(new HashSet<>(), new HashSet<>());
    Stream<Name> lostFirst =
        Stream.concat(
            deferred.names().stream().filter(deferred::isLost), deferred.names().stream());
    try {
      for (Name name : lostFirst.distinct().limit(MAX_KEYS).toList()) {
        loop.pause(0);
        loads.whileCold(
            () -> copy.housekeeping().between(() -> visit(name, deletes, found)), () -> {});
      }
      if (found.stream().noneMatch(LostKey::isDeleted) || awaitCommit(epoch)) {
        return List.copyOf(found);
      }
    } catch (IOException e) {
      if (found.stream().noneMatch(LostKey::isDeleted)) { // otherwise their names must be reported
        throw e;
      }
    }
    return found.stream().map(key -> key.isDeleted() ? key.unconfirmed() : key).toList();
  }

  private void visit(Name name, boolean deletes, List<LostKey> found) {
    DeferredKeys deferred = copy.keyspace().deferred();
    deferred.lock().lock();
    try {
      int database = copy.keyspace().databaseOf(name.space());
      if (database >= 0 && deferred.names().contains(name)) {
        found.add(
            new LostKey(copy.shard(), database, name.key(), resolve(name, database, deletes)));
      }
    } finally {
      deferred.lock().unlock();
    }
  }

  private LostKey.State resolve(Name name, int database, boolean deletes) {
    if (!copy.keyspace().deferred().isLost(name)) {
      return LostKey.State.WAITING;
    }
    if (!copy.isPrimary().getAsBoolean()) {
      return LostKey.State.STANDBY;
    }
    if (copy.keyspace().deferred().hasTransfer(name)) {
      return LostKey.State.RENAMED;
    }
    if (!deletes) {
      return LostKey.State.LOST;
    }
    if (!copy.mayWrite().getAsBoolean() || !copy.log().hasRoom(FRAME_BYTES + name.key().length())) {
      return LostKey.State.BUSY;
    }
    try (OwnedTxn txn = new OwnedTxn(copy.keyspace(), copy.log().appender())) {
      txn.begin(database, clock.wallMs());
      return txn.lockUnlessLasting(name.slot()) ? delete(txn, name) : LostKey.State.BUSY;
    }
  }

  /// The deferral ends only after the commit, so that a checkpoint which advances past the skipped
  /// frames includes the deletion.
  private LostKey.State delete(OwnedTxn txn, Name name) {
    try {
      // SWAPDB may have run before the slot was locked.
      if (copy.keyspace().databaseOf(name.space()) != txn.database()
          || !txn.removeDeferred(name.key())) {
        return LostKey.State.BUSY;
      }
      txn.raise(KeyEvent.DEL, name.key());
    } catch (LinkConflictException e) {
      txn.breakOff(e);
      return LostKey.State.MIRRORED;
    } catch (ReservedException _) {
      return LostKey.State.RESERVED;
    } catch (SlotDroppedException _) {
      return LostKey.State.BUSY;
    } finally {
      txn.commit();
      txn.unlock();
    }
    copy.keyspace().deferred().remove(name);
    return LostKey.State.DELETED;
  }

  /// The housekeeping's next turn writes the frames to the WAL.
  private boolean awaitCommit(int epoch) throws IOException {
    long sequence = copy.log().appendedSequence();
    copy.housekeeping().wake();
    for (long waitedMs = 0; waitedMs < COMMIT_WAIT_MS; waitedMs += POLL_MS) {
      if (copy.committedSequence().getAsLong() >= sequence
          && copy.isPrimary().getAsBoolean()
          && copy.keyspace().epoch() == epoch) {
        return true;
      }
      loop.pause(POLL_MS);
    }
    return false;
  }
}
