package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings.Bootstrap;
import io.trivet.server.metrics.Health;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `/ready` says of a member that is being moved and has not recovered its data yet (ADR
/// 0062).
final class MemberReadinessTest {

  @Test
  void leavingCopyKeepsItsNodeUnready() {
    Health.Report report = readiness(true);

    assertThat(report.isWell()).isFalse();
    assertThat(report.text()).contains("the data is being recovered");
  }

  @Test
  void otherMovingMemberDoesNot() {
    assertThat(readiness(false).isWell()).isTrue();
  }

  /// The member is never started, so it needs no node, configuration or ports.
  private static Health.Report readiness(boolean isLeavingCopy) {
    NodeAddress address = new NodeAddress("127.0.0.1", 1);
    GroupMember self = new GroupMember(new NodeId("n1"), GroupMember.Kind.DATA, address, address);
    MemberSpec spec =
        new MemberSpec(
            1,
            "group",
            1,
            self,
            List.of(self),
            Bootstrap.GROUP,
            1,
            Map.of(),
            null,
            MemberRole.NONE,
            isLeavingCopy);
    MemberPlan plan = new MemberPlan(1, null, () -> spec, null, null, null, () -> {});
    Health health = new Health();
    new HostedMember(null, plan, null, _ -> {}).bind(health);
    return health.ready();
  }
}
