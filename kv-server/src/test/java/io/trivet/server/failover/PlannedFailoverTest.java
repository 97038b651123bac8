package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.view.FailoverControl;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A hand-over comes to its end under load.
@ExtendWith(SimSeeds.class)
final class PlannedFailoverTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  @Test
  void readsThatKeepMeetingExpiredKeysDoNotHoldItUp() {
    for (long seed : SEEDS) {
      Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
      SimSeeds.run(
          PlannedFailoverTest.class,
          seed,
          () -> {
            simulation.run(() -> handsOver(simulation));
            return simulation;
          });
    }
  }

  private static void handsOver(Simulation simulation) throws IOException {
    SimulatedGroup group = simulation.group();
    if (!group.isHopeful()) {
      return;
    }
    group.quorum.keepPromises(MS);
    simulation.pass(2_000 * MS); // the primary learns that its standby is in sync
    SimServer one = Objects.requireNonNull(group.copy(0).server(), "one");
    SimServer other = Objects.requireNonNull(group.copy(1).server(), "other");
    SimServer primary = one.isServing() ? one : other;
    read(primary);
    FailoverControl.Answer answer =
        primary.access().failovers().begin(new FailoverControl.Request(null, 2_000, false));
    simulation.await(
        3_000 * MS, () -> !primary.isServing(), () -> primary + " stays primary after " + answer);
  }

  private static void read(SimServer primary) {
    if (primary.isServing()) {
      primary.laterOnLoop(0, primary.keyspace()::appendAsRead);
      primary.later(MS, () -> read(primary));
    }
  }
}
