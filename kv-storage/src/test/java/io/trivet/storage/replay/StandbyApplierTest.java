package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.txn.History;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A standby's keyspace is at every moment what the frames it has applied make, whatever is in
/// memory and whatever is not: so it never differs from a digest of the primary (I16), though the
/// two order their keys by other seeds; and its checkpoints claim no frame that it has not applied
/// (I9 to I13).
class StandbyApplierTest {

  private static final int LIVES = Integer.getInteger("trivet.lives", 3);
  private static final int STEPS = 1500;

  static LongStream seeds() {
    return TestSeeds.required(1).from(1).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void showsWhatItHasAppliedThroughCheckpointsEvictionAndCrashes(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    SimDisk disk = new SimDisk(random.split());
    ModelStore store = new ModelStore(random.split());
    History history = new History(SimStandby.DATABASES);
    SimStandby.Primary primary = SimStandby.Primary.first();
    PageEviction pages = new PageEviction();
    int loadedKeys = 0;
    int checkpoints = 0;
    int digests = 0;
    for (int life = 0; life < LIVES; life++) {
      if (life % 2 == 1) {
        followImage(disk, store, primary, history, random);
      }
      SimStandby standby = new SimStandby(disk, store, primary, history, random.nextLong());
      standby.pages(pages);
      standby.check();
      if (life == 0) {
        standby.hasOlderPeers(true);
        standby.live(STEPS / 2);
        standby.hasOlderPeers(false);
      }
      for (int cut = 0; cut < life; cut++) {
        standby.live(random.nextInt(STEPS));
        if (random.nextBoolean()) {
          standby.catchUp();
        }
        standby.cut();
      }
      standby.live(STEPS);
      if (random.nextBoolean()) {
        standby.catchUp();
      }
      primary = standby.primary();
      standby.check();
      loadedKeys += standby.loadedKeys();
      checkpoints += standby.checkpoints();
      digests += standby.digests();
      assertThat(standby.cooledReads()).as("cold reads").isPositive();
      crash(standby, disk, store, random);
    }
    primary.keyspace().free();
    assertThat(loadedKeys).as("keys loaded to apply").isGreaterThan(10);
    assertThat(digests).as("digests").isGreaterThan(100);
    pages.assertMetAll();
    assertThat(checkpoints).as("checkpoints").isGreaterThan(LIVES);
  }

  /// The node has an image, gets the log behind it, and dies now and then meanwhile.
  private static void followImage(
      SimDisk disk,
      ModelStore store,
      SimStandby.Primary primary,
      History history,
      SplittableRandom random)
      throws IOException {
    Recovery source = SimStandby.image(disk, store, random);
    SimStandby standby = new SimStandby(disk, store, primary, history, random.nextLong());
    while (standby.receive(source.log())) {
      if (random.nextInt(10) == 0) {
        crash(standby, disk, store, random);
        standby = new SimStandby(disk, store, primary, history, random.nextLong());
      }
    }
    crash(standby, disk, store, random);
    source.log().abandon();
    source.keyspace().free();
  }

  private static void crash(
      SimStandby standby, SimDisk disk, ModelStore store, SplittableRandom random)
      throws IOException {
    standby.abandon();
    disk.losePower();
    store.crash(random.nextInt(store.pending() + 1));
  }
}
