package io.trivet.server.crossshard.host;

import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.raft.SlotRange;

/// Coordinators that can be found, but run nothing.
public final class IdleShards {
  private IdleShards() {}

  /// Registers one in epoch 1.
  public static void add(RunningShards running, int shard, SlotRange slots) {
    running.add(new RunningShard(shard, 1, slots, new EmbeddedChannel().eventLoop()));
  }
}
