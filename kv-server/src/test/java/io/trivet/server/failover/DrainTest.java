package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.MemberStatus.Phase;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.Presence;
import io.trivet.raft.WritePolicy;
import io.trivet.server.failover.Drain.Outcome;
import io.trivet.server.view.ServingState;
import io.trivet.testing.TestSeeds;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A member gives up its roles under writes, in a simulated group.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class DrainTest {
  private static final TestSeeds SEEDS = TestSeeds.required(2);
  private static final int TIMEOUT_MS = 10_000;

  @Test
  void primaryFailsOverAndLeavesTheInSyncSetForGood() {
    inGroups(
        1,
        scene -> {
          int epoch = scene.config().epoch();
          assertThat(scene.drain(scene.primary)).isEqualTo(Outcome.DRAINED);
          scene.group.quorum.endSlowReads();
          scene.simulation.pass(2_000 * MS); // it is still connected, and up to date
          assertThat(scene.isLeader).isFalse();
          assertThat(scene.config().epoch()).isGreaterThan(epoch);
          assertThat(scene.standby.access().facts().lastChange().isPlanned()).isTrue();
          assertThat(scene.standby.mayAnswer()).isTrue();
          assertThat(scene.config().inSync().size()).isEqualTo(1);
        });
  }

  @Test
  void standbyLeavesTheInSyncSetOnlyAfterItHasLingered() {
    inGroups(
        1,
        scene -> {
          int epoch = scene.config().epoch();
          long startNs = scene.standby.nowNs();
          assertThat(scene.drain(scene.standby)).isEqualTo(Outcome.DRAINED);
          assertThat(scene.standby.nowNs() - startNs).isGreaterThan(Drain.LINGER_NS);
          assertThat(scene.config().epoch()).isEqualTo(epoch);
          assertThat(scene.config().inSync().size()).isEqualTo(1);
        });
  }

  /// They would wait until the standby is back, and hold up every reply behind them.
  @Test
  void noWriteIsLeftWaitingWhereMinInSyncNeedsTheStandby() {
    inGroups(
        2,
        scene -> {
          assertThat(scene.drain(scene.standby)).isEqualTo(Outcome.DRAINED);
          scene.simulation.pass(1_000 * MS);
          assertThat(scene.primary.access().serving())
              .isInstanceOf(ServingState.TooFewCopies.class);
          assertThat(scene.primary.holdsAnswers()).isFalse();
          assertThat(scene.primary.isPaused()).isFalse();
        });
  }

  @Test
  void nothingChangesWhenAnotherMemberIsStoppingOrDown() {
    inGroups(
        1,
        scene -> {
          int epoch = scene.config().epoch();
          scene.others = Presence.STOPPING;
          assertThat(scene.drain(scene.primary)).isEqualTo(Outcome.NO_MAJORITY_LEFT);
          scene.others = Presence.DOWN;
          assertThat(scene.drain(scene.standby)).isEqualTo(Outcome.NO_MAJORITY_LEFT);
          assertThat(scene.config().epoch()).isEqualTo(epoch);
          assertThat(scene.config().inSync().size()).isEqualTo(2);
        });
  }

  @Test
  void primaryOfAnOlderReleaseIsNotWaitedFor() {
    inGroups(
        1,
        scene -> {
          scene.others = Presence.OLDER_VERSION;
          assertThat(scene.drain(scene.standby)).isEqualTo(Outcome.OLDER_PRIMARY);
          assertThat(scene.config().inSync().size()).isEqualTo(2);
        });
  }

  @Test
  void membersThatNeverAnswerHoldItUpOnlyUntilTheTimeout() {
    inGroups(
        1,
        scene -> {
          scene.others = Presence.UNKNOWN;
          assertThat(scene.drain(scene.primary)).isEqualTo(Outcome.TIMED_OUT);
        });
  }

  private static void inGroups(int minInSync, Consumer<Scene> test) {
    for (long seed : SEEDS) {
      Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE);
      SimSeeds.run(
          DrainTest.class,
          seed,
          () -> {
            simulation.run(() -> {
              if (simulation.group().isHopeful()) {
                test.accept(new Scene(simulation, minInSync));
              }
            });
            return simulation;
          });
    }
  }

  /// A group that has recovered from its faults, with a client that writes, and heartbeats.
  private static final class Scene implements Drain.Quorum {
    final Simulation simulation;
    final SimulatedGroup group;
    final SimServer primary;
    final SimServer standby;
    Presence others = Presence.RUNNING;
    boolean isLeader = true;
    private Phase phase = Phase.RUNNING;

    Scene(Simulation simulation, int minInSync) {
      this.simulation = simulation;
      this.group = simulation.group();
      group.quorum.keepPromises(MS); // a lost proposal would make the failover an unplanned one
      simulation.pass(2_000 * MS); // what the faults began is over
      SimServer one = Objects.requireNonNull(group.copy(0).server(), "one");
      SimServer other = Objects.requireNonNull(group.copy(1).server(), "other");
      this.primary = one.isServing() ? one : other;
      this.standby = one.isServing() ? other : one;
      var policy = new CommitPolicy(WritePolicy.IN_SYNC, group.policy().ackLevel(), minInSync);
      primary.changePolicy(policy);
      simulation.await(5_000 * MS, () -> config().policy().equals(policy), () -> "no new policy");
      write(one);
      write(other);
    }

    GroupConfig config() {
      return group.quorum.newest();
    }

    Outcome drain(SimServer stopping) {
      SimServer staying = stopping.equals(primary) ? standby : primary;
      CompletableFuture<Outcome> done = Drain.begin(stopping.access(), this, stopping, TIMEOUT_MS);
      sendHeartbeats(stopping, staying);
      simulation.await(
          2 * TIMEOUT_MS * MS, done::isDone, () -> stopping + " does not end its drain");
      return done.join();
    }

    private void sendHeartbeats(SimServer stopping, SimServer staying) {
      if (phase == Phase.LEAVING) {
        staying.remove(stopping.machine().id);
      }
      stopping.later(20 * MS, () -> sendHeartbeats(stopping, staying));
    }

    private void write(SimServer server) {
      if (server.isServing()) {
        server.append();
      }
      server.later(3 * MS, () -> write(server));
    }

    @Override
    public Presence presence(NodeAddress member) {
      return others;
    }

    @Override
    public void announce(Phase reached) {
      phase = reached;
    }

    @Override
    public boolean isFollower() {
      return !isLeader;
    }

    @Override
    public void transferLeadership() {
      isLeader = false;
    }
  }
}
