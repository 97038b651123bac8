package io.trivet.cli.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StealTest {
  @Test
  void isThatOfAllProcessors() {
    assertThat(Steal.totalMs("cpu  1 2 3 4 5 6 7 80 9 10\ncpu0 1 2 3 4 5 6 7 30 9 10\n"))
        .isEqualTo(800);
  }

  @Test
  void isNoneWhereItIsNotTold() {
    assertThat(Steal.totalMs("cpu  1 2 3 4\n")).isZero();
  }
}
