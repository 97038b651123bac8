package io.trivet.server.replication;

import static io.trivet.storage.time.Clock.NS_PER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.replication.SessionProgress.Backlog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rates are in bytes per millisecond.
final class BacklogWatchTest {
  private static final int BEAT_MS = 250;

  private final BacklogWatch watch = new BacklogWatch();
  private long nowMs = -5_000; // a monotonic clock may start anywhere
  private long applied = 1L << 40;
  private long written = applied;

  @ParameterizedTest
  @ValueSource(longs = {100, 200_000})
  void oneSecondOfWorkIsTheLimitAtAnyRate(long rate) {
    written += 500 * rate;
    assertThat(run(2_000, rate, rate)).isEqualTo(Backlog.SMALL);

    written += 1_000 * rate;
    assertThat(run(2_000, rate, rate)).isEqualTo(Backlog.LARGE);
  }

  @Test
  void whatWasAppliedBeforeTheSessionIsNoRate() {
    written += 1 << 20;

    assertThat(watch.judge(written, applied)).isEqualTo(Backlog.LARGE);
    assertThat(run(BEAT_MS, 0, 0)).isEqualTo(Backlog.LARGE);
  }

  @Test
  void standbyThatGainsIsGivenTime() {
    written += 30_000_000;

    assertThat(run(20_000, 500, 1_000)).isEqualTo(Backlog.LARGE);
    assertThat(run(40_000, 500, 1_000)).isEqualTo(Backlog.SMALL);
  }

  @Test
  void standbyThatDoesNotGainHasAPersistentBacklog() {
    written += 30_000_000;

    assertThat(run(4_000, 1_100, 1_000)).isEqualTo(Backlog.LARGE);
    assertThat(run(2_000, 1_100, 1_000)).isEqualTo(Backlog.PERSISTENT);
  }

  private Backlog run(int durationMs, long writeRate, long applyRate) {
    for (int ms = 0; ms < durationMs; ms += BEAT_MS) {
      nowMs += BEAT_MS;
      written += writeRate * BEAT_MS;
      applied = Math.min(written, applied + applyRate * BEAT_MS);
      watch.sample(written, written, applied, nowMs * NS_PER_MS);
    }
    return watch.judge(written, applied);
  }
}
