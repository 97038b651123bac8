package io.trivet.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.dispatch.Dispatcher;
import io.trivet.server.dispatch.RemoteRoutes;
import io.trivet.server.execute.Client;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.forward.KeepAlive;
import io.trivet.server.route.InFlight;
import io.trivet.server.route.LocalShards;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Session;
import io.trivet.server.thread.RootTask;
import io.trivet.server.tls.ClientTls;
import io.trivet.server.view.ConnectionType;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.platform.SystemError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts clients on the configured addresses and spreads them over the event loops.
///
/// Threads: opened and closed by the main thread.
public final class Listener implements AutoCloseable {

  /// Netty would read as little as 64 bytes from a client that mostly sends short requests, and
  /// need several calls and copies for each longer one.
  private static final int LEAST_READ_BYTES = 4 << 10;

  private static final int MOST_READ_BYTES = 64 << 10;
  private static final int READS_IN_A_ROW = 16;
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  /// Connections beyond the limit that are open to be told so. More at one time are closed without
  /// a word: each takes a file descriptor that something else may need.
  public static final int MOST_REFUSED = 32;

  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1 << 16, 1 << 18);
  private static final int CLOSE_MS = 2_000;

  /// For which clients may take their last answers; its shard gets no other primary before.
  private static final int LAST_ANSWERS_MS = 1_000;

  private final EventLoopGroup eventLoops;
  private final IoTransport transport;
  private final Map<EventLoop, CommandLoop> commandLoops = new ConcurrentHashMap<>();
  private final SessionFactory sessions;
  private final Supplier<ConnectionLimits> limits;
  private final DescriptorPool.Port descriptors;
  private final CompletableFuture<Boolean> closing = new CompletableFuture<>();
  private final List<Channel> channels = new ArrayList<>();
  private final Surplus surplus = new Surplus();
  private final ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile @Nullable Path socketFile;
  private volatile boolean isClosed;
  private volatile @Nullable CompletableFuture<?> drained;

  /// Not null if this is the node port.
  private volatile @Nullable NodePortMembers members;

  private volatile @Nullable Forwarding shardPortForwarding;

  /// Not null while the clients of the node port use this member.
  private volatile NodePortMembers.@Nullable Attachment attachment;

  /// Gives each event loop a dispatcher of its own.
  public Listener(
      IoTransport transport,
      EventLoopGroup eventLoops,
      Supplier<Dispatcher> dispatchers,
      CommitWatermark watermark,
      BatchEnd batchEnd,
      SessionFactory sessions,
      Supplier<ConnectionLimits> limits,
      DescriptorPool pool) {
    this.descriptors = pool.newPort();
    this.transport = transport;
    this.sessions = sessions;
    this.limits = limits;
    this.eventLoops = eventLoops;
    for (EventExecutor each : eventLoops) {
      EventLoop loop = (EventLoop) each;
      ReplyGate gate = new ReplyGate(loop, watermark);
      commandLoops.put(loop, new CommandLoop(loop, dispatchers.get(), gate, batchEnd));
    }
  }

  /// The dispatcher of one of the event loops.
  public Dispatcher dispatcherOf(EventLoop loop) {
    return Objects.requireNonNull(commandLoops.get(loop)).dispatcher();
  }

  /// Makes this the listener of the node port, before that is bound.
  ///
  /// @param own its member, which has no data
  public NodePortMembers asNodePort(LocalMember own) {
    NodePortMembers made = new NodePortMembers(own, commandLoops.values());
    members = made;
    return made;
  }

  /// Lets the clients of this shard port reach keys that a placement rule has moved.
  public void forwardThrough(Forwarding forwarding) {
    shardPortForwarding = forwarding;
  }

  /// Lets this member execute commands for the clients of the node port, until [#close]. Does
  /// nothing after that.
  public synchronized void attachTo(NodePortMembers port, LocalMember member) {
    if (!isClosed) {
      attachment = port.attach(member, commandLoops);
    }
  }

  /// Runs an action when [#close] begins, or at once if it has begun.
  public void whenClosing(Runnable action) {
    var _ = closing.thenRun(RootTask.of(action));
  }

  /// Listens on one more address, for clients that are told where keys are that this member has
  /// not.
  ///
  /// @return false if the address is optional and the machine does not have it, or if it is served
  ///   already
  /// @throws IOException if it cannot be bound; the message names it and what to change
  public boolean bind(ListenAddress wanted, int backlog) throws IOException {
    return bind(
        wanted,
        backlog,
        new Accept(Entrance.MEMBER, null, channel -> overNetwork(channel, wanted.tls())));
  }

  /// The same for clients that know nothing of a cluster: the node's own port.
  ///
  /// @param forwarding has executed what this member does not
  public boolean bind(ListenAddress wanted, int backlog, Forwarding forwarding) throws IOException {
    return bind(
        wanted,
        backlog,
        new Accept(Entrance.NODE, forwarding, channel -> overNetwork(channel, wanted.tls())));
  }

  /// Listens on a Unix socket, whose file is there until [#close].
  ///
  /// @param forwarding if it serves as the node's own port; else null
  /// @throws IOException if it cannot be made; the message names it and what to change
  public void bind(SocketFile file, int backlog, @Nullable Forwarding forwarding)
      throws IOException {
    Entrance entrance = forwarding == null ? Entrance.MEMBER : Entrance.NODE;
    ServerBootstrap bootstrap =
        bootstrap(backlog, new Accept(entrance, forwarding, _ -> new SocketEnds.Unix(file.path())))
            .channel(transport.unixChannel());
    try {
      file.create(path -> {
        var bound = bootstrap.bind(transport.unixAddress(path)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
          throw new IOException(reason(bound.cause()), bound.cause());
        }
        channels.add(bound.channel());
      });
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on %s: %s; change unixsocket".formatted(file.path(), FileFailure.text(e)),
          e);
    }
    socketFile = file.path();
  }

  private boolean bind(ListenAddress wanted, int backlog, Accept accept) throws IOException {
    InetSocketAddress address = wanted.address();
    if (address.getAddress().isAnyLocalAddress() && servesAll(address.getPort())) {
      return false; // all IPv6 addresses come with all IPv4 addresses
    }
    ServerBootstrap bootstrap =
        bootstrap(backlog, accept)
            .channel(transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true);
    var bound = bootstrap.bind(address).awaitUninterruptibly();
    if (bound.isSuccess()) {
      channels.add(bound.channel());
      return true;
    }
    Throwable cause = bound.cause();
    if (wanted.isOptional() && isAbsent(cause)) {
      return false;
    }
    throw new IOException(
        "cannot listen on %s: %s; change %s or bind"
            .formatted(
                AddressText.of(address), reason(cause), wanted.tls() == null ? "port" : "tls-port"),
        cause);
  }

  private ServerBootstrap bootstrap(int backlog, Accept accept) {
    return new ServerBootstrap()
        .group(eventLoops)
        .option(ChannelOption.SO_BACKLOG, backlog)
        .handler(surplus)
        .childOption(ChannelOption.RECVBUF_ALLOCATOR, reads())
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(accept);
  }

  private static RecvByteBufAllocator reads() {
    return new AdaptiveRecvByteBufAllocator(LEAST_READ_BYTES, LEAST_READ_BYTES, MOST_READ_BYTES)
        .maxMessagesPerRead(READS_IN_A_ROW);
  }

  /// Prepares a connection of TCP that was accepted.
  private SocketEnds overNetwork(Channel channel, @Nullable ClientTls tls) {
    KeepAlive.set(channel, limits.get().keepAliveSeconds());
    if (tls == null) {
      return new SocketEnds.Network(ConnectionType.TCP, channel);
    }
    tls.accepting(channel);
    return new SocketEnds.Network(ConnectionType.TLS, channel);
  }

  /// What the system says, without the name of the call and the number that epoll puts before it.
  private static String reason(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return message.substring(message.lastIndexOf(": ") + 1).strip();
  }

  /// Takes the connection of another node, which brings commands of its clients. It moves to one of
  /// the event loops here. One of them brings those of many, so it may have a place that is kept
  /// for clients who are refused.
  public void take(Channel channel, int protocol) {
    if (clients.size() >= limits.get().connections() + MOST_REFUSED
        || !descriptors.addNode(channel)) {
      LOG.warn(
          "node refused, maxclients is reached remote={}", SocketText.of(channel.remoteAddress()));
      var _ = channel.close();
      return;
    }
    channel.config().setWriteBufferWaterMark(WATER_MARK);
    EventLoop loop = eventLoops.next();
    channel
        .deregister()
        .addListener(_ ->
            loop.register(channel)
                .addListener(registered -> {
                  if (!registered.isSuccess()) {
                    String reason =
                        String.valueOf(registered.cause()); // closed by the node, mostly
                    LOG.warn("a node's connection closed before it was accepted reason={}", reason);
                    var _ = channel.close();
                    return;
                  }
                  new Accept(Entrance.PEER, null, Listener::ofPeer).openForNode(channel, protocol);
                }));
  }

  private static SocketEnds ofPeer(Channel channel) {
    return new SocketEnds.Network(ConnectionType.TCP, channel);
  }

  private boolean servesAll(int port) {
    return addresses().stream()
        .anyMatch(bound -> bound.getPort() == port && bound.getAddress().isAnyLocalAddress());
  }

  /// Whether the machine does not have the address, or not even its family.
  private static boolean isAbsent(Throwable cause) {
    return SystemError.NO_SUCH_ADDRESS.isIn(cause)
        || SystemError.UNKNOWN_ADDRESS_FAMILY.isIn(cause)
        || cause instanceof UnsupportedAddressTypeException;
  }

  /// The addresses of TCP that are bound.
  public List<InetSocketAddress> addresses() {
    return channels.stream()
        .map(Channel::localAddress)
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /// Closes all clients of this member, with whatever they have not been answered yet. Clients of
  /// the node port go on with other members, unless they await a reply that may not leave any more.
  /// Those that connect from now on are served. When the stage ends, no event loop is in the middle
  /// of a command that began before the call.
  public CompletionStage<?> closeClients() {
    NodePortMembers.Attachment port = attachment;
    if (port == null) {
      return closeClients(false);
    }
    return CompletableFuture.allOf(port.endTenure(), closeClients(false).toCompletableFuture());
  }

  private CompletionStage<?> closeClients(boolean isAnswering) {
    List<CompletableFuture<?>> ends = new ArrayList<>();
    // a stream may not grow meanwhile
    clients.forEach(channel -> ends.add(endService(channel, isAnswering)));
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new))
        .thenCompose(_ -> passLoops());
  }

  /// Ends when the client is closed, or stays.
  private static CompletableFuture<?> endService(Channel channel, boolean isAnswering) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    channel.closeFuture().addListener(_ -> done.complete(true));
    Connection client = channel.pipeline().get(Connection.class);
    Multiplexer shared = channel.pipeline().get(Multiplexer.class);
    if (shared != null) {
      channel.eventLoop().execute(RootTask.of(() -> shared.endService(isAnswering)));
    } else if (client == null) {
      var _ = channel.close();
    } else if (client.entrance() == Entrance.MEMBER) {
      channel
          .eventLoop()
          .execute(RootTask.of(() -> closeAfterForwarded(client, Connection.LAST_WORD_MS)));
    } else {
      channel
          .eventLoop()
          .execute(
              RootTask.of(() -> {
                if (client.endService(isAnswering)) {
                  done.complete(true);
                }
              }));
    }
    return done;
  }

  /// Another shard may already have executed what the client of a shard port waits for.
  private static void closeAfterForwarded(Connection client, long leftMs) {
    RemoteRoutes remote = client.remoteRoutes();
    if (remote == null && client.session().tracker() == null) {
      var _ = client.channel().close();
    } else if (remote == null || leftMs == 0 || !client.channel().isOpen()) {
      client.dismiss();
    } else {
      if (leftMs == Connection.LAST_WORD_MS && client.session().waitsForOthers()) {
        var _ = remote.recallWait();
      }
      long nextMs = remote.isIdle() && !remote.isAwaited() ? 0 : leftMs - 1;
      var _ =
          client
              .loop()
              .schedule(
                  RootTask.of(() -> closeAfterForwarded(client, nextMs)), 1, TimeUnit.MILLISECONDS);
    }
  }

  /// Ends when every event loop came round.
  public CompletableFuture<?> passLoops() {
    return CompletableFuture.allOf(
        commandLoops.keySet().stream()
            .map(loop -> CompletableFuture.runAsync(() -> {}, loop))
            .toArray(CompletableFuture[]::new));
  }

  /// Stops listening and closes all clients of this member; the event loops go on, and so do the
  /// clients of the node port if that is another listener.
  @Override
  public void close() {
    drain().join();
    clients.close().awaitUninterruptibly(CLOSE_MS);
  }

  /// The first step of [#close], which does not wait for clients: stops listening and executing.
  ///
  /// @return completes when the clients have their last replies, or have had their time
  public CompletableFuture<?> drain() {
    CompletableFuture<?> begun = drained;
    if (begun == null) {
      closing.complete(true);
      CompletableFuture<?> detached = detach();
      removeSocketFile();
      channels.forEach(channel -> channel.close().awaitUninterruptibly());
      begun = CompletableFuture.allOf(detached, endServices());
      drained = begun;
    }
    return begun;
  }

  private synchronized CompletableFuture<?> detach() {
    isClosed = true;
    NodePortMembers.Attachment port = attachment;
    if (port == null) {
      return CompletableFuture.completedFuture(true);
    }
    // Until its last reply has left, the member can still step down, which must end them (I27).
    return port.detach(LAST_ANSWERS_MS).thenRun(() -> attachment = null);
  }

  /// Once only, and while it listens: after that the path may be another's.
  private void removeSocketFile() {
    Path path = socketFile;
    socketFile = null;
    try {
      if (path != null) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      LOG.warn("unixsocket not removed reason={}", FileFailure.text(e));
    }
  }

  /// Lets the answers to what was executed leave, and tells other nodes what was not, so that they
  /// ask elsewhere.
  private CompletableFuture<?> endServices() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Runnable giveUp =
        () -> {
          if (done.complete(false)) {
            LOG.warn("closing clients with replies still pending");
          }
        };
    var _ =
        closeClients(true)
            .whenComplete((_, failure) -> {
              if (done.complete(true) && failure != null) {
                LOG.warn("closing clients without a final reply", failure);
              }
            });
    if (!done.isDone()) {
      var _ = eventLoops.next().schedule(giveUp, LAST_ANSWERS_MS, TimeUnit.MILLISECONDS);
    }
    return done;
  }

  /// Returns when no event loop uses what its dispatcher was given; after [#close].
  public void releaseLoops() {
    CompletableFuture.allOf(
            commandLoops.values().stream()
                .map(each -> CompletableFuture.runAsync(each.dispatcher()::close, each.eventLoop()))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /// Makes the session of a connection that was accepted.
  @FunctionalInterface
  public interface SessionFactory {
    Session open(Outbox outbox, Client client);
  }

  /// Closes at once what is beyond all limits, before it is given to an event loop that may be
  /// busy.
  @Sharable
  private final class Surplus extends ChannelInboundHandlerAdapter {
    private final AtomicInteger open = new AtomicInteger();

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      Channel accepted = (Channel) message;
      int count = open.incrementAndGet();
      if (count > limits.get().connections() + MOST_REFUSED
          || !descriptors.addClient(accepted, count)) {
        open.decrementAndGet();
        accepted.unsafe().closeForcibly();
      } else {
        accepted.closeFuture().addListener(_ -> open.decrementAndGet());
        ctx.fireChannelRead(accepted);
      }
    }
  }

  private final class Accept extends ChannelInitializer<Channel> {
    private final Entrance entrance;
    private final @Nullable Forwarding forwarding;
    private final Function<Channel, SocketEnds> prepare;

    Accept(
        Entrance entrance, @Nullable Forwarding forwarding, Function<Channel, SocketEnds> prepare) {
      this.prepare = prepare;
      this.entrance = entrance;
      this.forwarding = forwarding;
    }

    @Override
    protected void initChannel(Channel channel) {
      // Not by the bootstrap, which warns each time that the JDK's Unix sockets lack it.
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
      if (admit(channel)) {
        var _ = open(channel);
      }
    }

    /// Serves another node, and answers its handshake.
    void openForNode(Channel channel, int protocol) {
      if (!admit(channel)) {
        return;
      }
      PeerHandshake handshake = new PeerHandshake(channel, protocol);
      if (ForwardPort.isMultiplexed(channel)) {
        SocketEnds ends = prepare.apply(channel);
        Function<ClientSocket, Connection> connections = socket -> connect(channel, socket, ends);
        channel
            .pipeline()
            .addLast(new Multiplexer(channel, loopOf(channel), handshake, connections));
      } else {
        handshake.answer(open(channel));
      }
    }

    /// Closes a connection that was accepted just before the end, because nobody else would.
    private boolean admit(Channel channel) {
      clients.add(channel);
      if (isClosed) {
        var _ = channel.close();
        return false;
      }
      return true;
    }

    private Connection open(Channel channel) {
      SocketEnds ends = prepare.apply(channel);
      boolean isBare = entrance != Entrance.PEER && ends.type() != ConnectionType.TLS;
      Connection opened = connect(channel, new SocketWriter(channel, isBare), ends);
      channel.pipeline().addLast(opened);
      return opened;
    }

    private Connection connect(Channel channel, ClientSocket socket, SocketEnds ends) {
      MemberLoops local =
          forwarding == null ? null : Objects.requireNonNull(members).of(channel.eventLoop());
      Connection opened =
          new Connection(
              channel,
              socket,
              ends,
              entrance,
              local,
              loopOf(channel),
              limits,
              connection -> sessions.open(connection.outbox(), connection));
      if (forwarding != null && local != null) {
        opened
            .router()
            .forNodePort(local.shards(), opened.startForwarding(forwarding, local.shards()));
      } else if (entrance == Entrance.MEMBER) {
        opened.router().forShardPort(own -> startForwarding(opened, own));
      }
      return opened;
    }

    private @Nullable InFlight startForwarding(Connection client, LocalShards own) {
      Forwarding ofNode = shardPortForwarding;
      return ofNode == null ? null : client.startForwarding(ofNode, own);
    }

    private CommandLoop loopOf(Channel channel) {
      return Objects.requireNonNull(commandLoops.get(channel.eventLoop()));
    }
  }
}
