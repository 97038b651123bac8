package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.trivet.testing.TestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Corrupts one copy of a simulated group in every way: each kind of file, with a flipped bit, a
/// zeroed sector, truncation, deletion and an older directory, in each start order (I6, I7, I35,
/// I37).
///
/// By default each kind of file meets each corruption in one of the start orders.
/// `-Dtrivet.seeds=N` also runs the first N trials, which cycle through all combinations.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class CorruptionSweepTest {
  /// In real time; a trial takes about a second. Simulated time stands still while one blocks.
  private static final Duration TRIAL_LIMIT = Duration.ofMinutes(1);

  /// Seeds that have failed. 190 prunes a segment that was deleted under the running member.
  private static final long[] REGRESSIONS = {160, 190, 509, 650, 872};

  @Test
  void losesNothingAndRegainsRedundancyWithoutAnOperator() {
    List<String> failures = new ArrayList<>();
    long trials = 0;
    long setAside = 0;
    for (long seed : seeds()) {
      trials++;
      try {
        setAside += run(seed, SimPlant.NONE);
      } catch (AssertionError e) {
        failures.add(e.getMessage());
      }
    }
    assertThat(String.join("\n", failures)).isEmpty();
    System.out.printf("%,d trials, %,d copies set aside%n", trials, setAside);
    assertThat(TestSeeds.isReplay() || setAside > 0).isTrue();
  }

  /// The stride has no factor in common with the number of pairs of file and corruption.
  private static TestSeeds seeds() {
    int stride = CorruptionTrial.Order.values().length;
    LongStream sample =
        LongStream.iterate(0, seed -> seed < CorruptionTrial.COMBINATIONS, seed -> seed + stride);
    return TestSeeds.required(0)
        .withRegressions(LongStream.concat(LongStream.of(REGRESSIONS), sample).toArray());
  }

  /// The logs reach back to the start here, so each copy can be rebuilt from the other's log.
  @Test
  void twoCorruptCopiesAreReplacedOneAfterTheOther() {
    for (long seed = 0; seed < 3; seed++) {
      CorruptionTrial trial = new CorruptionTrial(seed, SimPlant.NONE);
      assertThat(play(seed, trial::runOnBoth)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void corruptLastCopyKeepsItsLogUntilTheOtherHasCaughtUp(boolean isKnown) {
    for (long seed = 0; seed < 3; seed++) {
      CorruptionTrial trial = new CorruptionTrial(seed, SimPlant.NONE);
      assertThat(play(seed, () -> trial.runOnLastCopy(isKnown))).isOne();
    }
  }

  @Test
  void soundLastCopyPrunesItsLogAfterAScrubPass() {
    for (long seed = 0; seed < 3; seed++) {
      CorruptionTrial trial = new CorruptionTrial(seed, SimPlant.NONE);
      assertThat(play(seed, trial::runOnSoundLastCopy)).isZero();
    }
  }

  /// Under `always` the WAL is written off the event loop, and the frames leave a moment later.
  @Test
  void framesLeaveBeforeTheLogEndMarkIsWrittenAndCommitsFollowIt() {
    int sentFirst = 0;
    for (long seed = 0; seed < 6; seed++) {
      CorruptionTrial trial = new CorruptionTrial(seed, SimPlant.NONE);
      sentFirst += play(seed, trial::watchLogEndMark);
    }
    System.out.printf("%,d batches were sent before their mark%n", sentFirst);
    assertThat(sentFirst).isPositive();
  }

  /// Otherwise a copy would take corruption for a torn tail after a power cut, and stay eligible.
  @Test
  void bothCopiesDurablyRecordTheirPeerRightAfterAnAdmission() {
    int checked = 0;
    for (long seed = 0; seed < 8; seed++) {
      CorruptionTrial trial = new CorruptionTrial(seed, SimPlant.NONE);
      checked += play(seed, trial::cutPowerAfterAdmission);
    }
    assertThat(checked).isPositive();
  }

  /// The positive control.
  @Test
  void startThatOverlooksALossIsConvicted() {
    SimPlant plant = SimPlant.CORRUPTION_GOES_UNNOTICED;
    assertThat(SimSeeds.conviction(plant, 0, 50, (bug, n) -> run(CorruptionTrial.atWalEnd(n), bug)))
        .containsAnyOf("I4", "I7", "I18", "I24");
  }

  private static int run(long seed, SimPlant plant) {
    return play(seed, () -> new CorruptionTrial(seed, plant).run());
  }

  private static int play(long seed, SimSeeds.Play<Integer> trial) {
    return SimSeeds.run(
        CorruptionSweepTest.class, seed, () -> assertTimeoutPreemptively(TRIAL_LIMIT, trial::run));
  }
}
