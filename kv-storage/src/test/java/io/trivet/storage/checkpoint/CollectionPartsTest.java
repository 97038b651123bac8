package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.page.RowSink;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A collection that is drained in parts, and what may happen to it between them: the store never
/// shows half of it. The group is below peer version 3, so each field is a row.
class CollectionPartsTest {

  private static final Bytes KEY = Bytes.utf8("{slot}hash");
  private static final int FIELDS = 400;
  private static final int PART_BYTES = 50 * (RowSink.ROW_BYTES + 32);

  /// Something that happens between two parts.
  @FunctionalInterface
  private interface Between {
    void happens(SimCheckpoint node, DirtyBatch batch) throws IOException;
  }

  @Test
  void allPartsAndTheEntryCountAtOnce() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      node.commit();
      node.checkpointer.hurry();
      Bytes isComplete = Bytes.of(new byte[] {StoreKey.SPILLED});
      node.store.beforeWrite(() -> {
        if (!node.store.rows().containsKey(isComplete)) {
          assertThat(node.rows(StoreKey.ROW)).isIn(0L, (long) FIELDS);
        }
      });
      node.steps();
      assertThat(node.rows(StoreKey.ROW)).isEqualTo(FIELDS);
      assertThat(loadedAfresh(node)).isEqualTo(FIELDS);
    }
  }

  @Test
  void aChangeBetweenTheParts() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      int drains =
          drain(
              node,
              (n, batch) ->
                  n.change(
                      KEY.toString(),
                      txn -> {
                        txn.edit(CollectionType.HASH, KEY).remove(field(rowCount(batch) % FIELDS));
                        txn.edit(CollectionType.HASH, KEY)
                            .put(field(FIELDS + rowCount(batch)), KEY);
                      }));
      assertThat(drains).isGreaterThan(7);
      assertThat(loadedAfresh(node)).isEqualTo(FIELDS);
    }
  }

  @Test
  void anEndBetweenTheParts() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      drain(node, (n, batch) -> n.remove(KEY.toString()));
      assertThat(node.rows(StoreKey.ROW)).isZero();
      assertThat(node.rows(StoreKey.ENTRY)).isZero();
      fill(node, 5);
      node.checkpoint();
      assertThat(loadedAfresh(node)).isEqualTo(5);
    }
  }

  @Test
  void anotherValueBetweenTheParts() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      drain(node, (n, batch) -> n.set(KEY.toString(), "text"));
      assertThat(node.rows(StoreKey.ROW)).isZero();
      node.evictAll();
      assertThat(node.get(KEY.toString())).isEqualTo("text");
    }
  }

  @Test
  void aNewCollectionBetweenTheParts() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      drain(
          node,
          (n, batch) -> {
            n.remove(KEY.toString());
            fill(n, FIELDS / 2);
          });
      assertThat(loadedAfresh(node)).isEqualTo(FIELDS / 2);
    }
  }

  /// The table grows, other collections become dirty in front of the open one, and it still ends in
  /// the batch that it was begun in.
  @Test
  void newNeighboursBetweenTheParts() throws IOException {
    try (SimCheckpoint node = node()) {
      for (int i = 0; i < 20; i++) {
        fill(node, Bytes.utf8("{slot}other" + i), 60);
      }
      node.checkpoint(); // now the walk comes to the open one first
      fill(node, FIELDS);
      int[] added = {0};
      drain(
          node,
          (n, batch) -> {
            for (int i = 0; i < 40; i++) {
              n.set("{slot}new" + added[0]++, "x".repeat(PART_BYTES / 8));
            }
            fill(n, Bytes.utf8("{slot}other" + added[0] % 20), 70);
          });
      assertThat(loadedAfresh(node)).isEqualTo(FIELDS);
    }
  }

  @Test
  void aCollectionThatKeepsChangingComesToAnEnd() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS);
      int drains = drain(node, (n, batch) -> fill(n, FIELDS));
      assertThat(drains).as("eight times its memory, with the changed names").isLessThan(120);
      assertThat(loadedAfresh(node)).isEqualTo(FIELDS);
    }
  }

  @Test
  void aCollectionThatNeverRestsHoldsNothingUp() throws IOException {
    try (SimCheckpoint node = node()) {
      CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
      DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
      long position = 0;
      int drains = 0;
      while (position != CheckpointSource.DONE) {
        fill(node, FIELDS);
        position = source.drain(Slot.of(KEY.array()), position, PART_BYTES, batch);
        assertThat(drains++).isLessThan(200);
        if (!source.isInEntry()) {
          batch.clear();
        }
      }
    }
  }

  /// While one is written the others change. All keys between them are shown, too.
  @Test
  void collectionsThatChangeInTurnHoldNothingUp() throws IOException {
    int collections = 4;
    try (SimCheckpoint node = node()) {
      for (int i = 0; i < collections; i++) {
        fill(node, Bytes.utf8("{slot}busy" + i), FIELDS / 2);
      }
      for (int i = 0; i < 20; i++) {
        node.set("{slot}quiet" + i, "text");
      }
      CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
      DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
      long position = 0;
      for (int drains = 0; position != CheckpointSource.DONE; drains++) {
        assertThat(drains).isLessThan(1000);
        position = source.drain(Slot.of(KEY.array()), position, PART_BYTES, batch);
        fill(node, Bytes.utf8("{slot}busy" + drains % collections), FIELDS / 2);
      }
      node.store.write(batch.rows());
      assertThat(node.rows(StoreKey.ENTRY)).isEqualTo(collections + 20);
      assertThatNothingIsHalf(node);
    }
  }

  /// A step ends with each string, and some collections lie behind one that took their bucket.
  @Test
  void aCollectionThatIsDisplacedInItsTableComesInPartsToo() throws IOException {
    for (int tag = 0; tag < 20; tag++) {
      try (SimCheckpoint node = node()) {
        for (int i = 0; i < 3; i++) {
          node.set("{" + tag + "}text" + i, "x".repeat(PART_BYTES));
        }
        Bytes key = Bytes.utf8("{" + tag + "}hash");
        fill(node, key, FIELDS);
        CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
        DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
        for (long position = 0; position != CheckpointSource.DONE; ) {
          int before = rowCount(batch);
          position = source.drain(Slot.of(key.array()), position, PART_BYTES, batch);
          assertThat(rowCount(batch) - before).as("rows at once").isLessThan(FIELDS / 2);
        }
        node.store.write(batch.rows());
        assertThat(node.rows(StoreKey.ENTRY)).isEqualTo(4);
        assertThatNothingIsHalf(node);
      }
    }
  }

  @Test
  void aCollectionThatGrowsWhileItIsShownGoesOnInParts() throws IOException {
    try (SimCheckpoint node = node()) {
      fill(node, FIELDS / 2);
      CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
      DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
      long position = source.drain(Slot.of(KEY.array()), 0, PART_BYTES, batch);
      assertThat(source.isInEntry()).isTrue();
      fill(node, 20 * FIELDS);
      while (position != CheckpointSource.DONE) {
        int before = rowCount(batch);
        position = source.drain(Slot.of(KEY.array()), position, PART_BYTES, batch);
        assertThat(rowCount(batch) - before).as("rows at once").isLessThan(FIELDS / 2);
      }
    }
  }

  /// Each row has the whole key in its name.
  @Test
  void aLongKeyMakesPartsNoLarger() throws IOException {
    try (SimCheckpoint node = node()) {
      Bytes key = Bytes.utf8("{slot}" + "k".repeat(PART_BYTES / 4));
      fill(node, key, FIELDS);
      DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
      long before = batch.bytes();
      new CheckpointSource(node.recovery.keyspace())
          .drain(Slot.of(KEY.array()), 0, PART_BYTES, batch);
      assertThat(batch.bytes() - before).isLessThan(2 * PART_BYTES);
    }
  }

  /// Few rows may be many bytes.
  @Test
  void noPartIsLargerThanWhatMayBeCopiedAtOnce() throws IOException {
    try (SimCheckpoint node = node()) {
      int fields = 40;
      Bytes value = Bytes.of(new byte[PART_BYTES / 2]);
      node.change(
          KEY.toString(),
          txn -> {
            for (int i = 0; i < fields; i++) {
              txn.edit(CollectionType.HASH, KEY).put(field(i), value);
            }
          });
      long[] taken = {0};
      int drains =
          drain(
              node,
              (n, batch) -> {
                assertThat(batch.bytes() - taken[0]).isLessThan(2 * PART_BYTES);
                taken[0] = batch.bytes();
              });
      assertThat(drains).isGreaterThan(fields / 4);
      assertThat(taken[0]).isGreaterThan((fields - 4L) * value.length());
    }
  }

  private static int rowCount(DirtyBatch batch) {
    return batch.rows().count() + batch.parts().rows().count();
  }

  private static SimCheckpoint node() throws IOException {
    SimCheckpoint node =
        new SimCheckpoint(
            SimCheckpoint.OPTIONS.withLockBytes(PART_BYTES).withBatchBytes(PART_BYTES));
    node.recovery.keyspace().hasOlderPeers(true);
    return node;
  }

  /// Drains the slot to its end as a checkpoint does, in as many batches as it takes, and writes
  /// them; returns how many drains that were.
  private static int drain(SimCheckpoint node, Between between) throws IOException {
    CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
    DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
    int slot = Slot.of(KEY.array());
    long position = 0;
    int drains = 0;
    while (position != CheckpointSource.DONE && drains < 10_000) {
      position = source.drain(slot, position, PART_BYTES, batch);
      drains++;
      if (source.isInEntry()) {
        between.happens(node, batch);
      } else {
        node.store.write(batch.rows());
        source.stored(slot);
        batch.clear();
        assertThatNothingIsHalf(node);
      }
    }
    node.checkpoint();
    return drains;
  }

  /// Every entry in the store has as many rows as it says.
  private static void assertThatNothingIsHalf(SimCheckpoint node) {
    long elements = 0;
    for (var row : node.store.rows().entrySet()) {
      EntryRow entry = row.getKey().at(0) == StoreKey.ENTRY ? EntryRow.read(row.getValue()) : null;
      elements += entry != null && entry.kind().isExpanded() ? entry.elements() : 0;
    }
    assertThat(node.rows(StoreKey.ROW)).isEqualTo(elements);
  }

  /// The fields of the hash when it is read from the store.
  private static int loadedAfresh(SimCheckpoint node) throws IOException {
    node.evictAll();
    int slot = Slot.of(KEY.array());
    ColdKey key = node.residence.coldKey(0, slot, KEY, true);
    node.coldReader.loadNow(List.of(key));
    int[] size = {0};
    node.change(
        KEY.toString(),
        txn -> {
          HashValue hash = txn.view(CollectionType.HASH, KEY);
          size[0] = hash == null ? 0 : hash.size();
        });
    return size[0];
  }

  private static void fill(SimCheckpoint node, int fields) throws IOException {
    fill(node, KEY, fields);
  }

  private static void fill(SimCheckpoint node, Bytes key, int fields) throws IOException {
    node.change(
        key.toString(),
        txn -> {
          for (int i = 0; i < fields; i++) {
            txn.edit(CollectionType.HASH, key)
                .put(field(i), Bytes.utf8("value " + txn.random().nextInt()));
          }
        });
  }

  private static Bytes field(int number) {
    return Bytes.utf8("field" + number);
  }
}
