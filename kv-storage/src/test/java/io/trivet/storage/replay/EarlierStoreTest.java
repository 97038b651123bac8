package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stores as earlier versions could leave them.
final class EarlierStoreTest {

  /// A count that is too low hides keys, one that is too high makes DBSIZE wrong.
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 7})
  void everyKeyIsThereWhateverItsSlotHadCounted(int counted) throws IOException {
    SimCheckpoint node = filled();
    StoreBatch batch = earlier();
    count(batch, "{k}", counted);
    count(batch, "gone", counted);
    node.store.write(batch);
    node.store.flush();
    try (SimCheckpoint next = node.restart(0)) {
      assertThat(next.recovery.keyspace().size(0)).isEqualTo(4);
      for (String key : new String[] {"{k}a", "{k}b", "{k}c", "other"}) {
        assertThat(next.get(key)).as(key).isEqualTo("one");
      }
      assertThat(next.get("gone")).isNull();
    }
  }

  /// The replay meets a new key that the store shows already.
  @Test
  void noKeyIsCountedTwiceWhateverFrameItsSlotEndedWith() throws IOException {
    SimCheckpoint node = filled();
    node.set("{k}d", "one");
    node.commit();
    node.checkpointer.hurry();
    while (node.store.pending() == 0) {
      node.checkpointer.step();
    }
    StoreBatch batch = earlier();
    count(batch, "{k}", 4);
    node.store.write(batch);
    try (SimCheckpoint next = node.restart(node.store.pending())) {
      assertThat(next.recovery.keyspace().size(0)).isEqualTo(5);
      assertThat(next.get("{k}d")).isEqualTo("one");
    }
  }

  @Test
  void whatIsLeftOfAFlushedDatabaseIsNotCounted() throws IOException {
    SimCheckpoint node = filled();
    node.flush(0);
    node.set("new", "two");
    node.commit();
    node.checkpointer.hurry();
    while (node.completed.size() < 2) {
      node.checkpointer.step();
    }
    node.store.write(earlier());
    node.store.flush();
    try (SimCheckpoint next = node.restart(0)) {
      assertThat(next.recovery.keyspace().size(0)).isEqualTo(1);
      assertThat(next.get("{k}a")).isNull();
      assertThat(next.get("new")).isEqualTo("two");
    }
  }

  @Test
  void keysThatExpireAreCounted() throws IOException {
    SimCheckpoint node = filled();
    node.change("{k}b", txn -> txn.expireAt(Bytes.utf8("{k}b"), Long.MAX_VALUE / 2));
    node.checkpoint();
    StoreBatch batch = earlier();
    count(batch, "{k}", 3);
    node.store.write(batch);
    node.store.flush();
    try (SimCheckpoint next = node.restart(0)) {
      assertThat(next.recovery.keyspace().expiringKeys(0)).isEqualTo(1);
    }
  }

  private static SimCheckpoint filled() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    for (String key : new String[] {"{k}a", "{k}b", "{k}c", "other"}) {
      node.set(key, "one");
    }
    node.checkpoint();
    return node;
  }

  private static StoreBatch earlier() {
    StoreBatch batch = new StoreBatch();
    batch.delete(new byte[] {StoreKey.HIGHEST});
    return batch;
  }

  private static void count(StoreBatch batch, String key, int keys) {
    byte[] row = new StoreKey().count(0, Slot.of(Bytes.utf8(key).array())).copy();
    if (keys == 0) {
      batch.delete(row);
    } else {
      batch.put(row, ByteBuffer.allocate(2 * Long.BYTES).putLong(keys).putLong(1).array());
    }
  }
}
