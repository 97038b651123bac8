package io.trivet.server.forward;

import io.trivet.server.acl.OnBehalf;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.crossshard.call.PipelineBatch;
import io.trivet.server.crossshard.call.PipelineBatcher;
import io.trivet.server.crossshard.call.SplitQueue;
import io.trivet.server.dispatch.RemoteRoutes;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.CommandObserver;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.route.LocalShards;
import io.trivet.server.route.Route;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.tracking.TrackingOptions;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;

/// Follows the routes of a node port's client that lead to the primaries of shards.
///
/// Commands of one client to one shard go through one [Lane], and so take effect in their order.
///
/// Threads: the client's event loop.
final class Forwarder implements RemoteRoutes {
  private final Client client;
  private final LaneLoop lanes;

  private final PendingRequests pending;
  private final OwnLane ownLane;

  private final CopyWait copyWait;
  private final KnownScripts scripts;
  private final AllNodes allNodes;
  private final RemoteHome remoteHome;
  private final KeyVersions versions;
  private final PipelineBatcher batcher;
  private final StandbyRequests standbys;
  private final ValidatedReads validatedReads;

  Forwarder(Client client, LaneLoop lanes, CommandTable commands, LocalShards members) {
    this.client = client;
    this.lanes = lanes;

    this.pending = new PendingRequests(client, lanes, commands);
    this.ownLane = new OwnLane(client, lanes, pending);
    this.copyWait = new CopyWait(client, lanes, pending);
    this.scripts = new KnownScripts(client.session(), members, lanes.scriptLoads());
    this.allNodes = new AllNodes(client, lanes, pending);
    this.versions = new KeyVersions(client.session(), lanes, pending);
    this.remoteHome = new RemoteHome(client, lanes, pending, ownLane, scripts, versions);
    this.batcher = new PipelineBatcher(client, commands);
    this.standbys = new StandbyRequests(client, lanes, pending);
    this.validatedReads = new ValidatedReads(client, lanes, pending, standbys);
    client.session().whenTrackingIsSet(this::trackingSet);
    followTracking();
  }

  /// A shard port allows CLIENT TRACKING in a transaction, which may run on a worker.
  private void trackingSet() {
    if (client.session().inTransaction() && !client.session().isOnOwnPort()) {
      client.onLoop(this::followTracking);
    } else {
      followTracking();
    }
  }

  /// The client has begun to track keys, does so in another way, or has ceased to.
  private void followTracking() {
    Tracker tracker = client.session().tracker();
    TrackedLanes tracked = pending.tracked();
    // A cluster client asks each primary for its broadcasts itself.
    if (tracker != null
        && (client.session().isOnOwnPort()
            || tracker.options().mode() != TrackingOptions.Mode.BCAST)) {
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
  public RequestState forward(Route.Forward route, CommandSpec spec, Request request) {

    return sent(
        switch (route.kind()) {
          case COMMAND -> command(route, spec, request);
          case BLOCKING -> ownLane.await(route.shard(), spec.parse(request.copy()));
          case WATCH -> watch(route.shard(), request);
          case TRANSACTION -> transaction(route);
        });
  }

  @Override
  public RequestState scatter(Route.Scatter route, CommandSpec spec, Request request) {
    if (spec.mayWrite() && route.shards().stream().anyMatch(pending::holdsWrite)) {
      return pending.hold();
    }
    return sent(
        switch (route.kind()) {
          case KEYS -> gather(pending, route, spec, request);
          case ALL ->
              gather(
                  KeyspaceBroadcast.wrap(askerOfAll(spec, request), lanes, route, spec, request),
                  route,
                  spec,
                  request);
          case COPIES -> copyWait.begin(spec, request, route.shards());
          case VERSIONS -> versions.watch(request, route.facts());
        });
  }

  @Override
  public boolean startValidatedRead(CommandSpec spec, Request request, CommandObserver observer) {
    return validatedReads.start(spec, request, observer, ownLane.watchedShard() != 0);
  }

  @Override
  public boolean startNearbyRead(Route.Nearby route, Request request) {
    return standbys.start(route, request);
  }

  @Override
  public RequestState coordinate(ShardFacts home, CommandSpec spec, Request request) {
    return sent(remoteHome.command(home, spec, request.copy()));
  }

  @Override
  public RequestState coordinate(ShardFacts home, SplitQueue queue, Request exec) {
    return isTooLong() ? RequestState.DONE : sent(remoteHome.transaction(home, queue, exec.copy()));
  }

  @Override
  public RequestState coordinate(ShardFacts home, PipelineBatch batch, Request first) {
    return remoteHome.batch(home, batch, first.copy());
  }

  @Override
  public PipelineBatcher batcher() {
    return batcher;
  }

  @Override
  public RequestState onAllNodes(CommandSpec spec, Request request, Reply own) {
    RequestState outcome = allNodes.complete(spec, request, own);
    return outcome == RequestState.WAITING ? sent(outcome) : outcome;
  }

  private RequestState sent(RequestState outcome) {
    TrackedLanes tracked = pending.tracked();
    if (tracked != null && outcome != RequestState.AGAIN) {
      tracked.forwarded();
    }
    return outcome;
  }

  private RequestState command(Route.Forward route, CommandSpec spec, Request request) {
    if (spec.mayWrite() && pending.holdsWrite(route.shard())) {
      return pending.hold();
    }
    pending.forwardsBy(route);
    boolean callsOthers = spec.categories().contains(AclCategory.SCRIPTING);
    Request sent = callsOthers ? OnBehalf.of(client.session().user(), request) : request;
    return pending.forward(route.shard(), sent, spec.mayWrite(), scripts.leaves(spec, request));
  }

  /// A member on this node may have stepped down since the client's last WATCH.
  private RequestState watch(ShardFacts shard, Request request) {
    Transaction transaction = client.session().transaction();
    if (shard.number() == transaction.watchedShard()) {
      transaction.endTenure();
    }
    return ownLane.watch(shard, request);
  }

  private RequestState gather(Asker asker, Route.Scatter route, CommandSpec spec, Request request) {
    Gathering.scatter(asker, route, spec, request, lanes.nowNs());
    return RequestState.WAITING;
  }

  /// Only on the client's own lanes does the invalidation of a flush arrive with its reply.
  private Asker askerOfAll(CommandSpec spec, Request request) {
    return KeyspaceBroadcast.isFlush(spec) && pending.tracked() != null
        ? pending
        : pending.slowly(scripts.leaves(spec, request));
  }

  private RequestState transaction(Route.Forward route) {
    Transaction transaction = client.session().transaction();
    if (isTooLong()) {
      return RequestState.DONE;
    }
    if (ownLane.watchedShard() != 0) {
      return ownLane.execute(transaction, scripts.leaves(transaction));
    }
    if (Parcel.isWrite(transaction) && pending.holdsWrite(route.shard())) {
      return pending.hold();
    }
    pending.forwardsBy(route);
    return forward(transaction, pending.lane(route.shard()));
  }

  /// Aborts the client's transaction if it cannot be sent.
  private boolean isTooLong() {
    Session session = client.session();
    if (Parcel.holds(session.transaction())) {
      return false;
    }
    String cause = new CommandError(ErrorText.CHANGE_TOO_LARGE).sentence();
    session.transaction().close();
    session.reply(Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, cause), 0);
    return true;
  }

  /// The client's next command waits for the reply only if that decides its database.
  private RequestState forward(Transaction transaction, Lane lane) {
    QueuedSelects selects = new QueuedSelects(client.session());
    if (!selects.mayChangeDatabase()) {
      return pending.forward(lane, transaction, scripts.leaves(transaction));
    }
    pending.ask(
        lane,
        transaction,
        scripts.leaves(transaction),
        false,
        reply -> pending.answer(reply, selects));
    transaction.close();
    return RequestState.WAITING;
  }

  @Override
  public RequestState awaitEarlier() {
    return pending.hold();
  }

  @Override
  public void beforeLocal(CommandSpec spec, Request request) {
    Transaction transaction = client.session().transaction();
    if (!transaction.isOpen()) {
      scripts.stays(spec, request);
    } else if (spec.handler() == FlowHandler.EXEC && !transaction.isBroken()) {
      scripts.stays(transaction);
    }
  }

  @Override
  public boolean isIdle() {
    return pending.isEmpty();
  }

  @Override
  public boolean includes(int shard) {
    return pending.includes(shard);
  }

  @Override
  public boolean includesOtherThan(int shard) {
    return pending.includesOtherThan(shard);
  }

  @Override
  public boolean mayBeOvertaken(ClusterFacts facts) {
    return pending.mayBeOvertaken(facts);
  }

  @Override
  public int watchedShard() {
    return ownLane.watchedShard();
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
    allNodes.close();
  }
}
