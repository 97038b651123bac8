package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.view.ServingState;
import io.trivet.storage.log.GroupLog;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What a standby says of the age of its answers.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class StandbyAgeTest {
  private static final TestSeeds SEEDS = TestSeeds.required(10);

  /// Its disk has not compared the logs yet, or an image is on its way.
  @Test
  void standbyThatHearsThePrimaryAndTakesNothingFromItGrowsOld() {
    for (long seed : SEEDS) {
      Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
      SimSeeds.run(
          StandbyAgeTest.class,
          seed,
          () -> {
            simulation.run(() -> growsOld(simulation));
            return simulation;
          });
    }
  }

  private static void growsOld(Simulation simulation) throws IOException {
    SimulatedGroup group = simulation.group();
    if (!group.isHopeful()) {
      return;
    }
    simulation.pass(2_000 * MS); // what the faults began is over, and the connection is old
    SimServer one = Objects.requireNonNull(group.copy(0).server(), "one");
    SimServer other = Objects.requireNonNull(group.copy(1).server(), "other");
    SimServer primary = one.isServing() ? one : other;
    SimServer standby = one.isServing() ? other : one;
    // Just heard: after a longer silence a reset makes it stand.
    simulation.await(MS, 1_000 * MS, () -> ageMs(standby) < 2, () -> standby + " is old");
    primary.loop().hangUp();
    simulation.await(MS / 10, 100 * MS, primary::isGreeting, () -> "nobody joins " + primary);
    standby.machine().stalledUntilNs = standby.machine().world.nowNs() + 2_900 * MS;
    // The standby is up to date until the write is in the primary's log, which can take a while.
    GroupLog log = primary.storage().log();
    long before = log.writtenSequence();
    primary.append();
    simulation.await(MS, 1_000 * MS, () -> log.writtenSequence() > before, () -> "no write");
    simulation.pass(1_800 * MS);
    SimWatch.check(ageMs(standby) >= 1_500, "%s says it is %d ms old", standby, ageMs(standby));
    simulation.await(5_000 * MS, () -> ageMs(standby) < 200, () -> standby + " stays old");
  }

  private static long ageMs(SimServer standby) {
    return standby.access().serving() instanceof ServingState.Standby(_, var stalenessMs)
        ? stalenessMs.getAsLong()
        : Long.MAX_VALUE;
  }
}
