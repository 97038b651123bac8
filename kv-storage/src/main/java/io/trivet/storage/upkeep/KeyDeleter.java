package io.trivet.storage.upkeep;

import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.upkeep.EvictionSource.Victim;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes keys for [Deletions] through one transaction, and leaves the accounting to it.
///
/// Threads: one at a time.
final class KeyDeleter {

  /// The room in the WAL that is asked for before each deletion.
  static final int FRAME_BYTES = 64 << 10;

  private final OwnedTxn txn;
  private final GroupLog log;
  private final Evictor evictor;
  private final EvictionSource source;

  /// A key that is gone, and the frame that says so.
  record Deleted(Victim victim, long sequence, int frameBytes) {}

  KeyDeleter(OwnedTxn txn, GroupLog log, Evictor evictor) {
    this.txn = txn;
    this.log = log;
    this.evictor = evictor;
    this.source = new EvictionSource(txn.keyspace());
  }

  /// Deletes sampled keys of no more bytes than the share. It stops at the first that is too large:
  /// otherwise each thread would delete a large key where one is enough.
  List<Deleted> delete(EvictionShare share, int mostKeys, long nowMs) {
    List<Deleted> all = new ArrayList<>();
    EvictionSource.Pool pool = source.pool(share.random(), nowMs);
    long rest = share.bytes();
    for (int i = 0; i < 2 * mostKeys && all.size() < mostKeys && log.hasRoom(FRAME_BYTES); i++) {
      Victim victim = pool.next(evictor.policy(), evictor.samples());
      if (victim == null || victim.bytes() > rest) {
        break;
      }
      Deleted deleted = delete(victim, nowMs);
      if (deleted != null) {
        all.add(deleted);
        rest -= victim.bytes();
      }
    }
    return all;
  }

  /// Deletes a key that is in memory; returns null if it or the policy has changed since the
  /// choice.
  @Nullable Deleted delete(Victim victim, long nowMs) {
    txn.begin(victim.database(), nowMs);
    txn.keepAccessClock();
    txn.lock(victim.slot());
    int frameBytes = 0;
    long sequence;
    try {
      if (remove(victim)) {
        frameBytes = FrameDescriptor.HEADER_BYTES + txn.changedBytes();
      }
    } finally {
      sequence = txn.commit();
      txn.unlock();
    }
    return frameBytes == 0 ? null : new Deleted(victim, sequence, frameBytes);
  }

  private boolean remove(Victim victim) {
    Bytes key = victim.key();
    try {
      boolean isRemoved =
          txn.version(key) == victim.version()
              && evictor.policy().mayDelete(txn.expiresAtMs(key) != KeyspaceTxn.NEVER)
              && txn.remove(key);
      if (isRemoved) {
        txn.keyspace().countEvicted(1);
        txn.raise(KeyEvent.EVICTED, key);
      }
      return isRemoved;
    } catch (ColdMissException | SlotDroppedException _) {
      return false; // it is gone by other means
    } catch (ReservedException | LinkConflictException _) {
      return false; // another key goes in its place
    }
  }
}
