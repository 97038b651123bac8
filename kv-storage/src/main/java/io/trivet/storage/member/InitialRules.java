package io.trivet.storage.member;

import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import java.io.IOException;
import java.util.stream.IntStream;

/// Gives an empty shard the placement rules of its cluster (ADR 0131).
public final class InitialRules {
  private InitialRules() {}

  /// Appends a SET_RULES frame, unless the data have rules, keys or transaction records. For a
  /// primary that has begun its epoch and does not serve yet.
  ///
  /// @return the frame's sequence; 0 if none was appended
  public static long append(Storage storage, PlacementRules rules, long nowMs) throws IOException {
    Keyspace keyspace = storage.keyspace();
    if (rules.equals(PlacementRules.NONE)
        || !keyspace.rules().equals(PlacementRules.NONE)
        || TransactionRecords.count(keyspace) > 0
        || IntStream.range(0, keyspace.databaseCount()).anyMatch(each -> keyspace.size(each) > 0)) {
      return 0;
    }
    long sequence;
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, nowMs);
      txn.lockAll();
      txn.databases().setRules(rules);
      sequence = txn.commit();
      txn.unlock();
    }
    storage.log().writeFirstFrames();
    storage.log().endBatch();
    return sequence;
  }
}
