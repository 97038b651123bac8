package io.trivet.server.session;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServingState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides where each request of one client is executed: [#route] is the only such decision.
///
/// | client | rules |
/// |---|---|
/// | of a single node or a standalone group | [RoleRules] |
/// | of a shard port, or another node | [ClusterRules] |
/// | of the node port | [NodePortRules], then [ClusterRules] if the member is local |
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
  private final StrayClient stray;
  private final @Nullable ClusterRules cluster;
  private @Nullable NodePortRules nodePort;

  /// The previous route, if it waited for a primary.
  private Route.Wait.@Nullable Primary waiting;

  /// Whether the present request of another node has the [CrossShardPrefix].
  private boolean isCrossShard;

  Router(Session session, StrayClient stray, @Nullable ClusterRules cluster) {
    this.session = session;
    this.stray = stray;
    this.cluster = cluster;
  }

  /// From now on requests may go to any member, on this node or another.
  public void forNodePort(LocalShards members, InFlight inFlight) {
    nodePort = new NodePortRules(session, members, inFlight);
  }

  /// A request of the node port's client has written to a shard that [#route] did not name.
  public void wroteTo(int shard) {
    Objects.requireNonNull(nodePort).wroteTo(shard);
  }

  /// Reads the [CrossShardPrefix] of another node's request, each time that the request comes.
  ///
  /// @return the request without it; an unknown command if it is malformed
  Request admit(Request request) {
    isCrossShard = CrossShardPrefix.isOn(request);
    if (!isCrossShard) {
      return request;
    }
    List<Transaction.Watched> watches = CrossShardPrefix.decode(request.word(1));
    if (watches == null) {
      session.dropTransaction();
      return request;
    }
    if (session.inTransaction()) {
      session.unwatch();
      session.transaction().watchRemotely(watches);
    }
    return request.tail(CrossShardPrefix.WORDS);
  }

  /// Whether another node has sent the present request for the whole cluster.
  public boolean isCrossShard() {
    return isCrossShard;
  }

  /// The route of a request that the session is allowed to run. After [Route.Wait] the same request
  /// must be routed again.
  public Route route(CommandSpec spec, Request request) {
    ClusterRules rules = cluster;
    if (rules == null) {
      return withoutCluster(spec, request);
    }
    NodePortRules port = nodePort;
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
      return member.route();
    }
    CommandError refusal = RoleRules.refusal(serving, spec, request, session);
    if (serving instanceof ServingState.Standby || serving.equals(ServingState.CUT_OFF)) {
      stray.judged(spec, refusal != null);
    }
    if (refusal == null) {
      return member.route();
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
    if (isCrossShard) {
      return rules.routeAtHome(session.member(), spec, request);
    }
    Route route = rules.route(session.member(), spec, request);
    boolean isRefused = !(route instanceof Route.Local);
    if ((isRefused || spec.handler() == FlowHandler.EXEC) && isStandbyOfAll()) {
      stray.judged(spec, isRefused);
    }
    return route;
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
      NodePortRules port, ClusterRules rules, CommandSpec spec, Request request) {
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
    stray.awaitRole(wait.leftMs(), resume);
  }
}
