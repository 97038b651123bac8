package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Runs cases on one deployment, injects their event, and collects what fails. A wrong reply or
/// value, or too much memory, is recorded and the run continues; an unhealthy deployment ends it.
final class ScenarioRunner {
  private static final int MAX_FAILURES = 60;
  private static final long SLOW_S = 4;

  /// How long a client is left to reach its wait. A slower one finds its key, which is right too.
  private static final long BLOCKED_MS = 15;

  /// An event comes up to so much later if the data is heavy, so that it can interrupt a transfer.
  private static final long LONG_REQUEST_MS = 2_000;

  private interface Phase {
    void run(TestCase testCase) throws IOException;
  }

  private final Deployment deployment;
  private final Map<Object, String> failures = new ConcurrentHashMap<>();
  private final AtomicLong comparedReplies = new AtomicLong();
  private final AtomicLong cases = new AtomicLong();
  private long reportedMb = Deployment.NODE_MB;

  ScenarioRunner(Deployment deployment) {
    this.deployment = deployment;
  }

  /// Runs cases of one scenario, as many at a time as it allows.
  void runInBatches(List<Sample> samples) throws IOException {
    if (samples.isEmpty()) {
      return;
    }
    Scenario scenario = samples.getFirst().scenario();
    long startNs = System.nanoTime();
    Stream<List<Sample>> alone =
        samples.stream().filter(sample -> sample.command().isKeyless()).map(List::of);
    Stream<List<Sample>> together =
        samples.stream()
            .filter(sample -> !sample.command().isKeyless())
            .gather(Gatherers.windowFixed(scenario.clients()));
    for (List<Sample> batch : Stream.concat(together, alone).toList()) {
      run(batch);
    }
    long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    System.out.printf("matrix: ran %s cases=%d ms=%d%n", scenario, samples.size(), ms);
  }

  /// Runs cases concurrently. They must have the same event.
  void run(List<Sample> samples) throws IOException {
    run(samples, true);
  }

  /// Runs cases without an event, while another client runs light cases one after another.
  void runBeside(List<Sample> samples, Supplier<Sample> light) throws IOException {
    AtomicBoolean isDone = new AtomicBoolean();
    Runnable client =
        () -> {
          try {
            while (!isDone.get()) {
              run(List.of(light.get()), false);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    CompletableFuture<Void> other = CompletableFuture.runAsync(client, Thread.ofPlatform()::start);
    try {
      run(samples, false);
    } finally {
      isDone.set(true);
    }
    other.join();
    try {
      checkHealth(samples);
      deployment.checkNoFailover();
    } catch (IOException | AssertionError e) {
      throw outage(samples, e);
    }
  }

  private void checkHealth(List<Sample> samples) throws IOException {
    deployment.checkHealth();
    long peakMb = deployment.peakMemoryBytes() >> 20;
    assertThat(peakMb).as("the measured memory").isPositive();
    if (peakMb > reportedMb) {
      reportedMb = peakMb;
      recordFailure(samples, "a node used " + peakMb + " MB during " + samples);
    }
  }

  private void recordFailure(Object subject, String failure) {
    failures.put(subject, failure);
    System.out.println("matrix: failed " + failure);
  }

  private AssertionError outage(List<Sample> samples, Throwable cause) {
    System.out.println(deployment.warnings());
    return new AssertionError("outage after " + samples + "\n" + report(), cause);
  }

  private void run(List<Sample> samples, boolean checksHealth) throws IOException {
    List<TestCase> running = new ArrayList<>();
    for (Sample sample : samples) {
      running.add(new TestCase(deployment, sample));
    }
    cases.addAndGet(running.size());
    try {
      deployment.fillCache();
      start(running, "fill", TestCase::fill).join();
      if (samples.stream()
          .anyMatch(sample ->
              sample.scenario().data() == Data.COLD
                  || sample.scenario().server() == Scenario.Server.TIERED)) {
        deployment.unloadKeys();
      }
      send(running, samples);
      start(running, "verify", each -> comparedReplies.addAndGet(each.verify())).join();
      for (TestCase each : running) {
        each.close();
      }
      if (checksHealth) {
        checkHealth(samples);
      }
    } catch (IOException | AssertionError e) {
      throw outage(samples, e);
    }
    assertThat(failures.size()).as(this::report).isLessThan(MAX_FAILURES);
  }

  /// Half of the clients send during the event, and the others after it.
  private void send(List<TestCase> running, List<Sample> samples) throws IOException {
    Event event = samples.getFirst().scenario().event();
    int during = event == Event.NONE ? 0 : (running.size() + 1) / 2;
    List<TestCase> early = running.subList(0, during);
    List<TestCase> late = running.subList(during, running.size());
    if (event != Event.NONE) {
      deployment.checkNoFailover();
    }
    start(early, "open", TestCase::open).join();
    SplittableRandom random = new SplittableRandom(samples.getFirst().seed());
    List<CompletableFuture<Void>> sent = new ArrayList<>();
    for (TestCase each : early) {
      long delayMs = random.nextLong(event == Event.FAILOVER ? 2 * BLOCKED_MS : 1_500);
      sent.add(after(delayMs).thenCompose(_ -> start(List.of(each), "send", TestCase::send)));
    }
    if (event != Event.NONE) {
      boolean isLong = samples.getFirst().scenario().data().isHeavy();
      after(BLOCKED_MS + (isLong ? random.nextLong(LONG_REQUEST_MS) : 0)).join();
      deployment.inject(event);
    }
    start(early, "release", TestCase::release).join();
    sent.forEach(CompletableFuture::join);
    start(late, "open", TestCase::open).join();
    deployment.fillDisk();
    CompletableFuture<Void> rest = start(late, "send", TestCase::send);
    if (samples.stream().anyMatch(sample -> sample.scenario().context() == Context.BLOCKED)) {
      after(BLOCKED_MS).join();
      deployment.freeDisk();
      start(late, "release", TestCase::release).join();
    }
    rest.join();
    deployment.freeDisk();
  }

  private static CompletableFuture<Void> after(long ms) {
    return new CompletableFuture<Void>().completeOnTimeout(null, ms, TimeUnit.MILLISECONDS);
  }

  /// Runs a phase of each case that has not failed, on a thread of its own.
  private CompletableFuture<Void> start(List<TestCase> running, String name, Phase phase) {
    return CompletableFuture.allOf(
        running.stream()
            .filter(each -> !failures.containsKey(each))
            .map(each ->
                CompletableFuture.runAsync(
                    () -> attempt(each, name, phase), Thread.ofPlatform()::start))
            .toArray(CompletableFuture<?>[]::new));
  }

  private void attempt(TestCase testCase, String name, Phase phase) {
    long startNs = System.nanoTime();
    try {
      phase.run(testCase);
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
      if (seconds >= SLOW_S) {
        System.out.printf("matrix: slow %s: %s took %d s%n", testCase, name, seconds);
      }
    } catch (IOException | AssertionError e) {
      String failure =
          testCase + " in " + name + ": " + String.valueOf(e.getMessage()).replace('\n', ' ');
      recordFailure(testCase, failure);
    }
  }

  /// Fails unless all cases have passed.
  void finish() {
    System.out.printf(
        "matrix: cases=%d compared_replies=%d failures=%d peak_mb=%d%n",
        cases.get(), comparedReplies.get(), failures.size(), deployment.peakMemoryBytes() >> 20);
    assertThat(failures.isEmpty()).as(() -> report() + "\n" + deployment.warnings()).isTrue();
    deployment.checkNoFailover();
  }

  private String report() {
    return "Repeat a case with -Dtest=MatrixRegressionTest -Dtrivet.matrix.case=CASE.\n"
        + String.join("\n", new TreeSet<>(failures.values()));
  }
}
