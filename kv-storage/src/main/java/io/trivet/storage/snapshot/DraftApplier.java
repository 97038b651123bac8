package io.trivet.storage.snapshot;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Applies the drafts of committed transactions to a storage that serves nobody, as their writer
/// would have when it finished them.
///
/// Threads: one; every call blocks on the disk.
final class DraftApplier {
  private DraftApplier() {}

  /// Appends the frames of each draft.
  ///
  /// @param storage has begun an epoch
  /// @throws IOException also if a draft is unreadable
  static void apply(Storage storage, List<CommittedDraft> drafts, long nowMs) throws IOException {
    Reservation all =
        Objects.requireNonNull(
            storage.keyspace().reservations().tryReserve(Claims.ofShard(LockMode.EXCLUSIVE)));
    try (OwnedTxn txn = storage.transaction()) {
      for (CommittedDraft draft : drafts) {
        DraftBatches batches = Draft.decode(draft.encoded()).batches(all);
        batches.resumeAt(draft.position());
        do {
          applyBatch(storage, txn, batches, nowMs);
          storage.log().flush();
          awaitRoom(storage);
        } while (batches.isPartlyApplied());
      }
    } catch (CorruptEffectException e) {
      throw new IOException("a prepared transaction is unreadable: " + e.getMessage(), e);
    } finally {
      all.release();
    }
  }

  /// Waits until eviction has made room or has given up.
  private static void awaitRoom(Storage storage) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    storage.awaitMemory(0, true, _ -> ended.complete(true));
    var _ = ended.join();
  }

  /// What was loaded stays in memory until the batch is applied, even if that exceeds the limit.
  private static void applyBatch(Storage storage, OwnedTxn txn, DraftBatches batches, long nowMs)
      throws IOException {
    long maxBytes = DraftBatches.limitFor(storage.evictor().limitBytes());
    Residence residence = new Residence(storage.keyspace());
    List<ColdKey> kept = new ArrayList<>();
    try {
      List<ColdKey> cold = tryApply(txn, batches, maxBytes, nowMs);
      while (!cold.isEmpty()) {
        cold.forEach(residence::keep);
        kept.addAll(cold);
        storage.coldReader().loadNow(cold);
        cold = tryApply(txn, batches, maxBytes, nowMs);
      }
      batches.advance();
    } finally {
      kept.forEach(residence::release);
    }
  }

  /// Returns what must be loaded first; nothing if the batch was applied.
  private static List<ColdKey> tryApply(
      OwnedTxn txn, DraftBatches batches, long maxBytes, long nowMs) {
    txn.begin(0, nowMs);
    try {
      var _ = batches.applyNext(txn, maxBytes);
      return List.of();
    } catch (ColdMissException e) {
      txn.breakOff(e);
      return e.keys();
    } finally {
      txn.commit();
      txn.unlock();
    }
  }
}
