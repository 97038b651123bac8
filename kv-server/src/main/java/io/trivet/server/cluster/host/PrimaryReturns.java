package io.trivet.server.cluster.host;

import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.group.PrimaryReturnRule;
import io.trivet.raft.group.PrimaryReturnRule.Candidate;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Move;
import io.trivet.raft.map.Operation;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns the primaries of a node's shards to their preferred nodes (ADR 0063).
///
/// The preferred node asks, through the gossip, and the present primary hands over when
/// [PrimaryReturnRule] allows it. A node whose primary was moved away on purpose does not ask,
/// until it restarts or an operator rebalances. It keeps that in memory, so a shutdown suspends
/// nothing.
///
/// Threads: the host's; [#wanted] is read by any.
final class PrimaryReturns {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryReturns.class);

  /// Writes are paused for no longer; the return is tried again later.
  private static final long HANDS_OVER_WITHIN_MS = 1_000;

  /// A return has lasted if the preferred copy is primary this long after it.
  private static final long LASTED_NS = TimeUnit.MINUTES.toNanos(10);

  /// For how long a successor that does not serve holds up the returns of other shards.
  private static final long SUCCESSOR_WAIT_NS = TimeUnit.SECONDS.toNanos(10);

  private final ClusterTable table;
  private final Map<Integer, History> histories = new HashMap<>();
  private volatile List<Integer> wanted = List.of();
  private boolean isSettled;

  /// What this process has seen of one shard.
  private static final class History {
    /// The newest epoch in which this node served; 0 once its end has been judged.
    int servedEpoch;

    /// The map's preference when the primary was moved away from here; -1 if it was not.
    long suspendedIn = -1;

    boolean lacksValues;
    int attempts;
    long attemptNs;

    /// The id of the last open operation.
    long operation;

    /// How many of the attempts that operation has requested.
    int operationAttempts;
  }

  PrimaryReturns(ClusterTable table) {
    this.table = table;
  }

  /// The shards whose primary this node asks for.
  List<Integer> wanted() {
    return wanted;
  }

  /// Whether the last look found all primaries on their preferred nodes, and no recent return.
  boolean isSettled() {
    return isSettled;
  }

  /// Notes the roles of the members, and starts at most one planned failover.
  ///
  /// @param takesPrimaries whether this node may ask for any
  /// @param canReadAllValues whether this node reaches all remote values of a shard
  void look(
      ClusterMap map,
      Collection<HostedShard> shards,
      boolean takesPrimaries,
      IntPredicate canReadAllValues,
      long nowNs) {
    List<Integer> asked = new ArrayList<>();
    Map<Candidate, GroupAccess> led = new LinkedHashMap<>();
    boolean isHandingOver = false;
    isSettled = true;
    for (HostedShard hosted : shards) {
      MapShard shard = map.shard(hosted.number);
      GroupAccess group = hosted.group();
      GroupFacts facts = group == null ? null : group.facts();
      if (shard == null || group == null || facts == null) {
        isSettled = false;
        continue;
      }
      History history = histories.computeIfAbsent(hosted.number, _ -> new History());
      note(history, shard, group, facts, nowNs);
      isSettled &=
          history.attempts == 0
              && shard.wantedPrimary().equals(facts.primary())
              && (history.servedEpoch > 0) == table.self().equals(facts.primary());
      isHandingOver |=
          facts.failover() != GroupFacts.Failover.NONE || awaitsSuccessor(history, facts, nowNs);
      ShardIntent intent = hosted.spec == null ? null : hosted.spec.intent();
      RosterStatus status = hosted.rosterStatus();
      if (intent != null && status != null) {
        led.put(candidate(map, hosted, intent, status, history, nowNs), group);
      } else if (intent != null
          && takesPrimaries
          && asks(history, shard, intent, facts)
          && isReadable(history, hosted.number, canReadAllValues)) {
        asked.add(hosted.number);
      }
    }
    wanted = List.copyOf(asked);
    Candidate chosen = PrimaryReturnRule.choose(List.copyOf(led.keySet()), isHandingOver);
    if (chosen != null) {
      handBack(chosen, Objects.requireNonNull(led.get(chosen)), nowNs);
    }
  }

  /// The node has no member of the shard any more.
  void forget(int shard) {
    histories.remove(shard);
  }

  private void note(
      History history, MapShard shard, GroupAccess group, GroupFacts facts, long nowNs) {
    Tenure tenure = Tenure.of(shard.number(), group);
    GroupFacts.PrimaryChange change = facts.lastChange();
    if (tenure != null) {
      history.servedEpoch = tenure.epoch();
      history.suspendedIn = -1;
    } else if (history.servedEpoch > 0
        && change != null
        && change.epoch() > history.servedEpoch
        && !table.self().equals(facts.primary())) {
      history.servedEpoch = 0;
      if (table.self().equals(shard.wantedPrimary()) && (change.isPlanned() || change.isForced())) {
        history.suspendedIn = shard.versions().preferred();
      }
    }
    if (shard.wantedPrimary().equals(facts.primary()) && nowNs - history.attemptNs > LASTED_NS) {
      history.attempts = 0;
      history.operationAttempts = 0;
    }
  }

  /// The successor serves only once its standbys follow it.
  private static boolean awaitsSuccessor(History history, GroupFacts facts, long nowNs) {
    return history.attempts > 0
        && nowNs - history.attemptNs < SUCCESSOR_WAIT_NS
        && facts.role() != GroupFacts.Role.PRIMARY
        && facts.link().state() != GroupFacts.LinkState.CONNECTED;
  }

  private boolean asks(History history, MapShard shard, ShardIntent intent, GroupFacts facts) {
    return table.self().equals(intent.preferredPrimary())
        && facts.role() == GroupFacts.Role.STANDBY
        && history.suspendedIn != shard.versions().preferred();
  }

  private static boolean isReadable(History history, int shard, IntPredicate canReadAllValues) {
    boolean lackedValues = history.lacksValues;
    history.lacksValues = !canReadAllValues.test(shard);
    if (history.lacksValues && !lackedValues) {
      LOG.warn(
          "this node stays standby until it can read all remote values. See kv tier status shard={}",
          shard);
    }
    return !history.lacksValues;
  }

  private Candidate candidate(
      ClusterMap map,
      HostedShard hosted,
      ShardIntent intent,
      RosterStatus status,
      History history,
      long nowNs) {
    NodeId preferred = intent.preferredPrimary();
    Operation open = map.openOperation();
    boolean isRequested =
        open != null
            && preferred != null
            && open.running().contains(new Move.Primary(hosted.number, preferred));
    if (open != null && open.id() != history.operation) {
      history.operation = open.id();
      history.operationAttempts = 0;
    }
    return new Candidate(
        hosted.number,
        hosted.committed,
        intent,
        status.preferredInSyncMs(),
        isRequested ? history.operationAttempts : history.attempts,
        history.attempts == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - history.attemptNs),
        preferred == null || !table.wantsPrimary(preferred, hosted.number),
        isRequested);
  }

  private void handBack(Candidate chosen, GroupAccess group, long nowNs) {
    History history = Objects.requireNonNull(histories.get(chosen.shard()));
    history.attempts++;
    if (chosen.isRequested()) {
      history.operationAttempts++;
    }
    history.attemptNs = nowNs;
    NodeId to = chosen.intent().preferredPrimary();
    FailoverControl.Answer answer =
        group.failovers().begin(new FailoverControl.Request(to, HANDS_OVER_WITHIN_MS, false));
    LOG.info(
        "returning the primary to its preferred node shard={} node={} answer={}",
        chosen.shard(),
        to,
        answer);
  }
}
