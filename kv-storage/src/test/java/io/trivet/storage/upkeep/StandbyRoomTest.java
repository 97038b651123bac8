package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.ProcessMemory;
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
  private static final long BEYOND_MACHINE_BYTES = 16 << 20;
  private static final long STEP_MS = 1_000;

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final PendingTransfers transfers = keyspace.transfers();
  private boolean isCheckpointing = true;
  private long usedBytes = 2 * MAX_BYTES;
  private final Evictor evictor =
      new Evictor(
          keyspace,
          () -> usedBytes,
          MAX_BYTES,
          MemoryBudget.of(0, 0, 0, ProcessMemory.OWN).share(),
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

    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.READ)).isFalse();

    assertThat(waitedMs).isBetween(10_000L, 12_000L);
  }

  @Test
  void outwaitsASlowCheckpointIfTheMachineIsFull() {
    usedBytes = BEYOND_MACHINE_BYTES;
    beforeStep = ms -> usedBytes = ms < 60_000 ? usedBytes : 0;

    room.goOn();

    assertThat(waitedMs).isEqualTo(60_000 + STEP_MS);
  }

  @Test
  void afterAFailedWaitItWaitsAgainOnlyForGrowthBeyondTheMachine() {
    isCheckpointing = false;

    assertThat(waitsAt(2 * MAX_BYTES)).isTrue();
    assertThat(waitsAt(6 * MAX_BYTES)).isFalse();
    assertThat(waitsAt(BEYOND_MACHINE_BYTES)).isTrue();
    assertThat(waitsAt(BEYOND_MACHINE_BYTES + 1_000)).isFalse();
    assertThat(waitsAt(2 * BEYOND_MACHINE_BYTES)).isTrue();
    assertThat(waitsAt(2 * MAX_BYTES)).isFalse();
    assertThat(waitsAt(BEYOND_MACHINE_BYTES)).isTrue();
  }

  private boolean waitsAt(long bytes) {
    long beforeMs = waitedMs;
    usedBytes = bytes;
    room.goOn();
    return waitedMs > beforeMs;
  }

  private void rename() {
    transfers.add(
        new PendingTransfers.Transfer(
            new PendingTransfers.Name(0, 0, Bytes.utf8("from")),
            new PendingTransfers.Name(0, 0, Bytes.utf8("to")),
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
