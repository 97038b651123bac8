package io.trivet.raft.jraft;

import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import java.util.ArrayList;
import java.util.List;

/// Lets the model check ask [MembershipRule] in terms of nodes.
public final class MembershipSteps {

  private MembershipSteps() {}

  /// The voters after the leader's next change. The leader is a voter that stays, its patience with
  /// silent members is over, and every other member that has caught up is a learner already.
  ///
  /// @param caughtUp members of the roster
  public static List<NodeId> nextVoters(Roster roster, List<NodeId> voters, List<NodeId> caughtUp) {
    NodeId leader =
        voters.stream().filter(roster::hasVote).filter(caughtUp::contains).findFirst().orElse(null);
    if (leader == null) {
      return voters;
    }
    List<NodeId> withoutVote =
        roster.entries().stream().filter(entry -> !entry.hasVote()).map(RosterEntry::node).toList();
    List<NodeId> learners = caughtUp.stream().filter(node -> !voters.contains(node)).toList();
    MembershipRule.Step step =
        MembershipRule.next(
            new MemberSet(addresses(roster.voters()), addresses(withoutVote)),
            new MemberSet(addresses(voters), addresses(learners)),
            address(leader),
            caughtUp.stream().map(node -> new MembershipRule.Report(address(node), true)).toList(),
            false);
    List<NodeId> next = new ArrayList<>(voters);
    if (step instanceof MembershipRule.Promote(PeerAddress member)) {
      next.add(new NodeId(member.host()));
    } else if (step instanceof MembershipRule.Remove(PeerAddress member)) {
      next.remove(new NodeId(member.host()));
    }
    return next;
  }

  private static List<PeerAddress> addresses(List<NodeId> nodes) {
    return nodes.stream().map(MembershipSteps::address).toList();
  }

  private static PeerAddress address(NodeId node) {
    return new PeerAddress(node.text(), 1, 0, PeerAddress.DATA_PRIORITY);
  }
}
