package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServingState;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What the members of a group without a cluster do when only their clients reach them.
@ExtendWith(SimSeeds.class)
final class CutOffMembersTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  @Test
  void primarySendsItsClientsAwayAndStandbySaysThatItHearsNone() {
    for (long seed : SEEDS) {
      Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
      SimSeeds.run(
          CutOffMembersTest.class,
          seed,
          () -> {
            simulation.run(() -> fallsApart(simulation));
            return simulation;
          });
    }
  }

  private static void fallsApart(Simulation simulation) throws IOException {
    SimulatedGroup group = simulation.group();
    if (!group.isHopeful()) {
      return;
    }
    SimServer one = Objects.requireNonNull(group.copy(0).server(), "one");
    SimServer other = Objects.requireNonNull(group.copy(1).server(), "other");
    SimServer primary = one.isServing() ? one : other;
    SimServer standby = one.isServing() ? other : one;
    cut(group, one, other);
    cut(group, other, one);
    simulation.pass(300 * MS);
    primary.append();
    simulation.pass(1_700 * MS);
    SimWatch.check(!isCutOff(primary), "%s gives up early", primary);

    simulation.await(4_000 * MS, () -> isCutOff(primary), () -> primary + " does not give up");
    SimWatch.check(!primary.holdsAnswers(), "%s keeps its clients", primary);
    GroupFacts facts = Objects.requireNonNull(standby.access().facts(), "facts");
    SimWatch.check(!facts.isPrimaryHeard(), "%s says that it hears a primary", standby);

    group.network.heal();
    group.quorum.heal();
    simulation.await(5_000 * MS, () -> !isCutOff(primary), () -> primary + " stays cut off");
  }

  private static void cut(SimulatedGroup group, SimServer from, SimServer to) {
    group.network.cut(from.machine(), to.machine(), 10_000 * MS);
    group.quorum.cut(from.copy().index, 10_000 * MS);
  }

  private static boolean isCutOff(SimServer server) {
    return server.access().serving().equals(ServingState.CUT_OFF);
  }
}
