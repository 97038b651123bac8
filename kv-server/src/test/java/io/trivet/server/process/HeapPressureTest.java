package io.trivet.server.process;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.process.HeapPressure.Sample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapPressureTest {
  private Sample sample = new Sample(0, 0, 0, 0);
  private HeapPressure pressure = new HeapPressure(false, () -> sample);

  @Test
  void ordinaryLoadIsNoPressure() {
    for (int second = 0; second < 100; second++) {
      assertThat(isHigh(second, 1, second, 20L * second)).isFalse();
    }
  }

  @Test
  void underG1TheBuffersOfACheckpointAreNoPressure() {
    pressure = new HeapPressure(true, () -> sample);

    assertThat(isHigh(1, 0, 24, 0)).isFalse();
    assertThat(isHigh(2, 0, 39, 29)).isFalse();
    assertThat(isHigh(3, 0, 47, 79)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"4, 0, 0", "0, 8, 0", "0, 0, 150"})
  void eachSignHoldsForTenSeconds(long requestMb, long oldMb, long pausedMs) {
    assertThat(isHigh(1, requestMb, oldMb, pausedMs)).isTrue();
    assertThat(isHigh(10, 0, oldMb, pausedMs)).isTrue();
    assertThat(isHigh(11, 0, oldMb, pausedMs)).isFalse();
  }

  private boolean isHigh(int second, long requestMb, long oldMb, long pausedMs) {
    sample = new Sample(SECONDS.toNanos(second), requestMb << 20, oldMb << 20, pausedMs);
    return pressure.isHigh();
  }
}
