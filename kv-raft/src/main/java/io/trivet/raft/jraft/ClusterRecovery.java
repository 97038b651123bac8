package io.trivet.raft.jraft;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.ProposalCodec;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.RebuildRule;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.jraft.LostQuorums.Local;
import io.trivet.raft.jraft.LostQuorums.Losses;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.ShardRebuild;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Recovers the quorums of a cluster node, whose shards may have moved or split without the
/// survivor, and finishes splits whose clones are lost (ADR 0074).
///
/// Threads: any that may wait.
final class ClusterRecovery implements QuorumRecovery {

  private final LostQuorums quorums;
  private final NodeId self;
  private final Supplier<ClusterMap> maps;
  private final Consumer<ClusterMap> propose;

  /// See [RaftPort#recovery(NodeId, Supplier, Consumer)].
  ClusterRecovery(
      LostQuorums quorums, NodeId self, Supplier<ClusterMap> maps, Consumer<ClusterMap> propose) {
    this.quorums = quorums;
    this.self = self;
    this.maps = maps;
    this.propose = propose;
  }

  @Override
  public List<Status> survey() {
    return quorums.survey((member, hasMajority) -> withShard(member.status(hasMajority)));
  }

  private Status withShard(Status own) throws IOException {
    ClusterMap map = maps.get();
    MapShard shard = shardOf(map, own.groupId());
    Local<GroupConfig, Outcome> member = quorums.ofShard(own.groupId());
    if (shard == null || member == null) {
      return own;
    }
    Losses losses = new Losses(own.rejoining(), own.voters());
    List<NodeId> copies = List.of();
    boolean isUnfinished = false;
    if (shard.isChild()) {
      Local<GroupConfig, Outcome> parent = parentOf(map, shard);
      isUnfinished =
          member.stored().epoch() > 0
              || (parent != null && founding(parent.stored(), shard) != null);
      copies = shard.copies();
    } else if (own.version() > 0) {
      ShardRebuild rebuild = new ShardRebuild(map, shard, self);
      GroupConfig last = member.stored();
      Roster roster = rebuild.rebuilt(last, false).roster();
      losses = member.losses(addresses(rebuild.newerMembers(last)));
      copies = roster == null ? List.of() : roster.copies();
    }
    return new Status(
        own.groupId(),
        own.hasMajority(),
        losses.lost(),
        losses.voters(),
        own.version(),
        own.inSync(),
        new Shard(shard.number(), copies, isUnfinished));
  }

  @Override
  public @Nullable String rebuild(String name) {
    ClusterMap map = maps.get();
    MapShard shard = shardOf(map, name);
    String groupId = shard == null ? name : map.groupId(shard);
    return quorums.rebuild(
        groupId,
        any -> {
          Local<GroupConfig, Outcome> member = quorums.ofShard(groupId);
          if (member == null || !map.isElastic()) {
            return any.rebuild();
          }
          if (shard == null) {
            return "the cluster map has no such shard, so its slots may belong to another one";
          }
          return shard.isChild() ? finishSplit(map, shard, member) : rebuild(map, shard, member);
        });
  }

  private @Nullable String rebuild(
      ClusterMap map, MapShard shard, Local<GroupConfig, Outcome> member) throws IOException {
    if (member.hasMajority().join()) {
      return member.doubt();
    }
    GroupConfig last = member.stored();
    ShardRebuild rebuild = new ShardRebuild(map, shard, self);
    List<ShardMember> newer = rebuild.newerMembers(last);
    // An active shard never bootstraps again (E8), so it is rebuilt even if nobody has a state.
    if (last.epoch() == 0 && newer.isEmpty()) {
      return LostQuorums.NO_STATE;
    }
    if (!newer.isEmpty() && newer.stream().noneMatch(each -> each.node().equals(self))) {
      return "this member has been moved out of the shard";
    }
    ChildState child = rebuild.missesOutcomeOfSplit(last) ? childOf(map, shard) : ChildState.UNUSED;
    if (child == ChildState.UNKNOWN) {
      return "a split was in progress, and the new shard, which may own some of its slots, has no"
          + " majority; start its members, with an empty dir if the disk is lost";
    }
    return member.rebuild(
        addresses(newer), state -> rebuild.rebuilt(state, child == ChildState.BOOTSTRAPPED));
  }

  /// What a pending child's quorum shows of its split.
  private enum ChildState {
    /// The split was committed. An uncommitted bootstrap proves that too.
    BOOTSTRAPPED,
    /// A majority confirms that it has never had a primary, or it can never have one again.
    UNUSED,
    UNKNOWN
  }

  private ChildState childOf(ClusterMap map, MapShard parent) throws IOException {
    MapShard shard = Objects.requireNonNull(map.childOf(parent.number()));
    Local<GroupConfig, Outcome> child = quorums.ofShard(map.groupId(shard));
    if (child == null) {
      return ChildState.UNKNOWN;
    }
    // First the read: it brings everything that is committed into this member's log.
    boolean isSure = child.hasMajority().join() || child.losses(List.of()).isQuorumLost();
    if (child.stored().epoch() > 0) {
      return ChildState.BOOTSTRAPPED;
    }
    return isSure ? ChildState.UNUSED : ChildState.UNKNOWN;
  }

  /// Takes one step; the operator's tool repeats the request until the child is active. From then
  /// on it is recovered as any other shard.
  private @Nullable String finishSplit(
      ClusterMap map, MapShard child, Local<GroupConfig, Outcome> member) throws IOException {
    boolean hasMajority = member.hasMajority().join();
    if (member.stored().epoch() == 0) {
      return bootstrap(map, child, member, hasMajority);
    }
    String refusal = hasMajority ? member.doubt() : member.rebuild(List.of(), RebuildRule::rebuilt);
    if (refusal != null) {
      return refusal;
    }
    propose.accept(map.edit().activate(child).build());
    return "the cluster map has not activated the new shard yet; repeat the command";
  }

  /// Does what a clone would have done before it failed, so a clone that still exists loses
  /// nothing.
  private @Nullable String bootstrap(
      ClusterMap map, MapShard child, Local<GroupConfig, Outcome> member, boolean hasMajority)
      throws IOException {
    Local<GroupConfig, Outcome> parent = parentOf(map, child);
    Proposal founding = parent == null ? null : founding(parent.running().machine().state(), child);
    if (founding == null) {
      return "shard %d has not committed the split".formatted(child.parent());
    }
    String refusal = null;
    if (hasMajority) {
      member.running().proposer().accept(ProposalCodec.encode(founding));
    } else {
      refusal = member.rebuild(List.of(), last -> RebuildRule.rebuilt(after(last, founding)));
    }
    return refusal == null ? "the new shard is being bootstrapped; repeat the command" : refusal;
  }

  private static GroupConfig after(GroupConfig last, Proposal founding) {
    return GroupConfigMachine.apply(last, founding) instanceof Outcome.Committed(GroupConfig next)
        ? next
        : last;
  }

  /// The first clone's proposal; null unless the parent has the record of this child.
  private static @Nullable Proposal founding(GroupConfig parent, MapShard child) {
    ShardState state = parent.shard();
    SplitRecord split = state == null ? null : state.split();
    return split == null || split.child() != child.number()
        ? null
        : SplitRule.founding(parent, split.clones().members().getFirst());
  }

  private @Nullable Local<GroupConfig, Outcome> parentOf(ClusterMap map, MapShard child) {
    return quorums.ofShard(map.groupId(Objects.requireNonNull(map.shard(child.parent()))));
  }

  /// @param name a group id, or `shard:NUMBER`
  private static @Nullable MapShard shardOf(ClusterMap map, String name) {
    return map.allShards().stream()
        .filter(shard -> name.equals(map.groupId(shard)) || name.equals("shard:" + shard.number()))
        .findAny()
        .orElse(null);
  }

  private static List<PeerAddress> addresses(List<ShardMember> members) {
    return members.stream().map(each -> PeerAddress.of(each.peer(), each.hasCopy())).toList();
  }
}
