package io.trivet.server.member;

import io.netty.buffer.ByteBufAllocator;
import io.trivet.server.config.Config;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.failover.GroupExecutors;
import io.trivet.server.failover.Interceptor;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.txn.OwnedTxn;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The source of a member's threads, randomness and disks: the system, or a simulation.
///
/// Threads: any.
public interface MemberRuntime {
  /// A new generator that any thread may use, and that is good enough for identities.
  RandomGenerator random();

  /// The storage of the member that has this configuration.
  MemberDisks disks(Config config);

  /// Null without `tier-to`.
  default @Nullable Tier tier() {
    return null;
  }

  /// The allocator of buffers that belong to no single connection.
  ByteBufAllocator allocator();

  /// Makes threads for work that blocks. A simulation has none.
  ThreadFactory threads();

  /// The same for named threads that do not keep the process alive.
  ThreadFactory daemons(String name);

  /// Runs a task that starts or stops something, on a thread of its own.
  void start(String name, Runnable task);

  /// Runs a task with a fixed delay, and returns the action that cancels it.
  Runnable repeat(String name, long delayMs, Runnable task);

  /// Starts up to `count` workers, each with a transaction of its own.
  WorkerPool workers(int count, Supplier<OwnedTxn> transactions);

  /// Starts the executors for one run in a group.
  GroupExecutors groupExecutors(String groupId, Consumer<Throwable> onFailure);

  /// Returns unused memory to the operating system, without waiting.
  void releaseMemory();

  /// Ends the process at once.
  void halt(Throwable cause);

  /// Sees the parts of a member as they are assembled.
  Interceptor interceptor();
}
