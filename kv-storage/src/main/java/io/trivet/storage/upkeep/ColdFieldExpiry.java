package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.OwnedTxn;
import java.util.List;

/// Expires the fields of a hash whose pages must be read first, in bounded steps.
///
/// Such a hash is on the store's list of expiries, so [ExpiryCycle] comes to it again and again.
/// The same thread evicts, so what was read for a frame stays until that frame is made.
///
/// Threads: the housekeeping's.
final class ColdFieldExpiry {
  private static final int FRAME_BYTES = 64 << 10;

  /// Each may be on a page of its own, and every copy needs all pages of a frame together.
  private static final int FIELDS_A_FRAME = 64;

  /// Nothing is evicted while they are read.
  private static final int PAGES_A_STEP = 1024;

  private final OwnedTxn txn;
  private final GroupLog log;
  private final ColdReader reader;
  private int leftPages;

  /// @param reader that never waits for memory
  ColdFieldExpiry(OwnedTxn txn, GroupLog log, ColdReader reader) {
    this.txn = txn;
    this.log = log;
    this.reader = reader;
  }

  /// A step begins, which may read so many times the least number of pages.
  void beginStep(int effort) {
    leftPages = PAGES_A_STEP * effort;
  }

  /// Expires due fields of a key that is in memory; returns the number of frames.
  int expire(ColdKey key, long nowMs) throws StoreException {
    int frames = 0;
    while (leftPages > 0 && log.hasRoom(FRAME_BYTES) && expireSome(key, nowMs)) {
      frames++;
      leftPages--; // also if all were in memory
    }
    return frames;
  }

  /// Makes one frame, with all the reads that it takes; returns whether it did.
  private boolean expireSome(ColdKey key, long nowMs) throws StoreException {
    for (int misses = 0; misses < PAGES_A_STEP; misses++) {
      int database = txn.keyspace().databaseOf(key.space());
      if (database < 0) {
        return false;
      }
      txn.begin(database, nowMs);
      txn.keepAccessClock();
      if (!txn.lockUnlessLasting(key.slot())) {
        return false;
      }
      List<ColdKey> missed;
      try {
        var _ = txn.expireSome(key.key(), FIELDS_A_FRAME);
        return txn.commit() != 0;
      } catch (ColdMissException e) {
        txn.commit();
        missed = e.keys();
      } catch (SlotDroppedException | ReservedException _) {
        txn.commit();
        return false;
      } finally {
        txn.unlock();
      }
      if (!loadPages(missed)) {
        return false;
      }
    }
    return false;
  }

  /// False if memory has no room, or the key itself has left it.
  private boolean loadPages(List<ColdKey> missed) throws StoreException {
    for (ColdKey key : missed) {
      leftPages -= key.blocks().size();
      if (key.blocks().isEmpty() || !reader.loadIfRoom(key)) {
        return false;
      }
    }
    return true;
  }
}
