package io.trivet.server.cluster.host;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.Maps;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// Committed configurations of shard 1, for tests. Its founders are n1 and n2, and the voter n3.
final class Rosters {
  static final NodeId N1 = new NodeId("n1");
  static final NodeId N2 = new NodeId("n2");
  static final NodeId N3 = new NodeId("n3");
  static final NodeId N4 = new NodeId("n4");

  static final ClusterMap FIRST = first();
  static final ClusterMap ACTIVE = Maps.active(FIRST);

  static final Roster FOUNDING =
      Roster.founding(List.of(member(N1, true), member(N2, true), member(N3, false)), 1);

  private Rosters() {}

  private static ClusterMap first() {
    ClusterMap map = Maps.of(4, 1);
    MapShard shard = MapShard.of(1, map.shard(1).slots(), List.of(N1, N2), List.of(N3));
    return map.edit().put(shard).build().withVersion(1);
  }

  static ShardMember member(NodeId node, boolean hasCopy) {
    return new ShardMember(node, FIRST.node(node).peer(), hasCopy);
  }

  /// The founders after that version has enlisted n4 with a copy.
  static Roster withNewcomer(long version) {
    return FOUNDING.with(RosterEntry.enlisted(member(N4, true), version), version);
  }

  /// The roster in which n4, enlisted in version 5, has replaced n2.
  static Roster moved(long version) {
    Roster joined = withNewcomer(5);
    return joined.with(joined.find(N4).withVote(true), 6).without(N2, version);
  }

  /// @param inSync the first is primary
  static GroupConfig config(Roster roster, NodeId... inSync) {
    Incarnation any = new Incarnation(new UUID(1, 1), new UUID(2, 2));
    InSyncSet set = new InSyncSet(Stream.of(inSync).sorted().map(n -> new Member(n, any)).toList());
    ConfigVersion at = new ConfigVersion(1, roster.version() + 1);
    return new GroupConfig(at, inSync[0], false, set, CommitPolicy.DEFAULT, LogPosition.START, 0)
        .withPeerVersion(PeerVersions.WITH_ROSTER)
        .withShard(ShardState.of(roster, FIRST.shard(1).range()));
  }
}
