package io.trivet.server.view;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapShard;
import io.trivet.storage.key.PlacementRules;
import java.util.List;

/// Who serves a shard, as far as this node has heard.
///
/// @param shard with the members of its committed roster, and the slots that it owns now
/// @param id 40 hexadecimal digits, the same for all time
/// @param epoch the newest that a primary announced; 0 before the first
/// @param primary the member that did; if it is silent, the one that is to follow it; before the
///   first the one that the map prefers
/// @param standbys the other members with data
/// @param readable those of them that say they can be read
/// @param isServed whether the primary says that it serves, and said so lately; if not, it may be
///   about to
/// @param isReported whether the primary is silent here, and a third node hears that it serves
/// @param unservedSinceNs when it was last known to be served, on the node's monotonic clock; not
///   before the node knew of it and took clients. Of no meaning while it is served
/// @param rules by which this node routes keys to it; the same for all shards
public record ShardFacts(
    MapShard shard,
    String id,
    int epoch,
    ShardMember primary,
    List<ShardMember> standbys,
    List<ShardMember> readable,
    boolean isServed,
    boolean isReported,
    long unservedSinceNs,
    PlacementRules rules) {

  public ShardFacts {
    standbys = List.copyOf(standbys);
    readable = List.copyOf(readable);
  }

  /// The number of the shard.
  public int number() {
    return shard.number();
  }

  /// Its slots. Allocates nothing for a shard with one range.
  public SlotRange range() {
    return shard.slots().size() == 1 ? shard.slots().get(0) : shard.range();
  }

  /// Whether a client that goes to the primary itself is served there.
  public boolean takesClients() {
    return isServed || isReported;
  }

  /// When it was last known to be served. From there counts how long commands wait for its next
  /// primary: were it from the arrival of each, a shard that stays without one would hold up all
  /// that stands behind its commands.
  ///
  /// @param nowNs the node's monotonic clock
  public long lastServedNs(long nowNs) {
    return isServed ? nowNs : unservedSinceNs;
  }

  /// Where clients reach the primary.
  public NodeAddress address() {
    return primary.client();
  }
}
