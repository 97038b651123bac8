package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.history.Anomaly;
import io.trivet.it.history.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The harness must see what it looks for, or it proves nothing about anybody: it convicts
/// redis-server with one replica of losing acknowledged writes, and a cluster that is told not to
/// wait for its standbys.
@Tag("nemesis")
final class PositiveControlIT {
  private static final int RUNS = 3;
  private static final int MEMBERS = 3;
  private static final int LEAST_SECONDS = 1;
  private static final long ALONE_MS = 250;
  private static final long TAKEN_OVER_WITHIN_MS = 3_000;
  private static final int SECONDS = Integer.getInteger("trivet.nemesis.control.seconds", 20);
  private static final int CUT_PERCENT =
      Integer.getInteger("trivet.nemesis.control.cutPercent", 50);
  private static final long SEED = Long.getLong("trivet.nemesis.seed", System.nanoTime());

  @Test
  void convictsClusterThatDoesNotWaitForItsStandbysOfLosingAcknowledgedWrites() throws Exception {
    long lost =
        lost(seed -> {
          RunReport report =
              new NemesisRun(seed, LEAST_SECONDS)
                  .run(
                      new NamespaceGround(MEMBERS),
                      PositiveControlIT::carelessCluster,
                      PositiveControlIT::killWhatIsCutOff,
                      new GapTable());
          assertThat(report.troubles()).isEmpty();
          return report;
        });
    assertThat(lost).as("lost by write-policy primary").isPositive();
  }

  /// Without the workers of a queue: they count on the group that they have just made, and its loss
  /// would be a reply that no history can hold.
  private static Target carelessCluster(Ground ground, Path folder) {
    return new TrivetCluster(ground, folder, Set.of(), List.of("write-policy primary"))
        .without(Workload.QUEUE);
  }

  /// A primary that is cut off from the other copy acknowledges what only it has. Each node has its
  /// turn, for the first may lead no shard by then.
  private static void killWhatIsCutOff(Scene scene, long untilNs) throws InterruptedException {
    for (int victim = 1; victim <= MEMBERS; victim++) {
      scene.inject(FaultKind.CUT_FROM_ONE, victim, 0);
      Nemesis.last(ALONE_MS);
      scene.inject(FaultKind.KILL, victim, 0);
      Nemesis.last(TAKEN_OVER_WITHIN_MS);
      scene.heal();
      scene.expectWrites();
      scene.expectWhole();
    }
  }

  @Test
  void convictsRedisWithOneReplicaOfLosingAcknowledgedWrites() throws Exception {
    long lost =
        lost(seed -> {
          Nemesis script =
              (scene, untilNs) ->
                  new ScriptedFailover((RedisPair) scene.target(), new Random(seed), CUT_PERCENT)
                      .haunt(scene, untilNs);
          return new NemesisRun(seed, SECONDS)
              .run(new NamespaceGround(2), RedisPair::new, script, new GapTable());
        });
    assertThat(lost).as("acknowledged writes that redis-server lost").isPositive();
  }

  @FunctionalInterface
  private interface Run {
    RunReport of(long seed) throws Exception;
  }

  /// Runs until something is lost: what was acknowledged in the moment before a kill is chance.
  private static long lost(Run run) throws Exception {
    long lost = 0;
    for (int number = 0; number < RUNS && lost == 0; number++) {
      RunReport report = run.of(SEED + number);
      System.out.println(report.ledgerLine() + "\n" + report.failures());
      lost = report.count(Anomaly.Kind.LOST);
    }
    return lost;
  }
}
