package io.trivet.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

final class UpgradePlanTest {
  private final FakeOverview cluster = new FakeOverview(3, 3);

  @BeforeEach
  void allHearEachOther() {
    List.of("n1", "n2", "n3").forEach(id -> cluster.node(id, "cluster_hears", "n1,n2,n3"));
  }

  @Test
  void soleCopyAndMembersOfAChangingShardMustNotStop() {
    UpgradePlan single = new UpgradePlan(new FakeOverview(3, 1).copies(1).view());
    assertThat(single.obstacles("n1")).singleElement().asString().contains("it has only one");
    assertThat(single.obstacles("n2")).isEmpty();

    UpgradePlan changing = new UpgradePlan(new FakeOverview(4, 1).changing().view());
    assertThat(changing.obstacles("n3")).singleElement().asString().contains("is being moved");
    assertThat(changing.obstacles("n4")).isEmpty();
  }

  @Test
  void thirdCopyMayStopIfMinInSyncCopiesRemain() {
    FakeOverview three = new FakeOverview(3, 1).copies(3).member(1, "n1", "min_in_sync", "2");
    assertThat(new UpgradePlan(three.view()).isClear()).isTrue();

    UpgradePlan lagging = new UpgradePlan(three.member(1, "n1", "in_sync", "n1,n2").view());
    assertThat(lagging.obstacles("n2")).singleElement().asString().contains("refuse writes");
    assertThat(lagging.obstacles("n3")).isEmpty();
  }

  @Test
  void pictureHasVersionsVerdictsAndTheOrder() {
    cluster.node("n1", "trivet_version", "1.10.0").serve(1, "n2", "n1");
    assertThat(plan().isClear()).isTrue();
    assertThat(plan().picture())
        .isEqualTo(
            """
            node  version  peer versions  primary of        may stop
            n1    1.10.0   1-2            -                 yes
            n2    1.9.0    1-2            shard 1, shard 2  after a hand-over
            n3    1.9.0    1-2            shard 3           after a hand-over

            peer version in force: 2
            order: n3 n2
            """);
  }

  @Test
  void shardsThatHaveGoneOnToAHigherPeerVersionAreNamed() {
    cluster.member(1, "n1", "peer_version", "1");
    assertThat(plan().picture()).contains("in force: 1, but 2 in the map, shard 2, shard 3\n");
    cluster.mapPeerVersion(1);
    assertThat(plan().picture()).contains("in force: 1, but 2 in shard 2, shard 3\n");
  }

  @Test
  void nodeThatTellsNoPeerVersionsIsOlderThanOneOfTheSameRelease() {
    cluster.node("n2", "trivet_peer_versions", "");
    assertThat(plan().order()).extracting(NodeView::id).containsExactly("n2");
  }

  @Test
  void noSecondNodeStopsWhileOneIsDown() {
    cluster.down("n3").serve(3, "n1", "n3");
    assertThat(obstacles("n1"))
        .containsExactly(
            "shard 1 would have no majority: n3 is down",
            "shard 2 would have no majority: n3 is down",
            "shard 3 would have no majority: n3 is down",
            "the map would have 1 of its 3 metadata voters");
    assertThat(obstacles("n3")).isEmpty();
    assertThat(plan().isClear()).isFalse();
  }

  @Test
  void nodeThatRefusesTheLoginIsNotCalledDownOrAskedAgain() throws IOException {
    cluster.refusing("n3");
    Checking command = new Checking();
    StringWriter printed = new StringWriter();
    new CommandLine(command).setOut(new PrintWriter(printed)).parseArgs("--node=n1", "--wait=1");
    Iterator<Overview> once = List.of(cluster.view()).iterator();
    assertThat(command.check.run(once::next)).isOne();
    assertThat(printed.toString()).contains("n3 refuses this user or password");
  }

  @Test
  void shardWithoutAnAnsweringCopyDoesNotLowerThePeerVersion() {
    cluster.down("n2").down("n3").member(3, "n1", "peer_version", "2");
    assertThat(cluster.view().peerVersion()).isEqualTo(2);
  }

  @Test
  void nodeThatAnswersAndHasNoVoteYetIsNotCountedOn() {
    cluster.node("n3", "cluster_votes", "2,3");
    assertThat(obstacles("n1"))
        .containsExactly(
            "shard 1 would have no majority: n3 has no vote in it yet",
            "the map would have 1 of its 3 metadata voters");
  }

  @Test
  void missingVoteKeepsEvenNodesThatShareNoQuorumWithIt() {
    UpgradePlan plan =
        new UpgradePlan(new FakeOverview(5, 1).node("n3", "cluster_votes", "1").view());
    assertThat(plan.obstacles("n5")).containsExactly("n3 has no vote in the map yet");
    assertThat(plan.obstacles("n3")).isEmpty();
  }

  @Test
  void memberOfAGroupThatAnswersWithoutAVoteIsNotCountedOn() {
    UpgradePlan plan =
        new UpgradePlan(new FakeOverview(3, 1).node("n3", "group_has_vote", "0").view());
    assertThat(plan.obstacles("n2"))
        .contains("shard 1 would have no majority: n3 has no vote in it yet");
    assertThat(plan.isClear()).isFalse();
  }

  @Test
  void corruptCopyKeepsEveryNode() {
    cluster.member(2, "n3", "trivet_copy_corrupt", "1");
    cluster.member(2, "n3", "trivet_copy_corrupt_reason", "7.sst");
    assertThat(obstacles("n1")).containsExactly("shard 2 has a corrupt copy on n3: 7.sst");
    assertThat(new UpgradePlan(cluster.view()).isClear()).isFalse();
  }

  @Test
  void thoseThatAreLeftMustHearEachOther() {
    cluster.node("n2", "cluster_hears", "n1,n2");
    assertThat(obstacles("n1"))
        .hasSize(3)
        .allMatch(text -> text.endsWith("cannot reach each other"));
    assertThat(obstacles("n3")).isEmpty();
  }

  @Test
  void nodesThatDoNotTellWhomTheyHearAreNamedAsNotChecked() {
    FakeOverview silent = new FakeOverview(3, 1).node("n1", "cluster_hears", "n1,n2,n3");
    assertThat(new UpgradePlan(silent.view()).picture())
        .contains("\nnot checked, because they do not report it: whether n2, n3 can reach");
  }

  @Test
  void voterOfAGroupThatIsCutOffKeepsBothCopies() {
    FakeOverview group =
        new FakeOverview(3, 1)
            .node("n1", "group_hears", "n2")
            .node("n2", "group_hears", "n1")
            .node("n3", "group_hears", "");
    UpgradePlan plan = new UpgradePlan(group.view());
    assertThat(plan.obstacles("n2"))
        .containsExactly("shard 1 would have no majority: n1 and n3 cannot reach each other");
    assertThat(plan.obstacles("n1")).isNotEmpty();
    assertThat(plan.obstacles("n3")).isEmpty();
    assertThat(plan.caveat(null)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"--wait=0, 4", "--node=n2, 4", "--node=n3, 0"})
  void exitCodeIsZeroOnlyIfThoseThatAreLeftWereChecked(String option, int code) throws IOException {
    FakeOverview group =
        new FakeOverview(3, 1)
            .node("n1", "group_hears", "n2,n3")
            .node("n2", "group_hears", "n1,n3");
    Checking command = new Checking();
    new CommandLine(command).setOut(new PrintWriter(new StringWriter())).parseArgs(option);
    assertThat(command.check.run(group::view)).isEqualTo(code);
  }

  @Test
  void onlyCopyInSyncStaysAndItsStandbyMayGo() {
    cluster.member(1, "n1", "in_sync", "n1");
    assertThat(obstacles("n1"))
        .containsExactly("shard 1 would have no copy: the copy on n2 is not in sync");
    assertThat(obstacles("n2")).isEmpty();
  }

  @Test
  void standbyThatIsCountedAndDoesNotFollowYetIsNoCopy() {
    cluster.member(1, "n2", "master_link_status", "down");
    assertThat(obstacles("n1"))
        .containsExactly("shard 1 would have no copy: the copy on n2 is not in sync");
  }

  @Test
  void shardThatNeedsTwoCopiesSparesItsVoterAlone() {
    cluster.member(1, "n1", "min_in_sync", "2");
    assertThat(obstacles("n2"))
        .singleElement()
        .asString()
        .startsWith("shard 1 would refuse writes");
    assertThat(obstacles("n3")).isEmpty();
  }

  @Test
  void shardWithoutAPrimaryKeepsAllItsNodesAndNoOthers() {
    UpgradePlan plan =
        new UpgradePlan(new FakeOverview(5, 1).member(1, "n1", "primary_serves", "0").view());
    assertThat(plan.obstacles("n3")).containsExactly("shard 1 has no primary");
    assertThat(plan.obstacles("n4")).isEmpty();
  }

  private List<String> obstacles(String node) {
    return plan().obstacles(node);
  }

  private UpgradePlan plan() {
    return new UpgradePlan(cluster.view());
  }

  /// The command, without its way to the nodes.
  private static final class Checking {
    @Mixin final UpgradeCheck check = new UpgradeCheck();
  }
}
