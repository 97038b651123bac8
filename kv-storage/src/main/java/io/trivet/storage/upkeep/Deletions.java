package io.trivet.storage.upkeep;

import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.EvictionSource;
import io.trivet.storage.keyspace.KeyEvent;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.KeyspaceTxn;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Keeps memory below its limit as a cache does: deletes keys. A deletion is logged like one that a
/// client asks for, so this is for the node that may write.
///
/// A deleted key leaves a tombstone until a checkpoint covers it. What tombstones take counts as
/// free already: else three keys would be deleted where one is enough, and a checkpoint is asked
/// for instead. So does what flushed databases take.
///
/// Threads: the housekeeping's.
public final class Deletions {

  private static final int KEYS_AT_ONCE = 1_000;
  private static final int FRAME_BYTES = 64 << 10;

  private final Keyspace keyspace;
  private final KeyspaceTxn txn;
  private final GroupLog log;
  private final Evictor evictor;
  private final LongSupplier redoSequence;
  private final EvictionSource source;

  /// Tombstones of deletions up to the mark, and of those behind it.
  private long awaitedBytes;

  private long laterBytes;
  private long markSequence;

  /// Whether this step has found no large collection to delete: other keys are deleted then.
  private boolean doCollectionsStay;

  /// @param redoSequence up to where the last checkpoint covers the log
  public Deletions(
      Keyspace keyspace,
      KeyspaceTxn txn,
      GroupLog log,
      Evictor evictor,
      LongSupplier redoSequence) {
    this.keyspace = keyspace;
    this.txn = txn;
    this.log = log;
    this.evictor = evictor;
    this.redoSequence = redoSequence;
    this.source = new EvictionSource(keyspace);
  }

  /// Deletes keys until memory is below the limit, a thousand at most.
  ///
  /// @return true if another step at once would delete more
  boolean step(RandomGenerator random, long nowMs) {
    settle();
    evictor.look(nowMs);
    evictor.forgetAbsent(random);
    long flushedBytes = flushedBytes();
    boolean isStuck = false;
    int deleted = 0;
    doCollectionsStay = false;
    while (deleted < KEYS_AT_ONCE && isShort(flushedBytes) && !isStuck) {
      EvictionSource.Victim victim = next(random, nowMs, flushedBytes);
      isStuck = victim == null;
      if (victim != null) {
        delete(victim, nowMs);
        deleted++;
      }
    }
    boolean isFreeing = tombstoneBytes() + flushedBytes > 0;
    if (evictor.isAbove() && isFreeing) {
      evictor.checkpointSoon();
    }
    boolean isHopeless = isStuck && !isFreeing && evictor.policy().deletes();
    if (isHopeless) {
      evictor.makeRoomToRead(random, nowMs);
    }
    evictor.settle(isHopeless, wait -> !wait.isRead());
    return deleted == KEYS_AT_ONCE;
  }

  private boolean isShort(long flushedBytes) {
    return log.hasRoom(FRAME_BYTES)
        && (evictor.excessBytes() > tombstoneBytes() + flushedBytes
            || (flushedBytes == 0 && evictor.hasManyCollections()));
  }

  private EvictionSource.@Nullable Victim next(
      RandomGenerator random, long nowMs, long flushedBytes) {
    if (!doCollectionsStay && evictor.hasManyCollections()) {
      EvictionSource.Victim victim =
          source.next(evictor.policy(), evictor.samples(), random, nowMs, true);
      if (victim != null) {
        return victim;
      }
      doCollectionsStay = true;
      evictor.collectionsStay(nowMs);
    }
    return evictor.excessBytes() > tombstoneBytes() + flushedBytes
        ? source.next(evictor.policy(), evictor.samples(), random, nowMs, false)
        : null;
  }

  /// What a crash has left of a flushed database goes only with the checkpoint after the next
  /// write, so nobody may wait for it.
  private long flushedBytes() {
    boolean isUnsaved = log.appendedSequence() > redoSequence.getAsLong();
    return isUnsaved && evictor.isAbove() ? source.flushedBytes() : 0;
  }

  private long tombstoneBytes() {
    return awaitedBytes + laterBytes;
  }

  /// Forgets tombstones that a checkpoint has covered, or that were taken back with the log: they
  /// are gone.
  private void settle() {
    if (redoSequence.getAsLong() >= markSequence || log.appendedSequence() < markSequence) {
      awaitedBytes = laterBytes;
      laterBytes = 0;
      markSequence = log.appendedSequence();
    }
  }

  /// Asks the policy again under the lock: it and the key may have changed since the choice.
  private void delete(EvictionSource.Victim victim, long nowMs) {
    txn.begin(victim.database(), nowMs);
    txn.keepAccessClock();
    txn.lock(victim.slot());
    try {
      boolean expires = txn.expiresAtMs(victim.key()) != KeyspaceTxn.NEVER;
      if (evictor.policy().mayDelete(expires) && txn.remove(victim.key())) {
        keyspace.countEvicted(1);
        txn.raise(KeyEvent.EVICTED, victim.key());
        laterBytes += victim.remainingBytes();
      }
    } catch (ColdMissException | SlotDroppedException e) {
      return; // it is gone by other means
    } finally {
      txn.commit();
      txn.unlock();
    }
  }
}
