package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ChunkLimitsTest {
  @Test
  void theLastResortIsAboveTheLargestDefaultThreshold() {
    assertThat(new ChunkLimits(16 << 20).asLastResort().wholeBytes()).isGreaterThan(16 << 20);
  }
}
