package io.trivet.server.cluster.leader;

import io.trivet.raft.Cadence;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapLeader;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.NodeStatus;
import io.trivet.raft.map.Observations;
import io.trivet.raft.map.Obstacle;
import io.trivet.raft.map.Operation;
import io.trivet.raft.map.PlanResult;
import io.trivet.raft.map.Planner;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.view.ChangeReply;
import io.trivet.server.view.ChangeReply.Kind;
import io.trivet.storage.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One leadership of the map's quorum: polls the nodes, and commits operators' requests and the
/// steps of [MapLeader]. All that must outlive it is in the map.
///
/// Invariants: one proposal is in flight, and nothing is planned on a map older than the last one
/// committed here. At most one step is proposed per tick or request, which leaves room for other
/// proposers.
final class LeaderLoop {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);

  /// Between two steps while the cluster changes.
  private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// From a poll to the step that uses its reports, while the cluster changes.
  private static final long REPORTS_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// Between two steps otherwise, and between two polls of all nodes.
  private static final long ROUND_NS = 4 * TICK_NS;

  /// Longer than a first report is awaited.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(7);

  /// Requests that may wait; further ones are told to try again.
  private static final int MOST_WAITING = 64;

  private static final ChangeReply BUSY =
      new ChangeReply(Kind.TRY_AGAIN, "the leader of the cluster map is busy; nothing has changed");

  /// A request that is not answered yet.
  ///
  /// @param isChecked whether the node that it adds has been reached
  /// @param hasFreshReports whether all nodes have been polled for it
  private record Waiting(
      ChangeRequest request,
      String user,
      Consumer<ChangeReply> answered,
      long deadlineNs,
      boolean isChecked,
      boolean hasFreshReports) {
    Waiting checked() {
      return new Waiting(request, user, answered, deadlineNs, true, hasFreshReports);
    }

    Waiting withFreshReports() {
      return new Waiting(request, user, answered, deadlineNs, isChecked, true);
    }
  }

  private final ClusterTable table;
  private final MapQuorum quorum;
  private final LocalNode local;
  private final Consumer<NodeId> poll;
  private final AgentScheduler thread;
  private final Clock clock;
  private final Observer observer;
  private final Progress progress = new Progress();
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private MapLeader.Step step = new MapLeader.Step(null, List.of(), 0);
  private String lastRefusal = "";
  private @Nullable ClusterMap committed;
  private long roundAtNs;

  /// Identifies the pending tick; an earlier one does nothing.
  private long timer;

  private boolean isIdle;
  private boolean isProposing;
  private boolean isOver;

  /// @param poll asks a node for its report
  LeaderLoop(
      ClusterTable table,
      MapQuorum quorum,
      LocalNode local,
      Absences absences,
      Consumer<NodeId> poll,
      AgentScheduler thread,
      Clock clock) {
    this.table = table;
    this.quorum = quorum;
    this.local = local;
    this.poll = poll;
    this.thread = thread;
    this.clock = clock;
    this.observer = new Observer(absences, thread.nowNs());
    this.roundAtNs = thread.nowNs();
  }

  /// Whether this node still leads the quorum with which the loop began; once false, it stays so.
  boolean leads() {
    isOver |= !quorum.equals(local.quorum()) || !quorum.isLeader();
    return !isOver;
  }

  /// Runs now, and again for as long as this node leads.
  void tick() {
    if (!leads()) {
      LOG.info("this node no longer leads the cluster map");
      giveUp(_ -> true);
      return;
    }
    long nowNs = thread.nowNs();
    ClusterMap map = map();
    boolean isRound = nowNs - roundAtNs >= -TICK_NS / 2;
    if (isRound) {
      roundAtNs = nowNs + Cadence.untilNextNs(nowNs, ROUND_NS);
    }
    isIdle = map.isSettled() && waiting.isEmpty() && isReady(map);
    tickAfter(isIdle ? roundAtNs - nowNs : Cadence.untilNextNs(nowNs, TICK_NS));
    poll(map, isRound, nowNs);
    giveUp(each -> nowNs - each.deadlineNs() > 0);
    serveWaiting();
    if (!map.isSettled()) {
      thread.after(REPORTS_NS, this::advance);
    } else if (isRound) {
      advance();
    }
  }

  private void tickAfter(long delayNs) {
    long own = ++timer;
    thread.after(
        delayNs,
        () -> {
          if (own == timer) {
            tick();
          }
        });
  }

  /// A request or a proposal must not wait for the next round.
  private void wake() {
    if (isIdle) {
      isIdle = false;
      tickAfter(Cadence.untilNextNs(thread.nowNs(), TICK_NS));
    }
  }

  private void advance() {
    if (leads()) {
      ClusterMap map = map();
      long nowNs = thread.nowNs();
      progress.follow(map, observer.shards(nowNs), nowNs);
      if (isReady(map)) {
        step(map);
      }
    }
  }

  /// The table gets a committed map only after it is on the disk.
  private ClusterMap map() {
    ClusterMap stored = Objects.requireNonNull(table.facts().map());
    return committed != null && committed.version() > stored.version() ? committed : stored;
  }

  private void poll(ClusterMap map, boolean isRound, long nowNs) {
    Set<NodeId> changing = new HashSet<>();
    for (MapShard shard : map.allShards()) {
      if (map.isElastic() && !shard.isSettled()) {
        changing.addAll(shard.copies());
      }
    }
    for (MapNode node : map.nodes()) {
      if (observer.awaits(node, nowNs) || isRound || changing.contains(node.id())) {
        poll.accept(node.id());
      }
    }
  }

  /// A node has answered a poll.
  void reported(NodeId from, ControlMessage.Report report) {
    MapNode node = map().node(from);
    if (node != null) {
      observer.received(node, report, thread.nowNs());
    }
  }

  private boolean isReady(ClusterMap map) {
    long nowNs = thread.nowNs();
    return !isProposing && map.nodes().stream().noneMatch(node -> observer.awaits(node, nowNs));
  }

  private Observations observe(ClusterMap map) {
    return observer.observe(map, quorum.actualKeepers(), thread.nowNs());
  }

  /// A bug in the planner must not stop one leader after the other, with all their shards (E1).
  private void step(ClusterMap map) {
    MapLeader.Step before = step;
    try {
      step = MapLeader.step(map, observe(map), local.repairAfterMs(), clock.wallMs());
    } catch (RuntimeException e) {
      Obstacle failure = new Obstacle(Obstacle.CLUSTER, "planning failed; see the leader's log");
      step = new MapLeader.Step(null, List.of(failure), 1);
      if (!step.equals(before)) {
        LOG.error("planning failed, so moves and repairs wait; report this as a bug", e);
      }
    }
    MapLog.obstacles(before.obstacles(), step.obstacles());
    ClusterMap next = step.next();
    if (next != null) {
      propose(map, next, _ -> {});
    }
  }

  private void propose(ClusterMap map, ClusterMap next, Consumer<MapOutcome> decided) {
    isProposing = true;
    wake();
    quorum.propose(
        next,
        outcome ->
            thread.execute(() -> {
              isProposing = false;
              note(map, outcome);
              decided.accept(outcome);
            }));
  }

  private void note(ClusterMap before, MapOutcome outcome) {
    if (outcome instanceof MapOutcome.Committed(ClusterMap next)) {
      committed = next;
      MapLog.changes(before, next);
    } else if (outcome instanceof MapOutcome.Refused(String reason)) {
      quorum.catchUp(before);
      if (!reason.equals(lastRefusal)) {
        lastRefusal = reason;
        LOG.info("the metadata voters refused a map, which is planned again reason={}", reason);
      }
    }
  }

  /// Plans a request, and commits it unless it is a dry run.
  void submit(ChangeRequest request, String user, Consumer<ChangeReply> answered) {
    enqueue(new Waiting(request, user, answered, thread.nowNs() + PATIENCE_NS, false, false));
    serveWaiting();
  }

  private void enqueue(Waiting request) {
    if (isOver || waiting.size() >= MOST_WAITING) {
      request.answered().accept(BUSY);
    } else {
      waiting.add(request);
      wake();
    }
  }

  private void giveUp(Predicate<Waiting> isDue) {
    List<Waiting> due = waiting.stream().filter(isDue).toList();
    waiting.removeIf(isDue);
    due.forEach(each -> each.answered().accept(BUSY));
  }

  private void serveWaiting() {
    for (ClusterMap map = map(); !waiting.isEmpty() && isReady(map); map = map()) {
      serve(waiting.remove(), map);
    }
  }

  private void serve(Waiting asked, ClusterMap map) {
    ChangeRequest request = asked.request();
    PlanResult plan = plan(asked, map);
    NodeOffer offer = request.offer();
    if (plan instanceof PlanResult.Refused && !asked.hasFreshReports()) {
      pollAndRetry(asked, map);
    } else if (!(plan instanceof PlanResult.Accepted accepted)) {
      asked.answered().accept(ReplyText.of(request, map, plan, false));
    } else if (offer != null && map.node(offer.id()) == null && !asked.isChecked()) {
      check(asked, offer);
    } else if (request.isDryRun()) {
      asked.answered().accept(ReplyText.of(request, map, plan, false));
    } else {
      propose(
          map,
          accepted.next(),
          outcome -> {
            decided(asked, map, plan, outcome);
            thread.after(REPORTS_NS, this::advance); // starts its moves
          });
    }
  }

  /// Reports can be a round old, so the operator may already have seen an outage end.
  private void pollAndRetry(Waiting asked, ClusterMap map) {
    poll(map, true, thread.nowNs());
    thread.after(
        TICK_NS,
        () -> {
          enqueue(asked.withFreshReports());
          serveWaiting();
        });
  }

  private PlanResult plan(Waiting asked, ClusterMap map) {
    try {
      return asked
          .request()
          .plan(map, new Planner(map, observe(map), asked.user(), clock.wallMs()));
    } catch (RuntimeException e) {
      LOG.error("planning a request failed, so it is refused; report this as a bug", e);
      return new PlanResult.Refused("planning failed; see the log of " + table.self());
    }
  }

  private void check(Waiting asked, NodeOffer offer) {
    local.check(
        offer,
        objection ->
            thread.execute(() -> {
              if (objection == null) {
                enqueue(asked.checked());
                serveWaiting();
              } else {
                asked.answered().accept(new ChangeReply(Kind.REFUSED, objection));
              }
            }));
  }

  private void decided(Waiting asked, ClusterMap map, PlanResult plan, MapOutcome outcome) {
    switch (outcome) {
      case MapOutcome.Committed _ -> {
        step = new MapLeader.Step(null, List.of(), 0); // the request may have removed its obstacles
        asked.answered().accept(ReplyText.of(asked.request(), map, plan, true));
      }
      case MapOutcome.Refused _ -> enqueue(asked); // another map came first
      case MapOutcome.Unknown _ ->
          asked
              .answered()
              .accept(new ChangeReply(Kind.IN_DOUBT, "the metadata voters did not answer in time"));
    }
  }

  /// The answer to CLUSTER PROGRESS. It has every operation that this leader has confirmed.
  ChangeReply progress() {
    ClusterMap map = map();
    long nowNs = thread.nowNs();
    progress.follow(map, observer.shards(nowNs), nowNs);
    ReplyText reply =
        new ReplyText()
            .line("leader", table.self())
            .line("map_version", map.version())
            .line("settled", map.isSettled() ? 1 : 0);
    progress.describe(map, reply);
    Observations seen = observe(map);
    List<String> missing = new ArrayList<>();
    List<String> down = new ArrayList<>();
    for (MapNode node : map.nodes()) {
      if (!seen.isUp(node.id())) {
        down.add(node.id().text());
      }
      if (seen.nodes().get(node.id()) instanceof NodeStatus.Missing(long forMs)) {
        missing.add("node=" + node.id() + ",seconds=" + TimeUnit.MILLISECONDS.toSeconds(forMs));
      }
    }
    List<Obstacle> obstacles = new ArrayList<>(step.obstacles());
    obstacles.addAll(progress.stalls(map, observer.shards(nowNs), nowNs));
    return reply
        .numbered("unreported", down)
        .numbered("missing", missing)
        .line("repair_after", TimeUnit.MILLISECONDS.toSeconds(local.repairAfterMs()))
        .numbered(
            "obstacle",
            obstacles.stream()
                .map(each -> "shard=" + each.shard() + ",reason=" + each.reason())
                .toList())
        .reply();
  }

  LeaderGauges gauges() {
    ClusterMap map = map();
    Operation open = map.openOperation();
    return new LeaderGauges(
        true,
        map.repairs().size(),
        step.blockedRepairs(),
        open == null ? 0 : open.totalMoves() - open.doneMoves(),
        progress.stalledSeconds(thread.nowNs()));
  }
}
