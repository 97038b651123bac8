package io.trivet.server.session;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.RestoredShards;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.ClusterFacts;

/// What clients that see one server are told when one of several shards does not serve a command.
///
/// Client libraries take CLUSTERDOWN, NOREPLICAS, READONLY and their like for the state of the
/// whole server: go-redis and redis-py send a pipeline again from its beginning, of which other
/// shards have executed their part. A word that they do not know they hand to the application.
public final class ShardError {
  private static final String WORD = "SHARDDOWN ";

  private ShardError() {}

  /// The same error in words for such a client.
  ///
  /// @param error as the shard's own port says it
  /// @param shard that does not serve the command; if it is the only one the error stays as it is
  public static CommandError of(CommandError error, int shard, ClusterFacts facts) {
    if (facts.shards().size() < 2) {
      return error;
    }
    if (error.isOfRole()) {
      ClusterMap map = facts.map();
      NodeId awaited = map == null ? null : RestoredShards.awaitedNode(map, shard);
      return awaited == null
          ? new CommandError(ErrorText.SHARD_DOWN, shard)
          : new CommandError(ErrorText.SHARD_NOT_RESTORED, shard, awaited.text());
    }
    return error.text().equals(ErrorText.NO_REPLICAS.text())
        ? new CommandError(ErrorText.SHARD_WITHOUT_COPIES, shard)
        : error;
  }

  /// Whether such a client was told that no primary has executed its command.
  public static boolean isOne(String text) {
    return text.startsWith(WORD) || CommandError.isOfRole(text);
  }
}
