package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.host.PartialDraftFixture;
import io.trivet.storage.member.Storage;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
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
        NodeSnapshots snapshots =
            new NodeSnapshots(storage, storage.log()::writtenSequence, clock, Thread::new)) {
      assertThat(storage.keyspace().size(0)).isOne();

      AtomicLong keys = new AtomicLong();
      snapshots
          .take(() -> true, snapshot -> keys.set(snapshot.keys()))
          .toCompletableFuture()
          .join();
      assertThat(keys).hasValue(3);
    }
  }
}
