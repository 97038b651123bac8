package io.trivet.server.node;

import io.netty.buffer.ByteBufAllocator;
import io.trivet.server.config.Config;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.failover.GroupExecutors;
import io.trivet.server.failover.Interceptor;
import io.trivet.server.failover.ThreadedGroupExecutors;
import io.trivet.server.member.MemberDisks;
import io.trivet.server.member.MemberRuntime;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.MemoryRelease;
import io.trivet.server.thread.RootTask;
import io.trivet.server.thread.ThreadRoots;
import io.trivet.storage.member.VolatileClones;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import java.security.SecureRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The runtime of a real process: platform threads, secure randomness and the file system.
///
/// Threads: any.
record SystemRuntime(ThreadRoots threads, Clock clock, VolatileClones clones, @Nullable Tier tier)
    implements MemberRuntime {
  @Override
  public RandomGenerator random() {
    return new SecureRandom();
  }

  @Override
  public MemberDisks disks(Config config) {
    return new MemberDirectory(config, clock, threads, clones, tier);
  }

  @Override
  public ByteBufAllocator allocator() {
    return ByteBufAllocator.DEFAULT;
  }

  @Override
  public ThreadFactory daemons(String name) {
    return threads.daemons(name);
  }

  @Override
  public void start(String name, Runnable task) {
    Thread thread = threads.newThread(task);
    thread.setName(name);
    thread.start();
  }

  @Override
  public Runnable repeat(String name, long delayMs, Runnable task) {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(daemons(name));
    var _ =
        timer.scheduleWithFixedDelay(RootTask.of(task), delayMs, delayMs, TimeUnit.MILLISECONDS);
    return timer::shutdownNow;
  }

  @Override
  public WorkerPool workers(int count, Supplier<OwnedTxn> transactions) {
    return new WorkerPool(count, threads, transactions);
  }

  @Override
  public GroupExecutors groupExecutors(String groupId, Consumer<Throwable> onFailure) {
    return new ThreadedGroupExecutors(groupId, threads, clock, onFailure);
  }

  @Override
  public void releaseMemory() {
    daemons("memory").newThread(MemoryRelease::releaseNow).start();
  }

  @Override
  public void halt(Throwable cause) {
    FatalError.halt(cause);
  }

  @Override
  public Interceptor interceptor() {
    return Interceptor.NONE;
  }
}
