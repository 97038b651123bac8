package io.trivet.server.route;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Session;
import io.trivet.server.session.ShardError;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServingState;
import io.trivet.storage.value.Bytes;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides where each request of one client is executed: [#route] is the only such decision.
///
/// | client | rules |
/// |---|---|
/// | of a single node or a standalone group | [RoleRules] |
/// | of a shard port | [ClusterRules], then [ShardPortRouter] |
/// | of another node | [ClusterRules] |
/// | of the node port | [NodePortRouter], then [ClusterRules] if the member is local |
///
/// It does no I/O and executes nothing. Limits of memory and disk are checked afterwards, by the
/// member that was chosen.
///
/// Threads: the session's event loop.
public final class Router {
  /// How long requests wait for a primary: several client libraries show CLUSTERDOWN to the user at
  /// once, and no common one waits less than 2 s for a reply.
  public static final long WAIT_MS = 1_500;

  private final Session session;

  private final @Nullable ClusterRules cluster;
  private @Nullable NodePortRouter nodePort;
  private @Nullable ShardPortRouter shardPort;

  /// The previous route, if it waited for a primary.
  private Route.Wait.@Nullable Primary waiting;

  /// The router of a client that has just connected.
  public Router(Session session) {
    this.session = session;
    ClusterAccess access = session.server().cluster();
    this.cluster = access == null ? null : new ClusterRules(access, session);
  }

  /// From now on requests may go to any member, on this node or another.
  public void forNodePort(LocalShards members, InFlight inFlight) {
    nodePort = new NodePortRouter(session, members, inFlight);
  }

  /// From now on requests for keys that a placement rule has moved are forwarded.
  ///
  /// @param forwarders called before the first of them; returns null while the node cannot forward
  public void forShardPort(Function<LocalShards, @Nullable InFlight> forwarders) {
    shardPort = new ShardPortRouter(session, forwarders);
  }

  private NodePortRouter forwarding() {
    return nodePort != null ? nodePort : Objects.requireNonNull(shardPort).remote();
  }

  /// A request of the node port's client has written to a shard that [#route] did not name.
  public void wroteTo(int shard) {
    forwarding().wroteTo(shard);
  }

  /// A blocking pop from the first ready key of several shards has been answered.
  ///
  /// @param source the key that it has popped from; null after a timeout or an error
  public void popped(Call pop, @Nullable Bytes source, long replyBytes) {
    if (nodePort != null) {
      nodePort.popped(pop, source, replyBytes);
    }
  }

  /// Routes a request again that a shard did not execute, because a split has changed its slots.
  ///
  /// @param queue of an EXEC; else empty
  /// @param assumed the slots that the shard had when the request was first routed
  /// @return never a route to a local member; [Route.Wait.Primary] while a slot has no shard
  public Route reroute(
      CommandSpec spec, Request request, Transaction queue, SlotRange assumed, ClusterFacts facts) {
    return forwarding().reroute(spec, request, queue, assumed, facts);
  }

  /// A refusal by the session's member, in the words for the client's port.
  public static CommandError worded(CommandError refusal, Session session) {
    ClusterAccess access = session.server().cluster();
    if (access == null) {
      return RoleRules.worded(refusal, session);
    }
    return session.entrance().joinsSlots()
        ? ShardError.of(refusal, session.member().shard(), access.facts())
        : refusal;
  }

  /// The route of a request that the session is allowed to run. After [Route.Wait] the same request
  /// must be routed again.
  public Route route(CommandSpec spec, Request request) {
    ClusterRules rules = cluster;
    if (rules == null) {
      return withoutCluster(spec, request);
    }
    NodePortRouter port = nodePort;
    Route route =
        port == null ? atMember(rules, spec, request) : fromNodePort(port, rules, spec, request);
    if (route instanceof Route.Wait.Primary wait) {
      return limited(wait);
    }
    if (waiting != null) {
      waiting = null;
    }
    return route;
  }

  private Route withoutCluster(CommandSpec spec, Request request) {
    LocalMember member = session.member();
    GroupAccess group = member.server().group();
    ServingState serving = group.serving();
    if (serving instanceof ServingState.Serving) {
      return Route.Local.of(member);
    }
    CommandError refusal = RoleRules.refusal(serving, spec, request, session);
    if (serving instanceof ServingState.Standby || serving.equals(ServingState.CUT_OFF)) {
      session.stray().judged(spec, refusal != null);
    }
    if (refusal == null) {
      return Route.Local.of(member);
    }
    long leftMs = WAIT_MS - group.unsettledMs();
    if (refusal.isOfRole() && leftMs > 0) {
      return new Route.Wait.Role(leftMs);
    }
    CommandError worded = RoleRules.worded(refusal, session);
    return worded.text().startsWith("MOVED ") || worded.text().startsWith("REDIRECT ")
        ? new Route.Redirect(worded)
        : new Route.Refuse.Rejected(worded);
  }

  private Route atMember(ClusterRules rules, CommandSpec spec, Request request) {
    if (session.identity().isCrossShard()) {
      return rules.routeAtHome(session.member(), spec, request);
    }
    if (session.identity().isForStandby() && !session.inTransaction()) {
      return Route.Local.of(session.member()); // which checks its lease and its slots itself
    }
    Route route = rules.route(session.member(), spec, request);
    boolean isRefused = !(route instanceof Route.Local);
    if ((isRefused || spec.handler() == FlowHandler.EXEC) && isStandbyOfAll()) {
      session.stray().judged(spec, isRefused);
      return route; // its clients must find the primary, which has every slot
    }
    return shardPort == null ? route : shardPort.route(rules, route, spec, request);
  }

  /// Whether this is the standby's port of a cluster's only shard, which clients of Sentinel can
  /// use.
  private boolean isStandbyOfAll() {
    ClusterAccess access = session.server().cluster();
    return session.entrance() == Entrance.MEMBER
        && session.server().group().serving() instanceof ServingState.Standby
        && access != null
        && access.facts().shards().size() == 1;
  }

  private static Route fromNodePort(
      NodePortRouter port, ClusterRules rules, CommandSpec spec, Request request) {
    Route placed = port.route(spec, request);
    if (!(placed instanceof Route.Local local)) {
      return placed;
    }
    Route route = rules.route(port.member(local), spec, request);
    if (route instanceof Route.Local) {
      return route;
    }
    Route again = port.route(spec, request); // the member may have stepped down meanwhile
    return again instanceof Route.Local ? route : again;
  }

  /// The time counts from the first wait of a request. Another node never waits here: it retries.
  private Route limited(Route.Wait.Primary wait) {
    Route.Wait.Primary first = waiting;
    Route.Wait.Primary next =
        first == null ? wait : new Route.Wait.Primary(wait.seen(), first.sinceNs());
    if (session.entrance() != Entrance.PEER && leftMs(next) > 0) {
      waiting = next;
      return next;
    }
    waiting = null;
    return new Route.Refuse.Rejected(new CommandError(ErrorText.CLUSTER_DOWN));
  }

  private long leftMs(Route.Wait.Primary wait) {
    long waitedNs = session.server().clock().monotonicNs() - wait.sinceNs();
    return WAIT_MS - TimeUnit.NANOSECONDS.toMillis(waitedNs);
  }

  /// Runs `resume` once on the session's loop, when the cluster has changed or the time is over.
  public void await(Route.Wait.Primary wait, Runnable resume) {
    session.held();
    Objects.requireNonNull(session.server().cluster())
        .await(wait.seen(), leftMs(wait), session.loop(), resume);
  }

  /// The same for the member's role. If the member becomes a standby, the client may be closed
  /// instead.
  public void await(Route.Wait.Role wait, Runnable resume) {
    session.held();
    session.stray().awaitRole(wait.leftMs(), resume);
  }
}
