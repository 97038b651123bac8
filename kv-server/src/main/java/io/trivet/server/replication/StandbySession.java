package io.trivet.server.replication;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.agent.ReadGrant;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.replication.LinkMessage.Ack;
import io.trivet.server.replication.LinkMessage.Beat;
import io.trivet.server.replication.LinkMessage.Differs;
import io.trivet.server.replication.LinkMessage.Follow;
import io.trivet.server.replication.LinkMessage.Hello;
import io.trivet.server.replication.LinkMessage.ImageDone;
import io.trivet.server.replication.LinkMessage.ImageRequest;
import io.trivet.server.replication.LinkMessage.ImageWanted;
import io.trivet.server.replication.LinkMessage.Refused;
import io.trivet.server.replication.LinkMessage.SpoolWanted;
import io.trivet.server.replication.LinkMessage.Spooled;
import io.trivet.server.replication.LinkMessage.Status;
import io.trivet.server.replication.LinkMessage.TransferWanted;
import io.trivet.server.replication.LinkMessage.Welcome;
import io.trivet.server.replication.StandbySessions.Tenure;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.thread.ThreadRoots;
import io.trivet.storage.cold.HotKeys;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One standby as the primary sees it, from its greeting to the end of the connection.
///
/// ```
/// GREETING -hello-> OPENING -> JOINING -follow-> FOLLOWING
///                                | ^
///                  image wanted  v | image done
///                               IMAGE              any state -> CLOSED
/// ```
///
/// An acknowledgement counts while FOLLOWING only, and only in this session and epoch; a message of
/// another closes the connection (I5, H30).
///
/// Threads: the event loop of its channel; end, wake and progress any.
final class StandbySession extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(StandbySession.class);

  private enum State {
    GREETING,
    OPENING,
    JOINING,
    IMAGE,
    FOLLOWING,
    CLOSED
  }

  /// For which frames may come that tell a standby what is committed.
  private static final int MARK_DELAY_MS = 10;

  /// A handshake waits for an expected promotion for a quarter of its timeout at most.
  private static final int HOLDS_PER_HELLO = 4;

  private final StandbySessions sessions;
  private final LinkChannel link;
  private final FrameDecoder decoder;
  private final AtomicBoolean isMarkDue = new AtomicBoolean();
  private final BacklogWatch backlog = new BacklogWatch();
  private volatile State state = State.GREETING;
  private volatile @Nullable Greeted greeted;
  private volatile @Nullable Feed feed;
  private volatile Ack acked = new Ack(0, 0, 0, 0, 0);
  private volatile long ackedNs;
  private volatile long levelNs;
  private volatile CopyStatus status = CopyStatus.UNREPORTED;
  private volatile @Nullable ImageSender image;

  /// 0 while the standby asks for read leases: it answers only what it knows to be committed.
  private volatile int markDelayMs = MARK_DELAY_MS;

  private boolean hadImage;
  private boolean isListingHotKeys;
  private boolean wantsReadLease; // since the last tick

  /// Fixed by the greeting.
  private record Greeted(
      Tenure tenure, Member member, int version, long session, PrimaryMarks marks) {
    int epoch() {
      return tenure.node().epoch();
    }
  }

  StandbySession(StandbySessions sessions, LinkChannel link, FrameDecoder decoder) {
    this.sessions = sessions;
    this.link = link;
    this.decoder = decoder;
    this.ackedNs = link.clock().monotonicNs();
    this.levelNs = ackedNs;
  }

  /// The name of the standby; only after it has greeted.
  NodeId node() {
    return known().member().node();
  }

  /// The log was written up to `sequence`.
  void wake(long sequence) {
    Feed fed = feed;
    if (fed != null && fed.sentSequence() < sequence) {
      fed.wake();
    }
  }

  /// More is committed: the standby is told soon, if no frames do it.
  ///
  /// Threads: any.
  void committed() {
    if (!isMarkDue.get() && isMarkDue.compareAndSet(false, true)) {
      var _ = link.loop().schedule(this::tellMark, markDelayMs, TimeUnit.MILLISECONDS);
    }
  }

  /// Has the standby fsync as soon as it has written up to `sequence`. A standby before peer
  /// version 3 is not asked.
  ///
  /// Threads: any.
  void requestSync(long sequence) {
    link.loop()
        .execute(() -> {
          Feed fed = feed;
          if (state == State.FOLLOWING
              && fed != null
              && known().version() >= PeerVersions.WITH_RECOVERY
              && acked.durableSequence() < sequence) {
            fed.requestSync(sequence);
          }
        });
  }

  /// Passes a request on to the clone that the standby has reported.
  ///
  /// Threads: any.
  void request(CloneRequest request) {
    link.loop()
        .execute(() -> {
          if (state == State.FOLLOWING && status.cloneStatus() != null) {
            link.send(new LinkMessage.CloneWanted(known().epoch(), known().session(), request));
          }
        });
  }

  /// Ends the session.
  ///
  /// @param then run on the event loop when it is over, also if it already was
  void end(String reason, Runnable then) {
    EventLoop loop = link.loop();
    if (loop.inEventLoop()) {
      close(reason);
      then.run();
    } else {
      loop.execute(() -> end(reason, then));
    }
  }

  /// How it stands.
  SessionProgress progress() {
    Greeted known = known();
    Feed fed = feed;
    ImageSender sender = image;
    Ack last = acked;
    long nowNs = link.clock().monotonicNs();
    long lagBytes = Math.max(0, known.tenure().node().writtenSequence() - last.writtenSequence());
    return new SessionProgress(
        known.member(),
        String.valueOf(link.channel().remoteAddress()),
        known.session(),
        shown(fed),
        fed == null ? 0 : fed.sentSequence(),
        last.writtenSequence(),
        last.durableSequence(),
        last.appliedSequence(),
        backlog.judge(last.writtenSequence(), last.appliedSequence()),
        lagBytes,
        lagBytes == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNs - levelNs),
        TimeUnit.NANOSECONDS.toMillis(nowNs - ackedNs),
        status,
        sender == null ? null : sender.progress());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    var _ =
        link.loop()
            .schedule(this::greetingIsDue, sessions.settings().helloMs(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    link.heard();
    try {
      take((LinkMessage) message);
    } catch (MalformedMessageException e) {
      close(e.getMessage());
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    Feed fed = feed;
    ImageSender sender = image;
    if (link.isWritable() && fed != null) {
      fed.pump();
    }
    if (link.isWritable() && sender != null) {
      sender.writable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    close("the other end closed it");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof Error && !BufferShortage.isOne(cause)) {
      ThreadRoots.tell(cause);
    }
    close(cause.toString());
  }

  private void greetingIsDue() {
    if (state == State.GREETING || state == State.OPENING) {
      end("the handshake timed out", () -> {});
    }
  }

  private void take(LinkMessage message) throws MalformedMessageException {
    if (state == State.CLOSED) {
      LinkCodec.release(message);
    } else if (state == State.GREETING && message instanceof Hello hello) {
      greet(hello);
    } else {
      checkFence(message);
      takeInSession(message);
    }
  }

  /// I5, H30.
  private void checkFence(LinkMessage message) throws MalformedMessageException {
    Greeted known = greeted;
    if (known == null || message.epoch() != known.epoch() || message.session() != known.session()) {
      LinkCodec.release(message);
      throw new MalformedMessageException(
          "a message of epoch " + message.epoch() + " session " + message.session());
    }
  }

  private void takeInSession(LinkMessage message) throws MalformedMessageException {
    switch (message) {
      case Ack ack -> take(ack);
      case Follow follow when state == State.JOINING -> follow(follow);
      case Status told when state == State.JOINING || state == State.FOLLOWING -> take(told);
      case ImageWanted wanted when state == State.JOINING -> sendImage(wanted.partial(), true);
      case TransferWanted wanted when state == State.JOINING ->
          sendImage(wanted.partial(), wanted.isRepair());
      case LinkMessage.HotKeysWanted wanted when state == State.FOLLOWING ->
          sendHotKeys(wanted.cursor());
      case LinkMessage.ReadLeaseWanted wanted when state == State.FOLLOWING ->
          grantReadLease(wanted.request(), wanted.used());
      case LinkMessage.ReadLeaseReturned returned when state == State.FOLLOWING ->
          known()
              .tenure()
              .listener()
              .readLeaseReturned(known().epoch(), known().member(), returned.request());
      case Differs differs when state == State.JOINING -> differs(differs);
      case ImageRequest request when state == State.IMAGE && image != null ->
          image.requested(request);
      case SpoolWanted(_, _, long from) when state == State.IMAGE && image != null ->
          image.spool(from, limit -> feed(from, limit, sessions.settings().windowBytes()));
      case Spooled report when state == State.IMAGE && image != null -> image.spooled(report);
      case ImageDone _ when state == State.IMAGE -> {
        closeImage();
        welcome();
      }
      default -> {
        LinkCodec.release(message);
        throw new MalformedMessageException(message.getClass().getSimpleName() + " while " + state);
      }
    }
  }

  private void greet(Hello hello) {
    state = State.OPENING;
    CompletableFuture<Void> promotion = sessions.promotion();
    if (promotion.isDone()) {
      answer(hello);
      return;
    }
    EventLoop loop = link.loop();
    Runnable giveUp = () -> promotion.complete(null);
    int holdMs = sessions.settings().helloMs() / HOLDS_PER_HELLO;
    var _ = loop.schedule(giveUp, holdMs, TimeUnit.MILLISECONDS);
    var _ = promotion.thenRun(() -> loop.execute(() -> answer(hello)));
  }

  private void answer(Hello hello) {
    if (state != State.OPENING) {
      return;
    }
    Tenure tenure = sessions.tenure();
    Refused refused = sessions.judge(link.channel(), hello, tenure);
    if (refused != null) {
      LOG.atLevel(
              hello.epoch() == 0
                  ? Level.DEBUG
                  : Level.INFO) // asked for long, before a group begins
          .log(
              "standby refused node={} peerVersion={} why={}",
              hello.member().node(),
              hello.version(),
              refused);
      state = State.CLOSED;
      link.sendLast(refused);
    } else if (tenure != null) {
      PrimaryMarks marks = new PrimaryMarks(tenure.node(), link.clock());
      greeted = new Greeted(tenure, hello.member(), hello.version(), sessions.nextSession(), marks);
      decoder.trust();
      goHome();
    }
  }

  private void goHome() {
    EventLoop home = sessions.home();
    if (home == null || home.inEventLoop()) {
      open();
    } else {
      move(home);
    }
  }

  /// Takes the connection to another event loop. The standby says nothing until it is welcome.
  private void move(EventLoop home) {
    link.channel()
        .deregister()
        .addListener(_ ->
            home.register(link.channel())
                .addListener(registered -> {
                  if (registered.isSuccess()) {
                    open();
                  } else if (link.channel().isOpen()) { // else the standby gave up waiting
                    LOG.error(
                        "cannot move a standby's connection to another event loop",
                        registered.cause());
                    var _ = link.channel().close();
                  }
                }));
  }

  private void open() {
    if (state != State.OPENING) {
      return;
    }
    StandbySession replaced = sessions.add(this);
    if (replaced == null) {
      begin();
    } else {
      EventLoop loop = link.loop();
      replaced.end("a new session of the node", () -> loop.execute(this::begin));
    }
  }

  @SuppressWarnings("ReferenceEquality") // the very tenure
  private void begin() {
    if (state != State.OPENING) {
      return;
    }
    if (sessions.tenure() != known().tenure()) {
      close("this node is no longer the primary");
      return;
    }
    if (!sessions.isFed(node())) {
      close(StandbySessions.RETIRED);
      return;
    }
    LOG.info("standby connected {}", this);
    welcome();
    link.atNextBeat(this::tick);
  }

  private void welcome() {
    Greeted known = known();
    PrimaryNode node = known.tenure().node();
    state = State.JOINING;
    link.send(
        new Welcome(
            known.epoch(),
            known.session(),
            node.lineage(),
            node.firstSequence(),
            node.committedSequence()));
  }

  private void follow(Follow follow) throws MalformedMessageException {
    Greeted known = known();
    PrimaryNode node = known.tenure().node();
    long from = follow.fromSequence();
    if (from < node.firstSequence() || from > node.writtenSequence() || follow.windowBytes() < 1) {
      throw new MalformedMessageException("it follows from " + from);
    }
    int windowBytes = Math.min(follow.windowBytes(), sessions.settings().windowBytes());
    Feed fed = feed(from, node::writtenSequence, windowBytes);
    if (known.version() >= PeerVersions.WITH_RECOVERY) {
      fed.includeReceipts();
    }
    state = State.FOLLOWING;
    feed = fed;
    if (!hadImage) {
      sessions.joins().countResumption();
    }
    levelNs = link.clock().monotonicNs();
    sessions.feeds(this);
    LOG.info("standby is replicating {} from={}", this, from);
    known
        .tenure()
        .listener()
        .joined(known.epoch(), known.member(), known.session(), status.copyVersion());
    fed.pump();
  }

  private Feed feed(long fromSequence, LongSupplier limit, int windowBytes) {
    Greeted known = known();
    return new Feed(
        link,
        known.tenure().node(),
        known.marks(),
        limit,
        known.session(),
        fromSequence,
        windowBytes,
        sessions.catchUp(),
        this::close);
  }

  private void grantReadLease(long request, HotKeys used) {
    known().tenure().node().touch(used, link.clock().wallMs());
    wantsReadLease = true;
    Greeted known = known();
    known
        .tenure()
        .listener()
        .readLeaseWanted(known.epoch(), known.member(), request, this::sendReadLease);
  }

  /// Threads: any.
  private void sendReadLease(ReadGrant grant) {
    try {
      link.loop()
          .execute(() -> {
            if (state == State.FOLLOWING) {
              link.send(new LinkMessage.ReadLease(known().epoch(), known().session(), grant));
            }
          });
    } catch (RejectedExecutionException _) {
      // The node is stopping.
    }
  }

  /// The member waits for the catch-up threads before it frees its keyspace.
  private void sendHotKeys(long cursor) throws MalformedMessageException {
    if (isListingHotKeys) {
      throw new MalformedMessageException("a second request for hot keys");
    }
    isListingHotKeys = true;
    try {
      sessions.catchUp().execute(() -> listHotKeys(cursor));
    } catch (OutOfMemoryError noThread) {
      listed(new HotKeys(HotKeys.END, List.of()));
    }
  }

  private void listHotKeys(long cursor) {
    HotKeys page = known().tenure().node().hotKeys(cursor, link.clock().wallMs());
    try {
      link.loop().execute(() -> listed(page));
    } catch (RejectedExecutionException _) {
      // The node is stopping.
    }
  }

  private void listed(HotKeys page) {
    isListingHotKeys = false;
    if (state == State.FOLLOWING) {
      link.send(new LinkMessage.HotKeyPage(known().epoch(), known().session(), page));
    }
  }

  private void differs(Differs differs) {
    Greeted known = known();
    known.tenure().listener().differs(known.epoch(), known.member(), differs.difference());
  }

  private void sendImage(UUID partial, boolean isRepair) {
    Greeted known = known();
    hadImage = true;
    state = State.IMAGE;
    sessions.joins().countImage();
    ImageSender sender =
        new ImageSender(
            link,
            known.tenure().node(),
            known.session(),
            sessions.transfers(),
            isRepair,
            sessions.catchUp(),
            this::close);
    image = sender;
    LOG.info("standby requested a full resync {} partial={}", this, partial);
    sender.open(node(), partial);
  }

  private void take(Status told) {
    status = told.status();
    if (told.status().isLeaving() && state == State.FOLLOWING) {
      Greeted known = known();
      known.tenure().listener().leaving(known.epoch(), known.member());
    }
  }

  private void take(Ack ack) throws MalformedMessageException {
    ackedNs = link.clock().monotonicNs();
    Feed fed = feed;
    if (state != State.FOLLOWING || fed == null) {
      return;
    }
    if (!follows(ack, acked, fed.sentSequence())) {
      throw new MalformedMessageException(ack + " after " + acked);
    }
    if (ack.writtenSequence() > acked.writtenSequence()) {
      link.acknowledged();
    }
    acked = ack;
    Greeted known = known();
    if (ack.writtenSequence() >= known.tenure().node().writtenSequence()) {
      levelNs = ackedNs;
    }
    known
        .tenure()
        .listener()
        .acked(
            known.epoch(),
            known.member(),
            ack.writtenSequence(),
            ack.durableSequence(),
            ack.appliedSequence());
    fed.acked(ack.writtenSequence());
  }

  /// Acknowledgements are cumulative, and none is of what was not sent.
  private static boolean follows(Ack ack, Ack last, long sentSequence) {
    return ack.writtenSequence() >= last.writtenSequence()
        && ack.durableSequence() >= last.durableSequence()
        && ack.appliedSequence() >= last.appliedSequence()
        && ack.durableSequence() <= ack.writtenSequence()
        && ack.appliedSequence() <= ack.writtenSequence()
        && ack.writtenSequence() <= sentSequence;
  }

  private void tick() {
    if (state == State.CLOSED) {
      return;
    }
    LinkChannel.Fault fault = link.fault();
    if (fault != null) {
      close(fault.toString());
      return;
    }
    if (link.isWritable()) {
      beat();
    }
    markDelayMs = wantsReadLease ? 0 : MARK_DELAY_MS;
    wantsReadLease = false;
    sampleBacklog();
    link.atNextBeat(this::tick);
  }

  private void sampleBacklog() {
    Ack last = acked;
    if (last.session() != 0) {
      backlog.sample(
          known().tenure().node().writtenSequence(),
          last.writtenSequence(),
          last.appliedSequence(),
          link.clock().monotonicNs());
    }
  }

  private void beat() {
    Greeted known = known();
    Feed fed = feed;
    if (fed != null) {
      fed.writeReceipts(); // of new connections and waiting requests, which have no frames
    }
    link.send(new Beat(known.epoch(), known.session(), known.marks().next()));
  }

  private void tellMark() {
    isMarkDue.set(false);
    if (state == State.FOLLOWING && known().marks().isBehind() && link.isWritable()) {
      beat();
    }
  }

  private void close(@Nullable String reason) {
    State last = state;
    if (last == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    var _ = link.channel().close();
    Greeted known = greeted;
    if (known == null) {
      // A standby whose handshake is held connects again when it learns of the promotion.
      LOG.atLevel(last == State.OPENING ? Level.DEBUG : Level.WARN)
          .log(
              "replication link closed remote={} reason={}",
              SocketText.of(link.channel().remoteAddress()),
              reason);
      return;
    }
    sessions.remove(this);
    LOG.info("standby session closed {} reason={}", this, reason);
    closeImage();
    Feed fed = feed;
    if (fed != null) {
      fed.close();
      known.tenure().listener().left(known.epoch(), known.member(), known.session());
    }
  }

  private void closeImage() {
    ImageSender sender = image;
    image = null;
    if (sender != null) {
      sender.close();
    }
  }

  private SessionProgress.State shown(@Nullable Feed fed) {
    if (fed != null) {
      return fed.isOnline() ? SessionProgress.State.ONLINE : SessionProgress.State.CATCH_UP;
    }
    return state == State.IMAGE ? SessionProgress.State.IMAGE : SessionProgress.State.JOINING;
  }

  private Greeted known() {
    return Objects.requireNonNull(greeted, "greeted");
  }

  @Override
  public String toString() {
    Greeted known = greeted;
    return known == null
        ? "remote=" + SocketText.of(link.channel().remoteAddress())
        : "node=%s epoch=%d session=%d"
            .formatted(known.member().node(), known.epoch(), known.session());
  }
}
