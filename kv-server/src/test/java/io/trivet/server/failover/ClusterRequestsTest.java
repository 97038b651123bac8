package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.testing.TestSeeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Pipelines and transactions on the node ports of a simulated cluster at the newest peer version,
/// with the real forwarding, receipts and commit protocol (I28, I29, T9).
@ExtendWith(SimSeeds.class)
final class ClusterRequestsTest {
  private static final int SEEDS_TO_CONVICT = 20;

  @Tag("simulations")
  @Test
  void historyIsStrictlySerializableUnderRandomFaults() {
    TestSeeds.required(4)
        .forEach(seed ->
            assertThat(runFaults(seed).history.requests()).anyMatch(SimRequest::isAcknowledged));
  }

  @Test
  void forwardedWritesTakeEffectOnceAndInOrderThroughAFailover() {
    TestSeeds.required(1).forEach(seed -> runFailover(SimPlant.NONE, seed));
  }

  @Test
  void forwardedWritesTakeEffectOnceAndInOrderThroughConnectionResets() {
    TestSeeds.required(1)
        .forEach(seed -> run(SimPlant.NONE, seed, ClusterRequestsTest::resetDuringPipelines));
  }

  /// Compares every byte on the network, and when it was sent.
  @Tag("simulations")
  @Test
  void seedReplaysExactlyInThisJvm() {
    TestSeeds.required(2)
        .forEach(seed ->
            assertThat(runFaults(seed).network.trace())
                .as("seed %d", seed)
                .isEqualTo(runFaults(seed).network.trace()));
  }

  /// Hash codes of objects and enums, and the order of `Set.of`, differ only between JVMs.
  @Tag("simulations")
  @Test
  void seedReplaysExactlyInAnotherJvm() throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of(
            "-Dtrivet.hashSeed=" + Long.getLong("trivet.hashSeed"),
            "-cp",
            System.getProperty("java.class.path"),
            ClusterRequestsTest.class.getName()));
    Process other = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader output = other.inputReader()) {
      assertThat(output.lines().toList().getLast()).isEqualTo(traces());
    } finally {
      other.destroyForcibly();
    }
  }

  /// The other JVM.
  static void main() {
    System.out.println(traces());
  }

  private static String traces() {
    return LongStream.range(0, 2)
        .mapToObj(seed -> runFaults(seed).network.trace())
        .toList()
        .toString();
  }

  @Tag("controls")
  @Test
  void repeatedForwardedWriteIsCaught() {
    assertThat(conviction(SimPlant.FORWARDED_WRITE_IS_REPEATED)).contains("DUPLICATE_ELEMENT");
  }

  @Tag("controls")
  @Test
  void reorderedPipelineIsCaught() {
    assertThat(conviction(SimPlant.FORWARDED_PIPELINE_IS_REORDERED))
        .containsAnyOf("wrong length", "INTERNAL_INCONSISTENCY");
  }

  private static String conviction(SimPlant plant) {
    return SimSeeds.conviction(plant, 0, SEEDS_TO_CONVICT, ClusterRequestsTest::runFailover);
  }

  private static SimMachines runFaults(long seed) {
    SimulatedCluster cluster = SimulatedCluster.upgraded(seed, SimPlant.NONE, 3);
    SimBursts bursts = new SimBursts(cluster);
    return SimSeeds.run(
        ClusterRequestsTest.class,
        seed,
        () -> {
          cluster.simulation.run(
              () -> {
                cluster.machines.areClientsHeld = true;
                cluster.awaitRedundancy();
                cluster.machines.areClientsHeld = false;
                bursts.run();
                resetNowAndThen(cluster.machines, 5);
              },
              () -> {},
              () -> {});
          assertThat(bursts.isIdle()).as("every request of a burst has ended").isTrue();
          return cluster.machines;
        });
  }

  private static void resetNowAndThen(SimMachines machines, int times) {
    if (times > 0) {
      machines.world.after(
          machines.world.between(0, 1_000 * MS),
          () -> {
            machines.network.resetForwarding();
            resetNowAndThen(machines, times - 1);
          });
    }
  }

  private static void resetDuringPipelines(SimLedgers ledgers) {
    SimMachines machines = ledgers.machines;
    machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    SimulatedGroup group = ledgers.groups.getFirst();
    SimConnection client =
        new SimConnection(machines, SimulatedCluster.nodePort(voterOf(group)), false);
    for (int reset = 0; reset < 30; reset++) {
      List<SimRequest> sent = appendThree(group, client);
      ledgers.simulation.pass(ledgers.world.between(0, 3 * MS));
      machines.network.resetForwarding();
      ledgers.await("the replies", () -> sent.getLast().isOver);
      List<SimRequest> next = appendThree(group, client);
      ledgers.await("a new connection", () -> next.getLast().isOver);

      assertThat(sent).allMatch(SimRequest::isAcknowledged);
    }
  }

  private static SimMachine voterOf(SimulatedGroup group) {
    return group.copies().stream()
        .filter(copy -> !group.holders().contains(copy))
        .findFirst()
        .orElseThrow()
        .machine;
  }

  private static void runFailover(SimPlant plant, long seed) {
    run(plant, seed, ClusterRequestsTest::failOver);
  }

  private static void run(SimPlant plant, long seed, Consumer<SimLedgers> scenario) {
    SimLedgers ledgers = new SimLedgers(seed, plant);
    SimSeeds.run(
        ClusterRequestsTest.class,
        seed,
        () -> {
          ledgers.simulation.runWith(() -> scenario.accept(ledgers));
          return ledgers;
        });
  }

  /// The primary commits one pipeline, whose replies a partition holds up, and dies before the next
  /// arrives. The first must be answered from the receipts, and the second resent.
  private static void failOver(SimLedgers ledgers) {
    SimMachines machines = ledgers.machines;
    SimulatedGroup group = ledgers.groups.getFirst();
    machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    SimMachine primary = SimLedgers.primaryOf(group).machine;
    SimMachine voter = voterOf(group);
    SimConnection client = new SimConnection(machines, SimulatedCluster.nodePort(voter), false);
    List<SimRequest> sent = new ArrayList<>(appendThree(group, client));
    ledgers.await("a forwarding connection", () -> sent.getLast().isOver);

    machines.network.cut(primary, voter, 4_000 * MS);
    sent.addAll(appendThree(group, client));
    ledgers.simulation.pass(100 * MS);
    machines.stopFor(primary, 1_500 * MS, primary::killed);
    sent.addAll(appendThree(group, client));
    ledgers.await("the replies", () -> sent.getLast().isOver);
    machines.network.heal();

    assertThat(sent).allMatch(SimRequest::isAcknowledged);
  }

  private static List<SimRequest> appendThree(SimulatedGroup group, SimConnection client) {
    List<SimRequest> pipeline =
        Stream.generate(() -> new SimRequest(group.machines.history.newAppend(group.key(0))))
            .limit(3)
            .toList();
    client.send(pipeline);
    return pipeline;
  }
}
