package io.trivet.server.node;

import io.trivet.server.command.SimPages;
import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.execute.ColdLoader;
import io.trivet.storage.cold.ColdEntry;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Keys on disk, and a reader of them that the test can hold, fill up, and damage.
///
/// Threads: the test's, and the worker's that loads.
public final class FakeColdStore implements ColdLoadQueue.Reader, ColdKeys {
  private record Place(int space, Bytes key) {}

  private record Table(int space, int slot) {}

  private record Load(List<ColdKey> keys, long maxBytes, ColdLoader.Completion completion) {}

  private final Residence residence;
  private final SimPages pages;
  private final Map<Place, Bytes> strings = new HashMap<>();
  private final Map<Table, List<Bytes>> tables = new HashMap<>();
  private final Set<Bytes> damaged = new HashSet<>();
  private final Queue<Load> held = new ArrayDeque<>();
  private final AtomicInteger loads = new AtomicInteger();
  private final AtomicInteger heldLoads = new AtomicInteger();
  private boolean isHeld;
  private Runnable onLoad = () -> {};
  private Runnable afterLoad = () -> {};

  FakeColdStore(Keyspace keyspace) {
    residence = new Residence(keyspace);
    pages = new SimPages(keyspace);
    keyspace.coldKeys(this);
  }

  /// Puts a string on disk, in a database that has never been flushed. Its slot leaves memory.
  public void put(int database, String key, String value) {
    Bytes name = Bytes.utf8(key);
    strings.put(new Place(database, name), Bytes.utf8(value));
    Table table = new Table(database, Slot.of(name.array()));
    List<Bytes> keys = tables.computeIfAbsent(table, _ -> new ArrayList<>());
    keys.add(name);
    residence.discardTable(table.space, table.slot, new StoredKeys(keys.size(), 0));
  }

  /// The pages on disk.
  public SimPages pages() {
    return pages;
  }

  /// Does something while keys are loaded.
  public void whileLoading(Runnable action) {
    onLoad = action;
  }

  /// Does something between a load and the command that waits for it.
  public void afterLoading(Runnable action) {
    afterLoad = action;
  }

  /// Lets everything leave memory that may.
  public void evictAll() {
    SplittableRandom random = new SplittableRandom(1);
    while (residence.evictSome(random, 0) > 0) {}
  }

  /// Lets a key leave memory, whoever waits for it.
  public void forget(String key) {
    residence.discard(0, Slot.of(Bytes.utf8(key).array()), Bytes.utf8(key));
  }

  /// Makes a key unreadable.
  public void damage(String key) {
    damaged.add(Bytes.utf8(key));
  }

  /// Lets one load wait from now on, and takes no second one.
  public synchronized void hold() {
    isHeld = true;
  }

  /// Whether somebody waits for a load that is held.
  public synchronized boolean isAwaited() {
    return !held.isEmpty();
  }

  /// Ends the loads that wait, and holds none from now on.
  public void release() {
    Load next;
    synchronized (this) {
      isHeld = false;
      next = held.poll();
    }
    if (next != null) {
      finish(next);
    }
  }

  /// Loads begun so far.
  public int loads() {
    return loads.get();
  }

  /// Those of them that lasting transactions have made themselves.
  public int heldLoads() {
    return heldLoads.get();
  }

  @Override
  public boolean load(List<ColdKey> keys, long maxBytes, ColdLoader.Completion completion) {
    Load load = new Load(keys, maxBytes, completion);
    synchronized (this) {
      if (isHeld) {
        return held.isEmpty() && held.add(load);
      }
    }
    finish(load);
    return true;
  }

  @Override
  public boolean loadHeld(ColdKey key) {
    heldLoads.incrementAndGet();
    finish(
        new Load(
            List.of(key),
            Long.MAX_VALUE,
            failure -> {
              if (failure != null) {
                throw new UncheckedIOException(failure);
              }
            }));
    return true;
  }

  @Override
  public void visit(int space, int slot, long fromOrder, long toOrder, Visitor visitor) {
    List<Bytes> keys = new ArrayList<>(tables.getOrDefault(new Table(space, slot), List.of()));
    keys.sort(Comparator.comparingLong(residence::order));
    for (Bytes key : keys) {
      long order = residence.order(key);
      if (order >= fromOrder
          && (order >= toOrder
              || !visitor.key(order, key, RecordKind.STRING_RAW, KeyspaceTxn.NEVER))) {
        return;
      }
    }
  }

  private void finish(Load load) {
    loads.incrementAndGet();
    onLoad.run();
    long bytes = 0;
    long largestBytes = 0;
    for (ColdKey key : load.keys) {
      if (bytes - largestBytes > load.maxBytes) {
        afterLoad.run();
        load.completion.done(new IOException(MemoryFullException.overLimit(bytes)));
        return;
      }
      if (damaged.contains(key.key())) {
        load.completion.done(new IOException("/data/000012.sst is damaged"));
        return;
      }
      if (!key.blocks().isEmpty()) {
        pages.load(key);
        continue;
      }
      Bytes value = strings.get(new Place(key.space(), key.key()));
      residence.install(
          key, value == null ? null : new ColdEntry(0, RecordKind.STRING_RAW, 0, value, null), 0);
      int valueBytes = value == null ? 0 : value.length();
      bytes += valueBytes;
      largestBytes = Math.max(largestBytes, valueBytes);
    }
    afterLoad.run();
    load.completion.done(null);
  }
}
