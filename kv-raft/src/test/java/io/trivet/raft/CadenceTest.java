package io.trivet.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CadenceTest {

  @ParameterizedTest
  @CsvSource({"1000, 1100", "1003, 1100", "1049, 1100", "-997, -900", "-1, 100"})
  void routineThatRanAboutOnTimeIsDueAtTheNextMultiple(long nowNs, long dueNs) {
    assertThat(nowNs + Cadence.untilNextNs(nowNs, 100)).isEqualTo(dueNs);
  }

  @ParameterizedTest
  @CsvSource({"1050, 1200", "1099, 1200"})
  void routineThatWasLateDoesNotRunTwiceInARow(long nowNs, long dueNs) {
    assertThat(nowNs + Cadence.untilNextNs(nowNs, 100)).isEqualTo(dueNs);
  }
}
