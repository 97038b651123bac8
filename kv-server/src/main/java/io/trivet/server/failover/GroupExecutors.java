package io.trivet.server.failover;

import java.util.concurrent.Executor;

/// The executors of one run of a member in its group: [ThreadedGroupExecutors], or a simulation.
///
/// Threads: any may submit; one stops them.
public interface GroupExecutors {
  /// Those that decide the role, wait for the disk and apply the WAL.
  MemberThreads member();

  /// Reads the WAL for standbys that are behind.
  Executor catchUp();

  /// Accepts no more tasks, and waits a bounded time for those of [#member].
  ///
  /// @return whether none of them can still write to the disk
  boolean stop() throws InterruptedException;

  /// Waits a bounded time for the tasks of [#catchUp], after [#stop].
  void awaitCatchUp() throws InterruptedException;
}
