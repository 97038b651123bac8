package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.HistoryRecorder;
import io.trivet.it.history.Verb;
import io.trivet.it.history.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// The clients of a run, each in a thread of its own.
///
/// Threads: the test thread.
final class Clients implements AutoCloseable {
  private static final int COUNT = 12;

  /// Of a cluster this one and those after it are clients of its shards, the others of its nodes.
  private static final int FIRST_OF_SHARDS = 8;

  private static final int PATIENCE_MS = 1000;
  private static final int SHORT_PATIENCE_MS = 250;

  /// FUNCTION LOAD reserves all shards, and still runs when its client has left. On a slow machine,
  /// repeating it every second would build a backlog behind which every repetition times out.
  private static final int LOAD_PATIENCE_MS = 20_000;

  private static final int PATIENCE_ROUND_TRIPS = 12;
  private static final long ENDS_WITHIN_MS = 30_000;
  private static final long INSISTS_FOR_MS = 60_000;

  /// Gives the key groups hash tags, so that no transaction spans shards.
  private static final boolean IS_TAGGED = Boolean.getBoolean("trivet.nemesis.tagged");

  private final Ground ground;
  private final HistoryRecorder recorder;
  private final Target target;
  private final Pulse pulse;
  private final long seed;
  private final KeyWindows keys;
  private final List<LoggedClient> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  Clients(Ground ground, Target target, HistoryRecorder recorder, long seed) {
    this.ground = ground;
    this.recorder = recorder;
    this.target = target;
    this.pulse = new Pulse(target);
    this.seed = seed;
    this.keys = new KeyWindows(target.workloads(), IS_TAGGED);
  }

  /// What they see.
  Pulse pulse() {
    return pulse;
  }

  /// Starts all. Some have little patience: they find a new primary soon.
  void start() {
    for (int lane = 0; lane < COUNT; lane++) {
      LoggedClient client = client(lane, lane % 4 == 3 ? SHORT_PATIENCE_MS : PATIENCE_MS);
      clients.add(client);
      threads.add(Thread.ofPlatform().name("client-" + lane).daemon().start(client));
    }
  }

  /// Leaves all keys for new ones.
  void renewKeys() {
    keys.renew();
  }

  /// Runs a step while no client has a request in flight.
  void whilePaused(Scene.Step step) throws InterruptedException {
    clients.forEach(LoggedClient::pause);
    try {
      step.run();
    } finally {
      clients.forEach(LoggedClient::resume);
    }
  }

  /// Lets all end.
  ///
  /// @throws IllegalStateException if one does not
  void stop() throws InterruptedException {
    clients.forEach(LoggedClient::stop);
    for (Thread thread : threads) {
      thread.join(ENDS_WITHIN_MS);
      if (thread.isAlive()) {
        throw new IllegalStateException(thread.getName() + " does not end");
      }
    }
  }

  /// Loads the library into all shards, and lets the clients call it from then on. Says whether
  /// that was acknowledged.
  boolean loadLibrary() throws InterruptedException {
    boolean isLoaded =
        insist(List.of(Call.of(Verb.LOAD, Workload.ACCOUNTS.key(0))), LOAD_PATIENCE_MS);
    keys.hasLibrary(isLoaded);
    return isLoaded;
  }

  /// Reads all lists once more, up to one that nobody answers. Says whether all were read.
  boolean readAll() throws InterruptedException {
    return insist(keys.lastReads(), PATIENCE_MS);
  }

  private boolean insist(List<Call> calls, int patienceMs) throws InterruptedException {
    LoggedClient client = client(0, patienceMs);
    boolean[] isDone = {false};
    Thread.ofPlatform()
        .name("insisting")
        .daemon()
        .start(() -> {
          ground.enterAsClient();
          isDone[0] = calls.stream().allMatch(call -> client.insist(call, INSISTS_FOR_MS));
          client.disconnect();
        })
        .join();
    return isDone[0];
  }

  @Override
  public void close() {
    clients.forEach(LoggedClient::stop);
  }

  private LoggedClient client(int lane, int patienceMs) {
    Random random = new Random(seed * 31 + lane);
    boolean knowsShards = target.shards().size() > 1 && lane >= FIRST_OF_SHARDS;
    return new LoggedClient(
        ground,
        target,
        recorder,
        keys,
        pulse,
        lane,
        patienceMs + PATIENCE_ROUND_TRIPS * ground.roundTripMs(),
        knowsShards,
        random);
  }
}
