package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class DescriptorLimitTest {
  @Test
  void fewFilesAreLeftForClients() throws IOException {
    assertThat(DescriptorLimit.of(DescriptorLimit.LEAST).clients()).isEqualTo(1);
    assertThat(DescriptorLimit.of(256).clients()).isEqualTo(16);
    assertThat(DescriptorLimit.of(1024).clients()).isEqualTo(612);
  }

  @Test
  void theStoreGetsMoreFilesOnlyFromAHighLimit() throws IOException {
    assertThat(DescriptorLimit.of(10_240).storeFiles()).isEqualTo(512);
    assertThat(DescriptorLimit.of(1 << 16).storeFiles()).isEqualTo(512);
    assertThat(DescriptorLimit.of(100_000).storeFiles()).isBetween(4_000, 5_000);
    assertThat(DescriptorLimit.of(1 << 20).storeFiles()).isEqualTo(16_384);
    assertThat(DescriptorLimit.of(1 << 20).clients()).isGreaterThan(1_000_000);
  }

  @Test
  void tooFewStopTheStart() {
    assertThatThrownBy(() -> DescriptorLimit.of(DescriptorLimit.LEAST - 1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("at least " + DescriptorLimit.LEAST);
  }
}
