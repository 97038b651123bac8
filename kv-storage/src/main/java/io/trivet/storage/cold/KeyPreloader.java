package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.Clock;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads another copy's [HotKeys] into spare memory. Of a large value it loads only the entry. With
/// tiering it also keeps their values on the disk, for a failover while the store is down.
///
/// Threads: any. It reads on the cold readers, in short turns, so that clients' reads pass it.
public final class KeyPreloader {
  private static final Logger LOG = LoggerFactory.getLogger(KeyPreloader.class);

  /// Of a larger value the primary may use only a small part.
  private static final long MAX_KEPT_BYTES = 1 << 20;

  private final Keyspace keyspace;
  private final Residence residence;
  private final StoredEntries entries;
  private final ReadPool pool;
  private final Clock clock;
  private final LongAdder loadedKeys;
  private final BooleanSupplier hasSpareMemory;

  KeyPreloader(
      Keyspace keyspace,
      StoredEntries entries,
      ReadPool pool,
      Clock clock,
      LongAdder loadedKeys,
      BooleanSupplier hasSpareMemory) {
    this.keyspace = keyspace;
    this.residence = new Residence(keyspace);
    this.entries = entries;
    this.pool = pool;
    this.clock = clock;
    this.loadedKeys = loadedKeys;
    this.hasSpareMemory = hasSpareMemory;
  }

  /// Whether it keeps values out of the object store, which lasts only for `tier-idle-ms`.
  public boolean keepsValuesLocal() {
    return entries.hasPacks();
  }

  /// The first cursor from `from` on whose page is worth asking for, or [HotKeys#END].
  public long nextCursor(long from) {
    if (keepsValuesLocal()) {
      return from;
    }
    return hasSpareMemory.getAsBoolean() ? HotKeys.skipResident(keyspace, from) : HotKeys.END;
  }

  /// Loads keys in the background.
  ///
  /// @param done told once, unless the storage closes first; must not block
  public void load(List<HotKeys.Name> names, Runnable done) {
    queue(names.iterator(), done);
  }

  private void queue(Iterator<HotKeys.Name> names, Runnable done) {
    var _ = pool.submit(() -> turn(names, done), 1);
  }

  private void turn(Iterator<HotKeys.Name> names, Runnable done) {
    long beganNs = clock.monotonicNs();
    while (!pool.isClosed() && clock.monotonicNs() - beganNs < ColdLoad.TURN_NS) {
      if (!names.hasNext() || !(keepsValuesLocal() || hasSpareMemory.getAsBoolean())) {
        done.run();
        return;
      }
      read(names.next());
    }
    queue(names, done);
  }

  /// The store reports corruption itself, and a client that needs the key reads it again.
  private void read(HotKeys.Name name) {
    if (name.database() >= keyspace.databaseCount()) {
      return;
    }
    int space = keyspace.databases().space(name.database()).id();
    ColdKey key = residence.coldKey(space, keyspace.slotOf(name.key()), name.key(), false);
    try {
      if (keepsValuesLocal()) {
        entries.keepLocal(key, MAX_KEPT_BYTES);
      }
      if (hasSpareMemory.getAsBoolean() && entries.loadEntry(key, clock.wallMs()) > 0) {
        loadedKeys.increment();
      }
    } catch (StoreException e) {
      LOG.debug("a hot key was not preloaded", e);
    }
  }
}
