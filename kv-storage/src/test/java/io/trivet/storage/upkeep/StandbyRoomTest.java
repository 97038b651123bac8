package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How long a standby's applier waits for memory before it exceeds the limit.
final class StandbyRoomTest {
  private static final long MAX_BYTES = 1 << 20;
  private static final long STEP_MS = 1_000;

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final PendingTransfers transfers = keyspace.transfers();
  private boolean isCheckpointing = true;
  private final Evictor evictor =
      new Evictor(
          keyspace,
          () -> 2 * MAX_BYTES,
          MAX_BYTES,
          MemoryBudget.unlimited().share(),
          this::stepWhileAwaited,
          () -> isCheckpointing);
  private final StandbyRoom room = new StandbyRoom(evictor);
  private LongConsumer beforeStep = _ -> {};
  private long waitedMs;

  StandbyRoomTest() throws IOException {}

  @BeforeEach
  void start() {
    room.start();
  }

  @AfterEach
  void close() {
    transfers.endBatch();
    evictor.close();
    node.close();
  }

  @Test
  void waitsTenSecondsForAnOrdinaryCheckpoint() {
    room.goOn();

    assertThat(waitedMs).isBetween(10_000L, 12_000L);
  }

  @Test
  void waitsUntilTheCheckpointHasCopiedARenamedCollectionAndTenSecondsMore() throws IOException {
    rename();
    PinnedRows rows = new PinnedRows(node.store.cursor(new byte[] {0}, new byte[] {1}));
    beforeStep =
        ms -> {
          if (ms == 20_000) {
            transfers.beginBatch(rows);
          } else if (ms == 70_000) {
            transfers.endBatch();
          }
        };

    room.goOn();

    assertThat(waitedMs).isBetween(79_000L, 82_000L);
  }

  @Test
  void doesNotWaitForACopyThatLacksDiskSpaceOrACommit() {
    rename();
    beforeStep = ms -> isCheckpointing = ms < 20_000;

    room.goOn();

    assertThat(waitedMs).isBetween(20_000L, 23_000L);
  }

  @Test
  void aClientsReadDoesNotWaitForTheCopy() {
    rename();

    assertThat(evictor.awaitRoomToRead(false)).isFalse();

    assertThat(waitedMs).isBetween(10_000L, 12_000L);
  }

  private void rename() {
    transfers.add(
        new PendingTransfers.Transfer(
            new PendingTransfers.Name(0, Bytes.utf8("from")),
            new PendingTransfers.Name(0, Bytes.utf8("to")),
            true,
            1L << 30));
  }

  private void stepWhileAwaited() {
    for (; evictor.isAwaited(); waitedMs += STEP_MS) {
      assertThat(waitedMs).isLessThan(100_000);
      beforeStep.accept(waitedMs);
      evictor.step(new SplittableRandom(1), waitedMs);
    }
  }
}
