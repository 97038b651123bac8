package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// What counts as a slow disk.
final class ReadTimesTest {
  private final ReadTimes times = new ReadTimes();

  @Test
  void threadsFollowTheRatioOfWaitingToWorkAndFallBack() {
    add(200, 525_000, 25_000);
    assertThat(times.threadsPerProcessor()).isEqualTo(21);
    add(200, 100_000, 25_000);
    assertThat(times.threadsPerProcessor()).isBetween(4, 5);
    add(32, 10_000, 10_000);
    assertThat(times.isSlow()).isFalse();
  }

  @Test
  void longReadsThatUseTheProcessorAreNoSlowDisk() {
    add(100, 5_000_000, 4_000_000);
    assertThat(times.isSlow()).isFalse();
  }

  @Test
  void occasionalPreemptionIsNoSlowDisk() {
    for (int i = 0; i < 20; i++) {
      add(15, 10_000, 10_000);
      add(1, 20_000_000, 10_000);
      assertThat(times.isSlow()).isFalse();
    }
  }

  @Test
  void processorTimeIsMeasuredOnlyAfterALongRead() {
    add(100, 20_000, 20_000);
    assertThat(times.needsCpuTime()).isFalse();
    add(1, 500_000, 500_000);
    add(15, 20_000, 20_000);
    assertThat(times.needsCpuTime()).isTrue();
    add(1, 20_000, 20_000);
    assertThat(times.needsCpuTime()).isFalse();
  }

  private void add(int reads, long elapsedNs, long cpuNs) {
    for (int i = 0; i < reads; i++) {
      times.add(elapsedNs, cpuNs);
    }
  }
}
