package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Workers of a simulated cluster pop from lists in two shards, and the list with the jobs is on
/// another node (ADR 0139).
@ExtendWith(SimSeeds.class)
final class RoutedPopsTest {
  private static final int WORKERS = 4;
  private static final List<String> JOBS = IntStream.range(0, 80).mapToObj(i -> "job" + i).toList();

  /// A worker's one pop during the outage may have a local home, which stores and deletes a
  /// decision.
  @Test
  void popsNeedNoPrepareAndTakeEachJobOnceThroughAFailoverOfTheirHome() {
    run(
        2 * WORKERS,
        ledgers ->
            ledgers.failAtFrame(
                4 + ledgers.world.random.nextInt(8),
                copy -> ledgers.machines.stopFor(copy.machine, 1_500 * MS, copy.machine::killed)));
  }

  @Test
  void popsTakeEachJobOnceThroughConnectionResets() {
    run(
        0,
        ledgers -> {
          for (int reset = 0; reset < 20; reset++) {
            ledgers.simulation.pass(ledgers.world.between(0, 50 * MS));
            ledgers.machines.network.resetForwarding();
          }
        });
  }

  private static void run(int maxNearFrames, Consumer<SimLedgers> fault) {
    TestSeeds.required(1)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimSeeds.run(
              RoutedPopsTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(() -> drainQueue(ledgers, maxNearFrames, fault));
                return ledgers;
              });
        });
  }

  private static void drainQueue(
      SimLedgers ledgers, int maxNearFrames, Consumer<SimLedgers> fault) {
    SimMachines machines = ledgers.machines;
    machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    SimulatedGroup near = ledgers.groups.getFirst();
    SimulatedGroup far = ledgers.groups.getLast();
    SimMachine node = SimLedgers.primaryOf(near).machine;
    while (SimLedgers.primaryOf(far).machine.equals(node)) {
      far.handOver();
      ledgers.simulation.pass(1_000 * MS);
      ledgers.cluster.awaitRedundancy();
    }
    List<SimCommandClient> workers =
        Stream.generate(() -> new SimCommandClient(machines, node)).limit(WORKERS).toList();
    BooleanSupplier areIdle = () -> workers.stream().allMatch(SimCommandClient::isIdle);
    workers.getFirst().ask("RPUSH {" + far.key(0) + "} " + String.join(" ", JOBS), _ -> {});
    ledgers.await("the jobs", areIdle);
    String pop = "BLPOP {" + near.key(0) + "} {" + far.key(0) + "} 0";
    List<Object> taken = new ArrayList<>();
    workers.forEach(worker -> work(worker, pop, 1, taken));
    ledgers.await("the first pops", () -> areIdle.getAsBoolean() && ledgers.isResolved());

    List<SimCopy> decisions = new ArrayList<>();
    near.onTransactionFrame = decisions::add;
    workers.forEach(worker -> work(worker, pop, JOBS.size() / WORKERS - 1, taken));
    fault.accept(ledgers);
    ledgers.await("the other pops", () -> areIdle.getAsBoolean() && !ledgers.isFaultPending());

    assertThat(taken).containsExactlyInAnyOrderElementsOf(JOBS);
    assertThat(decisions)
        .as("frames on the shard of the empty list")
        .hasSizeLessThanOrEqualTo(maxNearFrames);
  }

  private static void work(SimCommandClient worker, String pop, int count, List<Object> taken) {
    if (count > 0) {
      worker.ask(
          pop,
          reply -> {
            taken.add(reply instanceof List<?> keyAndJob ? keyAndJob.getLast() : reply);
            work(worker, pop, count - 1, taken);
          });
    }
  }
}
