package io.trivet.raft;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The committed members of a shard. The Raft leader makes Raft's membership match it. Immutable.
///
/// Invariants: there are three entries with votes, and during a move a fourth, which is the only
/// one that may lack a vote (E2). Nodes and peer addresses are distinct. At least one has a copy.
///
/// @param entries sorted by node
/// @param version of the configuration that last changed the entries; 0 for the initial roster
/// @param mapVersion of the newest [ShardIntent] that the shard has followed (E2)
/// @param wantedCopies how many copies that intent asks for
public record Roster(List<RosterEntry> entries, long version, long mapVersion, int wantedCopies) {
  /// The votes of a shard without an open move.
  public static final int VOTES = 3;

  /// The entries of a shard with an open move.
  public static final int MAX_ENTRIES = VOTES + 1;

  public Roster {
    entries = entries.stream().sorted(Comparator.comparing(RosterEntry::node)).toList();
    long newest = entries.stream().mapToLong(RosterEntry::enlistedVersion).max().orElse(0);
    List<RosterEntry> established =
        entries.size() == MAX_ENTRIES
            ? entries.stream().filter(entry -> entry.enlistedVersion() < newest).toList()
            : entries;
    if (established.size() != VOTES
        || !established.stream().allMatch(RosterEntry::hasVote)
        || entries.stream().map(RosterEntry::node).distinct().count() != entries.size()
        || entries.stream().map(RosterEntry::peer).distinct().count() != entries.size()
        || entries.stream().noneMatch(RosterEntry::hasCopy)
        || version < newest
        || entries.stream().anyMatch(entry -> entry.copyVersion() > version)
        || mapVersion < 0
        || wantedCopies < 1
        || wantedCopies > VOTES) {
      throw new IllegalArgumentException(
          "roster " + version + " of " + entries + " that wants " + wantedCopies + " copies");
    }
  }

  /// The initial roster of a shard whose Raft group has these members already.
  public static Roster founding(List<ShardMember> members, long mapVersion) {
    return new Roster(
        members.stream().map(member -> RosterEntry.enlisted(member, 0).withVote(true)).toList(),
        0,
        mapVersion,
        (int) members.stream().filter(ShardMember::hasCopy).count());
  }

  /// The entry of a node; null if it is not a member.
  public @Nullable RosterEntry find(NodeId node) {
    for (RosterEntry entry : entries) {
      if (entry.node().equals(node)) {
        return entry;
      }
    }
    return null;
  }

  /// Whether the node is a member with a copy.
  public boolean hasCopy(NodeId node) {
    RosterEntry entry = find(node);
    return entry != null && entry.hasCopy();
  }

  /// Whether the node is a member with a vote.
  public boolean hasVote(NodeId node) {
    RosterEntry entry = find(node);
    return entry != null && entry.hasVote();
  }

  /// The nodes with a copy, sorted.
  public List<NodeId> copies() {
    return entries.stream().filter(RosterEntry::hasCopy).map(RosterEntry::node).toList();
  }

  /// The nodes with a vote, with or without a copy, sorted.
  public List<NodeId> voters() {
    return entries.stream().filter(RosterEntry::hasVote).map(RosterEntry::node).toList();
  }

  /// The member that the open move has enlisted; null if no move is open.
  public @Nullable RosterEntry newcomer() {
    return entries.size() < MAX_ENTRIES
        ? null
        : Collections.max(entries, Comparator.comparingLong(RosterEntry::enlistedVersion));
  }

  /// This roster after that version has added the entry, or replaced the one of its node.
  public Roster with(RosterEntry entry, long changedVersion) {
    List<RosterEntry> changed = Stream.concat(others(entry.node()), Stream.of(entry)).toList();
    return new Roster(changed, changedVersion, mapVersion, wantedCopies);
  }

  /// This roster after that version has removed the node.
  public Roster without(NodeId node, long changedVersion) {
    return new Roster(others(node).toList(), changedVersion, mapVersion, wantedCopies);
  }

  /// The same members, following another intent.
  public Roster following(long newMapVersion, int copies) {
    return new Roster(entries, version, newMapVersion, copies);
  }

  private Stream<RosterEntry> others(NodeId node) {
    return entries.stream().filter(entry -> !entry.node().equals(node));
  }
}
