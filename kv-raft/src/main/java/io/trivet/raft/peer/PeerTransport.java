package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.trivet.raft.PeerVersions;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What all connections between a node and the others share: an event loop, the threads that answer
/// requests, TLS, the handshake, and the peer versions.
///
/// Threads: one event loop; up to REQUEST_THREADS for requests that may wait for the library's
/// locks; one, in order, for the library's connection events and for answers that found no other
/// thread; one for each name of a peer that is being looked up. The requests that wait are bounded:
/// beyond the bound a request is refused with an error. The events are bounded by the connections
/// and the open calls.
public final class PeerTransport implements AutoCloseable {

  private static final int REQUEST_THREADS = 6;
  private static final int REQUESTS_WAITING = 4096;
  private static final int CLOSE_MS = 2_000;

  private final EventLoopGroup eventLoop;
  private final ExecutorService requests;
  private final ExecutorService events;
  private final ExecutorService names;
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final PeerGreetings greetings;
  private final PeerIo io;
  private final @Nullable PeerTls tls;
  private final @Nullable PeerGuard guard;
  private final PeerNames peerNames;
  private final PeerDialer dialer;

  /// A transport on the selector of the JDK.
  ///
  /// @param tls of all connections; null for plain text
  public PeerTransport(@Nullable PeerTls tls) {
    this(PeerIo.nio(), tls);
  }

  /// @param io how the sockets are driven
  /// @param tls of all connections; null for plain text
  public PeerTransport(PeerIo io, @Nullable PeerTls tls) {
    this(io, tls, PeerVersions.KNOWN);
  }

  /// @param versions that the node offers
  public PeerTransport(PeerIo io, @Nullable PeerTls tls, PeerVersions versions) {
    this(io, tls, null, versions);
  }

  /// A transport whose connections begin with the handshake.
  ///
  /// @param guard of all connections; null if they begin without the handshake, as before peer
  ///   version 3
  public PeerTransport(
      PeerIo io, @Nullable PeerTls tls, @Nullable PeerGuard guard, PeerVersions versions) {
    this(
        io,
        tls,
        guard,
        versions,
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("peer-loop", true), io.handlers()),
        threads("peer-request", REQUEST_THREADS),
        threads("peer-event", 1),
        Executors.newCachedThreadPool(new DefaultThreadFactory("peer-name", true)));
  }

  /// A transport on one event loop that does everything, and that the transport ends.
  public PeerTransport(PeerIo io, @Nullable PeerTls tls, EventLoop loop) {
    this(io, tls, null, PeerVersions.KNOWN, loop, loop, loop, loop);
  }

  private PeerTransport(
      PeerIo io,
      @Nullable PeerTls tls,
      @Nullable PeerGuard guard,
      PeerVersions versions,
      EventLoopGroup eventLoop,
      ExecutorService requests,
      ExecutorService events,
      ExecutorService names) {
    this.io = io;
    this.tls = tls;
    this.greetings = new PeerGreetings(versions);
    this.eventLoop = eventLoop;
    this.requests = requests;
    this.events = events;
    this.names = names;
    this.guard = guard;
    this.peerNames = guard == null ? new PeerNames(names) : new PeerNames(names, guard.addresses());
    this.dialer = new PeerDialer(io.channel(), tls, guard, peerNames, channels::add);
  }

  /// The event loop of all connections.
  public EventLoopGroup eventLoop() {
    return eventLoop;
  }

  /// Where the version of a connection is settled.
  public PeerGreetings greetings() {
    return greetings;
  }

  PeerIo io() {
    return io;
  }

  /// Where requests are answered, which may wait for locks.
  public Executor requests() {
    return requests;
  }

  /// Where events and late answers are told, in order.
  public Executor events() {
    return events;
  }

  /// Where the names of peers are resolved: one that is not found holds up no other.
  public PeerNames names() {
    return peerNames;
  }

  /// The round trip that timeouts allow for.
  public RoundTrip roundTrip() {
    return dialer.roundTrip();
  }

  /// What makes the connections to peers.
  public PeerDialer dialer() {
    return dialer;
  }

  @Nullable PeerGuard guard() {
    return guard;
  }

  @Nullable PeerTls tls() {
    return tls;
  }

  /// Makes close() close it.
  void add(Channel channel) {
    channels.add(channel);
  }

  /// Closes all channels and ends the threads; waits for that, but not for ever. The channels go
  /// first: one that outlives its event loop may keep its port.
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(CLOSE_MS);
    eventLoop.shutdownGracefully(0, CLOSE_MS, TimeUnit.MILLISECONDS).awaitUninterruptibly(CLOSE_MS);
    requests.shutdown();
    events.shutdown();
    names.shutdown();
  }

  private static ThreadPoolExecutor threads(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            60,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(REQUESTS_WAITING),
            new DefaultThreadFactory(name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
