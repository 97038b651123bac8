package io.trivet.server.route;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.session.LocalMember;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The origin of a request that is routed again after a split. Its client's session has moved on,
/// so it is always forwarded, even to a member on this node.
///
/// @param assumed the slots that its shard had when it was first routed
record ResendOrigin(SlotRange assumed, boolean isAtomic) implements Origin {

  @Override
  public Route home() {
    throw new IllegalStateException("a request without data was forwarded");
  }

  @Override
  public ShardFacts defaultShard(ClusterFacts facts) {
    return Objects.requireNonNull(facts.ofSlot(assumed.first()));
  }

  /// Only the shards that now own the assumed slots: the others have had the request (E11).
  @Override
  public List<ShardFacts> broadcastShards(RequestPolicy policy, ClusterFacts facts) {
    return facts.shards().stream().filter(each -> assumed.contains(each.range().first())).toList();
  }

  @Override
  public @Nullable LocalMember member(int shard) {
    return null;
  }

  @Override
  public @Nullable LocalMember primary(ShardFacts shard) {
    return null;
  }

  @Override
  public int watchedShard() {
    return ClusterAccess.NO_SHARD;
  }

  @Override
  public boolean canPublish() {
    return false;
  }
}
