package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rates are in bytes per millisecond.
final class ApplyThrottleTest {
  private static final int WINDOW_BYTES = 8_000_000;

  private final ApplyThrottle throttle = new ApplyThrottle();
  private int frameBytes = 100;
  private int applyEveryMs = 1;
  private long nowMs = -5_000; // a monotonic clock may start anywhere
  private long written;
  private long appended;
  private long applied;
  private long holdMs;
  private long longestHoldMs;

  @Test
  void holdsNothingWhileTheApplierKeepsUp() {
    applyEveryMs = 200;

    run(10_000, 100_000, 110_000);

    assertThat(longestHoldMs).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 400})
  void slowApplierStaysBusyWithASmallBacklog(int stepMs) {
    applyEveryMs = stepMs;
    run(20_000, 5_000, 1_000);
    long before = applied;

    for (int i = 0; i < 100; i++) {
      run(100, 5_000, 1_000);
      assertThat(appended - applied).isLessThan(1_000 * 700);
    }
    assertThat(applied - before).isGreaterThan(1_000 * 9_000);
  }

  @Test
  void largeBacklogDrainsWhileWritesContinue() {
    written = 20_000_000;
    appended = written;
    run(1_000, 5_000, 1_000);
    long before = appended;

    run(10_000, 5_000, 1_000);

    assertThat(appended - before).isBetween(4_900_000L, 5_100_000L);
  }

  @Test
  void backlogIsGoneAfterTwiceItsApplyTime() {
    written = 20_000_000;
    appended = written;

    run(2 * (20_000 + 2_000), 5_000, 1_000); // the first 500 ms are not throttled

    assertThat(appended - applied).isLessThan(1_000_000);
  }

  /// As one does that waits for checkpoints to free memory.
  @ParameterizedTest
  @CsvSource({"300, 600", "1000, 1000", "500, 3000", "4000, 4000"})
  void applierThatStallsOftenDoesNotFallBehind(int workMs, int stallMs) {
    run(1_000, 5_000, 1_000);

    for (int ms = 0; ms < 120_000; ms += workMs + stallMs) {
      run(stallMs, 5_000, 0);
      run(workMs, 5_000, 1_000);
    }

    assertThat(appended - applied).isLessThan(1_500_000);
  }

  @Test
  void writesContinueAtHalfTheUsualRateDuringAStall() {
    run(5_000, 5_000, 1_000);
    run(500, 5_000, 0);
    long before = appended;

    run(2_000, 5_000, 0);

    assertThat(appended - before).isBetween(950_000L, 1_050_000L);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 1_000, 1_500})
  void applierThatIsLateButFastIsNotStarved(int stepMs) {
    run(5_000, 5_000, 1_000);
    applyEveryMs = stepMs;

    run(60_000, 5_000, 50_000);

    assertThat(appended).isEqualTo(written);
  }

  /// As one does on a failing disk.
  @Test
  void applierThatCrawlsEndsTheThrottle() {
    run(5_000, 5_000, 1_000);
    run(10_000, 5_000, 1);
    longestHoldMs = 0;

    run(10_000, 5_000, 1);

    assertThat(longestHoldMs).isZero();
  }

  /// As after a time outside the in-sync set.
  @Test
  void backlogThatBypassedTheThrottleDoesNotStopTheWrites() {
    run(5_000, 5_000, 1_000);
    written += 20_000_000;
    appended = written;
    run(250, 5_000, 1_000);
    long before = appended;

    run(1_000, 5_000, 1_000);

    assertThat(appended - before).isBetween(450_000L, 550_000L);
  }

  @Test
  void largeFramesNeverStopTheAcknowledgements() {
    frameBytes = 500_000;

    run(10_000, 50_000, 100);

    assertThat(longestHoldMs).isBetween(1L, 50L);
  }

  @Test
  void stalledApplierNeverStartsTheThrottle() {
    run(10_000, 5_000, 0);

    assertThat(longestHoldMs).isZero();
  }

  @Test
  void applierThatStallsEndsTheThrottleUntilItResumes() {
    run(5_000, 5_000, 1_000);
    assertThat(appended).isLessThan(written);

    run(5_251, 5_000, 0);
    longestHoldMs = 0;
    run(5_000, 5_000, 0);
    assertThat(longestHoldMs).isZero();
    assertThat(appended).isEqualTo(written);

    run(1_000, 5_000, 1_000);
    assertThat(appended).isLessThan(written);
  }

  @Test
  void endsWhenTheApplierKeepsUpAgain() {
    run(5_000, 5_000, 1_000);
    assertThat(throttle.isIdle(0)).isFalse();

    run(2_000, 5_000, 50_000);

    assertThat(throttle.isIdle(appended - applied)).isTrue();
    assertThat(appended).isEqualTo(written);
  }

  private void run(int durationMs, int writeRate, int applyRate) {
    for (int i = 0; i < durationMs; i++) {
      nowMs++;
      if (nowMs % applyEveryMs == 0) {
        applied = Math.min(appended, applied + (long) applyRate * applyEveryMs);
      }
      written = Math.min(written + writeRate, appended + WINDOW_BYTES);
      int offered = (int) (written - appended) / frameBytes * frameBytes;
      if (offered > 0) {
        offer(offered);
      }
    }
  }

  private void offer(int bytes) {
    int allowed =
        throttle.isIdle(appended - applied)
            ? bytes
            : throttle.allowedBytes(bytes, appended, applied, nowMs * MS);
    appended += Math.ceilDiv(allowed, frameBytes) * frameBytes;
    holdMs = allowed == 0 ? holdMs + 1 : 0;
    longestHoldMs = Math.max(longestHoldMs, holdMs);
  }
}
