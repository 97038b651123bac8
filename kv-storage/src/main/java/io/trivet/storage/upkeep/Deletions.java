package io.trivet.storage.upkeep;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.upkeep.EvictionSource.Pool;
import io.trivet.storage.upkeep.EvictionSource.Victim;
import io.trivet.storage.upkeep.KeyDeleter.Deleted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
/// A key that is mirrored, or that the [EvictionAllowance] spares, moves to disk instead.
/// [ColdEviction] evicts the keys that are only there.
///
/// Threads: the housekeeping's.
public final class Deletions {

  private static final int KEYS_AT_ONCE = 1_000;

  /// If so many keys in a row cannot move to disk, a checkpoint must write them first.
  private static final int MOST_FAILED_UNLOADS = 64;

  /// A checkpoint visits all slots and syncs the disk, so fewer tombstones than a 32nd of the limit
  /// get one only at the start of a series of evictions, and [#CHECKPOINT_PAUSE_MS] after its end.
  /// In between the regular checkpoints free them.
  private static final int MANY_TOMBSTONES_SHIFT = 5;

  private static final long CHECKPOINT_PAUSE_MS = 1_000;

  /// Waits for memory end when reservations have kept all candidates for so long, because their
  /// holder may be waiting itself.
  private static final long MAX_RESERVED_MS = 5_000;

  private static final long NEVER = -1;

  /// The room where nothing limits memory; small enough to compute with.
  private static final long MOST_FREE_BYTES = Long.MAX_VALUE / 4;

  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final Partitions partitions;
  private final List<KeyDeleter> deleters;
  private final GroupLog log;
  private final Evictor evictor;
  private final LongSupplier redoSequence;
  private final EvictionSource source;
  private final Residence residence;
  private final UnusedKeys unusedKeys;
  private final UnusedKeys unusedCollections;
  private final Tombstones tombstones = new Tombstones();
  private final EvictionAllowance allowance = new EvictionAllowance();

  /// When a checkpoint was last requested, or a key evicted.
  private long activeMs;

  private long hurriedRedoSequence = NEVER;
  private long reservedSinceMs = NEVER;

  /// Whether this step has found no large collection to delete: other keys are deleted then.
  private boolean doCollectionsStay;

  private boolean hasUnloaded;

  /// What came of an attempt to evict one key.
  private enum Outcome {
    EVICTED,
    /// The key is reserved, or has changed since it was chosen.
    SKIPPED,
    /// The key must move to disk, and cannot yet.
    DELAYED,
    /// Memory is within its limits, the WAL has no room, or a long script holds all candidates.
    DONE,
    /// The policy allows no key to go.
    STUCK
  }

  /// On one thread.
  public Deletions(
      Keyspace keyspace, OwnedTxn txn, GroupLog log, Evictor evictor, LongSupplier redoSequence) {
    this(keyspace, UpkeepThreads.single(txn), log, evictor, redoSequence);
  }

  /// @param redoSequence up to where the last checkpoint covers the log
  public Deletions(
      Keyspace keyspace,
      UpkeepThreads threads,
      GroupLog log,
      Evictor evictor,
      LongSupplier redoSequence) {
    this.keyspace = keyspace;
    this.txn = threads.txn();
    this.partitions = threads.partitions();
    this.deleters =
        threads.txns().stream().map(each -> new KeyDeleter(each, log, evictor)).toList();
    this.log = log;
    this.evictor = evictor;
    this.redoSequence = redoSequence;
    this.source = new EvictionSource(keyspace);
    this.residence = new Residence(keyspace);
    this.unusedKeys = new UnusedKeys(keyspace, false);
    this.unusedCollections = new UnusedKeys(keyspace, true);
  }

  /// Deletes keys until memory is below the limit, about a thousand for each thread at most.
  ///
  /// @return true if another step at once would delete more
  boolean step(RandomGenerator random, long nowMs) {
    tombstones.settle(redoSequence.getAsLong(), log.appendedSequence());
    evictor.look(nowMs);
    if (source.coldKeys() > 0) {
      allowance.begin(log.appendedSequence(), evictor.maxBytes());
      evictor.forgetAbsent(random); // only a miss beside cold keys is remembered
    }
    allowance.update(log.appendedSequence(), evictor.maxBytes(), -freeBytes());
    long flushedBytes = flushedBytes();
    long evictedKeys = keyspace.evictedKeys();
    Outcome outcome = stuckIfLongReserved(evict(random, nowMs, flushedBytes), nowMs);
    boolean isFreeing =
        tombstones.bytes() + flushedBytes > 0 || (outcome == Outcome.STUCK && isFlushPending());
    if (outcome == Outcome.DELAYED) {
      evictor.checkpointSoon();
    } else if (isFreeing && evictor.isAbove()) {
      hurryCheckpoint(nowMs, flushedBytes > 0 || outcome == Outcome.STUCK);
    }
    if (keyspace.evictedKeys() != evictedKeys) {
      activeMs = nowMs;
    }
    boolean isHopeless =
        outcome == Outcome.STUCK
            && !isFreeing
            && log.bypassedBytes() == 0
            && evictor.policy().deletes();
    if (isHopeless) {
      long cooledKeys = keyspace.cooledKeys();
      evictor.makeRoomToRead(random, nowMs);
      hasUnloaded |= keyspace.cooledKeys() != cooledKeys;
    }
    if (isHopeless && reservedSinceMs != NEVER) {
      evictor.refuseWaitingWrites(); // later ones may find the keys released
    } else {
      evictor.settle(isHopeless, wait -> !wait.isRead());
    }
    return outcome == Outcome.EVICTED;
  }

  private Outcome stuckIfLongReserved(Outcome outcome, long nowMs) {
    if (outcome != Outcome.SKIPPED || keyspace.reservations().isEmpty()) {
      reservedSinceMs = NEVER;
      return outcome;
    }
    if (reservedSinceMs == NEVER || nowMs < reservedSinceMs) {
      reservedSinceMs = nowMs;
    }
    return nowMs - reservedSinceMs >= MAX_RESERVED_MS ? Outcome.STUCK : outcome;
  }

  /// The part of eviction that concerns the keys which are only in this store.
  ColdEviction ofColdKeys(CheckpointStore store, Clock clock) {
    return new ColdEviction(keyspace, txn, store, evictor, this, clock);
  }

  EvictionAllowance allowance() {
    return allowance;
  }

  /// A key was loaded for no client, and goes before those that were used after `usedAtMs`.
  void loadedUnused(int slot, boolean isCollection, long usedAtMs) {
    unusedKeys.add(slot, usedAtMs);
    if (isCollection) {
      unusedCollections.add(slot, usedAtMs);
    }
  }

  /// Whether the last step moved something to disk instead of deleting it.
  boolean hasUnloaded() {
    return hasUnloaded;
  }

  /// The room below the limit once tombstones are freed; negative above the limit.
  long freeBytes() {
    return tombstones.bytes() - Math.max(evictor.excessBytes(), -MOST_FREE_BYTES);
  }

  /// Whether the WAL has room for a deletion, and tombstones take less than `mostBytes`. If they
  /// take more, a checkpoint is requested.
  boolean mayAddTombstone(long mostBytes) {
    if (tombstones.bytes() >= mostBytes) {
      evictor.checkpointSoon();
      return false;
    }
    return log.hasRoom(KeyDeleter.FRAME_BYTES);
  }

  /// Deletes a key that is in memory, unless it or the policy has changed since the choice.
  boolean delete(Victim victim, long nowMs) {
    Deleted deleted = deleters.getFirst().delete(victim, nowMs);
    if (deleted != null) {
      count(deleted);
    }
    return deleted != null;
  }

  private void count(Deleted deleted) {
    allowance.ignoreFrame(deleted.frameBytes());
    if (!keyspace.isVolatile()) {
      tombstones.add(deleted.sequence(), deleted.victim().tombstoneBytes());
    }
  }

  private Outcome evict(RandomGenerator random, long nowMs, long flushedBytes) {
    doCollectionsStay = false;
    hasUnloaded = false;
    if (evictInParallel(random, nowMs, flushedBytes)) {
      return Outcome.EVICTED;
    }
    Pool pool = source.pool(random, nowMs);
    int delayed = 0;
    boolean hasEvicted = false;
    boolean hasDelayed = false;
    for (int i = 0; i < KEYS_AT_ONCE; i++) {
      Outcome outcome =
          log.hasRoom(KeyDeleter.FRAME_BYTES)
              ? evictOne(pool, random, nowMs, flushedBytes)
              : Outcome.DONE;
      delayed = outcome == Outcome.DELAYED ? delayed + 1 : 0;
      if (outcome == Outcome.DONE || outcome == Outcome.STUCK || delayed == MOST_FAILED_UNLOADS) {
        return outcome;
      }
      hasEvicted |= outcome == Outcome.EVICTED;
      hasDelayed |= outcome == Outcome.DELAYED;
    }
    return hasEvicted ? Outcome.EVICTED : hasDelayed ? Outcome.DELAYED : Outcome.SKIPPED;
  }

  /// Divides a large excess among the threads, if plain sampling is all that it needs.
  ///
  /// @return true if a thread has deleted as many keys as it may in a step
  private boolean evictInParallel(RandomGenerator random, long nowMs, long flushedBytes) {
    long bytes = allowance.permittedOf(-(freeBytes() + flushedBytes));
    List<EvictionShare> shares = EvictionShare.divide(bytes, partitions, random);
    boolean doUnusedGoFirst =
        evictor.policy() != EvictionPolicy.VOLATILE_TTL && !unusedKeys.isEmpty();
    if (shares.isEmpty() || doUnusedGoFirst || evictor.hasManyCollections()) {
      return false;
    }
    List<List<Deleted>> results = new ArrayList<>(Collections.nCopies(shares.size(), List.of()));
    partitions.run(i -> results.set(i, deleters.get(i).delete(shares.get(i), KEYS_AT_ONCE, nowMs)));
    for (List<Deleted> result : results) {
      for (Deleted deleted : result) {
        count(deleted);
        allowance.deletedFromMemory(deleted.victim());
      }
    }
    return results.stream().anyMatch(result -> result.size() == KEYS_AT_ONCE);
  }

  private Outcome evictOne(Pool pool, RandomGenerator random, long nowMs, long flushedBytes) {
    boolean isShort = freeBytes() + flushedBytes < 0;
    boolean hasManyCollections = evictor.hasManyCollections();
    if (!isShort && !(hasManyCollections && flushedBytes == 0)) {
      return Outcome.DONE;
    }
    if (hasManyCollections && !doCollectionsStay) {
      Outcome outcome = evictBest(pool, random, nowMs, true);
      if (outcome == Outcome.SKIPPED && isShort) {
        return evictBest(pool, random, nowMs, false);
      }
      if (outcome != Outcome.STUCK) {
        return outcome;
      }
      doCollectionsStay = true;
      evictor.collectionsStay(nowMs);
    }
    return isShort ? evictBest(pool, random, nowMs, false) : Outcome.STUCK;
  }

  private Outcome evictBest(
      Pool pool, RandomGenerator random, long nowMs, boolean onlyCollections) {
    Victim victim = choose(pool, random, nowMs, onlyCollections);
    if (victim == null) {
      return !onlyCollections && source.hasCandidates(evictor.policy())
          ? Outcome.DONE
          : Outcome.STUCK;
    }
    if (allowance.permits(victim) && keyspace.guardOf(victim.database(), victim.key()) == null) {
      if (!delete(victim, nowMs)) {
        return Outcome.SKIPPED;
      }
      allowance.deletedFromMemory(victim);
      return Outcome.EVICTED;
    }
    int samples = evictor.samples();
    long freed = residence.evictFromSlot(victim.slot(), random, nowMs, samples, onlyCollections);
    hasUnloaded |= freed > 0;
    return freed > 0 ? Outcome.EVICTED : Outcome.DELAYED;
  }

  private @Nullable Victim choose(
      Pool pool, RandomGenerator random, long nowMs, boolean onlyCollections) {
    EvictionPolicy policy = evictor.policy();
    UnusedKeys unused = onlyCollections ? unusedCollections : unusedKeys;
    Victim victim = policy == EvictionPolicy.VOLATILE_TTL ? null : unused.next(policy, nowMs);
    if (victim != null) {
      return victim;
    }
    return onlyCollections
        ? source.next(policy, evictor.samples(), random, nowMs, true)
        : pool.next(policy, evictor.samples());
  }

  private void hurryCheckpoint(long nowMs, boolean isUrgent) {
    long redo = redoSequence.getAsLong();
    boolean areMany = tombstones.bytes() >= evictor.limitBytes() >> MANY_TOMBSTONES_SHIFT;
    if (isUrgent
        || evictor.isAwaited()
        || (areMany && redo != hurriedRedoSequence)
        || Math.abs(nowMs - activeMs) >= CHECKPOINT_PAUSE_MS) {
      activeMs = nowMs;
      hurriedRedoSequence = redo;
      evictor.checkpointSoon();
    }
  }

  /// What a crash has left of a flushed database goes only with the checkpoint after the next
  /// write, so nobody may wait for it.
  private boolean isFlushPending() {
    return log.appendedSequence() > redoSequence.getAsLong() && keyspace.hasFlushedKeys();
  }

  private long flushedBytes() {
    return evictor.isAbove() && isFlushPending() ? source.flushedBytes() : 0;
  }
}
