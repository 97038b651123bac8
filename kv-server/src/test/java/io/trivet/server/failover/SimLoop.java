package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.util.List;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/// An event loop of a simulated process, with its connections.
final class SimLoop extends AbstractEventExecutor implements EventLoop {
  private final SimRun run;
  private final SimNetwork network;
  private final int number;
  private final SimThread thread;

  private final Promise<Object> terminated = new DefaultPromise<>(ImmediateEventExecutor.INSTANCE);

  /// @param number among the loops of its process
  SimLoop(SimRun run, SimNetwork network, int number) {
    this.run = run;
    this.network = network;
    this.number = number;
    this.thread = new SimThread(run, false, MS / 20, 2 * MS);
  }

  SimRun run() {
    return run;
  }

  SimNetwork network() {
    return network;
  }

  SimThread thread() {
    return thread;
  }

  /// Does something after a true delay, in its turn.
  void later(long delayNs, Runnable task) {
    run.later(delayNs, () -> thread.execute(task));
  }

  /// Whether it has nothing to do.
  boolean isIdle() {
    return thread.isIdle();
  }

  /// The other ends learn that nobody is here any more.
  void hangUp() {
    run.channels.forEach(SimChannel::hangUp);
  }

  /// Is busy with one thing for so long.
  void busyFor(long durationNs) {
    thread.busyFor(durationNs);
  }

  /// Does something now, as if it were its turn.
  void run(Runnable task) {
    thread.run(task);
  }

  /// Ends: whoever kept something for this loop lets it go.
  void terminate() {
    if (!isTerminated()) {
      for (SimChannel channel : List.copyOf(run.channels)) {
        if (channel.isRegistered() && equals(channel.eventLoop())) {
          run(() -> channel.unsafe().close(channel.unsafe().voidPromise()));
        }
      }
      terminated.setSuccess(this);
    }
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
    if (run.drainLoops != null) {
      run.drainLoops.run();
    }
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  /// Servers iterate over hash maps of their loops, and a seed must replay exactly.
  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    Later later = new Later(command);
    run.laterByOwnClock(unit.toNanos(delay), () -> thread.execute(later::run));
    return later;
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable command, long initialDelay, long delay, TimeUnit unit) {
    Later later = new Later(command);
    again(later, unit.toNanos(initialDelay), unit.toNanos(delay));
    return later;
  }

  private void again(Later later, long waitNs, long delayNs) {
    run.laterByOwnClock(
        waitNs,
        () ->
            thread.execute(() -> {
              if (!later.isCancelled()) {
                later.command.run();
                again(later, delayNs, delayNs);
              }
            }));
  }

  @Override
  public Ticker ticker() {
    return new OwnTicker();
  }

  @Override
  public boolean inEventLoop() {
    return run.isOn(thread);
  }

  @Override
  public boolean inEventLoop(Thread asked) {
    return run.isOn(thread);
  }

  @Override
  public EventLoopGroup parent() {
    return this;
  }

  @Override
  public EventLoop next() {
    return this;
  }

  @Override
  public ChannelFuture register(Channel channel) {
    return register(new DefaultChannelPromise(channel, this));
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    promise.channel().unsafe().register(this, promise);
    return promise;
  }

  @Override
  @Deprecated
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    channel.unsafe().register(this, promise);
    return promise;
  }

  @Override
  public boolean isShuttingDown() {
    return false;
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    return terminated;
  }

  @Override
  public Future<?> terminationFuture() {
    return terminated;
  }

  @Override
  @Deprecated
  public void shutdown() {}

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return terminated.isDone();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }

  /// The machine's clock.
  private final class OwnTicker implements Ticker {
    @Override
    public long initialNanoTime() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return run.machine().monotonicNs();
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
      throw new UnsupportedOperationException();
    }
  }

  /// A task that is to run later, unless it is cancelled.
  private static final class Later extends DefaultPromise<Object>
      implements ScheduledFuture<Object> {
    private final Runnable command;

    private Later(Runnable command) {
      super(ImmediateEventExecutor.INSTANCE);
      this.command = command;
    }

    private void run() {
      if (setUncancellable()) {
        command.run();
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return 0;
    }

    @Override
    public int compareTo(Delayed other) {
      return 0;
    }
  }
}
