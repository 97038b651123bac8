package io.trivet.server.failover;

import io.trivet.raft.SlotRange;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.view.LeasedReads;
import io.trivet.storage.cold.HotKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A standby's read lease, and the checks of each read under it (I39, ADR 0183).
///
/// Threads: any.
final class StandbyLease implements LeasedReads {
  /// The lease slows writes a little, so it is renewed only for this long after a read.
  private static final long WANTED_NS = TimeUnit.MINUTES.toNanos(5);

  private final Keyspace keyspace;
  private final CommitWatermark watermark;
  private final LongSupplier clockNs;
  private final LongAdder requested = new LongAdder();
  private final LongAdder permitted = new LongAdder();
  private final Set<HotKeys.Name> used = ConcurrentHashMap.newKeySet();
  private volatile long requestedAtLastLook;
  private volatile long wantedUntilNs;
  private volatile @Nullable Held held;

  /// @param slots of the shard in the lease's epoch
  private record Held(long untilNs, SlotRange slots, PreparedKeys prepared) {}

  StandbyLease(Keyspace keyspace, CommitWatermark watermark, LongSupplier clockNs) {
    this.keyspace = keyspace;
    this.watermark = watermark;
    this.clockNs = clockNs;
    this.wantedUntilNs = clockNs.getAsLong();
  }

  @Override
  public boolean request() {
    requested.increment();
    return valid() != null;
  }

  @Override
  public boolean permits(List<Bytes> keys, long observedSequence) {
    Held lease = valid();
    if (lease == null || observedSequence > watermark.committedSequence()) {
      return false;
    }
    for (Bytes key : keys) {
      if (!lease.slots().contains(keyspace.slotOf(key)) || lease.prepared().mayInclude(key)) {
        return false;
      }
    }
    Held now = held;
    if (now == null || !now.prepared().equals(lease.prepared())) {
      return false; // that index was no longer updated
    }
    permitted.increment();
    return true;
  }

  /// Beyond one page per renewal, the primary gets a sample.
  @Override
  public void used(int database, List<Bytes> keys) {
    for (int i = 0; i < keys.size() && used.size() < HotKeys.MAX_NAMES; i++) {
      if (keys.get(i).length() <= HotKeys.MAX_KEY_BYTES) {
        used.add(new HotKeys.Name(database, keys.get(i)));
      }
    }
  }

  /// The keys that were used since the last call.
  HotKeys takeUsed() {
    List<HotKeys.Name> names = used.stream().limit(HotKeys.MAX_NAMES).toList();
    names.forEach(used::remove);
    return new HotKeys(HotKeys.END, names);
  }

  @Override
  public long requested() {
    return requested.sum();
  }

  @Override
  public long permitted() {
    return permitted.sum();
  }

  private @Nullable Held valid() {
    Held lease = held;
    return lease != null && clockNs.getAsLong() - lease.untilNs() < 0 ? lease : null;
  }

  /// Whether to renew the lease. On the link's loop, like the next two.
  boolean isWanted() {
    long nowNs = clockNs.getAsLong();
    if (requested() != requestedAtLastLook) {
      requestedAtLastLook = requested();
      wantedUntilNs = nowNs + WANTED_NS;
    }
    boolean isWanted = nowNs - wantedUntilNs < 0;
    if (!isWanted && held != null) {
      drop();
    }
    return isWanted;
  }

  /// Begins or extends the lease.
  void renew(long untilNs, SlotRange slots) {
    Held lease = held;
    PreparedKeys prepared = lease == null ? new PreparedKeys() : lease.prepared();
    keyspace.recordListener(prepared);
    if (!prepared.isComplete() && TransactionRecords.count(keyspace) == 0) {
      prepared.compareWith(0);
    }
    held = new Held(untilNs, slots, prepared);
  }

  /// Ends the lease. The index ends with it, because a rollback may follow.
  void drop() {
    held = null;
    keyspace.recordListener(null);
  }

  /// On the applier's thread, between frames.
  void applied() {
    Held lease = held;
    if (lease != null && !lease.prepared().isComplete()) {
      lease.prepared().compareWith(TransactionRecords.count(keyspace));
    }
  }
}
