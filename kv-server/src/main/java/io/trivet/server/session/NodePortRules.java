package io.trivet.server.session;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Which member executes a request from the node port, whose clients see one server.
///
/// Commands on the same keys take effect in their order (I29). Those of one client to one shard
/// share a forwarding connection, and a request that needs another way waits for the earlier ones,
/// as [PipelineOrder] decides.
///
/// Threads: the session's event loop. One for each client.
final class NodePortRules {
  private static final int NO_SHARD = ClusterAccess.NO_SHARD;

  private final Session session;
  private final LocalShards members;
  private final InFlight inFlight;
  private final PipelineOrder order;
  private final Config config;
  private final ClusterAccess cluster;
  private final KeySlot keySlot = new KeySlot();
  private final KeyPositions positions = new KeyPositions();

  /// The numbers of the shards that the client has written to, or has had a transaction on.
  private final BitSet written = new BitSet();

  /// The layout by which its last WATCH was forwarded.
  private int watchLayout;

  NodePortRules(Session session, LocalShards members, InFlight inFlight) {
    this.session = session;
    this.members = members;
    this.inFlight = inFlight;
    this.config = members.own().server().config();
    this.order = new PipelineOrder(inFlight, config);
    this.cluster = Objects.requireNonNull(members.own().server().cluster());
  }

  /// The member to which a route of [#route] leads.
  LocalMember member(Route.Local route) {
    return Objects.requireNonNull(members.of(route.shard()));
  }

  void wroteTo(int shard) {
    written.set(shard);
  }

  Route route(CommandSpec spec, Request request) {
    Reach reach = members.reach(spec);
    if (reach == Reach.LANES || reach == Reach.NODES) {
      return order.holdsBarrier() ? Route.Wait.EARLIER : home();
    }
    if (reach == Reach.HERE && spec.isForAllShards(request)) {
      reach = Reach.EVERYTHING;
    }
    ClusterFacts facts = cluster.facts();
    if (spec.strategy() != null && !session.inTransaction() && needsAll(spec, request, facts)) {
      return coordinate(spec, request, facts);
    }
    if (reach == Reach.HERE
        || (session.inTransaction() && reach != Reach.TRANSACTION)
        || facts.map() == null) {
      return !session.inTransaction() && order.holdsKeyless(spec) ? Route.Wait.EARLIER : home();
    }
    if (inFlight.mayBeOvertaken(facts)) {
      return Route.Wait.EARLIER;
    }
    if (reach == Reach.LISTENERS || reach == Reach.EVERYTHING || reach == Reach.WRITTEN) {
      return order.holdsBarrier() ? Route.Wait.EARLIER : withoutKeys(reach, spec, request, facts);
    }
    return byKeys(reach, spec, request, facts);
  }

  private boolean needsAll(CommandSpec spec, Request request, ClusterFacts facts) {
    if (!facts.hasCrossShardTransactions()) {
      return false;
    }
    return (facts.shards().size() > 1 && config.get(ClusterOptions.ATOMIC_MULTI_KEY_COMMANDS))
        ? CrossShardRules.reservesAllShards(spec, request)
        : CrossShardRules.isRefusedByOneShard(spec, request);
  }

  /// A WATCH from before the upgrade is in a session elsewhere, so its EXEC follows the old rules.
  private boolean mayCoordinate(ClusterFacts facts) {
    return facts.hasCrossShardTransactions() && inFlight.watchedShard() == NO_SHARD;
  }

  private Route byKeys(Reach reach, CommandSpec spec, Request request, ClusterFacts facts) {
    Transaction transaction = session.transaction();
    if ((reach == Reach.TRANSACTION || reach == Reach.WATCHED)
        && (inFlight.watchedShard() != NO_SHARD || transaction.hasRemoteWatches())
        && watchLayout != facts.layout()) {
      transaction.loseWatch(); // a watched key may be in another shard now
    }
    int slot = keySlot.of(spec, request, transaction, facts);
    if (!facts.coversAllSlots()
        && (slot == KeySlot.SEVERAL || (slot != KeySlot.NONE && facts.ofSlot(slot) == null))) {
      return awaitOwner(facts);
    }
    Route route;
    if (reach == Reach.TRANSACTION) {
      route = transaction(spec, request, slot, facts);
    } else if (reach == Reach.WATCHED && mayCoordinate(facts)) {
      route = watch(slot, facts);
    } else if (slot == KeySlot.SEVERAL) {
      return ofSeveralShards(reach, spec, request, facts);
    } else {
      ShardFacts shard = slot == KeySlot.NONE ? anyShard(facts) : facts.ofSlot(slot);
      route = toShard(Objects.requireNonNull(shard), reach, spec, request, facts);
    }
    if (facts.hasCrossShardTransactions() && CrossShardRules.runsScript(spec, transaction)) {
      route = asScript(route, spec, facts);
    }
    if (keySlot.needsSeveralSlots(spec, request, transaction, slot)
        && route instanceof Route.Local local) {
      member(local).traffic().countMultiSlot(); // a primary elsewhere counts for itself
    }
    return route;
  }

  private Route ofSeveralShards(
      Reach reach, CommandSpec spec, Request request, ClusterFacts facts) {
    boolean isDivisible =
        reach == Reach.PARTS && spec.isDivisible(request) && spec.keys(request, positions);
    if (facts.hasCrossShardTransactions()
        && reach != Reach.WATCHED
        && (!isDivisible || config.get(ClusterOptions.ATOMIC_MULTI_KEY_COMMANDS))) {
      return CrossShardRules.isSupported(spec)
          ? coordinate(spec, request, facts)
          : notAcrossShards(spec);
    }
    return isDivisible ? parts(spec, request, facts) : crossShard();
  }

  private Route watch(int slot, ClusterFacts facts) {
    ShardFacts shard = slot < 0 ? null : facts.ofSlot(slot);
    LocalMember primary = shard == null ? null : localPrimary(shard);
    if (primary == null && order.holdsBarrier()) {
      return Route.Wait.EARLIER;
    }
    watchLayout = facts.layout();
    return primary == null
        ? new Route.Scatter(Route.Scatter.Kind.VERSIONS, facts, facts.shards())
        : toLocal(primary);
  }

  /// A script that starts in one shard may go on to use all others.
  private Route asScript(Route route, CommandSpec spec, ClusterFacts facts) {
    int shard =
        switch (route) {
          case Route.Local local -> local.shard();
          case Route.Forward forward -> forward.shard().number();
          default -> NO_SHARD;
        };
    if (shard == NO_SHARD) {
      return route;
    }
    if (order.holdsScript(shard)) {
      return Route.Wait.EARLIER;
    }
    if (session.writes(spec) || spec.mayWrite()) {
      facts.shards().forEach(each -> written.set(each.number()));
    }
    if (route instanceof Route.Forward) {
      order.forwardsScript();
    }
    return route;
  }

  /// A transaction across shards follows all earlier requests, and their commits if it may publish.
  private Route coordinate(CommandSpec spec, Request request, ClusterFacts facts) {
    Transaction transaction = session.transaction();
    boolean isExec = spec.handler() == FlowHandler.EXEC;
    boolean runsScript = CrossShardRules.runsScript(spec, transaction);
    if (order.holdsBarrier()) {
      return Route.Wait.EARLIER;
    }
    if (!facts.coversAllSlots()) {
      return awaitOwner(facts);
    }
    if ((runsScript || (isExec && reachesOthers(transaction))) && session.outbox().holdsData()) {
      return Route.Wait.COMMIT;
    }
    List<Integer> writes = CrossShardRules.slots(spec, request, transaction, true);
    boolean usesAll =
        runsScript || (isExec ? CrossShardRules.reservesAllShards(transaction) : !spec.hasKeys());
    if (usesAll && (session.writes(spec) || spec.mayWrite())) {
      facts.shards().forEach(shard -> written.set(shard.number()));
    }
    writes.forEach(slot -> written.set(Objects.requireNonNull(facts.ofSlot(slot)).number()));
    List<Integer> slots =
        writes.isEmpty() ? CrossShardRules.slots(spec, request, transaction, false) : writes;
    ShardFacts home = chooseHome(slots, runsScript, facts);
    if (localHome(home) == null && !writes.stream().allMatch(home.range()::contains)) {
      home = Objects.requireNonNullElse(spareHome(facts), home);
    }
    LocalMember primary = localHome(home);
    Route local = primary == null ? null : to(primary);
    if (local instanceof Route.Wait) {
      return local;
    }
    return ifWellFormed(
        spec, request, new Route.Coordinate(home, primary == null ? null : primary.route()));
  }

  /// Home's writes need no prepare record, and its steps no message. So it is a shard with many of
  /// the keys. A local one saves a round trip, which counts for more unless a script makes many.
  private ShardFacts chooseHome(List<Integer> slots, boolean runsScript, ClusterFacts facts) {
    ShardFacts best = null;
    long bestScore = 0;
    for (ShardFacts shard : facts.shards()) {
      long keys = 0;
      for (int slot : slots) {
        keys += shard.range().contains(slot) ? 1 : 0;
      }
      long bonus = localHome(shard) == null ? 0 : runsScript ? 1 : Integer.MAX_VALUE;
      long score = keys == 0 && !slots.isEmpty() ? 0 : 2 * keys + bonus;
      if (score > bestScore) {
        best = shard;
        bestScore = score;
      }
    }
    return best == null ? anyShard(facts) : best;
  }

  /// A local shard that can store the decision for keys of other shards; null if there is none. The
  /// client then learns the outcome even if another node dies.
  private @Nullable ShardFacts spareHome(ClusterFacts facts) {
    for (ShardFacts shard : facts.shards()) {
      LocalMember primary = localHome(shard);
      if (primary != null && takesWrites(primary.server())) {
        return shard;
      }
    }
    return null;
  }

  private static boolean takesWrites(ServerAccess server) {
    return server.group().serving() instanceof ServingState.Serving
        && !server.storage().isMemoryFull()
        && server.storage().isLogWorking()
        && !server.scripts().longRun().isTaken();
  }

  private @Nullable LocalMember localHome(ShardFacts shard) {
    return cluster.runningShards().find(shard.number()) == null ? null : localPrimary(shard);
  }

  private Route awaitOwner(ClusterFacts facts) {
    return new Route.Wait.Primary(facts, session.server().clock().monotonicNs());
  }

  private Route home() {
    return to(members.home());
  }

  private Route to(LocalMember member) {
    return member.shard() != session.member().shard() && session.outbox().isBacklogged()
        ? Route.Wait.COMMIT
        : member.route();
  }

  /// A message must not be heard before the client's earlier writes are committed. The member that
  /// publishes it waits only for its own.
  private Route behindCommits(Route route) {
    if (!(route instanceof Route.Local local)) {
      return route;
    }
    Outbox outbox = session.outbox();
    boolean stays = local.shard() == session.member().shard();
    return (stays ? outbox.holdsDataElsewhere() : outbox.holdsData()) ? Route.Wait.COMMIT : route;
  }

  private Route withoutKeys(Reach reach, CommandSpec spec, Request request, ClusterFacts facts) {
    if (reach == Reach.LISTENERS) {
      return behindCommits(home());
    }
    if (!facts.coversAllSlots()) {
      return awaitOwner(facts);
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
  static Route ifWellFormed(CommandSpec spec, Request request, Route route) {
    try {
      spec.parse(request);
      return route;
    } catch (CommandError e) {
      return unroutable(e);
    }
  }

  private Route parts(CommandSpec spec, Request request, ClusterFacts facts) {
    if (order.holdsIfStrict()) {
      return Route.Wait.EARLIER;
    }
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

  private Route toShard(
      ShardFacts shard, Reach reach, CommandSpec spec, Request request, ClusterFacts facts) {
    if (spec.mayWrite()) {
      written.set(shard.number());
    }
    LocalMember primary = localPrimary(shard);
    if (primary != null) {
      return reach == Reach.WATCHED && watchesOtherThan(shard) ? crossShard() : toLocal(primary);
    }
    if (reach == Reach.SHARD || reach == Reach.PARTS) {
      return order.holdsForwarded(shard.number())
          ? Route.Wait.EARLIER
          : new Route.Forward(Route.Forward.Kind.COMMAND, facts, shard);
    }
    if (order.holdsBarrier()) {
      return Route.Wait.EARLIER;
    }
    if (reach == Reach.WATCHED) {
      watchLayout = facts.layout();
      return new Route.Forward(Route.Forward.Kind.WATCH, facts, shard);
    }
    return ifWellFormed(
        spec, request, new Route.Forward(Route.Forward.Kind.BLOCKING, facts, shard));
  }

  /// The member on this node that serves a shard; null if there is none. A client that tracks keys
  /// gets none: one session at the primary must do all its reads and writes (ADR 0026).
  private @Nullable LocalMember localPrimary(ShardFacts shard) {
    LocalMember member = members.of(shard.number());
    if (member == null || session.tracker() != null) {
      return null;
    }
    GroupAccess group = member.server().group();
    if (!ClusterRules.isPrimary(group.serving())) {
      return null;
    }
    // Around a split the facts lag behind. A forwarded request waits until they have caught up.
    SlotRange range = group.range();
    return range == null || range.equals(shard.range()) ? member : null;
  }

  private Route toLocal(LocalMember primary) {
    return order.holdsLocal(primary.shard()) ? Route.Wait.EARLIER : to(primary);
  }

  /// Whether another member on this node watches keys for the client.
  private boolean watchesOtherThan(ShardFacts shard) {
    Transaction transaction = session.transaction();
    int watched = transaction.watchedShard();
    return watched != NO_SHARD && watched != shard.number() && !transaction.isWatchLost();
  }

  /// EXEC: the whole queue goes to one shard, which may coordinate others.
  private Route transaction(CommandSpec exec, Request request, int slot, ClusterFacts facts) {
    Transaction transaction = session.transaction();
    if (!transaction.isOpen() || transaction.isBroken()) {
      return home();
    }
    if (transaction.isWatchLost()) {
      return watchedKeysChanged();
    }
    if (mayCoordinate(facts) && needsHome(transaction, slot, facts)) {
      return CrossShardRules.isSupported(transaction) || staysInShard(exec, request, slot, facts)
          ? coordinate(exec, request, facts)
          : notAcrossShards(transaction, facts);
    }
    if (facts.shards().size() > 1 && needsAllShards(transaction, members::reach)) {
      return notAcrossShards(transaction, facts);
    }
    if (!reachesOthers(transaction)) {
      return toQueuedKeys(transaction, slot, facts);
    }
    if (order.holdsBarrier()) {
      return Route.Wait.EARLIER;
    }
    Route route = toQueuedKeys(transaction, slot, facts);
    return route instanceof Route.Forward && session.outbox().holdsData()
        ? Route.Wait.COMMIT
        : behindCommits(route);
  }

  /// Whether the queue or its watches leave one shard, or it has keys on another node and commands
  /// to run on this one.
  private boolean needsHome(Transaction transaction, int slot, ClusterFacts facts) {
    if (slot == KeySlot.SEVERAL
        || transaction.hasRemoteWatches()
        || (facts.shards().size() > 1
            ? CrossShardRules.reservesAllShards(transaction)
            : CrossShardRules.isRefusedByOneShard(transaction))) {
      return true;
    }
    ShardFacts shard = slot == KeySlot.NONE ? null : facts.ofSlot(slot);
    return shard != null
        && (watchesOtherThan(shard)
            || (localPrimary(shard) == null
                && (boundToSession(transaction) != null || publishesHere(transaction))));
  }

  /// A message that waits at another node's primary is lost if that fails, although the client may
  /// get its reply (ADR 0101). A queue with a script stays whole, to keep its messages in order. So
  /// does that of a client that tracks keys, whose writes are in doubt then anyway.
  private boolean publishesHere(Transaction transaction) {
    List<Transaction.Queued> queued = transaction.queued();
    return queued.stream().anyMatch(each -> members.reach(each.spec()) == Reach.LISTENERS)
        && queued.stream().anyMatch(each -> RoleRules.usesKeyspace(each.spec()))
        && !CrossShardRules.runsScript(transaction)
        && session.tracker() == null
        && CrossShardRules.isSupported(transaction);
  }

  /// Whether home can execute the queue by itself, and so with any commands.
  private boolean staysInShard(CommandSpec exec, Request request, int slot, ClusterFacts facts) {
    Transaction transaction = session.transaction();
    ShardFacts shard = slot < 0 ? null : facts.ofSlot(slot);
    return shard != null
        && !needsAllShards(transaction, members::reach)
        && CrossShardRules.fits(exec, request, transaction, shard.range());
  }

  private Route toQueuedKeys(Transaction transaction, int slot, ClusterFacts facts) {
    int forwarded = inFlight.watchedShard();
    if (slot == KeySlot.NONE && forwarded == NO_SHARD && !needsData(transaction)) {
      return order.holdsIfStrict() ? Route.Wait.EARLIER : withoutData(transaction);
    }
    int watched = forwarded == NO_SHARD ? transaction.watchedShard() : forwarded;
    ShardFacts shard =
        switch (slot) {
          case KeySlot.SEVERAL -> null;
          case KeySlot.NONE -> watched == NO_SHARD ? anyShard(facts) : facts.shard(watched);
          default -> facts.ofSlot(slot);
        };
    return shard == null ? crossShard() : transactionOn(shard, facts, forwarded);
  }

  /// Only the member that watches keys can tell whether they have changed.
  private Route withoutData(Transaction transaction) {
    if (transaction.watchedShard() == NO_SHARD) {
      return home();
    }
    LocalMember watching = members.of(transaction.watchedShard());
    return watching == null ? watchedKeysChanged() : to(watching);
  }

  /// @param forwarded the shard to which the client's WATCH was forwarded, or 0
  private Route transactionOn(ShardFacts shard, ClusterFacts facts, int forwarded) {
    Transaction transaction = session.transaction();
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
    boolean isHeld =
        forwarded == NO_SHARD ? order.holdsForwarded(shard.number()) : order.holdsBarrier();
    return isHeld
        ? Route.Wait.EARLIER
        : new Route.Forward(Route.Forward.Kind.TRANSACTION, facts, shard);
  }

  private boolean needsData(Transaction transaction) {
    return transaction.queued().stream()
        .map(queued -> members.reach(queued.spec()))
        .filter(reach -> reach != Reach.LANES && reach != Reach.NODES)
        .anyMatch(
            reach -> reach != Reach.HERE && reach != Reach.LISTENERS && reach != Reach.WRITTEN);
  }

  /// SCRIPT LOAD and EXISTS do with one shard: the others get a script when they need it.
  static boolean needsAllShards(Transaction transaction, Function<CommandSpec, Reach> reach) {
    return transaction.queued().stream()
        .map(Transaction.Queued::spec)
        .filter(spec -> !spec.has(CommandFlag.BRINGS_SCRIPT))
        .filter(spec -> !spec.has(CommandFlag.NAMES_SCRIPTS))
        .anyMatch(spec -> reach.apply(spec) == Reach.EVERYTHING);
  }

  /// Whether a queued command publishes, or concerns all keys.
  private boolean reachesOthers(Transaction transaction) {
    for (Transaction.Queued queued : transaction.queued()) {
      Reach reach = members.reach(queued.spec());
      if (reach == Reach.LISTENERS || reach == Reach.EVERYTHING) {
        return true;
      }
    }
    return false;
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

  /// Names the command that prevents a transaction across shards, if the cluster has those.
  static Route notAcrossShards(Transaction transaction, ClusterFacts facts) {
    CommandSpec unsupported = CrossShardRules.firstUnsupported(transaction);
    return unsupported != null && facts.hasCrossShardTransactions()
        ? notAcrossShards(unsupported)
        : crossShard();
  }

  private static Route notAcrossShards(CommandSpec spec) {
    return unroutable(new CommandError(ErrorText.NOT_ACROSS_SHARDS, spec.name()));
  }

  static Route crossShard() {
    return unroutable(new CommandError(ErrorText.CROSS_SHARD));
  }

  private static Route unroutable(CommandError error) {
    return new Route.Refuse.Unroutable(error.reply());
  }
}
