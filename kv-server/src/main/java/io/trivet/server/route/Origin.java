package io.trivet.server.route;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.resp.Request;
import io.trivet.server.session.LocalMember;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What [Placement] knows about a request's client and its node. No method changes anything.
interface Origin {

  /// The route of a request that uses no data.
  Route home();

  /// The shard for a request that uses data but names no key.
  ShardFacts defaultShard(ClusterFacts facts);

  /// The shards that get a request whose policy [is a broadcast][RequestPolicy#isBroadcast].
  List<ShardFacts> broadcastShards(RequestPolicy policy, ClusterFacts facts);

  /// The member of a shard on this node, in any role; null if the request cannot use one.
  @Nullable LocalMember member(int shard);

  /// The same if that member serves as the shard's primary.
  @Nullable LocalMember primary(ShardFacts shard);

  /// The shard to which the client's WATCH was forwarded before peer version 3; 0 if there is none.
  int watchedShard();

  /// Whether the request leaves its session even for a primary on this node.
  default boolean alwaysForwards() {
    return false;
  }

  /// See [ReadyKeys#expectedSource].
  default @Nullable Bytes expectedSource(CommandSpec spec, Request request) {
    return null;
  }

  /// Whether this node can publish the messages of a transaction whose data are elsewhere.
  boolean canPublish();

  /// The value of `atomic-multi-key-commands`.
  boolean isAtomic();
}
