package io.trivet.server.session;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Which member executes a request from the node port, whose clients see one server.
///
/// Commands on the same keys take effect in their order (I29). Those of one client to one shard
/// share a forwarding connection, and a request that needs another way waits for the earlier ones.
///
/// Threads: the session's event loop. One for each client.
final class NodePortRules {
  private static final int NO_SHARD = ClusterAccess.NO_SHARD;

  private final Session session;
  private final LocalShards members;
  private final InFlight inFlight;
  private final ClusterAccess cluster;
  private final KeySlot keySlot = new KeySlot();
  private final KeyPositions positions = new KeyPositions();

  /// The numbers of the shards that the client has written to, or has had a transaction on.
  private final BitSet written = new BitSet();

  NodePortRules(Session session, LocalShards members, InFlight inFlight) {
    this.session = session;
    this.members = members;
    this.inFlight = inFlight;
    this.cluster = Objects.requireNonNull(members.own().server().cluster());
  }

  /// The member to which a route of [#route] leads.
  LocalMember member(Route.Local route) {
    return Objects.requireNonNull(members.of(route.shard()));
  }

  Route route(CommandSpec spec, Request request) {
    Reach reach = members.reach(spec);
    if (reach == Reach.LANES) {
      return inFlight.isIdle() ? home() : Route.Wait.EARLIER;
    }
    if (reach == Reach.HERE && spec.isForAllShards(request)) {
      reach = Reach.EVERYTHING;
    }
    ClusterFacts facts = cluster.facts();
    if (reach == Reach.HERE
        || (session.inTransaction() && reach != Reach.TRANSACTION)
        || facts.map() == null) {
      return home();
    }
    if (inFlight.mayBeOvertaken(facts)) {
      return Route.Wait.EARLIER;
    }
    if (reach == Reach.LISTENERS || reach == Reach.EVERYTHING || reach == Reach.WRITTEN) {
      return inFlight.isIdle() ? withoutKeys(reach, spec, request, facts) : Route.Wait.EARLIER;
    }
    int slot = keySlot.of(spec, request, session.transaction(), facts);
    if (reach == Reach.TRANSACTION) {
      return transaction(slot, facts);
    }
    if (slot == KeySlot.SEVERAL) {
      return reach == Reach.PARTS && spec.isDivisible(request) && spec.keys(request, positions)
          ? parts(spec, request, facts)
          : crossShard();
    }
    ShardFacts shard = slot == KeySlot.NONE ? anyShard(facts) : facts.ofSlot(slot);
    return shard == null ? home() : toShard(shard, reach, spec, request);
  }

  private Route home() {
    return members.home().route();
  }

  private Route withoutKeys(Reach reach, CommandSpec spec, Request request, ClusterFacts facts) {
    if (reach == Reach.LISTENERS) {
      return home();
    }
    if (reach == Reach.WRITTEN) {
      return ifWellFormed(spec, request, copies(facts));
    }
    if (spec.has(CommandFlag.WRITE)) {
      facts.shards().forEach(shard -> written.set(shard.number()));
    }
    return new Route.Scatter(Route.Scatter.Kind.ALL, facts, facts.shards());
  }

  /// Any shard can answer WAIT for a client that has written nothing.
  private Route copies(ClusterFacts facts) {
    List<ShardFacts> shards =
        facts.shards().stream().filter(shard -> written.get(shard.number())).toList();
    return new Route.Scatter(
        Route.Scatter.Kind.COPIES, facts, shards.isEmpty() ? facts.shards().subList(0, 1) : shards);
  }

  /// A malformed request is refused before any part of it is executed.
  private static Route ifWellFormed(CommandSpec spec, Request request, Route route) {
    try {
      spec.parse(request);
      return route;
    } catch (CommandError e) {
      return unroutable(e);
    }
  }

  private Route parts(CommandSpec spec, Request request, ClusterFacts facts) {
    // Older primaries do not know MSETEX, so only the upgraded shards would execute their parts.
    ClusterMap map = facts.map();
    if (spec.name().equals("msetex")
        && map != null
        && map.peerVersion() < PeerVersions.WITH_RECOVERY) {
      CommandError tooOld =
          new CommandError(
              ErrorText.NEEDS_PEER_VERSION, "MSETEX across shards", PeerVersions.WITH_RECOVERY);
      return ifWellFormed(spec, request, unroutable(tooOld));
    }
    Route route =
        ifWellFormed(
            spec, request, new Route.Scatter(Route.Scatter.Kind.KEYS, facts, facts.shards()));
    if (route instanceof Route.Scatter && spec.has(CommandFlag.WRITE)) {
      for (int i = 0; i < positions.count(); i++) {
        ShardFacts shard = facts.ofSlot(KeySlot.of(request, positions.word(i)));
        written.set(shard == null ? NO_SHARD : shard.number());
      }
    }
    return route;
  }

  /// For what needs data and names no key: only a primary answers that as one server does.
  private ShardFacts anyShard(ClusterFacts facts) {
    ShardFacts own = facts.shard(members.home().shard());
    return own == null ? facts.shards().getFirst() : own;
  }

  private Route toShard(ShardFacts shard, Reach reach, CommandSpec spec, Request request) {
    if (spec.mayWrite()) {
      written.set(shard.number());
    }
    LocalMember primary = localPrimary(shard);
    if (primary != null) {
      return reach == Reach.WATCHED && watchesOtherThan(shard) ? crossShard() : toLocal(primary);
    }
    if (reach == Reach.SHARD || reach == Reach.PARTS) {
      return new Route.Forward(Route.Forward.Kind.COMMAND, shard);
    }
    if (!inFlight.isIdle()) {
      return Route.Wait.EARLIER;
    }
    return reach == Reach.WATCHED
        ? new Route.Forward(Route.Forward.Kind.WATCH, shard)
        : ifWellFormed(spec, request, new Route.Forward(Route.Forward.Kind.BLOCKING, shard));
  }

  /// The member on this node that serves a shard; null if there is none. A client that tracks keys
  /// gets none: one session at the primary must do all its reads and writes (ADR 0026).
  private @Nullable LocalMember localPrimary(ShardFacts shard) {
    LocalMember member = members.of(shard.number());
    if (member == null || session.tracker() != null) {
      return null;
    }
    ServingState state = member.server().group().serving();
    return state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies
        ? member
        : null;
  }

  /// Requests that were forwarded before the member served must be executed first.
  private Route toLocal(LocalMember primary) {
    return inFlight.includes(primary.shard()) ? Route.Wait.EARLIER : primary.route();
  }

  /// Whether another member on this node watches keys for the client.
  private boolean watchesOtherThan(ShardFacts shard) {
    Transaction transaction = session.transaction();
    int watched = transaction.watchedShard();
    return watched != NO_SHARD && watched != shard.number() && !transaction.isWatchLost();
  }

  /// EXEC: the whole queue goes to one shard.
  private Route transaction(int slot, ClusterFacts facts) {
    Transaction transaction = session.transaction();
    if (!transaction.isOpen() || transaction.isBroken()) {
      return home();
    }
    if (transaction.isWatchLost()) {
      return watchedKeysChanged();
    }
    if (facts.shards().size() > 1 && needsAllShards(transaction)) {
      return crossShard();
    }
    if (!inFlight.isIdle() && reachesOthers(transaction)) {
      return Route.Wait.EARLIER;
    }
    int forwarded = inFlight.watchedShard();
    if (slot == KeySlot.NONE && forwarded == NO_SHARD && !needsData(transaction)) {
      return withoutData(transaction);
    }
    int watched = forwarded == NO_SHARD ? transaction.watchedShard() : forwarded;
    ShardFacts shard =
        switch (slot) {
          case KeySlot.SEVERAL -> null;
          case KeySlot.NONE -> watched == NO_SHARD ? anyShard(facts) : facts.shard(watched);
          default -> facts.ofSlot(slot);
        };
    return shard == null ? crossShard() : transactionOn(shard, transaction, forwarded);
  }

  /// Only the member that watches keys can tell whether they have changed.
  private Route withoutData(Transaction transaction) {
    if (transaction.watchedShard() == NO_SHARD) {
      return home();
    }
    LocalMember watching = members.of(transaction.watchedShard());
    return watching == null ? watchedKeysChanged() : watching.route();
  }

  /// @param forwarded the shard to which the client's WATCH was forwarded, or 0
  private Route transactionOn(ShardFacts shard, Transaction transaction, int forwarded) {
    written.set(shard.number());
    if ((forwarded != NO_SHARD && forwarded != shard.number()) || watchesOtherThan(shard)) {
      return crossShard();
    }
    LocalMember primary = forwarded == NO_SHARD ? localPrimary(shard) : null;
    if (primary != null) {
      return toLocal(primary);
    }
    if (transaction.watchedShard() != NO_SHARD) {
      return watchedKeysChanged(); // the present primary does not know their versions
    }
    CommandSpec bound = boundToSession(transaction);
    if (bound != null) {
      return unroutable(new CommandError(ErrorText.NOT_FORWARDED_IN_MULTI, bound.name()));
    }
    return forwarded == NO_SHARD || inFlight.isIdle()
        ? new Route.Forward(Route.Forward.Kind.TRANSACTION, shard)
        : Route.Wait.EARLIER;
  }

  private boolean needsData(Transaction transaction) {
    return transaction.queued().stream()
        .map(queued -> members.reach(queued.spec()))
        .filter(reach -> reach != Reach.LANES)
        .anyMatch(
            reach -> reach != Reach.HERE && reach != Reach.LISTENERS && reach != Reach.WRITTEN);
  }

  /// SCRIPT LOAD and EXISTS do with one shard: the others get a script when they need it.
  private boolean needsAllShards(Transaction transaction) {
    return transaction.queued().stream()
        .map(Transaction.Queued::spec)
        .filter(spec -> !spec.has(CommandFlag.BRINGS_SCRIPT))
        .filter(spec -> !spec.has(CommandFlag.NAMES_SCRIPTS))
        .anyMatch(spec -> members.reach(spec) == Reach.EVERYTHING);
  }

  /// Whether a queued command publishes, or concerns all keys.
  private boolean reachesOthers(Transaction transaction) {
    return transaction.queued().stream()
        .map(queued -> members.reach(queued.spec()))
        .anyMatch(reach -> reach == Reach.LISTENERS || reach == Reach.EVERYTHING);
  }

  /// A queued command that would do its work on the session of another member; null if there is
  /// none.
  private static @Nullable CommandSpec boundToSession(Transaction transaction) {
    return transaction.queued().stream()
        .map(Transaction.Queued::spec)
        .filter(spec -> !spec.has(CommandFlag.MAY_REPLICATE)) // as PUBLISH, which reaches all nodes
        .filter(spec -> !spec.has(CommandFlag.ANY_SESSION))
        .filter(spec ->
            spec.handler() instanceof SessionHandler || spec.handler() instanceof DeferredHandler)
        .findFirst()
        .orElse(null);
  }

  private static Route watchedKeysChanged() {
    return new Route.Refuse.Unroutable(Reply.absentArray());
  }

  private static Route crossShard() {
    return unroutable(new CommandError(ErrorText.CROSS_SHARD));
  }

  private static Route unroutable(CommandError error) {
    return new Route.Refuse.Unroutable(error.reply());
  }
}
