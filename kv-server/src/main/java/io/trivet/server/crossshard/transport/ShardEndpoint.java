package io.trivet.server.crossshard.transport;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ShardFacts;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The connections of one primary in one epoch. It opens one to each shard that it sends to, and
/// replaces it when that shard has another primary.
///
/// Threads: the shard's event loop; [#accept], [#execute] and the accessors are for any.
/// Invariants: a message is given to at most one connection (T9).
final class ShardEndpoint implements Transport {
  /// The methods of `ShardTransactions` that a transport calls.
  interface Receiver {
    void receive(Transport.Connection from, TransactionMessage message);

    void disconnected(Transport.Connection connection);

    void unreachable(int shard);

    void countQueued(long bytes);
  }

  private final TransactionPort port;
  private final int shard;
  private final int epoch;
  private final Receiver receiver;
  private final PeerTransport peers;
  private final EventLoop loop;
  private final Map<Integer, ShardConnection> outgoing = new HashMap<>();
  private final Set<ShardConnection> incoming = new LinkedHashSet<>();
  private boolean isClosed;

  ShardEndpoint(
      TransactionPort port,
      int shard,
      int epoch,
      EventLoop loop,
      PeerTransport peers,
      Receiver receiver) {
    this.port = port;
    this.shard = shard;
    this.epoch = epoch;
    this.receiver = receiver;
    this.peers = peers;
    this.loop = loop;
  }

  int shard() {
    return shard;
  }

  int epoch() {
    return epoch;
  }

  EventLoop loop() {
    return loop;
  }

  long nowNs() {
    return port.nowNs();
  }

  @Override
  public ShardRanges ranges() {
    return port.ranges();
  }

  @Override
  public void send(int target, TransactionMessage message) {
    ShardConnection connection = isClosed ? null : connectionTo(target);
    if (connection == null) {
      tellUnreachable(target);
    } else {
      connection.reply(message);
    }
  }

  /// An open connection stays while no primary is known: the gossip may lag.
  private @Nullable ShardConnection connectionTo(int target) {
    ShardConnection open = outgoing.get(target);
    ShardEndpoint local = port.localPrimary(target);
    if (local != null) {
      return open instanceof LocalConnection present && present.leadsTo(local)
          ? open
          : replace(target, new LocalConnection(this, local));
    }
    ShardFacts remote = port.servedElsewhere(target);
    if (remote == null || (open instanceof SocketConnection present && present.leadsTo(remote))) {
      return open;
    }
    return replace(target, SocketConnection.dial(this, peers, remote));
  }

  /// Attempts that used the old connection end by their timeout at the latest. Reporting the shard
  /// as unreachable would also abort the one that is sending now.
  private ShardConnection replace(int target, ShardConnection next) {
    ShardConnection old = outgoing.put(target, next);
    if (old != null) {
      old.close();
    }
    return next;
  }

  @Override
  public boolean isTransferring(int target) {
    ShardConnection connection = outgoing.get(target);
    return connection != null && connection.isTransferring();
  }

  @Override
  public int allowanceMs() {
    return peers.roundTrip().allowanceMs();
  }

  @Override
  public boolean expectsPauses() {
    return port.expectsPauses();
  }

  /// Moves a connection that has greeted from the peer port's loop to the shard's.
  void accept(Channel channel) {
    channel
        .deregister()
        .addListener(_ ->
            loop.register(channel)
                .addListener(registered -> {
                  if (registered.isSuccess()) {
                    adopt(SocketConnection.accepted(this, channel));
                  } else {
                    var _ = channel.close();
                  }
                }));
  }

  /// Takes a connection that another shard has opened.
  void adopt(ShardConnection connection) {
    incoming.add(connection);
    if (isClosed) {
      connection.close();
    }
  }

  /// A connection keeps a message from now on; from any thread.
  void queued(TransactionMessage message) {
    count(message, 1);
  }

  /// It has passed the message on, or dropped it; from any thread.
  void dequeued(TransactionMessage message) {
    count(message, -1);
  }

  private void count(TransactionMessage message, int sign) {
    long bytes = message.payloadBytes();
    if (bytes > RequestMemory.SMALL_BYTES) {
      receiver.countQueued(sign * bytes);
    }
  }

  void received(ShardConnection from, TransactionMessage message) {
    receiver.receive(from, message);
  }

  /// A connection has ended, possibly within a call of the state machine.
  void closed(ShardConnection connection) {
    incoming.remove(connection);
    execute(() -> receiver.disconnected(connection));
    for (int target : List.copyOf(outgoing.keySet())) {
      if (outgoing.remove(target, connection)) {
        tellUnreachable(target);
      }
    }
  }

  private void tellUnreachable(int target) {
    execute(() -> receiver.unreachable(target));
  }

  /// Runs a task on the shard's loop, unless the node has stopped that.
  void execute(Runnable task) {
    try {
      loop.execute(RootTask.of(task));
    } catch (RejectedExecutionException _) {
      // A message may be lost.
    }
  }

  /// Closes all connections.
  void close() {
    isClosed = true;
    port.remove(this);
    List.copyOf(outgoing.values()).forEach(ShardConnection::close);
    List.copyOf(incoming).forEach(ShardConnection::close);
  }
}
