package io.trivet.server.member;

import io.trivet.raft.jraft.RejoinCause;
import io.trivet.raft.jraft.VoteHealth;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.metrics.MetricSpec;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.tls.GroupTls;
import io.trivet.server.tls.HandshakeFailure;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.GroupFacts.Role;
import io.trivet.server.view.LeasedReads;
import io.trivet.server.view.ServingState;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// What `/metrics` shows of a node's group: each number is read when it is asked for.
public final class GroupMetrics {
  private static final double MS_PER_SECOND = 1_000;

  private final Metrics metrics;
  private final GroupAccess group;

  private GroupMetrics(Metrics metrics, GroupAccess group) {
    this.metrics = metrics;
    this.group = group;
  }

  /// Binds everything that this member knows.
  static void bind(Metrics metrics, GroupNode node, GroupSettings settings) {
    GroupMetrics bound = new GroupMetrics(metrics, node.access());
    bound.bindGroup(node);
    if (!settings.self().isVoter()) {
      bound.bindCopy();
    }
  }

  private void bindGroup(GroupNode node) {
    for (Role role : Role.values()) {
      metrics.bind(
          MetricSpecs.GROUP_ROLE,
          role.name().toLowerCase(Locale.ROOT),
          () -> number(facts -> facts.role() == role ? 1 : 0));
    }
    metrics.bind(
        MetricSpecs.GROUP_SERVING, () -> group.serving() instanceof ServingState.Serving ? 1 : 0);
    bind(MetricSpecs.GROUP_EPOCH, GroupFacts::epoch);
    bind(MetricSpecs.GROUP_IN_SYNC, facts -> facts.inSync().size());
    metrics.bind(MetricSpecs.GROUP_FAILOVERS, "planned", () -> node.changes(true));
    metrics.bind(MetricSpecs.GROUP_FAILOVERS, "unplanned", () -> node.changes(false));
    metrics.bind(MetricSpecs.GROUP_FAILOVERS, "forced", node::forcedChanges);
    metrics.bind(MetricSpecs.GROUP_RESUMES, () -> (double) group.resumes().count());
    metrics.bind(MetricSpecs.GROUP_LAST_RESUME, () -> group.resumes().lastAtMs() / MS_PER_SECOND);
  }

  /// Binds what all members on a node have in common.
  ///
  /// @param tls null if the members speak plain text
  public static void bindTls(Metrics metrics, @Nullable GroupTls tls) {
    metrics.bind(
        MetricSpecs.GROUP_TLS_VALID,
        () -> tls == null ? Double.NaN : tls.validMs() / MS_PER_SECOND);
    for (HandshakeFailure failure : HandshakeFailure.values()) {
      metrics.bind(
          MetricSpecs.GROUP_TLS_FAILURES,
          failure.label(),
          () -> tls == null ? 0 : tls.failures(failure));
    }
  }

  /// Binds how the votes of all members on a node stand.
  public static void bindVotes(Metrics metrics, VoteHealth votes) {
    metrics.bind(MetricSpecs.RAFT_WITHOUT_VOTE, votes::membersWithoutVote);
    for (RejoinCause cause : RejoinCause.values()) {
      metrics.bind(MetricSpecs.RAFT_REJOINS, cause.label(), () -> (double) votes.rejoins(cause));
    }
  }

  private double leased(ToDoubleFunction<LeasedReads> count) {
    LeasedReads reads = group.leasedReads();
    return reads == null ? 0 : count.applyAsDouble(reads);
  }

  private void bindCopy() {
    metrics.bind(MetricSpecs.STANDBY_READS_TRIED, () -> leased(LeasedReads::requested));
    metrics.bind(MetricSpecs.STANDBY_READS_ANSWERED, () -> leased(LeasedReads::permitted));
    bind(MetricSpecs.GROUP_LEASE, facts -> facts.leaseRemainingMs() / MS_PER_SECOND);
    metrics.bind(MetricSpecs.GROUP_DIFFERENCES, () -> (double) group.verifications().differences());
    bind(MetricSpecs.GROUP_APPLIED, facts -> facts.log().applied());
    bind(
        MetricSpecs.GROUP_LAG_BYTES,
        facts -> facts.link().lag().ms() < 0 ? Double.NaN : facts.link().lag().bytes());
    bind(
        MetricSpecs.GROUP_LAG,
        facts ->
            facts.link().lag().ms() < 0 ? Double.NaN : facts.link().lag().ms() / MS_PER_SECOND);
  }

  private void bind(MetricSpec spec, ToDoubleFunction<GroupFacts> number) {
    metrics.bind(spec, () -> number(number));
  }

  private double number(ToDoubleFunction<GroupFacts> number) {
    GroupFacts facts = group.facts();
    return facts == null ? Double.NaN : number.applyAsDouble(facts);
  }
}
