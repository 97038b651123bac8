package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.history.ListAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated cluster of two shards, in which a test sends single transactions and has a fault hit
/// a chosen frame of the commit protocol. Each transaction appends to a list on both shards.
final class SimLedgers {
  final SimulatedCluster cluster;
  final SimWorld world;
  final SimMachines machines;
  final List<SimulatedGroup> groups;
  final Simulation simulation;

  private final List<SimRequest> submitted = new ArrayList<>();
  private @Nullable Consumer<SimCopy> fault;
  private int framesBeforeFault;

  SimLedgers(long seed, SimPlant plant) {
    cluster = SimulatedCluster.upgraded(seed, plant, 3);
    world = cluster.world;
    machines = cluster.machines;
    groups = cluster.groups;
    simulation = cluster.simulation;
    for (SimulatedGroup group : groups) {
      group.pruneLogs();
      group.quorum.keepPromises(MS);
      group.onTransactionFrame = this::frameAppended;
    }
  }

  /// Waits until both shards serve with all copies in sync, and under that policy.
  void settle(CommitPolicy policy) {
    cluster.awaitRedundancy();
    for (SimulatedGroup group : groups) {
      Objects.requireNonNull(primaryOf(group).server()).changePolicy(policy);
      await("the policy", () -> group.quorum.newest().policy().equals(policy));
    }
  }

  static SimCopy primaryOf(SimulatedGroup group) {
    return group.copies().stream()
        .filter(copy -> group.quorum.newest().isPrimary(copy.id))
        .findFirst()
        .orElseThrow();
  }

  /// Sends a transaction to the node of a shard's primary.
  void submit(int shard) {
    int key = world.random.nextInt(SimulatedGroup.KEYS);
    submitted.add(
        new SimRequest(
            groups.stream()
                .<ListAccess>map(group -> machines.history.newAppend(group.key(key)))
                .toList()));
    cluster.send(
        SimulatedCluster.nodePort(primaryOf(groups.get(shard - 1)).machine), submitted.getLast());
  }

  void await(String what, BooleanSupplier isReached) {
    simulation.await(
        5 * MS, 40_000 * MS, isReached, () -> "waited in vain for " + what + ": " + groups);
  }

  /// Has a fault hit the copy that appends one of the protocol's next frames, counted from 0.
  void failAtFrame(int frame, Consumer<SimCopy> wanted) {
    framesBeforeFault = frame;
    fault = wanted;
  }

  void frameAppended(SimCopy copy) {
    Consumer<SimCopy> due = fault;
    if (due != null && framesBeforeFault-- == 0) {
      world.after(
          world.chance(30) ? 0 : world.between(0, 12 * MS),
          () -> {
            fault = null;
            due.accept(copy);
          });
    }
  }

  boolean isFaultPending() {
    return fault != null;
  }

  /// Whether no copy has a record or a reservation.
  boolean isResolved() {
    return groups.stream().allMatch(SimulatedGroup::isResolved);
  }

  long acknowledged() {
    return submitted.stream().filter(SimRequest::isAcknowledged).count();
  }

  /// How many prepare records new primaries have found.
  int recoveredPrepares() {
    return groups.stream().mapToInt(group -> group.recoveredPrepares).sum();
  }
}
