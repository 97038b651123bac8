package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimObserver.check;
import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.NodeId;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Raft's membership of one shard, and the leader that makes it follow the committed roster.
///
/// Elections are left out: there is a leader whenever a majority of the voters is reachable, and
/// during a change a majority of the next voters too.
final class SimMembership {
  private static final long TICK_NS = 20 * MS;
  private static final int REPORTS_IN_FLIGHT = 8;

  private final SimGroup group;
  private final boolean overstates;
  private final ArrayDeque<RaftMembership> reports = new ArrayDeque<>();

  /// Per member: the roster version that it has applied, and the membership that it has stored.
  private final Map<Peer, Long> applied = new HashMap<>();

  private final Map<Peer, Set<Peer>> stored = new HashMap<>();
  private final Set<Peer> learners = new LinkedHashSet<>();
  private Set<Peer> voters = new LinkedHashSet<>();
  private @Nullable Set<Peer> next;

  /// A node that is enlisted again is another peer.
  private record Peer(SimNode node, long enlistedVersion) {}

  /// @param overstates whether its reports call every member caught up
  SimMembership(SimGroup group, List<NodeId> founders, boolean overstates) {
    this.group = group;
    this.overstates = overstates;
    founders.forEach(id -> voters.add(new Peer(group.node(id), 0)));
    voters.forEach(peer -> stored.put(peer, voters));
    reports.add(RaftMembership.UNKNOWN);
    tick();
  }

  boolean hasMajority() {
    return isMajorityOf(voters) && (next == null || isMajorityOf(next));
  }

  /// Whether the node's proposals and reads are answered, and it is told of changes.
  boolean answers(int index) {
    SimNode node = group.nodes.get(index);
    return (counts(node) || learners.contains(new Peer(node, node.voteVersion))) && hasMajority();
  }

  /// Whether a majority may depend on the vote that this node has.
  boolean counts(SimNode node) {
    Peer peer = new Peer(node, node.voteVersion);
    return voters.contains(peer) || (next != null && next.contains(peer));
  }

  /// What the leader reported a moment ago.
  RaftMembership report() {
    return reports.getFirst();
  }

  private boolean isMajorityOf(Set<Peer> peers) {
    int reachable = 0;
    for (Peer peer : peers) {
      reachable += isReachable(peer) ? 1 : 0;
    }
    return 2 * reachable > peers.size();
  }

  private boolean isReachable(Peer peer) {
    SimNode node = peer.node();
    return node.isUp
        && node.voteVersion == peer.enlistedVersion()
        && group.world.nowNs() >= node.pausedUntilNs
        && !group.quorum.isPartitioned(node.index);
  }

  private void tick() {
    Roster roster = group.quorum.newest().roster();
    reports.add(roster != null && hasMajority() ? lead(roster) : RaftMembership.UNKNOWN);
    if (reports.size() > REPORTS_IN_FLIGHT) {
      reports.removeFirst();
    }
    group.world.after(TICK_NS, this::tick);
  }

  private RaftMembership lead(Roster roster) {
    Set<Peer> members = peers(roster.entries());
    Set<Peer> wanted = peers(roster.entries().stream().filter(RosterEntry::hasVote).toList());
    if (group.world.chance(15)) {
      change(members, wanted);
    }
    Set<NodeId> caughtUp = new HashSet<>();
    for (Peer peer : members) {
      boolean isFed = isReachable(peer) && (voters.contains(peer) || learners.contains(peer));
      if (isFed && group.world.chance(30)) {
        applied.put(peer, roster.version());
        stored.put(peer, voters);
      }
      boolean isCurrent =
          applied.getOrDefault(peer, -1L) == roster.version() && voters.equals(stored.get(peer));
      if ((isFed && isCurrent) || overstates) {
        caughtUp.add(peer.node().id);
      }
    }
    return new RaftMembership(roster.version(), next == null && voters.equals(wanted), caughtUp);
  }

  private void change(Set<Peer> members, Set<Peer> wanted) {
    if (next != null) {
      voters = next;
      next = null;
    } else if (!voters.equals(wanted)) {
      requireSingleChange(wanted);
      next =
          wanted.stream().allMatch(peer -> voters.contains(peer) || isReachable(peer))
              ? wanted
              : null;
    }
    learners.retainAll(members);
    members.stream().filter(this::isReachable).forEach(learners::add);
    learners.removeAll(voters);
  }

  /// E3. A voter that has not stored another's addition would refuse that one's pre-votes.
  private void requireSingleChange(Set<Peer> wanted) {
    check(
        Math.abs(wanted.size() - voters.size()) == 1
            && (wanted.containsAll(voters) || voters.containsAll(wanted)),
        "E3: the voters change from " + voters + " to " + wanted);
    if (wanted.size() < voters.size()) {
      for (Peer peer : wanted) {
        check(
            stored.getOrDefault(peer, Set.of()).containsAll(wanted),
            "E3: a vote is removed before " + peer + " knows all of " + wanted);
      }
    }
  }

  private Set<Peer> peers(List<RosterEntry> entries) {
    Set<Peer> peers = new LinkedHashSet<>();
    entries.forEach(
        entry -> peers.add(new Peer(group.node(entry.node()), entry.enlistedVersion())));
    return peers;
  }

  @Override
  public String toString() {
    return "voters " + voters + " next " + next + " learners " + learners;
  }
}
