package io.trivet.raft.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.OutboundHandshake.Accepted;
import io.trivet.raft.peer.OutboundHandshake.Failed;
import io.trivet.raft.peer.OutboundHandshake.Outcome;
import io.trivet.raft.peer.OutboundHandshake.Unanswered;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Makes every connection to a peer, for all protocols: name, TCP, TLS, handshake.
///
/// A node of peer version 1 or 2 closes a connection that begins with the handshake. While the
/// [PeerGuard] allows it, the dialer then connects again without one. Likewise it connects again
/// without TLS while [PeerTls#allowsPlainText].
///
/// Threads: any; nothing waits.
public final class PeerDialer {

  private final Class<? extends Channel> channelType;
  private final @Nullable PeerTls tls;
  private final @Nullable PeerGuard guard;
  private final PeerNames names;
  private final Consumer<Channel> registry;
  private final PlainTextPeers plainTextPeers = new PlainTextPeers();

  /// A connection to each older node. While it is open the node has not been upgraded, and is
  /// spared further handshakes, each of which it would log.
  private final Map<NodeId, Channel> olderNodes = new ConcurrentHashMap<>();

  private final RoundTrip roundTrip = new RoundTrip();

  /// A dialer whose connections begin without the handshake.
  ///
  /// @param channelType of the kind of the event loops that it will be given
  /// @param tls null for plain text
  public PeerDialer(Class<? extends Channel> channelType, @Nullable PeerTls tls, PeerNames names) {
    this(channelType, tls, null, names, _ -> {});
  }

  /// @param registry told of each new channel
  PeerDialer(
      Class<? extends Channel> channelType,
      @Nullable PeerTls tls,
      @Nullable PeerGuard guard,
      PeerNames names,
      Consumer<Channel> registry) {
    this.channelType = channelType;
    this.tls = tls;
    this.guard = guard;
    this.names = names;
    this.registry = registry;
  }

  /// The round trip that its connections allow for.
  public RoundTrip roundTrip() {
    return roundTrip;
  }

  /// Connects to the member with a peer address.
  ///
  /// @param peer with the host as it is configured; the connection goes to where that member is now
  /// @param connectMs for TCP; TLS and the handshake have their own limits
  /// @param result completed on the event loop, before the channel reads anything, so that a
  ///   dependent that is already attached can add the handlers of its protocol. It fails with a
  ///   [PeerRefusedException] if the handshake does. To cancel it gives up the attempt
  public void dial(
      EventLoop loop, InetSocketAddress peer, int connectMs, CompletableFuture<Channel> result) {
    NodeAddress configured = new NodeAddress(peer.getHostString(), peer.getPort());
    if (guard == null) {
      negotiate(loop, peer, channel -> secureTo(peer, channel), connectMs, result);
      return;
    }
    NodeId node = guard.memberAt(configured);
    NodeAddress at = node == null ? null : guard.locations().routeTo(node);
    if (node == null || at == null) {
      result.completeExceptionally(new PeerRefusedException(PeerRefusal.NOT_A_MEMBER));
      return;
    }
    Attempt attempt = new Attempt(guard, node, loop, configured, at, connectMs, result);
    Channel older = olderNodes.get(node);
    attempt.connect(older != null && older.isActive() ? attempt::useAsIs : attempt::shakeHands);
  }

  /// One call of [#dial] on a node that has a guard.
  private final class Attempt {
    private final PeerGuard guard;
    private final NodeId node;
    private final EventLoop loop;
    private final NodeAddress peer;
    private final NodeAddress at;
    private final int connectMs;
    private final CompletableFuture<Channel> result;

    Attempt(
        PeerGuard guard,
        NodeId node,
        EventLoop loop,
        NodeAddress peer,
        NodeAddress at,
        int connectMs,
        CompletableFuture<Channel> result) {
      this.guard = guard;
      this.node = node;
      this.loop = loop;
      this.peer = peer;
      this.at = at;
      this.connectMs = connectMs;
      this.result = result;
    }

    void connect(Consumer<Channel> next) {
      CompletableFuture<Channel> opened = new CompletableFuture<>();
      var _ =
          opened.whenComplete((channel, failure) -> {
            if (failure != null) {
              result.completeExceptionally(failure);
            } else {
              closeUnlessTaken(channel, result);
              next.accept(channel);
            }
          });
      open(loop, peer, at, connectMs, opened);
    }

    void shakeHands(Channel channel) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var _ = outcome.thenAccept(ended -> ended(channel, ended));
      OutboundHandshake.begin(guard, node, at, channel, outcome);
    }

    /// An older node cannot tell a clone from the member. So this process talks to one only after
    /// some peer has found it at the member's address.
    private void ended(Channel channel, Outcome outcome) {
      if (result.isDone()) {
        return;
      }
      switch (outcome) {
        case Accepted() -> result.complete(channel);
        case Failed(PeerRefusal refusal) -> fail(refusal);
        case Unanswered() when !guard.allowsOldHandshake() -> fail(PeerRefusal.CLOSED);
        case Unanswered() when !guard.wasReached() -> fail(PeerRefusal.UNREACHABLE);
        case Unanswered() -> connect(this::useAsIs);
      }
    }

    void useAsIs(Channel channel) {
      if (guard.admitOld(channel)) {
        olderNodes.merge(node, channel, (before, now) -> before.isActive() ? before : now);
        result.complete(channel);
      } else {
        fail(PeerRefusal.OLD_HANDSHAKE);
      }
    }

    private void fail(PeerRefusal refusal) {
      if (refusal == PeerRefusal.CLOSED && guard.mayBeJoining(node)) {
        guard.refusals().expected(refusal);
      } else {
        guard.refusals().failed("to=" + node, unresolved(at), refusal);
      }
      result.completeExceptionally(new PeerRefusedException(refusal));
    }
  }

  /// As [#dial], without the handshake.
  ///
  /// @param peer the configured address of the member that is wanted; null if any will do
  /// @param at where to connect
  void open(
      EventLoop loop,
      @Nullable NodeAddress peer,
      NodeAddress at,
      int connectMs,
      CompletableFuture<Channel> result) {
    Consumer<Channel> securing =
        channel -> {
          if (peer != null) {
            secureTo(unresolved(peer), channel);
          } else if (tls != null) {
            tls.connectingToAny(channel, unresolved(at));
          }
        };
    negotiate(loop, unresolved(at), securing, connectMs, result);
  }

  /// As [#open], and never falls back to plain text.
  void openWithTls(
      EventLoop loop,
      NodeAddress peer,
      NodeAddress at,
      int connectMs,
      CompletableFuture<Channel> result) {
    open(
        loop,
        unresolved(at),
        watched(channel -> secureTo(unresolved(peer), channel), at),
        connectMs,
        result);
  }

  PlainTextPeers plainTextPeers() {
    return plainTextPeers;
  }

  private void negotiate(
      EventLoop loop,
      InetSocketAddress peer,
      Consumer<Channel> securing,
      int connectMs,
      CompletableFuture<Channel> result) {
    if (!mayFallBack()) {
      open(loop, peer, securing, connectMs, result);
      return;
    }
    NodeAddress at = new NodeAddress(peer.getHostString(), peer.getPort());
    Consumer<Channel> plain = channel -> plainTextPeers.dialed(channel, at);
    if (plainTextPeers.contains(at)) {
      open(loop, peer, plain, connectMs, result);
      return;
    }
    CompletableFuture<Channel> secured = new CompletableFuture<>();
    var _ =
        secured.whenComplete((channel, failure) -> {
          if (failure == null) {
            closeUnlessTaken(channel, result);
            result.complete(channel);
          } else if (isTlsRefusal(failure) && mayFallBack()) {
            open(loop, peer, plain, connectMs, result);
          } else {
            result.completeExceptionally(failure);
          }
        });
    open(loop, peer, watched(securing, at), connectMs, secured);
  }

  private boolean mayFallBack() {
    return tls != null && tls.allowsPlainText();
  }

  /// A slow peer is no reason to give up encryption.
  private static boolean isTlsRefusal(Throwable failure) {
    return failure instanceof SSLException
        && !(failure.getCause() instanceof SslHandshakeTimeoutException);
  }

  private Consumer<Channel> watched(Consumer<Channel> securing, NodeAddress at) {
    return securing.andThen(
        channel -> channel.pipeline().addLast(plainTextPeers.rejectionWatch(at)));
  }

  private void secureTo(InetSocketAddress peer, Channel channel) {
    if (tls != null) {
      tls.connecting(channel, peer);
    }
  }

  static InetSocketAddress unresolved(NodeAddress address) {
    return InetSocketAddress.createUnresolved(address.host(), address.port());
  }

  private void open(
      EventLoop loop,
      InetSocketAddress peer,
      Consumer<Channel> securing,
      int connectMs,
      CompletableFuture<Channel> result) {
    try {
      var _ =
          names
              .resolve(peer)
              .thenAccept(
                  found -> onLoop(loop, () -> connect(loop, securing, found, connectMs, result)))
              .exceptionally(failure -> {
                result.completeExceptionally(failure);
                return null;
              });
    } catch (RejectedExecutionException closed) {
      result.completeExceptionally(closed);
    }
  }

  private static void onLoop(EventLoop loop, Runnable work) {
    if (loop.inEventLoop()) {
      work.run();
    } else {
      loop.execute(work);
    }
  }

  private void connect(
      EventLoop loop,
      Consumer<Channel> securing,
      InetSocketAddress found,
      int connectMs,
      CompletableFuture<Channel> result) {
    if (found.isUnresolved()) {
      result.completeExceptionally(new UnknownHostException(found.getHostString()));
    }
    if (result.isDone()) {
      return;
    }
    bootstrap(loop, securing, connectMs)
        .connect(found)
        .addListener((ChannelFuture connected) -> {
          if (connected.isSuccess()) {
            closeUnlessTaken(connected.channel(), result);
            secure(connected.channel(), result);
          } else {
            result.completeExceptionally(connected.cause());
          }
        });
  }

  private Bootstrap bootstrap(EventLoop loop, Consumer<Channel> securing, int connectMs) {
    return new Bootstrap()
        .group(loop)
        .channel(channelType)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMs + roundTrip.allowanceMs())
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                registry.accept(channel);
                securing.accept(channel);
              }
            });
  }

  private static void secure(Channel channel, CompletableFuture<Channel> result) {
    SslHandler handler = channel.pipeline().get(SslHandler.class);
    if (handler == null) {
      result.complete(channel);
      return;
    }
    handler
        .handshakeFuture()
        .addListener(shaken -> {
          if (shaken.isSuccess()) {
            result.complete(channel);
          } else {
            result.completeExceptionally(new SSLException("TLS handshake failed", shaken.cause()));
          }
        });
  }

  /// Closes a channel if its attempt fails or is cancelled; after the event loop's present task, in
  /// which a refusal may still be written.
  private static void closeUnlessTaken(Channel channel, CompletableFuture<Channel> result) {
    var _ =
        result.exceptionally(_ -> {
          channel.eventLoop().execute(() -> close(channel));
          return channel;
        });
  }

  static void close(Channel channel) {
    var _ = channel.close();
  }
}
