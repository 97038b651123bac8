package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.netty.buffer.ByteBufAllocator;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.config.Config;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.forward.FaultyForwarding;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.MemberRun;
import io.trivet.server.member.MemberRuntime;
import io.trivet.server.net.Listener;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The threads and the randomness of one run of a simulated member, and the steps of its stop.
final class SimRuntime implements MemberRuntime, GroupExecutors, AgentScheduler, Interceptor {
  final SimProcess process;
  final SimRun run;
  final SimThread diskThread;
  final SimThread readerThread;
  final SimThread workerThread;

  private final SimThread groupThread;
  private final SimThread catchUpThread;
  private final @Nullable SimDisks disks;
  private final @Nullable SimServer server;
  private @Nullable Listener listener;
  private @Nullable WorkerPool workers;
  private @Nullable GroupNode group;

  /// @param copy whose disks it has; null if it is in no group
  /// @param server null if it opens no data
  SimRuntime(SimProcess process, SimRun run, @Nullable SimCopy copy, @Nullable SimServer server) {
    long diskNs = copy == null ? MS : copy.diskNs;
    this.process = process;
    this.run = run;
    this.server = server;
    this.groupThread = new SimThread(run, false, MS / 10, 5 * MS);
    this.workerThread = new SimThread(run, false, MS / 10, 5 * MS);
    this.diskThread = new SimThread(run, true, diskNs, 200 * MS);
    this.catchUpThread = new SimThread(run, true, diskNs, 200 * MS);
    this.readerThread = new SimThread(run, true, MS / 2, 20 * MS);
    this.disks = copy == null ? null : new SimDisks(copy, this);
    process.runtimes.add(this);
  }

  /// Starts a member as `HostedMember` does.
  MemberRun startMember(MemberPlan plan, @Nullable Vote vote, CopyHealth health, Runnable restart)
      throws IOException {
    MemberRun member = MemberRun.recover(process.node(this), plan, vote, health, restart);
    member.join(vote, () -> {});
    member.serve();
    return member;
  }

  MemberRun startWithoutData(MemberPlan plan, @Nullable Vote vote) {
    try {
      return startMember(plan, vote, new CopyHealth(""), () -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Stops the member cleanly. Simulated time passes wherever `leave` would block.
  ///
  /// @param done does not run if the process dies first
  void stopMember(Runnable leave, Simulation.Chapter close, Runnable done) {
    run.later(
        0,
        () -> {
          if (listener != null) {
            process.runBlocking(listener::drain);
          }
          when(
              () -> listener == null || listener.drain().isDone(),
              () -> {
                if (group != null) {
                  group.end();
                }
                when(this::isIdle, () -> finishStop(leave, close, done));
              });
        });
  }

  private void when(BooleanSupplier condition, Runnable task) {
    run.later(
        MS,
        () -> {
          if (condition.getAsBoolean()) {
            task.run();
          } else {
            when(condition, task);
          }
        });
  }

  private boolean isIdle() {
    return process.areLoopsIdle()
        && Stream.of(groupThread, diskThread, catchUpThread, readerThread, workerThread)
            .allMatch(SimThread::isIdle);
  }

  private void finishStop(Runnable leave, Simulation.Chapter close, Runnable done) {
    process.runBlocking(leave::run);
    listener = null;
    if (run.isGone()) {
      return;
    }
    process.runtimes.remove(this);
    try {
      close.tell();
    } catch (IOException e) {
      halt(e);
    }
    boolean isClean = !run.isGone();
    run.end();
    if (isClean) {
      done.run();
    }
  }

  /// The disconnection of the member's clients, for which its disk thread blocks. That thread
  /// starts no further task meanwhile. If it waits within one, no time can pass: the loops and the
  /// worker run at once, and forwarding connections break instead of waiting for their peers.
  CompletableFuture<?> awaitedByDisk(CompletionStage<?> disconnected) {
    CompletableFuture<Object> awaited =
        new CompletableFuture<>() {
          @Override
          public Object join() {
            if (!isDone()) {
              drainLoopsAndWorker();
            }
            if (!isDone()) {
              process.run.channels.stream()
                  .filter(FaultyForwarding::isAccepted)
                  .forEach(SimChannel::receiveEnd);
              drainLoopsAndWorker();
            }
            SimWatch.check(isDone(), "the clients of %s are never disconnected", server);
            return super.join();
          }
        };
    diskThread.blockUntil(disconnected.thenAccept(awaited::complete));
    return awaited;
  }

  private void drainLoopsAndWorker() {
    do {
      process.drainLoops();
    } while (workerThread.runOne());
  }

  /// Frees the native memory after the process has died.
  void abandon() {
    if (listener != null) {
      process.runBlocking(listener::releaseLoops);
    }
    if (workers != null) {
      workers.close();
    }
    if (disks != null) {
      disks.abandon();
    }
  }

  @Override
  public <T> T intercept(Class<T> type, T part) {
    switch (part) {
      case Listener made -> listener = made;
      case GroupNode made -> group = made;
      default -> {}
    }
    return server == null ? part : type.cast(server.intercept(part));
  }

  @Override
  public Interceptor interceptor() {
    return this;
  }

  @Override
  public RandomGenerator random() {
    return run.world().random.split();
  }

  @Override
  public @Nullable SimDisks disks(Config config) {
    return disks;
  }

  @Override
  public ByteBufAllocator allocator() {
    return process.run.allocator;
  }

  @Override
  public ThreadFactory threads() {
    return daemons("unnamed");
  }

  @Override
  public ThreadFactory daemons(String name) {
    return _ -> {
      throw new AssertionError("a simulated member starts a thread: " + name);
    };
  }

  @Override
  public void start(String name, Runnable task) {
    run.later(0, () -> process.runBlocking(task::run));
  }

  /// {@inheritDoc} It is cancelled by the end of the run.
  @Override
  public Runnable repeat(String name, long delayMs, Runnable task) {
    run.laterByOwnClock(
        delayMs * MS,
        () -> {
          task.run();
          repeat(name, delayMs, task);
        });
    return () -> {};
  }

  @Override
  public WorkerPool workers(int count, Supplier<OwnedTxn> transactions) {
    workers = new WorkerPool(workerThread, threads(), transactions.get());
    return workers;
  }

  @Override
  public GroupExecutors groupExecutors(String groupId, Consumer<Throwable> onFailure) {
    return this;
  }

  @Override
  public void releaseMemory() {}

  @Override
  public void halt(Throwable cause) {
    process.exit(cause);
  }

  @Override
  public MemberThreads member() {
    return new MemberThreads(
        this, diskThread, work -> Objects.requireNonNull(server).applier(work));
  }

  @Override
  public Executor catchUp() {
    return catchUpThread;
  }

  @Override
  public boolean stop() {
    return diskThread.isIdle();
  }

  @Override
  public void awaitCatchUp() {}

  @Override
  public long nowNs() {
    return run.machine().monotonicNs();
  }

  @Override
  public void execute(Runnable task) {
    groupThread.execute(task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    run.laterByOwnClock(delayNs, () -> groupThread.execute(task));
  }
}
