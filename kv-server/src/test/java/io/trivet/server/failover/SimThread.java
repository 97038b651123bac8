package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/// A thread of a simulated process: does what it is given in order, each a little later.
final class SimThread implements Executor {
  private final SimRun run;
  private final boolean usesDisk;
  private final long usualNs;
  private final long rareNs;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private long busyUntilNs;
  private int blocks;

  /// @param usesDisk whether it stands still while the disk does
  SimThread(SimRun run, boolean usesDisk, long usualNs, long rareNs) {
    this.run = run;
    this.usesDisk = usesDisk;
    this.usualNs = usualNs;
    this.rareNs = rareNs;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    run.later(run.world().delayNs(usualNs, rareNs), this::runNext);
  }

  /// Does something now, on this thread.
  void run(Runnable task) {
    run.on(this, task);
  }

  /// Is busy with one thing for so long.
  void busyFor(long durationNs) {
    busyUntilNs = run.world().nowNs() + durationNs;
  }

  /// Starts no task until a stage has completed.
  void blockUntil(CompletionStage<?> stage) {
    blocks++;
    stage.whenComplete((_, _) -> blocks--);
  }

  /// Whether it has nothing to do.
  boolean isIdle() {
    return tasks.isEmpty();
  }

  private void runNext() {
    long goesOnNs = usesDisk ? Math.max(busyUntilNs, run.machine().stalledUntilNs) : busyUntilNs;
    long waitNs = blocks > 0 ? MS : goesOnNs - run.world().nowNs();
    if (waitNs > 0) {
      run.later(waitNs, this::runNext);
      return;
    }
    runOne();
  }

  /// Runs its next task now, if it has one.
  boolean runOne() {
    Runnable task = tasks.poll();
    if (task != null) {
      run(task);
    }
    return task != null;
  }

  /// Drops its tasks.
  void clear() {
    tasks.clear();
  }
}
