package io.trivet.it.nemesis;

import io.trivet.it.history.History;
import io.trivet.it.history.HistoryCheck;
import io.trivet.it.history.HistoryRecorder;
import io.trivet.it.history.HistoryText;
import io.trivet.it.process.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// One run: a target is started, clients load it, a nemesis haunts it, it heals, all lists are
/// read, and the history is checked.
///
/// Everything is in one folder, `target/nemesis/SEED-*`: history.txt, the members' logs and data.
/// It stays only if something is wrong. Threads: the test thread, and one a client.
final class NemesisRun {
  private static final Path RUNS = Path.of("target", "nemesis").toAbsolutePath();
  private static final long SERVES_WITHIN_MS = 180_000;
  private static final long CALM_MS = 3_000;
  private static final long CALM_WITHIN_MS = 120_000;
  private static final long AFTERMATH_MS = 2_000;
  private static final long LEAST_IN_CALM = 600;
  private static final long LEAST_PER_SECOND = 20;
  private static final int MOST_TIMES = 4;
  private static final long EXPIRY_TOLERANCE_MS = 50;
  private static final double NS_PER_MINUTE = 6e10;

  private final long seed;
  private final long seconds;
  private final List<String> troubles = new ArrayList<>();
  private boolean checksHealth;

  /// Makes a target on a ground.
  @FunctionalInterface
  interface TargetMaker {
    /// @param folder for data and logs, empty
    Target on(Ground ground, Path folder);
  }

  /// @param seconds of faults
  NemesisRun(long seed, long seconds) {
    this.seed = seed;
    this.seconds = seconds;
  }

  /// Also demands that `/ready`, status, doctor and the alerts agree with what the clients see.
  /// Needs a group or a cluster on a ground with links, and promtool.
  NemesisRun withHealthChecks() {
    checksHealth = true;
    return this;
  }

  /// Runs and checks.
  ///
  /// @param ground is closed at the end
  /// @param gaps gets the gaps of this run
  RunReport run(Ground ground, TargetMaker maker, Nemesis nemesis, GapTable gaps)
      throws IOException, InterruptedException {
    long beginNs = System.nanoTime();
    long offsetMs = wallClockOffsetMs();
    HistoryRecorder recorder = new HistoryRecorder(seed);
    boolean isClean = false;
    // Runs of different targets share a seed: none may take away what another has left.
    Path folder = Files.createTempDirectory(Files.createDirectories(RUNS), seed + "-");
    try (ground;
        Target target = maker.on(ground, folder);
        Clients clients = new Clients(ground, target, recorder, seed)) {
      Scene scene = new Scene(ground, target, recorder, clients);
      List<ReadinessCheck.Sample> readiness;
      try (ReadinessMonitor monitor = new ReadinessMonitor(ground, recorder)) {
        playToTheEnd(scene, clients, nemesis, monitor);
        readiness = monitor.samples();
      }
      History history = recorder.history();
      troubles.addAll(ReadinessCheck.of(history, readiness, scene.survivals()));
      gaps.add(history, scene.gaps(), target);
      long stepMs = Math.abs(wallClockOffsetMs() - offsetMs);
      if (stepMs > EXPIRY_TOLERANCE_MS) {
        troubles.add("void: the machine's clock was set by " + stepMs + " ms; repeat the run");
      }
      HistoryCheck check = HistoryCheck.of(history, expiryToleranceMs(scene));
      judge(scene, check);
      RunReport report =
          new RunReport(
              target.name(),
              seed,
              (System.nanoTime() - beginNs) / NS_PER_MINUTE,
              scene.counts(),
              nemesis.summary(),
              check,
              troubles);
      isClean = report.isClean();
      if (!isClean) {
        keep(folder, history, report, target);
      }
      return report;
    } finally {
      if (isClean) {
        Folder.remove(folder);
      }
    }
  }

  /// A run that cannot go on is judged by what it has shown until then.
  private void playToTheEnd(Scene scene, Clients clients, Nemesis nemesis, ReadinessMonitor monitor)
      throws InterruptedException {
    try {
      play(scene, clients, nemesis, monitor);
    } catch (IllegalStateException | UncheckedIOException e) {
      troubles.add("stopped: " + e.getMessage());
      monitor.stop();
      clients.stop();
    }
  }

  private void play(Scene scene, Clients clients, Nemesis nemesis, ReadinessMonitor monitor)
      throws InterruptedException {
    scene.target().start();
    clients.start();
    if (scene.pulse().awaitWrite(SERVES_WITHIN_MS) < 0) {
      throw new IllegalStateException("does not serve: " + scene.pulse().refusals());
    }
    if (!clients.loadLibrary()) {
      throw new IllegalStateException("takes no library: " + scene.pulse().refusals());
    }
    awaitLoad(scene.pulse(), LEAST_IN_CALM / (isFar(scene) ? 10 : 1));
    Pulse.Count calm = scene.pulse().count();
    if (checksHealth) {
      monitor.start();
    }
    haunt(scene, nemesis, calm);
    scene.heal();
    scene.expectWrites();
    if (checksHealth) {
      new HealthProbe(scene).checkUnderFault(seed);
    }
    Nemesis.last(AFTERMATH_MS);
    if (scene.target().isGroup()) {
      scene.expectWhole();
    }
    if (checksHealth) {
      new HealthProbe(scene).checkHealthy();
    }
    monitor.stop();
    clients.stop();
    if (!clients.readAll()) {
      troubles.add("not all lists could be read in the end");
    }
    if (scene.target().isGroup()) {
      scene.expectSameCopies();
    }
    if (scene.target().shards().size() > 1) {
      scene.expectSameMaps();
    }
    nemesis.inspect(scene);
  }

  /// Waits for some seconds in which the clients do so much that faults will meet something.
  private static void awaitLoad(Pulse pulse, long least) throws InterruptedException {
    long beginNs = System.nanoTime();
    Pulse.Count calm;
    do {
      Pulse.Count before = pulse.count();
      Nemesis.last(CALM_MS);
      calm = pulse.count().since(before);
      if ((System.nanoTime() - beginNs) / 1_000_000 > CALM_WITHIN_MS) {
        throw new IllegalStateException("void: before the first fault " + calm);
      }
    } while (calm.acknowledged() < least);
  }

  /// Each client then completes only a few requests per second.
  private static boolean isFar(Scene scene) {
    return scene.ground().roundTripMs() > 0;
  }

  /// Lets the nemesis do its faults, longer on a machine that is slow: a run in which hardly
  /// anything happened proves nothing.
  private void haunt(Scene scene, Nemesis nemesis, Pulse.Count calm) throws InterruptedException {
    long least = LEAST_PER_SECOND * seconds / (isFar(scene) ? 2 : 1);
    long acknowledged = 0;
    for (int time = 0; time < MOST_TIMES && acknowledged < least; time++) {
      nemesis.haunt(scene, System.nanoTime() + seconds * 1_000_000_000);
      acknowledged = scene.pulse().count().since(calm).acknowledged();
    }
    if (acknowledged < least) {
      troubles.add("void: under faults only " + scene.pulse().count().since(calm));
    }
  }

  private void judge(Scene scene, HistoryCheck check) {
    troubles.addAll(scene.troubles());
    scene.pulse().strange().forEach(text -> troubles.add("strange reply: " + text));
    if (check.isUndecided()) {
      troubles.add("undecided: " + check.undecided() + " of " + check.keys() + " keys");
    }
  }

  /// While clocks jump, the times of expiry tell nothing; that nothing comes back still must hold.
  private static long expiryToleranceMs(Scene scene) {
    return scene.counts().containsKey(FaultKind.CLOCK_JUMP)
        ? TimeUnit.DAYS.toMillis(1)
        : EXPIRY_TOLERANCE_MS;
  }

  /// Changes when the machine's clock is set, as after a pause of a virtual machine. Keys expire by
  /// that clock, and the history is timed by the monotonic one.
  private static long wallClockOffsetMs() {
    return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private static void keep(Path folder, History history, RunReport report, Target target)
      throws IOException {
    HistoryText.write(history, folder.resolve("history.txt"));
    Files.writeString(
        folder.resolve("report.txt"), report.ledgerLine() + "\n" + report.failures() + "\n");
    target.members().forEach(Member::kill);
    target.members().forEach(Member::keepData);
  }
}
