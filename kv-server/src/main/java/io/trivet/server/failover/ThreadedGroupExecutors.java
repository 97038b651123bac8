package io.trivet.server.failover;

import io.trivet.storage.time.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The executors of a member's run, on threads of their own.
///
/// Threads: any may submit; one stops them.
public final class ThreadedGroupExecutors implements GroupExecutors {
  private static final int STOP_SECONDS = 5;

  private final ThreadFactory threads;
  private final GroupThread group;
  private final ExecutorService disk;
  private final ExecutorService catchUp;

  /// @param onFailure gets what a task of the group's thread throws
  public ThreadedGroupExecutors(
      String groupId, ThreadFactory threads, Clock clock, Consumer<Throwable> onFailure) {
    this.threads = threads;
    this.group = new GroupThread(groupId, threads, clock::monotonicNs, onFailure);
    this.disk = Executors.newSingleThreadExecutor(this::diskThread);
    this.catchUp = Executors.newCachedThreadPool(threads);
  }

  private Thread diskThread(Runnable work) {
    Thread thread = threads.newThread(work);
    thread.setName("group-disk");
    return thread;
  }

  @Override
  public MemberThreads member() {
    return new MemberThreads(group, disk, work -> ApplyThread.start(work, threads));
  }

  @Override
  public Executor catchUp() {
    return catchUp;
  }

  @Override
  public boolean stop() throws InterruptedException {
    group.close();
    disk.shutdown();
    catchUp.shutdown();
    return disk.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void awaitCatchUp() throws InterruptedException {
    boolean _ = catchUp.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
  }
}
