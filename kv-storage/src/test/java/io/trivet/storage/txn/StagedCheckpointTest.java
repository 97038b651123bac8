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
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How checkpoints store a staged collection and give its rows to its key (ADR 0116).
final class StagedCheckpointTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes FORMER = Bytes.utf8("former");
  private static final int ELEMENTS = 40;
  private static final int CORRUPT = ELEMENTS / 2;

  private SimCheckpoint node;
  private Bytes name;

  @AfterEach
  void close() {
    node.close();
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
      int[] left = {writes};
      node.store.beforeWrite(() -> {
        if (left[0]-- == 0) {
          throw new IOException("the process exits");
        }
      });
      Throwable crash = catchThrowable(node::checkpoint);
      node.store.beforeWrite(() -> {});
      node.checkpointer.giveUp();
      node = node.restart(node.store.pending());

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
    List<Integer> unreadable = new ArrayList<>();
    for (int i = 0; i < ELEMENTS; i++) {
      int index = i;
      try {
        attempt(txn ->
            assertThat(txn.view(CollectionType.LIST, key).get(index))
                .isEqualTo(expected.get(index)));
      } catch (CorruptStoreException _) {
        unreadable.add(i);
      }
    }
    return unreadable;
  }

  private void attempt(Consumer<OwnedTxn> work) throws IOException {
    node.attempt(KEY, FORMER, work, false);
  }
}
