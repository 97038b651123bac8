package io.trivet.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The order, the pace and the progress of a node's transfers.
final class TransfersTest {
  private static final long MS = 1_000_000;
  private static final long RATE = 64 << 20;

  @Test
  void repairPausesAMoveWhichThenGoesBeforeLaterMoves() {
    TransferQueue queue = new TransferQueue();
    TransferQueue.Ticket move = queue.enter(false);
    TransferQueue.Ticket laterMove = queue.enter(false);
    assertThat(move.hasTurn()).isTrue();
    TransferQueue.Ticket repair = queue.enter(true);
    TransferQueue.Ticket laterRepair = queue.enter(true);

    List<TransferQueue.Ticket> order = List.of(repair, laterRepair, move, laterMove);
    for (TransferQueue.Ticket next : order) {
      assertThat(order).filteredOn(TransferQueue.Ticket::hasTurn).containsExactly(next);
      next.close();
    }
  }

  @Test
  void pacerKeepsTheRateWithOneChunkPerMillisecond() {
    Pacer pacer = new Pacer(0);
    long sent = 0;
    for (long nowNs = 0; nowNs < 1_000 * MS; sent += Pacer.chunkBytes(RATE)) {
      pacer.spend(Pacer.chunkBytes(RATE));
      long waitNs = pacer.waitNs(nowNs, RATE);
      assertThat(waitNs).isBetween(MS / 2, MS);
      nowNs += waitNs;
      assertThat(pacer.waitNs(nowNs, RATE)).isLessThan(2);
    }
    assertThat(sent).isBetween(RATE, RATE + Pacer.chunkBytes(RATE));
  }

  @Test
  void pauseIsNotMadeUpForByABurst() {
    Pacer pacer = new Pacer(0);
    long burst = 0;
    while (pacer.waitNs(60_000 * MS, RATE) == 0) {
      pacer.spend(Pacer.chunkBytes(RATE));
      burst += Pacer.chunkBytes(RATE);
    }
    assertThat(burst).isBetween(1L, RATE / 100);
  }

  @Test
  void resumedBytesCountAsDoneButNotForTheRate() {
    TransferMeter meter = new TransferMeter();
    meter.begin(9_000, 10_000, 0);
    meter.add(200, 2_000 * MS);

    TransferProgress progress = meter.progress(false, 2_000 * MS);

    assertThat(progress).isEqualTo(new TransferProgress(false, 9_200, 10_000, 100));
    assertThat(progress.secondsLeft()).isEqualTo(8);
  }

  @Test
  void stalledTransferHasNoTimeLeftToTell() {
    TransferMeter meter = new TransferMeter();
    meter.begin(0, 10_000, 0);
    meter.add(200, MS);
    meter.add(0, 3_000 * MS);
    meter.add(0, 6_000 * MS);

    assertThat(meter.progress(false, 6_000 * MS).secondsLeft()).isEqualTo(-1);
  }
}
