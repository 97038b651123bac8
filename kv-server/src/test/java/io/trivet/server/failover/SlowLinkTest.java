package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A simulated group whose primary writes faster than its link carries.
@Tag("controls")
@ExtendWith(SimSeeds.class)
final class SlowLinkTest {
  @Test
  void standbyKeepsItsSessionWhileTheLinkIsSaturated() {
    SimScene.play(
        SlowLinkTest.class,
        2,
        SimulatedGroup::enlargeLogs,
        scene -> {
          SimServer primary = scene.primary();
          var policy = new CommitPolicy(WritePolicy.PRIMARY, scene.config().policy().ackLevel(), 1);
          primary.changePolicy(policy);
          scene.await("the policy", () -> scene.config().policy().equals(policy));
          long sessions = primary.access().joins().resumptions();
          primary.machine().sentBytesPerSecond = 900_000;

          for (int i = 0; i < 800; i++) {
            primary.laterOnLoop(0, () -> primary.service().appendAsRead("x".repeat(4_000)));
            scene.simulation.pass(MS);
          }
          long end = primary.storage().log().appendedSequence();
          SimCopy standby = scene.standbys().getFirst();
          scene.await("the standby", () -> standby.server().shows() >= end);

          assertThat(primary.access().joins().resumptions()).isEqualTo(sessions);
        });
  }
}
