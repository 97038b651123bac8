package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.agent.AgentStatus;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.raft.group.ResumeWait;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.replication.TransferProgress;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.GroupFacts.Link;
import io.trivet.server.view.GroupFacts.LinkState;
import io.trivet.server.view.GroupFacts.LogEnds;
import io.trivet.server.view.GroupFacts.PrimaryChange;
import io.trivet.server.view.GroupFacts.Standby;
import io.trivet.server.view.GroupFacts.StandbyState;
import io.trivet.storage.log.GroupLog;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What a member with data knows of its group, put together when somebody asks.
record MemberFacts(
    GroupLog log,
    CommitWatermark watermark,
    GroupAgent agent,
    StandbySessions sessions,
    Following following,
    PlannedFailover failover,
    LongSupplier clockNs)
    implements GroupView.DataFacts {

  private static final long NS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);

  @Override
  public GroupFacts facts(
      GroupSettings settings, GroupConfig config, @Nullable PrimaryChange lastChange) {
    AgentStatus status = agent.status();
    long nowNs = clockNs.getAsLong();
    return new GroupFacts(
        settings,
        status.isPrimary() ? GroupFacts.Role.PRIMARY : GroupFacts.Role.STANDBY,
        config.epoch(),
        config.primary(),
        status.isPrimary() ? serves(status, nowNs) : following.isConnected(),
        config.inSync().members().stream().map(Member::node).toList(),
        agent.lease().remainingNs(nowNs) / NS_PER_MS,
        new LogEnds(
            log.firstSequence(),
            log.appendedSequence(),
            log.durableSequence(),
            watermark.committedSequence(),
            following.appliedSequence()),
        standbys(),
        status.isPrimary() ? Link.NONE : link(nowNs),
        failover.stage(),
        lastChange);
  }

  @Override
  public @Nullable ResumeWait waiting() {
    return agent.status().waiting();
  }

  /// Whether a primary answers: with its role alone it holds everything back, or refuses it.
  private boolean serves(AgentStatus status, long nowNs) {
    return status.role() == AgentStatus.Role.SERVING && LeaseWatch.isLeased(agent.lease(), nowNs);
  }

  private List<Standby> standbys() {
    return sessions.progress().stream().map(MemberFacts::standby).toList();
  }

  private static Standby standby(SessionProgress session) {
    StandbyState state =
        switch (session.state()) {
          case JOINING -> StandbyState.JOINING;
          case IMAGE -> StandbyState.COPYING;
          case CATCH_UP, ONLINE -> StandbyState.ONLINE;
        };
    return new Standby(
        session.member().node(),
        state,
        session.writtenSequence(),
        session.durableSequence(),
        session.appliedSequence(),
        session.ackAgeMs(),
        session.lagMs(),
        session.transfer());
  }

  private Link link(long nowNs) {
    if (following.followedEpoch() == 0) {
      return Link.NONE;
    }
    TransferProgress transfer = following.transfer();
    boolean isUp = following.isConnected();
    LinkState state =
        !isUp ? LinkState.CONNECTING : transfer != null ? LinkState.COPYING : LinkState.CONNECTED;
    long copied = transfer == null ? 0 : transfer.doneBytes();
    long whole = transfer == null ? 0 : transfer.totalBytes();
    long downMs = isUp ? 0 : Math.max(1, (nowNs - following.lostNs()) / NS_PER_MS);
    return new Link(state, silenceMs(nowNs), downMs, whole, copied, following.lag(nowNs));
  }

  private long silenceMs(long nowNs) {
    long heardNs = following.heardNs();
    return heardNs == Following.NEVER ? -1 : Math.max(0, (nowNs - heardNs) / NS_PER_MS);
  }
}
