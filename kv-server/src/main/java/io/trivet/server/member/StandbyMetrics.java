package io.trivet.server.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleBiFunction;

/// The lag of each other copy of a member's group, for `/metrics`. The series of a copy come and go
/// with it.
///
/// Threads: any.
final class StandbyMetrics implements AutoCloseable {
  private static final double MS_PER_SECOND = 1_000;

  private final Metrics member;
  private final GroupAccess group;

  @GuardedBy("this")
  private final Map<NodeId, Metrics> bound = new HashMap<>();

  @GuardedBy("this")
  private boolean isClosed;

  StandbyMetrics(Metrics member, GroupAccess group) {
    this.member = member;
    this.group = group;
  }

  /// Shows the other copies of these settings, and no others; none on a voter.
  synchronized void follow(GroupSettings settings) {
    show(
        isClosed || settings.self().isVoter()
            ? List.of()
            : settings.others().stream().filter(m -> !m.isVoter()).map(GroupMember::id).toList());
  }

  @GuardedBy("this")
  private void show(List<NodeId> copies) {
    for (NodeId id : List.copyOf(bound.keySet())) {
      if (!copies.contains(id)) {
        Objects.requireNonNull(bound.remove(id)).close();
      }
    }
    copies.forEach(id -> bound.computeIfAbsent(id, this::bind));
  }

  private Metrics bind(NodeId id) {
    Metrics metrics = member.part();
    metrics.bind(
        MetricSpecs.GROUP_STANDBY_LAG_BYTES,
        id.text(),
        () -> standby(id, (facts, each) -> Math.max(0, facts.log().appended() - each.written())));
    metrics.bind(
        MetricSpecs.GROUP_STANDBY_LAG,
        id.text(),
        () -> standby(id, (_, each) -> each.lagMs() / MS_PER_SECOND));
    return metrics;
  }

  private double standby(NodeId id, ToDoubleBiFunction<GroupFacts, GroupFacts.Standby> number) {
    GroupFacts facts = group.facts();
    if (facts != null) {
      for (GroupFacts.Standby each : facts.standbys()) {
        if (each.id().equals(id)) {
          return number.applyAsDouble(facts, each);
        }
      }
    }
    return Double.NaN;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    show(List.of());
  }
}
