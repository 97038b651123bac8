package io.trivet.storage.member;

import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFullException;
import java.io.IOException;
import java.util.function.LongSupplier;

/// The checkpoint of a clean stop. It only shortens the next start, so it is skipped if it would
/// have to wait for a commit or for disk space.
///
/// Threads: the one that closes the storage.
final class FinalCheckpoint {
  private FinalCheckpoint() {}

  /// @throws IOException if it fails for another reason, or takes longer than `timeoutMs`
  static void write(Storage storage, LongSupplier committedSequence, long timeoutMs)
      throws IOException {
    if (storage.log().failure() != null || !commitsAll(storage.log(), committedSequence)) {
      return;
    }
    try {
      storage.checkpointNow(timeoutMs);
    } catch (StoreException e) {
      // The listener has been told of a full store, and the log is synced.
      if (!(e.getCause() instanceof StoreFullException)) {
        throw e;
      }
    }
  }

  /// Syncs the log, which commits all on a single node. A member that has left its group hears of
  /// no further commit, and a checkpoint would wait for it in vain (I9).
  private static boolean commitsAll(GroupLog log, LongSupplier committedSequence)
      throws IOException {
    try {
      long end = log.flush();
      return committedSequence.getAsLong() >= end;
    } catch (DiskFullException e) {
      return false;
    }
  }
}
