package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.page.RowSource;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionSnapshot;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A checkpoint writes a large collection as it was at one moment, whatever happens to it
/// meanwhile.
final class SharedPagesTest {
  private static final Bytes KEY = Bytes.utf8("hash");
  private static final int FIELDS = 2_000;
  private static final int BATCH_BYTES = 8_000;
  private static final int ALL_BYTES = FIELDS * 110;

  private SimCheckpoint node =
      new SimCheckpoint(
          SimCheckpoint.OPTIONS.withLockBytes(BATCH_BYTES).withBatchBytes(BATCH_BYTES));

  SharedPagesTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aCollectionThatKeepsChangingIsWrittenOnceAndInSmallBatches() throws IOException {
    AtomicInteger round = new AtomicInteger();
    node.change("hash", fill(0));
    checkpointBeside(() -> node.change("hash", fill(round.incrementAndGet())));

    assertThat(round.get()).as("changes meanwhile").isGreaterThan(10);
    assertThat(node.completed.getLast().bytes()).isBetween((long) ALL_BYTES, ALL_BYTES * 3L / 2);
    assertThat(node.store.largestBatch()).isLessThan(3 * BATCH_BYTES);
    assertThatTheStoreHas(0);
    node.checkpoint();
    assertThatTheStoreHas(round.get());
  }

  @Test
  void pagesThatOnlyTheCheckpointHasCountAsMemoryUntilTheyAreWritten() throws IOException {
    node.change("hash", fill(0));
    long[] mostBytes = {0};
    checkpointBeside(() -> {
      node.remove("hash");
      mostBytes[0] = Math.max(mostBytes[0], node.recovery.keyspace().nativeBytes());
    });

    assertThat(mostBytes[0]).isGreaterThan(ALL_BYTES * 3 / 4);
    assertThat(node.recovery.keyspace().nativeBytes()).isLessThan(1_000);
    assertThatTheStoreHas(0);
    node.checkpoint();
    assertThat(node.rows(StoreKey.ROW) + node.rows(StoreKey.ENTRY)).isZero();
  }

  @Test
  void aFewChangesRewriteOnlyTheirPages() throws IOException {
    node.change("hash", fill(0));
    node.checkpoint();
    node.change("hash", txn -> txn.edit(CollectionType.HASH, KEY).put(field(0), value(1)));
    node.checkpoint();

    assertThat(node.completed.getLast().bytes()).isLessThan(8_000);
  }

  @Test
  void rewrittenPagesAreWrittenOnceAndReplaceTheirRows() throws IOException {
    node.change("hash", fill(0));
    node.checkpoint();
    long rows = node.rows(StoreKey.ROW);
    for (int round = 1; round <= 2; round++) {
      node.change("hash", fill(round));
      long[] spilled = {0};
      node.store.beforeWrite(() -> spilled[0] += node.rows(StoreKey.SPILLED));
      node.checkpoint();

      assertThat(spilled[0]).isZero();
      assertThat(node.rows(StoreKey.ROW)).isEqualTo(rows);
      assertThatTheStoreHas(round);
    }
  }

  @Test
  void aCrashAmongTheRewrittenPagesLeavesTheStoredTreeWhole() throws IOException {
    node.change("hash", fill(0));
    node.checkpoint();
    node.change("hash", fill(1));
    node.commit();
    node.checkpointer.hurry();
    node.checkpointer.step(); // begins
    node.checkpointer.step(); // drains, and writes the pages
    assertThat(node.store.pending()).isGreaterThan(10);
    node = node.restart(node.store.pending() / 2);

    assertThatTheStoreHas(0);
    node.checkpoint();
    assertThatTheStoreHas(1);
  }

  @Test
  void pagesWaitForTheirBatchIfItHasTheSameCollectionAlready() throws IOException {
    node.change("hash", fill(0));
    node.checkpoint();
    CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
    DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
    for (int round = 1; round <= 2; round++) {
      node.change("hash", fill(round));
      var _ = source.drain(Slot.of(KEY.array()), 0, BATCH_BYTES, batch);
      node.store.write(batch.shadowPages(Long.MAX_VALUE));
      assertThat(batch.addPages(Long.MAX_VALUE)).isTrue();
      assertThatTheStoreHas(0);
    }
    node.store.write(batch.rows());

    assertThatTheStoreHas(2);
  }

  /// One checkpoint, with something that happens before each part is spilled.
  private void checkpointBeside(ModelStore.Hook meanwhile) throws IOException {
    node.commit();
    node.checkpointer.hurry();
    node.checkpointer.step(); // begins
    node.store.beforeWrite(meanwhile);
    node.checkpointer.step(); // drains and spills
    node.store.beforeWrite(() -> {});
    while (node.completed.isEmpty()) {
      node.commit();
      node.checkpointer.step();
    }
    TableAudit.check(node.recovery.keyspace());
  }

  private void assertThatTheStoreHas(int round) throws IOException {
    StoreKey row = new StoreKey().rows(0, Slot.of(KEY.array()), KEY.array());
    int prefixLength = row.length();
    RowSource<StoreException> rows = name -> node.store.get(row.row(prefixLength, name).copy());
    int fields = 0;
    try (CollectionSnapshot stored = CollectionSnapshot.ofStored(ValueType.HASH, false, rows)) {
      for (CollectionValue part = stored.nextPart(rows);
          part != null;
          part = stored.nextPart(rows)) {
        fields += part.size();
        ((HashValue) part)
            .forEach((_, _, _, value, from, to) ->
                assertThat(Bytes.copyOf(value, from, to)).isEqualTo(value(round)));
      }
    }
    assertThat(fields).isEqualTo(FIELDS);
  }

  private Consumer<OwnedTxn> fill(int round) throws IOException {
    node.log().flush();
    return txn -> {
      HashEditor hash = txn.edit(CollectionType.HASH, KEY);
      for (int i = 0; i < FIELDS; i++) {
        hash.put(field(i), value(round));
      }
    };
  }

  private static Bytes field(int number) {
    return Bytes.utf8("field" + number);
  }

  private static Bytes value(int round) {
    return Bytes.utf8("v".repeat(100) + round);
  }
}
