package io.trivet.cli.importing;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The end of a live import. All keys are compared while the source works; then, round after round,
/// those that were written meanwhile. Only when a round is short are writes stopped for a last one.
///
/// Threads: one.
final class CutOver {
  private static final long REST_MS = 200;
  private static final int MOST_ATTEMPTS = 5;

  /// @param prompt tells the operator how to ask for it; empty if nobody has to
  /// @param isWanted whether that was done
  record Plan(String prompt, BooleanSupplier isWanted, long maxPauseMs) {}

  private final List<Follower> followers;
  private final List<WriteFence> fences;
  private final Comparison comparison;
  private final Suspects suspects;
  private final Evictions evictions;
  private final Progress progress;

  CutOver(
      List<Follower> followers,
      List<WriteFence> fences,
      Comparison comparison,
      Evictions evictions,
      Progress progress) {
    this.followers = followers;
    this.fences = fences;
    this.comparison = comparison;
    this.suspects = comparison.suspects();
    this.evictions = evictions;
    this.progress = progress;
  }

  /// Returns when the target has taken over, with what to tell the operator.
  String run(Plan plan) throws IOException {
    comparison.compareAll();
    if (!plan.isWanted().getAsBoolean()) {
      progress.say(comparison.summary());
      checkEvictions();
      if (comparison.rejects().count() > 0) {
        progress.say(comparison.rejects().summary());
      }
      progress.say("The target follows the source. " + plan.prompt());
      do {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(REST_MS));
        progress.status("following  %,d ms for a round of writes".formatted(round(true)));
        comparison.rejects();
      } while (!plan.isWanted().getAsBoolean());
    }
    for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
      approach(plan.maxPauseMs());
      if (attempt == 0) {
        progress.say(
            "Cutting over. If this is killed and the source takes no writes, give"
                + WriteFence.waysBack(fences));
      }
      long beganNs = System.nanoTime();
      if (attempt(beganNs, plan.maxPauseMs())) {
        long pausedMs = msSince(beganNs);
        finish();
        return summary(pausedMs);
      }
      progress.say("The last round took too long: the source takes writes again.");
    }
    throw new IOException(
        "no cut-over within %d ms: raise --max-pause".formatted(plan.maxPauseMs()));
  }

  /// Catches up, and compares what was written; returns how long that took.
  private long round(boolean isThorough) throws IOException {
    long beganNs = System.nanoTime();
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    catchUp();
    if (suspects.isUpset()) {
      comparison.compareAll();
    }
    comparison.compare(suspects.doubtful(), () -> true);
    if (isThorough) {
      comparison.compare(suspects.written(), () -> true);
    }
    return msSince(beganNs);
  }

  /// Goes round until a round is short. If writes come faster than their keys can be compared, only
  /// the doubtful ones are.
  private void approach(long maxPauseMs) throws IOException {
    boolean isThorough = true;
    for (long ms, before = Long.MAX_VALUE; (ms = round(isThorough)) > maxPauseMs / 4; before = ms) {
      isThorough &= ms < before * 0.9;
      progress.status("cutting over  a round takes %,d ms, too long for --max-pause".formatted(ms));
    }
    checkEvictions();
    requireNoRejects();
    List<SourceNode> nodes = followers.getFirst().source().twin().primaries();
    for (int part = 0; part < followers.size(); part++) {
      SourceNode followed = followers.get(part).source();
      followed.requirePrimary();
      if (nodes.size() != followers.size() || !nodes.get(part).scope().equals(followed.scope())) {
        throw followed.failure("slots of it have moved: when that is over, begin again");
      }
      if (!nodes.get(part).isSameNode(followed)) {
        throw followed.failure("another node has its slots now: give the command again");
      }
    }
    for (WriteFence fence : fences) {
      fence.requireTight(); // last: the other questions may wait long
    }
    catchUp(); // the questions took their time
  }

  private void checkEvictions() throws IOException {
    evictions.check((_, reason) -> suspects.keyless().add(reason));
    comparison.rejects();
  }

  private void requireNoRejects() throws IOException {
    if (comparison.rejects().areInTheWay()) {
      throw new IOException(
          comparison.rejects().summary()
              + ". No cut-over was made: mend that, or give --accept-rejects, and go on");
    }
  }

  /// Whether the source refuses writes for good, and the target has all that it took.
  private boolean attempt(long beganNs, long maxPauseMs) throws IOException {
    try (Pause pause = new Pause(fences, maxPauseMs, progress)) {
      pause.hold();
      catchUp();
      comparison.compare(suspects.doubtful(), () -> msSince(beganNs) < maxPauseMs);
      if (msSince(beganNs) < maxPauseMs / 2) {
        comparison.compare(suspects.written(), () -> msSince(beganNs) < maxPauseMs / 2);
      }
      if (msSince(beganNs) >= maxPauseMs || suspects.isUpset()) {
        return false;
      }
      pause.refuse();
      catchUp(); // the hold may have run out just before
      comparison.compare(suspects.doubtful(), () -> true);
      if (suspects.isUpset()) {
        return false;
      }
      requireNoRejects();
      return pause.keep();
    }
  }

  /// The cut-over is made, and that is told before anything waits for the target again.
  private void finish() throws IOException {
    progress.say("The target has all writes, and the source takes no more.");
    try {
      for (Follower follower : followers) {
        follower.stop();
      }
      for (WriteFence fence : fences) {
        fence.answerHeld();
      }
      for (Follower follower : followers) {
        follower.finish();
      }
      checkEvictions();
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + ". The cut-over is made all the same: do not import again, but delete the keys"
              + " trivet-import:* of the target. To go back, give"
              + WriteFence.waysBack(fences),
          e);
    }
  }

  private void catchUp() throws IOException {
    for (Follower follower : followers) {
      follower.catchUp();
    }
  }

  private String summary(long pausedMs) {
    StringBuilder text = new StringBuilder(comparison.summary());
    if (suspects.count() > 0) {
      text.append(
          " Up to %,d have taken writes since, which were not compared again."
              .formatted(suspects.count()));
    }
    text.append(
        "%nCut over in %d ms: point the clients to the target now. The source takes no writes; to go back, give"
            .formatted(pausedMs));
    return text + WriteFence.waysBack(fences);
  }

  private static long msSince(long beganNs) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
  }
}
