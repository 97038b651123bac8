package io.trivet.server.crossshard.transport;

import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import java.util.function.Consumer;

/// The real transport of a primary, which shows each message to an observer before it is sent.
public record ObservedTransport(Transport real, Consumer<TransactionMessage> observer)
    implements Transport {
  /// See [TransactionPort#open(RunningShard, PeerTransport)].
  public static Transport open(
      TransactionPort port,
      RunningShard shard,
      PeerTransport peers,
      Consumer<TransactionMessage> observer) {
    ShardEndpoint endpoint =
        port.open(shard.shard(), shard.epoch(), shard.loop(), peers, new Inbound(shard, observer));
    shard.whenEnded(endpoint::close);
    return new ObservedTransport(endpoint, observer);
  }

  @Override
  public ShardRanges ranges() {
    return real.ranges();
  }

  @Override
  public void send(int shard, TransactionMessage message) {
    observer.accept(message);
    real.send(shard, message);
  }

  @Override
  public boolean isTransferring(int shard) {
    return real.isTransferring(shard);
  }

  private record Replies(Transport.Connection real, Consumer<TransactionMessage> observer)
      implements Transport.Connection {
    @Override
    public void reply(TransactionMessage message) {
      observer.accept(message);
      real.reply(message);
    }

    @Override
    public boolean isTransferring() {
      return real.isTransferring();
    }
  }

  private record Inbound(RunningShard shard, Consumer<TransactionMessage> observer)
      implements ShardEndpoint.Receiver {
    @Override
    public void receive(Transport.Connection from, TransactionMessage message) {
      shard.transactions().receive(new Replies(from, observer), message);
    }

    @Override
    public void disconnected(Transport.Connection connection) {
      shard.transactions().disconnected(new Replies(connection, observer));
    }

    @Override
    public void unreachable(int other) {
      shard.transactions().unreachable(other);
    }

    @Override
    public void countQueued(long bytes) {
      shard.transactions().countQueued(bytes);
    }
  }
}
