package io.trivet.server.cluster;

import io.netty.channel.EventLoop;
import io.trivet.raft.NodeId;
import io.trivet.server.peer.TransactionPort;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.TransactionNetwork;

/// The transaction network of a node that knows no other shard.
public final class FakeTransactions implements TransactionNetwork {
  private final TransactionPort port =
      new TransactionPort(new NodeId("alone"), () -> ClusterFacts.NONE, () -> 0);

  @Override
  public Endpoint open(int shard, int epoch, EventLoop loop) {
    return port.open(shard, epoch, loop);
  }

  @Override
  public Home home(int shard) {
    return port.home(shard);
  }
}
