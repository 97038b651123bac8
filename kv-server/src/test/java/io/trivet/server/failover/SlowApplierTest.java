package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.storage.log.GroupLog;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A simulated group whose standby applies more slowly than its primary writes (ADR 0086).
@ExtendWith(SimSeeds.class)
final class SlowApplierTest {
  private static final int APPLIED_BYTES_PER_SECOND = 700_000;
  private static final int VALUE_BYTES = 4_000;
  private static final int IN_FLIGHT_BYTES = 128 << 10;

  @Tag("simulations")
  @Test
  void backlogStaysBelowOneSecondAndTheStandbyStaysInSync() {
    play(scene -> {
      SimCopy standby = scene.standbys().getFirst();
      standby.appliedBytesPerSecond = APPLIED_BYTES_PER_SECOND;

      long committedBytes = write(scene, 2_500);

      assertThat(backlogBytes(standby)).isLessThan(APPLIED_BYTES_PER_SECOND);
      assertThat(committedBytes).isGreaterThan(2L * APPLIED_BYTES_PER_SECOND);
    });
  }

  @Tag("simulations")
  @Test
  void stalledApplierSlowsWritesButDoesNotStopThem() {
    play(scene -> {
      SimCopy standby = scene.standbys().getFirst();
      standby.appliedBytesPerSecond = APPLIED_BYTES_PER_SECOND;
      write(scene, 1_000);
      standby.appliesFromNs = scene.group.world.nowNs() + 2_500 * MS;
      write(scene, 1_000);

      assertThat(write(scene, 1_000))
          .isBetween(APPLIED_BYTES_PER_SECOND / 4L, APPLIED_BYTES_PER_SECOND * 1L);
    });
  }

  @Tag("controls")
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void standbyWithoutABacklogIsPromoted(int slowIndex) {
    SimScene.play(
        SlowApplierTest.class,
        3,
        SimulatedGroup::enlargeLogs,
        scene -> {
          SimCopy primary = scene.primary().copy();
          SimCopy prompt = scene.standbys().get(1 - slowIndex);
          scene.standbys().get(slowIndex).appliesFromNs = scene.group.world.nowNs() + 2_000 * MS;
          scene.simulation.pass(200 * MS); // a step that was due already
          write(scene, 50);

          scene.group.machines.stopFor(primary.machine, 1_000 * MS, primary.machine::killed);
          scene.await("a promotion", () -> !scene.config().isPrimary(primary.id));

          assertThat(scene.config().primary()).isEqualTo(prompt.id);
        });
  }

  /// Holding frames would slow no writer, and a failover would lose them.
  @Tag("simulations")
  @Test
  void standbyThatThePrimaryDoesNotWaitForTakesEveryFrame() {
    play(scene -> {
      var policy = new CommitPolicy(WritePolicy.PRIMARY, scene.config().policy().ackLevel(), 1);
      scene.primary().changePolicy(policy);
      scene.await("the policy", () -> scene.config().policy().equals(policy));
      SimCopy standby = scene.standbys().getFirst();
      standby.appliedBytesPerSecond = APPLIED_BYTES_PER_SECOND;

      write(scene, 1_000);

      GroupLog log = Objects.requireNonNull(standby.server()).storage().log();
      assertThat(scene.primary().committed() - log.appendedSequence()).isLessThan(IN_FLIGHT_BYTES);
    });
  }

  /// Writes up to 2 MB per second, as clients do that wait for their replies. The standby must stay
  /// in sync. Returns the bytes committed.
  private static long write(SimScene scene, int durationMs) {
    SimServer primary = scene.primary();
    long before = primary.committed();
    for (int ms = 0; ms < durationMs; ms += 2) {
      if (primary.storage().log().appendedSequence() - primary.committed() < IN_FLIGHT_BYTES) {
        primary.laterOnLoop(0, () -> primary.keyspace().appendAsRead("x".repeat(VALUE_BYTES)));
      }
      scene.simulation.pass(2 * MS);
      assertThat(scene.config().inSync().size()).isEqualTo(scene.group.copies().size());
    }
    return primary.committed() - before;
  }

  private static long backlogBytes(SimCopy standby) {
    SimServer server = Objects.requireNonNull(standby.server());
    return server.storage().log().appendedSequence() - server.shows();
  }

  private static void play(SimScene.Script script) {
    SimScene.play(SlowApplierTest.class, 2, SimulatedGroup::enlargeLogs, script);
  }
}
