package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a leader that checks every 150 ms adds to its timeout.
final class OwnPauseTest {
  private long nowNs = -1_000_000_000; // a monotonic clock may start anywhere
  private final OwnPause pause = new OwnPause(nowNs);

  @Test
  void punctualChecksCountAllSilence() {
    assertThat(checksAfterMs(150, 151, 180, 0, 150)).containsOnly(0);
  }

  /// The library repeats a failed check at once, under another lock.
  @Test
  void pauseIsNotCountedUntilThePeersCouldAnswer() {
    assertThat(checksAfterMs(150, 340, 0, 150, 150)).containsExactly(0, 340, 340, 340, 0);
  }

  @Test
  void leaderThatIsAlwaysLateStillNoticesALostMajority() {
    assertThat(checksAfterMs(200, 200, 200, 200)).containsOnly(200);
  }

  private int[] checksAfterMs(int... gapsMs) {
    return IntStream.of(gapsMs)
        .map(ms -> pause.check(150, nowNs += TimeUnit.MILLISECONDS.toNanos(ms)))
        .toArray();
  }
}
