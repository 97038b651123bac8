package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.memory.Native;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DefragmenterTest {
  private static final int KEYS = 8_000;

  @Test
  void freesWhatFewKeysKeepAndLeavesThemAsTheyWere() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      for (int i = 0; i < KEYS; i++) {
        node.set(key(i), value(i));
      }
      for (int i = 0; i < KEYS; i++) {
        if (i % 9 > 0) {
          node.remove(key(i));
        }
      }
      long before = Native.fragmentedBytes();

      Defragmenter defragmenter = new Defragmenter(node.recovery.keyspace());
      for (int step = 0; step < 100; step++) {
        defragmenter.step();
      }

      assertThat(before - Native.fragmentedBytes()).isGreaterThan(15 << 20);
      assertThat(defragmenter.isActive()).isFalse();
      node.checkpoint();
      for (int i = 0; i < KEYS; i++) {
        assertThat(node.get(key(i))).isEqualTo(i % 9 > 0 ? null : value(i));
      }
    }
  }

  /// Half of them are in one large table.
  private static String key(int number) {
    return (number % 2 == 0 ? "{one}" : "") + number;
  }

  private static String value(int number) {
    return "v".repeat(3000) + number;
  }
}
