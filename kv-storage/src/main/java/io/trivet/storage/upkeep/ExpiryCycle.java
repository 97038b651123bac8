package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ExpiryWalk;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.TierException;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.txn.OwnedTxn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Expires keys and fields that nobody asks for, in memory and in the store, in bounded steps.
///
/// A key is expired by meeting it in a transaction: that logs its deletion. So this is for the node
/// that may write, the primary (I30). The slots of a long script or walk are left for a later
/// round.
///
/// Threads: the housekeeping's.
public final class ExpiryCycle {

  private static final int CELLS_A_STEP = 20_000;
  private static final int COLD_KEYS_AT_ONCE = 256;

  /// A sweep that expires so many keys in a step has a backlog.
  private static final int MANY_KEYS = 1_000;

  /// Between two looks into a store where nothing is due.
  private static final long STORE_REST_MS = 1_000;

  /// A step in the store goes on while it finds keys, until they are so many that the housekeeping
  /// takes its next turn at once.
  private static final int COLD_KEYS_A_STEP = 1_000;

  private final Keyspace keyspace;
  private final Partitions partitions;
  private final List<ExpirySweep> sweeps = new ArrayList<>();
  private final GroupLog log;
  private final ExpirySource source;
  private final Residence residence;
  private final ExpiryWalk coldWalk;
  private final ColdReader reader;
  private final ColdFieldExpiry coldFields;
  private volatile int effort = 1;
  private long restSinceMs;
  private boolean hasBacklog;

  /// On one thread.
  public ExpiryCycle(
      Keyspace keyspace, OwnedTxn txn, GroupLog log, CheckpointStore store, ColdReader reader) {
    this(keyspace, UpkeepThreads.single(txn), log, store, reader);
  }

  /// @param reader that never waits for memory: nobody else makes room
  public ExpiryCycle(
      Keyspace keyspace,
      UpkeepThreads threads,
      GroupLog log,
      CheckpointStore store,
      ColdReader reader) {
    this.keyspace = keyspace;
    this.partitions = threads.partitions();
    for (OwnedTxn txn : threads.txns()) {
      sweeps.add(new ExpirySweep(keyspace, txn, log, sweeps.size(), partitions.count()));
    }
    this.log = log;
    this.source = new ExpirySource(keyspace);
    this.residence = new Residence(keyspace);
    this.coldWalk = new ExpiryWalk(store, residence::order);
    this.reader = reader;
    this.coldFields = new ColdFieldExpiry(threads.txn(), log, reader);
  }

  /// Changes how much a step searches: so many times the least.
  void effort(int times) {
    effort = times;
  }

  /// Whether a key in memory can expire.
  boolean hasExpiringKeys() {
    return source.hasExpiringKeys();
  }

  /// Looks at some keys in memory and expires those whose time has passed; returns how many. The
  /// sweeps share the budget of a step, unless they have a backlog: then each has a thread and the
  /// whole budget.
  public int stepInMemory(long nowMs) {
    if (!hasExpiringKeys()) {
      hasBacklog = false;
      return 0;
    }
    int cells = CELLS_A_STEP * effort;
    int[] counts = new int[sweeps.size()];
    if (hasBacklog) {
      partitions.run(i -> counts[i] = sweeps.get(i).step(cells, nowMs));
    } else {
      Arrays.setAll(counts, i -> sweeps.get(i).step(cells / counts.length, nowMs));
    }
    int expired = Arrays.stream(counts).sum();
    hasBacklog = expired >= MANY_KEYS * (hasBacklog ? counts.length : 1);
    return expired;
  }

  /// Loads some keys from the store whose time has passed, and expires them; returns how many.
  public int stepInStore(long nowMs) throws StoreException {
    long restMs = nowMs - restSinceMs;
    if (0 <= restMs && restMs < STORE_REST_MS) {
      return 0;
    }
    int expired = 0;
    int more;
    do {
      more = expireStored(nowMs);
      expired += more;
    } while (more >= COLD_KEYS_AT_ONCE / 4 && expired < COLD_KEYS_A_STEP && !coldWalk.isAtStart());
    return expired;
  }

  private int expireStored(long nowMs) throws StoreException {
    List<ColdKey> due = new ArrayList<>();
    for (ExpiryWalk.Due each : coldWalk.step(nowMs, COLD_KEYS_AT_ONCE * effort)) {
      int space = each.expiry().space();
      if (!each.isStale()
          && keyspace.databaseOf(space) >= 0
          && keyspace.guardOf(keyspace.databaseOf(space), each.expiry().key()) == null
          && keyspace.slotOf(each.expiry().key()) == each.expiry().slot()
          && !keyspace.droppedSlots().has(space, each.expiry().slot())) {
        due.add(
            residence.coldKey(space, each.expiry().slot(), each.expiry().key(), each.isOfField()));
      }
    }
    if (due.isEmpty()) {
      restSinceMs = coldWalk.isAtStart() ? nowMs : 0;
      return 0;
    }
    int expired = 0;
    coldFields.beginStep(effort);
    for (ColdKey key : due) { // one by one: large strings must not all be in memory
      if (!log.hasRoom(ExpirySweep.FRAME_BYTES)) {
        return expired;
      }
      expired += load(key) ? sweeps.getFirst().expire(List.of(key), nowMs) : 0;
      expired += key.withValue() ? coldFields.expire(key, nowMs) : 0;
    }
    return expired;
  }

  /// A hash may be larger than the heap. One that has no room now is met again in the next round.
  private boolean load(ColdKey key) throws StoreException {
    if (key.withValue()) {
      return reader.loadIfRoom(key);
    }
    try {
      reader.loadNow(List.of(key));
    } catch (TierException _) {
      return false; // it is deferred
    }
    return true;
  }
}
