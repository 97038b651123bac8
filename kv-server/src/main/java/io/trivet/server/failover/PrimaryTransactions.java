package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.CommitPoint;
import io.trivet.server.crossshard.host.HostedEpoch;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbySessions;
import io.trivet.storage.log.GroupLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the primary role to the transactions across shards (ADR 0093). Without a host, every
/// step is done at once.
///
/// Threads: [#start], [#open] and [#stop] on the group's; the rest on any.
final class PrimaryTransactions {
  private final @Nullable TransactionHost host;
  private final GroupLog log;
  private final StandbySessions sessions;
  private final AgentScheduler group;
  private final Executor disk;
  private final Consumer<Throwable> failed;
  private volatile @Nullable HostedEpoch current;

  /// @param failed gets the reason why the records are unreadable
  PrimaryTransactions(
      MemberData data,
      StandbySessions sessions,
      MemberThreads threads,
      Consumer<Throwable> failed) {
    this.host = data.transactions();
    this.log = data.storage().log();
    this.sessions = sessions;
    this.group = threads.group();
    this.disk = threads.disk();
    this.failed = failed;
  }

  /// Restores the reservations of prepared transactions (T7).
  ///
  /// @param serve runs afterwards on the group's thread, unless the epoch has ended by then
  /// @param renew runs there when the shard needs a new epoch, see [HostedEpoch#whenFenced]
  void start(
      GroupConfig appointed, CommitPoint commits, Runnable serve, Consumer<AgentScheduler> renew) {
    int epoch = appointed.epoch();
    HostedEpoch started =
        host == null
            ? null
            : HostedEpoch.of(
                host,
                appointed,
                sequence -> requestDurable(commits, epoch, sequence),
                this::standbysApplied);
    current = started;
    if (started == null) {
      serve.run();
      return;
    }
    Runnable unlessEnded =
        () -> {
          if (started.equals(current)) {
            serve.run();
          }
        };
    started.whenFenced(() -> group.execute(() -> renew.accept(group)));
    started.start(disk, () -> group.execute(unlessEnded), failed);
  }

  private void requestDurable(CommitPoint commits, int epoch, long sequence) {
    commits.wantDurable(epoch, sequence); // first: a standby that joins meanwhile reads it
    log.requestSync();
    sessions.requestSync(sequence);
  }

  private long standbysApplied() {
    return sessions.progress().stream()
        .filter(session -> session.state() == SessionProgress.State.ONLINE)
        .mapToLong(SessionProgress::appliedSequence)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// See [HostedEpoch#open].
  void open() {
    ifRunning(HostedEpoch::open);
  }

  /// See [HostedEpoch#durable].
  void durable(int epoch, long sequence) {
    ifRunning(running -> running.durable(epoch, sequence));
  }

  /// See [HostedEpoch#drain].
  CompletableFuture<?> drain() {
    HostedEpoch running = current;
    return running == null ? CompletableFuture.completedFuture(true) : running.drain();
  }

  /// See [HostedEpoch#admit].
  void admit() {
    ifRunning(HostedEpoch::admit);
  }

  /// See [HostedEpoch#stop].
  ///
  /// @return its [HostedEpoch#release]
  Runnable stop() {
    HostedEpoch ended = current;
    current = null;
    if (ended == null) {
      return () -> {};
    }
    ended.stop();
    return ended::release;
  }

  private void ifRunning(Consumer<HostedEpoch> action) {
    HostedEpoch running = current;
    if (running != null) {
      action.accept(running);
    }
  }
}
