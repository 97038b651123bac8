package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.group.ResumeWait;
import io.trivet.storage.log.GroupLog;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A simulated group under `persistence none`, whose members are empty after each start (I4, I6,
/// I7, I14, I18, I20, I36, I37, I38).
@ExtendWith(SimSeeds.class)
final class VolatileGroupTest {
  private static final int FAULTS = 8;

  @Test
  void primaryThatRestartsAtOnceGetsTheDataBackFromItsStandby() {
    play(
        2,
        scene -> {
          SimCopy former = scene.primary().copy();
          scene.await("a prune", () -> scene.primary().storage().log().firstSequence() > 0);
          restart(scene, former);

          scene.await("a failover", () -> !scene.config().isPrimary(former.id));
          scene.awaitAllInSync();
          assertThat(scene.config().forcedEpoch()).isZero();
          assertThat(former.images.installs).isEqualTo(1);
        });
  }

  @Test
  void formerPrimaryWithUncommittedWritesTakesAFullResync() {
    play(
        2,
        scene -> {
          SimServer former = scene.primary();
          isolate(scene, former.copy(), 2_500 * MS);
          former.laterOnLoop(0, former.keyspace()::appendAsRead);

          scene.await("a full resync", () -> former.copy().images.installs == 1);
          scene.awaitAllInSync();
        });
  }

  @Test
  void standbyTakesNoMoreFramesWhileTooManyAreNotApplied() {
    play(
        2,
        scene -> {
          SimCopy standby = scene.standbys().getFirst();
          SimServer server = Objects.requireNonNull(standby.server());
          GroupLog log = server.storage().log();
          long limit = 8L * scene.group.storageOptions().log().ringBytes();
          standby.appliesFromNs = scene.group.world.nowNs() + 6_000 * MS;
          SimServer primary = scene.primary();
          for (int i = 0; i < 50; i++) {
            primary.laterOnLoop(
                i * 20 * MS, () -> primary.keyspace().appendAsRead("x".repeat(2_000)));
          }
          scene.simulation.await(
              5_500 * MS,
              () -> log.appendedSequence() - server.shows() > limit,
              () -> "no backlog");
          long end = log.appendedSequence();

          scene.simulation.pass(200 * MS);
          assertThat(log.appendedSequence()).isEqualTo(end);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void groupResumesEmptyWhenAllCopiesHaveRestarted(int copies) {
    play(
        copies,
        scene -> {
          scene.group.copies().forEach(copy -> restart(scene, copy));
          scene.group.watch.loseAll();

          awaitResume(scene);
        });
  }

  @Test
  void emptyPrimaryDoesNotWipeACopyOutsideTheInSyncSet() {
    play(
        2,
        scene -> {
          SimCopy primary = scene.primary().copy();
          SimCopy standby = scene.standbys().getFirst();
          SimServer stale = Objects.requireNonNull(standby.server());
          standby.machine.pause(3_000 * MS);
          scene.await("the standby's removal", () -> scene.config().inSync().size() == 1);
          int epoch = scene.config().epoch();
          restart(scene, primary);

          scene.simulation.pass(6_000 * MS);
          assertThat(scene.config().epoch()).isEqualTo(epoch);
          assertThat(stale.storage().keyspace().size(0)).isPositive();
          SimServer empty = Objects.requireNonNull(primary.server());
          assertThat(empty.access().resumes().waiting())
              .isEqualTo(new ResumeWait(ResumeWait.Reason.STALE_COPY, List.of(standby.id)));

          restart(scene, standby);
          scene.group.watch.loseAll();
          awaitResume(scene);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void losesNothingWhileOneInSyncCopyStaysUp(int copies) {
    play(
        copies,
        scene -> {
          SimWorld world = scene.group.world;
          scene.group.transferImages(world.between(30_000, 300_000));
          for (int i = 0; i < FAULTS; i++) {
            breakSomething(scene, scene.group.copy(world.random.nextInt(copies)));
            scene.simulation.pass(world.between(20 * MS, 1_200 * MS));
          }
        });
  }

  private static void breakSomething(SimScene scene, SimCopy copy) {
    SimulatedGroup group = scene.group;
    SimMachine machine = copy.machine;
    long durationNs = group.world.between(MS, group.world.chance(50) ? 100 * MS : 1_500 * MS);
    int fault = group.world.random.nextInt(6);
    if (fault < 3 && group.isHeldBeside(copy)) {
      group.machines.stopFor(machine, durationNs, fault == 0 ? machine::powerCut : machine::killed);
    } else if (fault == 3) {
      machine.pause(durationNs);
    } else if (fault == 4) {
      isolate(scene, copy, durationNs);
    } else {
      copy.handOver();
    }
  }

  private static void play(int copies, SimScene.Script script) {
    SimScene.play(VolatileGroupTest.class, copies, SimulatedGroup::dropPersistence, script);
  }

  private static void restart(SimScene scene, SimCopy copy) {
    scene.group.machines.stopFor(copy.machine, MS, copy.machine::killed);
  }

  private static void isolate(SimScene scene, SimCopy copy, long durationNs) {
    for (SimMachine other : scene.group.machines.all()) {
      scene.group.network.cut(copy.machine, other, durationNs);
      scene.group.network.cut(other, copy.machine, durationNs);
    }
    scene.group.quorum.cut(copy.index, durationNs);
  }

  private static void awaitResume(SimScene scene) {
    int epoch = scene.config().epoch();
    scene.await("a resume", () -> scene.config().resume().epoch() > epoch);
    scene.awaitAllInSync();
  }
}
