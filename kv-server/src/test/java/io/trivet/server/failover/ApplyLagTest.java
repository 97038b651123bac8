package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.view.GroupFacts.Lag;
import org.junit.jupiter.api.Test;

final class ApplyLagTest {
  private static final long MS = 1_000_000;

  private final ApplyLag lag = new ApplyLag();

  @Test
  void isUnknownBeforeAPrimaryWasHeard() {
    lag.applied(1, 500);
    assertThat(lag.at(500, 9 * MS)).isEqualTo(Lag.UNKNOWN);
  }

  @Test
  void whatIsShownIsAsOldAsTheLastWordThatIsApplied() {
    lag.told(1, 100, 10 * MS);
    lag.applied(1, 100);
    assertThat(lag.at(100, 10 * MS)).isEqualTo(new Lag(0, 0));
    assertThat(lag.at(100, 60 * MS)).isEqualTo(new Lag(0, 50));
  }

  @Test
  void aPrimaryThatIsAlwaysALittleAheadIsNoGrowingLag() {
    for (int ms = 1; ms < 1000; ms++) {
      lag.told(1, 100L * ms, ms * MS);
      lag.applied(1, 100L * ms - 1);
    }
    Lag seen = lag.at(99_899, 999 * MS);
    assertThat(seen.bytes()).isEqualTo(1);
    assertThat(seen.ms()).isLessThanOrEqualTo(3);
  }

  @Test
  void ageOfAStandbyThatStaysBehindIsHardlyMoreThanItsLag() {
    for (int ms = 1; ms < 60_000; ms++) {
      lag.told(1, 100L * ms, ms * MS);
      lag.applied(1, 100L * (ms - 3_000));
      if (ms > 3_000) {
        assertThat(lag.ageMs(ms * MS)).isBetween(3_000L, 3_250L);
      }
    }
  }

  @Test
  void standbyThatHasCaughtUpAfterDaysIsAsOldAsTheLastWord() {
    long lastMs = 1L << 30;
    for (long ms = 1; ms < lastMs; ms += 1 + ms / 100) {
      lag.told(1, ms, ms * MS);
    }
    lag.told(1, lastMs, lastMs * MS);
    lag.applied(1, 1);
    assertThat(lag.ageMs(lastMs * MS)).isEqualTo(lastMs - 1);
    lag.applied(1, lastMs);
    assertThat(lag.ageMs(lastMs * MS)).isZero();
  }

  @Test
  void whatAFormerPrimaryToldIsNotWaitedFor() {
    lag.told(1, 900, 10 * MS);
    lag.told(2, 100, 500 * MS);
    lag.told(1, 901, 501 * MS);
    lag.applied(2, 100);
    assertThat(lag.at(100, 510 * MS)).isEqualTo(new Lag(0, 10));
  }

  @Test
  void growsWhileNothingIsApplied() {
    lag.told(1, 100, 10 * MS);
    lag.applied(1, 100);
    lag.told(1, 200, 20 * MS);
    lag.told(1, 900, 1020 * MS);
    assertThat(lag.at(100, 1020 * MS)).isEqualTo(new Lag(800, 1010));
  }

  @Test
  void whatIsShownHasNoAgeBeforeItIsThePrimarys() {
    lag.told(2, 100, 10 * MS);
    lag.applied(1, 100); // of its own
    assertThat(lag.ageMs(20 * MS)).isEqualTo(Long.MAX_VALUE);
    assertThat(lag.at(100, 20 * MS)).isEqualTo(new Lag(0, 10));
    lag.applied(2, 100);
    assertThat(lag.ageMs(20 * MS)).isEqualTo(10);
  }
}
