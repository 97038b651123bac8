package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.ValueType;
import org.junit.jupiter.api.Test;

class EntrySetTest {

  /// The objects are kept for later transactions, which may never need as many of them: what they
  /// held would stay on the heap after it was deleted, or has left memory.
  @Test
  void aTransactionThatHasEndedHoldsNoCollection() {
    Keyspace keyspace = new Keyspace(1, 1);
    long key = Native.allocate(Integer.BYTES);
    Native.putInt(key, 0);
    OwnedTxn txn = OwnedTxn.unlogged(keyspace);
    EntrySet entries = new EntrySet(new HeldPages(txn));
    SlotTable table = keyspace.table(0, keyspace.databases().space(0));
    Entry entry = entries.add(table, key, Integer.BYTES, 1);
    entry.value(ValueType.HASH);
    assertThat(entry.hasLoadedValue()).isTrue();

    entries.clear();

    assertThat(entry.hasLoadedValue()).isFalse();
    Native.free(key, Integer.BYTES);
    txn.close();
    keyspace.free();
  }
}
