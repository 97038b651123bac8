package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.Refusal;
import io.trivet.raft.group.Lineage.EpochStart;
import io.trivet.raft.group.ResumeRule.Action;
import io.trivet.raft.group.ResumeWait.Reason;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Node a was primary of epoch 3 with node b in sync, and the floor is at 2/100 (I38).
final class ResumeRuleTest {
  private static final Member REBOOTED_A = member(A, 1, 2);
  private static final Member REBOOTED_B = member(B, 1, 2);

  private GroupConfig config = upgraded(Configs.pair(AckLevel.WRITTEN));

  @Test
  void eligibleCopyTakesNoPart() {
    assertThat(next(member(B), log(200))).isEqualTo(Action.NONE);
  }

  @Test
  void standbyWaitsUntilThePrimaryHasReported() {
    assertThat(next(REBOOTED_B, log(200))).isEqualTo(waitFor(Reason.MISSING_COPY, A));
    assertThat(refusal(new Proposal.Report(config.at(), REBOOTED_B, config.floor(), true)))
        .isEqualTo(Refusal.OUT_OF_TURN);
  }

  @Test
  void primaryWaitsUntilTheStandbyHasReported() {
    report(REBOOTED_A, log(200));
    assertThat(next(REBOOTED_A, log(200))).isEqualTo(waitFor(Reason.MISSING_COPY, B));
    assertThat(refusal(new Proposal.Resume(config.at(), REBOOTED_A)))
        .isEqualTo(Refusal.OUT_OF_TURN);
  }

  @Test
  void longerLogResumesAndTheOtherFollowsWithoutAFullResync() {
    report(REBOOTED_A, log(150));
    report(REBOOTED_B, log(200));
    assertThat(next(REBOOTED_A, log(150))).isEqualTo(waitFor(Reason.MISSING_COPY, B));
    assertThat(refusal(new Proposal.Resume(config.at(), REBOOTED_A)))
        .isEqualTo(Refusal.OUT_OF_TURN);

    resume(REBOOTED_B, log(200));

    assertThat(config.inSync().members()).containsExactly(REBOOTED_B);
    assertThat(config.resume().epoch()).isEqualTo(4);
    assertThat(config.resume().reports()).isEmpty();
    assertThat(config.floor()).isEqualTo(new LogPosition(2, 100));
    assertThat(JoinRule.meet(log(150), EpochFence.OPEN, config, 4, log(200)))
        .isEqualTo(new JoinRule.FollowFrom(150));
  }

  @Test
  void primaryKeepsItsRoleIfTheLogsAreEqual() {
    report(REBOOTED_A, log(200));
    report(REBOOTED_B, log(200));
    resume(REBOOTED_A, log(200));
  }

  @Test
  void floorAboveBothLogsFallsToTheLongerOne() {
    report(REBOOTED_A, log(60));
    report(REBOOTED_B, log(40));
    resume(REBOOTED_A, log(60));
    assertThat(config.floor()).isEqualTo(new LogPosition(2, 60));
  }

  @Test
  void syncedWritesThatAreGoneNeedAnOperator() {
    config = upgraded(Configs.lone(AckLevel.WRITTEN));
    report(member(A), log(60));
    assertThat(next(member(A), log(60))).isEqualTo(waitFor(Reason.BELOW_FLOOR, A));
    assertThat(refusal(new Proposal.Resume(config.at(), member(A)))).isEqualTo(Refusal.OUT_OF_TURN);
  }

  @Test
  void copiesThatSuspectTheirLogsResumeFromTheLongerOne() {
    config = upgraded(Configs.pair(AckLevel.SYNCED));
    Random random = new Random(1);
    Member primary = renewed(member(A), random);
    Member standby = renewed(member(B), random);
    report(primary, log(60));
    report(standby, log(200));
    resume(standby, log(200));
  }

  @Test
  void wipedDiskIsNotBack() {
    Member wiped = new Member(A, new Incarnation(new UUID(7, 1), new UUID(2, 2)));
    assertThat(next(wiped, new Lineage(List.of(), 0))).isEqualTo(waitFor(Reason.LOST_COPY, A));
    assertThat(refusal(new Proposal.Report(config.at(), wiped, LogPosition.START, true)))
        .isEqualTo(Refusal.NOT_VOUCHED);
  }

  @Test
  void unfinishedResyncCountsAsBackAndNeverWins() {
    report(REBOOTED_A, log(150));
    assertThat(ResumeRule.next(config, REBOOTED_B, log(200), false, true)).isEqualTo(Action.REPORT);
    commit(new Proposal.Report(config.at(), REBOOTED_B, new LogPosition(3, 200), false));
    resume(REBOOTED_A, log(150));
  }

  @Test
  void onlyAVolatileCopyResumesBelowWhatItHadSynced() {
    Lineage empty = new Lineage(List.of(), 0);
    Member restarted = member(A, 1, 2);
    config = upgraded(Configs.lone(AckLevel.WRITTEN));
    report(restarted, empty);
    assertThat(next(restarted, empty)).isEqualTo(waitFor(Reason.BELOW_FLOOR, A));

    commit(new Proposal.Report(config.at(), restarted, LogPosition.START, true, true));
    resume(restarted, empty);
    assertThat(config.floor()).isEqualTo(LogPosition.START);
  }

  @Test
  void copyWhoseLogHasChangedReportsAgain() {
    report(REBOOTED_A, log(200));
    report(REBOOTED_B, log(150));
    report(REBOOTED_A, log(120));
    resume(REBOOTED_B, log(150));
  }

  @Test
  void anyOtherChangeClearsTheReports() {
    report(REBOOTED_A, log(200));
    commit(new Proposal.Appoint(config.at(), member(B), NominationRule.alone(member(B))));
    assertThat(config.resume().reports()).isEmpty();
  }

  @Test
  void prunedLogRanksAboveItsPrefix() {
    Lineage pruned = new Lineage(List.of(new EpochStart(3, 100)), 100);
    report(REBOOTED_A, log(60));
    report(REBOOTED_B, pruned);
    resume(REBOOTED_B, pruned);
  }

  @Test
  void directiveAndOldPeerVersionKeepTheGroupWaiting() {
    assertThat(ResumeRule.next(config, REBOOTED_A, log(200), true, false))
        .isEqualTo(waitFor(Reason.DISABLED, A));
    config = Configs.pair(AckLevel.WRITTEN);
    assertThat(next(REBOOTED_A, log(200)))
        .isEqualTo(new ResumeWait(Reason.OLD_PEER_VERSION, List.of()));
  }

  @Test
  void copyOutsideTheInSyncSetNamesTheMissingOne() {
    config = upgraded(Configs.lone(AckLevel.WRITTEN));
    assertThat(next(member(B), log(200))).isEqualTo(waitFor(Reason.MISSING_COPY, A));
    assertThat(waitFor(Reason.MISSING_COPY, A).explanation()).contains("copy on a is not back");
  }

  private ResumeRule.Step next(Member own, Lineage log) {
    return ResumeRule.next(config, own, log, true, true);
  }

  private void report(Member own, Lineage log) {
    assertThat(next(own, log)).isEqualTo(Action.REPORT);
    LogPosition end = ResumeRule.report(own.node(), log, true).end();
    commit(new Proposal.Report(config.at(), own, end, true));
  }

  private void resume(Member own, Lineage log) {
    assertThat(next(own, log)).isEqualTo(Action.RESUME);
    commit(new Proposal.Resume(config.at(), own));
    assertThat(config.isPrimary(own.node())).isTrue();
  }

  private void commit(Proposal proposal) {
    config = ((Outcome.Committed) GroupConfigMachine.apply(config, proposal)).config();
  }

  private Refusal refusal(Proposal proposal) {
    return ((Outcome.Rejected) GroupConfigMachine.apply(config, proposal)).reason();
  }

  private static GroupConfig upgraded(GroupConfig old) {
    Proposal raise =
        new Proposal.RaisePeerVersion(old.at(), A, PeerVersions.WITH_RECOVERY, old.floor());
    return ((Outcome.Committed) GroupConfigMachine.apply(old, raise)).config();
  }

  private static Member renewed(Member member, Random random) {
    Incarnation old = member.incarnation();
    UUID storageId = Incarnation.renewedOnSameDisk(old.storageId(), random);
    return new Member(member.node(), new Incarnation(storageId, old.bootId()));
  }

  private static Lineage log(long end) {
    EpochStart second = new EpochStart(2, 0);
    return new Lineage(end > 100 ? List.of(second, new EpochStart(3, 100)) : List.of(second), end);
  }

  private static ResumeWait waitFor(Reason reason, NodeId node) {
    return new ResumeWait(reason, List.of(node));
  }
}
