package io.trivet.storage.keyspace;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.PendingTransfers.Name;
import io.trivet.storage.store.TierException;
import io.trivet.storage.value.Bytes;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// The keys whose logged changes this copy could not apply, because their values are in an object
/// store that did not answer (ADR 0188).
///
/// No command sees such a key. The changes stay in the WAL, because no checkpoint advances the redo
/// sequence or calls the key's slot complete.
///
/// Threads: queries and [#add] by any. All else needs the [#lock], which comes before slot locks.
public final class DeferredKeys {
  private static final long MAX_BYTES = 16 << 20;
  private static final int BYTES_PER_KEY = 160;

  private final Keyspace keyspace;
  private final Map<Name, Backlog> keys = new ConcurrentHashMap<>();
  private final Map<Integer, Integer> keysPerSlot = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile boolean isEnabled;
  private final AtomicLong progress = new AtomicLong();
  private long lastSequence;
  private int rollbacks;

  /// The frames that one key lacks.
  private static final class Backlog {
    long first = Long.MAX_VALUE;
    long last;

    /// Whether another key depends on one of its states.
    boolean hasTransfer;

    /// Whether the last replay found a pack of the key missing or corrupt.
    volatile boolean isLost;
  }

  DeferredKeys(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  public void enable(boolean mayDefer) {
    isEnabled = mayDefer;
  }

  public boolean isEnabled() {
    return isEnabled;
  }

  public ReentrantLock lock() {
    return lock;
  }

  public boolean isEmpty() {
    return bytes.get() == 0;
  }

  /// A live view.
  public Set<Name> names() {
    return Collections.unmodifiableSet(keys.keySet());
  }

  public boolean contains(ColdKey key) {
    return !isEmpty() && keys.containsKey(new Name(key.space(), key.slot(), key.key()));
  }

  /// Whether the key waits for a value that the store no longer has.
  public boolean isLost(Name name) {
    Backlog backlog = keys.get(name);
    return backlog != null && backlog.isLost;
  }

  /// The key's next frame needs a missing or corrupt pack.
  public void markLost(Name name) {
    Objects.requireNonNull(keys.get(name)).isLost = true;
  }

  /// The other keys are no longer known to be [lost][#isLost].
  public void retainLost(Set<Name> lost) {
    keys.forEach((name, backlog) -> backlog.isLost = backlog.isLost && lost.contains(name));
  }

  public boolean hasSlot(int slot) {
    return !isEmpty() && keysPerSlot.containsKey(slot);
  }

  /// Defers a key from the frame that is being applied on; returns false if it may not.
  public boolean add(ColdKey key) {
    if (!isEnabled || bytes.get() >= MAX_BYTES) {
      return false;
    }
    add(new Name(key.space(), key.slot(), key.key()));
    return true;
  }

  private synchronized void add(Name name) {
    if (keys.putIfAbsent(name, new Backlog()) == null) {
      keysPerSlot.merge(name.slot(), 1, Integer::sum);
      bytes.addAndGet(BYTES_PER_KEY + name.key().length());
    }
  }

  /// Ends the deferral of a key.
  public synchronized void remove(Name name) {
    if (keys.remove(name) != null) {
      keysPerSlot.computeIfPresent(name.slot(), (_, count) -> count == 1 ? null : count - 1);
      bytes.addAndGet(-BYTES_PER_KEY - name.key().length());
    }
  }

  /// The keys that an effect reads or changes.
  public List<Name> namesOf(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          List.of();
      case EffectRecord.Transfer transfer ->
          List.of(
              name(transfer.space(), transfer.key()),
              name(transfer.sourceSpace(), transfer.source()));
      default -> List.of(name(effect.space(), effect.key()));
    };
  }

  private Name name(int space, Bytes key) {
    return new Name(space, keyspace.slotOf(key), key);
  }

  /// Whether an effect has to wait.
  public boolean covers(EffectRecord effect) {
    return namesOf(effect).stream().anyMatch(keys::containsKey);
  }

  /// Also defers the keys that exchange a collection with a deferred one in a frame.
  ///
  /// @throws ColdMissException if the frame moves a deferred key to another slot or shard, and so
  ///   cannot pass it
  public void prepare(Iterable<EffectRecord> frame) {
    for (int before = -1; before != keys.size(); ) {
      before = keys.size();
      for (EffectRecord effect : frame) {
        if (effect instanceof EffectRecord.Transfer && covers(effect)) {
          namesOf(effect).forEach(this::add);
        } else if (effect instanceof EffectRecord.SetRules set) {
          PlacementRules rules = PlacementRules.parse(set.text().toString());
          refuseIfAny(name -> rules.slotOf(name.key()) != name.slot());
        } else if (effect instanceof EffectRecord.KeepSlots) {
          refuseIfAny(this::hasTransfer);
        }
      }
    }
  }

  private void refuseIfAny(Predicate<Name> isAffected) {
    for (Name name : keys.keySet()) {
      if (isAffected.test(name)) {
        throw new ColdMissException(new ColdKey(name.space(), name.slot(), name.key(), 0, true));
      }
    }
  }

  /// Notes an effect that was left out.
  ///
  /// @param replacesValue whether it makes the key's earlier effects unnecessary
  public void skipped(long sequence, EffectRecord effect, boolean replacesValue) {
    lastSequence = sequence;
    for (Name name : namesOf(effect)) {
      Backlog backlog = Objects.requireNonNull(keys.get(name));
      backlog.hasTransfer |= effect instanceof EffectRecord.Transfer;
      boolean startsOver = replacesValue && !backlog.hasTransfer;
      backlog.first = startsOver ? sequence : Math.min(backlog.first, sequence);
      backlog.last = sequence;
      backlog.isLost = backlog.isLost && !startsOver;
    }
  }

  /// Whether another key may depend on this one.
  public boolean hasTransfer(Name name) {
    return Objects.requireNonNull(keys.get(name)).hasTransfer;
  }

  /// The last frame that any key lacks.
  public long lastSequence() {
    return lastSequence;
  }

  /// Whether a key lacks its effects in a frame.
  public boolean lacks(Name name, long sequence) {
    Backlog backlog = keys.get(name);
    return backlog != null && backlog.first <= sequence && sequence <= backlog.last;
  }

  /// A key has all frames up to this one now.
  public void applied(Name name, long sequence) {
    Backlog backlog = Objects.requireNonNull(keys.get(name));
    if (sequence >= backlog.first) {
      backlog.first = sequence + 1;
      progress.incrementAndGet();
    }
    if (backlog.first > backlog.last) {
      remove(name);
    }
  }

  /// Grows whenever a key catches up with a frame. Needs no lock.
  public long progress() {
    return progress.get();
  }

  /// Refuses a walk over the keys of numbered databases, which could miss one.
  public void requireNone() {
    if (!isEmpty()) {
      throw new UncheckedIOException(
          TierException.unavailable("some keys have changes that wait for their remote values"));
    }
  }

  /// Forgets all keys and returns them, for a rollback that rebuilds them.
  public List<Name> rollBack() {
    List<Name> all = List.copyOf(keys.keySet());
    all.forEach(this::remove);
    lastSequence = 0;
    rollbacks++;
    return all;
  }

  public int rollbacks() {
    return rollbacks;
  }
}
