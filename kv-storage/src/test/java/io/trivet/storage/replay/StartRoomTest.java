package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ReadRoom;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Memory while a start reads what one frame needs.
final class StartRoomTest {
  private static final int STREAMS = 60;
  private static final int BLOCK_BYTES = 70_000;

  @Test
  void theBlocksThatComeWithManyStreamsGoWhileTheOthersAreRead() throws IOException {
    SimCheckpoint node = new SimCheckpoint(new CheckpointOptions(40, 1 << 20, 1 << 20, 1 << 20));
    try {
      List<Bytes> keys = new ArrayList<>();
      for (int i = 0; i < STREAMS; i++) {
        keys.add(Bytes.utf8("{s}" + i));
        append(node, keys.getLast(), 1, BLOCK_BYTES);
        append(node, keys.getLast(), 2, 1);
      }
      node.checkpoint();
      node.evictAll();
      Keyspace keyspace = node.recovery.keyspace();
      ReadRoom room = StartRooms.none().forReads(keyspace, node.clock);
      new BulkLoad(keyspace, node.store, room, Runnable::run, node.clock)
          .whileCold(() -> requireAll(keyspace, node, keys), () -> {});
      assertThat(keyspace.heapBytes()).isBetween(1L, STREAMS * BLOCK_BYTES / 2L);
    } finally {
      node.close();
    }
  }

  private static void requireAll(Keyspace keyspace, SimCheckpoint node, List<Bytes> keys) {
    try (OwnedTxn txn = new OwnedTxn(keyspace, node.log().appender())) {
      txn.begin(0, node.clock.wallMs());
      txn.lockAll();
      try {
        txn.requireResident(keys);
      } finally {
        txn.commit();
        txn.unlock();
      }
    }
  }

  private static void append(SimCheckpoint node, Bytes key, int id, int bytes) throws IOException {
    StreamEntry entry =
        new StreamEntry(new StreamId(id, 0), List.of(key, Bytes.of(new byte[bytes])));
    node.change(key.toString(), txn -> txn.edit(CollectionType.STREAM, key).append(entry));
    node.commit();
  }
}
