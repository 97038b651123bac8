package io.trivet.server.node;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.RestoredShards;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.member.DataFiles;
import io.trivet.storage.member.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node that was left out of a cluster's restore from bootstrapping its shards empty.
final class RestoreStart {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreStart.class);

  private RestoreStart() {}

  /// Marks this node's empty copies of restored shards. To be called before the members start.
  static void awaitData(Config config, ClusterMap map, NodeId self) throws IOException {
    for (MapShard shard : map.shards()) {
      if (!shard.isCopy(self) || !RestoredShards.needsData(map, shard)) {
        continue;
      }
      Path directory = ShardDirectories.of(config.get(DurabilityOptions.DIR), shard.number());
      if (!new DataFiles(directory).areThere() && !GroupNode.awaitsData(directory)) {
        DataDirectory.prepare(directory);
        GroupNode.awaitData(directory);
      }
      if (GroupNode.awaitsData(directory) && shard.preferred().equals(self)) {
        LOG.error(
            "this node has no data of a restored shard. If the shard refuses requests because of this node, {} shard={}",
            RestoredShards.remedy(map, self),
            shard.number());
      }
    }
  }
}
