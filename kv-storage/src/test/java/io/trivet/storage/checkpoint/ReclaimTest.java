package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReclaimTest {

  @Test
  void deletionsOnAFullDiskStartACompaction() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("a", "1");
      node.set("b", "1");
      node.checkpoint();
      node.remove("a");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("with space to spare").isZero();

      node.checkpointer.spareDiskBytes(0);
      node.set("c", "1");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("without a deletion").isZero();

      node.checkpointer.spareDiskBytes(1 << 30); // the reserve is lowered
      node.remove("b");
      node.checkpoint();
      assertThat(node.store.reclaims()).isEqualTo(1);

      node.clock.advanceMs(3_600_000);
      node.remove("c");
      node.checkpoint();
      assertThat(node.store.reclaims()).as("long afterwards").isEqualTo(1);
    }
  }
}
