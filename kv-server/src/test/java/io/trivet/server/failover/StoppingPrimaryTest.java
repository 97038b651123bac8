package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.testing.TestSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// An isolated primary is stopped, and learns of its successor while it waits for its last commits.
/// None of its uncommitted replies may leave (I27).
@Tag("simulations")
@ExtendWith(SimSeeds.class)
final class StoppingPrimaryTest {
  private static final long ISOLATION_NS = 1_300 * MS;

  @Test
  void itsSuccessorsCommitsReleaseNoneOfItsReplies() {
    for (long seed : TestSeeds.required(2)) {
      SimulatedCluster cluster = SimulatedCluster.upgraded(seed, SimPlant.NONE, 3);
      SimSeeds.run(
          StoppingPrimaryTest.class,
          seed,
          () -> {
            cluster.simulation.runWith(() -> isolateAndStopEach(cluster), () -> {});
            return cluster;
          });
      assertThat(cluster.groups).anyMatch(group -> group.watch.epoch() > 1);
    }
  }

  private static void isolateAndStopEach(SimulatedCluster cluster) {
    for (SimMachine machine : cluster.machines.all()) {
      cluster.machines.areClientsHeld = true;
      cluster.awaitRedundancy();
      cluster.machines.areClientsHeld = false;
      cluster.simulation.pass(300 * MS);
      for (SimMachine other : cluster.machines.all()) {
        cluster.machines.network.cut(machine, other, ISOLATION_NS);
        cluster.machines.network.cut(other, machine, ISOLATION_NS);
      }
      machine.copies.forEach(copy -> copy.group.quorum.cut(copy.index, ISOLATION_NS));
      for (SimulatedGroup group : cluster.groups) {
        SimRequest write =
            new SimRequest(cluster.machines.history.newAppend(group.ownKeys().getFirst()));
        cluster.send(SimulatedCluster.nodePort(machine), write);
      }
      cluster.simulation.pass(ISOLATION_NS - cluster.world.between(MS, 200 * MS));
      machine.copies.forEach(cluster.machines::restart);
      cluster.simulation.pass(1_500 * MS);
    }
  }
}
