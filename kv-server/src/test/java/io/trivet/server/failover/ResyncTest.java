package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.replication.Transfers;
import io.trivet.storage.image.PinnedImage;
import io.trivet.storage.image.SpooledLog;
import io.trivet.storage.log.GroupLog;
import io.trivet.testing.TestSeeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Full resyncs over the real link in a simulated group, under writes (I14, I36, I37).
@ExtendWith(SimSeeds.class)
final class ResyncTest {
  private static final TestSeeds SEEDS = TestSeeds.required(2);

  @Test
  void twoStandbysAreResyncedOneAfterTheOther() {
    SimScene.play(
        ResyncTest.class,
        3,
        scene -> {
          scene.leaveBehind(scene.standbys());
          scene.group.transferImages(60_000);
          scene.standbys().forEach(standby -> scene.group.machines.start(standby.machine));

          scene.await("two transfers", () -> scene.transfers().size() == 2);
          scene.await(
              "both copies in sync",
              () -> {
                assertThat(scene.transfers())
                    .filteredOn(transfer -> !transfer.isQueued())
                    .hasSizeLessThan(2);
                return scene.config().inSync().size() == 3;
              });

          assertThat(scene.group.imageRows).as("images made").hasSize(2);
          scene.await("no image left", scene.primary().copy().images.open::isEmpty);
        });
  }

  @Test
  void primaryPrunesWhatIsSpooledAndTheTransferSurvivesFaults() {
    SimScene.play(
        ResyncTest.class,
        2,
        scene -> {
          SimCopy standby = scene.standbys().getFirst();
          SimMachine machine = standby.machine;
          SimMachines machines = scene.group.machines;
          scene.leaveBehind(List.of(standby));
          scene.group.transferImages(500);
          machines.start(machine);
          List<PinnedImage> images = scene.primary().copy().images.open;
          scene.await("an image", () -> !images.isEmpty());
          long imageEnd = images.getFirst().manifest().endSequence();
          GroupLog log = scene.primary().storage().log();

          scene.await("a prune beyond the image", () -> log.firstSequence() > imageEnd);
          machines.stopFor(machine, 50 * MS, machine::powerCut);
          scene.simulation.pass(2_500 * MS);
          machines.stopFor(machine, 50 * MS, machine::killed);
          scene.simulation.pass(500 * MS);
          assertThat(standby.images.spools).as("not installed yet").isZero();
          scene.group.transferImages(Transfers.UNLIMITED);
          scene.await("the installation", () -> standby.images.spools == 1);
          scene.simulation.pass(scene.group.world.between(MS, 40 * MS));
          machines.stopFor(machine, 50 * MS, machine::powerCut); // during the replay, mostly

          scene.awaitAllInSync();
          assertThat(scene.group.imageRows).as("images made").hasSize(1);
          assertThat(new SpooledLog(standby.images.installed()).isEmpty()).isTrue();
        });
  }

  @Test
  void losesNothingWhereTransfersMeetRandomFaults() {
    long spools = SEEDS.stream().map(ResyncTest::runWithFaults).sum();

    assertThat(TestSeeds.isReplay() || spools > 0).isTrue();
  }

  /// Tells how many images were installed with a spool.
  private static int runWithFaults(long seed) {
    return SimSeeds.run(
        ResyncTest.class,
        seed,
        () -> {
          Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE, 3 - (int) (seed % 2));
          SimulatedGroup group = simulation.group();
          group.pruneLogs();
          group.transferImages(group.world.between(30_000, 300_000));
          loseDisks(group);
          simulation.run(() -> {});
          return group.copies().stream().mapToInt(copy -> copy.images.spools).sum();
        });
  }

  /// Random faults rarely keep a copy away until the log that it needs is pruned.
  private static void loseDisks(SimulatedGroup group) {
    group.world.after(
        group.world.between(300 * MS, 1_200 * MS),
        () -> {
          SimCopy copy = group.machines.any().copies.getFirst();
          if (copy.isRunning() && !copy.machine.isLeaving && group.isHeldBeside(copy)) {
            group.machines.replace(copy);
          }
          if (!group.machines.areFaultsOver()) {
            loseDisks(group);
          }
        });
  }
}
