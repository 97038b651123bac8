package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.WritePolicy;
import io.trivet.server.replication.TransferProgress;
import io.trivet.server.replication.Transfers;
import io.trivet.server.view.GroupFacts;
import io.trivet.storage.log.GroupLog;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A simulated group under writes whose only faults are those that a test brings about. It prunes
/// its logs and transfers images, and its quorum loses nothing.
final class SimScene {
  private static final TestSeeds SEEDS = TestSeeds.required(1);

  final Simulation simulation;
  final SimulatedGroup group;

  /// What a test does once all copies are in sync.
  @FunctionalInterface
  interface Script {
    void play(SimScene scene) throws IOException;
  }

  private SimScene(Simulation simulation) {
    this.simulation = simulation;
    this.group = simulation.group();
  }

  /// Plays a script for each seed. Afterwards all copies must converge.
  static void play(Class<?> test, int copies, Script script) {
    play(test, copies, _ -> {}, script);
  }

  /// The same with a group that is set up further before it starts.
  static void play(Class<?> test, int copies, Consumer<SimulatedGroup> setUp, Script script) {
    SEEDS.stream()
        .forEach(seed ->
            SimSeeds.run(
                test,
                seed,
                () -> {
                  SimScene scene = new SimScene(Simulation.ofGroup(seed, SimPlant.NONE, copies));
                  setUp.accept(scene.group);
                  scene.group.pruneLogs();
                  scene.group.transferImages(Transfers.UNLIMITED);
                  scene.group.quorum.keepPromises(MS);
                  scene.simulation.runWith(() -> {
                    scene.settle();
                    script.play(scene);
                  });
                  return scene;
                }));
  }

  private void settle() {
    awaitAllInSync();
    var policy = new CommitPolicy(WritePolicy.IN_SYNC, group.policy().ackLevel(), 1);
    primary().changePolicy(policy);
    await(
        "the policy and the peer version",
        () ->
            config().policy().equals(policy)
                && config().peerVersion() >= PeerVersions.WITH_RECOVERY);
    simulation.pass(100 * MS); // the standbys learn of it
  }

  GroupConfig config() {
    return group.quorum.newest();
  }

  SimServer primary() {
    return group.copies().stream()
        .map(SimCopy::server)
        .filter(server -> server != null && server.isServing())
        .findFirst()
        .orElseThrow();
  }

  List<SimCopy> standbys() {
    return group.copies().stream().filter(copy -> !config().isPrimary(copy.id)).toList();
  }

  void await(String what, BooleanSupplier isReached) {
    simulation.await(5 * MS, 40_000 * MS, isReached, () -> "waited in vain for " + what);
  }

  void awaitAllInSync() {
    await(
        "all copies in sync",
        () -> group.isServed() && config().inSync().size() == group.copies().size());
  }

  /// Stops standbys until the primary has pruned what they lack.
  void leaveBehind(List<SimCopy> standbys) {
    for (SimCopy standby : standbys) {
      group.machines.stop(standby.machine, standby.machine::killed);
      await("the standby's removal", () -> !config().inSync().contains(standby.id));
    }
    GroupLog log = primary().storage().log();
    long end = log.appendedSequence();
    await("a prune", () -> log.firstSequence() > end);
  }

  /// The transfers that the primary shows.
  List<TransferProgress> transfers() {
    return Objects.requireNonNull(primary().access().facts()).standbys().stream()
        .map(GroupFacts.Standby::transfer)
        .filter(Objects::nonNull)
        .toList();
  }
}
