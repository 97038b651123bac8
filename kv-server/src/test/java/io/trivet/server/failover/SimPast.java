package io.trivet.server.failover;

import io.trivet.server.history.ListAccess;
import io.trivet.storage.key.Slot;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Random;

/// What a machine did before it was of a group: it served lists as a single node.
final class SimPast {
  private static final int ELEMENTS = 20;

  private SimPast() {}

  /// Leaves a machine with data whose appends were acknowledged.
  static void live(SimulatedGroup group, SimCopy copy) throws IOException {
    Storage storage =
        SimStorage.recover(
            copy.log,
            copy.store,
            group.storageOptions(),
            copy.machine,
            new Random(group.world.random.nextLong()),
            new StorageListener() {});
    storage.beginEpoch(storage.nextEpoch());
    try (OwnedTxn txn = storage.transaction()) {
      for (int i = 0; i < ELEMENTS; i++) {
        append(
            txn,
            copy.machine,
            group.key(i % SimulatedGroup.KEYS),
            group,
            1 + i / SimulatedGroup.KEYS);
      }
    }
    storage.close();
  }

  private static void append(
      OwnedTxn txn, SimMachine machine, Bytes key, SimulatedGroup group, int length) {
    ListAccess.Append append = group.machines.history.newAppend(key);
    txn.begin(0, machine.wallMs());
    txn.lock(Slot.of(key.array()));
    txn.edit(CollectionType.LIST, key).pushLast(Bytes.utf8(append.element()));
    txn.commit();
    txn.unlock();
    group.machines.history.add(append, length);
  }
}
