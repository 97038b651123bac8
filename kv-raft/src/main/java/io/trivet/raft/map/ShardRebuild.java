package io.trivet.raft.map;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.group.RebuildRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/// Corrects the configuration of a lost quorum's survivor by the cluster map, which records the
/// moves and splits that the survivor may have missed (ADR 0074).
///
/// @param shard of that map
public record ShardRebuild(ClusterMap map, MapShard shard, NodeId survivor) {

  /// Of an in-sync member that no disk has, so that only an operator promotes a copy.
  private static final Incarnation LOST = new Incarnation(new UUID(0, 0), new UUID(0, 0));

  /// The members that the shard has reported to the map, if that roster is newer than the
  /// survivor's; otherwise empty.
  public List<ShardMember> newerMembers(GroupConfig last) {
    Roster known = last.roster();
    if (shard.state() != MapShard.State.ACTIVE
        || (known != null && known.version() >= shard.versions().roster())) {
      return List.of();
    }
    return shard.placement().stream()
        .filter(member -> member.reported() != MemberRole.NONE)
        .map(member ->
            new ShardMember(
                member.node(),
                Objects.requireNonNull(map.node(member.node())).peer(),
                member.reported() == MemberRole.COPY))
        .toList();
  }

  /// Whether the map has a pending child, and the survivor has seen neither its split nor its
  /// abort.
  public boolean missesOutcomeOfSplit(GroupConfig last) {
    MapShard child = map.childOf(shard.number());
    ShardState known = last.shard();
    return child != null && (known == null || known.lastChild() < child.number());
  }

  /// The configuration with which the quorum continues. It never owns a slot of another shard.
  ///
  /// @param last [GroupConfig#NONE] if all members of an active shard have lost their state
  /// @param isChildBootstrapped matters if the survivor [#missesOutcomeOfSplit]: such a child keeps
  ///   its slots, and any other is barred
  public GroupConfig rebuilt(GroupConfig last, boolean isChildBootstrapped) {
    GroupConfig next = RebuildRule.rebuilt(last.epoch() == 0 ? unknown() : last);
    next = next.withPolicy(PolicySettings.reconciled(map, shard.number(), next.policy()));
    List<ShardMember> newer = newerMembers(last);
    if (!newer.isEmpty()) {
      next = withMembers(next, newer);
    }
    ShardState state = next.shard();
    if (state == null) {
      return next;
    }
    int lastSlot = Math.min(state.range().last(), shard.range().last());
    int lastChild = state.lastChild();
    if (missesOutcomeOfSplit(last)) {
      MapShard child = Objects.requireNonNull(map.childOf(shard.number()));
      lastChild = child.number();
      lastSlot = isChildBootstrapped ? child.range().first() - 1 : lastSlot;
    }
    if (lastSlot == state.range().last() && lastChild == state.lastChild()) {
      return next;
    }
    SlotRange range = new SlotRange(state.range().first(), lastSlot);
    return next.withShard(new ShardState(state.roster(), range, null, lastChild));
  }

  private GroupConfig unknown() {
    CommitPolicy policy = PolicySettings.policy(map, shard.number());
    List<Member> copies =
        newerMembers(GroupConfig.NONE).stream()
            .filter(ShardMember::hasCopy)
            .map(member -> new Member(member.node(), LOST))
            .toList();
    return RebuildRule.unknown(shard.versions().roster(), new InSyncSet(copies), policy);
  }

  /// A copy that the survivor knows stays, since it may be the last one. The map lacks the version
  /// of any other, so that one starts empty and its files are set aside.
  private GroupConfig withMembers(GroupConfig config, List<ShardMember> members) {
    long version = config.at().version();
    List<RosterEntry> entries = new ArrayList<>();
    for (ShardMember member : members) {
      RosterEntry entry = knownEntry(config, member);
      entries.add(member.hasCopy() && !entry.hasCopy() ? entry.withCopy(version) : entry);
    }
    int copies = (int) members.stream().filter(ShardMember::hasCopy).count();
    Roster roster = new Roster(entries, version, shard.versions().reported(), copies);

    List<Member> kept =
        config.inSync().members().stream().filter(it -> roster.hasCopy(it.node())).toList();
    InSyncSet inSync =
        new InSyncSet(
            kept.isEmpty() ? List.of(new Member(roster.copies().getFirst(), LOST)) : kept);
    NodeId primary =
        inSync.nodes().stream().filter(config::isPrimary).findAny().orElse(inSync.nodes().get(0));
    ShardState known = config.shard();
    return config
        .withEpoch(config.at(), primary, inSync)
        .withPeerVersion(Math.max(config.peerVersion(), PeerVersions.WITH_ROSTER))
        .withShard(known == null ? ShardState.of(roster, shard.range()) : known.withRoster(roster));
  }

  private RosterEntry knownEntry(GroupConfig config, ShardMember member) {
    Roster roster = config.roster();
    NodeId node = member.node();
    RosterEntry entry = roster == null ? null : roster.find(node);
    if (entry != null && entry.peer().equals(member.peer())) {
      return entry.withVote(true);
    }
    boolean hadCopy =
        roster == null
            && (config.inSync().contains(node) || (node.equals(survivor) && member.hasCopy()));
    return new RosterEntry(node, member.peer(), hadCopy, true, 0, 0);
  }
}
