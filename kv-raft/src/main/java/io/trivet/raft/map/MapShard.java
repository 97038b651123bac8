package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A shard: its slots, the members that it should have, and those that it last reported.
///
/// @param number from 1; it never is another shard's
/// @param groupId of a standalone group that became this shard, else empty; see
///   [ClusterMap#groupId]
/// @param slots in order; one range in format 2. A parent keeps its child's until that is active
/// @param parent the shard that a pending or cancelled child is split from; else 0
/// @param placement three wanted members, and those that have yet to leave
/// @param preferred the copy that should be primary; it stays until a move away from it is complete
/// @param versions of the intent and of the last report
public record MapShard(
    int number,
    String groupId,
    List<SlotRange> slots,
    State state,
    int parent,
    List<MapMember> placement,
    NodeId preferred,
    Versions versions) {

  /// The votes of a shard, and so the most copies.
  public static final int MEMBERS = 3;

  /// The lower-case names are persistent: never change, never reuse.
  public enum State {
    /// It has not reported a roster yet. So are all shards in format 1.
    FOUNDING,
    /// The child of a split that is in progress.
    PENDING,
    /// A child whose parent is asked to abort the split. The split may still win.
    CANCELLED,
    /// It has a roster, and its quorum is never bootstrapped again (E8).
    ACTIVE
  }

  /// Where the shard stands in the map's history.
  ///
  /// @param intent the map version that last changed [ClusterMap#intent] of this shard
  /// @param reported the newest intent that the shard has carried out; 0 if none
  /// @param roster the version, in the shard's own configuration, of the roster reported then
  /// @param preferred the map version in which an operator last chose the preferred primary. A
  ///   higher one ends the suspension that a manual failover causes
  public record Versions(long intent, long reported, long roster, long preferred) {
    /// Of a shard in a cluster's first map.
    public static final Versions FIRST = new Versions(1, 0, 0, 0);
  }

  public MapShard {
    slots = List.copyOf(slots);
    placement = List.copyOf(placement);
  }

  /// A shard as format 1 describes it: its number is its port offset, its first copy is preferred.
  public static MapShard of(
      int number, List<SlotRange> slots, List<NodeId> copies, List<NodeId> voters) {
    List<MapMember> all = new ArrayList<>();
    copies.forEach(id -> all.add(new MapMember(id, number, MemberRole.COPY, MemberRole.COPY)));
    voters.forEach(id -> all.add(new MapMember(id, number, MemberRole.VOTER, MemberRole.VOTER)));
    return new MapShard(
        number, "", slots, State.FOUNDING, 0, all, copies.getFirst(), Versions.FIRST);
  }

  /// From its first slot to its last.
  public SlotRange range() {
    return new SlotRange(slots.getFirst().first(), slots.getLast().last());
  }

  /// All nodes that have a member or may have one, joining and leaving ones included.
  public List<NodeId> members() {
    return nodes(_ -> true);
  }

  /// The members that store the data or are about to.
  public List<NodeId> copies() {
    return nodes(MapMember::isCopy);
  }

  /// The members that are no [#copies].
  public List<NodeId> voters() {
    return nodes(member -> !member.isCopy());
  }

  /// The three members that it should have.
  public List<NodeId> wanted() {
    return nodes(member -> member.wanted() != MemberRole.NONE);
  }

  /// The copies that it should have.
  public List<NodeId> wantedCopies() {
    return nodes(member -> member.wanted() == MemberRole.COPY);
  }

  /// How many copies it has when nothing has failed. During a change that is the lower of the
  /// numbers before and after, since a new copy joins before an old one leaves.
  public int requiredCopies() {
    int reported = nodes(member -> member.reported() == MemberRole.COPY).size();
    return Math.min(reported, wantedCopies().size());
  }

  /// The wanted copies that have to receive the data.
  public List<NodeId> receivers() {
    return nodes(MapMember::isReceiving);
  }

  private List<NodeId> nodes(Predicate<MapMember> isChosen) {
    List<NodeId> nodes = new ArrayList<>(placement.size());
    for (MapMember member : placement) {
      if (isChosen.test(member)) {
        nodes.add(member.node());
      }
    }
    return Collections.unmodifiableList(nodes);
  }

  /// That node's place in the shard; null if it has none.
  public @Nullable MapMember member(NodeId node) {
    for (MapMember member : placement) {
      if (member.node().equals(node)) {
        return member;
      }
    }
    return null;
  }

  /// The role that the map asks of a node.
  public MemberRole wantedRole(NodeId node) {
    MapMember member = member(node);
    return member == null ? MemberRole.NONE : member.wanted();
  }

  /// Whether that node stores the data or is about to.
  public boolean isCopy(NodeId node) {
    MapMember member = member(node);
    return member != null && member.isCopy();
  }

  /// The port offset of a node's member; for any other node the shard's number, as in format 1.
  public int portOffset(NodeId node) {
    MapMember member = member(node);
    return member == null ? number : member.portOffset();
  }

  /// The preferred primary once the present change is complete: a copy that replaces the preferred
  /// one inherits the preference, which keeps the primaries spread.
  public NodeId wantedPrimary() {
    if (wantedRole(preferred) == MemberRole.COPY) {
      return preferred;
    }
    return receivers().isEmpty() ? wantedCopies().getFirst() : receivers().getFirst();
  }

  /// Whether that node may bootstrap the shard's quorum (E8).
  public boolean mayBootstrap(NodeId node) {
    return state != State.ACTIVE && member(node) != null;
  }

  /// Whether it has reported that it carried out its newest intent.
  public boolean isSettled() {
    return versions.reported() == versions.intent();
  }

  /// Whether it is the child of an open split.
  public boolean isChild() {
    return state == State.PENDING || state == State.CANCELLED;
  }

  /// The members once the present change is complete.
  List<MapMember> placementAsWanted() {
    return placement.stream()
        .filter(member -> member.wanted() != MemberRole.NONE)
        .map(each -> new MapMember(each.node(), each.portOffset(), each.wanted(), each.wanted()))
        .toList();
  }

  /// The same shard with other members.
  public MapShard withPlacement(List<MapMember> members) {
    return new MapShard(number, groupId, slots, state, parent, members, preferred, versions);
  }

  /// The same shard in another state. A child that becomes active forgets its parent.
  public MapShard withState(State next) {
    int nextParent = next == State.ACTIVE ? 0 : parent;
    return new MapShard(number, groupId, slots, next, nextParent, placement, preferred, versions);
  }

  /// The same shard with other slots.
  public MapShard withRange(SlotRange range) {
    return new MapShard(
        number, groupId, List.of(range), state, parent, placement, preferred, versions);
  }

  /// The same shard with another preferred primary.
  public MapShard withPreferred(NodeId node) {
    return new MapShard(number, groupId, slots, state, parent, placement, node, versions);
  }

  /// The same shard with other versions.
  public MapShard withVersions(Versions next) {
    return new MapShard(number, groupId, slots, state, parent, placement, preferred, next);
  }
}
