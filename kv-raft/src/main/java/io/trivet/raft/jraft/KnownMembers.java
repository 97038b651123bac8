package io.trivet.raft.jraft;

import io.trivet.raft.NodeAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The other members of a group as this one knows them now, all with generation 0.
///
/// A group with a roster has the members of its newest committed state. Until such a state is
/// applied, and in a group without a roster, they are those that the node was configured with.
///
/// Threads: any.
final class KnownMembers {
  private final PeerAddress self;
  private volatile List<PeerAddress> configured;
  private volatile @Nullable TargetMembers target;

  KnownMembers(QuorumSettings settings) {
    this.self = settings.self();
    this.configured = settings.members();
  }

  /// The node's map now names these members.
  void configure(List<PeerAddress> members) {
    configured = List.copyOf(members);
  }

  /// A newer state is committed; returns whether it asks for other members than the last one.
  boolean follow(@Nullable TargetMembers next) {
    boolean isChanged = !Objects.equals(target, next);
    target = next;
    return isChanged;
  }

  /// Whether the group has a roster, so that its members can change.
  boolean hasRoster() {
    return target != null;
  }

  /// Whether the roster names this member without a vote.
  boolean isWantedAsLearner() {
    TargetMembers present = target;
    return present != null && present.members().learners().stream().anyMatch(self::isAt);
  }

  /// All members but this one.
  List<PeerAddress> others() {
    TargetMembers present = target;
    return othersAmong(present == null ? configured : present.members().all());
  }

  /// Everybody who may be a member, for one that is not sure to be up to date.
  ///
  /// @param logged the newest membership in its log
  /// @param isAccepted whether the group has accepted it, and so keeps it informed
  List<PeerAddress> candidates(MemberSet logged, boolean isAccepted) {
    List<PeerAddress> all = new ArrayList<>(others());
    all.addAll(logged.all());
    all.addAll(isAccepted ? List.of() : configured);
    return othersAmong(all);
  }

  private List<PeerAddress> othersAmong(List<PeerAddress> members) {
    Map<NodeAddress, PeerAddress> others = new LinkedHashMap<>();
    members.forEach(each -> others.putIfAbsent(each.node(), each.withGeneration(0)));
    others.remove(self.node());
    return List.copyOf(others.values());
  }
}
