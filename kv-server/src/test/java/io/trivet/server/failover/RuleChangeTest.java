package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.storage.key.PlacementRules;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
    TestSeeds.required(1).forEach(this::changeUnderLoad);
    for (long seed = 1; changes == 0 && seed < 10 && !TestSeeds.isReplay(); seed++) {
      changeUnderLoad(seed); // some seeds commit none
    }
    assertThat(changes > 0 || TestSeeds.isReplay()).as("a change was committed").isTrue();
  }

  private void changeUnderLoad(long seed) {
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
  }

  /// A watch is open nearly all the time, and the rule moves about half of the keys.
  @Test
  void shortWatchesCommitWhileARuleMovesTheirKeys() {
    TestSeeds.required(1)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimSeeds.run(
              RuleChangeTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(() -> changeUnderWatches(ledgers));
                return ledgers;
              });
        });
  }

  private static void changeUnderWatches(SimLedgers ledgers) {
    ledgers.machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    List<Watcher> watchers =
        IntStream.range(0, 8).mapToObj(i -> new Watcher(ledgers.machines, "job:" + i)).toList();
    watchers.forEach(Watcher::watch);
    ledgers.await("a first commit", () -> watchers.stream().allMatch(each -> each.commits > 0));

    SimNode home = ledgers.cluster.awake(SimLedgers.primaryOf(ledgers.groups.getFirst()).id);
    PlacementRules basis = home.table.facts().rules();

    home.process
        .runningShards
        .find(1)
        .ruleChanger()
        .change(basis, basis.next(List.of("job:")), _ -> {});
    ledgers.await("the rule", () -> home.table.facts().rules().changes() > basis.changes());
    watchers.forEach(each -> each.isLastRound = true);
    ledgers.await("the last commits", () -> watchers.stream().allMatch(each -> each.isDone));

    assertThat(watchers).flatExtracting(each -> each.failures).isEmpty();
  }

  /// Keeps incrementing its own key, each time 50 ms after a WATCH.
  private static final class Watcher {
    private final SimMachines machines;
    private final SimCommandClient client;
    private final String key;
    private final List<Object> failures = new ArrayList<>();
    private int commits;
    private boolean isLastRound;
    private boolean isDone;

    Watcher(SimMachines machines, String key) {
      this.machines = machines;
      this.client = new SimCommandClient(machines, machines.any());
      this.key = key;
    }

    void watch() {
      client.ask("WATCH " + key, _ -> machines.world.after(50 * MS, this::increment));
    }

    private void increment() {
      client.ask("MULTI", _ -> client.ask("INCR " + key, _ -> client.ask("EXEC", this::executed)));
    }

    private void executed(Object reply) {
      if (reply instanceof List<?> results && results.size() == 1) {
        commits++;
      } else {
        failures.add(reply);
      }
      isDone = isLastRound;
      if (!isDone) {
        watch();
      }
    }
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
