package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.time.SettableClock;
import org.junit.jupiter.api.Test;

/// How often the kernel is asked for the memory and CPU time of the process.
final class ProcessUsageTest {
  private int readings;

  @Test
  void aReadingIsReusedForTenMilliseconds() {
    SettableClock clock = new SettableClock();
    ProcessUsage usage = new ProcessUsage(clock, () -> new ProcessUsage.Reading(++readings, 0, 0));
    assertThat(usage.recent().residentBytes()).isEqualTo(1);
    clock.advanceMs(9);
    assertThat(usage.recent().residentBytes()).isEqualTo(1);
    clock.advanceMs(1);
    assertThat(usage.recent().residentBytes()).isEqualTo(2);
  }

  @Test
  void thisProcessHasUsedCpuTime() {
    assertThat(ProcessUsage.OWN.recent().userSeconds()).isPositive();
  }
}
