package io.trivet.raft.agent;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// What the operator says of the group.
///
/// @param dataMembers the nodes that may bootstrap the group, in the order in which they try, and
///   its copies until it has a roster. Empty for an enlisted member and for a split's child (E8)
/// @param policy what it takes to acknowledge a write; with it a fresh group begins, and that of
///   any other stays as it is
/// @param times the present delays
/// @param failsOver whether this node now replaces a primary that has not handed over
/// @param resumes whether this node now takes part in an automatic resume
public record AgentSettings(
    List<NodeId> dataMembers,
    CommitPolicy policy,
    Supplier<AgentTimes> times,
    BooleanSupplier failsOver,
    BooleanSupplier resumes) {
  public AgentSettings {
    dataMembers = List.copyOf(dataMembers);
  }

  /// Of a node that always fails over and resumes.
  public AgentSettings(List<NodeId> dataMembers, CommitPolicy policy, AgentTimes times) {
    this(dataMembers, policy, () -> times, () -> true, () -> true);
  }
}
