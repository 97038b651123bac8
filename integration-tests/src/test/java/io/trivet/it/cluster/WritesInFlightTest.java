package io.trivet.it.cluster;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Busy clients of a surviving node see no error when a primary dies or hangs, and each of their
/// writes is applied once (ADR 0101).
///
/// Node 1 has no primary at first, so every request is forwarded, also those across shards. With
/// one event loop, no frame can leave between a write and its receipt.
@Tag("servers")
final class WritesInFlightTest {
  @TempDir Path folder;

  @Test
  void everyWriteGetsItsOwnReply() throws IOException {
    try (ProcessCluster nodes = new ProcessCluster(folder).options("--io-threads=1");
        BusyClients clients = new BusyClients(nodes)) {
      nodes.create();
      nodes.failOver(1);
      clients.startWriters();
      clients.startMixedPipelines();
      clients.awaitProgress();
      nodes.kill(2);
      clients.awaitProgress();
      nodes.start(2);
      nodes.awaitWhole();
      nodes.pause(3);
      clients.awaitProgress();
      nodes.resume(3);
      nodes.awaitWhole();
      clients.awaitProgress();
    }
  }
}
