package io.trivet.server.route;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ForwardOrdering;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides when a request on the node port must wait for its client's earlier ones (I29, ADR 0091).
///
/// Only forwarded requests can be overtaken. A local one has taken effect before the next is read,
/// and whoever sees its effect waits for its commit (I21). Requests for one shard share a
/// forwarding connection, which keeps their order. A *barrier* follows all earlier requests, and
/// holds the later ones by keeping its client parked.
///
/// Threads: the session's event loop. One for each client.
final class PipelineOrder {
  /// For so long at most, reads follow earlier requests to the primary instead of using a standby.
  private static final long FOLLOW_NS = TimeUnit.SECONDS.toNanos(1);

  private final Session session;
  private final InFlight inFlight;
  private final Config config;

  /// Whether a script may be among the forwarded requests. It may turn out to use any shard.
  private boolean hasScript;

  /// The same for the local requests that await their commit, under `read-from nearest`.
  private boolean hasLocalScript;

  /// Since when reads have followed earlier requests; null if none has since nothing was in flight.
  private @Nullable Long followsSinceNs;

  PipelineOrder(Session session, InFlight inFlight, Config config) {
    this.session = session;
    this.inFlight = inFlight;
    this.config = config;
  }

  /// The route if the request may follow it now; else a [Route.Wait].
  Route admit(Route route, CommandSpec spec, ClusterFacts facts) {
    if (inFlight.isIdle()) {
      hasScript = false;
      if (followsSinceNs != null) {
        followsSinceNs = null;
      }
    } else if (overtakes(route, spec, facts)) {
      return Route.Wait.EARLIER;
    }
    if (leavesBacklog(route)
        || publishesBeforeCommit(route, spec)
        || overtakesCommit(route, spec, facts)) {
      return Route.Wait.COMMIT;
    }
    hasScript |= route instanceof Route.Forward && runsScript(spec, facts);
    return route;
  }

  /// The same for a read that a standby could answer. If it would overtake earlier requests, it
  /// follows them, which is as fast as waiting. A connection that is never idle waits now and then,
  /// or it would never return to the standby.
  Route admitNearby(Route.Nearby route, CommandSpec spec) {
    Route.Forward forward = route.otherwise();
    Route admitted = admit(new Route.Local(forward.shard().number()), spec, forward.facts());
    if (admitted instanceof Route.Local) {
      return route;
    }
    if (admitted instanceof Route.Wait.Commit) {
      return admitted;
    }
    long nowNs = session.server().clock().monotonicNs();
    if (followsSinceNs == null) {
      followsSinceNs = nowNs;
    }
    return nowNs - followsSinceNs < FOLLOW_NS ? admit(forward, spec, forward.facts()) : admitted;
  }

  /// The same for a request that is only queued, or that ends its transaction without executing it.
  Route admitInTransaction(Route route, CommandSpec spec) {
    if (!inFlight.isIdle() && isLocalBarrier(spec)) {
      return Route.Wait.EARLIER;
    }
    return leavesBacklog(route) ? Route.Wait.COMMIT : route;
  }

  /// Whether the request could take effect before one that is in flight and must come first.
  private boolean overtakes(Route route, CommandSpec spec, ClusterFacts facts) {
    if (route instanceof Route.Local && spec.routing().request() == RequestPolicy.LOCAL) {
      return !concernsOnlyConnection(spec) && isStrict();
    }
    if (inFlight.mayBeOvertaken(facts) || isLocalBarrier(spec) || reachesOthers(spec)) {
      return true;
    }
    if (route instanceof Route.Forward forward) {
      return isBarrier(forward)
          || ((isStrict() || runsScript(spec, facts))
              && inFlight.includesOtherThan(forward.shard().number()));
    }
    if (route instanceof Route.Local local) {
      // Requests may have been forwarded to its shard before this member became primary.
      return inFlight.includes(local.shard()) || isStrict() || runsScript(spec, facts);
    }
    return route instanceof Route.Scatter scatter
        ? scatter.kind() != Route.Scatter.Kind.KEYS || isStrict()
        : route instanceof Route.Coordinate;
  }

  /// Whether the order holds across shards too. The client of a shard port sees only one shard.
  private boolean isStrict() {
    return hasScript
        || !session.isOnOwnPort()
        || config.get(ClusterOptions.FORWARD_ORDERING) == ForwardOrdering.STRICT;
  }

  /// Whether the request uses a forwarding connection of its own.
  private boolean isBarrier(Route.Forward route) {
    return switch (route.kind()) {
      case COMMAND -> false;
      case TRANSACTION -> inFlight.watchedShard() != ClusterAccess.NO_SHARD;
      case BLOCKING, WATCH -> true;
    };
  }

  private static boolean isLocalBarrier(CommandSpec spec) {
    RequestPolicy policy = spec.routing().request();
    return policy == RequestPolicy.TRACKING || policy == RequestPolicy.ALL_NODES;
  }

  /// PING, SELECT or MULTI cannot observe or affect the earlier requests, but CONFIG SET could.
  private static boolean concernsOnlyConnection(CommandSpec spec) {
    return (spec.group() == CommandGroup.CONNECTION || spec.group() == CommandGroup.TRANSACTIONS)
        && !spec.has(CommandFlag.ADMIN);
  }

  private boolean runsScript(CommandSpec spec, ClusterFacts facts) {
    return CrossShardRules.runsScript(spec, session.transaction())
        && facts.hasCrossShardTransactions();
  }

  /// Whether the request publishes, or is an EXEC that publishes or concerns all shards.
  private boolean reachesOthers(CommandSpec spec) {
    RequestPolicy policy = spec.routing().request();
    return policy == RequestPolicy.PUBLISH
        || (policy == RequestPolicy.EXEC
            && session.transaction().queues(PipelineOrder::isPublishOrBroadcast));
  }

  private static boolean isPublishOrBroadcast(CommandSpec queued) {
    RequestPolicy policy = queued.routing().request();
    return policy == RequestPolicy.PUBLISH || policy == RequestPolicy.ALL_SHARDS;
  }

  /// Whether the client would move to another member while too many replies wait for commits.
  private boolean leavesBacklog(Route route) {
    Route target = route instanceof Route.Coordinate coordinate ? coordinate.local() : route;
    return target instanceof Route.Local local
        && local.shard() != session.member().shard()
        && session.outbox().isBacklogged();
  }

  /// A message must not be delivered before the client's earlier writes are committed. The member
  /// that publishes it waits only for its own.
  private boolean publishesBeforeCommit(Route route, CommandSpec spec) {
    boolean mayPublish =
        reachesOthers(spec)
            || (route instanceof Route.Coordinate
                && CrossShardRules.runsScript(spec, session.transaction()));
    if (!mayPublish) {
      return false;
    }
    return leavesUncommitted(route);
  }

  /// For readers of standbys, a local request takes effect only at its commit.
  private boolean overtakesCommit(Route route, CommandSpec spec, ClusterFacts facts) {
    if (!NearbyReads.areEnabled(session) || spec.routing().request() == RequestPolicy.LOCAL) {
      return false;
    }
    boolean isScript = runsScript(spec, facts);
    hasLocalScript = isScript || (hasLocalScript && session.outbox().holdsData());
    boolean isOrdered =
        hasLocalScript
            || isStrict()
            || route instanceof Route.Coordinate
            || route instanceof Route.Scatter;
    return isOrdered && leavesUncommitted(route);
  }

  private boolean leavesUncommitted(Route route) {
    boolean stays = route instanceof Route.Local local && local.shard() == session.member().shard();
    return stays ? session.outbox().holdsDataElsewhere() : session.outbox().holdsData();
  }
}
