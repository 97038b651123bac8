package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.TimeoutArg;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.script.Script;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Session;
import io.trivet.server.session.SessionUser;
import io.trivet.server.session.ShardError;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ShardFacts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A lane that only one client uses: while it waits for others, which would hold up everybody
/// behind it, and while it watches keys, which the other end notes for the connection. A client
/// that tracks keys has such a lane anyway, and keeps it.
///
/// Threads: the client's event loop. At most one to a client for each of the two purposes.
final class OwnLane {
  private static final int NOTHING = 0;

  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private @Nullable Lane waiting;
  private @Nullable Lane watching; // null also if the watch of `watchedShard` is lost
  private boolean isUnblocked;
  private boolean isTimedOut; // by CLIENT UNBLOCK
  private boolean isRecalled;
  private int watchedShard = NOTHING;
  private int lostBeforeWatch; // connections of its lane

  OwnLane(Client client, LaneLoop lanes, PendingRequests pending) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
  }

  /// The shard whose keys are watched; 0 if none are.
  int watchedShard() {
    return watchedShard;
  }

  /// Has a command executed that may wait for what others do.
  ///
  /// @param call over words of its own
  RequestState await(ShardFacts shard, Call call) {
    return await(shard, call, false, pending::answer);
  }

  /// The same at the home of a command across shards.
  ///
  /// @param answer takes the client's reply, and owns it
  RequestState awaitAtHome(ShardFacts home, Call call, Consumer<ByteBuf> answer) {
    return await(home, call, true, answer);
  }

  private RequestState await(
      ShardFacts shard, Call call, boolean isCrossShard, Consumer<ByteBuf> answer) {
    long beganNs = lanes.nowNs();
    Session session = client.session();
    Lane own = borrow(shard);
    waiting = own;
    isUnblocked = false;
    isTimedOut = false;
    session.waiting(isError -> {
      client.onLoop(() -> pending.goOn(() -> unblock(own, isError)));
      return true;
    });
    StreamEnds.ask(call, own, isCrossShard, pending);
    SessionUser user = client.session().identity();
    user.awaitsElsewhere(call);
    pending.await(
        own,
        call,
        isCrossShard ? CrossShardPrefix::of : UnaryOperator.identity(),
        reply -> {
          user.awaitsElsewhere(null);
          waited(own, call, beganNs, reply, answer);
        });
    return RequestState.WAITING;
  }

  private Lane borrow(ShardFacts shard) {
    return pending.tracked() == null
        ? lanes.spares().borrow(new Target.Primary(shard), client.session().protocol())
        : pending.lane(shard);
  }

  private void waited(
      Lane own, Call call, long beganNs, WholeReply reply, Consumer<ByteBuf> answer) {
    waiting = null;
    leave(own, !isUnblocked && !reply.isError()); // what ends the wait may be on its way still
    client.session().waiting(null);
    // Queue workers reconnect after a closed connection, but exit at an error that they do not
    // know.
    if ((isRecalled && isEmptyHanded(reply)) || reply.isInDoubt()) {
      reply.release();
      client.session().closeAfterReply();
      client.touch();
    } else if (isMisrouted(own, reply) && !isUnblocked) {
      reply.release();
      long waitedMs = TimeUnit.NANOSECONDS.toMillis(lanes.nowNs() - beganNs);
      pending.routeAgain(TimeoutArg.shortened(call, ms -> ms - waitedMs));
    } else if (isTimedOut
        && (isEndedEarly(reply) || isMisrouted(own, reply))
        && call.spec().handler() instanceof BlockingHandler handler) {
      reply.release();
      pending.answer(encoded(handler.atTimeout().apply(call)));
    } else if (isMisrouted(own, reply)) {
      reply.release();
      pending.answer(encoded(Reply.error(ErrorText.UNBLOCKED)));
    } else {
      answer.accept(reply.bytes());
    }
  }

  /// Whether a request was not executed because a split has made its lane obsolete.
  static boolean isMisrouted(Lane own, WholeReply reply) {
    return own.isObsolete() && ShardError.isOne(error(reply));
  }

  private static boolean isEmptyHanded(WholeReply reply) {
    return isEndedEarly(reply) || ShardError.isOne(error(reply));
  }

  private static boolean isEndedEarly(WholeReply reply) {
    return error(reply).startsWith(ErrorText.UNBLOCKED.text());
  }

  private ByteBuf encoded(Reply reply) {
    return lanes.encoded(reply, client.session().protocol());
  }

  /// The text of an error; empty for another reply.
  static String error(WholeReply reply) {
    return reply.isError() ? reply.bytes().toString(StandardCharsets.ISO_8859_1).substring(1) : "";
  }

  /// Ends the wait of a client that sends nothing more, by a request behind it. Closing the lane
  /// would lose an element that is on its way here.
  ///
  /// @return false if there is none, or no memory for that
  boolean recall() {
    Lane own = waiting;
    if (own == null) {
      return false;
    }
    isRecalled = true;
    isUnblocked = true;
    try {
      pending.tell(own, Request.of("PING"));
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return false;
    }
    // Once it has left: the client may be gone, so no next primary gets it.
    lanes.execute(own::bind);
    return true;
  }

  private void leave(Lane own, boolean isClean) {
    if (own.isPrivate()) {
      return;
    }
    if (isClean) {
      lanes.spares().takeBack(own);
    } else {
      own.close();
    }
  }

  /// The wait ends where it is, so that nothing is taken for a client that has gone on: by a
  /// request behind it, which cannot overtake it and follows it to the next primary.
  private void unblock(Lane own, boolean isError) {
    if (waiting == own && !isUnblocked) {
      isUnblocked = true;
      isTimedOut = !isError;
      pending.tell(own, Request.of("PING"));
    }
  }

  /// Has WATCH executed. From then on the connection counts: if it ends, EXEC does nothing.
  RequestState watch(ShardFacts target, Request request) {
    int shard = target.number();
    Session session = client.session();
    if (session.transaction().isWatchLost() || (watchedShard == shard && watching == null)) {
      session.reply(Reply.OK, 0); // EXEC will do nothing anyway
      return RequestState.DONE;
    }
    boolean isElsewhere = watchedShard != NOTHING && watchedShard != shard;
    if (isElsewhere || !session.transaction().watched().isEmpty()) {
      session.reply(Reply.error(ErrorText.CROSS_SHARD), 0);
      return RequestState.DONE;
    }
    Lane own = watching == null ? borrow(target) : watching;
    watching = own;
    Request kept = request.copy();
    var _ = pending.ask(own, request, false, reply -> watched(own, shard, kept, reply));
    return RequestState.WAITING;
  }

  private void watched(Lane own, int shard, Request request, WholeReply reply) {
    if (watchedShard == NOTHING && isMisrouted(own, reply)) {
      watching = null;
      leave(own, false);
      reply.release();
      pending.routeAgain(request);
      return;
    }
    ByteBuf bytes = reply.bytes();
    if (error(reply).startsWith("OOM ")) {
      client.session().transaction().refuseWatch();
    }
    if (!reply.isError()) {
      if (!own.isPrivate()) {
        own.bind(); // a private lane also carries requests that need no watch
      }
      if (watchedShard == NOTHING) {
        lostBeforeWatch = own.lostConnections();
      }
      watchedShard = shard;
      client.session().transaction().watchElsewhere(this::unwatch);
    } else if (watchedShard == NOTHING) {
      watching = null;
      leave(own, false);
    } else if (ShardError.isOne(error(reply))) {
      // The connection is lost with what was watched before, though the shard may well be served.
      leave(own, false);
      watching = null;
      bytes.release();
      bytes = Unpooled.copiedBuffer("+OK\r\n", StandardCharsets.US_ASCII);
    }
    pending.answer(bytes);
  }

  private void unwatch() {
    watchedShard = NOTHING;
    loseWatch();
  }

  /// Watches no more; if keys were watched, EXEC does nothing.
  void loseWatch() {
    Lane own = watching;
    watching = null;
    if (own != null) {
      giveBack(own);
    }
  }

  private void giveBack(Lane own) {
    try {
      pending.tell(own, Request.of("UNWATCH"));
      leave(own, true);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      own.close();
    }
  }

  /// Has a transaction executed whose keys are watched.
  RequestState execute(Transaction transaction, List<Script> scripts) {
    Lane own = watching;
    if (own == null
        || own.protocol() != client.session().protocol()
        || own.lostConnections() != lostBeforeWatch) {
      transaction.close();
      client.session().reply(Reply.absentArray(), 0);
      return RequestState.DONE;
    }
    QueuedSelects selects = new QueuedSelects(client.session());
    pending.ask(own, transaction, scripts, true, reply -> executed(own, reply, selects));
    watching = null; // it is left with the answer
    transaction.close();
    return RequestState.WAITING;
  }

  private void executed(Lane own, WholeReply reply, QueuedSelects selects) {
    leave(own, !reply.isError());
    if (ShardError.isOne(error(reply))) {
      reply.release();
      boolean isNew = client.session().protocol() == RespEncoder.RESP3;
      pending.answer(Unpooled.copiedBuffer(isNew ? "_\r\n" : "*-1\r\n", StandardCharsets.US_ASCII));
    } else {
      pending.answer(reply, selects);
    }
  }

  /// Gives the connections up, with what is watched or waited for.
  void close() {
    Lane watched = watching;
    watching = null;
    watchedShard = NOTHING;
    if (watched != null) {
      watched.close();
    }
    Lane waited = waiting;
    waiting = null;
    if (waited != null) {
      waited.close();
    }
  }
}
