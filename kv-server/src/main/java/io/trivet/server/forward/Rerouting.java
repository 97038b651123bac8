package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.SlotRange;
import io.trivet.server.acl.OnBehalf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RequestLimits;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.route.Route;
import io.trivet.server.route.Router;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends a client's requests again after a split has changed the shard that they were routed to.
/// None of them was executed: a member refuses a connection that assumes other slots than its own.
///
/// They go one at a time, each after the reply to the one before. That keeps their order whatever
/// shards they need now, and the router holds the client's later requests meanwhile (I29).
///
/// Threads: the client's event loop. Bounded by what the client may have in flight (I36).
final class Rerouting {
  private final Router router;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private final CommandTable commands;

  /// The first one is being sent.
  private final ArrayDeque<Resend> queue = new ArrayDeque<>(0);

  Rerouting(Router router, LaneLoop lanes, PendingRequests pending, CommandTable commands) {
    this.router = router;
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
    private final Target target;
    private final ByteBuf requests;
    private final RequestDecoder decoder =
        new RequestDecoder(new RequestLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, 0, 0, 1 << 16));
    private int answered;
    private final long deadlineNs = lanes.deadlineNs();

    Resend(Parcel parcel, Lane lane, Runnable whenDone) {
      this.parcel = parcel;
      this.protocol = lane.protocol();
      this.whenDone = whenDone;
      this.target = lane.target();
      this.requests = parcel.requests();
      decoder.authenticated(true);
    }

    void next() {
      if (answered == parcel.commands()) {
        parcel.end();
        whenDone.run();
      } else {
        pending.goOn(this::resend);
      }
    }

    private void resend() {
      requests.markReaderIndex();
      Transaction queue = decodeQueue();
      Request received = withoutSettings(decode());
      boolean isForCluster = CrossShardPrefix.isOn(received);
      Request sent = CrossShardPrefix.inner(received);
      Request request = OnBehalf.inner(sent);
      CommandSpec spec = specOf(request);
      SlotRange assumed =
          isForCluster
              ? new SlotRange(0, SlotRange.SLOTS - 1)
              : Objects.requireNonNull(target.slots());
      Route route = router.reroute(spec, request, queue, assumed, lanes.cluster().facts());
      switch (route) {
        case Route.Forward forward -> send(forward.shard(), queue, sent);
        case Route.Coordinate coordinate ->
            send(coordinate.home(), queue, CrossShardPrefix.of(sent));
        case Route.Scatter scatter ->
            Gathering.scatter(this, scatter, spec, request, lanes.nowNs());
        case Route.Refuse.Unroutable(Reply reply) -> answer(lanes.encoded(reply, protocol));
        case Route.Wait.Primary wait -> awaitOwner(wait.seen());
        default -> throw new IllegalStateException("no route for a forwarded request: " + route);
      }
    }

    /// A further split has left some slots without a known shard.
    private void awaitOwner(ClusterFacts seen) {
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - lanes.nowNs());
      if (leftMs > 0) {
        requests.resetReaderIndex();
        lanes.cluster().await(seen, leftMs, lanes.executor(), this::next);
      } else {
        answer(lanes.encoded(new Reply.Failure(target.absence(seen)), protocol));
      }
    }

    private void send(ShardFacts shard, Transaction queue, Request request) {
      if (parcel.introductions() == 0) {
        ask(shard, request, parcel.isWrite(answered), reply -> answer(reply.bytes()));
      } else {
        int mostBytes = Parcel.mostBytes(queue, request);
        begin(shard, mostBytes, true, reply -> answer(reply.bytes())).add(queue, request);
      }
    }

    /// The commands between MULTI and EXEC; none if the parcel has no transaction.
    private Transaction decodeQueue() {
      Transaction queue = new Transaction();
      for (int i = 0; i < parcel.introductions(); i++) {
        Request queued = decode().copy();
        if (i > 0) {
          queue.queue(new Transaction.Queued(specOf(queued), queued));
        }
      }
      return queue;
    }

    private Request decode() {
      long address = requests.memoryAddress() + requests.readerIndex();
      if (decoder.decode(address, requests.readableBytes()) != RequestDecoder.Outcome.REQUEST) {
        throw new IllegalStateException("a forwarded request cannot be decoded again");
      }
      requests.skipBytes(decoder.consumedBytes());
      return decoder.request();
    }

    private Request withoutSettings(Request request) {
      return SettingsPrefix.of(request) == 0 ? request : request.view(1);
    }

    private CommandSpec specOf(Request request) {
      return Objects.requireNonNull(commands.find(request));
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

      Lane lane = pending.lane(shard, protocol);
      Parcel next = pending.begin(lane, parcel.settings(), mostBytes, isWrite, whenAnswered);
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
