package io.trivet.storage.snapshot;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Applies the drafts of committed transactions to a storage that serves nobody, as their writer
/// would have when it finished them.
///
/// Threads: one; every call blocks on the disk.
final class DraftApplier {
  private DraftApplier() {}

  /// Appends a frame for each draft that has effects.
  ///
  /// @param storage has begun an epoch
  /// @throws IOException also if a draft is unreadable
  static void apply(Storage storage, List<Bytes> drafts, long nowMs) throws IOException {
    Reservation all =
        Objects.requireNonNull(
            storage.keyspace().reservations().tryReserve(Claims.ofShard(LockMode.EXCLUSIVE)));
    try (OwnedTxn txn = storage.transaction()) {
      for (Bytes draft : drafts) {
        apply(storage, txn, all, Draft.decode(draft), nowMs);
        storage.log().flush();
      }
    } catch (CorruptEffectException e) {
      throw new IOException("a prepared transaction is unreadable: " + e.getMessage(), e);
    } finally {
      all.release();
    }
  }

  /// What was loaded stays in memory until the draft is applied, even if that exceeds the limit.
  private static void apply(Storage storage, OwnedTxn txn, Reservation all, Draft draft, long nowMs)
      throws IOException {
    Residence residence = new Residence(storage.keyspace());
    List<ColdKey> kept = new ArrayList<>();
    try {
      List<ColdKey> cold = tryApply(txn, all, draft, nowMs);
      while (!cold.isEmpty()) {
        cold.forEach(residence::keep);
        kept.addAll(cold);
        storage.coldReader().loadNow(cold);
        cold = tryApply(txn, all, draft, nowMs);
      }
    } finally {
      kept.forEach(residence::release);
    }
  }

  /// Returns what must be loaded first; nothing if the draft was applied.
  private static List<ColdKey> tryApply(OwnedTxn txn, Reservation all, Draft draft, long nowMs) {
    txn.begin(0, nowMs);
    try {
      draft.apply(txn, all);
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
