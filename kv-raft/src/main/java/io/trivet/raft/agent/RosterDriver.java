package io.trivet.raft.agent;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.group.RosterRule;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.ShardProgress;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Evaluates [RosterRule] for one epoch's primary: it collects the progress that the rule needs,
/// measures its timeouts, and starts the planned failovers that it asks for.
///
/// Nothing here is durable. The next primary evaluates the same rule and continues.
///
/// Threads: the agent's.
final class RosterDriver {
  private static final Logger LOG = LoggerFactory.getLogger(RosterDriver.class);

  /// How long a shard may have four votes, and how long it then waits before it tries again.
  private static final long STALL_NS = AgentTimes.ns(10_000);

  private static final long HAND_OVER_LIMIT_NS = AgentTimes.ns(60_000);

  private final Surroundings world;
  private final Backoff handOverBackoff;
  private final long appointedNs;
  private GroupConfig config;
  private @Nullable ShardIntent intent;
  private RaftMembership membership = RaftMembership.UNKNOWN;
  private @Nullable RosterStep step;
  private @Nullable RosterStatus status;

  /// Whether the step is `Done`, which only another configuration or intent changes.
  private boolean isDone;

  private @Nullable Member preferred;
  private long preferredSinceNs;
  private long fourVotesSinceNs;
  private long grantNotBeforeNs;
  private long handOverNotBeforeNs;

  RosterDriver(Surroundings world, GroupConfig appointed) {
    long nowNs = world.scheduler().nowNs();
    this.world = world;
    this.config = appointed;
    this.handOverBackoff =
        new Backoff(world.random(), AgentTimes.ns(world.times().handOverMs()), HAND_OVER_LIMIT_NS);
    this.appointedNs = nowNs;
    this.fourVotesSinceNs = nowNs;
    this.grantNotBeforeNs = nowNs;
    this.handOverNotBeforeNs = nowNs;
  }

  /// A newer configuration of this epoch.
  void observed(GroupConfig newer) {
    long nowNs = world.scheduler().nowNs();
    if (!hasFourVotes(config)) {
      fourVotesSinceNs = nowNs;
    } else if (!hasFourVotes(newer) && isStalled(nowNs)) {
      grantNotBeforeNs = nowNs + STALL_NS;
    }
    config = newer;
    isDone = false;
    watchPreferred(nowNs);
  }

  /// The newest intent that this node knows.
  void intend(ShardIntent newest) {
    intent = newest;
    isDone = false;
    watchPreferred(world.scheduler().nowNs());
  }

  /// The result of the last evaluation; null without a roster or an intent.
  @Nullable RosterStatus status() {
    return status;
  }

  /// The next step; null without an intent. A new primary first gets a moment to begin serving,
  /// because clients wait for that and the first evaluation loads many classes.
  @Nullable RosterStep evaluate(long nowNs, boolean isServing) {
    ShardIntent wanted = intent;
    boolean isStarting =
        !isServing && nowNs - appointedNs < AgentTimes.ns(world.times().handOverMs());
    if (wanted == null || isStarting) {
      return null;
    }
    RosterStep next = isDone ? Objects.requireNonNull(step) : decide(wanted, nowNs);
    ShardState shard = config.shard();
    if (shard != null) {
      long inSyncMs = preferred == null ? 0 : (nowNs - preferredSinceNs) / AgentTimes.ns(1);
      boolean isSettled = isDone || isSettled(shard.roster());
      status =
          new RosterStatus(
              shard, isSettled, next, inSyncMs, config.at().version(), config.policy());
    }
    return next;
  }

  private RosterStep decide(ShardIntent wanted, long nowNs) {
    ShardState shard = config.shard();
    if (shard != null && !isSettled(shard.roster())) {
      membership = world.quorum().membership();
    }
    RosterStep next = RosterRule.next(config, wanted, progress(wanted, nowNs));
    isDone = next instanceof RosterStep.Done;
    if (!next.equals(step)) {
      step = next;
      LOG.atLevel(RosterStepText.isRoutine(next) ? Level.DEBUG : Level.INFO)
          .log("{} config={} map={}", RosterStepText.of(next), config.at(), wanted.mapVersion());
    }
    return next;
  }

  /// The version of the intent that [#evaluate] has used.
  long mapVersion() {
    return Objects.requireNonNull(intent, "intent").mapVersion();
  }

  /// Asks the server for a planned failover, unless it was asked a short time ago.
  void handOver(NodeId to, long nowNs) {
    if (nowNs - handOverNotBeforeNs >= 0) {
      handOverNotBeforeNs = nowNs + handOverBackoff.nextNs();
      world.listener().handOverWanted(to);
    }
  }

  /// A settled roster stays so, and the Raft leader is not asked about it again.
  private boolean isSettled(Roster roster) {
    return roster.newcomer() == null && membership.matches(roster);
  }

  private ShardProgress progress(ShardIntent wanted, long nowNs) {
    Roster roster = config.roster();
    Set<NodeId> archiveSources = new HashSet<>();
    Set<NodeId> backlogged = new HashSet<>();
    if (roster != null) {
      for (NodeId copy : roster.copies()) {
        if (!wanted.copies().contains(copy) && world.replica().isArchiveSource(copy)) {
          archiveSources.add(copy);
        }
        if (world.replica().hasBacklog(copy)) {
          backlogged.add(copy);
        }
      }
    }
    return new ShardProgress(
        membership, archiveSources, backlogged, isStalled(nowNs), nowNs - grantNotBeforeNs < 0);
  }

  private boolean isStalled(long nowNs) {
    return hasFourVotes(config) && nowNs - fourVotesSinceNs >= STALL_NS;
  }

  private static boolean hasFourVotes(GroupConfig config) {
    Roster roster = config.roster();
    return roster != null && roster.voters().size() > Roster.VOTES;
  }

  private void watchPreferred(long nowNs) {
    NodeId node = intent == null ? null : intent.preferredPrimary();
    Member inSync = node == null ? null : config.inSync().find(node);
    if (!Objects.equals(inSync, preferred)) {
      preferred = inSync;
      preferredSinceNs = nowNs;
    }
  }
}
