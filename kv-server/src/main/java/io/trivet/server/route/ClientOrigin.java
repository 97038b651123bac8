package io.trivet.server.route;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.WriteAcknowledgement;
import io.trivet.server.resp.Request;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The origin of the present request of a node port's client.
///
/// Threads: the session's event loop.
record ClientOrigin(
    Session session, LocalShards members, InFlight inFlight, WrittenShards written, ReadyKeys ready)
    implements Origin {

  @Override
  public Route home() {
    return Route.Local.of(members.home());
  }

  @Override
  public ShardFacts defaultShard(ClusterFacts facts) {
    ShardFacts own = facts.shard(members.home().shard());
    return own == null ? facts.shards().getFirst() : own;
  }

  @Override
  public List<ShardFacts> broadcastShards(RequestPolicy policy, ClusterFacts facts) {
    return policy == RequestPolicy.WRITTEN_SHARDS ? written.among(facts) : facts.shards();
  }

  @Override
  public @Nullable LocalMember member(int shard) {
    return members.of(shard);
  }

  /// A client that tracks keys gets none: one session at the primary must do all its reads and
  /// writes (ADR 0026).
  @Override
  public @Nullable LocalMember primary(ShardFacts shard) {
    LocalMember member = members.of(shard.number());
    if (member == null || session.tracker() != null || alwaysForwards()) {
      return null;
    }
    GroupAccess group = member.server().group();
    if (!ClusterRules.isPrimary(group.serving())) {
      return null;
    }
    // Around a split or a change of placement rules, the facts lag behind. A forwarded request
    // waits until they have caught up.
    SlotRange range = group.range();
    boolean isAsKnown =
        (range == null || range.equals(shard.range()))
            && member.server().storage().placementRules().id() == shard.rules().id();
    return isAsKnown ? member : null;
  }

  @Override
  public int watchedShard() {
    return inFlight.watchedShard();
  }

  /// The session of a shard port could not use several slots.
  @Override
  public boolean alwaysForwards() {
    return !session.isOnOwnPort();
  }

  /// A home on another node is safe only where a receipt would resolve the pop (ADR 0101).
  @Override
  public @Nullable Bytes expectedSource(CommandSpec spec, Request request) {
    Bytes source = session.tracker() == null ? ready.expectedSource(spec, request) : null;
    return source != null
            && members.own().server().config().get(GroupOptions.WRITE_POLICY)
                == WriteAcknowledgement.IN_SYNC
        ? source
        : null;
  }

  @Override
  public boolean canPublish() {
    return true;
  }

  @Override
  public boolean isAtomic() {
    return members.own().server().config().get(ClusterOptions.ATOMIC_MULTI_KEY_COMMANDS);
  }
}
