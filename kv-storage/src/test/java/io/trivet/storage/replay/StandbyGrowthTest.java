package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ReadRoom;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A standby waits for memory also when small frames create large values.
final class StandbyGrowthTest {
  private static final int STEP_BYTES = 64 << 10;
  private static final int VALUE_BYTES = 100_000;
  private static final int VALUES = 50;

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void checksMemoryBetweenFramesThatPadStrings(int threads) throws IOException {
    SettableClock clock = new SettableClock();
    ModelStore store = new ModelStore(new SplittableRandom(1));
    Recovery standby = SimStart.recover(new SimDisk(new SplittableRandom(1)), store, clock);
    GrowthMeter meter = new GrowthMeter(standby.keyspace());
    StandbyApplier applier =
        new StandbyApplier(
            standby.keyspace(),
            standby.log(),
            store,
            new BulkLoad(standby.keyspace(), store, meter, Runnable::run, clock),
            Thread::new,
            standby.log().appendedSequence(),
            0,
            new StandbyApplier.Options(STEP_BYTES, new Partitions(threads, Runnable::run), 2),
            () -> {});
    appendPaddedStrings(standby);
    standby.keyspace().room((_, _) -> false);
    applier.beforeMemoryWait(() -> meter.reportedBytes = standby.keyspace().nativeBytes());

    while (applier.step()) {}
    meter.take(0, true);

    assertThat(meter.checkedBytes).isGreaterThan(VALUES * VALUE_BYTES);
    assertThat(meter.maxGrowthBytes).isLessThan(3 * VALUE_BYTES);
    applier.close();
    standby.log().abandon();
    standby.keyspace().free();
  }

  private static void appendPaddedStrings(Recovery standby) throws IOException {
    Keyspace primary = new Keyspace(SimStart.DATABASES, 1);
    int epoch = standby.nextEpoch();
    standby.log().openEpoch(epoch);
    primary.epoch(epoch);
    try (OwnedTxn txn = new OwnedTxn(primary, standby.log().appender())) {
      for (int i = 0; i < VALUES; i++) {
        Bytes key = Bytes.utf8("bitmap:" + i);
        txn.begin(0, 1);
        txn.lock(Slot.of(key.array()));
        txn.putRange(key, VALUE_BYTES, key);
        txn.commit();
        txn.unlock();
      }
    }
    standby.log().flush();
    primary.free();
  }

  /// Records the largest growth between two memory checks.
  private static final class GrowthMeter implements ReadRoom {
    private final Keyspace keyspace;
    private long checkedBytes;
    private long maxGrowthBytes;
    private long reportedBytes;

    GrowthMeter(Keyspace keyspace) {
      this.keyspace = keyspace;
      this.checkedBytes = keyspace.nativeBytes();
    }

    @Override
    public void take(long bytes, boolean isCollection) {
      assertThat(reportedBytes).as("progress is reported first").isEqualTo(keyspace.nativeBytes());
      maxGrowthBytes = Math.max(maxGrowthBytes, keyspace.nativeBytes() - checkedBytes);
      checkedBytes = keyspace.nativeBytes();
    }

    @Override
    public void giveBack(long bytes, boolean isCollection) {}

    @Override
    public void beginLarge() {}

    @Override
    public void endLarge() {}
  }
}
