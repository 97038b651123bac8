package io.trivet.server.crossshard.transport;

import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import java.util.Map;

/// The transport of a single node or a standalone group, whose one shard has all slots (ADR 0115).
public record NoPeers(ShardRanges ranges) implements Transport {

  public NoPeers(RunningShard shard) {
    this(new ShardRanges(Map.of(shard.shard(), shard.slots())).withAnyRules());
  }

  @Override
  public void send(int shard, TransactionMessage message) {
    throw new IllegalStateException("there is no shard " + shard);
  }

  @Override
  public boolean isTransferring(int shard) {
    return false;
  }
}
