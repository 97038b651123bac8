package io.trivet.raft.model;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The bounds of one search of [ShardModel].
///
/// Members are written as three letters, one per node: a capital for a copy, a small letter for a
/// voter. `ABc` has copies on nodes a and b.
///
/// @param nodes how many the cluster has; a repair uses one that is not a member
/// @param members at the start, all in sync; the first copy is primary
/// @param changes of the map's intent, in this order and each at any time or never: other members,
///   [#ANY_MEMBERS], [#SPLIT] or [#CANCEL_SPLIT]
/// @param writes how many in one history
/// @param faults how many in one history, of which at most one may lose data
/// @param allowed the kinds of fault, and [ShardStep#RETURN]
record Scenario(
    int nodes,
    String members,
    List<String> changes,
    CommitPolicy policy,
    int writes,
    int faults,
    Set<ShardStep> allowed) {
  static final String ANY_MEMBERS = "any";
  static final String SPLIT = "split";
  static final String CANCEL_SPLIT = "cancel";

  /// A scenario with the default policy, and without writes or faults.
  static Scenario of(int nodes, String members, String... changes) {
    return new Scenario(nodes, members, List.of(changes), CommitPolicy.DEFAULT, 0, 0, Set.of());
  }

  Scenario withWrites(int count) {
    return new Scenario(nodes, members, changes, policy, count, faults, allowed);
  }

  Scenario withPolicy(WritePolicy writePolicy, AckLevel ackLevel, int minInSync) {
    CommitPolicy other = new CommitPolicy(writePolicy, ackLevel, minInSync);
    return new Scenario(nodes, members, changes, other, writes, faults, allowed);
  }

  Scenario withFaults(int count, ShardStep... kinds) {
    Set<ShardStep> steps = EnumSet.copyOf(List.of(kinds));
    return new Scenario(nodes, members, changes, policy, writes, count, steps);
  }

  /// This scenario with one fault per history, of any kind.
  Scenario withAnyFault() {
    Set<ShardStep> steps = ShardStep.of(ShardStep.Kind.FAULT);
    steps.add(ShardStep.RETURN);
    return new Scenario(nodes, members, changes, policy, writes, 1, steps);
  }

  /// Whether every intent names its members, and has one copy.
  boolean keepsSoleCopy() {
    return Stream.concat(Stream.of(members), changes.stream())
        .allMatch(intent -> intent.matches("[a-z]*[A-Z][a-z]*"));
  }

  @Override
  public String toString() {
    return "%s to %s on %d nodes, %s/%s/%d, %d writes, %d faults of %s"
        .formatted(
            members,
            changes,
            nodes,
            policy.writePolicy(),
            policy.ackLevel(),
            policy.minInSync(),
            writes,
            faults,
            allowed);
  }
}
