package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The snapshot behind SYNC shows no half of a transaction (T14).
@Timeout(60)
final class NodeSnapshotsTest {
  private static final List<Bytes> KEYS = List.of(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c"));
  private static final AttemptId ID = new AttemptId(0, 1, 1);

  private final SettableClock clock = new SettableClock();

  @Test
  void aSnapshotBetweenTwoBatchesHasTheWholeDraft(@TempDir Path folder) throws IOException {
    try (Storage storage = Storage.open(folder, SimStorage.SMALL_LOG, clock, new SplittableRandom(1), new StorageListener() {});
        NodeSnapshots snapshots = new NodeSnapshots(storage, storage.log()::writtenSequence, clock, Thread::new)) {
      storage.beginEpoch(1);
      storage.start(storage.log()::writtenSequence, () -> false, Thread::new);
      applyFirstBatch(storage);
      storage.log().flush();
      assertThat(storage.keyspace().size(0)).isOne();

      AtomicLong keys = new AtomicLong();
      snapshots.take(() -> true, snapshot -> keys.set(snapshot.keys())).toCompletableFuture().join();
      assertThat(keys).hasValue(KEYS.size());
    }
  }

  private void applyFirstBatch(Storage storage) {
    Claims all = Claims.ofShard(LockMode.EXCLUSIVE);
    Reservation holder = storage.keyspace().reservations().restore(all);
    Draft draft = new Draft(1 << 20);
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, clock.wallMs());
      draft.step(txn, holder, all, () -> {
            KEYS.forEach(key -> txn.putString(key, key));
            return true;
          });
      txn.commit();
      txn.unlock();

      DraftBatches batches = draft.batches(holder);
      txn.begin(0, clock.wallMs());
      batches.applyNext(txn, 0);
      new TransactionRecords(txn).put(RecordCodec.homeDraftKey(ID), RecordCodec.encode(new Prepare(ID, 0, List.of(), draft.encode())));
      TransactionRecords.ofProgress(txn).put(RecordCodec.key(ID), RecordCodec.encode(new Progress(ID, batches.nextPosition())));
      txn.commit();
      txn.unlock();
    } finally {
      draft.close();
    }
  }
}
