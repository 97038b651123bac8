package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replication group, a cluster, and a cluster that moves and splits its shards, in network
/// namespaces under faults that seeds choose.
///
/// `.ci/nemesis [cluster|transactions|rules|elastic] RUNS SECONDS SEED KINDS` runs one of them
/// alone and longer; a seed that failed begins with the same faults again. Each run prints its
/// line, and all their sums; one that is not clean leaves its history in
/// integration-tests/target/nemesis/SEED-*. Needs root and promtool, and fails where the machine
/// refuses.
@Tag("nemesis")
final class NemesisIT {
  private static final int MEMBERS = 3;
  private static final long SEED = Long.getLong("trivet.nemesis.seed", System.nanoTime());

  /// Makes what is to be haunted.
  @FunctionalInterface
  private interface Maker {
    Target on(Ground ground, Path folder, Set<FaultKind> kinds, long seed);
  }

  /// One run.
  @FunctionalInterface
  private interface Run {
    RunReport of(NemesisRun run, long seed, GapTable gaps) throws Exception;
  }

  @Test
  void groupLosesNothingAndContradictsNothing() throws Exception {
    check(fixed(TrivetNodes::new), 4, 45);
  }

  @Test
  void clusterLosesNothingAndContradictsNothing() throws Exception {
    check(fixed(TrivetCluster::new), 2, 45);
  }

  /// Short runs without the health checks and the faults that first wait for a healthy cluster.
  @Test
  void transactionsAcrossShardsAreStrictlySerializable() throws Exception {
    check(NemesisIT::transactions, 2, 15);
  }

  @Test
  void rulesChangeUnderLoadAndFaults() throws Exception {
    check(NemesisIT::rules, 2, 25);
  }

  @Test
  void elasticClusterLosesNothingAndLeavesNothingBehind() throws Exception {
    check(NemesisIT::elastic, 2, 45);
  }

  @Test
  void sitesAreLostAndIsolatedWithoutAnAnomaly() throws Exception {
    check(NemesisIT::sites, 2, 25);
  }

  @Test
  void tieredValuesSurviveOutagesOfTheStore() throws Exception {
    check(NemesisIT::tiered, 2, 25);
  }

  /// Runs the nemesis with successive seeds.
  ///
  /// @param runs unless `-Dtrivet.nemesis.runs` sets another number
  /// @param seconds of faults in each, if `-Dtrivet.nemesis.seconds` does not
  private static void check(Run run, int runs, int seconds) throws Exception {
    long endSeed = SEED + Integer.getInteger("trivet.nemesis.runs", runs);
    int wantedSeconds = Integer.getInteger("trivet.nemesis.seconds", seconds);
    RunLedger ledger = new RunLedger();
    for (long seed = SEED; seed < endSeed; seed++) {
      ledger.add(run.of(new NemesisRun(seed, wantedSeconds), seed, ledger.gaps()));
    }
    ledger.close();
    assertThat(ledger.failures()).isEmpty();
  }

  private static Run fixed(Maker maker) {
    return (run, seed, gaps) -> {
      Ground ground = new NamespaceGround(MEMBERS);
      FaultPlan plan = new FaultPlan(seed, FaultKind.on(ground));
      return run.withHealthChecks()
          .run(
              ground,
              (g, folder) -> maker.on(g, folder, plan.kinds(), seed),
              Nemesis.following(plan),
              gaps);
    };
  }

  private static RunReport transactions(NemesisRun run, long seed, GapTable gaps) throws Exception {
    return shortRun(run, seed, gaps, Nemesis::following);
  }

  private static RunReport rules(NemesisRun run, long seed, GapTable gaps) throws Exception {
    return shortRun(run, seed, gaps, plan -> new RuleNemesis(plan, seed));
  }

  private static RunReport sites(NemesisRun run, long seed, GapTable gaps) throws Exception {
    FaultPlan plan =
        new FaultPlan(
            seed,
            EnumSet.of(
                FaultKind.KILL,
                FaultKind.POWER_LOSS,
                FaultKind.PAUSE,
                FaultKind.ISOLATE,
                FaultKind.CUT_FROM_MEMBERS,
                FaultKind.CUT_FROM_ONE,
                FaultKind.RESET_CONNECTIONS));

    List<String> settings = new ArrayList<>(TrivetNodes.chosen(seed));
    if (seed % 3 != 0) {
      settings.addAll(List.of("read-from nearest", "confirmed-reads no"));
    }
    if (seed % 2 == 0) {
      settings.add("primary-zone site1");
    }
    return run.run(
        new NamespaceGround(MEMBERS).separateSites(80, 10),
        (ground, folder) -> TrivetCluster.overSites(ground, folder, plan.kinds(), settings),
        Nemesis.following(plan),
        gaps);
  }

  private static RunReport tiered(NemesisRun run, long seed, GapTable gaps) throws Exception {
    FaultPlan plan =
        new FaultPlan(seed, EnumSet.of(FaultKind.KILL, FaultKind.POWER_LOSS, FaultKind.ISOLATE));
    TierNemesis nemesis = new TierNemesis(Nemesis.following(plan), seed);
    return run.run(
        new NamespaceGround(MEMBERS),
        (ground, folder) ->
            new TrivetCluster(
                ground,
                folder,
                plan.kinds(),
                Stream.concat(TrivetNodes.chosen(seed).stream(), nemesis.settings(folder).stream())
                    .toList()),
        nemesis,
        gaps);
  }

  private static RunReport shortRun(
      NemesisRun run, long seed, GapTable gaps, Function<FaultPlan, Nemesis> nemesis)
      throws Exception {
    Ground ground = new NamespaceGround(MEMBERS);
    FaultPlan plan = new FaultPlan(seed, FaultKind.aimedOn(ground));
    return run.run(
        ground,
        (g, folder) -> new TrivetCluster(g, folder, plan.kinds(), seed),
        nemesis.apply(plan),
        gaps);
  }

  private static RunReport elastic(NemesisRun run, long seed, GapTable gaps) throws Exception {
    Ground ground = new NamespaceGround(ElasticCluster.MOST_NODES);
    FaultPlan plan = new FaultPlan(seed, FaultKind.aimedOn(ground));
    return run.run(
        ground,
        (g, folder) -> new ElasticCluster(g, folder, plan.kinds(), seed),
        new ElasticNemesis(plan, seed),
        gaps);
  }
}
