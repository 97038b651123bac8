package io.trivet.raft.peer;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The listening side of a node's peer port, bound to the addresses that it is given and no others.
///
/// Connections beyond a limit are closed, but for those of protocols that bound them themselves;
/// and so are those that say nothing at first, or nothing that a protocol begins with. With a
/// [PeerGuard], a connection reaches its protocol only through the handshake.
///
/// Threads: opened and closed by one thread.
public final class PeerPort implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

  /// For each group and node that is spoken with: several times what they need, since of one that
  /// was cut off the old connections stay for a while.
  private static final int CONNECTIONS = 64;

  private static final int SILENT_SECONDS = 60;
  private static final int CLOSE_MS = 2_000;

  private final PeerTransport transport;
  private final List<PeerProtocol> ofMembers;
  private final List<PeerProtocol> ofSeekers;
  private final List<PeerProtocol> first;
  private volatile int mostConnections;
  private @Nullable Future<?> searching;
  private @Nullable Future<?> rollingOutTls;
  private final AtomicBoolean hasLoggedTls = new AtomicBoolean();
  private final ChannelGroup peers = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Set<Channel> counted = ConcurrentHashMap.newKeySet();
  private final PendingConnections pending = new PendingConnections();
  private final List<Channel> listening = new ArrayList<>();

  private PeerPort(PeerTransport transport, List<PeerProtocol> protocols, int mostConnections) {
    this.transport = transport;
    PeerGuard guard = transport.guard();
    List<PeerProtocol> all = new ArrayList<>(protocols);
    if (guard != null && guard.discovery() != null) {
      all.addAll(AddressBook.protocols(guard.locations()));
    }
    this.ofMembers = all.stream().filter(each -> !each.isForSeeking()).toList();
    this.ofSeekers = all.stream().filter(PeerProtocol::isForSeeking).toList();
    this.mostConnections = mostConnections;
    this.first = guard == null ? ofMembers : guarded(guard);
  }

  /// What a connection may begin with: the handshake, or a protocol as an older node speaks it.
  private List<PeerProtocol> guarded(PeerGuard guard) {
    PeerProbes probes = new PeerProbes(guard, transport.dialer(), transport.eventLoop().next());
    Consumer<Channel> handshake =
        channel ->
            InboundHandshake.begin(
                guard,
                probes,
                transport.tls(),
                channel,
                isMember -> admit(channel, isMember ? ofMembers : ofSeekers));
    return List.of(
        PeerProtocol.of(HandshakeMessage.MAGIC, handshake),
        new PeerProtocol(begins -> begins >>> 24 == PeerTls.FIRST_BYTE, this::refuseTls),
        new PeerProtocol(
            begins -> ofMembers.stream().anyMatch(each -> each.beginning().test(begins)),
            channel -> acceptOld(guard, channel)));
  }

  /// Logs only once, because peers with `tls-cluster` keep trying.
  private void refuseTls(Channel channel) {
    if (!hasLoggedTls.getAndSet(true)) {
      LOG.warn(
          "a peer tried TLS, which this node does not use. Give all nodes the same tls-cluster and"
              + " tls-replication remote={}",
          SocketText.of(channel.remoteAddress()));
    }
    var _ = channel.close();
  }

  private void acceptOld(PeerGuard guard, Channel channel) {
    if (guard.admitOld(channel)) {
      guard.reached();
      admit(channel, ofMembers);
    } else {
      guard.refusals().failed("from=unknown", channel.remoteAddress(), PeerRefusal.OLD_HANDSHAKE);
      var _ = channel.close();
    }
  }

  /// Binds the address, for one group.
  ///
  /// @throws IOException if that fails
  public static PeerPort open(
      PeerTransport transport, InetSocketAddress address, List<PeerProtocol> protocols)
      throws IOException {
    return open(transport, address, protocols, 1);
  }

  /// The same for several groups.
  ///
  /// @param parties how many groups and other nodes there are to speak with
  public static PeerPort open(
      PeerTransport transport, InetSocketAddress address, List<PeerProtocol> protocols, int parties)
      throws IOException {
    PeerPort port = new PeerPort(transport, protocols, parties * CONNECTIONS);
    port.listen(address);
    port.search();
    port.rollOutTls();
    return port;
  }

  /// A cluster node looks for the nodes that it cannot reach for as long as its port is open.
  private void search() {
    PeerGuard guard = transport.guard();
    Discovery discovery = guard == null ? null : guard.discovery();
    if (guard != null && discovery != null) {
      EventLoop loop = transport.eventLoop().next();
      PeerSearch search = new PeerSearch(guard, discovery, transport.dialer(), loop);
      searching =
          loop.scheduleWithFixedDelay(search::round, 0, PeerSearch.ROUND_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void rollOutTls() {
    PeerGuard guard = transport.guard();
    PeerTls tls = transport.tls();
    if (guard != null && tls != null) {
      EventLoop loop = transport.eventLoop().next();
      TlsRollout rollout = new TlsRollout(transport, guard, tls, loop);
      rollingOutTls =
          loop.scheduleWithFixedDelay(
              rollout::round, TlsRollout.ROUND_MS, TlsRollout.ROUND_MS, TimeUnit.MILLISECONDS);
    }
  }

  /// There are now so many groups and other nodes to speak with. Open connections stay.
  public void expect(int parties) {
    mostConnections = parties * CONNECTIONS;
  }

  /// Binds one more address.
  ///
  /// @throws IOException if that fails
  public void listen(InetSocketAddress address) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(transport.eventLoop())
            .channel(transport.io().serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("peer port not bound: " + SocketText.of(address), bound.cause());
    }
    transport.add(bound.channel());
    listening.add(bound.channel());
    LOG.info("peer port bound address={}", SocketText.of(address));
  }

  /// Waits until the port is free, but not for ever: an event loop that has ended tells nothing.
  @Override
  public void close() {
    if (searching != null) {
      searching.cancel(false);
    }
    if (rollingOutTls != null) {
      rollingOutTls.cancel(false);
    }
    listening.forEach(open -> open.close().awaitUninterruptibly(CLOSE_MS));
    peers.close().awaitUninterruptibly(CLOSE_MS);
  }

  private void accept(Channel channel) {
    if (counted.size() >= mostConnections && !evictPending()) {
      LOG.warn(
          "peer connection refused remote={} limit={}",
          SocketText.of(channel.remoteAddress()),
          mostConnections);
      var _ = channel.close();
      return;
    }
    peers.add(channel);
    counted.add(channel);
    channel.closeFuture().addListener(_ -> counted.remove(channel));
    transport.add(channel);
    if (transport.guard() != null) {
      pending.add(channel);
    }
    PeerTls tls = transport.tls();
    if (tls != null) {
      tls.accepting(channel);
    }
    await(channel, first);
  }

  /// Closes a connection that has not passed the handshake; false if there is none.
  private boolean evictPending() {
    PeerGuard guard = transport.guard();
    Channel evicted = pending.toEvict();
    if (guard == null || evicted == null) {
      return false;
    }
    guard.refusals().failed("from=unknown", evicted.remoteAddress(), PeerRefusal.TIMEOUT);
    pending.remove(evicted);
    counted.remove(evicted);
    var _ = evicted.close();
    return true;
  }

  private void admit(Channel channel, List<PeerProtocol> protocols) {
    pending.remove(channel);
    PeerTls tls = transport.tls();
    if (tls != null && channel.pipeline().get(SslHandler.class) == null) {
      transport.dialer().plainTextPeers().accepted(channel);
      if (!tls.allowsPlainText()) { // it connected before TLS was enforced
        var _ = channel.close();
        return;
      }
    }
    await(channel, protocols);
  }

  /// Gives a connection to the one of these protocols that its next bytes name.
  private void await(Channel channel, List<PeerProtocol> protocols) {
    channel
        .pipeline()
        .addLast(
            new ReadTimeoutHandler(SILENT_SECONDS),
            new ProtocolSwitch(protocols, () -> counted.remove(channel)));
  }
}
