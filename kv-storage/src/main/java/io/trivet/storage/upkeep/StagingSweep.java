package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.RemoteRowException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.TierException;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.value.Bytes;
import java.io.UncheckedIOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the [StagedValues] that no transaction can adopt any more (ADR 0115). It is their only
/// cleanup, whether an abort, a failover, a restart, a split or a restore has left them.
///
/// Threads: the housekeeping's, on a primary that has restored its reservations (T7).
public final class StagingSweep {
  private static final Logger LOG = LoggerFactory.getLogger(StagingSweep.class);
  private static final long INTERVAL_NS = 200 * Clock.NS_PER_MS;
  private static final long AFTER_FAILURE_NS = 30_000 * Clock.NS_PER_MS;

  private final OwnedTxn txn;
  private final Keyspace keyspace;
  private final StagedValues staged;
  private final GroupLog log;
  private final ColdReader reader;
  private final Clock clock;
  private long dueNs;

  /// @param reader must not wait for memory, because this thread frees it
  public StagingSweep(OwnedTxn txn, GroupLog log, ColdReader reader, Clock clock) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.staged = new StagedValues(txn);
    this.log = log;
    this.reader = reader;
    this.clock = clock;
    this.dueNs = clock.monotonicNs();
  }

  /// Makes one pass, if one is due and any value is staged.
  public void step() {
    if (StagedValues.count(keyspace) == 0 || clock.monotonicNs() - dueNs < 0) {
      return;
    }
    try {
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        if (hasValues(slot)) {
          sweep(slot);
        }
      }
      dueNs = clock.monotonicNs() + INTERVAL_NS;
    } catch (StoreException | UncheckedIOException e) {
      LOG.warn(
          "cannot read staged values; they keep their disk space for now reason={}",
          e.getMessage());
      dueNs = clock.monotonicNs() + AFTER_FAILURE_NS;
    }
  }

  private boolean hasValues(int slot) {
    if (keyspace.tables(slot).length == 0 || !keyspace.locks().tryLock(slot)) {
      return false;
    }
    try {
      SlotTable table = keyspace.tableIfAny(slot, keyspace.databases().staging());
      return table != null && table.liveKeys() > 0;
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  private void sweep(int slot) throws StoreException {
    txn.begin(0, 0);
    for (Bytes name : staged.names(slot)) {
      List<ColdKey> cold = tryRemove(slot, name);
      if (!cold.isEmpty()) {
        try {
          reader.loadNow(cold);
        } catch (TierException | RemoteRowException _) {
          continue; // a deferred key has yet to adopt it
        }
        var _ = tryRemove(slot, name);
      }
    }
  }

  /// Returns what must be loaded first.
  private List<ColdKey> tryRemove(int slot, Bytes name) {
    txn.begin(0, clock.wallMs());
    if (!log.hasRoom(KeyDeleter.FRAME_BYTES) || !txn.lockUnlessLasting(slot)) {
      return List.of();
    }
    try {
      staged.removeIfUnused(name);
      return List.of();
    } catch (ColdMissException miss) {
      return miss.keys();
    } catch (SlotDroppedException _) {
      return List.of(); // the split deletes it
    } finally {
      txn.commit();
      txn.unlock();
    }
  }
}
