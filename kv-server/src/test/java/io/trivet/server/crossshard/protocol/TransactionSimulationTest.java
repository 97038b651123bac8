package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.crossshard.protocol.SimOperation.append;
import static io.trivet.server.crossshard.protocol.SimOperation.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimWorld;
import io.trivet.testing.TestSeeds;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The real commit protocol on simulated shards under faults (T4 to T14, I27): strict
/// serializability, atomicity, durability, restores, and progress without leftovers.
///
/// `-Dtrivet.seeds=N` runs more seeds, `-Dtrivet.seed=S` that one alone. With a negative seed,
/// drafts are applied in batches.
final class TransactionSimulationTest {
  private static final TestSeeds SEEDS = TestSeeds.required(25);
  private static final int SEEDS_TO_CONVICT = 2_000;

  @Test
  void transactionsAreStrictlySerializableAndLeaveNothingBehind() {
    Map<SimEvent, Long> events = new EnumMap<>(SimEvent.class);
    LongStream negative =
        TestSeeds.isReplay() ? LongStream.empty() : SEEDS.oneIn(2).stream().map(seed -> -1 - seed);
    LongConsumer run =
        seed ->
            runClean(seed).events.forEach((event, count) -> events.merge(event, count, Long::sum));
    negative.forEach(run);
    SEEDS.stream().forEach(run);
    System.out.println(events);
    if (!TestSeeds.isReplay()) {
      assertThat(events.keySet())
          .containsAll(
              EnumSet.complementOf(EnumSet.of(SimEvent.FALLBACK, SimEvent.FINISH_RESUMED))); // rare
    }
  }

  @Test
  void doesTheSameFromTheSameSeed() {
    assertThat(runClean(1).requests.toString()).isEqualTo(runClean(1).requests.toString());
  }

  /// A writer, a reader and a conflicting script, so that both kinds of attempt are hit.
  @ParameterizedTest
  @EnumSource(names = {"CRASH", "DEPOSE", "DISCONNECT", "POWER_CUT"})
  void survivesAFaultAtEveryMessageAndFrame(SimFaults.Kind kind) {
    SimSettings settings = new SimSettings(3, SimLog.Policy.WRITTEN, List.of(kind), 0, 0, 50, 1);
    boolean[] isInjected = {true};
    int point = 0;
    long resumed = 0;
    for (; isInjected[0]; point++) {
      isInjected[0] = false;
      SimCluster cluster = new SimCluster(new SimWorld(0), settings, TransactionPlant.NONE);
      cluster.appliesInBatches = true;
      cluster.faults.schedule(
          point,
          primary -> {
            isInjected[0] = true;
            cluster.faults.inject(kind, primary);
          });
      SimProgram batch =
          SimProgram.batch(append(0, 1), append(2, 5), append(8, 2), append(10, 6), read(16));
      SimProgram script = SimProgram.script(List.of(append(16, 3), read(8), append(0, 4)), 1);
      SimRequest.submit(cluster.shard(1).primary(), batch, _ -> {});
      SimRequest.submit(cluster.shard(3).primary(), script, _ -> {});
      cluster.pass(300 * MS);
      try {
        new SimChecks(cluster).healAndCheck(() -> true);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(kind + " at point " + point + ": " + e, e);
      }
      resumed += cluster.events.getOrDefault(SimEvent.FINISH_RESUMED, 0L);
    }
    assertThat(point).isGreaterThan(40);
    assertThat(resumed > 0).isEqualTo(kind != SimFaults.Kind.DISCONNECT);
  }

  /// The positive control: each bug fails a check in a history that passes without it.
  @Tag("controls")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void isConvicted(TransactionPlant plant) {
    String found = "";
    for (long i = 0; found.isEmpty() && i < SEEDS_TO_CONVICT; i++) {
      long seed = plant == TransactionPlant.RESUMED_FINISH_STARTS_OVER ? -i : i;
      try {
        run(seed, plant);
      } catch (AssertionError e) {
        runClean(seed);
        found = "convicted by seed %d: %.100s".formatted(seed, e.getMessage());
      }
    }
    System.out.println(plant + " " + found);
    assertThat(found).isNotEmpty();
  }

  private static SimCluster runClean(long seed) {
    try {
      return run(seed, TransactionPlant.NONE);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          e
              + "\nreplay: mvn -pl kv-server -am test -Dtest=TransactionSimulationTest"
              + " -Dsurefire.failIfNoSpecifiedTests=false -Dtrivet.seed="
              + seed,
          e);
    }
  }

  private static SimCluster run(long seed, TransactionPlant plant) {
    SimWorld world = new SimWorld(seed);
    SimCluster cluster = new SimCluster(world, SimSettings.random(world.random), plant);
    cluster.appliesInBatches = seed < 0;
    SimClients clients = new SimClients(cluster);
    clients.run();
    new SimChecks(cluster).healAndCheck(clients::isIdle);
    return cluster;
  }
}
