package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/// A shard's data between two batches: a draft creates the keys a, b and c, and only a exists yet.
public final class PartialDraftFixture {
  private static final List<Bytes> KEYS =
      List.of(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c"));
  private static final AttemptId ID = new AttemptId(2, 1, 1);

  private PartialDraftFixture() {}

  /// Creates it in an empty directory, and returns the running storage.
  public static Storage open(Path directory, boolean isHome) throws IOException {
    Storage storage =
        Storage.open(
            directory,
            SimStorage.SMALL_LOG,
            new SettableClock(),
            new SplittableRandom(1),
            new StorageListener() {});
    storage.beginEpoch(1);
    storage.start(storage.log()::writtenSequence, () -> false, Thread::new);
    applyFirstBatch(storage, isHome);
    storage.log().flush();
    return storage;
  }

  private static void applyFirstBatch(Storage storage, boolean isHome) {
    Claims all = Claims.ofShard(LockMode.EXCLUSIVE);
    Reservation holder = storage.keyspace().reservations().restore(all);
    Draft draft = new Draft(1 << 20);
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 0);
      draft.step(
          txn,
          holder,
          all,
          () -> {
            KEYS.forEach(key -> txn.putString(key, key));
            return true;
          });
      txn.commit();
      txn.unlock();

      DraftBatches batches = draft.batches(holder);
      txn.begin(0, 0);
      batches.applyNext(txn, 0);
      new TransactionRecords(txn)
          .put(
              isHome ? RecordCodec.homeDraftKey(ID) : RecordCodec.key(ID),
              RecordCodec.encode(new Prepare(ID, 0, List.of(), draft.encode())));
      TransactionRecords.ofProgress(txn)
          .put(RecordCodec.key(ID), RecordCodec.encode(new Progress(ID, batches.nextPosition())));
      txn.commit();
      txn.unlock();
    } finally {
      draft.close();
    }
  }
}
