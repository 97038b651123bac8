package io.trivet.storage.upkeep;

import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Regular work on the keyspace that no client waits for: eviction, expiry, defragmentation, and
/// digests that were asked for, in bounded turns.
///
/// A node that may not write lets clean entries go, whatever the policy: the primary's deletions
/// reach it through the log.
///
/// Threads: one makes the turns.
public final class Housekeeping {

  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  private static final int MANY = 1000;

  /// A sweep that expires so many keys is repeated in every turn.
  private static final int WORTH_A_SWEEP = 100;

  /// What the defragmenter gets of a turn at least, while the process nearly fills the machine.
  private static final long TIGHT_NS = 10 * Clock.NS_PER_MS;

  /// After a look in vain, into the store or for what can leave memory, so many times as long
  /// passes before the next.
  private static final int RESTS_A_LOOK = 20;

  private static final long LONGEST_REST_NS = 30_000 * Clock.NS_PER_MS;

  private final Evictor evictor;
  private final Deletions deletions;
  private final ColdEviction coldEviction;
  private final ExpiryCycle expiry;
  private final StagingSweep staging;
  private final VerificationStep verification;
  private final Defragmenter defragmenter;
  private final DiskReserve reserve;
  private final LongConsumer spareDisk;
  private final GroupLog log;
  private final Clock clock;
  private final RandomGenerator random;
  private final BooleanSupplier mayWrite;
  private long nextLookNs;
  private long nextEvictionNs;
  private long restNs;
  private int sweptKeys;

  /// @param spareDisk hears how many bytes are free beyond the reserve
  /// @param mayWrite whether keys may be expired here and now: the node is primary
  public Housekeeping(
      Evictor evictor,
      Deletions deletions,
      CheckpointStore store,
      ExpiryCycle expiry,
      StagingSweep staging,
      VerificationStep verification,
      Defragmenter defragmenter,
      DiskReserve reserve,
      LongConsumer spareDisk,
      GroupLog log,
      Clock clock,
      RandomGenerator random,
      BooleanSupplier mayWrite) {
    this.evictor = evictor;
    this.deletions = deletions;
    this.coldEviction = deletions.ofColdKeys(store, clock);
    this.expiry = expiry;
    this.staging = staging;
    this.verification = verification;
    this.defragmenter = defragmenter;
    this.reserve = reserve;
    this.spareDisk = spareDisk;
    this.log = log;
    this.clock = clock;
    this.random = random;
    this.mayWrite = mayWrite;
    this.nextLookNs = clock.monotonicNs();
    this.nextEvictionNs = nextLookNs;
  }

  /// Does some of what is to do.
  ///
  /// @return true if there is certainly more
  /// @throws StoreException if the store cannot be read
  /// @throws LogFailedException if the log has failed
  public boolean turn() throws StoreException, LogFailedException {
    return turn(true);
  }

  /// @param isRegular false for a turn between two ticks, as a full cache makes a hundred in a
  ///   second. It searches memory for expired keys only if the last search found many.
  boolean turn(boolean isRegular) throws StoreException, LogFailedException {
    long nowMs = clock.wallMs();
    reserve.look();
    log.pins().spareBytes(reserve.spareBytes());
    spareDisk.accept(reserve.spareBytes());
    boolean isPrimary = mayWrite.getAsBoolean();
    long startNs = clock.monotonicNs();
    boolean deletes = isPrimary && evictor.policy().deletes();
    boolean hasMore = evict(deletes, nowMs);
    defragment(clock.monotonicNs() - startNs);
    if (deletes) {
      hasMore |= coldEviction.step(random, nowMs);
    } else {
      coldEviction.stop();
    }
    if (!isPrimary) {
      verification.discardCancelled();
      return hasMore;
    }
    sweptKeys = isRegular || sweptKeys >= WORTH_A_SWEEP ? expiry.stepInMemory(nowMs) : 0;
    int expired = sweptKeys + expireInStore(nowMs);
    staging.step();
    verification.step(nowMs, this::evictDuringDigest);
    log.endBatch();
    return hasMore || expired >= MANY;
  }

  /// The digest of one collection can take minutes, for which writes would wait for memory. Returns
  /// whether it may go on.
  private boolean evictDuringDigest() {
    if (!mayWrite.getAsBoolean()) {
      return false;
    }
    if ((evictor.isAwaited() || evictor.isAbove()) && clock.monotonicNs() - nextEvictionNs >= 0) {
      var _ = evict(evictor.policy().deletes(), clock.wallMs());
      nextEvictionNs = clock.monotonicNs() + restNs;
    }
    return true;
  }

  /// Keys that leave memory give the machine nothing back until their slabs are empty. So when it
  /// is nearly full, that gets as much time as eviction has had, and no rest.
  private void defragment(long evictionNs) {
    long startNs = clock.monotonicNs();
    defragmenter.step(startNs);
    while (defragmenter.isActive() && evictor.isTight()) {
      restNs = 0;
      if (clock.monotonicNs() - startNs >= Math.max(TIGHT_NS, evictionNs)) {
        return;
      }
      defragmenter.step(startNs);
    }
  }

  /// To find that nothing can go takes a walk over all slots.
  private boolean evict(boolean deletes, long nowMs) {
    long startNs = clock.monotonicNs();
    long goneKeys = evictor.goneKeys();
    boolean hasMore = deletes ? deletions.step(random, nowMs) : evictor.step(random, nowMs);
    boolean isInVain = evictor.isAbove() && evictor.goneKeys() == goneKeys;
    restNs = isInVain ? RESTS_A_LOOK * (clock.monotonicNs() - startNs) : 0;
    return hasMore;
  }

  /// Until the store compacts them away, a look passes over the deleted rows of all keys that have
  /// expired. That can take a second, in which nothing is evicted.
  private int expireInStore(long nowMs) throws StoreException {
    long startNs = clock.monotonicNs();
    if (startNs - nextLookNs < 0) {
      return 0;
    }
    int expired;
    try {
      expired = expiry.stepInStore(nowMs);
    } catch (CorruptStoreException e) {
      LOG.warn("keys on disk are not expired until they are read reason={}", e.getMessage());
      nextLookNs = startNs + LONGEST_REST_NS; // eviction and the rest must go on
      return 0;
    }
    if (expired == 0) {
      long endNs = clock.monotonicNs();
      nextLookNs = endNs + Math.min(RESTS_A_LOOK * (endNs - startNs), LONGEST_REST_NS);
    }
    return expired;
  }

  /// The node follows from now on, so its log may be truncated.
  void demoted() {
    verification.discardRange();
  }

  long nowNs() {
    return clock.monotonicNs();
  }

  /// Changes how much a turn searches for expired keys.
  public void expiryEffort(int times) {
    expiry.effort(times);
  }

  /// Whether no key in memory can expire here, so that turns may be rare.
  boolean isAtRest() {
    return !mayWrite.getAsBoolean() || !expiry.hasExpiringKeys();
  }

  /// How long to wait after the last turn, if that found nothing to evict; else 0.
  long restMs() {
    return restNs / Clock.NS_PER_MS;
  }

  /// Whether clients wait for the next turn.
  boolean isAwaited() {
    return evictor.isAwaited();
  }

  /// Whether memory is so full, or so much to do, that turns must follow each other quickly.
  boolean isHurried() {
    return evictor.isNear()
        || coldEviction.isBusy()
        || verification.isActive()
        || defragmenter.isActive();
  }
}
