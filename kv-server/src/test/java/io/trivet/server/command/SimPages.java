package io.trivet.server.command;

import io.trivet.storage.cold.BlockResidence;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/// The stored pages of collections whose entries stay in memory.
///
/// Threads: one at a time.
public final class SimPages {

  private final BlockResidence residence;

  /// Each version of a collection has a location of its own, so no transfer needs a copy.
  private final Map<RowLocation, Map<Bytes, byte[]>> rows = new WeakHashMap<>();

  private long reads;

  /// No rows yet.
  public SimPages(Keyspace keyspace) {
    residence = new Residence(keyspace).blocks();
  }

  /// Stores the changed pages of a key's collection, and evicts all that may go.
  public void evict(OwnedTxn txn, int database, Bytes key, long nowMs) {
    inspect(txn, database, key, nowMs, () -> evict(txn, key));
  }

  private void evict(OwnedTxn txn, Bytes key) {
    CollectionValue value = txn.collection(key);
    PagedForm form = value == null ? null : value.paged();
    if (form != null) {
      Map<Bytes, byte[]> stored = new HashMap<>(rows.getOrDefault(form.location(), Map.of()));
      form.location(new RowLocation(txn.space(), Slot.of(key.array()), key));
      rows.put(form.location(), stored);
      form.prepareRows(true, 0);
      value.takeChangedRows(Long.MAX_VALUE, (name, row) -> stored.put(Bytes.of(name), row));
      var _ = form.pages().evict(Integer.MAX_VALUE, 0);
    }
  }

  /// Reads all pages of a key's collection.
  void loadWhole(OwnedTxn txn, int database, Bytes key, long nowMs) {
    inspect(txn, database, key, nowMs, () -> ColdPages.requireWhole(txn, key));
  }

  private void inspect(OwnedTxn txn, int database, Bytes key, long nowMs, Runnable action) {
    while (true) {
      txn.begin(database, nowMs);
      txn.inspect();
      txn.lock(Slot.of(key.array()));
      List<ColdKey> missed;
      try {
        action.run();
        return;
      } catch (ColdMissException miss) {
        missed = miss.keys();
      } finally {
        txn.commit();
        txn.unlock();
      }
      missed.forEach(this::load);
    }
  }

  /// Reads the pages that a miss names.
  public void load(ColdKey key) {
    BlockResidence.Lacks all = residence.lacks(key);
    List<BlockResidence.Lack> lacks = all.blocks();
    reads += lacks.size();
    residence.install(
        key,
        all.location(),
        lacks,
        lacks.stream()
            .map(lack -> rows.get(all.location()).get(Bytes.of(lack.block().row())))
            .toList());
  }

  /// Pages read so far.
  public long reads() {
    return reads;
  }
}
