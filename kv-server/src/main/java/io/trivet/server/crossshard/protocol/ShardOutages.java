package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashMap;
import java.util.Map;

/// The shards that have been unavailable for the whole timeout. Further requests do not wait for
/// them, because a waiting request delays its client's commands for all other shards.
///
/// An outage ends when the shard executes a request. It is also forgotten after a timeout without
/// failures, so that a later failover is not mistaken for it.
///
/// Threads: the shard's. Bounded by the number of shards.
final class ShardOutages {
  private final ShardContext context;
  private final Map<Integer, Long> forgottenAtNs = new HashMap<>();

  ShardOutages(ShardContext context) {
    this.context = context;
  }

  boolean isDown(int shard) {
    Long deadlineNs = forgottenAtNs.get(shard);
    return deadlineNs != null && !context.isDue(deadlineNs);
  }

  void failed(int shard) {
    forgottenAtNs.put(shard, context.nowNs() + MILLISECONDS.toNanos(context.limits().timeoutMs()));
  }

  void replied(int shard) {
    if (!forgottenAtNs.isEmpty()) {
      forgottenAtNs.remove(shard);
    }
  }
}
