package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.acl.OnBehalf;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.call.PipelineBatch;
import io.trivet.server.crossshard.call.SplitQueue;
import io.trivet.server.crossshard.call.UntrackedKeys;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.RequestState;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.script.Script;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends a request across shards to its home on another node, and answers the client (ADR 0096).
///
/// The lane's rules apply: a refused request goes to the next primary, which also knows the outcome
/// of a write whose home has died. After a split the request is routed again.
///
/// A client that tracks keys always comes this way. Steps track nothing, so its private lanes read
/// the keys first. Its reply waits for the invalidations of its own writes.
///
/// Threads: the client's event loop. The client has nothing else in flight.
final class RemoteHome {
  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private final OwnLane ownLane;
  private final KnownScripts scripts;
  private final KeyVersions versions;

  RemoteHome(
      Client client,
      LaneLoop lanes,
      PendingRequests pending,
      OwnLane ownLane,
      KnownScripts scripts,
      KeyVersions versions) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
    this.ownLane = ownLane;
    this.scripts = scripts;
    this.versions = versions;
  }

  /// @param request owns its arguments
  RequestState command(ShardFacts home, CommandSpec spec, Request request) {
    List<Transaction.Queued> commands = List.of(new Transaction.Queued(spec, request));
    if (spec.handler() instanceof BlockingHandler handler
        && !isTrackedAtOnce(spec, handler, request)) {
      return await(home, commands);
    }
    boolean callsOthers = spec.categories().contains(AclCategory.SCRIPTING);
    Request sent =
        CrossShardPrefix.of(callsOthers ? OnBehalf.of(client.session().user(), request) : request);
    List<Script> needed = scripts.leaves(spec, request);
    afterTracking(
        commands,
        () -> {
          Lane lane = pending.lane(home);
          pending
              .ask(lane, sent, spec.mayWrite(), reply -> replied(lane, commands, reply))
              .need(needed);
        });
    return RequestState.WAITING;
  }

  /// Whether this is a tracking client's XREAD without BLOCK.
  private boolean isTrackedAtOnce(CommandSpec spec, BlockingHandler handler, Request request) {
    return pending.tracked() != null
        && CommandTraits.isTracked(spec)
        && handler.timeoutMs().applyAsLong(spec.parse(request)) == BlockingHandler.NOT_AT_ALL;
  }

  /// Tracking the keys first would hold the client's invalidations back for the whole wait. They
  /// are invalidated with the reply instead.
  private RequestState await(ShardFacts home, List<Transaction.Queued> commands) {
    Transaction.Queued command = commands.getFirst();
    Tracker tracker = client.session().tracker();
    List<Bytes> read =
        tracker != null && tracker.notesReads()
            ? keys(commands, CommandTraits::isTracked)
            : List.of();
    Call call = command.spec().parse(command.request());
    return ownLane.awaitAtHome(
        home,
        call,
        reply -> {
          if (call.spec().strategy() instanceof ShardStrategy.FirstReady) {
            client.router().popped(call, poppedKey(reply), reply.readableBytes());
          }
          if (tracker != null && !read.isEmpty()) {
            pending.keepPlace();
            tracker.pass(read);
          }
          answer(commands, reply);
        });
  }

  /// The first element of a pop's reply; null for an error or a timeout.
  private static @Nullable Bytes poppedKey(ByteBuf encoded) {
    WholeReply reply = new WholeReply(encoded.duplicate());
    if (!reply.isArray() || reply.number() <= 0) {
      return null;
    }
    return reply.bulk();
  }

  private void replied(Lane lane, List<Transaction.Queued> commands, WholeReply reply) {
    if (OwnLane.isMisrouted(lane, reply)) {
      reply.release();
      pending.routeAgain(commands.getFirst().request());
    } else {
      answer(commands, reply.bytes());
    }
  }

  /// @param exec owns its arguments
  RequestState transaction(ShardFacts home, SplitQueue queue, Request exec) {
    Session session = client.session();
    Transaction forHome = new Transaction();
    queue.forHome().forEach(forHome::queue);
    Request sent =
        CrossShardPrefix.of(session.transaction().watched(), Parcel.exec(session.user()));
    List<Script> needed = scripts.leaves(session.transaction());
    afterTracking(
        forHome.queued(),
        () -> {
          Lane lane = pending.lane(home);
          TrackedLanes tracked = pending.tracked();
          if (tracked != null) {
            tracked.passCaching(lane);
          }
          pending.askHome(lane, forHome, sent, needed, reply -> executed(lane, queue, exec, reply));
          session.transaction().lend(); // the session's part runs even if the client leaves
        });
    return RequestState.WAITING;
  }

  private void executed(Lane lane, SplitQueue queue, Request exec, WholeReply reply) {
    try {
      answerExec(lane, queue, exec, reply);
    } finally {
      client.session().transaction().takeBackOpen();
    }
  }

  private void answerExec(Lane lane, SplitQueue queue, Request exec, WholeReply reply) {
    Session session = client.session();
    if (OwnLane.isMisrouted(lane, reply)) {
      reply.release();
      pending.routeAgain(exec);
      return;
    }
    boolean isWatchFailed = reply.isNull();
    boolean isCommitted = reply.isArray() && !reply.isNull();
    if (reply.isInDoubt() && queue.selectsDatabase()) {
      reply.release();
      session.closeAfterReply();
      client.touch();
      return;
    }
    boolean isFinished = !isCommitted || queue.usesOnlyData() || !session.inTransaction();
    ByteBuf bytes = isFinished ? reply.bytes() : finish(queue, reply); // a client may have left
    session.transaction().close();
    answer(isWatchFailed ? List.of() : queue.forHome(), bytes);
    session.deliverPublications();
  }

  /// Runs the session's part of the queue, and merges the replies.
  private ByteBuf finish(SplitQueue queue, WholeReply reply) {
    int protocol = client.session().protocol();
    RespEncoder encoder = new RespEncoder();
    ByteBuf out = lanes.buffer(0);
    try {
      out.ensureWritable(reply.bytes().readableBytes());
      reply.number(); // of home's replies
      out.writeCharSequence("*" + queue.size() + "\r\n", StandardCharsets.US_ASCII);
      queue.finish(
          _ -> reply.copyElement(out),
          reply::skipElement,
          own -> encoder.write(own, out, protocol));
      return out;
    } catch (OutOfMemoryError e) {
      out.release();
      throw e;
    } finally {
      reply.release();
    }
  }

  /// Home gets the batch as one EXEC, without a user: the permissions are checked.
  ///
  /// @param first owns its arguments
  RequestState batch(ShardFacts home, PipelineBatch batch, Request first) {
    Transaction forHome = new Transaction();
    batch.commands().forEach(forHome::queue);
    Request exec = CrossShardPrefix.of(Request.of("EXEC"));
    pending.askHome(
        pending.lane(home), forHome, exec, List.of(), reply -> executed(batch, first, reply));
    return RequestState.WAITING;
  }

  private void executed(PipelineBatch batch, Request first, WholeReply reply) {
    try {
      if ((reply.isArray() && !reply.isNull()) || reply.isInDoubt()) {
        pending.answer(replies(batch, reply));
      } else {
        batch.refused();
        pending.routeAgain(first);
      }
    } finally {
      reply.release();
    }
  }

  private ByteBuf replies(PipelineBatch batch, WholeReply ofHome) {
    ByteBuf out = lanes.buffer(ofHome.bytes().readableBytes());
    try {
      batch.answer(new RemoteBatchReplies(ofHome, out));
    } catch (OutOfMemoryError e) {
      out.release();
      throw e;
    }
    batch.answered(out.readableBytes());
    return out;
  }

  /// Has the keys tracked that the commands may read. Home still needs the client's CLIENT CACHING
  /// afterwards, for keys that are not named or are read after a write.
  private void afterTracking(List<Transaction.Queued> commands, Runnable send) {
    Tracker tracker = client.session().tracker();
    pending.keepPlace();
    if (tracker == null || pending.tracked() == null || !tracker.notesReads()) {
      send.run();
      return;
    }
    boolean isCachingGiven = tracker.isCachingGiven();
    versions.track(
        keys(
            commands,
            spec -> CommandTraits.isTracked(spec) || spec.handler() instanceof ScriptHandler),
        tracker,
        () -> {
          if (isCachingGiven) {
            tracker.giveCaching();
          }
          send.run();
          tracker.answered(false);
        });
  }

  private void answer(List<Transaction.Queued> commands, ByteBuf reply) {
    Tracker tracker = client.session().tracker();
    if (tracker == null || pending.tracked() == null) {
      pending.answer(reply);
      return;
    }
    pending.keepPlace();
    if (commands.stream().map(Transaction.Queued::spec).anyMatch(UntrackedKeys::changesDatabases)) {
      tracker.pass(null);
    }
    versions.awaitFinish(keys(commands, CommandSpec::mayWrite), () -> pending.answer(reply));
  }

  private static List<Bytes> keys(
      List<Transaction.Queued> commands, Predicate<CommandSpec> isWanted) {
    return commands.stream()
        .filter(each -> isWanted.test(each.spec()))
        .flatMap(each -> each.spec().keys(each.request(), _ -> true).stream())
        .toList();
  }
}
