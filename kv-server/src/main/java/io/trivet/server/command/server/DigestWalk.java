package io.trivet.server.command.server;

import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A walk over all keys of all databases for their digest. It goes in batches, and a batch whose
/// keys have to be loaded from disk first is begun again when they are there, so the walk needs
/// never hold more than a batch in memory.
///
/// It is no picture of one moment: what changes meanwhile is seen or not. Outside of EXEC and
/// scripts it changes nothing itself: a key whose time has come is absent.
///
/// Threads: one, a worker's.
final class DigestWalk {
  private static final int BATCH = 1000;

  private final KeyDigest all = new KeyDigest();
  private final List<Bytes> batch = new ArrayList<>();
  private int database;
  private long cursor;
  private boolean isDatabaseBegun;
  private boolean isScanned;
  private boolean hasAdvanced;

  /// Goes on where it stopped; on return it is complete.
  ///
  /// @throws ColdMissException if keys must be loaded before it goes on
  String run(KeyspaceTxn txn) {
    int databases = txn.keyspace().databaseCount();
    while (database < databases) {
      if (batch.isEmpty() && !isScanned) {
        scan(txn);
      }
      if (!batch.isEmpty()) {
        add(txn);
      }
      if (isScanned) {
        nextDatabase();
      }
    }
    txn.nextReadBatch(0);
    txn.observeAll();
    return all.toString();
  }

  private void scan(KeyspaceTxn txn) {
    txn.nextReadBatch(database);
    cursor = txn.scan().scan(cursor, BATCH, (key, kind, expiresAtMs) -> batch.add(key));
    isScanned = cursor == 0;
  }

  private void add(KeyspaceTxn txn) {
    if (!isDatabaseBegun) {
      all.mix(database);
      isDatabaseBegun = true;
    }
    txn.nextReadBatch(database);
    lock(txn);
    try {
      txn.requireResident(batch);
      while (!batch.isEmpty()) {
        add(batch.getLast(), txn); // pages may be missed still
        batch.removeLast();
        hasAdvanced = true;
      }
    } catch (ColdMissException miss) {
      boolean isNextStep = hasAdvanced;
      hasAdvanced = false;
      throw isNextStep ? miss.ofNextStep() : miss;
    }
  }

  private void add(Bytes key, KeyspaceTxn txn) {
    if (txn.type(key) != null) {
      KeyDigest one = new KeyDigest();
      one.mix(key.array());
      one.mixValue(key, txn);
      all.add(one);
    }
  }

  private void lock(KeyspaceTxn txn) {
    if (txn.holdsAll()) {
      return;
    }
    int[] slots = new int[batch.size()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = txn.keyspace().slotOf(batch.get(i));
    }
    txn.lock(slots, slots.length);
  }

  private void nextDatabase() {
    database++;
    cursor = 0;
    isScanned = false;
    isDatabaseBegun = false;
  }
}
