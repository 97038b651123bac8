package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.storage.value.Bytes;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// `read-from nearest` in a simulated cluster: histories stay strictly serializable (I39, T16).
@ExtendWith(SimSeeds.class)
final class NearestReadsTest {
  private static final List<Bytes> MOVING_KEYS =
      Stream.of("job:a:1", "job:b:1", "job:c:5", "{a}", "{b}")
          .map(prefix -> Bytes.utf8(prefix + ":string"))
          .toList();

  @Test
  void standbyNeverShowsLessThanAClientMayKnow() {
    SimLedgers ledgers = new SimLedgers(1, SimPlant.NONE);
    run(ledgers.cluster, 1, cluster -> cluster.runWith(_ -> new Script(ledgers).run()));
  }

  /// Clients of the first shard's primary and standby, while frames between the two are delayed.
  private static final class Script {
    private static final String NO_REPLY = "no reply";

    private final SimLedgers ledgers;
    private final SimMachine primary;
    private final SimMachine standby;

    Script(SimLedgers ledgers) {
      this.ledgers = ledgers;
      ledgers.machines.areClientsHeld = true;
      ledgers.settle(CommitPolicy.DEFAULT);
      SimulatedGroup group = ledgers.groups.getFirst();
      primary = SimLedgers.primaryOf(group).machine;
      standby =
          group.holders().stream()
              .map(copy -> copy.machine)
              .filter(each -> !each.equals(primary))
              .findAny()
              .orElseThrow();
    }

    void run() {
      uncommittedWriteStaysHidden();
      watchWaitsForTheCommit();
      readerAgreesWithTheStandbyOnTheOrderOfWrites();
      failedWatchWaitsForTheCommit();
      strictPipelineWaitsForItsLocalCommit();
      leaseExpires();
      ledgers.machines.areClientsHeld = false;
    }

    private void uncommittedWriteStaysHidden() {
      delayFrames(0);
      ledgers.machines.network.cut(standby, primary, 300 * MS);
      assertThat(ask(primary, "SET {b}0 x", 30)).isEqualTo(NO_REPLY);
      assertThat(ask(standby, "EXISTS {b}0", 10)).isEqualTo(NO_REPLY);
    }

    /// The standby puts the first write after the second, so the reader must not see only the
    /// first.
    private void readerAgreesWithTheStandbyOnTheOrderOfWrites() {
      delayFrames(0);
      SimCommandClient reader = new SimCommandClient(ledgers.machines, primary);
      for (String line : List.of("MSET {a}4 0 {b}4 0", "MULTI", "GET {b}4", "GET {a}4")) {
        reader.ask(line, _ -> {});
        ledgers.await("a reply", reader::isIdle);
      }
      delayApplying();
      assertThat(ask(primary, "SET {b}4 1", 5)).isEqualTo(NO_REPLY);
      AtomicReference<Object> read = new AtomicReference<>();
      reader.ask("EXEC", read::set);
      ledgers.simulation.pass(30 * MS);

      SimMachine other = SimLedgers.primaryOf(ledgers.groups.getLast()).machine;
      boolean isWritten = ask(other, "SET {a}4 1", 50).equals("OK");
      assertThat(ask(standby, "GET {b}4", 5)).isEqualTo("0");
      ledgers.await("the reader's reply", reader::isIdle);
      assertThat(read.get()).hasToString(isWritten ? "[1, 1]" : "[1, 0]");
    }

    private void watchWaitsForTheCommit() {
      delayFrames(300);
      assertThat(ask(primary, "SET {b}1 x", 10)).isEqualTo(NO_REPLY);
      assertThat(ask(standby, "EXISTS {b}1", 10)).isEqualTo("0");
      assertThat(ask(primary, "WATCH {b}1", 10)).isEqualTo(NO_REPLY);
    }

    private void failedWatchWaitsForTheCommit() {
      SimCommandClient watcher = new SimCommandClient(ledgers.machines, primary);
      for (String line : List.of("WATCH {b}5", "MULTI", "SET {a}5 1")) {
        watcher.ask(line, _ -> {});
        ledgers.await("a reply", watcher::isIdle);
      }
      delayApplying();
      assertThat(ask(primary, "SET {b}5 1", 5)).isEqualTo(NO_REPLY);
      watcher.ask("EXEC", _ -> {});
      ledgers.await("the failed EXEC", watcher::isIdle);

      assertThat(ask(standby, "EXISTS {b}5", 500)).isEqualTo("1");
    }

    private void delayApplying() {
      delayFrames(0);
      ledgers.groups.getFirst().copy(standby.index).appliesFromNs =
          ledgers.world.nowNs() + 300 * MS;
    }

    private void strictPipelineWaitsForItsLocalCommit() {
      SimulatedGroup other = ledgers.groups.getLast();
      try {
        ledgers
            .cluster
            .awake(primary.id)
            .process
            .config
            .set(List.of(new Setting("forward-ordering", "strict")), ConfigAccess.LOCAL);
      } catch (ConfigSetException e) {
        throw new AssertionError(e);
      }
      SimCommandClient client = new SimCommandClient(ledgers.machines, primary);
      client.ask("DEL {a}2", _ -> {}); // opens its forwarding connection
      ledgers.simulation.pass(1_000 * MS);
      ledgers.machines.network.cut(standby, primary, 300 * MS); // the acknowledgements
      for (String line : List.of("CLIENT REPLY OFF", "SET {b}2 job", "SET {a}2 queued")) {
        client.ask(line, _ -> {});
        ledgers.simulation.pass(20 * MS);
      }
      SimMachine queue = SimLedgers.primaryOf(other).machine;
      assertThat(ask(queue, "EXISTS {a}2", 100)).isEqualTo("0");
      ledgers.simulation.pass(1_000 * MS);
      assertThat(ask(queue, "EXISTS {a}2", 100)).isEqualTo("1");
    }

    private void leaseExpires() {
      delayFrames(1_000);
      assertThat(ask(standby, "EXISTS {b}3", 300)).isEqualTo("0");
      assertThat(ask(standby, "EXISTS {b}3", 100)).isEqualTo(NO_REPLY);
    }

    /// First lets the standby get a lease.
    private void delayFrames(int ms) {
      for (int i = 0; i < 3; i++) {
        assertThat(ask(standby, "EXISTS {b}", 700)).isEqualTo("0");
      }
      ledgers.machines.network.cut(primary, standby, ms * MS);
    }

    private String ask(SimMachine node, String line, int waitMs) {
      AtomicReference<Object> reply = new AtomicReference<>(NO_REPLY);
      new SimCommandClient(ledgers.machines, node).ask(line, reply::set);
      ledgers.simulation.pass(waitMs * MS);
      return reply.get().toString();
    }
  }

  @Tag("simulations")
  @Test
  void readsAreCurrentBesideTransactions() {
    for (long seed : TestSeeds.required(2)) {
      run(
          SimulatedCluster.inZones(seed, SimPlant.NONE),
          seed,
          cluster -> {
            SimRuleChanges clients = new SimRuleChanges(cluster, MOVING_KEYS);
            Simulation.Chapter calm =
                () -> {
                  clients.start();
                  clients.stop(); // a rule change recalls the leases
                  addReaders(cluster);
                  cluster.simulation.pass(6_000 * MS);
                  assertThat(answeredByStandbys(cluster)).isPositive();
                };
            cluster.simulation.runWith(calm, clients::finish);
          });
    }
  }

  @Tag("simulations")
  @Test
  void readsAreCurrentUnderFaultsAndRuleChanges() {
    for (long seed : TestSeeds.required(4)) {
      run(
          SimulatedCluster.inZones(seed, SimPlant.NONE),
          seed,
          cluster -> {
            SimRuleChanges rules = new SimRuleChanges(cluster, MOVING_KEYS);
            Simulation.Chapter start =
                () -> {
                  rules.start();
                  addReaders(cluster);
                  if (seed % 2 == 0) {
                    rules.stop();
                  }
                };
            cluster.simulation.run(start, rules::stop, rules::finish);
          });
    }
  }

  @Tag("simulations")
  @Test
  void readsAreCurrentDuringSplitsAndMoves() {
    for (long seed : TestSeeds.required(2)) {
      run(
          SimulatedCluster.ofOneShard(seed, SimPlant.NONE),
          seed,
          cluster -> cluster.runSplits(false, (_, _) -> {}));
      run(SimulatedCluster.upgraded(seed, SimPlant.NONE, 4), seed, SimulatedCluster::runMoves);
    }
  }

  /// The reads of the other clients mostly follow their pipelined writes to the primary.
  private static void addReaders(SimulatedCluster cluster) {
    for (int i = 0; i < 4; i++) {
      cluster.simulation.start(SimClient.ofMovingKeys(cluster, MOVING_KEYS).onlyReading());
    }
  }

  private static long answeredByStandbys(SimulatedCluster cluster) {
    return cluster.groups.stream()
        .flatMap(group -> group.holders().stream())
        .mapToLong(copy -> copy.server().access().leasedReads().permitted())
        .sum();
  }

  private interface Scenario {
    void run(SimulatedCluster cluster) throws IOException;
  }

  private static void run(SimulatedCluster cluster, long seed, Scenario scenario) {
    cluster.machines.readsNearest = true;
    SimSeeds.run(
        NearestReadsTest.class,
        seed,
        () -> {
          scenario.run(cluster);
          return cluster;
        });
  }
}
