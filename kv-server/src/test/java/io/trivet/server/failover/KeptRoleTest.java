package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.view.ServingState;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A primary that does all it should keeps its role, whatever its standby has to do.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class KeptRoleTest {
  private static final TestSeeds SEEDS = TestSeeds.required(6);

  /// What happens to a standby that is in sync with its primary.
  private interface Trouble {
    void befall(Simulation simulation, SimServer standby, SimServer primary);
  }

  /// It is greeted again, and its disk takes longer to compare the logs than a reset leaves time.
  @Test
  void connectionThatIsResetWhileTheStandbysDiskIsBusy() {
    outlives((simulation, standby, primary) -> {
      primary.loop().hangUp();
      simulation.await(MS / 10, 100 * MS, primary::isGreeting, () -> "nobody joins " + primary);
      standby.machine().stalledUntilNs = standby.machine().world.nowNs() + 400 * MS;
    });
  }

  /// It wakes up to a closed connection, as after the primary's timeout, and to a long silence.
  @Test
  void connectionThatIsResetWhileTheStandbyIsStalled() {
    outlives((_, standby, primary) -> {
      standby.machine().pause(300 * MS);
      primary.loop().hangUp();
    });
  }

  /// The next connection is accepted at once, and greeted only later.
  @Test
  void connectionThatIsResetWhileThePrimaryIsBusy() {
    outlives((_, _, primary) -> {
      primary.loop().hangUp();
      primary.loop().busyFor(250 * MS);
    });
  }

  /// What the primary says meanwhile waits on that loop.
  @Test
  void standbyWhoseEventLoopIsBusyWithOneCommand() {
    outlives((_, standby, _) ->
        standby.loop().busyFor(standby.machine().world.between(450 * MS, 900 * MS)));
  }

  private static void outlives(Trouble trouble) {
    for (long seed : SEEDS) {
      Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
      SimSeeds.run(
          KeptRoleTest.class,
          seed,
          () -> {
            simulation.run(() -> outlives(simulation, trouble));
            return simulation;
          });
    }
  }

  private static void outlives(Simulation simulation, Trouble trouble) throws IOException {
    SimulatedGroup group = simulation.group();
    if (!group.isHopeful()) {
      return;
    }
    simulation.pass(2_000 * MS); // what the faults began is over, and the connection is old
    SimServer one = Objects.requireNonNull(group.copy(0).server(), "one");
    SimServer other = Objects.requireNonNull(group.copy(1).server(), "other");
    SimServer standby = one.isServing() ? other : one;
    int epoch = group.quorum.newest().epoch();
    simulation.await(MS, 1_000 * MS, () -> hasJustHeard(standby), () -> standby + " hears nobody");
    trouble.befall(simulation, standby, one.isServing() ? one : other);
    simulation.pass(3_000 * MS);
    SimWatch.check(group.quorum.newest().epoch() == epoch, "the primary is deposed: %s", group);
  }

  private static boolean hasJustHeard(SimServer standby) {
    return standby.access().serving() instanceof ServingState.Standby heard
        && heard.stalenessMs().getAsLong() < 2;
  }
}
