package io.trivet.storage.upkeep;

import io.trivet.storage.cold.CacheWalk;
import io.trivet.storage.cold.CacheWalk.Stored;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.keyspace.AccessHistory;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.upkeep.EvictionSource.Victim;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a cache's eviction policy to the keys that are only on disk (ADR 0079).
///
/// It walks those keys once. A key that fits into free memory is loaded and marked as unused, so
/// [Deletions] sees it like any other, and a miss in its slot no longer reads the disk. A key that
/// does not fit is beyond the limit. The walk waits at that key until the [EvictionAllowance]
/// permits its deletion, or until memory has room for it.
///
/// Threads: the housekeeping's.
final class ColdEviction {

  private static final Logger LOG = LoggerFactory.getLogger(ColdEviction.class);

  private static final int ROWS_AT_ONCE = 2_000;

  /// Writers may be waiting for the next eviction from memory.
  private static final long STEP_NS = 5 * Clock.NS_PER_MS;

  /// A loaded key ranks behind those used since; a minute is one step of the LFU counter's decay.
  private static final long UNUSED_MS = 60_000;

  /// A sixteenth of the limit is much for one key, and for the tombstones of deleted keys.
  private static final int MUCH_SHIFT = 4;

  private static final long LEAST_MUCH_BYTES = 64 << 10;

  /// After a pass, so many times its duration passes before the next.
  private static final int RESTS_A_PASS = 20;

  private static final long SHORTEST_REST_NS = 1_000 * Clock.NS_PER_MS;
  private static final long LONGEST_REST_NS = 300_000 * Clock.NS_PER_MS;
  private static final long CORRUPT_REST_NS = 30_000 * Clock.NS_PER_MS;

  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final CheckpointStore store;
  private final Evictor evictor;
  private final Deletions deletions;
  private final EvictionAllowance allowance;
  private final EvictionSource source;
  private final Clock clock;
  private @Nullable CacheWalk walk;
  private @Nullable Stored current;
  private boolean isActive;
  private boolean isBusy;
  private boolean hasWarned;
  private long usedAtMs;
  private long passNs;
  private long restUntilNs;

  /// Room that stays free because unloading made it: loading into it could repeat for ever.
  private long reservedBytes;

  ColdEviction(
      Keyspace keyspace,
      OwnedTxn txn,
      CheckpointStore store,
      Evictor evictor,
      Deletions deletions,
      Clock clock) {
    this.keyspace = keyspace;
    this.txn = txn;
    this.store = store;
    this.evictor = evictor;
    this.deletions = deletions;
    this.allowance = deletions.allowance();
    this.source = new EvictionSource(keyspace);
    this.clock = clock;
  }

  /// This node is not a cache's primary now; the next step starts over.
  void stop() {
    isActive = false;
    isBusy = false;
    walk = null;
    current = null;
    allowance.end();
  }

  /// Whether the last step left work that needs no waiting.
  boolean isBusy() {
    return isBusy;
  }

  /// Loads or deletes some keys, for a few milliseconds at most.
  ///
  /// @return true if another step at once would do more
  boolean step(RandomGenerator random, long nowMs) throws StoreException {
    long startNs = clock.monotonicNs();
    if (!isActive) {
      begin(nowMs, startNs);
    }
    isBusy = false;
    reserveRoom();
    EvictionPolicy policy = evictor.policy();
    if (source.coldKeys(policy) <= 0) {
      allowance.forgetShrinking();
      keyspace.accessClock().history(AccessHistory.NONE);
      walk = null;
      return false;
    }
    if (startNs - restUntilNs < 0) {
      return false;
    }
    try {
      isBusy = advance(walkFor(policy), random, nowMs, startNs);
      return isBusy;
    } catch (CorruptStoreException e) {
      LOG.warn("some keys on disk cannot be evicted and are skipped reason={}", e.getMessage());
      current = null;
      restUntilNs = startNs + CORRUPT_REST_NS;
      return false;
    }
  }

  private void begin(long nowMs, long nowNs) {
    isActive = true;
    hasWarned = false;
    AccessClock access = keyspace.accessClock();
    if (access.history().isStale(nowMs)) {
      access.history(AccessHistory.NONE);
    }
    usedAtMs = access.history().oldestUseMs(nowMs) - UNUSED_MS;
    restUntilNs = nowNs;
    reservedBytes = 0;
  }

  private void reserveRoom() {
    long freeBytes = Math.max(0, deletions.freeBytes());
    reservedBytes = deletions.hasUnloaded() ? freeBytes : Math.min(reservedBytes, freeBytes);
  }

  private CacheWalk walkFor(EvictionPolicy policy) {
    boolean onlyExpiring = !policy.mayDelete(false);
    CacheWalk pass = walk;
    if (pass == null || pass.isOnlyExpiring() != onlyExpiring) {
      pass = new CacheWalk(keyspace, store, onlyExpiring);
      walk = pass;
      current = null;
      passNs = 0;
    }
    return pass;
  }

  private boolean advance(CacheWalk pass, RandomGenerator random, long nowMs, long startNs)
      throws StoreException {
    Stored waiting = current;
    if (waiting != null && !pass.isCold(waiting)) {
      current = null;
    }
    for (int i = 0; i < ROWS_AT_ONCE && clock.monotonicNs() - startNs < STEP_NS; i++) {
      if (current == null && pass.isDone()) {
        rest(startNs);
        return false;
      }
      Stored key = current == null ? pass.next() : current;
      current = null;
      if (key != null && !handle(pass, key, random, nowMs)) {
        current = key;
        return false;
      }
    }
    passNs += clock.monotonicNs() - startNs;
    return true;
  }

  private void rest(long startNs) {
    long nowNs = clock.monotonicNs();
    long restNs = RESTS_A_PASS * (passNs + nowNs - startNs);
    restUntilNs = nowNs + Math.clamp(restNs, SHORTEST_REST_NS, LONGEST_REST_NS);
    walk = null;
  }

  /// Returns false if the key must wait for room or for more writes. It makes the key `current` if
  /// that is to be handled again at once.
  private boolean handle(CacheWalk pass, Stored key, RandomGenerator random, long nowMs)
      throws StoreException {
    long roomBytes = roomBytes(key);
    if (key.bytes() <= roomBytes) {
      if (!pass.loadWhole(key, usedAtMs, txn) && pass.isCold(key)) {
        current = key.withBytes(2 * roomBytes + 1);
      } else {
        deletions.loadedUnused(key.slot(), key.isCollection(), usedAtMs);
      }
      return true;
    }
    return evict(pass, key, random, nowMs);
  }

  private boolean evict(CacheWalk pass, Stored key, RandomGenerator random, long nowMs)
      throws StoreException {
    if (isMirrored(victim(key))) {
      return true;
    }
    if (!allowance.permitsShrinking(key.bytes())) {
      boolean isHuge = key.bytes() > muchBytes();
      warn(isHuge);
      return isHuge; // it must not hold up the others, and the next pass meets it again
    }
    if (!deletions.mayAddTombstone(muchBytes())) {
      return false;
    }
    Victim earlier = victimBefore(key, random, nowMs);
    if (earlier == null || isMirrored(earlier)) {
      pass.loadEntry(key, usedAtMs);
      shrink(victim(key), nowMs);
    } else if (allowance.permitsShrinking(earlier.bytes())) {
      shrink(earlier, nowMs);
      current = key;
    } else {
      return false;
    }
    return true;
  }

  /// Only a key's owner evicts it (M7).
  private boolean isMirrored(Victim victim) {
    return keyspace.guardOf(victim.database(), victim.key()) != null;
  }

  private long roomBytes(Stored key) {
    long roomBytes = deletions.freeBytes() - reservedBytes;
    return key.needsHeap()
        ? Math.min(roomBytes, evictor.collectionLimitBytes() - keyspace.heapBytes())
        : roomBytes;
  }

  private long muchBytes() {
    return Math.max(LEAST_MUCH_BYTES, evictor.limitBytes() >> MUCH_SHIFT);
  }

  /// A key in memory goes first, and leaves its room, if the policy prefers it: by its expiry, or
  /// by the access history of the previous run.
  private @Nullable Victim victimBefore(Stored key, RandomGenerator random, long nowMs) {
    EvictionPolicy policy = evictor.policy();
    if (policy == EvictionPolicy.VOLATILE_TTL) {
      return source.before(-key.expiresAtMs(), policy, evictor.samples(), random, nowMs);
    }
    AccessClock accessClock = keyspace.accessClock();
    int access =
        accessClock
            .history()
            .find(accessClock, key.space(), KeyHash.of(key.key().array(), keyspace.hashSeed()));
    return access == AccessHistory.UNKNOWN
        ? null
        : source.before(
            accessClock.evictionRank(access, nowMs), policy, evictor.samples(), random, nowMs);
  }

  private Victim victim(Stored key) {
    int database = keyspace.databaseOf(key.space());
    return new Victim(
        database, key.slot(), key.key(), key.version(), key.expiresAtMs(), key.bytes());
  }

  private void shrink(Victim victim, long nowMs) {
    if (victim.database() >= 0 && deletions.delete(victim, nowMs)) {
      allowance.shrank(victim.bytes());
    }
  }

  /// A full cache may have a few keys more than fit after a restart, which is not worth a warning.
  private void warn(boolean isHuge) {
    if (hasWarned) {
      return;
    }
    long coldKeys = source.coldKeys(evictor.policy());
    if (isHuge || coldKeys > source.keys() >> Evictor.SLACK_SHIFT) {
      hasWarned = true;
      LOG.warn(
          "the data set exceeds maxmemory, so keys that are only on disk will be evicted as new"
              + " data is written; set maxmemory-policy noeviction to keep them keys={}"
              + " maxmemory={}",
          coldKeys,
          evictor.limitBytes());
    }
  }
}
