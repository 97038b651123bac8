package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.acl.OnBehalf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RequestLimits;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Repartition;
import io.trivet.server.session.Route;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ShardFacts;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;

/// Sends a client's requests again after a split has changed the shard that they were routed to.
/// None of them was executed: a member refuses a connection that assumes other slots than its own.
///
/// They go one at a time, each after the reply to the one before. That keeps their order whatever
/// shards they need now, and the router holds the client's later requests meanwhile (I29).
///
/// Threads: the client's event loop. Bounded by what the client may have in flight (I36).
final class Rerouting {
  private final Session session;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private final CommandTable commands;

  /// The first one is being sent.
  private final ArrayDeque<Resend> queue = new ArrayDeque<>(0);

  Rerouting(Session session, LaneLoop lanes, PendingRequests pending, CommandTable commands) {
    this.session = session;
    this.lanes = lanes;
    this.pending = pending;
    this.commands = commands;
  }

  /// Takes over a parcel from a lane that is obsolete, behind those taken before.
  void add(Parcel parcel, Lane lane) {
    queue.add(new Resend(parcel, lane, this::resent));
    if (queue.size() == 1) {
      queue.getFirst().next();
    }
  }

  private void resent() {
    queue.removeFirst();
    if (!queue.isEmpty()) {
      queue.getFirst().next();
    }
  }

  /// The commands of one parcel. Their replies go to its receiver.
  private final class Resend implements Asker {
    private final Parcel parcel;
    private final int protocol;
    private final Runnable whenDone;
    private final Repartition repartition;
    private final ByteBuf requests;
    private final RequestDecoder decoder =
        new RequestDecoder(new RequestLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, 0, 0, 1 << 16));
    private int answered;

    Resend(Parcel parcel, Lane lane, Runnable whenDone) {
      this.parcel = parcel;
      this.protocol = lane.protocol();
      this.whenDone = whenDone;
      this.repartition = new Repartition(Objects.requireNonNull(lane.target().slots()));
      this.requests = parcel.requests();
      decoder.authenticated(true);
    }

    void next() {
      if (answered == parcel.commands()) {
        parcel.end();
        whenDone.run();
      } else {
        pending.goOn(parcel.introductions() == 0 ? this::command : this::transaction);
      }
    }

    private void command() {
      Request sent = CrossShardPrefix.inner(withoutDatabase(decode()));
      Request request = OnBehalf.inner(sent);
      CommandSpec spec = specOf(request);
      Route route = repartition.command(spec, request, lanes.cluster().facts());
      if (route instanceof Route.Forward forward) {
        ask(forward.shard(), sent, parcel.isWrite(answered), reply -> answer(reply.bytes()));
      } else if (route instanceof Route.Coordinate coordinate) {
        coordinates(parcel.isWrite(answered));
        Request marked = CrossShardPrefix.of(sent);
        ask(coordinate.home(), marked, parcel.isWrite(answered), reply -> answer(reply.bytes()));
      } else if (route instanceof Route.Scatter scatter) {
        Gathering.scatter(this, scatter, spec, request, lanes.nowNs());
      } else {
        refuse(route);
      }
    }

    private void transaction() {
      Transaction transaction = new Transaction();
      var _ = decode(); // MULTI
      for (int i = 1; i < parcel.introductions(); i++) {
        Request queued = decode().copy();
        transaction.queue(new Transaction.Queued(specOf(queued), queued));
      }
      Request exec = CrossShardPrefix.inner(withoutDatabase(decode()));
      Route route = repartition.transaction(transaction, lanes.cluster().facts());
      if (route instanceof Route.Forward forward) {
        send(forward.shard(), transaction, exec);
      } else if (route instanceof Route.Coordinate coordinate) {
        coordinates(true);
        send(coordinate.home(), transaction, CrossShardPrefix.of(exec));
      } else {
        refuse(route);
      }
    }

    private void send(ShardFacts shard, Transaction transaction, Request exec) {
      int mostBytes = Parcel.mostBytes(transaction, exec);
      begin(shard, mostBytes, true, reply -> answer(reply.bytes())).add(transaction, exec);
    }

    private void coordinates(boolean isWrite) {
      if (isWrite) {
        lanes.cluster().facts().shards().forEach(each -> session.router().wroteTo(each.number()));
      }
    }

    private Request decode() {
      long address = requests.memoryAddress() + requests.readerIndex();
      if (decoder.decode(address, requests.readableBytes()) != RequestDecoder.Outcome.REQUEST) {
        throw new IllegalStateException("a forwarded request cannot be decoded again");
      }
      requests.skipBytes(decoder.consumedBytes());
      return decoder.request();
    }

    private Request withoutDatabase(Request request) {
      return parcel.database() == 0 ? request : request.view(1);
    }

    private CommandSpec specOf(Request request) {
      return Objects.requireNonNull(commands.find(request));
    }

    private void refuse(Route route) {
      if (!(route instanceof Route.Refuse.Unroutable(Reply reply))) {
        throw new IllegalStateException("no route for a forwarded request: " + route);
      }
      answer(lanes.encoded(reply, protocol));
    }

    @Override
    public void ask(
        ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> whenAnswered) {
      int mostBytes = RequestEncoder.mostBytes(request);
      begin(shard, mostBytes, isWrite, whenAnswered).add(request, mostBytes, isWrite);
    }

    /// After a further split it is sent again at once: the queue waits for its reply.
    private Parcel begin(
        ShardFacts shard, int mostBytes, boolean isWrite, Consumer<WholeReply> whenAnswered) {
      if (isWrite) {
        session.router().wroteTo(shard.number());
      }
      Lane lane = pending.lane(shard, protocol);
      Parcel next = pending.begin(lane, parcel.database(), mostBytes, isWrite, whenAnswered);
      next.need(parcel.scripts());
      next.whenMisrouted((again, from) -> new Resend(again, from, () -> {}).next());
      return next;
    }

    @Override
    public void answer(ByteBuf reply) {
      parcel.receiver().put(reply);
      answered++;
      next();
    }
  }
}
