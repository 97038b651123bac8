package io.trivet.raft.model;

import static io.trivet.raft.model.Scenario.ANY_MEMBERS;
import static io.trivet.raft.model.ShardSearch.exhaust;
import static io.trivet.raft.model.ShardStep.DELAY;
import static io.trivet.raft.model.ShardStep.DELETE_COPY;
import static io.trivet.raft.model.ShardStep.DELETE_VOTE;
import static io.trivet.raft.model.ShardStep.DIE;
import static io.trivet.raft.model.ShardStep.LAG;
import static io.trivet.raft.model.ShardStep.LATE_COMMIT;
import static io.trivet.raft.model.ShardStep.LEARN;
import static io.trivet.raft.model.ShardStep.POWER_CUT;
import static io.trivet.raft.model.ShardStep.RAISE_FLOOR;
import static io.trivet.raft.model.ShardStep.REBOOT;
import static io.trivet.raft.model.ShardStep.RELEASE;
import static io.trivet.raft.model.ShardStep.REPAIR;
import static io.trivet.raft.model.ShardStep.RESUME;
import static io.trivet.raft.model.ShardStep.RETIRE;
import static io.trivet.raft.model.ShardStep.RETURN;
import static io.trivet.raft.model.ShardStep.REVOKE_VOTE;
import static io.trivet.raft.model.ShardStep.SET_COPY;
import static io.trivet.raft.model.ShardStep.SET_VOTER;
import static io.trivet.raft.model.ShardStep.SHRINK;
import static io.trivet.raft.model.ShardStep.SUSPECT;
import static io.trivet.raft.model.ShardStep.WIPE;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.WritePolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The model check of moves, repairs and changes of the number of copies. Each search checks every
/// [Property], and each test names steps that must have occurred in it.
final class MoveModelTest {

  @Test
  void movesThePrimaryUnderAWrite() {
    assertThat(exhaust(Scenario.of(4, "ABc", "BDc").withWrites(1)))
        .contains(RELEASE, RETIRE, DELETE_COPY, DELETE_VOTE);
  }

  @Test
  void changesTheTargetOfAMoveAtEveryStep() {
    assertThat(exhaust(Scenario.of(5, "ABc", "ADc", "AEc"))).contains(REVOKE_VOTE);
  }

  @Test
  @Tag("model")
  void reachesEveryIntent() {
    assertThat(exhaust(Scenario.of(5, "ABc", ANY_MEMBERS))).contains(SET_COPY, SET_VOTER, RETIRE);
  }

  @Test
  @Tag("model")
  void reachesEveryIntentFromEveryStepOfAMove() {
    Scenario usual = Scenario.of(4, "ABc", "ADc", ANY_MEMBERS);
    assertThat(exhaust(usual, Scenario.of(4, "ABc", ANY_MEMBERS, ANY_MEMBERS)))
        .contains(REVOKE_VOTE);
  }

  @Test
  @Tag("model")
  void survivesAnyOneFault() {
    Scenario move = Scenario.of(4, "ABc", "ADc").withAnyFault();
    assertThat(exhaust(move, move.withWrites(1)))
        .containsAll(ShardStep.of(ShardStep.Kind.FAULT))
        .contains(LATE_COMMIT, RESUME, REPAIR, RETURN);
  }

  @Test
  @Tag("model")
  void movesASoleCopyUnderAnyOneFault() {
    assertThat(exhaust(Scenario.of(4, "Abc", "Dbc").withWrites(1).withAnyFault()))
        .contains(RELEASE, DIE, POWER_CUT);
  }

  /// The shard loses no write before and after the move, whatever its policy, so it must lose none
  /// in between.
  @Test
  @Tag("model")
  void movesASoleCopyWithoutLossUnderWritePolicyPrimary() {
    Scenario move =
        Scenario.of(4, "Abc", "Dbc").withPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1);

    assertThat(exhaust(move.withWrites(1).withFaults(1, REBOOT, POWER_CUT))).contains(POWER_CUT);
  }

  @Test
  @Tag("model")
  void losesNoWriteWhenANodeDiesWhileThePrimaryMoves() {
    Scenario move = Scenario.of(4, "ABc", "BDc").withWrites(1);
    assertThat(exhaust(move.withFaults(1, DIE), move.withAnyFault())).contains(REPAIR, SHRINK);
  }

  @Test
  @Tag("model")
  void replacesTwoMembersThoughANodeDies() {
    assertThat(exhaust(Scenario.of(5, "ABc", "CDE").withFaults(1, DIE))).contains(REPAIR, SET_COPY);
  }

  @Test
  @Tag("model")
  void resumesAfterAPowerCutAtEveryStep() {
    assertThat(exhaust(Scenario.of(4, "ABc", "ADc").withWrites(1).withFaults(1, POWER_CUT)))
        .contains(RESUME);
  }

  /// A retirement whose outcome is unknown meets the removal of a standby, or a failover.
  @Test
  @Tag("model")
  void lateProposalsMeetChangesOfTheInSyncSet() {
    assertThat(exhaust(Scenario.of(4, "ABc", "ADc").withFaults(2, DELAY, SUSPECT)))
        .contains(LATE_COMMIT, SUSPECT, RAISE_FLOOR);
  }

  @Test
  @Tag("model")
  void laggingNodeIsEnlistedTwice() {
    assertThat(exhaust(Scenario.of(4, "ABc", "ADc", "ABc", "ADc").withFaults(1, LAG)))
        .contains(LEARN, DELETE_VOTE);
  }

  @Test
  @Tag("model")
  void changesTheNumberOfCopies() {
    Scenario scenario =
        Scenario.of(3, "ABc", "ABC", "Abc")
            .withWrites(1)
            .withFaults(1, DIE, REBOOT, POWER_CUT, DELAY, WIPE);
    assertThat(exhaust(scenario)).contains(SET_COPY, SET_VOTER, REPAIR, RESUME);
  }

  @Test
  @Tag("model")
  void movesUnderWritePolicyPrimary() {
    Scenario move =
        Scenario.of(4, "ABc", "BDc").withPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1);
    assertThat(exhaust(move.withWrites(1).withFaults(1, REBOOT))).contains(RELEASE, REBOOT);
  }

  @Test
  @Tag("model")
  void movesWithTwoFsyncedCopiesRequired() {
    Scenario move =
        Scenario.of(4, "ABc", "ADc").withPolicy(WritePolicy.IN_SYNC, AckLevel.SYNCED, 2);
    assertThat(exhaust(move.withWrites(1).withFaults(1, WIPE, DELAY))).contains(WIPE, RETIRE);
  }

  /// An absent copy makes room for a wanted one, and for nothing else.
  @Test
  @Tag("model")
  void keepsTheCopiesThatMinInSyncNeeds() {
    for (String wanted : new String[] {"Ade", "AdE"}) {
      Scenario move =
          Scenario.of(5, "ABc", wanted).withPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
      assertThat(exhaust(move.withFaults(1, DIE))).contains(DIE, RETIRE);
    }
  }
}
