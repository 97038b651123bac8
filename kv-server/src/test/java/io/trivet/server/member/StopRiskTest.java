package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.GroupMembers;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.view.GroupFacts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// When SHUTDOWN SAFE keeps the member n1 running.
final class StopRiskTest {
  private final NodeFixture node = GroupMembers.member("n1");

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aPrimaryNeedsAFailoverToAnInSyncStandby() {
    node.group().becomePrimary(1, "n1", "n2");
    assertThat(StopRisk.of(facts(), _ -> true, true)).isEmpty();
    assertThat(StopRisk.of(facts(), _ -> true, false)).contains("without a failover");
    node.group().becomePrimary(1, "n1");
    assertThat(StopRisk.of(facts(), _ -> true, true)).contains("the only in-sync copy");
  }

  @Test
  void anyMemberNeedsBothOthers() {
    node.group().becomeStandby("n2");
    assertThat(StopRisk.of(facts(), other -> !other.text().equals("n1"), false)).isEmpty();
    assertThat(StopRisk.of(facts(), other -> other.text().equals("n2"), true))
        .startsWith("n3 is unreachable");
  }

  private GroupFacts facts() {
    return node.group().facts();
  }
}
