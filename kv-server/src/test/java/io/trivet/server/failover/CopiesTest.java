package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.agent.HandOver;
import io.trivet.server.replication.Transfers;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.VerifyControl;
import io.trivet.storage.log.GroupLog;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulated groups of one and of three copies (I7, I25, I37).
@ExtendWith(SimSeeds.class)
final class CopiesTest {
  private static final TestSeeds SEEDS = TestSeeds.required(2);

  /// [SimWatch] checks at each answer that a sole copy has synced the write.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void losesNothingAndServesAgain(int copies) {
    assertThat(SEEDS.stream().map(seed -> answers(seed, copies)).sum()).isPositive();
  }

  @Test
  void plannedFailoverPromotesTheNamedStandby() {
    SimScene.play(
        CopiesTest.class,
        3,
        scene -> {
          for (int place : new int[] {1, 0, 1}) {
            NodeId named = scene.standbys().get(place).id;
            int epoch = scene.config().epoch();
            var request = new FailoverControl.Request(named, 5_000, false);
            scene.await(
                "the failover's start",
                () ->
                    scene.primary().access().failovers().begin(request)
                        == FailoverControl.Answer.BEGUN);
            scene.await("a new epoch", () -> scene.config().epoch() > epoch);

            assertThat(scene.config().primary()).isEqualTo(named);
            scene.awaitAllInSync();
          }
        });
  }

  @Test
  void plannedFailoverHoldsCommandsBeyondItsTimeoutOnceItReleases() {
    SimScene.play(
        CopiesTest.class,
        2,
        scene -> {
          SimServer primary = scene.primary();
          var _ = primary.access().failovers().begin(new FailoverControl.Request(null, 400, false));
          scene.simulation.await(
              MS / 100,
              400 * MS,
              () -> primary.access().facts().failover() == GroupFacts.Failover.HANDING_OVER,
              () -> "no release");

          primary.machine().pause(600 * MS);
          scene.simulation.pass(500 * MS);

          assertThat(primary.isPaused()).isTrue();
          scene.await("the end of the hold", () -> !primary.isPaused());
        });
  }

  @Test
  void finalStepIsTakenWhenEveryCopyHasSyncedTheDrainedLog() {
    SimScene.play(
        CopiesTest.class,
        3,
        scene -> {
          SimServer primary = scene.primary();
          primary.changePolicy(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
          scene.await("the policy", () -> scene.config().ackLevel() == AckLevel.WRITTEN);
          scene.simulation.pass(200 * MS);
          RefusedStep step = new RefusedStep(scene, true);

          assertThat(primary.endEpochWith(step, 400)).isEqualTo(FailoverControl.Answer.BEGUN);
          scene.await("the end of the attempt", () -> !step.reasons.isEmpty());

          assertThat(step.taken).isPositive();
          assertThat(primary.isPaused()).isFalse();
        });
  }

  @Test
  void serviceResumesWhenTheFinalStepIsNotReadyInTime() {
    SimScene.play(
        CopiesTest.class,
        1,
        scene -> {
          RefusedStep step = new RefusedStep(scene, false);
          int epoch = scene.config().epoch();

          assertThat(scene.primary().endEpochWith(step, 400))
              .isEqualTo(FailoverControl.Answer.BEGUN);
          scene.await("the end of the attempt", () -> !step.reasons.isEmpty());
          long answers = scene.group.watch.answers();
          scene.await("more answers", () -> scene.group.watch.answers() > answers);

          assertThat(step.reasons).containsExactly("the step is not ready");
          assertThat(step.taken).isZero();
          assertThat(scene.config().epoch()).isEqualTo(epoch);
        });
  }

  @Test
  void corruptStandbyLeavesTheInSyncSetBeforeItFallsSilent() {
    SimScene.play(
        CopiesTest.class,
        2,
        scene -> {
          SimCopy standby = scene.standbys().getFirst();
          standby.isCorrupted = true;
          standby.health.found(new IOException("a block is corrupt"));

          scene.await("the withdrawal", () -> standby.health.state() != CopyHealth.State.CORRUPT);

          assertThat(scene.config().inSync().contains(standby.id)).isFalse();
          scene.await("a new copy", () -> standby.setAside == 1);
        });
  }

  @Test
  void verificationWaitsForEveryStandby() {
    SimScene.play(
        CopiesTest.class,
        3,
        scene -> {
          VerifyControl control = scene.primary().access().verifications();
          SimCopy slow = scene.standbys().getLast();
          slow.appliesFromNs = scene.group.world.nowNs() + 1_700 * MS;
          scene.await( // one that is due already would not wait
              "the slow standby's last step",
              () -> scene.group.world.nowNs() > slow.appliesFromNs - 1_500 * MS);

          assertThat(control.begin(0, 9)).isEqualTo(VerifyControl.Answer.BEGUN);
          scene.await("the result", () -> control.report().state() != VerifyControl.State.RUNNING);

          assertThat(control.report().state()).isEqualTo(VerifyControl.State.EQUAL);
          assertThat(control.report().standbys()).hasSize(2);
          assertThat(scene.group.world.nowNs()).isGreaterThan(slow.appliesFromNs);
        });
  }

  @Test
  void copyIsNeededForTheArchiveOnlyWhileNoOtherReachesBackToIt() {
    NodeId old = new NodeId("n1");
    NodeId movedIn = new NodeId("n2");
    Map<NodeId, Long> firstSequences = Map.of(old, 100L, movedIn, 500L);

    assertThat(LongStream.of(MemberData.NO_ARCHIVE, 0, 99, 100, 499, 500))
        .filteredOn(archived -> StandbyProgress.isOnlySource(old, firstSequences, archived))
        .containsExactly(0L, 100L, 499L);
    assertThat(LongStream.of(0, 499, 500))
        .noneMatch(archived -> StandbyProgress.isOnlySource(movedIn, firstSequences, archived));
  }

  @Test
  void copyThatWasMovedInTakesOverOnlyWhenItCanContinueTheArchive() {
    assertThat(LongStream.of(MemberData.NO_ARCHIVE, 0, 99, 100, 499, 500))
        .filteredOn(archived -> StandbyProgress.leavesArchiveGap(100, 500, archived))
        .containsExactly(0L, 100L, 499L);
  }

  private static long answers(long seed, int copies) {
    return SimSeeds.run(
        CopiesTest.class,
        seed,
        () -> {
          Simulation simulation = Simulation.ofGroup(seed, SimPlant.NONE, copies);
          simulation.group().transferImages(Transfers.UNLIMITED);
          simulation.run(() -> {});
          return simulation.watch().answers();
        });
  }

  /// Checks what it is promised, and changes nothing.
  private static final class RefusedStep implements FinalStep {
    final List<String> reasons = new ArrayList<>();
    int taken;
    private final SimScene scene;
    private final boolean isReady;

    RefusedStep(SimScene scene, boolean isReady) {
      this.scene = scene;
      this.isReady = isReady;
    }

    @Override
    public boolean isReady(long endSequence) {
      assertThat(scene.primary().isPaused()).as("held until the last look").isTrue();
      return isReady;
    }

    @Override
    public void take(long endSequence, Consumer<HandOver> done) {
      taken++;
      assertThat(scene.primary().holdsAnswers()).isFalse();
      for (SimCopy copy : scene.group.copies()) {
        GroupLog log = Objects.requireNonNull(copy.server()).storage().log();
        assertThat(log.durableSequence()).isGreaterThanOrEqualTo(endSequence);
      }
      scene.primary().after(0, () -> done.accept(HandOver.REFUSED));
    }

    @Override
    public void abandoned(String reason) {
      reasons.add(reason);
    }
  }
}
