package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.storage.log.GroupLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A simulated group whose primary writes faster than its link carries.
@Tag("controls")
@ExtendWith(SimSeeds.class)
final class SlowLinkTest {
  /// More than the channel buffers, and less than the command cache, which refills it at once.
  private static final int LAG_BYTES = 850_000;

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
          GroupLog sent = primary.storage().log();
          GroupLog received = scene.standbys().getFirst().server().storage().log();

          for (int ms = 0; ms < 3_200; ms += 2) {
            if (sent.appendedSequence() - received.appendedSequence() < LAG_BYTES) {
              primary.laterOnLoop(0, () -> primary.keyspace().appendAsRead("x".repeat(4_000)));
            }
            scene.simulation.pass(2 * MS);
          }

          assertThat(sent.appendedSequence() - received.appendedSequence())
              .isGreaterThan(LAG_BYTES / 2);
          assertThat(primary.access().joins().resumptions()).isEqualTo(sessions);
        });
  }
}
