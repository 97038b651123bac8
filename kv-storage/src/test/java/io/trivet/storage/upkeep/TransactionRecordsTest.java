package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Prepare and decision records last as keys do, but belong to no database (ADR 0093).
final class TransactionRecordsTest {
  private static final Bytes ONE = Bytes.utf8("one");
  private static final Bytes OTHER = Bytes.utf8("other");
  private static final Bytes RECORD = Bytes.utf8("record");

  @Test
  void comeBackFromCheckpointAndWal() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    change(node, records -> records.put(ONE, RECORD));
    node.checkpoint();
    change(node, records -> records.put(OTHER, RECORD));
    node.commit();
    try (SimCheckpoint next = node.restart(node.store.pending())) {
      assertThat(all(next)).isEqualTo(Map.of(ONE, RECORD, OTHER, RECORD));
      next.checkpoint();
      next.evictAll();
      change(next, records -> records.remove(ONE));
      assertThat(all(next)).isEqualTo(Map.of(OTHER, RECORD));
    }
  }

  @Test
  void outlastFlushesSwapsAndTheLossOfTheirSlot() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    change(node, records -> records.put(ONE, RECORD));
    node.checkpoint();
    rearrange(node, txn -> txn.databases().swap(0, 1));
    rearrange(node, txn -> txn.databases().flushAll());
    rearrange(
        node, txn -> txn.databases().keepSlots(new SlotSpan(0, TransactionRecords.SLOT), null));
    node.checkpoint();
    node.checkpoint();
    assertThat(all(node)).isEqualTo(Map.of(ONE, RECORD));
    try (SimCheckpoint next = node.restart(node.store.pending())) {
      assertThat(all(next)).isEqualTo(Map.of(ONE, RECORD));
    }
  }

  @Test
  void areHiddenFromClients() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      change(node, records -> records.put(ONE, RECORD));
      assertThat(node.get(TransactionRecords.keyOf(ONE).toString())).isNull();

      Keyspace keyspace = node.recovery.keyspace();
      node.txn().begin(0, node.clock.wallMs());
      KeyspaceScan scan = new KeyspaceScan(node.txn(), keyspace.coldKeys());
      assertThat(scan.size()).isZero();
      assertThat(scan.sizeInAllDatabases(TransactionRecords.SLOT)).isZero();
      assertThat(scan.randomKey()).isNull();
    }
  }

  @Test
  void cacheEvictionSparesThemInMemoryAndOnDisk() throws IOException {
    SimCache cache = new SimCache(EvictionPolicy.ALLKEYS_LRU, 0);
    change(cache.node, records -> records.put(ONE, RECORD));
    try (SimCache next = cache.restart(EvictionPolicy.ALLKEYS_LRU, 0)) {
      change(next.node, records -> records.put(OTHER, RECORD));
      next.node.set("key", "value");
      next.configure(EvictionPolicy.ALLKEYS_LRU, 1);
      next.idle();
      assertThat(next.evicted).containsExactly("key");
      next.configure(EvictionPolicy.ALLKEYS_LRU, 0);
      assertThat(all(next.node)).isEqualTo(Map.of(ONE, RECORD, OTHER, RECORD));
    }
  }

  private static void rearrange(SimCheckpoint node, Consumer<OwnedTxn> work) {
    OwnedTxn txn = node.txn();
    txn.begin(0, node.clock.wallMs());
    txn.lockAll();
    work.accept(txn);
    txn.commit();
    txn.unlock();
  }

  private static void change(SimCheckpoint node, Consumer<TransactionRecords> work)
      throws IOException {
    Bytes inSlot = TransactionRecords.keyOf(ONE);
    node.attempt(inSlot, inSlot, txn -> work.accept(new TransactionRecords(txn)), false);
  }

  private static Map<Bytes, Bytes> all(SimCheckpoint node) throws IOException {
    node.txn().begin(0, node.clock.wallMs());
    List<Bytes> ids = new TransactionRecords(node.txn()).ids();
    assertThat(TransactionRecords.count(node.recovery.keyspace())).isEqualTo(ids.size());
    Map<Bytes, Bytes> all = new HashMap<>();
    change(node, records -> ids.forEach(id -> all.put(id, records.get(id))));
    return all;
  }
}
