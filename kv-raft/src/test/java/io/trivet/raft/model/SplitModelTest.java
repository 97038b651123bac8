package io.trivet.raft.model;

import static io.trivet.raft.model.Scenario.CANCEL_SPLIT;
import static io.trivet.raft.model.Scenario.SPLIT;
import static io.trivet.raft.model.ShardSearch.exhaust;
import static io.trivet.raft.model.ShardStep.ABORT_SPLIT;
import static io.trivet.raft.model.ShardStep.BOOTSTRAP_CHILD;
import static io.trivet.raft.model.ShardStep.CLEAR_SPLIT;
import static io.trivet.raft.model.ShardStep.CRASH;
import static io.trivet.raft.model.ShardStep.DELAY;
import static io.trivet.raft.model.ShardStep.DIE;
import static io.trivet.raft.model.ShardStep.DISCARD_CLONE;
import static io.trivet.raft.model.ShardStep.FORCE;
import static io.trivet.raft.model.ShardStep.LAG;
import static io.trivet.raft.model.ShardStep.LATE_COMMIT;
import static io.trivet.raft.model.ShardStep.MISS_MAP;
import static io.trivet.raft.model.ShardStep.POWER_CUT;
import static io.trivet.raft.model.ShardStep.PUBLISH_CHILD;
import static io.trivet.raft.model.ShardStep.REBOOT;
import static io.trivet.raft.model.ShardStep.REMOVE_CHILD;
import static io.trivet.raft.model.ShardStep.RESUME;
import static io.trivet.raft.model.ShardStep.RETIRE;
import static io.trivet.raft.model.ShardStep.SET_COPY;
import static io.trivet.raft.model.ShardStep.SUSPECT;
import static io.trivet.raft.model.ShardStep.WIPE;
import static io.trivet.raft.model.ShardStep.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.WritePolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The model check of a split, with parent, clones and child. Each search checks every [Property],
/// and each test names steps that must have occurred in it.
final class SplitModelTest {
  private static final Scenario PAIR = Scenario.of(3, "ABc", SPLIT);

  @Test
  void splitsUnderAWrite() {
    assertThat(exhaust(PAIR.withWrites(1))).contains(BOOTSTRAP_CHILD, PUBLISH_CHILD, CLEAR_SPLIT);
  }

  @Test
  @Tag("model")
  void writesOnBothSidesOfTheSplit() {
    assertThat(exhaust(PAIR.withWrites(2), PAIR.withWrites(3))).contains(WRITE, CLEAR_SPLIT);
  }

  @Test
  @Tag("model")
  void splitWithUnknownOutcomeMeetsAPromotion() {
    assertThat(exhaust(PAIR.withWrites(1).withFaults(1, DELAY)))
        .contains(LATE_COMMIT, DISCARD_CLONE);
  }

  @Test
  @Tag("model")
  void lateProposalsMeetForcedFailovers() {
    assertThat(exhaust(PAIR.withFaults(2, DELAY, FORCE, SUSPECT))).contains(LATE_COMMIT, FORCE);
  }

  @Test
  @Tag("model")
  void lateProposalsMeetAPowerCut() {
    assertThat(exhaust(PAIR.withFaults(2, DELAY, POWER_CUT))).contains(LATE_COMMIT, RESUME);
  }

  @Test
  @Tag("model")
  void clonesKeepEveryWriteThroughAPowerCut() {
    assertThat(exhaust(PAIR.withWrites(1).withFaults(1, POWER_CUT))).contains(RESUME);
  }

  @Test
  @Tag("model")
  void survivesTheLossOfOneNodeOrDisk() {
    assertThat(exhaust(PAIR.withFaults(1, DIE, WIPE, REBOOT), PAIR.withAnyFault()))
        .contains(DIE, WIPE, REBOOT, ABORT_SPLIT, SET_COPY);
  }

  @Test
  @Tag("model")
  void splitsUnderWritePolicyPrimary() {
    Scenario split = PAIR.withPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1).withWrites(1);
    assertThat(exhaust(split.withFaults(1, SUSPECT), split.withFaults(1, SUSPECT, REBOOT)))
        .contains(SUSPECT, DISCARD_CLONE);
  }

  @Test
  @Tag("model")
  void splitsASoleCopyUnderAnyOneFault() {
    assertThat(exhaust(Scenario.of(3, "Abc", SPLIT).withWrites(1).withAnyFault()))
        .contains(CRASH, POWER_CUT);
  }

  @Test
  @Tag("model")
  void splitsThreeCopies() {
    Scenario split =
        Scenario.of(3, "ABC", SPLIT).withPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
    assertThat(exhaust(split.withFaults(1, DELAY))).contains(LATE_COMMIT, CLEAR_SPLIT);
  }

  @Test
  @Tag("model")
  void isCancelledAtEveryStepAndPlannedAgain() {
    Scenario scenario = Scenario.of(3, "ABc", SPLIT, CANCEL_SPLIT, SPLIT);
    assertThat(exhaust(scenario.withFaults(1, DELAY, LAG, MISS_MAP, CRASH)))
        .contains(ABORT_SPLIT, REMOVE_CHILD);
  }

  /// The node that the shard leaves still has a clone of the aborted child.
  @Test
  @Tag("model")
  void movesBetweenAnAbortedSplitAndTheNext() {
    assertThat(exhaust(Scenario.of(4, "ABc", SPLIT, CANCEL_SPLIT, "ADc", SPLIT)))
        .contains(RETIRE, DISCARD_CLONE);
  }

  @Test
  @Tag("model")
  void waitsForAnOpenMove() {
    assertThat(exhaust(Scenario.of(4, "ABc", "ADc", SPLIT).withFaults(1, MISS_MAP)))
        .contains(RETIRE, CLEAR_SPLIT);
  }
}
