package io.trivet.server.forward;

import io.trivet.server.acl.OnBehalf;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.dispatch.Client;
import io.trivet.server.dispatch.Elsewhere;
import io.trivet.server.dispatch.RequestState;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.keyspace.Slot;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Decides for a client of the node's own port what this member executes, and has the rest executed
/// by those who serve it.
///
/// Commands on the same keys take effect in their order: those of one client to one shard go
/// through one [Lane]. What needs another one waits until nothing is under way there.
///
/// Threads: the client's event loop.
final class Forwarder implements Elsewhere {
  private final Client client;
  private final LaneLoop lanes;
  private final ClusterAccess cluster;
  private final PendingRequests pending;
  private final OwnLane ownLane;
  private final KeySlot keySlot = new KeySlot();
  private final KeyPositions positions = new KeyPositions();
  private final CopyWait copyWait;
  private final KnownScripts scripts;

  /// The numbers of the shards that the client has written to, or has had a transaction on.
  private final BitSet written = new BitSet();

  private boolean isHomeAway;

  Forwarder(Client client, LaneLoop lanes, ClusterAccess cluster) {
    this.client = client;
    this.lanes = lanes;
    this.cluster = cluster;
    this.pending = new PendingRequests(client, lanes);
    this.ownLane = new OwnLane(client, lanes, pending);
    this.copyWait = new CopyWait(client, lanes, pending);
    this.scripts = new KnownScripts(client.session().server(), lanes.scriptLoads());
    client.session().whenTrackingIsSet(this::followTracking);
  }

  /// The client has begun to track keys, does so in another way, or has ceased to.
  private void followTracking() {
    Tracker tracker = client.session().tracker();
    TrackedLanes tracked = pending.tracked();
    if (tracker != null) {
      if (tracked == null) {
        ownLane.loseWatch(); // what its EXEC reads would not be tracked
        tracked = new TrackedLanes(client, lanes, pending, tracker);
        pending.tracked(tracked);
      }
      tracked.configure();
    } else if (tracked != null) {
      ownLane.loseWatch();
      closeTracked();
    }
  }

  private void closeTracked() {
    TrackedLanes tracked = pending.tracked();
    if (tracked != null) {
      pending.tracked(null);
      tracked.close();
    }
  }

  @Override
  public @Nullable RequestState take(CommandSpec spec, Request request) {
    RequestState outcome = route(spec, request);
    TrackedLanes tracked = pending.tracked();
    if (tracked != null && outcome != null && outcome != RequestState.AGAIN) {
      tracked.forwarded();
    }
    return outcome;
  }

  private @Nullable RequestState route(CommandSpec spec, Request request) {
    Reach reach = lanes.reach(spec);
    if (reach == Reach.LANES) {
      return pending.isEmpty() ? null : pending.hold();
    }
    if (reach == Reach.HERE && spec.isForAllShards(request)) {
      reach = Reach.EVERYTHING;
    }
    Session session = client.session();
    if (reach == Reach.HERE || (session.inTransaction() && reach != Reach.TRANSACTION)) {
      return null;
    }
    ClusterFacts facts = cluster.facts();
    if (facts.map() == null) {
      return null;
    }
    if (pending.isOfOtherProtocol()) {
      return pending.hold();
    }
    if (reach == Reach.LISTENERS) {
      return pending.isEmpty() ? null : pending.hold();
    }
    if (reach == Reach.EVERYTHING) {
      return pending.isEmpty() ? everywhere(spec, request, facts) : pending.hold();
    }
    if (reach == Reach.WRITTEN) {
      return pending.isEmpty() ? copies(spec, request, facts) : pending.hold();
    }
    int slot = keySlot.of(spec, request, session.transaction(), facts);
    if (slot == KeySlot.SEVERAL
        && reach == Reach.PARTS
        && spec.isDivisible(request)
        && spec.keys(request, positions)) {
      return parts(spec, request, facts);
    }
    if (reach == Reach.TRANSACTION) {
      return transaction(slot, facts);
    }
    if (slot == KeySlot.SEVERAL) {
      session.reply(Reply.error(ErrorText.CROSS_SHARD), 0);
      return RequestState.DONE;
    }
    ShardFacts shard = slot == KeySlot.NONE ? anyShard(facts) : facts.ofSlot(slot);
    if (shard == null) {
      return null;
    }
    if (spec.mayWrite()) {
      written.set(shard.number());
    }
    if (isHere(shard)) {
      scripts.stays(spec, request);
      return isBehindOthers() ? pending.hold() : null;
    }
    isHomeAway |= shard.number() == cluster.shard();
    if (reach == Reach.SHARD || reach == Reach.PARTS) {
      Lane lane = pending.lane(shard.number());
      boolean callsOthers = spec.categories().contains(AclCategory.SCRIPTING);
      Request sent = callsOthers ? OnBehalf.of(session.user(), request) : request;
      return pending.forward(lane, sent, spec.mayWrite(), scripts.leaves(spec, request));
    }
    if (!pending.isEmpty()) {
      return pending.hold();
    }
    if (reach == Reach.WATCHED) {
      return watch(shard, request);
    }
    return followsSyntax(spec, request)
        ? ownLane.await(shard.number(), spec.parse(request.copy()))
        : RequestState.DONE;
  }

  /// For what needs data and names no key: only a primary answers that as one server does.
  private ShardFacts anyShard(ClusterFacts facts) {
    ShardFacts own = facts.shard(cluster.shard());
    return own == null ? facts.shards().getFirst() : own;
  }

  /// This member may have ceased to serve since the client's last WATCH.
  private RequestState watch(ShardFacts shard, Request request) {
    if (shard.number() == cluster.shard()) {
      client.session().transaction().endTenure();
    }
    return ownLane.watch(shard.number(), request);
  }

  /// Whether commands on keys of this member may be under way still: it served them no more when
  /// they came, and serves them again.
  private boolean isBehindOthers() {
    isHomeAway &= !pending.isEmpty();
    return isHomeAway;
  }

  /// Whether this member serves a shard. For a client that tracks keys it is one like the others:
  /// one session there must do all its reads and writes, also the parts of a split command.
  private boolean isHere(ShardFacts shard) {
    if (shard.number() != cluster.shard() || pending.tracked() != null) {
      return false;
    }
    ServingState state = client.session().server().group().serving();
    return state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies;
  }

  private RequestState everywhere(CommandSpec spec, Request request, ClusterFacts facts) {
    if (spec.has(CommandFlag.WRITE)) {
      facts.shards().forEach(shard -> written.set(shard.number()));
    }
    // Only on the client's own lanes does the invalidation of a flush arrive with its reply.
    boolean isFlush = spec.has(CommandFlag.WRITE) && spec.group() != CommandGroup.SCRIPTING;
    Asker asker =
        isFlush && pending.tracked() != null
            ? pending
            : pending.slowly(scripts.leaves(spec, request));
    if (!spec.hints().contains("response_policy:special")) {
      Gathering.of(asker, spec, request, facts.shards());
    } else if (spec.hints().contains("request_policy:special")) {
      new KeyWalk(asker, facts).step(request);
    } else {
      new KeyWalk(asker, facts).random(request, new SplittableRandom(lanes.nowNs()));
    }
    return RequestState.WAITING;
  }

  /// Answers WAIT and WAITAOF. Of a client that has written nothing any shard can say that.
  private RequestState copies(CommandSpec spec, Request request, ClusterFacts facts) {
    if (!followsSyntax(spec, request)) {
      return RequestState.DONE;
    }
    List<ShardFacts> shards =
        facts.shards().stream().filter(shard -> written.get(shard.number())).toList();
    return copyWait.begin(spec, request, shards.isEmpty() ? facts.shards().subList(0, 1) : shards);
  }

  /// What does not follow the syntax is refused before any part of it is executed.
  private boolean followsSyntax(CommandSpec spec, Request request) {
    try {
      spec.parse(request);
      return true;
    } catch (CommandError e) {
      client.session().reply(e.reply(), 0);
      return false;
    }
  }

  private RequestState parts(CommandSpec spec, Request request, ClusterFacts facts) {
    if (!followsSyntax(spec, request)) {
      return RequestState.DONE;
    }
    CommandError refusal = Gathering.refusalToSplit(spec, facts);
    if (refusal != null) {
      client.session().reply(refusal.reply(), 0);
      return RequestState.DONE;
    }
    for (int i = 0; i < positions.count() && spec.has(CommandFlag.WRITE); i++) {
      ShardFacts shard = facts.ofSlot(Slot.of(request.word(positions.word(i)).array()));
      written.set(shard == null ? 0 : shard.number());
    }
    Gathering.byKeys(pending, spec, request, positions, facts);
    return RequestState.WAITING;
  }

  /// EXEC: all that is queued goes to one shard as a whole.
  private @Nullable RequestState transaction(int slot, ClusterFacts facts) {
    Session session = client.session();
    Transaction transaction = session.transaction();
    int watched = ownLane.watchedShard();
    if (!transaction.isOpen() || transaction.isBroken()) {
      return null;
    }
    if (transaction.isWatchLost()) {
      return changed(transaction);
    }
    if (facts.shards().size() > 1 && needsAllShards(transaction)) {
      return drop(transaction, new CommandError(ErrorText.CROSS_SHARD));
    }
    if (!pending.isEmpty()
        && (queues(transaction, Reach.LISTENERS) || queues(transaction, Reach.EVERYTHING))) {
      return pending.hold();
    }
    if (slot == KeySlot.NONE && watched == 0 && !needsData(transaction)) {
      return null;
    }
    ShardFacts shard =
        switch (slot) {
          case KeySlot.SEVERAL -> null;
          case KeySlot.NONE -> watched == 0 ? anyShard(facts) : facts.shard(watched);
          default -> facts.ofSlot(slot);
        };
    if (shard != null) {
      written.set(shard.number());
    }
    if (shard != null && watched == 0 && isHere(shard)) {
      scripts.stays(transaction);
      return isBehindOthers() ? pending.hold() : null;
    }
    boolean isWatchedHere = !transaction.watched().isEmpty();
    if (shard == null
        || (watched != 0 && watched != shard.number())
        || (isWatchedHere && shard.number() != cluster.shard())) {
      return drop(transaction, new CommandError(ErrorText.CROSS_SHARD));
    }
    if (isWatchedHere) {
      return changed(transaction); // whoever serves them now does not know how they were
    }
    CommandSpec bound = boundToSession(transaction);
    if (bound != null) {
      return drop(transaction, new CommandError(ErrorText.NOT_FORWARDED_IN_MULTI, bound.name()));
    }
    if (!Parcel.holds(transaction)) {
      String cause = new CommandError(ErrorText.CHANGE_TOO_LARGE).sentence();
      return drop(transaction, new CommandError(ErrorText.EXEC_ABORTED_BECAUSE, cause));
    }
    if (watched != 0) {
      return pending.isEmpty()
          ? ownLane.execute(transaction, scripts.leaves(transaction))
          : pending.hold();
    }
    isHomeAway |= shard.number() == cluster.shard();
    return forward(transaction, pending.lane(shard.number()));
  }

  /// The client's next command waits for the reply only if that decides its database.
  private RequestState forward(Transaction transaction, Lane lane) {
    QueuedSelects selects = new QueuedSelects(client.session());
    if (!selects.mayChangeDatabase()) {
      return pending.forward(lane, transaction, scripts.leaves(transaction));
    }
    pending.ask(
        lane, transaction, scripts.leaves(transaction), reply -> pending.answer(reply, selects));
    transaction.close();
    return RequestState.WAITING;
  }

  /// Watched keys are not what they were, or nobody can tell.
  private RequestState changed(Transaction transaction) {
    transaction.close();
    client.session().reply(Reply.absentArray(), 0);
    return RequestState.DONE;
  }

  private RequestState drop(Transaction transaction, CommandError reason) {
    transaction.close();
    client.session().reply(reason.reply(), 0);
    return RequestState.DONE;
  }

  private boolean needsData(Transaction transaction) {
    return transaction.queued().stream()
        .map(queued -> lanes.reach(queued.spec()))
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
        .anyMatch(spec -> lanes.reach(spec) == Reach.EVERYTHING);
  }

  /// Whether a queued command reaches so far.
  private boolean queues(Transaction transaction, Reach reach) {
    return transaction.queued().stream().anyMatch(queued -> lanes.reach(queued.spec()) == reach);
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

  @Override
  public boolean isAwaited() {
    return pending.isAwaited();
  }

  @Override
  public boolean recallWait() {
    return ownLane.recall();
  }

  @Override
  public void disconnected() {
    closeTracked();
    ownLane.close();
    copyWait.close();
  }
}
