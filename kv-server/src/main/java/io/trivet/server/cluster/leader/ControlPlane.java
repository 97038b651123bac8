package io.trivet.server.cluster.leader;

import io.trivet.raft.Cadence;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapQuorum;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.NodeStatus;
import io.trivet.raft.map.Observations;
import io.trivet.raft.map.Planner;
import io.trivet.raft.map.PolicySettings;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.leader.ControlMessage.Answer;
import io.trivet.server.cluster.leader.ControlMessage.Poll;
import io.trivet.server.cluster.leader.ControlMessage.Report;
import io.trivet.server.cluster.leader.ControlMessage.Request;
import io.trivet.server.view.ChangeReply;
import io.trivet.server.view.ChangeReply.Kind;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in changing the cluster: it answers the polls of the map's leader, relays
/// operators' requests to it, and runs the [LeaderLoop] while it leads itself. Below peer version 3
/// it sends nothing, and refuses requests with the name of the lagging node.
///
/// Threads: it works on one; the public methods are for any. Bounded: each relayed request holds up
/// its client.
public final class ControlPlane {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);
  private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long POLL_FRESH_NS = TimeUnit.MILLISECONDS.toNanos(ClusterTable.FRESH_MS);

  /// Longer than a request waits at the leader.
  private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(12);

  private static final List<String> PROGRESS = List.of("PROGRESS");
  private static final ChangeReply NO_LEADER =
      new ChangeReply(
          Kind.TRY_AGAIN,
          "this node knows no leader of the cluster map; nothing has changed. If this persists,"
              + " start a majority of the metadata voters, or run kv cluster recover");

  private final ClusterTable table;
  private final NodeTalk talk;
  private final LocalNode local;
  private final AgentScheduler thread;
  private final Clock clock;
  private final Absences absences = new Absences();
  private final Map<Long, Consumer<ChangeReply>> relayed = new HashMap<>();
  private volatile LeaderGauges gauges = LeaderGauges.NONE;
  private @Nullable LeaderLoop loop;
  private @Nullable NodeId leader;
  private long polledNs;

  /// Begins at the wall clock, so that no answer to an earlier process fits a new request.
  private long nextId;

  /// @param table has a map
  /// @param thread may wait for the disk, and for a plan
  public ControlPlane(
      ClusterTable table, NodeTalk talk, LocalNode local, AgentScheduler thread, Clock clock) {
    this.table = table;
    this.talk = talk;
    this.local = local;
    this.thread = thread;
    this.clock = clock;
    this.nextId = Math.max(0, clock.wallUs());
  }

  /// Runs until its thread ends.
  public void begin() {
    talk.onControl((from, text) -> thread.execute(() -> decode(from, text)));
    thread.execute(this::tick);
  }

  /// Of the last second.
  public LeaderGauges gauges() {
    return gauges;
  }

  /// See [io.trivet.server.view.ClusterChanges#submit].
  public void submit(List<String> arguments, String user, Consumer<ChangeReply> answered) {
    String requester = user.replaceAll("[^ -~]", "?") + " on " + table.self();
    thread.execute(() -> relay(arguments, requester, answered));
  }

  private ClusterMap map() {
    return Objects.requireNonNull(table.facts().map());
  }

  private boolean isUpgraded() {
    return map().peerVersion() >= PeerVersions.WITH_ROSTER;
  }

  private void tick() {
    thread.after(Cadence.untilNextNs(thread.nowNs(), TICK_NS), this::tick);
    absences.look(map(), table.facts()::isHeard, thread.nowNs());
    if (loop != null && !loop.leads()) {
      loop = null;
    }
    MapQuorum quorum = local.quorum();
    if (loop == null && quorum != null && quorum.isLeader() && isUpgraded()) {
      LOG.info("this node leads the cluster map version={}", map().version());
      loop =
          new LeaderLoop(
              table, quorum, local, absences, node -> send(node, new Poll()), thread, clock);
      loop.tick();
    }
    gauges = loop == null ? LeaderGauges.NONE : loop.gauges();
  }

  private void send(NodeId to, ControlMessage message) {
    if (to.equals(table.self())) {
      thread.execute(() -> received(to, message));
    } else {
      talk.sendControl(to, ControlMessage.encode(message));
    }
  }

  private void decode(NodeId from, String text) {
    ControlMessage message;
    try {
      message = ControlMessage.decode(text);
    } catch (IllegalArgumentException e) {
      LOG.warn("dropped an invalid control message node={} reason={}", from, e.getMessage());
      return;
    }
    received(from, message);
  }

  private void received(NodeId from, ControlMessage message) {
    switch (message) {
      case Poll _ -> {
        leader = from;
        polledNs = thread.nowNs();
        List<LocalNode.Primary> primaries = local.primaries();
        send(from, report(primaries));
        recordPolicies(primaries);
      }
      case Report report -> {
        if (loop != null) {
          loop.reported(from, report);
        }
      }
      case Request request -> serve(request, reply -> send(from, new Answer(request.id(), reply)));
      case Answer(long id, ChangeReply reply) -> answer(id, reply);
    }
  }

  private Report report(List<LocalNode.Primary> primaries) {
    ClusterMap map = map();
    List<ShardReport> shards = new ArrayList<>();
    for (LocalNode.Primary primary : primaries) {
      MapShard shard = map.shard(primary.shard());
      Map<NodeId, Long> missingMs = new HashMap<>();
      for (NodeId member : shard == null ? List.<NodeId>of() : shard.members()) {
        Long absentMs = absences.ms(member);
        if (absentMs != null) {
          missingMs.put(member, absentMs);
        }
      }
      shards.add(ShardReport.of(table.self(), primary, missingMs));
    }
    return new Report(local.capacity(), shards);
  }

  /// Keeps each shard's policy in the map, where it outlives the shard's quorum. The next poll
  /// repeats a refused proposal. A primary that is known to be replaced proposes nothing.
  private void recordPolicies(List<LocalNode.Primary> primaries) {
    Map<Integer, CommitPolicy> policies = new HashMap<>();
    for (LocalNode.Primary primary : primaries) {
      ShardFacts shard = table.facts().shard(primary.shard());
      if (shard != null && shard.primary().isOn(table.self())) {
        policies.put(primary.shard(), primary.roster().policy());
      }
    }
    ClusterMap next = PolicySettings.record(map(), policies);
    if (next != null) {
      talk.propose(next);
    }
  }

  private void relay(List<String> arguments, String user, Consumer<ChangeReply> answered) {
    ChangeRequest request;
    try {
      request = arguments.equals(PROGRESS) ? null : ChangeRequest.parse(arguments);
    } catch (IllegalArgumentException e) {
      answered.accept(invalid(e));
      return;
    }
    if (!isUpgraded()) {
      answered.accept(beforeUpgrade(request, user));
    } else if (leader == null || thread.nowNs() - polledNs > POLL_FRESH_NS) {
      answered.accept(NO_LEADER);
    } else {
      long id = nextId++;
      relayed.put(id, answered);
      ChangeReply silence =
          new ChangeReply(
              request == null || request.isDryRun() ? Kind.TRY_AGAIN : Kind.IN_DOUBT,
              leader + ", the leader of the cluster map, did not answer in time");
      send(leader, new Request(id, user, arguments));
      thread.after(request == null ? POLL_FRESH_NS : ANSWER_NS, () -> answer(id, silence));
    }
  }

  private void answer(long id, ChangeReply reply) {
    Consumer<ChangeReply> answered = relayed.remove(id);
    if (answered != null) {
      answered.accept(reply);
    }
  }

  /// The planner names the node that holds the peer version back, given what the gossip knows.
  private ChangeReply beforeUpgrade(@Nullable ChangeRequest request, String user) {
    if (request == null) {
      return new ChangeReply(
          Kind.TRY_AGAIN, "the cluster reports no progress until all nodes have peer version 3");
    }
    ClusterMap map = map();
    Map<NodeId, NodeStatus> nodes = new HashMap<>();
    for (MapNode node : map.nodes()) {
      PeerVersions versions = talk.versionsOf(node.id());
      if (versions != null) {
        nodes.put(node.id(), new Capacity(0, 0, 0, versions).at(node.client(), node.peerAddress()));
      }
    }
    Observations seen = new Observations(nodes, Map.of(), null, false);
    return ReplyText.of(
        request, map, request.plan(map, new Planner(map, seen, user, clock.wallMs())), false);
  }

  private void serve(Request request, Consumer<ChangeReply> answered) {
    if (loop == null || !loop.leads()) {
      answered.accept(NO_LEADER);
    } else if (request.arguments().equals(PROGRESS)) {
      answered.accept(loop.progress());
    } else {
      ChangeRequest change;
      try {
        change = ChangeRequest.parse(request.arguments());
      } catch (IllegalArgumentException e) {
        answered.accept(invalid(e));
        return;
      }
      loop.submit(change, request.user(), answered);
    }
  }

  private static ChangeReply invalid(IllegalArgumentException cause) {
    return new ChangeReply(Kind.INVALID, String.valueOf(cause.getMessage()));
  }
}
