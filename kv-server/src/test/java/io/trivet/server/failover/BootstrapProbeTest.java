package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.GroupSettings.Bootstrap;
import io.trivet.server.replication.LinkListener.Loss;
import java.util.List;
import org.junit.jupiter.api.Test;

/// No copy bootstraps a group over the data of another (I7).
final class BootstrapProbeTest {
  @Test
  void soleCopyAsksNobody() {
    assertThat(probe(1, 1, false).mayBootstrap(false)).isTrue();
  }

  @Test
  void emptyCopyWaitsUntilAllOthersAreKnownToBeEmpty() {
    BootstrapProbe probe = probe(1, 3, false);
    probe.answered(node(2), Loss.WITHOUT_DATA);
    assertThat(probe.mayBootstrap(false)).isFalse();

    probe.answered(node(3), Loss.WITHOUT_DATA);
    assertThat(probe.mayBootstrap(false)).isTrue();

    probe.answered(node(2), Loss.REFUSED);
    assertThat(probe.mayBootstrap(false)).isFalse();
  }

  @Test
  void copyWithDataYieldsOnlyToThoseBeforeIt() {
    BootstrapProbe probe = probe(2, 3, false);
    probe.answered(node(1), Loss.TURNED_AWAY);
    probe.answered(node(3), Loss.TURNED_AWAY);
    assertThat(probe.mayBootstrap(true)).isFalse();

    probe.answered(node(1), Loss.WITHOUT_DATA);
    assertThat(probe.mayBootstrap(true)).isTrue();
  }

  @Test
  void copyThatAwaitsDataFoundsNoGroupWithAnEmptyOne() {
    for (boolean awaitsData : new boolean[] {false, true}) {
      BootstrapProbe probe = probe(2, 2, awaitsData);
      probe.answered(node(1), Loss.WITHOUT_DATA);

      assertThat(probe.mayBootstrap(false)).isEqualTo(!awaitsData);
    }
  }

  private static BootstrapProbe probe(int self, int copies, boolean awaitsData) {
    List<GroupMember> members = Simulation.members(copies);
    var settings =
        new GroupSettings(
            "main",
            members.get(self - 1),
            members,
            CommitPolicy.DEFAULT,
            250,
            500,
            300,
            Bootstrap.GROUP,
            0);
    return new BootstrapProbe(
        () -> settings,
        () -> awaitsData,
        _ -> {
          throw new AssertionError("no link is needed");
        });
  }

  private static NodeId node(int number) {
    return new NodeId("n" + number);
  }
}
