package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.agent.AgentScheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Shows a voter the configurations of its group from the present one on.
///
/// A member that starts applies the quorum's log once more. Shown one by one, the failovers of the
/// past would be counted, and announced to clients, as if they happened now. So nothing is shown
/// before a majority has said what the newest is; if none does for long, what is known here.
///
/// Threads: the group's, but for [#start].
final class VoterWatch {
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

  private final ConfigQuorum quorum;
  private final AgentScheduler group;
  private final Consumer<GroupConfig> shown;
  private GroupConfig newest = GroupConfig.NONE;
  private boolean isShowing;

  VoterWatch(ConfigQuorum quorum, AgentScheduler group, Consumer<GroupConfig> shown) {
    this.quorum = quorum;
    this.group = group;
    this.shown = shown;
  }

  /// Begins to watch, and to ask.
  void start() {
    quorum.watch(config -> group.execute(() -> observed(config)));
    read();
  }

  private void read() {
    quorum.read(reading -> group.execute(() -> answered(reading)));
  }

  private void answered(Reading reading) {
    if (reading instanceof Reading.Confirmed(GroupConfig config)) {
      observed(config);
      beginShowing();
    } else if (!isShowing) {
      group.after(RETRY_NS, this::read);
    }
  }

  private void observed(GroupConfig config) {
    if (config.at().isAfter(newest.at())) {
      if (!isShowing && newest.epoch() == 0) {
        group.after(PATIENCE_NS, this::beginShowing); // from now: the others may start much later
      }
      newest = config;
      if (isShowing) {
        shown.accept(config);
      }
    }
  }

  private void beginShowing() {
    if (!isShowing) {
      isShowing = true;
      shown.accept(newest);
    }
  }
}
