package io.trivet.server.member;

import io.netty.channel.EventLoop;
import io.trivet.raft.SlotRange;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.crossshard.branch.KeyspaceBranches;
import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.crossshard.host.LoopScheduler;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.strategy.LibraryRepair;
import io.trivet.server.crossshard.transport.NoPeers;
import io.trivet.server.failover.Interceptor;
import io.trivet.server.mirror.ShardLinks;
import io.trivet.server.net.Listener;
import io.trivet.server.view.ClusterAccess;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.LogFailedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Connects a copy of a shard to the transactions across shards (ADR 0096).
record MemberTransactions(Node node, Listener listener, Services services, StoredData data) {

  /// Chooses the event loop that runs the member's commit protocol.
  ///
  /// @param cluster null for a single node or a standalone group, which coordinates only large
  ///   results (ADR 0115)
  TransactionHost host(@Nullable ClusterAccess cluster, Config config) {
    if (cluster == null) {
      node.runningShards().connect(NoPeers::new);
    }
    EventLoop loop = node.loops().next();
    Interceptor parts = node.runtime().interceptor();
    return new TransactionHost(
        cluster == null ? ClusterAccess.NO_SHARD : cluster.shard(),
        () -> cluster == null ? new SlotRange(0, SlotRange.SLOTS - 1) : slotsInMap(cluster),
        () -> cluster == null ? PlacementRules.NONE : cluster.facts().newestRules(),
        node.runningShards(),
        loop,
        data.storage(),
        new ReplyGate(loop, data.watermark()),
        data.stalls(),
        parts.intercept(FrameRunner.class, listener.dispatcherOf(loop).frames()),
        shard -> parts.intercept(ShardBranches.class, branches(shard)),
        (shard, log, stored) ->
            new ShardLinks(shard, log, stored, data.storage(), services.access()),
        () -> ClusterOptions.forwardTimeoutMs(config),
        node.clock(),
        node.runtime().random());
  }

  private static SlotRange slotsInMap(ClusterAccess cluster) {
    return Objects.requireNonNull(cluster.facts().shard(cluster.shard())).range();
  }

  private ShardBranches branches(RunningShard shard) {
    shard.whenOpened(forcedEpoch -> repairLibraries(shard, forcedEpoch));
    if (shard.shard() != ClusterAccess.NO_SHARD) {
      ShardRules rules = new ShardRules(shard, services.access(), node.shares().requests());
      shard.ruleChanger(rules);
      shard.whenOpened(_ -> rules.check());
    }
    KeyspaceBranches.Site site =
        new KeyspaceBranches.Site(shard.shard(), shard.slots(), shard.loop(), this::endBatch);
    return listener
        .dispatcherOf(shard.loop())
        .branches(services.access(), site, node.shares().requests().budget());
  }

  private void repairLibraries(RunningShard shard, int forcedEpoch) {
    Keyspace keyspace = data.storage().keyspace();
    if (forcedEpoch != 0
        && shard.shard() != ClusterAccess.NO_SHARD
        && keyspace.isVolatile()
        && !keyspace.hasOlderPeers()) {
      new LibraryRepair(
              shard.shard(),
              forcedEpoch == shard.epoch(),
              shard.transactions(),
              new LoopScheduler(shard.loop(), node.clock()),
              node.shares().requests())
          .start();
    }
  }

  private void endBatch() {
    try {
      data.endBatch();
    } catch (LogFailedException _) {
      // The log has reported it, and the process exits (I19).
    }
  }
}
