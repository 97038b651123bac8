package io.trivet.server.command.generic;

import io.trivet.server.reply.ReplySize;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.HeldHeap;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Brings the keys that patterns of SORT lead to into memory, for one transaction.
///
/// Threads: the transaction's.
final class PatternKeys {
  private final KeyspaceTxn txn;
  private final List<SortPattern> patterns;
  private final List<Bytes> elements;

  /// Bounds the names of the keys that the transaction keeps, because it copies them off the heap.
  private final ReplySize names = new ReplySize();

  PatternKeys(KeyspaceTxn txn, List<SortPattern> patterns, List<Bytes> elements) {
    this.txn = txn;
    this.patterns = patterns.stream().filter(SortPattern::leadsToKeys).toList();
    this.elements = elements;
  }

  /// @throws ColdMissException with all cold keys of one pattern
  void requireResident() {
    patterns.forEach(this::requireResident);
  }

  private void requireResident(SortPattern pattern) {
    List<ColdKey> missing = new ArrayList<>();
    long keptKeys = 0;
    long nameBytes = 0;
    for (Bytes element : elements) {
      Bytes key = pattern.key(element);
      try {
        if (txn.readOnce(() -> txn.requireResident(key))) {
          continue;
        }
      } catch (ColdMissException miss) {
        missing.addAll(miss.keys());
      }
      names.add(key);
      keptKeys++;
      nameBytes += key.length();
    }
    if (!missing.isEmpty()) {
      throw areTooMany(keptKeys * patterns.size(), nameBytes * patterns.size())
          ? ColdMissException.tooMany(missing)
          : new ColdMissException(missing);
    }
  }

  /// Whether so many kept keys exceed `names`, or the memory of the transaction.
  private boolean areTooMany(long keys, long nameBytes) {
    Keyspace keyspace = txn.keyspace();
    long bytes = nameBytes + HeldHeap.ENTRY_BYTES * keys;
    return !ReplySize.fits(keys, nameBytes)
        || (bytes > keyspace.spareHeapBytes() && !keyspace.hasRoom(bytes, true));
  }
}
