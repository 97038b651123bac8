package io.trivet.server.route;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides which shards execute a request from the node port, whose clients see one server (ADR
/// 0110). It is a pure function of the request, the cluster and the request's [Origin].
///
/// [ExecPlacement] handles EXEC, and [HomeSelection] picks the coordinator of a request across
/// shards. Whether the request may start yet is up to [PipelineOrder].
///
/// Threads: any.
final class Placement {
  static final Route CROSS_SHARD = new Route.Refuse.Unroutable(ErrorText.CROSS_SHARD);

  private Placement() {}

  /// The route of a request that is not being queued. It is never a [Route.Wait].
  ///
  /// @param slot of its keys, as [KeySlot] finds it with the slots of a shard joined
  /// @param facts with a map
  /// @return null while a slot that the request needs has no shard, as during a split
  static @Nullable Route of(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      int slot,
      ClusterFacts facts,
      Origin origin) {
    RequestPolicy policy = spec.routing().policyOf(request);
    if (spec.strategy() != null && reservesAllShards(spec, request, facts, origin)) {
      return coordinate(spec, request, transaction, facts, origin);
    }
    if (policy.isLocal()) {
      return origin.home();
    }
    if (!facts.coversAllSlots()
        && (policy.isBroadcast()
            || slot == KeySlot.SEVERAL
            || (slot != KeySlot.NONE && facts.ofSlot(slot) == null))) {
      return null;
    }
    if (policy.isBroadcast()) {
      return broadcast(policy, spec, request, facts, origin);
    }
    if (policy == RequestPolicy.EXEC) {
      return new ExecPlacement(transaction, slot, facts, origin).route(spec, request);
    }
    if (policy == RequestPolicy.WATCH) {
      return new ExecPlacement(transaction, slot, facts, origin).routeWatch();
    }
    return slot == KeySlot.SEVERAL
        ? severalShards(spec, request, transaction, facts, origin)
        : oneShard(spec, request, slot, facts, origin);
  }

  private static boolean reservesAllShards(
      CommandSpec spec, Request request, ClusterFacts facts, Origin origin) {
    if (!facts.hasCrossShardTransactions()) {
      return false;
    }
    return (facts.shards().size() > 1 && origin.isAtomic())
        ? CrossShardRules.reservesAllShards(spec, request)
        : CrossShardRules.isRefusedByOneShard(spec, request);
  }

  private static Route broadcast(
      RequestPolicy policy, CommandSpec spec, Request request, ClusterFacts facts, Origin origin) {
    List<ShardFacts> shards = origin.broadcastShards(policy, facts);
    return policy == RequestPolicy.ALL_SHARDS
        ? new Route.Scatter(Route.Scatter.Kind.ALL, facts, shards)
        : ifWellFormed(spec, request, new Route.Scatter(Route.Scatter.Kind.COPIES, facts, shards));
  }

  private static Route oneShard(
      CommandSpec spec, Request request, int slot, ClusterFacts facts, Origin origin) {
    ShardFacts shard =
        slot == KeySlot.NONE
            ? origin.defaultShard(facts)
            : Objects.requireNonNull(facts.ofSlot(slot));
    Route route = atPrimary(shard, facts, origin);
    return route instanceof Route.Forward && spec.routing().request() == RequestPolicy.BLOCKING
        ? ifWellFormed(spec, request, new Route.Forward(Route.Forward.Kind.BLOCKING, facts, shard))
        : route;
  }

  /// The route of a command for one shard that does not block.
  static Route atPrimary(ShardFacts shard, ClusterFacts facts, Origin origin) {
    LocalMember primary = origin.primary(shard);
    return primary != null
        ? Route.Local.of(primary)
        : new Route.Forward(Route.Forward.Kind.COMMAND, facts, shard);
  }

  private static @Nullable Route severalShards(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      ClusterFacts facts,
      Origin origin) {
    boolean isDivisible = spec.isDivisible(request);
    if (facts.hasCrossShardTransactions() && (!isDivisible || origin.isAtomic())) {
      return CrossShardRules.isSupported(spec)
          ? coordinate(spec, request, transaction, facts, origin)
          : new Route.Refuse.Unroutable(ErrorText.NOT_ACROSS_SHARDS, spec);
    }
    return isDivisible ? ifWellFormed(spec, request, split(spec, facts)) : CROSS_SHARD;
  }

  /// If some primaries did not know the command, only the others would execute their parts.
  private static Route split(CommandSpec spec, ClusterFacts facts) {
    int version = spec.routing().splitPeerVersion();
    if (Objects.requireNonNull(facts.map()).peerVersion() >= version) {
      return new Route.Scatter(Route.Scatter.Kind.KEYS, facts, facts.shards());
    }
    String feature = spec.toString().toUpperCase(Locale.ROOT) + " across shards";
    return new Route.Refuse.Unroutable(ErrorText.NEEDS_PEER_VERSION, feature, version);
  }

  private static @Nullable Route coordinate(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      ClusterFacts facts,
      Origin origin) {
    Route route = new HomeSelection(facts, origin).route(spec, request, transaction);
    return route == null ? null : ifWellFormed(spec, request, route);
  }

  /// A malformed request is refused before any part of it is executed.
  private static Route ifWellFormed(CommandSpec spec, Request request, Route route) {
    try {
      spec.parse(request);
      return route;
    } catch (CommandError e) {
      return new Route.Refuse.Unroutable(e.reply());
    }
  }
}
