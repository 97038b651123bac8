package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogProgressTest {

  private static final long APPLIED = 1_000;
  private static final long TOLD = 2_000;

  private boolean follows;

  @Test
  void countsNothingUnappliedIfThePrimaryBeginsToFollowBetweenTwoLooks() {
    LogProgress progress =
        new LogProgress(null, () -> look(APPLIED, TOLD), () -> look(Long.MAX_VALUE, APPLIED));

    assertThat(progress.committedSequence()).isEqualTo(APPLIED);
  }

  /// The node is primary at the first look only.
  private long look(long asPrimary, long asStandby) {
    long seen = follows ? asStandby : asPrimary;
    follows = true;
    return seen;
  }
}
