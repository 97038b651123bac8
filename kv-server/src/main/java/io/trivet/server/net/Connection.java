package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.dispatch.Dispatcher;
import io.trivet.server.dispatch.RemoteRoutes;
import io.trivet.server.dispatch.RoutedClient;
import io.trivet.server.execute.RequestState;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.KeysAhead;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestReader;
import io.trivet.server.route.LocalShards;
import io.trivet.server.route.Router;
import io.trivet.server.session.AssumedLayout;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.ClientMemory;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Session;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.thread.ThreadRoots;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ConnectionType;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's socket: decodes in place what arrives, has it executed, and sends what may leave.
///
/// The socket is read on whatever the client does not read, and while it waits for other clients:
/// who writes all its requests first comes to its replies, and who leaves is noticed. What a client
/// can so make the server hold is bounded by the session and by `client-query-buffer-limit` (I36).
/// Only where the node itself needs time for a request does a client that sends on have to wait
/// with it.
///
/// A client that has sent its last byte still gets the replies to all that it asked; only then its
/// connection ends. It does not wait for other clients any more.
///
/// A client of the node port changes its member, see [MemberBinding]. The sessions of a multiplexed
/// forwarding connection are connections that share one socket, see [Multiplexer].
///
/// Threads: its event loop.
final class Connection extends ChannelInboundHandlerAdapter implements RoutedClient, Outbox.Sender {

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /// What is read ahead while the node is busy with a request.
  private static final int READ_AHEAD_BYTES = 1 << 20;

  /// How long a request may go on whose client sends nothing more and may be gone.
  private static final long LAST_ANSWER_MS = 5_000;

  /// How long another node may take to read the last word.
  static final long LAST_WORD_MS = 500;

  private final Channel channel;
  private final Entrance entrance;
  private final CommandLoop loop;
  private final Supplier<ConnectionLimits> limits;
  private final RequestDecoder decoder;
  private final Outbox outbox;
  private final ClientSocket socket;
  private final RequestInput input;
  private final Session session;
  private final Router router;
  private final SocketEnds ends;
  private final @Nullable MemberBinding binding;
  private final @Nullable AssumedLayout assumed;
  private @Nullable RemoteRoutes remoteRoutes; // on a shard port only once it is needed
  private CommandLoop member; // executes its commands; not `loop` only on the node port

  private ConnectionLimits limitsSeen;
  private ConnectionLimits ownLimits;
  private @Nullable Future<?> lastAnswerTimeout;
  private int prefetched; // requests at the front of the input
  private boolean hasArrived; // it waits among the loop's arrivals
  private boolean isParked;
  private boolean isExecuting; // elsewhere, or when others have done something
  private boolean isSated;
  private boolean isTouched;
  private boolean isProcessing;
  private boolean isClosing;
  private boolean hasInputEnded;
  private boolean isNodeStopping;

  /// @param members for a client of the node port; else null
  Connection(
      Channel channel,
      ClientSocket socket,
      SocketEnds ends,
      Entrance entrance,
      @Nullable MemberLoops members,
      CommandLoop loop,
      Supplier<ConnectionLimits> limits,
      Function<Connection, Session> sessions) {
    this.channel = channel;
    this.entrance = entrance;
    this.loop = loop;
    this.binding = members == null ? null : new MemberBinding(this, members);
    this.member = members == null ? loop : members.loopOf(members.shards().home());
    this.assumed = ForwardPort.assumedLayout(channel);
    this.limits = limits;
    this.limitsSeen = limits.get();
    this.ownLimits = limitsSeen.at(entrance);
    this.decoder = new RequestDecoder(ownLimits.requests());
    this.outbox = new Outbox(channel.alloc(), member.gate(), this);
    this.socket = socket;
    this.input = new RequestInput(channel.alloc());
    this.ends = ends;
    this.session = sessions.apply(this);
    this.router = new Router(session);
    if (members != null && binding != null) {
      outbox.noteDataReplies();
      members.add(binding);
    }
    decoder.authenticated(session.isAuthenticated());
  }

  RemoteRoutes startForwarding(Forwarding forwarding, LocalShards members) {
    remoteRoutes = forwarding.of(this, loop.eventLoop(), members);
    return remoteRoutes;
  }

  Outbox outbox() {
    return outbox;
  }

  Channel channel() {
    return channel;
  }

  @Override
  public Router router() {
    return router;
  }

  @Override
  public Session session() {
    return session;
  }

  @Override
  public @Nullable RemoteRoutes remoteRoutes() {
    return remoteRoutes;
  }

  @Override
  public ScheduledExecutorService loop() {
    return loop.eventLoop();
  }

  @Override
  public Entrance entrance() {
    return entrance;
  }

  @Override
  public @Nullable LocalMember firstMember() {
    return binding == null ? null : binding.home();
  }

  @Override
  public @Nullable AssumedLayout assumedLayout() {
    return assumed;
  }

  @Override
  public boolean lacksDescriptors() {
    return DescriptorPool.isRefused(channel);
  }

  @Override
  public String address() {
    return ends.address();
  }

  @Override
  public String host() {
    return ends.host();
  }

  @Override
  public String localAddress() {
    return ends.localAddress();
  }

  @Override
  public boolean isLocal() {
    return ends.isLocal();
  }

  @Override
  public ConnectionType type() {
    return ends.type();
  }

  @Override
  public int descriptor() {
    return channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
  }

  @Override
  public long unsentBytes() {
    return socket.unsentBytes();
  }

  @Override
  public boolean isParked() {
    return isParked;
  }

  @Override
  public int inputBytes() {
    return input.length();
  }

  @Override
  public int inputRoomBytes() {
    return input.roomBytes();
  }

  @Override
  public int decoderBytes() {
    return decoder.heapBytes();
  }

  /// Turns a client away that may not connect.
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    CommandError refusal = session.admission();
    if (refusal != null) {
      session.reply(refusal.reply(), 0);
      session.closeAfterReply();
      touch();
    } else if (session.isShutOut()) {
      abort();
    }
  }

  /// Where the request that is being dispatched ends, among all requests on the socket.
  long requestPosition() {
    return socket.position(input.startPosition() + decoder.consumedBytes());
  }

  /// See [RequestInput#startPosition].
  long inputPosition() {
    return input.startPosition();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (hasArrived) {
      loop.arrivals().execute(); // else the new bytes would be copied behind the old
    }
    if (isClosing) {
      ((ByteBuf) message).release();
      return;
    }
    append((ByteBuf) message);
    touch();
    hasArrived = true;
    loop.arrivals().add(this);
    loop.endLongTurn();
  }

  /// Takes bytes from a shared socket, and executes them as far as it may. If it has to stop, it
  /// keeps only the requests of the client at which it did.
  ///
  /// @return how many of the last bytes it has not kept
  int offer(ByteBuf bytes) {
    if (isClosing) {
      bytes.release();
      return 0;
    }
    append(bytes);
    touch();
    takeInput();
    if (!isStopped() || isEnding()) {
      return 0;
    }
    // A request that is being executed has left the input.
    int others = socket.bytesOfOthers(input.length() + (isExecuting ? 1 : 0));
    input.detach(others);
    prefetched = 0;
    return others;
  }

  /// Whether its next request has to wait, for an earlier one or until replies are sent.
  boolean isStopped() {
    return isParked || isSated;
  }

  /// Whether it will execute no more requests.
  boolean isEnding() {
    return isClosing || session.closesAfterReply();
  }

  /// Executes what has arrived, as far as it may.
  void takeInput() {
    hasArrived = false;
    if (isStopped()) {
      endRecalledWait();
      checkInput();
    } else {
      goOn();
    }
  }

  /// Notes the keys of its next requests for a prefetch, unless that is done.
  void noteKeys(Dispatcher dispatcher) {
    if (prefetched == 0
        && dispatcher.equals(member.dispatcher())
        && !isParked
        && !input.isEmpty()) {
      prefetched = dispatcher.noteKeys(this, input.address(), input.length());
    }
  }

  @Override
  public void showRequestsBehind(KeysAhead glance, int mostRequests) {
    int length = input.length() - decoder.consumedBytes() - socket.bytesOfOthers(input.length());
    if (length > 0) {
      var _ = glance.show(input.address() + decoder.consumedBytes(), length, mostRequests);
    }
  }

  @Override
  public @Nullable RequestReader requestsBehind(int mostBytes) {
    int length = Math.min(mostBytes, input.length() - decoder.consumedBytes());
    return length > 0
        ? new RequestReader(ownLimits.requests(), input.address() + decoder.consumedBytes(), length)
        : null;
  }

  @Override
  public void skipRequests(int bytes) {
    if (!isClosing) {
      input.skip(bytes);
      prefetched = 0;
    }
  }

  @Override
  public void resume() {
    if (isClosing) {
      outbox.endRequests();
      return;
    }
    isParked = false;
    isExecuting = false;
    if (binding != null) {
      binding.deferred(null);
    }
    if (lastAnswerTimeout != null) {
      lastAnswerTimeout.cancel(false); // each request has that time anew
    }
    goOn();
    adjustReading();
  }

  @Override
  public void retry() {
    if (!isExecuting) {
      resume();
    }
  }

  @Override
  public void routeAgain(Request request) {
    isExecuting = false;
    if (!isClosing) {
      try {
        input.prepend(session.identity().asReceived(request));
      } catch (OutOfMemoryError e) {
        session.buffers().closeForBuffers(e);
      }
    }
    onLoop(this::retry); // not now: the connection may be about to close
  }

  @Override
  public void deferred(Consumer<Reply> answer) {
    if (binding != null) {
      binding.deferred(answer);
    }
  }

  @Override
  public Dispatcher moveTo(int shard) {
    Objects.requireNonNull(binding).moveTo(shard);
    loop.use(member);
    member.dispatcher().beginRequests();
    return member.dispatcher();
  }

  /// The loop of the member that executes its commands.
  CommandLoop member() {
    return member;
  }

  void use(CommandLoop next) {
    member = next;
    outbox.use(next.gate());
  }

  boolean isClosing() {
    return isClosing;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    socket.writable();
    touch(); // what the client has read counts no more
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE && !isClosing) {
      endInput();
    }
  }

  /// Answers what has come, and ends.
  private void endInput() {
    hasInputEnded = true;
    if (isParked) {
      endAfterLastInput(false);
    } else {
      process();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    closed();
  }

  /// The socket is closed.
  void closed() {
    isClosing = true;
    if (member.dispatcher().endWait(this) || !isExecuting) {
      outbox.endRequests();
    }
    member.dispatcher().disconnected(this);
    if (remoteRoutes != null) {
      remoteRoutes.disconnected();
    }
    if (binding != null) {
      binding.disconnected();
    }
    session.disconnected();
    outbox.close();
    socket.close();
    input.release();
  }

  /// A socket that fails ends its connection, and so does a lack of memory for what goes in and out
  /// of sockets, which others may have used up. Everything else ends the process.
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof OutOfMemoryError error && BufferShortage.isOne(error)) {
      session.buffers().closeForBuffers(error);
      return;
    }
    if (!(cause instanceof IOException)) {
      ThreadRoots.tell(cause);
    } else if (hasArrived) {
      loop.eventLoop().execute(this::abort); // behind the turn: what it has sent is executed
      return;
    }
    abort();
  }

  @Override
  public void send(ByteBuf bytes) {
    session.traffic().sent(bytes.readableBytes());
    try {
      socket.write(bytes);
    } catch (OutOfMemoryError e) {
      session.buffers().closeForBuffers(e);
    }
    if (isSated) {
      touch();
    }
  }

  /// Replies of this turn may leave, or wait at the gate.
  void endTurn(long nowNs) {
    isTouched = false;
    outbox.seal();
    session.endTurn(nowNs);
    if (session.closesAfterReply()) {
      closeBehindReplies();
    }
    boolean wasSated = isSated;
    isSated = session.buffers().isSated();
    if (wasSated && !isSated) {
      goOn();
    }
    adjustReading();
  }

  @Override
  public void abort() {
    isClosing = true;
    socket.abort();
  }

  @Override
  public void dismiss() {
    invalidateCache();
    abort();
  }

  /// Bypasses the outbox, where replies may wait that never leave. A client that has only part of a
  /// reply would take the push for the rest; it is reading, and notices the close.
  private void invalidateCache() {
    byte[] push = session.lastInvalidation();
    if (push.length > 0 && socket.isOpen() && !outbox.mayBeWithinReply()) {
      send(Unpooled.wrappedBuffer(push));
    }
  }

  @Override
  public void touch() {
    if (!isTouched) {
      isTouched = true;
      loop.touch(this);
    }
  }

  private void append(ByteBuf bytes) {
    session.traffic().received(bytes.readableBytes());
    long total = (long) input.length() + bytes.readableBytes();
    if (total > LargeInput.MAX_BYTES) {
      bytes.release();
      closeForInput(total);
    } else {
      input.append(bytes, isStopped(), decoder.neededBytes());
    }
  }

  /// Executes what waited in the input.
  private void goOn() {
    try {
      process();
    } catch (OutOfMemoryError e) {
      session.buffers().closeForBuffers(e);
    }
  }

  private void process() {
    if (isProcessing || isClosing) {
      return;
    }
    isProcessing = true;
    boolean isExhausted = false;
    followLimits();
    touch();
    loop.use(member);
    member.dispatcher().beginRequests();
    while (!isExhausted
        && !isParked
        && takesReplies()
        && !isClosing
        && !session.closesAfterReply()) {
      isExhausted = !processOne();
    }
    isProcessing = false;
    if (hasInputEnded) {
      endAfterLastInput(isExhausted);
    }
    if (input.isEmpty()) {
      input.release();
      decoder.rest();
    } else {
      endRecalledWait();
    }
    checkInput();
  }

  @SuppressWarnings("ReferenceEquality") // a change brings a new object, and this is asked often
  private void followLimits() {
    ConnectionLimits now = limits.get();
    if (now != limitsSeen) {
      limitsSeen = now;
      ownLimits = now.at(entrance);
      decoder.limits(ownLimits.requests());
    }
  }

  /// This member serves no more. Other nodes are told that nothing of what they have sent since the
  /// last reply was executed; one that awaits something is closed without a word, for nobody can
  /// say what becomes of that. The member that owns the node port stops only with its node.
  ///
  /// @param isAnswering whether the whole node ends, and answers to what was executed leave still
  /// @return whether nothing is under way here any more; else the connection is about to close
  boolean endService(boolean isAnswering) {
    isNodeStopping |= isAnswering;
    if (entrance == Entrance.NODE) {
      if (isExecutingHere() && !session.waitsForOthers()) {
        outbox.end();
        closeInDoubt();
        return true;
      }
      if (!isClosing) {
        endInput();
      }
      return false;
    }
    if (member.dispatcher().endWait(this)) {
      isExecuting = false; // and another member may let the client wait
    }
    if (!outbox.holdsData() && member.dispatcher().crossShard().withdraw(this)) {
      var _ = loop.eventLoop().schedule(this::abort, LAST_WORD_MS, TimeUnit.MILLISECONDS);
    } else if (isExecuting || (outbox.holdsData() && !isAnswering)) {
      if (entrance == Entrance.PEER) {
        ClusterAccess cluster = session.server().cluster();
        LOG.warn(
            "this member no longer serves, and closes a forwarding connection with commands"
                + " outstanding; its writes get INDOUBT shard={} remote={}",
            cluster == null ? 0 : cluster.shard(),
            SocketText.of(channel.remoteAddress()));
      }
      abort();
    } else {
      refuseRest();
    }
    return false;
  }

  /// Tells another node that none of its unanswered requests is executed, unless one is running.
  void refuseRest() {
    if (!isExecuting && !isEnding()) {
      session.reply(Reply.error(ErrorText.CLUSTER_DOWN), 0);
      session.closeAfterReply();
      touch();
    }
  }

  /// Closes behind the replies that the outbox, which has ended, may still send.
  void closeInDoubt() {
    member.dispatcher().disconnected(this);
    closeBehindReplies();
  }

  boolean isExecutingHere() {
    return isExecuting && (remoteRoutes == null || !remoteRoutes.isAwaited());
  }

  /// Closes a client whose unfinished request, or transaction, has grown too large (I36).
  private void checkInput() {
    long bytes = input.length() + session.transaction().queuedBytes();
    if (bytes > ownLimits.inputBytes() && !isClosing) {
      closeForInput(bytes);
    }
  }

  private void closeForInput(long bytes) {
    session.buffers().closedForInput(bytes);
    abort();
  }

  /// Nothing more will come: ends when all is answered, and without waiting for other clients.
  private void endAfterLastInput(boolean isExhausted) {
    if (isExhausted || (session.waitsForOthers() && leavesWait())) {
      member.dispatcher().disconnected(this);
      session.closeAfterReply();
      touch();
    } else if (isParked) {
      lastAnswerTimeout =
          loop.eventLoop().schedule(this::abortWait, LAST_ANSWER_MS, TimeUnit.MILLISECONDS);
    }
  }

  /// Ends the wait for others; false if an element may have been taken, which the client must get.
  private boolean leavesWait() {
    return session.blockedCall() != null
        ? member.dispatcher().endWait(this)
        : !member.dispatcher().crossShard().recall(this)
            && (remoteRoutes == null || !remoteRoutes.recallWait());
  }

  /// Another node recalls a wait for keys by whatever it sends behind it.
  private void endRecalledWait() {
    if (entrance == Entrance.PEER && session.waitsForOthers() && !input.isEmpty()) {
      BlockedCall wait = session.blockedCall();
      var _ = wait == null ? member.dispatcher().crossShard().recall(this) : wait.end(true);
    }
  }

  private void abortWait() {
    if (isParked && !isClosing) {
      abort();
    }
  }

  /// Executes one request; false if there is none.
  private boolean processOne() {
    switch (decoder.decode(input.address(), input.length())) {
      case REQUEST -> {
        prefetch();
        execute();
      }
      case INCOMPLETE -> {
        input.skip(decoder.consumedBytes());
        return false;
      }
      case VIOLATION -> {
        session.replyText(decoder.violation());
        session.closeAfterReply();
      }
      case FOREIGN_PROTOCOL -> abort();
    }
    return true;
  }

  /// Where more requests wait behind the one that was just decoded, of this client or of others,
  /// has their keys looked up early.
  private void prefetch() {
    if (prefetched == 0
        && (input.length() > decoder.consumedBytes() || !loop.arrivals().isEmpty())) {
      noteKeys(member.dispatcher());
      loop.arrivals().noteKeys(member.dispatcher());
      member.dispatcher().prefetch();
    }
    prefetched = Math.max(0, prefetched - 1);
  }

  private void execute() {
    if (decoder.request().count() > 0) {
      RequestState outcome = member.dispatcher().dispatch(this, decoder.request());
      isParked = outcome != RequestState.DONE;
      isExecuting = outcome == RequestState.WAITING;
      if (outcome == RequestState.AGAIN) {
        return; // the bytes stay, the decoder finds the same request again
      }
      decoder.authenticated(session.isAuthenticated());
    }
    input.skip(decoder.consumedBytes());
  }

  /// Whether there is room for one more reply.
  private boolean takesReplies() {
    if (outbox.openBytes() >= ClientMemory.LEAST_BATCH_BYTES && session.buffers().hasLargeBatch()) {
      session.buffers().handOn();
      isSated = session.buffers().isSated();
    }
    return !isSated;
  }

  private void adjustReading() {
    boolean reads = !isParked || session.waitsForOthers() || input.length() < READ_AHEAD_BYTES;
    if (!hasInputEnded) {
      socket.wantsInput(reads);
    }
  }

  /// Another node closes when it has read the last word: if this side did, with requests unread,
  /// the kernel would throw away what the other one has not read, and it would not know what was
  /// done.
  private void closeBehindReplies() {
    isClosing = true;
    if (entrance == Entrance.PEER) {
      isParked = false;
      var _ = loop.eventLoop().schedule(this::abort, LAST_WORD_MS, TimeUnit.MILLISECONDS);
    } else {
      outbox.whenEmpty(this::closeWhenSent);
    }
  }

  private void closeWhenSent() {
    if (isNodeStopping) {
      isNodeStopping = false; // each turn comes here until the client has read everything
      invalidateCache();
    }
    socket.closeWhenSent();
  }
}
