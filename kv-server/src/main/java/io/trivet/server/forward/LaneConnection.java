package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerLink;
import io.trivet.server.reply.CommandError;
import io.trivet.server.script.Script;
import io.trivet.server.thread.BufferShortage;
import io.trivet.storage.Invariant;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of a lane: sends requests, cuts the replies out of what comes back, and hands
/// each to whom it belongs. A reply is handed on when it is whole, so that a connection that breaks
/// leaves no half ones.
///
/// Threads: the lane's event loop.
final class LaneConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(LaneConnection.class);

  private static final int CONNECT_MS = 1_000;
  private static final int GREETING_MS = 1_500;

  /// At most between two looks at whether an answer may still come.
  private static final int WATCH_MS = 500;

  /// For which a member that serves no more may need to say its last word.
  private static final int LAST_WORD_MS = 300;

  /// The same for one that has said so itself, as in a planned failover: its last word comes only
  /// when it has heard of its successor, so the time runs from when there is one.
  private static final int HAND_OVER_MS = 2_000;

  /// Fewer bytes are copied; more keep the buffer in which they came.
  private static final int COPIED_BYTES = 1 << 13;

  /// Room for what a client is answered next.
  private static final int LEAST_BYTES = 1 << 9;

  private final LaneLoop loop;
  private final Lane lane;
  private final NodeId node;
  private final NodeAddress address;
  private final PeerLink link;
  private final SentParcels sent = new SentParcels(this::detach);
  private final ReplyScanner scanner = new ReplyScanner();

  /// The reply under way, as far as it came before what is being read.
  private final ArrayDeque<ByteBuf> begun = new ArrayDeque<>(0);

  private @Nullable Channel channel;
  private long id; // as in its Welcome
  private boolean isReady;
  private boolean isMultiplexed;
  private boolean hasSentMagic;
  private boolean needsWelcome;
  private boolean isOver;
  private boolean isWatched;
  private final long openedNs;
  private final int epoch;

  /// When this member was last known to serve the target.
  private long servedNs;

  private boolean isServing = true;

  /// Whether at the last look nobody served, though the member's node was there.
  private boolean isHandingOver;

  /// Until when the member is heard out once another one serves.
  private long lastWordNs;

  private LaneConnection(LaneLoop loop, Lane lane, Target.Place place, @Nullable PeerLink early) {
    this.address = place.node().peer();
    this.loop = loop;
    this.lane = lane;
    this.node = place.node().id();
    this.openedNs = loop.nowNs();
    this.epoch = lane.target().epoch(loop.cluster().facts());
    this.link = early == null ? link(loop, place.node(), this::prepare) : early;
  }

  /// A link to a node that is not connected yet.
  static PeerLink link(LaneLoop loop, MapNode node, Consumer<Channel> handlers) {
    return new PeerLink(
        loop.transport().dialer(),
        loop.executor(),
        InetSocketAddress.createUnresolved(node.peer().host(), node.peer().port()),
        CONNECT_MS,
        handlers,
        () -> {});
  }

  private void prepare(Channel made) {
    KeepAlive.setForLane(made);
    made.pipeline().addLast(new NativeInput(), this);
  }

  /// Connects to a member; the lane is told how that ends.
  ///
  /// @param early is used if it leads to that member
  static LaneConnection open(
      LaneLoop loop, Lane lane, Target.Place place, @Nullable EarlyConnection early) {
    PeerLink taken = early == null ? null : early.takeFor(place.node());
    LaneConnection made = new LaneConnection(loop, lane, place, taken);
    if (taken != null) {
      made.hasSentMagic = true;
      made.prepare(Objects.requireNonNull(taken.channel()));
    }
    var _ =
        made.link
            .connect()
            .whenComplete(
                (channel, failure) -> loop.execute(() -> made.connected(channel, failure, place)));
    made.watchLater(); // a hung member accepts the connection, and never answers the handshake
    return made;
  }

  private void connected(@Nullable Channel made, @Nullable Throwable failure, Target.Place place) {
    if (isOver) {
      return;
    }
    if (made == null) {
      LOG.debug("cannot connect for forwarding node={} target={}", node, lane.target(), failure);
      end();
      return;
    }
    channel = made;
    int version = peerVersion();
    isMultiplexed = lane.isShared() && Greeting.allowsMultiplexing(version);
    Greeting greeting =
        new Greeting(
            version,
            place.shardId(),
            lane.protocol(),
            lane.target().slots(),
            lane.target().rulesId(),
            isMultiplexed,
            lane.lostRequests());
    needsWelcome = greeting.expectsWelcome() && !greeting.lost().equals(LostRequests.NONE);
    var _ = made.writeAndFlush(greeting.encode().skipBytes(hasSentMagic ? Integer.BYTES : 0));
    watchLater();
  }

  /// The gossip with that node may not have settled on a version yet.
  private int peerVersion() {
    ClusterMap map = loop.cluster().facts().map();
    int talked = loop.transport().greetings().with(address);
    return map == null ? talked : Math.max(talked, map.peerVersion());
  }

  /// Whether the other end takes requests.
  boolean isReady() {
    return isReady && !sent.isEnding();
  }

  /// Whether nothing is in flight, and a new connection would be better. Either another node serves
  /// the target now, and a write to this one, which may be gone, would be in doubt for nothing. Or
  /// an upgrade has made multiplexing possible.
  boolean isOutdated() {
    if (!isReady || !sent.isEmpty()) {
      return false;
    }
    Target.Place now = lane.target().find(loop.cluster().facts());
    return (now != null && !now.node().id().equals(node))
        || (lane.isShared() && !isMultiplexed && Greeting.allowsMultiplexing(peerVersion()));
  }

  /// Sends the requests of parcels, which it takes out of the queue.
  ///
  /// @param bytes that this owns from now on
  void send(ByteBuf bytes, Queue<Parcel> parcels) {
    for (Parcel parcel : parcels) {
      for (Script script : parcel.scripts()) {
        loop.scriptLoads().require(script, this);
      }
    }
    write(bytes, parcels);
  }

  /// The same for one that has not waited in the lane.
  void sendAhead(ByteBuf bytes, Parcel parcel) {
    write(bytes, new ArrayDeque<>(List.of(parcel)));
  }

  private void write(ByteBuf bytes, Queue<Parcel> parcels) {
    if (isMultiplexed && !parcels.isEmpty()) {
      writeHeader(parcels, bytes.readableBytes());
    }
    long nowNs = loop.nowNs();
    for (Parcel parcel = parcels.poll(); parcel != null; parcel = parcels.poll()) {
      sent.add(parcel, nowNs);
    }
    Channel open = channel;
    if (open == null || !bytes.isReadable()) {
      bytes.release();
      return;
    }
    var _ = open.writeAndFlush(bytes, open.voidPromise());
    watchLater();
  }

  /// Without memory for the header, the connection ends and nothing more is written to it.
  private void writeHeader(Queue<Parcel> parcels, int requestBytes) {
    Channel open = channel;
    if (open == null) {
      return;
    }
    try {
      ByteBuf header = open.alloc().directBuffer(BatchHeader.bytes(parcels.size()));
      long announced = BatchHeader.write(parcels, header);
      Invariant.check(
          announced == requestBytes, "a batch differs from its parcels", announced, requestBytes);
      var _ = open.write(header, open.voidPromise());
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      channel = null;
      link.close();
    }
  }

  /// A parcel that may wait for long must not keep the answered requests of others in memory (I36).
  private void detach(Parcel parcel) {
    try {
      if (parcel.pinsOthers()) {
        parcel.detach(loop.buffer(parcel.bytes()));
      }
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e); // it stays where it is
    }
  }

  void close() {
    link.close();
    end();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      if (!isOver) {
        read(in);
      }
    } finally {
      in.release();
    }
  }

  private void read(ByteBuf in) {
    long base = in.memoryAddress();
    int end = in.writerIndex();
    int start = in.readerIndex(); // of what has not been handed on
    int at = start;
    Lane.Owner owner = lane.owner();
    for (long next = scanner.scan(base + at, base + end);
        next != ReplyScanner.UNFINISHED;
        next = scanner.scan(base + at, base + end)) {
      int replyEnd = (int) (next - base);
      ReplyMarker marker = isMultiplexed ? scanner.marker() : null;
      if (!isReady) {
        greeted(text(in, at, replyEnd));
        start = replyEnd;
      } else if (marker != null) {
        handOn(in, start, at);
        sent.mark(marker, scanner.number());
        dropBegun();
        start = replyEnd;
      } else if (scanner.isError() && CommandError.isOfRole(text(in, at, replyEnd))) {
        handOn(in, start, at);
        sent.refused(); // the session does not serve the shard, and executes nothing more
        dropBegun();
        start = replyEnd;
      } else if (owner != null && scanner.isPush()) {
        handOn(in, start, at);
        owner.pushed(text(in, at, replyEnd));
        dropBegun();
        start = replyEnd;
      } else {
        start = replied(in, start, replyEnd);
      }
      at = replyEnd;
      if (sent.isOver()) {
        close();
      }
      if (isOver) {
        return;
      }
    }
    handOn(in, start, at);
    if (at < end) {
      begun.add(piece(in, at, end));
    }
  }

  /// One reply more has come.
  ///
  /// @return from where on bytes have not been handed on
  private int replied(ByteBuf in, int start, int replyEnd) {
    Parcel first = sent.first();
    if (!first.counts()) {
      dropBegun();
      return replyEnd;
    }
    for (ByteBuf piece = begun.poll(); piece != null; piece = begun.poll()) {
      first.receiver().put(piece);
    }
    if (!first.isAnswered()) {
      sent.replied(first);
      return start;
    }
    handOn(in, start, replyEnd);
    sent.replied(first);
    first.end();
    return replyEnd;
  }

  private void handOn(ByteBuf in, int from, int to) {
    if (from < to) {
      sent.first().receiver().put(piece(in, from, to));
    }
  }

  private void dropBegun() {
    begun.forEach(ByteBuf::release);
    begun.clear();
  }

  private ByteBuf piece(ByteBuf in, int from, int to) {
    int bytes = to - from;
    try {
      return bytes < COPIED_BYTES
          ? loop.buffer(Math.max(LEAST_BYTES, bytes)).writeBytes(in, from, bytes)
          : in.retainedSlice(from, bytes);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return in.retainedSlice(from, bytes); // the reply is counted, and must not be left out
    }
  }

  /// The text of a line, whose beginning may have come before.
  private String text(ByteBuf in, int from, int to) {
    StringBuilder text = new StringBuilder();
    begun.forEach(piece -> text.append(piece.toString(StandardCharsets.ISO_8859_1)));
    return text.append(in.toString(from, to - from, StandardCharsets.ISO_8859_1)).substring(1);
  }

  private void greeted(String answer) {
    dropBegun();
    if (scanner.isError()) {
      LOG.debug("forwarding refused node={} target={} why={}", node, lane.target(), answer);
      close();
      return;
    }
    Welcome welcome = Welcome.parse(answer);
    id = welcome.connection();
    if (id == 0 && needsWelcome) {
      close(); // it has stepped down, and its successor has the receipts
      return;
    }
    lane.resolveLost(welcome.lost());
    if (!isOver) {
      isReady = true;
      lane.ready(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    end();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      LOG.error("forwarding connection failed node={} target={}", node, lane.target(), cause);
    }
    link.close();
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      isReady = false;
      dropBegun();
      Deque<Parcel> unanswered = sent.removeAll();
      unanswered.forEach(parcel -> parcel.lostIn(epoch, loop.nowNs()));
      lane.ended(unanswered, isServing ? loop.nowNs() : servedNs, id);
    }
  }

  /// A machine that is gone closes nothing: the others tell that it serves no more. One that has a
  /// successor is left when it has had time for its last word, another one when no command would
  /// look for somebody any longer. A private lane always awaits invalidations, and is left at once,
  /// unless a last word may still spare its requests the doubt.
  private void watchLater() {
    if (!isWatched) {
      isWatched = true;
      int delayMs = isServing ? WATCH_MS : LAST_WORD_MS;
      loop.cluster().await(loop.cluster().facts(), delayMs, loop.executor(), this::watch);
    }
  }

  private void watch() {
    isWatched = false;
    if (isOver || (isReady && sent.isEmpty() && !lane.isPrivate())) {
      isServing = true;
      isHandingOver = false;
      return;
    }
    Target.Place now = lane.target().find(loop.cluster().facts());
    long nowNs = loop.nowNs();
    boolean wasServing = isServing;
    isServing = now != null && now.node().id().equals(node);
    if (isServing || wasServing) {
      servedNs = nowNs;
      lastWordNs = nowNs + ns(LAST_WORD_MS);
    }
    if (isHandingOver) {
      lastWordNs = nowNs + ns(HAND_OVER_MS);
    }
    boolean isHeard = loop.cluster().facts().isHeard(node);
    isHandingOver = now == null && isHeard;
    long endNs = now == null ? loop.deadlineNs(servedNs) : isReady ? lastWordNs : nowNs;
    boolean isUngreeted = !isReady && nowNs - openedNs > ns(loop.extended(GREETING_MS));
    boolean isDead = channel != null && KeepAlive.isLaneDead(channel);
    boolean isUrgent = lane.isPrivate() && (sent.isEmpty() || !isHeard);
    if (isUngreeted || isDead || (!isServing && (isUrgent || nowNs - endNs >= 0))) {
      boolean isRoutine = isReady && !isDead && sent.isEmpty() && isHeard; // a planned failover
      if (!isRoutine) {
        LOG.info(
            "closing the forwarding connection to an unresponsive member target={} node={}",
            lane.target(),
            node);
      }
      reset();
    } else {
      watchLater();
    }
  }

  /// Closes, and has the kernel drop what it has not delivered. It would go on trying for minutes,
  /// and a member that was only out of reach would execute that behind what its clients write next.
  private void reset() {
    Channel open = link.channel();
    try {
      if (open != null) {
        open.config().setOption(ChannelOption.SO_LINGER, 0);
      }
    } catch (ChannelException e) {
      LOG.debug("forwarding connection is already closed node={}", node, e);
    }
    link.close();
  }

  private static long ns(int ms) {
    return TimeUnit.MILLISECONDS.toNanos(ms);
  }
}
