package io.trivet.storage.txn;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.Checkpointer;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.StagingBacklog;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamCursor;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How checkpoints store a staged collection and give its rows to its key (ADR 0116).
final class StagedCheckpointTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes FORMER = Bytes.utf8("former");
  private static final Bytes GROUP = Bytes.utf8("group");
  private static final Bytes SPILLED_RECORD = Bytes.of(new byte[] {StoreKey.SPILLED});
  private static final int ELEMENTS = 40;
  private static final int CORRUPT = ELEMENTS / 2;

  private SimCheckpoint node;
  private Bytes name;

  @AfterEach
  void close() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void itsRowsAreNotSpilled() throws IOException {
    storeBoth();
    adopt();
    node.store.beforeWrite(
        () -> assertThat(rowsWith(CORRUPT)).noneMatch(row -> row.at(0) == StoreKey.SPILLED));

    node.checkpoint();

    assertThat(rowsWith(CORRUPT)).hasSize(1);
    assertThat(unreadable(KEY, "new")).isEmpty();
  }

  /// The same batch moves the former value away from the rows that the copy overwrites.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itsCopySurvivesACrashAfterAnyWrite(boolean hasCorruptPage) throws IOException {
    for (int writes = 0; ; writes++) {
      storeBoth();
      if (hasCorruptPage) {
        rowsWith(CORRUPT).forEach(node.store::corrupt);
      }
      attempt(txn -> txn.move(KEY, 0, FORMER));
      adopt();
      Throwable crash = restartAfter(writes);

      assertThat(unreadable(FORMER, "old")).isEmpty();
      assertThat(unreadable(KEY, "new"))
          .as("after %d writes", writes)
          .isEqualTo(hasCorruptPage ? List.of(CORRUPT) : List.of());
      if (crash == null) {
        assertThat(writes).isGreaterThan(8);
        return;
      }
      assertThat(crash).hasRootCauseMessage("the process exits");
      node.close();
    }
  }

  @Test
  void aStreamLosesOnlyItsCorruptBlockInACrashAfterAnyWrite() throws IOException {
    for (int writes = 0; ; writes++) {
      storeStream();
      rowsWith(CORRUPT).forEach(node.store::corrupt);
      adopt();
      Throwable crash = restartAfter(writes);

      assertThat(unreadableEntries()).as("after %d writes", writes).containsExactly(CORRUPT);
      attempt(txn -> assertThat(StreamView.of(txn, KEY).value().groups()).containsOnlyKeys(GROUP));
      if (crash == null) {
        assertThat(writes).isGreaterThan(4);
        return;
      }
      assertThat(crash).hasRootCauseMessage("the process exits");
      node.close();
    }
  }

  /// A list's header; a stream's head, first block, group and a summary.
  @ParameterizedTest
  @CsvSource({"LIST, 0", "STREAM, 0", "STREAM, 1", "STREAM, 41", "STREAM, 70"})
  void recoveryFinishesTheCopyOfAValueThatCannotBeOpened(ValueType type, int corruptRow)
      throws IOException {
    if (type == ValueType.STREAM) {
      storeStream();
    } else {
      storeBoth();
    }
    adopt();
    byte[] staged = StoreKey.ofSpace(StoreKey.ROW, Space.STAGING_ID);
    node.store.corrupt(
        node.store.rows().keySet().stream()
            .filter(row -> Arrays.mismatch(row.array(), staged) == staged.length)
            .toList()
            .get(corruptRow));

    assertThat(restartWhen(() -> node.store.rows().containsKey(SPILLED_RECORD)))
        .hasRootCauseMessage("the process exits");

    assertThat(type == ValueType.STREAM ? unreadableEntries() : unreadable(KEY, "new"))
        .hasSize(ELEMENTS);
  }

  @Test
  void anEmptyTableInItsSlotDoesNotStopEviction() throws IOException {
    storeBoth();
    adopt();
    node.checkpoint();
    SplittableRandom random = new SplittableRandom(1);

    for (int i = 0; i < 10; i++) {
      assertThat(unreadable(KEY, "new")).isEmpty();
      assertThat(node.residence.evictFromSlot(Slot.of(KEY.array()), random, 0, 1, true))
          .isPositive();
    }
  }

  @Test
  void aCheckpointBeginsLongBeforeStagingHasToWait() throws IOException {
    start(CheckpointOptions.defaults());
    StagingBacklog backlog = node.recovery.keyspace().stagingBacklog();
    backlog.memoryLimit(32 << 20);
    List<Bytes> chunk = List.of(Bytes.of(new byte[256 << 10]));
    int position = 0;

    while (position < 16) {
      stage(position++, chunk);
    }
    assertThat(backlog.isFull()).isFalse();
    assertThat(node.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED);
    while (position < 32) {
      stage(position++, chunk);
    }
    assertThat(backlog.isFull()).isTrue();
    node.checkpoint();
    assertThat(backlog.isFull()).isFalse();
  }

  private void start(CheckpointOptions options) throws IOException {
    node = new SimCheckpoint(options);
    node.recovery.keyspace().limits(Workload.SMALL);
    attempt(txn -> name = new StagedValues(txn).newName(new DatabaseKey(0, KEY)));
  }

  /// Leaves a list at the key and a staged one, both only on disk.
  private void storeBoth() throws IOException {
    start(new CheckpointOptions(40, 6000, 3000, 500));
    attempt(txn -> elements("old").forEach(txn.edit(CollectionType.LIST, KEY)::pushLast));
    stage(0, elements("new"));
    node.checkpoint();
    node.evictAll();
  }

  /// Leaves a staged stream only on disk. Each entry fills a block.
  private void storeStream() throws IOException {
    start(new CheckpointOptions(40, 6000, 100_000, 500));
    node.recovery.keyspace().room((_, _) -> true);
    StreamValue stream = StreamValue.create();
    for (int i = 0; i < ELEMENTS; i++) {
      stream.apply(new StreamChange.Append(entry(i), true, i + 1));
    }
    stream.apply(new StreamChange.PutGroup(GROUP, StreamId.MIN, 0));
    ValueChunk rows = new StreamCursor().read(stream, 0, stream.rowCount(), 1 << 20, _ -> {});
    attempt(txn -> new StagedValues(txn).append(name, rows));
    node.checkpoint();
    node.evictAll();
  }

  private static StreamEntry entry(int index) {
    return new StreamEntry(
        new StreamId(1, index), List.of(elements("new").get(index), Bytes.of(new byte[4096])));
  }

  private Throwable restartAfter(int writes) throws IOException {
    int[] left = {writes};
    return restartWhen(() -> left[0]-- == 0);
  }

  /// Restarts before a write of a checkpoint; returns its failure, or null if it ended earlier.
  private Throwable restartWhen(BooleanSupplier crashes) throws IOException {
    node.store.beforeWrite(() -> {
      if (crashes.getAsBoolean()) {
        throw new IOException("the process exits");
      }
    });
    Throwable crash = catchThrowable(node::checkpoint);
    node.store.beforeWrite(() -> {});
    node.checkpointer.giveUp();
    SimCheckpoint crashed = node;
    node = null; // it must not be freed twice if recovery fails
    node = crashed.restart(crashed.store.pending());
    return crash;
  }

  private void stage(int position, List<Bytes> elements) throws IOException {
    List<ChunkCell> cells =
        elements.stream().map(element -> new ChunkCell(0, element, Bytes.EMPTY, 0)).toList();
    attempt(txn ->
        new StagedValues(txn).append(name, new ValueChunk(ValueType.LIST, 0, 0, position, cells)));
    node.commit();
  }

  private void adopt() throws IOException {
    attempt(txn -> new StagedValues(txn).adopt(name, KeyspaceTxn.NEVER));
  }

  /// Each fills a page.
  private static List<Bytes> elements(String prefix) {
    return IntStream.range(0, ELEMENTS)
        .mapToObj(i -> Bytes.utf8(prefix + i + ".".repeat(100)))
        .toList();
  }

  private List<Bytes> rowsWith(int index) {
    String element = elements("new").get(index).toString();
    return node.store.rows().keySet().stream()
        .filter(row -> new String(node.store.rows().get(row), ISO_8859_1).contains(element))
        .toList();
  }

  /// Checks all elements, and returns the indexes of those that are reported as corrupt.
  private List<Integer> unreadable(Bytes key, String prefix) throws IOException {
    List<Bytes> expected = elements(prefix);
    return unreadable((txn, i) ->
        assertThat(txn.view(CollectionType.LIST, key).get(i)).isEqualTo(expected.get(i)));
  }

  private List<Integer> unreadable(ObjIntConsumer<OwnedTxn> check) throws IOException {
    List<Integer> unreadable = new ArrayList<>();
    for (int i = 0; i < ELEMENTS; i++) {
      int index = i;
      try {
        attempt(txn -> check.accept(txn, index));
      } catch (CorruptStoreException _) {
        unreadable.add(i);
      }
    }
    return unreadable;
  }

  private List<Integer> unreadableEntries() throws IOException {
    return unreadable(
        (txn, i) -> assertThat(StreamView.of(txn, KEY).get(entry(i).id())).isEqualTo(entry(i)));
  }

  private void attempt(Consumer<OwnedTxn> work) throws IOException {
    node.attempt(KEY, FORMER, work, false);
  }
}
