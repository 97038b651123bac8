package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A slow reader of a string in chunks is overtaken: others load, change, checkpoint and evict the
/// key. A spilled batch writes the entry's row before the chunks, so the reader can see the new
/// version with old chunks.
final class TornReadTest {
  private static final String KEY = "string";
  private static final Bytes NAME = Bytes.utf8(KEY);
  private static final int SLOT = Slot.of(NAME.array());
  private static final String CHANGED = "n".repeat(10_000);
  private static final String KEPT = "o".repeat(30_000);

  private final SimCheckpoint node =
      new SimCheckpoint(SimCheckpoint.OPTIONS.withBatchBytes(2_000).withLockBytes(1_000));
  private final byte[] entryRow =
      new StoreKey().entry(0, SLOT, node.residence.order(NAME), NAME.array()).copy();

  TornReadTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  /// @param readsBefore 0: it is overtaken before it reads the entry's row; 1: before the chunks
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void tornStringIsNotInstalled(int readsBefore) throws IOException {
    node.set(KEY, "o".repeat(CHANGED.length()) + KEPT);
    node.checkpoint();
    node.evictAll();
    ColdKey missed = node.residence.coldKey(0, SLOT, NAME, true);
    AtomicInteger reads = new AtomicInteger();
    AtomicReference<ModelStore> seen = new AtomicReference<>(node.store);
    CheckpointStore store =
        (CheckpointStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CheckpointStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("with")) {
                    return proxy;
                  }
                  if (reads.getAndIncrement() == readsBefore) {
                    seen.set(overtake());
                  }
                  return method.invoke(seen.get(), arguments);
                });

    new StoredEntries(store, node.residence, ReadRoom.UNBOUNDED).load(List.of(missed), 0);

    assertThat((CHANGED + KEPT).equals(node.get(KEY))).as("all chunks are new").isTrue();
  }

  /// Changes the key until it is cold again; returns the store as it was in the middle of that.
  private ModelStore overtake() throws IOException {
    byte[] oldEntry = node.store.get(entryRow);
    List<ModelStore> torn = new ArrayList<>();
    node.store.beforeWrite(() -> {
      if (torn.isEmpty() && !Arrays.equals(node.store.get(entryRow), oldEntry)) {
        torn.add(node.store.copy(new SplittableRandom(1)));
      }
    });
    node.change(KEY, txn -> txn.putRange(NAME, 0, Bytes.utf8(CHANGED)));
    node.checkpoint();
    node.evictAll();
    return torn.getFirst();
  }
}
