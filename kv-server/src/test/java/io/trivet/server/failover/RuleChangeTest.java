package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.testing.TestSeeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Changes of the placement rules in a simulated cluster, with the real storage, replication and
/// request path. The history of the moved keys must be strictly serializable (E9, ADR 0131).
@ExtendWith(SimSeeds.class)
final class RuleChangeTest {
  private int changes;

  @Test
  void nodePortsAnswerEveryRequestWhileRulesChange() {
    TestSeeds.required(1)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimRuleChanges rules = new SimRuleChanges(ledgers.cluster);
          SimSeeds.run(
              RuleChangeTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(
                    () -> {
                      rules.start();
                      ledgers.simulation.pass(4_000 * MS);
                      rules.stop();
                    },
                    () -> changes += rules.finish());
                return rules;
              });
          assertThat(ledgers.machines.history.requests())
              .filteredOn(request -> request.firstKey().toString().startsWith("job:"))
              .isNotEmpty()
              .extracting(request -> request.error)
              .as("seed %d", seed)
              .containsOnly("");
        });
    assertThat(changes > 0 || TestSeeds.isReplay()).as("a change was committed").isTrue();
  }

  /// The rules change before a forwarding connection has asked the successor for the receipts.
  @Tag("simulations")
  @Test
  void aFailoverDuringAChangeLeavesNoPlainWriteInDoubt() {
    TestSeeds.required(4)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimRuleChanges rules = new SimRuleChanges(ledgers.cluster);
          SimSeeds.run(
              RuleChangeTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(
                    () -> killDuringChange(ledgers, rules), () -> changes += rules.finish());
                return rules;
              });
          assertThat(ledgers.machines.history.requests())
              .filteredOn(request -> request.accesses.size() == 1)
              .as("seed %d", seed)
              .isNotEmpty()
              .filteredOn(request -> request.error.startsWith("INDOUBT"))
              .isEmpty();
        });
  }

  private static void killDuringChange(SimLedgers ledgers, SimRuleChanges rules) {
    ledgers.machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    rules.start();
    SimMachines machines = ledgers.machines;
    List<SimServer> primaries =
        ledgers.groups.stream().map(group -> SimLedgers.primaryOf(group).server()).toList();
    ledgers.await(
        "a commit of new rules",
        () -> primaries.stream().anyMatch(each -> each.storage().keyspace().rules().changes() > 0));
    SimMachine victim = machines.any();
    machines.stopFor(victim, 3_000 * MS, victim::killed);
    ledgers.simulation.pass(3_000 * MS);
    rules.stop();
  }

  @Tag("simulations")
  @Test
  void movedKeysSurviveRandomFaults() {
    TestSeeds.required(4)
        .withRegressions(277, 852, 1627, 4198)
        .forEach(seed -> {
          SimulatedCluster cluster = SimulatedCluster.upgraded(seed, SimPlant.NONE, 3);
          SimRuleChanges rules = new SimRuleChanges(cluster);
          SimSeeds.run(
              RuleChangeTest.class,
              seed,
              () -> {
                cluster.simulation.run(rules::start, rules::stop, () -> changes += rules.finish());
                return rules;
              });
        });
    assertThat(changes > 0 || TestSeeds.isReplay()).as("a change was committed").isTrue();
  }

  /// The frames are the prepare, the batches that delete, set the rules and create, and the
  /// cleanup.
  @Tag("simulations")
  @Test
  void aPrimaryMayDieAtAnyFrameOfAChange() {
    TestSeeds.required(4)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimRuleChanges rules = new SimRuleChanges(ledgers.cluster);
          SimSeeds.run(
              RuleChangeTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(
                    () -> killPrimaries(ledgers, rules), () -> changes += rules.finish());
                return rules;
              });
        });
    assertThat(changes > 0 || TestSeeds.isReplay()).as("a change was committed").isTrue();
  }

  private static void killPrimaries(SimLedgers ledgers, SimRuleChanges rules) {
    SimMachines machines = ledgers.machines;
    rules.start();
    for (int round = 0; round < 3; round++) {
      machines.areClientsHeld = false;
      ledgers.simulation.pass(300 * MS);
      machines.areClientsHeld = true;
      ledgers.simulation.pass(200 * MS);
      ledgers.failAtFrame(
          ledgers.world.random.nextInt(9),
          copy ->
              machines.stopFor(
                  copy.machine, ledgers.world.between(MS, 1_500 * MS), copy.machine::killed));
      ledgers.await("the fault", () -> !ledgers.isFaultPending());
      ledgers.simulation.pass(2_500 * MS);
    }
    rules.stop();
  }
}
