package io.trivet.server.route;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Routes the requests of one client of the node port: [Placement] says where, and [PipelineOrder]
/// when.
///
/// Threads: the session's event loop.
final class NodePortRouter {
  private final Session session;
  private final ClusterAccess cluster;
  private final ClientOrigin origin;
  private final PipelineOrder order;
  private final WrittenShards written = new WrittenShards();
  private final KeySlot keySlot = new KeySlot();

  /// The layout at the client's last WATCH.
  private int watchLayout;

  private PlacementRules watchRules;

  NodePortRouter(Session session, LocalShards members, InFlight inFlight) {
    this.session = session;
    this.cluster = Objects.requireNonNull(members.own().server().cluster());
    this.watchRules = cluster.facts().rules();
    this.origin = new ClientOrigin(session, members, inFlight, written, new ReadyKeys());
    this.order = new PipelineOrder(session, inFlight, members.own().server().config());
  }

  /// The member to which a route of [#route] leads.
  LocalMember member(Route.Local route) {
    return Objects.requireNonNull(origin.member(route.shard()));
  }

  void wroteTo(int shard) {
    written.add(shard);
  }

  /// See [Router#popped].
  void popped(Call pop, @Nullable Bytes source, long replyBytes) {
    origin.ready().popped(pop, source, replyBytes);
  }

  /// Most requests have one key, and need none of the checks for several shards.
  Route route(CommandSpec spec, Request request) {
    if (!spec.isSingleKey() || session.inTransaction()) {
      return routeAny(spec, request);
    }
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = facts.ofSlot(KeySlot.of(request, 1, facts.rules()));
    if (shard == null) {
      return routeAny(spec, request);
    }
    Route route = admit(Placement.atPrimary(shard, facts, origin), spec, facts);
    if (spec.mayWrite() && (route instanceof Route.Local || route instanceof Route.Forward)) {
      written.add(shard.number());
    }
    return route;
  }

  private Route routeAny(CommandSpec spec, Request request) {
    Transaction transaction = session.transaction();
    boolean isExec = spec.handler() == FlowHandler.EXEC;
    if (isExec ? !transaction.isOpen() || transaction.isBroken() : transaction.isOpen()) {
      return order.admitInTransaction(origin.home(), spec);
    }
    ClusterFacts facts = cluster.facts();
    if (facts.map() == null) {
      return order.admit(origin.home(), spec, facts);
    }
    if (spec.handler() instanceof FlowHandler) {
      checkWatches(transaction, facts);
    }
    int slot = keySlot.of(spec, request, transaction, facts);
    Route placed = Placement.of(spec, request, transaction, slot, facts, origin);
    if (placed == null) {
      placed = new Route.Wait.Primary(facts, session.server().clock().monotonicNs());
    }
    Route route = admit(placed, spec, facts);
    if (route instanceof Route.Local local
        && keySlot.needsSeveralSlots(spec, request, transaction, slot, facts.rules())
        && !spec.routing().request().isLocal()) {
      member(local).traffic().countMultiSlot(); // a primary elsewhere counts for itself
    }
    written.add(route, spec, request, transaction, facts);
    return route;
  }

  /// Also diverts a read to a nearer copy.
  private Route admit(Route placed, CommandSpec spec, ClusterFacts facts) {
    if (placed instanceof Route.Forward forward
        && NearbyReads.applyTo(session, spec)
        && origin.watchedShard() == ClusterAccess.NO_SHARD) {
      NodeId standby = NearbyReads.standby(forward.shard(), facts, cluster.self());
      if (standby == null) {
        return order.admit(placed, spec, facts);
      }
      LocalMember member =
          standby.equals(cluster.self()) ? origin.member(forward.shard().number()) : null;
      return order.admitNearby(
          new Route.Nearby(standby, member == null ? null : Route.Local.of(member), forward), spec);
    }
    return order.admit(placed, spec, facts);
  }

  /// A key that a rule has moved has unrelated versions. After a split, a session on another node
  /// may no longer see the keys that it watches.
  private void checkWatches(Transaction transaction, ClusterFacts facts) {
    PlacementRules rules = facts.rules();
    if ((watchLayout != facts.layout() && origin.watchedShard() != ClusterAccess.NO_SHARD)
        || (rules.id() != watchRules.id()
            && !transaction.watched().stream()
                .allMatch(each -> rules.keepsSlot(each.key(), watchRules)))) {
      transaction.loseWatch();
    }
    watchLayout = facts.layout();
    watchRules = rules;
  }

  /// See [Router#reroute].
  Route reroute(
      CommandSpec spec, Request request, Transaction queue, SlotRange assumed, ClusterFacts facts) {
    // The other shards have already executed their parts of a broadcast.
    boolean isPart = spec.routing().request().isBroadcast() && assumed.count() < SlotRange.SLOTS;
    Origin resend = new ResendOrigin(assumed, origin.isAtomic() && !isPart);
    int slot = keySlot.of(spec, request, queue, facts);
    Route route = Placement.of(spec, request, queue, slot, facts, resend);
    if (route == null) {
      return new Route.Wait.Primary(facts, session.server().clock().monotonicNs());
    }
    written.add(route, spec, request, queue, facts);
    return route;
  }
}
