package io.trivet.server.member;

import io.trivet.raft.NodeId;
import io.trivet.server.config.GroupMember;
import io.trivet.server.view.GroupFacts;
import java.util.function.Predicate;

/// Decides for SHUTDOWN SAFE whether a group goes on serving without one of its members.
final class StopRisk {
  private StopRisk() {}

  /// Why the group would stop serving; empty if it would not.
  ///
  /// @param isReachable whether this member can reach another
  /// @param drains whether the member gives up its roles before it stops
  static String of(GroupFacts facts, Predicate<NodeId> isReachable, boolean drains) {
    NodeId self = facts.settings().self().id();
    String group = facts.settings().groupId();
    for (GroupMember other : facts.settings().members()) {
      if (!other.id().equals(self) && !isReachable.test(other.id())) {
        return "%s is unreachable, so group %s would lose its majority"
            .formatted(other.id().text(), group);
      }
    }
    if (facts.inSync().size() == 1 && facts.inSync().contains(self)) {
      return "this node has the only in-sync copy of group " + group;
    }
    return facts.role() == GroupFacts.Role.PRIMARY && !drains
        ? "this node is the primary of group " + group + " and would stop without a failover"
        : "";
  }
}
