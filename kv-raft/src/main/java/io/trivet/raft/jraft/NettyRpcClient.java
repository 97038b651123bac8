package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.PeerLink;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.raft.peer.SocketText;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The asking side of the peer port of one Raft node.
///
/// Without a connection a call first waits until one is made or that fails. The library pings
/// before a vote while it holds the node's lock, so a ping asks for no more than a connection, and
/// waits no longer than CONNECT_MS for one: neither a host that vanished nor one that is slow to
/// answer must hold up an election. Where elections follow each other without end that is too
/// little, and so is the time for the answer to a heartbeat: both get more ([LeaderPatience]).
///
/// Threads: any but the event loop, except for [#askOnLoop].
final class NettyRpcClient implements RpcClient {

  private static final int CONNECT_MS = 20;
  private static final int PING_TIMEOUT_MS = 2_000;

  /// The answer to a ping.
  private static final Message CONNECTED = ErrorResponse.newBuilder().setErrorCode(0).build();

  private final PeerTransport transport;
  private final Map<Endpoint, PeerLink> links = new ConcurrentHashMap<>();
  private final List<ReplicatorGroup> replicators = new CopyOnWriteArrayList<>();
  private volatile Object answerLock = new Object();
  private volatile int connectTimeoutMs;
  private volatile LongSupplier slowness = () -> 1;

  NettyRpcClient(PeerTransport transport) {
    this.transport = transport;
  }

  @Override
  public boolean init(RpcOptions options) {
    connectTimeoutMs = options.getRpcConnectTimeoutMs();
    if (options instanceof PeerNodeOptions node) {
      slowness = node::slowness;
      answerLock = node.answerLock();
    }
    return true;
  }

  @Override
  public void shutdown() {
    links.values().forEach(PeerLink::close);
  }

  @Override
  public boolean checkConnection(Endpoint endpoint) {
    Channel channel = link(endpoint).channel();
    return channel != null && channel.isWritable();
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    if (createIfAbsent) {
      var _ = link(endpoint).connect();
    }
    return checkConnection(endpoint);
  }

  /// Begins to connect, or else pings: the other end closes a silent connection, or may have
  /// restarted unnoticed. Does not block.
  void keepConnected(Endpoint endpoint) {
    if (checkConnection(endpoint, true)) {
      ask(
          endpoint,
          PingRequest.newBuilder().setSendTimestamp(0).build(),
          PING_TIMEOUT_MS,
          Runnable::run,
          _ -> {});
    }
  }

  /// The peer version of the connection to a member; none without one that has greeted.
  int settled(Endpoint endpoint) {
    Channel channel = link(endpoint).channel();
    RpcClientHandler calls =
        channel == null ? null : channel.pipeline().get(RpcClientHandler.class);
    return calls == null ? PeerVersions.NONE : calls.settled();
  }

  @Override
  public void closeConnection(Endpoint endpoint) {
    link(endpoint).disconnect();
  }

  @Override
  public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
    replicators.add(replicatorGroup);
  }

  /// Has the leader send a member one more heartbeat, whose answer counts for nothing. The library
  /// shows its replicators only to this class.
  void sendHeartbeat(PeerId member) {
    for (ReplicatorGroup group : replicators) {
      group.sendHeartbeat(
          member,
          new RpcResponseClosureAdapter<AppendEntriesResponse>() {
            @Override
            public void run(Status status) {} // the default would start a second heartbeat timer
          });
    }
  }

  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
      throws InterruptedException, RemotingException {
    boolean isPing = request instanceof PingRequest;
    long limitMs = isPing ? Math.min(timeoutMs, CONNECT_MS * slowness.getAsLong()) : timeoutMs;
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
    Channel channel = await(link(endpoint).connect(), deadlineNs, endpoint);
    if (isPing) {
      return CONNECTED;
    }
    CompletableFuture<Object> answer = new CompletableFuture<>();
    call(channel, request, new DirectCallback(answer), limitMs);
    return await(answer, deadlineNs, endpoint);
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext context,
      InvokeCallback given,
      long timeoutMs)
      throws RemotingException {
    InvokeCallback callback =
        request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0
            ? new SerializedCallback(given, answerLock)
            : given;
    long limitMs = timeoutMs * slowness.getAsLong() + transport.roundTrip().allowanceMs();
    Channel channel = link(endpoint).channel();
    if (channel != null) {
      call(channel, request, callback, limitMs);
      return;
    }
    var _ =
        link(endpoint)
            .connect()
            .copy() // a hung peer accepts the connection, and never answers the handshake
            .orTimeout(connectTimeoutMs + limitMs, TimeUnit.MILLISECONDS)
            .whenComplete((made, cause) -> callLater(made, cause, request, callback, limitMs));
  }

  /// Sends a request of Trivet's own.
  ///
  /// @param done told once, on `thread`; with null if there was no answer
  void ask(
      Endpoint endpoint,
      Message request,
      int timeoutMs,
      Executor thread,
      Consumer<@Nullable Object> done) {
    try {
      invokeAsync(
          endpoint,
          request,
          null,
          (answer, _) -> thread.execute(() -> done.accept(answer)),
          timeoutMs);
    } catch (RemotingException e) {
      thread.execute(() -> done.accept(null));
    }
  }

  /// Sends a request from the event loop, over a connection that exists.
  ///
  /// @param done told once, on the event loop; with null if there was no answer
  void askOnLoop(
      Endpoint endpoint, Message request, int timeoutMs, Consumer<@Nullable Object> done) {
    Channel channel = link(endpoint).channel();
    if (channel == null) {
      done.accept(null);
      return;
    }
    CompletableFuture<Object> answer = new CompletableFuture<>();
    var _ = answer.whenComplete((reply, _) -> done.accept(reply));
    try {
      call(
          channel,
          request,
          new DirectCallback(answer),
          timeoutMs + transport.roundTrip().allowanceMs());
    } catch (RemotingException e) {
      answer.completeExceptionally(e);
    }
  }

  private void callLater(
      @Nullable Channel made,
      @Nullable Throwable cause,
      Object request,
      InvokeCallback callback,
      long timeoutMs) {
    Throwable failure = cause;
    if (made != null) {
      try {
        call(made, request, callback, timeoutMs);
        return;
      } catch (RemotingException e) {
        failure = e;
      }
    }
    OpenCall.end(callback, transport.events(), null, failure);
  }

  private static void call(Channel channel, Object request, InvokeCallback callback, long timeoutMs)
      throws RemotingException {
    if (!(request instanceof Message body)) {
      throw new RemotingException("not a message: " + request.getClass().getName());
    }
    RpcClientHandler calls = channel.pipeline().get(RpcClientHandler.class);
    if (calls == null) {
      throw new RemotingException("connection lost: " + SocketText.of(channel.remoteAddress()));
    }
    calls.call(channel, body, callback, timeoutMs);
  }

  private static <T> T await(CompletableFuture<T> future, long deadlineNs, Endpoint endpoint)
      throws InterruptedException, RemotingException {
    try {
      return future.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new InvokeTimeoutException("no answer in time from " + endpoint, e);
    } catch (ExecutionException e) {
      throw new RemotingException("no answer from " + endpoint, e.getCause());
    }
  }

  private PeerLink link(Endpoint endpoint) {
    return links.computeIfAbsent(endpoint, this::newLink);
  }

  private PeerLink newLink(Endpoint endpoint) {
    PeerId peer = new PeerId(endpoint, 0);
    NodeAddress node = PeerAddress.node(peer);
    return new PeerLink(
        transport,
        InetSocketAddress.createUnresolved(node.host(), node.port()),
        connectTimeoutMs,
        this::prepare,
        () -> transport.events().execute(() -> tellReplicators(peer)));
  }

  private void prepare(Channel channel) {
    channel
        .pipeline()
        .addLast(
            RpcFrame.decoder(),
            new RpcFrameEncoder(),
            new RpcClientHandler(transport.events(), transport.greetings()));
  }

  private void tellReplicators(PeerId peer) {
    for (ReplicatorGroup group : replicators) {
      group.checkReplicator(peer, true);
    }
  }
}
