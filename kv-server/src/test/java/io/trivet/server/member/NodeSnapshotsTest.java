package io.trivet.server.member;

import io.trivet.server.crossshard.host.PartialDraftFixture;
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
  private final SettableClock clock = new SettableClock();

  @Test
  void aSnapshotBetweenTwoBatchesHasTheWholeDraft(@TempDir Path folder) throws IOException {
    try (Storage storage = PartialDraftFixture.open(folder, true);
        NodeSnapshots snapshots = new NodeSnapshots(storage, storage.log()::writtenSequence, clock, Thread::new)) {
      assertThat(storage.keyspace().size(0)).isOne();

      AtomicLong keys = new AtomicLong();
      snapshots.take(() -> true, snapshot -> keys.set(snapshot.keys())).toCompletableFuture().join();
      assertThat(keys).hasValue(3);
    }
  }

}
