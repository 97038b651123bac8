package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds commands while a member of a standalone group changes its role. Sentinel clients reach the
/// new primary a moment before it serves, and would show CLUSTERDOWN to the application.
///
/// Threads: any.
final class HeldCommands {
  /// As long as in a cluster: no common client library waits less than 2 s for a reply.
  private static final long HOLD_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

  private final Clock clock;

  /// Completes when the member has a role again. Null while it has one, and before its first.
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> change;

  @GuardedBy("this")
  private long deadlineNs;

  HeldCommands(Clock clock) {
    this.clock = clock;
  }

  /// The member has lost its role.
  synchronized void changeBegan() {
    change = new CompletableFuture<>();
    deadlineNs = clock.monotonicNs() + HOLD_NS;
  }

  /// The member has a role again.
  synchronized void changeEnded() {
    if (change != null) {
      change.complete(null);
      change = null;
    }
  }

  /// Runs `resume` once on the loop, when the change ends or has taken too long.
  ///
  /// @return false if no change is in progress, or it has taken too long already
  synchronized boolean hold(ScheduledExecutorService loop, Runnable resume) {
    long leftNs = deadlineNs - clock.monotonicNs();
    if (change == null || leftNs <= 0) {
      return false;
    }
    CompletableFuture<Void> released = change.copy();
    var _ = released.thenRunAsync(resume, loop);
    var _ = loop.schedule(() -> released.complete(null), leftNs, TimeUnit.NANOSECONDS);
    return true;
  }
}
