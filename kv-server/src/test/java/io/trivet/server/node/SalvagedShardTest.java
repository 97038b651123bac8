package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.host.PartialDraftFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A single node starts on the data of a cluster's shard.
@Timeout(60)
@Tag("servers")
final class SalvagedShardTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishesAPartlyAppliedDraftAndDeletesItsRecords(boolean wasHome) throws IOException {
    Path data = folder.resolve("data");
    PartialDraftFixture.open(data, wasHome).close();
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("EXISTS", "a", "b", "c")).isEqualTo("3");
    }
    SnapshotSettings settings = new SnapshotSettings(1 << 20, new SettableClock(), Thread::new);
    try (Snapshot stopped = SnapshotMaker.ofStopped(data, folder.resolve("copy"), settings)) {
      assertThat(stopped.transactionRecords()).isEmpty();
    }
  }
}
