package io.trivet.server.route;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import org.jspecify.annotations.Nullable;

/// The [Placement] of EXEC and WATCH. The whole queue goes to one shard, which may coordinate
/// others.
///
/// @param slot of the queued keys, or of the keys of WATCH
record ExecPlacement(Transaction transaction, int slot, ClusterFacts facts, Origin origin) {
  private static final int NO_SHARD = ClusterAccess.NO_SHARD;
  private static final Route WATCHED_KEYS_CHANGED =
      new Route.Refuse.Unroutable(Reply.absentArray());

  Route routeWatch() {
    ShardFacts shard = shardOfKeys();
    LocalMember primary = shard == null ? null : origin.primary(shard);
    if (mayCoordinate()) {
      return primary == null
          ? new Route.Scatter(Route.Scatter.Kind.VERSIONS, facts, facts.shards())
          : Route.Local.of(primary);
    }
    if (shard == null || (primary != null && watchesOtherThan(shard))) {
      return Placement.CROSS_SHARD;
    }
    return primary == null
        ? new Route.Forward(Route.Forward.Kind.WATCH, facts, shard)
        : Route.Local.of(primary);
  }

  /// The route of the EXEC of a valid transaction; null as for [Placement#of].
  @Nullable Route route(CommandSpec exec, Request request) {
    if (transaction.isWatchLost()) {
      return WATCHED_KEYS_CHANGED;
    }
    if (mayCoordinate() && needsCoordinator()) {
      boolean isSupported = CrossShardRules.isSupported(transaction);
      if (!isSupported && !staysInShard(exec, request)) {
        return notAcrossShards();
      }
      Route route = new HomeSelection(facts, origin).route(exec, request, transaction);
      // A local home would use the commit protocol, which cannot run all of these commands.
      return !isSupported
              && route instanceof Route.Coordinate(var _, Route.Local local)
              && local != null
          ? WATCHED_KEYS_CHANGED
          : route;
    }
    return (facts.shards().size() > 1 && transaction.queues(CrossShardRules::needsAllShards))
        ? notAcrossShards()
        : inOneShard();
  }

  /// A WATCH from before the upgrade is in a session elsewhere, so its EXEC follows the old rules.
  private boolean mayCoordinate() {
    return facts.hasCrossShardTransactions() && origin.watchedShard() == NO_SHARD;
  }

  private @Nullable ShardFacts shardOfKeys() {
    return slot < 0 ? null : facts.ofSlot(slot);
  }

  /// Whether the queue or its watches leave one shard, or it has keys on another node and commands
  /// to run on this one.
  private boolean needsCoordinator() {
    if (slot == KeySlot.SEVERAL
        || transaction.hasRemoteWatches()
        || (transaction.watchedShard() != NO_SHARD && !isWatchedShardLocal())
        || (facts.shards().size() > 1
            ? CrossShardRules.reservesAllShards(transaction)
            : CrossShardRules.isRefusedByOneShard(transaction))) {
      return true;
    }
    ShardFacts shard = shardOfKeys();
    return shard != null
        && (watchesOtherThan(shard)
            || (origin.primary(shard) == null
                && (firstSessionCommand() != null || publishesHere())));
  }

  private boolean isWatchedShardLocal() {
    ShardFacts shard = facts.shard(transaction.watchedShard());
    return shard != null && origin.primary(shard) != null;
  }

  /// A message that waits at another node's primary is lost if that fails, although the client may
  /// get its reply (ADR 0101). A queue with a script stays whole, to keep its messages in order.
  private boolean publishesHere() {
    return transaction.queues(spec -> spec.routing().request() == RequestPolicy.PUBLISH)
        && transaction.queues(CommandSpec::usesKeyspace)
        && !CrossShardRules.runsScript(transaction)
        && origin.canPublish()
        && CrossShardRules.isSupported(transaction);
  }

  /// Whether home can execute the queue alone, and so with any commands.
  private boolean staysInShard(CommandSpec exec, Request request) {
    ShardFacts shard = shardOfKeys();
    return shard != null
        && !transaction.queues(CrossShardRules::needsAllShards)
        && CrossShardRules.fits(exec, request, transaction, shard.range(), facts.rules());
  }

  private Route inOneShard() {
    int forwarded = origin.watchedShard();
    if (slot == KeySlot.NONE
        && forwarded == NO_SHARD
        && !transaction.queues(ExecPlacement::needsPrimary)) {
      return withoutData();
    }
    int watched = forwarded == NO_SHARD ? transaction.watchedShard() : forwarded;
    ShardFacts shard = shardOfKeys();
    if (slot == KeySlot.NONE) {
      shard = watched == NO_SHARD ? origin.defaultShard(facts) : facts.shard(watched);
    }
    return shard == null
            || (forwarded != NO_SHARD && forwarded != shard.number())
            || watchesOtherThan(shard)
        ? Placement.CROSS_SHARD
        : on(shard);
  }

  /// A queued WAIT does not wait, so any member can answer it.
  private static boolean needsPrimary(CommandSpec queued) {
    RequestPolicy policy = queued.routing().request();
    return !policy.isLocal() && policy != RequestPolicy.WRITTEN_SHARDS;
  }

  /// Only the member that watches keys can tell whether they have changed.
  private Route withoutData() {
    if (transaction.watchedShard() == NO_SHARD) {
      return origin.home();
    }
    LocalMember watching = origin.member(transaction.watchedShard());
    return watching == null ? WATCHED_KEYS_CHANGED : Route.Local.of(watching);
  }

  private Route on(ShardFacts shard) {
    LocalMember primary = origin.watchedShard() == NO_SHARD ? origin.primary(shard) : null;
    if (primary != null) {
      return Route.Local.of(primary);
    }
    if (transaction.watchedShard() != NO_SHARD) {
      return WATCHED_KEYS_CHANGED; // the present primary does not know their versions
    }
    CommandSpec ofSession = firstSessionCommand();
    return ofSession == null
        ? new Route.Forward(Route.Forward.Kind.TRANSACTION, facts, shard)
        : new Route.Refuse.Unroutable(ErrorText.NOT_FORWARDED_IN_MULTI, ofSession);
  }

  /// Whether a member of another shard on this node watches keys for the client.
  private boolean watchesOtherThan(ShardFacts shard) {
    int watched = transaction.watchedShard();
    return watched != NO_SHARD && watched != shard.number() && !transaction.isWatchLost();
  }

  /// The first queued command that needs the client's own session; null if there is none.
  private @Nullable CommandSpec firstSessionCommand() {
    return transaction.queued().stream()
        .map(Transaction.Queued::spec)
        .filter(spec -> !spec.has(CommandFlag.MAY_REPLICATE)) // as PUBLISH, which reaches all nodes
        .filter(spec -> !spec.has(CommandFlag.ANY_SESSION))
        .filter(spec ->
            spec.handler() instanceof SessionHandler || spec.handler() instanceof DeferredHandler)
        .findFirst()
        .orElse(null);
  }

  /// Names the command that prevents a transaction across shards, if the cluster has those.
  private Route notAcrossShards() {
    CommandSpec unsupported = CrossShardRules.firstUnsupported(transaction);
    return unsupported != null && facts.hasCrossShardTransactions()
        ? new Route.Refuse.Unroutable(ErrorText.NOT_ACROSS_SHARDS, unsupported)
        : Placement.CROSS_SHARD;
  }
}
