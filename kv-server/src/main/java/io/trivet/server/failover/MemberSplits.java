package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.server.cluster.host.OpenClone;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneStatus;
import io.trivet.server.replication.StandbySessions;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member's copy, as the parent or the child of a split.
///
/// Threads: any.
final class MemberSplits implements SplitCopy {
  private final MemberData data;
  private final GroupAgent agent;
  private final StandbySessions sessions;
  private final Following following;
  private final RangeTrim trim;
  private final SplitDriver driver;
  private final AgentScheduler group;

  MemberSplits(
      MemberData data,
      GroupAgent agent,
      StandbySessions sessions,
      Following following,
      RangeTrim trim,
      SplitDriver driver,
      AgentScheduler group) {
    this.data = data;
    this.agent = agent;
    this.sessions = sessions;
    this.following = following;
    this.trim = trim;
    this.driver = driver;
    this.group = group;
  }

  @Override
  public boolean canClone(int epoch) {
    GroupConfig config = agent.status().config();
    return config.epoch() == epoch
        && config.vouchesFor(following.self())
        && data.storage().log().lastEpoch() == epoch
        && following.isWhole()
        && !data.storage().diskReserve().isTouched();
  }

  @Override
  public OpenClone beginClone(int child, int epoch) throws IOException {
    return Objects.requireNonNull(data.clones(), "clones").begin(child, epoch);
  }

  @Override
  public void showClone(@Nullable CloneStatus status, Consumer<CloneRequest> requests) {
    if (following.showClone(status, requests)) {
      group.execute(driver::watch);
    }
  }

  @Override
  public void bootstrapChild(int parent, GroupConfig withSplit) {
    trim.splitFrom(parent, withSplit);
    if (agent.status().config().epoch() == 0) {
      if (withSplit.isPrimary(following.self().node())) {
        group.execute(sessions::expectPromotion);
      }
      agent.foundChild(withSplit);
    }
  }
}
