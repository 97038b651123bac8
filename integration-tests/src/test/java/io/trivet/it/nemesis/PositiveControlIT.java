package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.history.Anomaly;
import io.trivet.it.history.Workload;
import io.trivet.it.wire.Wire;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The harness must see what it looks for, or it proves nothing about anybody: it convicts
/// redis-server with one replica of losing acknowledged writes, and a cluster that is told not to
/// wait for its standbys. It also finds each kind of leftover.
@Tag("nemesis")
final class PositiveControlIT {
  private static final int RUNS = 3;
  private static final int MEMBERS = 3;
  private static final int LEAST_SECONDS = 1;
  private static final long ALONE_MS = 250;
  private static final long TAKEN_OVER_WITHIN_MS = 3_000;
  private static final int STRAY_PORT = 7015;
  private static final int LEFTOVERS_MS = 10_000;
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
  void findsLeftoverDirectoriesPortsAndPinnedLogs() throws Exception {
    List<String> found = new ArrayList<>();
    RunReport report =
        new NemesisRun(SEED, LEAST_SECONDS)
            .run(
                new NamespaceGround(MEMBERS),
                (ground, folder) -> new ElasticCluster(ground, folder, Set.of(), SEED),
                (scene, _) -> found.addAll(plantAndFindLeftovers(scene)),
                new GapTable());
    assertThat(report.troubles()).isEmpty();
    assertThat(found)
        .anyMatch(text -> text.equals("n1 has shard-9"))
        .anyMatch(text -> text.equals("n1 has shard-1/incoming"))
        .anyMatch(text -> text.equals("n1 listens on port " + STRAY_PORT))
        .anyMatch(text -> text.matches("n\\d does not prune the WAL of shard 1.*"))
        .noneMatch(text -> text.contains("shard 2"));
  }

  /// A backup that is opened and never read pins its primary's WAL.
  private static List<String> plantAndFindLeftovers(Scene scene) throws InterruptedException {
    scene.expectWhole();
    Target target = scene.target();
    Ground ground = scene.ground();
    Path data = TrivetNodes.data(target.members().getFirst());
    List<Closeable> planted = new ArrayList<>();
    try {
      Files.createDirectories(data.resolve("shard-9"));
      Files.createDirectories(data.resolve("shard-1/incoming"));
      ground.asMember(1, () -> planted.add(new ServerSocket(STRAY_PORT)));
      ground.asClient(() -> {
        for (int member : target.hosts(1)) {
          InetSocketAddress address = ground.client(member, target.portOffset(member, 1));
          Wire wire = Wire.connect(address, LEFTOVERS_MS, LEFTOVERS_MS).login(target.password());
          planted.add(wire::close);
          wire.call("BACKUP", "OPEN");
        }
      });
      List<String> found = new Leftovers(scene).find(LEFTOVERS_MS);
      for (Closeable each : planted) {
        each.close();
      }
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
