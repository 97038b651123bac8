package io.trivet.server.forward;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapNode;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.session.ShardError;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.ShardMember;
import io.trivet.storage.key.PlacementRules;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// To whom a lane leads.
sealed interface Target {

  /// Where that is now; null while there is nobody.
  @Nullable Place find(ClusterFacts facts);

  /// When there was last somebody, as far as that is known: now, if there is.
  long lastServedNs(ClusterFacts facts, long nowNs);

  /// What is answered while there is nobody, and nothing was executed.
  String absence(ClusterFacts facts);

  /// The node that will probably serve it next; null if none is known.
  ///
  /// @param last the node that has served it; null if unknown
  default @Nullable MapNode successor(ClusterFacts facts, @Nullable NodeId last) {
    return null;
  }

  /// The epoch of a shard's primary; 0 for any other target.
  default int epoch(ClusterFacts facts) {
    return 0;
  }

  /// The slots that its requests assume it to have; null if they assume none.
  default @Nullable SlotRange slots() {
    return null;
  }

  /// The placement rules that its requests were routed by.
  default long rulesId() {
    return PlacementRules.NONE.id();
  }

  /// Whether those rules have changed, or a split has divided those slots and all their new shards
  /// are known.
  default boolean isObsolete(ClusterFacts facts) {
    return false;
  }

  /// A member.
  ///
  /// @param node that it is on
  /// @param shardId of its shard, or [Greeting#NODE]
  record Place(MapNode node, String shardId) {}

  /// Whoever serves a shard.
  record Primary(int shard, @Nullable SlotRange slots, long rulesId) implements Target {
    /// A shard with the slots that it has now.
    Primary(ShardFacts shard) {
      this(shard.number(), shard.range(), shard.rules().id());
    }

    @Override
    public @Nullable MapNode successor(ClusterFacts facts, @Nullable NodeId last) {
      ShardFacts found = facts.shard(shard);
      return found == null
          ? null
          : Stream.concat(Stream.of(found.primary()), found.standbys().stream())
              .map(ShardMember::node)
              .filter(node -> !node.id().equals(last) && facts.isHeard(node.id()))
              .findFirst()
              .orElse(null);
    }

    @Override
    public int epoch(ClusterFacts facts) {
      ShardFacts found = facts.shard(shard);
      return found == null ? 0 : found.epoch();
    }

    @Override
    public boolean isObsolete(ClusterFacts facts) {
      ShardFacts found = facts.shard(shard);
      return slots != null
          && facts.coversAllSlots()
          && found != null
          && (!slots.equals(found.range()) || rulesId != facts.rules().id());
    }

    @Override
    public @Nullable Place find(ClusterFacts facts) {
      ShardFacts found = facts.shard(shard);
      return found != null && found.isServed()
          ? new Place(found.primary().node(), found.id())
          : null;
    }

    @Override
    public long lastServedNs(ClusterFacts facts, long nowNs) {
      ShardFacts found = facts.shard(shard);
      return found == null ? nowNs : found.lastServedNs(nowNs);
    }

    @Override
    public String absence(ClusterFacts facts) {
      ClusterMap map = facts.map();
      return map != null && ConvertedFrom.isUnfinished(map)
          ? ErrorText.LOADING.text()
          : ShardError.of(new CommandError(ErrorText.CLUSTER_DOWN), shard, facts).text();
    }

    @Override
    public String toString() {
      return "shard-" + shard;
    }
  }

  /// The copy of a shard on one node, for reads under its lease.
  record Standby(int shard, NodeId node) implements Target {
    @Override
    public @Nullable Place find(ClusterFacts facts) {
      ShardFacts found = facts.shard(shard);
      Place host = new Node(node).find(facts);
      return found == null || host == null ? null : new Place(host.node(), found.id());
    }

    @Override
    public long lastServedNs(ClusterFacts facts, long nowNs) {
      return nowNs;
    }

    @Override
    public String absence(ClusterFacts facts) {
      return ErrorText.CLUSTER_DOWN.text();
    }

    @Override
    public String toString() {
      return "shard-" + shard + "@" + node;
    }
  }

  /// The member that owns a node's port.
  record Node(NodeId id) implements Target {
    @Override
    public @Nullable Place find(ClusterFacts facts) {
      ClusterMap map = facts.map();
      MapNode node = map == null ? null : map.node(id);
      return node == null || !facts.isHeard(id) ? null : new Place(node, Greeting.NODE);
    }

    @Override
    public long lastServedNs(ClusterFacts facts, long nowNs) {
      return nowNs;
    }

    @Override
    public String absence(ClusterFacts facts) {
      return ErrorText.CLUSTER_DOWN.text();
    }

    @Override
    public String toString() {
      return id.text();
    }
  }
}
