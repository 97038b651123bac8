package io.trivet.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.group.RecoveryPlan.Promotion;
import io.trivet.cli.group.RecoveryPlan.Rebuild;
import io.trivet.cli.group.RecoverySurvey.Copy;
import io.trivet.cli.group.RecoverySurvey.Quorum;
import io.trivet.cli.resp.ServerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A group whose members n1 and n2 keep data, and whose member n3 votes. A member is down unless a
/// test lets it answer.
final class RecoveryPlanTest {
  private final Map<String, Map<String, String>> infos = new HashMap<>();
  private final List<Quorum> quorums = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();

  @Test
  void groupThatServesNeedsNothing() {
    infos.put("n1", Map.of("member_role", "primary", "primary_serves", "1"));
    assertThat(plan().hasWork()).isFalse();
    assertThat(plan().hasObstacle()).isFalse();
  }

  @Test
  void missingCopyIsGivenUpAndTheLossIsStated() {
    waits("n2", "missing-copy", 900, 1500);
    RecoveryPlan plan = plan();
    assertThat(plan.isSettled()).isTrue();
    assertThat(plan.promotions()).containsExactly(new Promotion(0, List.of("n2")));
    assertThat(plan.text())
        .contains("because missing-copy", "after log sequence 900", "least 1500");
  }

  @Test
  void longerOfTwoCopiesIsPromoted() {
    waits("n1", "disabled", 900, 0);
    waits("n2", "disabled", 1300, 0);
    assertThat(plan().promotions()).containsExactly(new Promotion(0, List.of("n2")));
  }

  /// After the epoch jump of a rebuild, both copies are only known to have the floor.
  @Test
  void divergentTailOfADeposedPrimaryDoesNotWin() {
    Copy deposed = new Copy(0, "n1", 3, 1300, 100, 100, true);
    Copy successor = new Copy(0, "n2", 4, 900, 100, 100, true);
    assertThat(Copy.mostComplete(List.of(deposed, successor))).isEqualTo(successor);
  }

  @Test
  void copyOfAnOlderReleaseDoesNotLoseForItsUnknownEpoch() {
    Copy older = new Copy(0, "n1", Copy.UNKNOWN_EPOCH, 1300, 1300, 0, true);
    Copy upgraded = new Copy(0, "n2", 4, 900, 900, 0, true);
    assertThat(Copy.mostComplete(List.of(older, upgraded))).isEqualTo(older);
  }

  @Test
  void unfinishedResyncIsNeverPromoted() {
    waits("n1", "disabled", 900, 0);
    waits("n2", "disabled", 1300, 0);
    copies.set(1, new Copy(0, "n2", 1, 1300, 1300, 0, false));
    assertThat(plan().promotions()).containsExactly(new Promotion(0, List.of("n1")));
  }

  @Test
  void copiesThatAreBothBackGetTimeToResume() {
    waits("n1", "missing-copy", 900, 0);
    waits("n2", "", 1300, 0);
    assertThat(plan().isSettled()).isFalse();
  }

  @Test
  void emptyCopyDoesNotReplaceOneWhoseNodeIsOnlyDown() {
    waits("n2", "missing-copy", 0, 1500);
    assertThat(plan().hasWork()).isFalse();
    assertThat(plan().text()).contains("start n1, with an empty dir if the disk is lost");
  }

  @Test
  void emptyCopyDoesNotReplaceOneThatGaveNoReport() {
    waits("n1", "", 1500, 1500);
    copies.clear();
    waits("n2", "lost-copy", 0, 1500);
    assertThat(plan().hasWork()).isFalse();
    assertThat(plan().text()).contains("n1 did not report");
  }

  /// Two members that are only out of reach may still serve.
  @Test
  void quorumIsNotRebuiltWhileAMemberIsOnlyDown() {
    survives("n2", 1, "n1", "n2");
    assertThat(plan().hasWork()).isFalse();
    assertThat(plan().text()).contains("no majority; start");
  }

  @Test
  void survivorRebuildsTheQuorumAndThePlanSaysWhatItHas() {
    survives("n2", 2, "n1", "n2");
    assertThat(plan().rebuilds()).containsExactly(new Rebuild("the group", "n2", "main"));
    assertThat(plan().text()).contains("loss: none, unless n2 lost power");
    survives("n2", 2, "n1");
    assertThat(plan().text()).contains("NOT in sync");
    survives("n3", 2, "n1", "n2");
    assertThat(plan().text()).contains("ALL ITS KEYS ARE LOST");
  }

  @Test
  void lossOfAnInSyncSurvivorNamesEveryWayToMissWrites() {
    survives("n2", 2, "n1", "n2");
    assertThat(plan().text())
        .contains("lost power", "down or disconnected", "write-policy is primary");
  }

  @Test
  void survivorWhoseCopyCannotServeLosesAllKeys() {
    survives("n2", 2, "n1");
    copies.add(new Copy(0, "n2", 1, 1300, 1300, 0, false));
    assertThat(plan().text()).contains("ALL ITS KEYS ARE LOST if n1 has an empty disk");
    survives("n2", 2, "n1", "n2");
    copies.set(0, new Copy(0, "n2", 0, 0, 0, 0, true));
    assertThat(plan().text()).contains("ALL ITS KEYS ARE LOST if n1 has an empty disk");
  }

  @Test
  void quorumWithoutASurvivorIsNotBlamedOnTheNetwork() {
    for (String node : List.of("n1", "n2", "n3")) {
      infos.put(node, Map.of("epoch", "0"));
      quorums.add(quorum(node, "main", false, 2, 0, List.of()));
    }
    assertThat(plan().hasWork()).isFalse();
    assertThat(plan().text()).contains("all its members have lost their Raft state");
    quorums.removeFirst(); // n1 may still be reading its disk
    assertThat(plan().text()).doesNotContain("have lost their Raft state");
  }

  /// Of five voters, the one that is down may have rebuilt the quorum in an interrupted recovery.
  @Test
  void mapIsNotRebuiltWhileAnotherVoterIsDown() {
    Stream.of("n2", "n3", "n4", "n5").forEach(node -> infos.put(node, Map.of("epoch", "0")));
    quorums.add(quorum("n2", "map-1", false, 3, 7, List.of()));
    assertThat(planOfFiveVoters().rebuilds()).isEmpty();
    assertThat(planOfFiveVoters().text()).contains("start n1");

    infos.put("n1", Map.of("epoch", "0"));
    assertThat(planOfFiveVoters().rebuilds())
        .containsExactly(new Rebuild("the map", "n2", "map-1"));
  }

  @Test
  void mapIsNotRebuiltWhileTheNodesThatMayKnowOfASplitAreDown() {
    Stream.of("n1", "n2", "n3").forEach(node -> infos.put(node, Map.of("epoch", "0")));
    quorums.add(quorum("n2", "map-1", false, 2, 7, List.of()));

    assertThat(planOfShard(List.of("n3", "n4"), "n5").rebuilds()).isEmpty();

    infos.put("n4", Map.of("epoch", "0"));
    assertThat(planOfShard(List.of("n3", "n4"), "n5").rebuilds())
        .containsExactly(new Rebuild("the map", "n2", "map-1"));
  }

  /// The shard was a standalone group, and has kept its id.
  @Test
  void twoOfFourLostVotesAreRebuiltFromTheNewerSurvivorOnceBothRun() {
    List<String> copies = List.of("n1", "n2", "n4");
    Stream.of("n1", "n3", "n4").forEach(node -> infos.put(node, Map.of("epoch", "0")));
    quorums.add(new Quorum("n1", "main", false, 2, 7, copies, 4, 1, copies, false));
    assertThat(planOfShard(copies, "n3").text()).contains("no majority; start n2");

    infos.put("n2", Map.of("epoch", "0"));
    quorums.add(new Quorum("n2", "main", false, 2, 8, copies, 4, 1, copies, false));
    assertThat(planOfShard(copies, "n3").rebuilds())
        .containsExactly(new Rebuild("shard 1", "n2", "main"));
  }

  @Test
  void soleCopyThatIsEmptyLosesAllKeysAndACopyOutsideTheRosterIsNotAwaited() {
    Stream.of("n1", "n2", "n3", "n4").forEach(node -> infos.put(node, Map.of("epoch", "0")));
    quorums.add(new Quorum("n1", "main", false, 2, 7, List.of("n1"), 3, 1, List.of("n1"), false));
    copies.add(new Copy(1, "n1", 0, 0, 0, 0, true));

    RecoveryPlan plan = planOfShard(List.of("n1", "n4"), "n2", "n3");

    assertThat(plan.text()).endsWith("ALL ITS KEYS ARE LOST");
    assertThat(plan.promotions()).containsExactly(new Promotion(1, List.of("n1")));
  }

  @Test
  void splitIsFinishedOnlyWhileTheNodesOfItsClonesRun() {
    infos.put("n1", Map.of("member_role", "primary", "primary_serves", "1"));
    quorums.add(new Quorum("n1", "child", true, 0, 0, List.of(), 0, 2, List.of("n1", "n2"), true));
    assertThat(planOfShard(List.of("n1", "n2"), "n3").text()).contains("unfinished; start n2");

    infos.put("n2", Map.of("epoch", "0"));
    RecoveryPlan plan = planOfShard(List.of("n1", "n2"), "n3");

    assertThat(plan.isSettled()).as("a split in progress gets time to finish").isFalse();
    assertThat(plan.rebuilds()).containsExactly(new Rebuild("shard 2", "n1", "child"));
    assertThat(plan.promotions()).containsExactly(new Promotion(2, List.of("n1", "n2")));
  }

  @Test
  void shardWhoseMembersAreAllEmptyIsRebuiltBecauseItNeverBootstrapsAgain() {
    for (String node : List.of("n3", "n4", "n5")) {
      infos.put(node, Map.of("epoch", "0"));
      assertThat(planOfShard(List.of("n4", "n5"), "n3").rebuilds()).isEmpty();
      quorums.add(new Quorum(node, "main", false, 2, 0, List.of(), 3, 1, List.of(), false));
    }

    RecoveryPlan plan = planOfShard(List.of("n4", "n5"), "n3");

    assertThat(plan.rebuilds()).containsExactly(new Rebuild("shard 1", "n4", "shard:1"));
    assertThat(plan.promotions()).containsExactly(new Promotion(1, List.of("n4", "n5")));
    assertThat(plan.text()).contains("ALL ITS KEYS ARE LOST");
  }

  @Test
  void lossInOneOfSeveralShardsWarnsOfPartialTransactions() {
    String warning = "may stay applied on only some shards";
    waits("n2", "missing-copy", 900, 1500);
    assertThat(planOfShards(2, 3).text()).contains(warning, "kv cluster transactions");
    assertThat(planOfShards(2, 3).json().text()).contains(warning);
    assertThat(planOfShards(1, 3).text()).contains("loss:").doesNotContain(warning);
    assertThat(planOfShards(2, 2).text()).contains("loss:").doesNotContain(warning);

    infos.put("n2", Map.of("member_role", "primary", "primary_serves", "1"));
    assertThat(planOfShards(2, 3).text()).doesNotContain(warning);
  }

  private RecoveryPlan planOfShards(int count, int peerVersion) {
    GroupSurvey all = new GroupSurvey(Stream.of("n1", "n2", "n3").map(this::view).toList());
    List<Overview.Part> parts =
        Stream.of(1, 2).limit(count).map(n -> new Overview.Part(n, all, List.of("n3"))).toList();
    Overview overview = new Overview(Overview.of(all).nodes(), parts, List.of(), peerVersion, "");
    List<Copy> ofFirst = List.of(new Copy(1, "n2", 1, 900, 900, 1500, true));
    return new RecoveryPlan(new RecoverySurvey(overview, List.of(), quorums, ofFirst));
  }

  /// Of five nodes with one shard, whose metadata voters are n1 to n3.
  private RecoveryPlan planOfShard(List<String> holders, String... voters) {
    GroupSurvey all =
        new GroupSurvey(Stream.of("n1", "n2", "n3", "n4", "n5").map(this::view).toList());
    GroupSurvey shard = new GroupSurvey(holders.stream().map(id -> view(id, false)).toList());
    List<Overview.Part> parts = List.of(new Overview.Part(1, shard, List.of(voters)));
    Overview overview =
        new Overview(Overview.of(all).nodes(), parts, List.of("n1", "n2", "n3"), 3, "");
    return new RecoveryPlan(new RecoverySurvey(overview, List.of(), quorums, copies));
  }

  private RecoveryPlan planOfFiveVoters() {
    List<String> voters = List.of("n1", "n2", "n3", "n4", "n5");
    GroupSurvey all = new GroupSurvey(voters.stream().map(this::view).toList());
    Overview overview = new Overview(Overview.of(all).nodes(), List.of(), voters, 3, "");
    return new RecoveryPlan(new RecoverySurvey(overview, List.of(), quorums, copies));
  }

  private void waits(String node, String reason, long sequence, long acknowledged) {
    String message = reason.isEmpty() ? "" : "because " + reason;
    infos.put(
        node,
        Map.of(
            "member_role",
            "standby",
            "trivet_peer_versions",
            "1-3",
            "resume_wait_reason",
            reason,
            "resume_wait_message",
            message));
    quorums.add(quorum(node, "main", true, 0, 0, List.of()));
    copies.add(new Copy(0, node, 1, sequence, sequence, acknowledged, true));
  }

  private void survives(String node, int rejoining, String... inSync) {
    infos.clear();
    quorums.clear();
    infos.put(node, Map.of("epoch", "0"));
    quorums.add(quorum(node, "main", false, rejoining, 7, List.of(inSync)));
  }

  private RecoveryPlan plan() {
    GroupSurvey survey = new GroupSurvey(Stream.of("n1", "n2", "n3").map(this::view).toList());
    return new RecoveryPlan(new RecoverySurvey(Overview.of(survey), List.of(), quorums, copies));
  }

  private MemberView view(String node) {
    return view(node, node.equals("n3"));
  }

  private MemberView view(String node, boolean isVoter) {
    ServerAddress address = new ServerAddress("127.0.0.1", 1);
    GroupMember member = new GroupMember(node, isVoter, address, address);
    return infos.containsKey(node)
        ? new MemberView(member, infos.get(node), "")
        : new MemberView(member, Map.of(), "does not answer");
  }

  /// As a node reports it that tells neither its voters nor its copies.
  private static Quorum quorum(
      String node,
      String groupId,
      boolean hasMajority,
      long rejoining,
      long version,
      List<String> inSync) {
    return new Quorum(
        node, groupId, hasMajority, rejoining, version, inSync, 0, 0, List.of(), false);
  }
}
