package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import org.junit.jupiter.api.Test;

class PaceTest {
  private final SettableClock clock = new SettableClock();
  private final Pace pace = new Pace(1_000, clock);

  @Test
  void eachWaitsForTheBytesOfAllBeforeIt() {
    assertThat(pace.reserve(500)).isZero();
    assertThat(pace.reserve(250)).isEqualTo(500 * Clock.NS_PER_MS);
    clock.advanceMs(100);
    assertThat(pace.reserve(1)).isEqualTo(650 * Clock.NS_PER_MS);
  }

  @Test
  void aRestIsFourTimesTheWorkButNotAfterAPause() {
    long startNs = pace.nowNs();
    clock.advanceMs(10);
    assertThat(pace.restNs(startNs)).isEqualTo(40 * Clock.NS_PER_MS);
    clock.advanceMs(600_000);
    assertThat(pace.restNs(startNs)).isEqualTo(30_000 * Clock.NS_PER_MS);
  }

  @Test
  void aRateAboveTheUsualOneShortensTheRests() {
    Pace hasty = new Pace(8 * Pace.USUAL_BYTES_A_SECOND, clock);
    long startNs = hasty.nowNs();
    clock.advanceMs(10);
    assertThat(hasty.restNs(startNs)).isEqualTo(5 * Clock.NS_PER_MS);
  }

  @Test
  void timeWithoutBytesGivesNoBurst() {
    clock.advanceMs(60_000);
    assertThat(pace.reserve(1_000)).isZero();
    assertThat(pace.reserve(1_000)).isEqualTo(1_000 * Clock.NS_PER_MS);
  }
}
