package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.txn.History;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A standby with remote values follows through outages of the object store, rollbacks and crashes.
final class DeferredReplayTest {
  private static final int LIVES = 4;
  private static final int STEPS = 500;

  static LongStream seeds() {
    return TestSeeds.required(2).withRegressions(74).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keysAreCurrentOrUnavailable(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    SimDisk disk = new SimDisk(random.split());
    ModelStore store = new ModelStore(random.split());
    SimTier tier = new SimTier();
    History history = new History(SimStandby.DATABASES);
    SimStandby.Primary primary = SimStandby.Primary.first();
    for (int life = 0; life < LIVES; life++) {
      SimStandby standby = new SimStandby(disk, store, tier, primary, history, random.nextLong());
      standby.live(random.nextInt(STEPS));
      standby.catchUp();
      if (random.nextBoolean()) {
        standby.cut();
      }
      standby.endOutage();
      standby.live(STEPS);
      primary = standby.primary();
      standby.abandon();
      disk.losePower();
      store.crash(random.nextInt(store.pending() + 1));
      tier.setDown(life % 2 == 0);
    }
    primary.keyspace().free();
    assertThat(tier.mostDeferred()).isPositive();
  }
}
