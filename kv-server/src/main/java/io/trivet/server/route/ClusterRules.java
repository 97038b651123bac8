package io.trivet.server.route;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.AssumedLayout;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Session;
import io.trivet.server.session.ShardError;
import io.trivet.server.session.StandbyReads;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a client of a shard's port is answered where the member does not serve its command, as
/// Redis Cluster has it.
///
/// | the command's keys | answer |
/// |---|---|
/// | in several slots | CROSSSLOT |
/// | in a slot of another shard | MOVED |
/// | in a slot of this shard, and the member is its standby | MOVED; reads after READONLY are served, or MASTERDOWN, LOADING |
/// | none | served; on a standby writes get READONLY; a voter answers MOVED where data is needed |
/// | channels of this shard | served; others as keys |
///
/// MOVED names only a primary that has said that it serves. While there is none the command is held
/// back, until the shard has been without one for [Router#WAIT_MS]; then it gets CLUSTERDOWN.
///
/// A member's slots are those that its group has committed, and the map's only until then (E9).
///
/// Threads: the session's event loop. One for each client.
public final class ClusterRules {
  private final ClusterAccess cluster;
  private final Session session;
  private final KeySlot keySlot = new KeySlot();

  /// @param cluster as the member sees it that owns the client's port
  ClusterRules(ClusterAccess cluster, Session session) {
    this.cluster = cluster;
    this.session = session;
  }

  /// Whether a member executes a request, and what happens to it otherwise.
  Route route(LocalMember member, CommandSpec spec, Request request) {
    CommandError beyondCluster = refusalOfAnyShard(spec, request, cluster);
    if (beyondCluster != null && !isQueuedForAllShards(spec, request)) {
      return new Route.Refuse.Rejected(beyondCluster);
    }
    GroupAccess group = member.server().group();
    ServingState serving = group.serving();
    if (session.entrance() == Entrance.NODE
        && (serving instanceof ServingState.Serving || leavesKeysAlone(spec))) {
      return Route.Local.of(member); // what is not here is forwarded, a transaction at EXEC
    }
    SlotRange range = group.range();
    PlacementRules rules = member.server().storage().placementRules();
    session.standbyRulesId(
        serving instanceof ServingState.Standby && session.entrance() == Entrance.MEMBER
            ? rules.id()
            : PlacementRules.ANY_ID);
    if (wantsPrimary() && isMisdirected(spec, serving, range, rules)) {
      return rejected(member, ErrorText.CLUSTER_DOWN);
    }
    if (wantsPrimary() && leavesKeysAlone(spec) && isPrimary(serving)) {
      return Route.Local.of(member); // only EXEC says whether the transaction may use other shards
    }
    Transaction transaction = session.transaction();
    boolean writes = session.writes(spec);
    boolean usesData = writes || RoleRules.reads(spec, transaction);
    if (!usesData && session.entrance() != Entrance.MEMBER) {
      return Route.Local.of(member); // messages reach all nodes, whoever has their slot
    }
    if (usesData && session.isEarly() && session.awaitsConversion()) {
      return rejected(member, ErrorText.LOADING);
    }
    ClusterFacts facts = cluster.facts();
    boolean joinsSlots = session.entrance().joinsSlots();
    int slot = keySlot.of(spec, request, transaction, rules, joinsSlots ? facts : null, range);
    if (slot == KeySlot.NONE) {
      return usesData ? withoutKeys(member, serving, spec, writes) : Route.Local.of(member);
    }
    if (slot == KeySlot.SEVERAL) {
      return rejected(member, session.isEarly() ? ErrorText.SLOT_NOT_SERVED : ErrorText.CROSS_SLOT);
    }
    if (!isOwn(slot, member, serving, range, facts)) {
      return ofOtherShard(member, slot, facts);
    }
    if (!usesData) {
      return Route.Local.of(member); // as in Redis, clients may listen to a standby
    }
    if (wantsPrimary()
        && session.identity().readRound() == 0
        && keySlot.needsSeveralSlots(spec, request, transaction, slot, rules)) {
      member.traffic().countMultiSlot();
    }
    return switch (serving) {
      case ServingState.Serving _ -> Route.Local.of(member);
      case ServingState.TooFewCopies _ ->
          writes ? rejected(member, ErrorText.NO_REPLICAS) : Route.Local.of(member);
      case ServingState.Standby standby when !writes && mayReadStandby() ->
          unlessStale(member, standby, spec);
      case ServingState.Standby _, ServingState.Voter _, ServingState.Unsettled _ ->
          elsewhere(member, Objects.requireNonNull(facts.ofSlot(slot)), slot, facts);
    };
  }

  /// Another node may know sooner than this one that transactions can use all shards.
  private boolean isQueuedForAllShards(CommandSpec spec, Request request) {
    return leavesKeysAlone(spec)
        && (wantsPrimary() || CrossShardRules.applyTo(session))
        && CrossShardRules.isRefusedByOneShard(spec, request);
  }

  /// The same as [#route] for a request with the [CrossShardPrefix].
  Route routeAtHome(LocalMember member, CommandSpec spec, Request request) {
    GroupAccess group = member.server().group();
    ServingState serving = group.serving();
    PlacementRules rules = member.server().storage().placementRules();
    RunningShard home = CrossShardRules.homeOf(session);
    ShardFacts shard = cluster.facts().shard(member.shard());
    if (home == null
        || shard == null
        || !isPrimary(serving)
        || isMisdirected(spec, serving, home.slots(), rules)) {
      return rejected(member, ErrorText.CLUSTER_DOWN);
    }
    Transaction transaction = session.transaction();
    if (spec.handler() == FlowHandler.WATCH
        || (spec.handler() == FlowHandler.EXEC && transaction.isBroken())) {
      return route(member, spec, request);
    }
    if (!CrossShardRules.fits(spec, request, transaction, home.slots(), rules)) {
      return new Route.Coordinate(shard, Route.Local.of(member));
    }
    return transaction.watched().stream().allMatch(each -> each.epoch() != 0)
        ? route(member, spec, request)
        : new Route.Refuse.Unroutable(Reply.absentArray());
  }

  /// Redirects a client that takes this member for the primary of a key's standard slot. If its
  /// requests were forwarded, it would never refresh its slot table, and then scan the wrong
  /// members.
  ///
  /// @return null if the request may be forwarded
  @Nullable Route toStandardPrimary(CommandSpec spec, Request request) {
    if (isPrimary(session.server().group().serving())
        || session.inTransaction()
        || (!session.writes(spec) && mayReadStandby())) {
      return null;
    }
    int slot = keySlot.of(spec, request, session.transaction(), PlacementRules.NONE, null, null);
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = slot == KeySlot.NONE || slot == KeySlot.SEVERAL ? null : facts.ofSlot(slot);
    return shard != null
            && elsewhere(session.member(), shard, slot, facts) instanceof Route.Redirect moved
        ? moved
        : null;
  }

  /// Whether another node must send this request elsewhere, whatever its keys are: it assumes other
  /// slots or placement rules than this member has, or wants keys tracked by a member that is not
  /// primary.
  private boolean isMisdirected(
      CommandSpec spec, ServingState serving, @Nullable SlotRange range, PlacementRules rules) {
    AssumedLayout assumed = session.assumedLayout();
    return (assumed != null && range != null && !assumed.slots().equals(range))
        || (assumed != null && assumed.rulesId() != rules.id())
        || (!isPrimary(serving) && spec.routing().request() == RequestPolicy.TRACKING);
  }

  static boolean isPrimary(ServingState state) {
    return state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies;
  }

  /// Only a primary is sure to know its group's newest range. Others need the facts to agree.
  private static boolean isOwn(
      int slot,
      LocalMember member,
      ServingState serving,
      @Nullable SlotRange range,
      ClusterFacts facts) {
    if (range != null && (isPrimary(serving) || !range.contains(slot))) {
      return range.contains(slot);
    }
    ShardFacts shard = facts.ofSlot(slot);
    return shard != null && shard.number() == member.shard();
  }

  private Route ofOtherShard(LocalMember member, int slot, ClusterFacts facts) {
    ShardFacts shard = facts.ofSlot(slot);
    if (facts.map() == null || session.isEarly()) { // such a client may know nothing of MOVED
      return rejected(member, ErrorText.SLOT_NOT_SERVED);
    }
    return shard == null || shard.number() == member.shard()
        ? new Route.Wait.Primary(facts, nowNs()) // split off, and its new shard does not serve yet
        : elsewhere(member, shard, slot, facts);
  }

  private Route unlessStale(LocalMember member, ServingState.Standby standby, CommandSpec spec) {
    CommandError stale = StandbyReads.stale(standby, spec, session);
    return stale == null ? Route.Local.of(member) : rejected(member, stale);
  }

  private Route rejected(LocalMember member, ErrorText error) {
    return rejected(member, new CommandError(error));
  }

  /// Another node needs the error as it is: it retries those about the role.
  private Route rejected(LocalMember member, CommandError error) {
    return new Route.Refuse.Rejected(
        session.entrance() == Entrance.NODE
            ? ShardError.of(error, member.shard(), cluster.facts())
            : error);
  }

  /// A standby does not invalidate all that it applies, so a client that tracks keys may not.
  private boolean mayReadStandby() {
    return !wantsPrimary() && session.tracker() == null && StandbyReads.areAllowed(session);
  }

  /// In a transaction only an EXEC that executes it needs a shard.
  private boolean leavesKeysAlone(CommandSpec spec) {
    return session.inTransaction()
        && (spec.handler() != FlowHandler.EXEC || session.transaction().isBroken());
  }

  /// Commands on no key, or on all that the member has.
  private Route withoutKeys(
      LocalMember member, ServingState serving, CommandSpec spec, boolean writes) {
    if (member.shard() == ClusterAccess.NO_SHARD) {
      return rejected(member, ErrorText.CLUSTER_DOWN); // the node waits for its map or its members
    }
    return switch (serving) {
      case ServingState.Serving _ -> Route.Local.of(member);
      case ServingState.TooFewCopies _ ->
          writes ? rejected(member, ErrorText.NO_REPLICAS) : Route.Local.of(member);
      case ServingState.Standby standby when !wantsPrimary() ->
          writes ? rejected(member, ErrorText.READ_ONLY) : unlessStale(member, standby, spec);
      case ServingState.Voter _ when session.entrance() == Entrance.MEMBER -> ownPrimary(member);
      case ServingState.Standby _, ServingState.Voter _, ServingState.Unsettled _ ->
          ownDown(member);
    };
  }

  /// The first slot of the shard stands for all of them.
  private Route ownPrimary(LocalMember member) {
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = facts.shard(member.shard());
    return shard == null || shard.shard().slots().isEmpty()
        ? down(shard, facts)
        : elsewhere(member, shard, shard.shard().slots().getFirst().first(), facts);
  }

  /// Another node took this member for the primary. Were it answered by a standby, it would stay,
  /// and its clients, who see one server, would miss what they have written.
  private boolean wantsPrimary() {
    return session.entrance() == Entrance.PEER;
  }

  private Route elsewhere(LocalMember member, ShardFacts shard, int slot, ClusterFacts facts) {
    boolean isHere =
        shard.number() == member.shard() && shard.primary().isOn(cluster.self()); // not any more
    if (!shard.takesClients() || isHere) {
      return down(shard, facts);
    }
    String place = session.reachable(shard.address()).place();
    return new Route.Redirect(new CommandError(ErrorText.MOVED, slot, place));
  }

  private Route ownDown(LocalMember member) {
    ClusterFacts facts = cluster.facts();
    return down(facts.shard(member.shard()), facts);
  }

  private Route down(@Nullable ShardFacts shard, ClusterFacts facts) {
    long nowNs = nowNs();
    return new Route.Wait.Primary(facts, shard == null ? nowNs : shard.lastServedNs(nowNs));
  }

  private long nowNs() {
    return session.server().clock().monotonicNs();
  }

  /// Why no member of a cluster executes a command, wherever its keys are; or null.
  public static @Nullable CommandError refusalOfAnyShard(
      CommandSpec spec, Request request, ClusterAccess cluster) {
    CommandError refusal = spec.refusalInCluster(request);
    return refusal == null ? otherDatabase(spec, request, cluster) : refusal;
  }

  /// Older nodes serve only database 0 (ADR 0052). A node without a map refuses nothing here: it
  /// serves no keys, and closes its clients when it gets one.
  private static @Nullable CommandError otherDatabase(
      CommandSpec spec, Request request, ClusterAccess cluster) {
    int word = spec.databaseWord(request);
    if (word < 0 || !request.isInt64(word) || request.int64(word) == 0) {
      return null;
    }
    ClusterMap map = cluster.facts().map();
    return map == null || map.peerVersion() >= PeerVersions.WITH_RECOVERY
        ? null
        : new CommandError(
            ErrorText.DATABASE_NEEDS_UPGRADE, spec.toString().toUpperCase(Locale.ROOT));
  }
}
