package io.trivet.server.session;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Holds back commands while CLIENT PAUSE, a hand-over or a backup says so. Clients that are held
/// are parked, so nothing of them is decoded meanwhile.
///
/// Threads: any. Bounded by the number of connections, each of which is held once.
public final class ClientPause implements PauseControl {

  /// What is held until when, if anything is.
  private record State(boolean isOn, Scope scope, long untilNs) {
    long leftNs(long nowNs) {
      return isOn ? Math.max(0, untilNs - nowNs) : 0;
    }

    /// For how long it holds a command.
    long leftNs(CommandSpec spec, Transaction transaction, long nowNs) {
      boolean covers =
          scope == Scope.ALL
              || (spec.handler() == FlowHandler.EXEC
                  ? scope == Scope.DATA // its answer waits at the gate, whatever is queued
                      || transaction.queued().stream()
                          .anyMatch(queued -> holds(scope, queued.spec()))
                  : holds(scope, spec));
      return covers ? leftNs(nowNs) : 0;
    }

    /// The same, at least so strict and so long.
    State atLeast(Scope wanted, long forMs, long nowNs) {
      long leftNs = leftNs(nowNs);
      Scope stricter = leftNs > 0 && scope.compareTo(wanted) > 0 ? scope : wanted;
      long forNs = Math.min(MOST_NS, TimeUnit.MILLISECONDS.toNanos(forMs));
      return new State(true, stricter, nowNs + Math.max(leftNs, forNs));
    }
  }

  /// Longer than any process lives, and short enough to be added to a time.
  private static final long MOST_NS = Long.MAX_VALUE / 2;

  private static final long RECENT_WATCH_NS = TimeUnit.SECONDS.toNanos(60);

  private static final State NONE = new State(false, Scope.WRITE, 0);

  private final Clock clock;
  private final ConcurrentLinkedQueue<Runnable> held = new ConcurrentLinkedQueue<>();
  private volatile State ofOperator = NONE;
  private volatile State ofHandOver = NONE;
  private volatile State ofBackup = NONE;
  private volatile State ofWatches = NONE;
  private volatile long lastWatchNs;
  private volatile boolean mayBeOn;

  public ClientPause(Clock clock) {
    this.clock = clock;
    this.lastWatchNs = clock.monotonicNs() - RECENT_WATCH_NS;
  }

  @Override
  public synchronized void pause(Scope scope, long forMs) {
    ofOperator = ofOperator.atLeast(scope, forMs, clock.monotonicNs());
    mayBeOn = true;
  }

  @Override
  public void unpause() {
    ofOperator = NONE;
    resumeAll();
  }

  @Override
  public void extendTo(PauseControl other) {
    State state = ofOperator;
    long leftMs = TimeUnit.NANOSECONDS.toMillis(state.leftNs(clock.monotonicNs()));
    if (leftMs > 0) {
      other.pause(state.scope(), leftMs);
    }
  }

  @Override
  public synchronized void pauseForHandOver(Scope scope, long forMs) {
    ofHandOver = ofHandOver.atLeast(scope, forMs, clock.monotonicNs());
    mayBeOn = true;
  }

  @Override
  public void unpauseAfterHandOver() {
    ofHandOver = NONE;
    resumeAll();
  }

  @Override
  public synchronized void pauseForBackup(long forMs) {
    ofBackup = ofBackup.atLeast(Scope.WRITE, forMs, clock.monotonicNs());
    mayBeOn = true;
  }

  @Override
  public void unpauseAfterBackup() {
    ofBackup = NONE;
    resumeAll();
  }

  /// A WATCH is being executed.
  public void noteWatch() {
    lastWatchNs = clock.monotonicNs();
  }

  /// Holds back only WATCH, for this long. Returns false and does nothing if clients do not use it.
  public synchronized boolean holdWatches(long forMs) {
    long nowNs = clock.monotonicNs();
    if (nowNs - lastWatchNs >= RECENT_WATCH_NS) {
      return false;
    }
    ofWatches = ofWatches.atLeast(Scope.ALL, forMs, nowNs);
    mayBeOn = true;
    return true;
  }

  private boolean isOn() {
    return holdsWrites() || ofWatches.leftNs(clock.monotonicNs()) > 0;
  }

  @Override
  public boolean holdsWrites() {
    long nowNs = clock.monotonicNs();
    return ofOperator.leftNs(nowNs) > 0
        || ofHandOver.leftNs(nowNs) > 0
        || ofBackup.leftNs(nowNs) > 0;
  }

  /// Whether the frames of transactions across shards must wait. They pass an operator's pause,
  /// like any command that began before it, because their keys would stay reserved.
  public boolean holdsFrames() {
    if (!mayBeOn) {
      return false;
    }
    long nowNs = clock.monotonicNs();
    return ofHandOver.leftNs(nowNs) > 0 || ofBackup.leftNs(nowNs) > 0;
  }

  /// Whether a hand-over has come so far that an answer which is made now and depends on data may
  /// never leave. What the writes before it have seen is committed by then.
  public boolean holdsAnswers() {
    State state = ofHandOver;
    return state.scope() != Scope.WRITE && state.leftNs(clock.monotonicNs()) > 0;
  }

  /// Whether CLIENT PAUSE holds writes, or reads, now.
  public boolean isPausedByOperator(boolean forWrites) {
    State state = ofOperator;
    return mayBeOn
        && (forWrites || state.scope() != Scope.WRITE)
        && state.leftNs(clock.monotonicNs()) > 0;
  }

  /// Whether what only reads goes on.
  public boolean letsReadsPass() {
    State state = ofOperator;
    boolean holdsReads = state.scope() != Scope.WRITE && state.leftNs(clock.monotonicNs()) > 0;
    return !holdsReads && !holdsAnswers();
  }

  /// Whether a command must wait now. Costs one read while nothing is paused.
  public boolean holds(CommandSpec spec, Transaction transaction) {
    if (!mayBeOn) {
      return false;
    }
    if (!isOn()) {
      noteEnd();
      return false;
    }
    return leftNs(spec, transaction) > 0;
  }

  /// Resumes the client of a command when a pause is over; `resume` is called on `loop`.
  public void hold(
      CommandSpec spec, Transaction transaction, ScheduledExecutorService loop, Runnable resume) {
    Runnable onLoop = () -> loop.execute(resume);
    held.add(onLoop); // first: the pause may end in between
    var _ =
        loop.schedule(
            () -> {
              if (held.remove(onLoop)) {
                resume.run();
              }
            },
            leftNs(spec, transaction),
            TimeUnit.NANOSECONDS);
  }

  private long leftNs(CommandSpec spec, Transaction transaction) {
    long nowNs = clock.monotonicNs();
    long watchNs = spec.handler() == FlowHandler.WATCH ? ofWatches.leftNs(nowNs) : 0;
    return Math.max(
        Math.max(watchNs, ofOperator.leftNs(spec, transaction, nowNs)),
        Math.max(
            ofHandOver.leftNs(spec, transaction, nowNs),
            ofBackup.leftNs(spec, transaction, nowNs)));
  }

  private synchronized void noteEnd() {
    mayBeOn = isOn();
  }

  /// Takes all out first: a client that another pause holds comes back at once.
  private void resumeAll() {
    List<Runnable> all = new ArrayList<>();
    for (Runnable next = held.poll(); next != null; next = held.poll()) {
      all.add(next);
    }
    all.forEach(Runnable::run);
  }

  private static boolean holds(Scope scope, CommandSpec spec) {
    return spec.has(CommandFlag.WRITE)
        || spec.has(CommandFlag.MAY_REPLICATE)
        || (scope == Scope.DATA && (spec.has(CommandFlag.READONLY) || spec.usesKeyspace()));
  }
}
