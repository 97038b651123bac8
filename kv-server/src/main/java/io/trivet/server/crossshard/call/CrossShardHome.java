package io.trivet.server.crossshard.call;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.crossshard.host.LoopScheduler;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.strategy.HomeRequests;
import io.trivet.server.crossshard.strategy.HomeShard;
import io.trivet.server.view.ServerAccess;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// A member's [HomeRequests], one instance per epoch, for the clients of all event loops.
///
/// Threads: the shard's, which is the same in all epochs.
public final class CrossShardHome {
  private final Map<RunningShard, HomeRequests> epochs = new HashMap<>();

  /// The node's; for any thread.
  final RequestMemory memory;

  public CrossShardHome(RequestMemory memory) {
    this.memory = memory;
  }

  /// The instance of an epoch. If that has ended, it reroutes every request.
  HomeRequests of(RunningShard shard, ServerAccess server) {
    return epochs.computeIfAbsent(shard, _ -> open(shard, server));
  }

  private HomeRequests open(RunningShard shard, ServerAccess server) {
    HomeShard home =
        new HomeShard(
            shard.shard(),
            server.storage().databases(),
            server.clock()::wallMs,
            new SplittableRandom(),
            () -> ChunkLimits.of(server));
    HomeRequests requests =
        new HomeRequests(
            shard.transactions(), new LoopScheduler(shard.loop(), server.clock()), home);
    shard.whenEnded(() -> {
      epochs.remove(shard);
      requests.close();
    });
    return requests;
  }
}
