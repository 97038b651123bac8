package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.TimeoutArg;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.RequestState;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.route.Route;
import io.trivet.server.script.Script;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ReplyMode;
import io.trivet.server.view.ShardFacts;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What one client has under way to other members, and where the replies go.
///
/// Threads: the client's event loop.
final class PendingRequests implements Asker {
  /// With more under way a client waits (I36).
  private static final int MOST_BYTES = 1 << 20;

  /// What a reply counts at least: the next ones may be large.
  private static final int LEAST_REPLY_BYTES = 1 << 12;

  private final Client client;
  private final LaneLoop lanes;
  private final BiConsumer<Parcel, Lane> rerouting;

  /// The shards to which requests were forwarded since nothing was in flight.
  private final BitSet shards = new BitSet();

  private final ReadsInFlight reads = new ReadsInFlight(this::allowsFlags);
  private @Nullable Run last;
  private @Nullable TrackedLanes tracked;

  /// Of the next answer, if it has one already.
  private Outbox.@Nullable Place kept;

  private long bytes;

  /// What the replies to come are taken to be: as large as the last ones.
  private long replyBytes = LEAST_REPLY_BYTES;

  private int protocol;
  private int layout;
  private boolean isHeld;
  private boolean isAwaited;

  PendingRequests(Client client, LaneLoop lanes, CommandTable commands) {
    this.client = client;
    this.lanes = lanes;
    this.rerouting = new Rerouting(client.router(), lanes, this, commands)::add;
  }

  /// The client's private lanes; null unless it tracks keys.
  @Nullable TrackedLanes tracked() {
    return tracked;
  }

  /// Goes over these lanes from now on, or with null over those of all; nothing is under way.
  void tracked(@Nullable TrackedLanes own) {
    tracked = own;
  }

  /// The client's way to a shard.
  Lane lane(ShardFacts shard) {
    return lane(shard, client.session().protocol());
  }

  /// The same for replies in a given protocol.
  Lane lane(ShardFacts shard, int replies) {
    return tracked == null
        ? lanes.lane(shard, replies, client.session().id())
        : tracked.lane(shard, replies);
  }

  /// The settings of the client's present command, as far as all nodes know them.
  private int settings() {
    int all = client.session().identity().settings();
    int index = client.session().databaseIndex();
    return (all == index || allowsFlags()) ? all : index;
  }

  /// Whether all nodes know the flags of the settings.
  boolean allowsFlags() {
    ClusterMap map = lanes.cluster().facts().map();
    return map != null && map.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS;
  }

  /// See [ReadsInFlight#holdsWrite].
  boolean holdsWrite(ShardFacts shard) {
    return reads.holdsWrite(shard.number());
  }

  /// Whether nothing is under way.
  boolean isEmpty() {
    return bytes == 0;
  }

  /// Whether requests to a shard may be in flight.
  boolean includes(int shard) {
    return bytes > 0 && shards.get(shard);
  }

  /// Whether requests to any other shard may be in flight.
  boolean includesOtherThan(int shard) {
    return bytes > 0 && shards.cardinality() > (shards.get(shard) ? 1 : 0);
  }

  /// A request is about to be forwarded to a shard, and the client will not wait for its reply.
  void forwardsBy(Route.Forward route) {
    if (bytes == 0) {
      shards.clear();
    }
    shards.set(route.shard().number());
    layout = route.facts().layout();
  }

  /// Whether what is under way goes over other connections than what comes now, which could
  /// overtake it: those of the protocol that the client spoke before, or of shards before a split.
  boolean mayBeOvertaken(ClusterFacts facts) {
    return bytes > 0 && (protocol != client.session().protocol() || layout != facts.layout());
  }

  /// Whether the client waits until something that was asked for it is answered.
  boolean isAwaited() {
    return isAwaited;
  }

  /// Has the client's request come again when less is under way.
  RequestState hold() {
    isHeld = true;
    return RequestState.AGAIN;
  }

  /// Sends a request whose reply the client gets as it is.
  ///
  /// @param scripts that it needs there
  RequestState forward(ShardFacts shard, Request request, boolean isWrite, List<Script> scripts) {
    Lane lane = lane(shard);
    int mostBytes = RequestEncoder.mostBytes(request);
    if (bytes > 0 && bytes + mostBytes + replyBytes > MOST_BYTES) {
      return hold();
    }
    passCaching(lane);
    boolean isHeard = takesReply();
    Run run = last;
    if (run == null || !run.goesOn(lane, isHeard)) {
      run = begin(lane, isHeard, mostBytes);
      last = run;
    }
    if (!isWrite && reads.add(shard.number())) {
      run.parcel.addRecordedRead(request, mostBytes);
      run.recordedReads++;
    } else {
      run.parcel.add(request, mostBytes, isWrite);
    }
    run.allReads += isWrite ? 0 : 1;
    run.parcel.need(scripts);
    run.count(mostBytes);
    return RequestState.DONE;
  }

  /// Sends a transaction as a whole.
  RequestState forward(Lane lane, Transaction transaction, List<Script> scripts) {
    if (bytes > 0 && bytes + transaction.queuedBytes() > MOST_BYTES) {
      return hold();
    }
    passCaching(lane);
    Request exec = Parcel.exec(client.session().user());
    Run run = begin(lane, takesReply(), Parcel.mostBytes(transaction, exec));
    run.parcel.add(transaction, exec);
    run.parcel.need(scripts);
    run.count(run.parcel.bytes());
    transaction.close();
    return RequestState.DONE;
  }

  private Run begin(Lane lane, boolean isHeard, int mostBytes) {
    Run run = new Run(lane, isHeard);
    lane.begin(run.parcel, mostBytes);
    run.parcel.whenMisrouted(rerouting);
    return run;
  }

  private void passCaching(Lane lane) {
    if (tracked != null && lane.isPrivate()) {
      tracked.passCaching(lane);
    }
  }

  /// Whether the client wants the reply to the present command, which counts as given.
  boolean takesReply() {
    ReplyMode mode = client.session().traits().replyMode();
    if (mode != ReplyMode.ON) {
      client.session().traits().replyMode(mode.afterReply());
    }
    return mode.replies();
  }

  @Override
  public void ask(
      ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered) {
    keepPlace();
    ask(lane(shard), request, isWrite, answered).whenMisrouted(rerouting);
  }

  /// Invalidations that arrive from now on follow the next answer, a part of which they may
  /// concern.
  void keepPlace() {
    if (tracked != null && kept == null) {
      kept = client.session().outbox().reserve();
    }
  }

  /// The same over lanes that nobody uses who is in a hurry, for a client that has nothing under
  /// way.
  ///
  /// @param scripts that each shard needs before
  Asker slowly(List<Script> scripts) {
    return new Asker() {
      @Override
      public void ask(
          ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered) {
        Lane lane = lanes.slowLane(shard, client.session().protocol());
        Parcel parcel = send(lane, request, settings(), isWrite, answered);
        parcel.need(scripts);
        parcel.whenMisrouted(rerouting);
        isAwaited = true;
      }

      @Override
      public void answer(ByteBuf reply) {
        PendingRequests.this.answer(reply);
      }
    };
  }

  /// The same over a given lane. If that becomes obsolete, the request fails.
  Parcel ask(Lane lane, Request request, boolean isWrite, Consumer<WholeReply> answered) {
    passCaching(lane);
    Parcel parcel = send(lane, request, settings(), isWrite, answered);
    isAwaited = true;
    return parcel;
  }

  /// The same for a read with flags among [SettingsPrefix#READ_ROUNDS].
  void read(Lane lane, Request request, int round, Consumer<WholeReply> answered) {
    var _ = send(lane, request, settings() | round, false, answered);
    isAwaited = true;
  }

  /// The same for a transaction.
  ///
  /// @param isWatched whether it needs what the lane's present connection watches
  void ask(
      Lane lane,
      Transaction transaction,
      List<Script> scripts,
      boolean isWatched,
      Consumer<WholeReply> answered) {
    keepPlace();
    passCaching(lane);
    Request exec = Parcel.exec(client.session().user());
    Parcel parcel = begin(lane, settings(), Parcel.mostBytes(transaction, exec), true, answered);
    parcel.add(transaction, exec);
    parcel.need(scripts);
    if (isWatched) {
      parcel.tie();
    } else {
      parcel.whenMisrouted(rerouting);
    }
    isAwaited = true;
  }

  /// The same for a transaction that fails if the lane becomes obsolete.
  ///
  /// @param exec with its prefixes
  void askHome(
      Lane lane,
      Transaction transaction,
      Request exec,
      List<Script> scripts,
      Consumer<WholeReply> answered) {
    Parcel parcel = begin(lane, settings(), Parcel.mostBytes(transaction, exec), true, answered);
    parcel.add(transaction, exec);
    parcel.need(scripts);
    isAwaited = true;
  }

  /// The same for a call with a timeout, of which the next primary gets only the rest.
  ///
  /// @param call over words of its own
  /// @param prefix adds what precedes its arguments
  void await(Lane lane, Call call, UnaryOperator<Request> prefix, Consumer<WholeReply> answered) {
    passCaching(lane);
    long beganNs = lanes.nowNs();
    LongUnaryOperator leftMs = ms -> ms - TimeUnit.NANOSECONDS.toMillis(lanes.nowNs() - beganNs);
    boolean isWrite = call.spec().has(CommandFlag.WRITE);
    Parcel parcel = send(lane, prefix.apply(call.request()), settings(), isWrite, answered);
    parcel.renewBy(() -> prefix.apply(TimeoutArg.shortened(call, leftMs)));
    if (call.spec().handler() instanceof RemoteCallHandler) {
      parcel.forbidResend(); // MIGRATE
    }
    isAwaited = true;
  }

  /// Has a request executed that uses no database, and whose reply nobody awaits.
  void tell(Lane lane, Request request) {
    var _ = send(lane, request, 0, false, WholeReply::release);
  }

  /// Has a private lane set up by a request. The client gets no later reply before that is done.
  ///
  /// @param answered given the reply, which it owns
  void prepare(Lane lane, Request request, Consumer<WholeReply> answered) {
    Outbox.Place place = client.session().outbox().reserve();
    bytes += LEAST_REPLY_BYTES;
    protocol = lane.protocol();
    var _ =
        send(
            lane,
            request,
            0,
            false,
            reply -> {
              answered.accept(reply);
              place.close();
              ended(LEAST_REPLY_BYTES);
            });
  }

  /// Has a request executed first of all on the next connection of a lane that has none.
  void prepareAgain(Lane lane, Request request, Consumer<WholeReply> answered) {
    int mostBytes = RequestEncoder.mostBytes(request);
    Parcel parcel = question(0, false, answered);
    lane.beginFirst(parcel, mostBytes);
    parcel.add(request, mostBytes, false);
  }

  private Parcel send(
      Lane lane, Request request, int settings, boolean isWrite, Consumer<WholeReply> answered) {
    int mostBytes = RequestEncoder.mostBytes(request);
    Parcel parcel = begin(lane, settings, mostBytes, isWrite, answered);
    parcel.add(request, mostBytes, isWrite);
    return parcel;
  }

  /// A parcel for one command, which the caller adds.
  Parcel begin(
      Lane lane, int settings, int mostBytes, boolean isWrite, Consumer<WholeReply> answered) {
    Parcel parcel = question(settings, isWrite, answered);
    lane.begin(parcel, mostBytes);
    return parcel;
  }

  private Parcel question(int settings, boolean isWrite, Consumer<WholeReply> answered) {
    Consumer<WholeReply> next = reply -> goOn(() -> answered.accept(reply));
    return parcel(new Question(lanes, client, isWrite, next), settings);
  }

  /// Ids repeat after 2^31 connections. Two clients with the same one only wait for each other.
  private Parcel parcel(Parcel.Receiver receiver, int settings) {
    int clientId = 1 + (int) (client.session().id() % Integer.MAX_VALUE);
    return new Parcel(receiver, lanes.deadlineNs(), clientId, settings);
  }

  /// Runs a later step of the client's command. Without memory for what that asks the client is
  /// closed, as at the first step.
  void goOn(Runnable step) {
    try {
      step.run();
    } catch (OutOfMemoryError e) {
      client.session().buffers().closeForBuffers(e);
    }
  }

  @Override
  public void answer(ByteBuf reply) {
    Outbox.Place place = kept == null ? client.session().outbox().reserve() : kept;
    kept = null;
    if (takesReply()) {
      place.put(reply);
    } else {
      reply.release();
    }
    close(place);
    client.touch();
    client.onLoop(() -> {
      isAwaited = false; // not before: it would seem to wait for this member
      client.resume();
    });
  }

  /// The request that the client waits for was not executed: `request` is routed in its place.
  void routeAgain(Request request) {
    if (kept != null) {
      close(kept);
      kept = null;
    }
    client.onLoop(() -> {
      isAwaited = false;
      client.routeAgain(request);
    });
  }

  /// Answers a transaction that was asked for, in the database that its SELECTs have chosen.
  void answer(WholeReply exec, QueuedSelects selects) {
    if (selects.apply(exec)) {
      answer(exec.bytes());
    } else {
      exec.release();
      client.session().closeAfterReply();
      client.touch();
    }
  }

  /// Invalidations that come with a reply leave with it: a client that has written a key must not
  /// find it in its cache in between.
  private void close(Outbox.Place place) {
    if (tracked == null) {
      place.close(lanes);
    } else {
      lanes.execute(() -> {
        client.session().sealNotices();
        place.close();
        client.touch();
      });
    }
  }

  private void ended(long endedBytes) {
    bytes -= endedBytes;
    client.touch();
    if (isHeld && bytes < MOST_BYTES / 2) {
      isHeld = false;
      client.onLoop(client::retry);
    }
  }

  /// Requests that follow each other to the same shard: their replies have one place in the outbox.
  final class Run implements Parcel.Receiver {
    final Parcel parcel = parcel(this, settings());
    private final Lane lane;
    private final boolean isHeard;
    private final Outbox.Place place = client.session().outbox().reserve();
    private long ownBytes;
    private long receivedBytes;
    private int commands;
    private int allReads;
    private int recordedReads;

    private Run(Lane lane, boolean isHeard) {
      this.lane = lane;
      this.isHeard = isHeard;
    }

    @SuppressWarnings("ReferenceEquality") // the very lane
    private boolean goesOn(Lane wanted, boolean isWanted) {
      return lane == wanted
          && isHeard == isWanted
          && parcel.settings() == settings()
          && lane.isOpen(parcel)
          && place.isLast();
    }

    /// Counts bytes that are under way until all is answered.
    void count(int more) {
      place.asks(more);
      ownBytes += more + replyBytes;
      bytes += more + replyBytes;
      commands++;
      protocol = lane.protocol();
    }

    @Override
    public Object client() {
      return client;
    }

    @Override
    public void put(ByteBuf replies) {
      receivedBytes += replies.readableBytes();
      if (isHeard) {
        place.put(replies);
        if (receivedBytes > MOST_BYTES) {
          client.touch(); // what it leaves unread counts now: the lane needs memory for others
        }
      } else {
        replies.release();
      }
    }

    @Override
    public void end() {
      close(place);
      replyBytes = Math.max(LEAST_REPLY_BYTES, receivedBytes / commands);
      reads.remove(allReads, recordedReads);
      ended(ownBytes);
    }
  }
}
