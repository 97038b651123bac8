package io.trivet.server.route;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.storage.key.PlacementRules;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Forwards the requests of a shard port whose keys a placement rule has given another slot (ADR
/// 0131). A cluster client computes the standard slot, so after MOVED it would come back here.
///
/// Threads: the session's event loop.
final class ShardPortRouter {
  private final Session session;
  private final Function<LocalShards, @Nullable InFlight> forwarders;

  /// Null until the first request is forwarded.
  private @Nullable Remote remote;

  private record Remote(NodePortRouter router, InFlight inFlight) {}

  /// @param forwarders lets the client forward from now on; returns null while the node cannot
  ShardPortRouter(Session session, Function<LocalShards, @Nullable InFlight> forwarders) {
    this.session = session;
    this.forwarders = forwarders;
  }

  /// The router of the forwarded requests, of which there have been some.
  NodePortRouter remote() {
    return Objects.requireNonNull(remote).router;
  }

  /// The route of a request.
  ///
  /// @param atMember its route by the [ClusterRules]
  Route route(ClusterRules rules, Route atMember, CommandSpec spec, Request request) {
    return remote == null && atMember instanceof Route.Local && !hasPatterns(spec)
        ? atMember
        : reconsider(rules, atMember, spec, request);
  }

  private Route reconsider(ClusterRules rules, Route atMember, CommandSpec spec, Request request) {
    Transaction transaction = session.transaction();
    if (remote != null
        && spec.routing().request() == RequestPolicy.WRITTEN_SHARDS
        && ClusterRules.isPrimary(session.server().group().serving())) {
      remote.router.wroteTo(session.member().shard());
      return remote.router.route(spec, request);
    }
    boolean isExec = spec.handler() == FlowHandler.EXEC;
    boolean forwards =
        atMember instanceof Route.Local
            ? (isExec && transaction.hasRemoteWatches())
                || (hasPatterns(spec) && isDisplaced(spec, request))
            : isAboutSlots(atMember) && isDisplaced(spec, request);
    Route here = forwards ? rules.toStandardPrimary(spec, request) : atMember;
    if (here != null) {
      return remote == null || remote.inFlight.isIdle() ? here : Route.Wait.EARLIER;
    }
    if (isExec && CrossShardRules.reservesAllShards(transaction)) {
      return new Route.Refuse.Unroutable(ErrorText.CROSS_SLOT); // FLUSHALL means this shard only
    }
    if (remote == null) {
      LocalShards members = new LocalShards(session.member());
      InFlight inFlight = forwarders.apply(members);
      if (inFlight == null) {
        return new Route.Refuse.Rejected(new CommandError(ErrorText.CLUSTER_DOWN));
      }
      remote = new Remote(new NodePortRouter(session, members, inFlight), inFlight);
    }
    return remote.router.route(spec, request);
  }

  /// The patterns of a SORT may lead to the standard slot of its key.
  private static boolean hasPatterns(CommandSpec spec) {
    return spec.strategy() instanceof ShardStrategy.BorrowByPatterns;
  }

  private static boolean isAboutSlots(Route route) {
    return route instanceof Route.Redirect
        || route instanceof Route.Wait.Primary
        || (route instanceof Route.Refuse.Rejected(CommandError error)
            && error.text().equals(ErrorText.CROSS_SLOT.text()));
  }

  /// Whether the rules change a key's slot, in a request that has one slot with or without them.
  private boolean isDisplaced(CommandSpec spec, Request request) {
    PlacementRules rules = session.server().storage().placementRules();
    KeySlot slots = new KeySlot();
    return slots.of(spec, request, session.transaction(), rules, null, null)
        != slots.of(spec, request, session.transaction(), PlacementRules.NONE, null, null);
  }
}
