package io.trivet.storage.replay;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectSequence;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.DeferredKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.log.PrunedException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.TierException;
import io.trivet.storage.table.Space;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Applies the frames that [DeferredKeys] lack, from the WAL, on a primary or a standby.
///
/// Threads: one.
public final class DeferredReplay {
  private static final int BATCH_BYTES = 256 << 10;

  /// The standby's applier waits for no longer, apart from one load.
  private static final long LOCK_NS = 5 * Clock.NS_PER_MS;

  private static final int MAX_ROOM_WAITS = 100;

  /// Each decodes the frame again.
  private static final int MAX_ATTEMPTS = 64;

  private final Keyspace keyspace;
  private final DeferredKeys deferred;
  private final GroupLog log;
  private final BulkLoad loads;
  private final Clock clock;

  /// The keys whose values were unreadable in this pass.
  private final Set<Name> blocked = ConcurrentHashMap.newKeySet();

  /// Those of them with a missing or corrupt pack.
  private final Set<Name> lost = ConcurrentHashMap.newKeySet();

  /// The keys that were found flushed or dropped, with the end of the WAL at that time.
  private final Map<Name, Long> goneAt = new HashMap<>();

  private int rollbacks;

  public DeferredReplay(
      Keyspace keyspace, CheckpointStore store, GroupLog log, Executor loaders, Clock clock) {
    this.keyspace = keyspace;
    this.deferred = keyspace.deferred();
    this.log = log;
    this.loads = new BulkLoad(keyspace, store, loaders, clock).withoutDeferral(blocked, lost);
    this.clock = clock;
  }

  /// Makes one pass over the WAL.
  ///
  /// @param stableSequence up to which no frame can be lost or rolled back
  public void run(LongSupplier redoSequence, long stableSequence, BooleanSupplier continues)
      throws IOException {
    loads.prefetch(
        deferred.names().stream()
            .map(name -> new ColdKey(name.space(), name.slot(), name.key(), 0, true))
            .toList());
    deferred.lock().lock();
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      forgetGone(stableSequence);
      if (!deferred.isEmpty()) {
        replay(new EffectApplier(txn), redoSequence.getAsLong(), continues);
      }
    } catch (PrunedException _) {
      // A checkpoint that began before the first deferral has ended. The next pass starts after it.
    } finally {
      deferred.retainLost(lost);
      lost.clear();
      blocked.clear();
      deferred.lock().unlock();
    }
  }

  private void forgetGone(long stableSequence) {
    goneAt
        .keySet()
        .retainAll(rollbacks == deferred.rollbacks() ? deferred.names() : Set.<Name>of());
    rollbacks = deferred.rollbacks();
    boolean areAllGone = deferred.names().stream().allMatch(this::isGone);
    for (Name name : deferred.names()) {
      if (isGone(name)
          && (areAllGone || !deferred.hasTransfer(name))
          && goneAt.computeIfAbsent(name, _ -> log.appendedSequence()) <= stableSequence) {
        deferred.remove(name);
      } else {
        deferred.applied(name, 0);
      }
    }
  }

  private boolean isGone(Name name) {
    return keyspace.droppedSlots().has(name.space(), name.slot())
        || (name.space() != Space.STAGING_ID && keyspace.databaseOf(name.space()) < 0);
  }

  private void replay(EffectApplier applier, long from, BooleanSupplier continues)
      throws IOException {
    long lockedNs = clock.monotonicNs();
    try (LogReader reader = log.reader(from, BATCH_BYTES)) {
      for (int bytes;
          reader.position() < deferred.lastSequence()
              && (bytes = reader.read(deferred.lastSequence())) > 0; ) {
        for (int at = 0; at < bytes; at += FrameDescriptor.length(reader.address() + at)) {
          apply(applier, reader.address() + at);
          if (clock.monotonicNs() - lockedNs > LOCK_NS) {
            letOthersWork();
            if (blocked.containsAll(deferred.names())) {
              return;
            }
            lockedNs = clock.monotonicNs();
          }
          if (rollbacks != deferred.rollbacks()
              || deferred.isEmpty()
              || !continues.getAsBoolean()) {
            return;
          }
        }
      }
    }
  }

  /// Lets the applier, eviction and checkpoints catch up, but not for ever. The lock is fair, so
  /// without a pause the applier would get a single frame.
  private void letOthersWork() {
    boolean isWanted = deferred.lock().hasQueuedThreads();
    deferred.lock().unlock();
    if (isWanted) {
      LockSupport.parkNanos(LOCK_NS);
    }
    for (int left = MAX_ROOM_WAITS; left > 0 && !keyspace.hasRoom(0, true); left--) {
      LockSupport.parkNanos(LOCK_NS);
    }
    deferred.lock().lock();
  }

  private void apply(EffectApplier applier, long frame) throws IOException {
    long sequence = FrameDescriptor.start(frame) + FrameDescriptor.length(frame);
    EffectSequence effects =
        new EffectSequence(
            frame + FrameDescriptor.HEADER_BYTES,
            FrameDescriptor.length(frame) - FrameDescriptor.HEADER_BYTES);
    Set<Name> names = new HashSet<>();
    for (EffectRecord effect : effects) {
      deferred.namesOf(effect).stream()
          .filter(name -> deferred.lacks(name, sequence))
          .forEach(names::add);
    }
    names.stream()
        .filter(name -> keyspace.droppedSlots().has(name.space(), name.slot()))
        .forEach(blocked::add);
    List<Name> coupled = names.stream().filter(deferred::hasTransfer).toList();
    for (int attempt = 0;
        attempt < MAX_ATTEMPTS;
        attempt++) { // one unreadable value must not hold up the others
      if (coupled.stream().anyMatch(blocked::contains)) {
        blocked.addAll(coupled);
      }
      names.removeIf(blocked::contains);
      if (names.isEmpty() || tryApply(applier, sequence, effects, names)) {
        return;
      }
      if (Collections.disjoint(blocked, names) && !blocked.addAll(coupled)) {
        break;
      }
    }
    blocked.addAll(names);
  }

  private boolean tryApply(
      EffectApplier applier, long sequence, EffectSequence effects, Set<Name> names)
      throws IOException {
    Iterable<EffectRecord> lacking = lacking(effects, names);
    try {
      loads.whileCold(() -> applier.applyAll(sequence, 0, lacking), () -> {});
      names.forEach(name -> deferred.applied(name, sequence));
      return true;
    } catch (TierException | SlotDroppedException _) {
      names.stream().filter(lost::contains).forEach(deferred::markLost);
      return false;
    }
  }

  /// The effects on some keys, without those before the frame replaces a key's value: they would
  /// need the old one.
  private Iterable<EffectRecord> lacking(EffectSequence effects, Set<Name> names) {
    Map<Name, Integer> firstNeeded = new HashMap<>();
    int count = 0;
    for (EffectRecord effect : effects) {
      int first = effect instanceof EffectRecord.Transfer ? 0 : count;
      if (effect instanceof EffectRecord.Transfer || EffectApplier.replacesValue(effect)) {
        deferred.namesOf(effect).stream()
            .filter(names::contains)
            .forEach(name -> firstNeeded.putIfAbsent(name, first));
      }
      count++;
    }
    return () -> {
      int[] next = {0};
      return EffectApplier.only(
              effects,
              effect -> {
                int index = next[0]++;
                return deferred.namesOf(effect).stream()
                    .anyMatch(
                        name -> names.contains(name) && index >= firstNeeded.getOrDefault(name, 0));
              })
          .iterator();
    };
  }
}
