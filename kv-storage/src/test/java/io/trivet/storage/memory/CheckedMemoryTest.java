package io.trivet.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/// Also proves that the build checks the accesses of this package. Run by itself, it needs
/// `-Dtrivet.memory.checked=true`.
final class CheckedMemoryTest {
  private static final int BYTES = 20;

  @Test
  void anAccessThatLeavesItsBlockFails() {
    long block = Native.allocate(BYTES);
    Native.putLong(block + BYTES - Long.BYTES, 7);
    assertThat(Native.getLong(block + BYTES - Long.BYTES)).isEqualTo(7);
    assertThatThrownBy(() -> Native.getLong(block + BYTES - Long.BYTES + 1))
        .hasMessageContaining("leaves block");
    Native.free(block, BYTES);
  }

  @Test
  void anAccessToAFreedBlockFails() {
    long block = Native.allocate(BYTES);
    Native.putByte(block, (byte) 1);
    Native.free(block, BYTES);
    assertThatThrownBy(() -> Native.getByte(block)).hasMessageContaining("freed block");
  }
}
