package io.trivet.storage.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NativeTest {

  private static final int BYTES = 96;

  private final long block = Native.allocate(BYTES);

  @AfterEach
  void free() {
    Native.free(block, BYTES);
  }

  @Test
  void withTheFlagsOfTheLauncherAccessIsDirect() {
    assertThat(Accessors.fastest().areDirect()).isTrue();
  }

  @Test
  void bothKindsOfAccessorsAreLittleEndianAtAnyAddress() throws Throwable {
    for (Accessors kind : List.of(Accessors.fastest(), Accessors.ofSegment())) {
      Native.fill(block, BYTES, (byte) 0);
      kind.setter(JAVA_LONG).invokeExact(block + 1, 0x0807060504030201L);
      kind.setter(JAVA_INT).invokeExact(block + 9, 0x0C0B0A09);
      kind.setter(JAVA_SHORT).invokeExact(block + 13, (short) 0x0E0D);
      kind.setter(JAVA_BYTE).invokeExact(block + 15, (byte) -1);
      assertThat(content()).startsWith(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, -1, 0);

      kind.copier().invokeExact(block, block + 2, 16L); // onto itself
      assertThat((long) kind.getter(JAVA_LONG).invokeExact(block + 5))
          .isEqualTo(0x0A09080706050403L);
      assertThat((int) kind.getter(JAVA_INT).invokeExact(block + 3)).isEqualTo(0x04030201);
      assertThat((short) kind.getter(JAVA_SHORT).invokeExact(block + 15)).isEqualTo((short) 0x0E0D);
      assertThat((byte) kind.getter(JAVA_BYTE).invokeExact(block + 17)).isEqualTo((byte) -1);
    }
  }

  @Test
  void copiesOfEachLengthMoveTheirBytesAndNoOthers() {
    byte[] source = new byte[BYTES];
    new SplittableRandom(1).nextBytes(source);
    for (int bytes = 0; bytes <= 80; bytes++) {
      Native.fill(block, BYTES, (byte) 0);
      Native.copyIn(source, 5, bytes, block + 3);
      assertThat(content()).isEqualTo(among(source, 5, bytes, 3));

      Native.copyIn(source, 0, BYTES, block);
      byte[] target = new byte[BYTES];
      Native.copyOut(block + 3, target, 7, bytes);
      assertThat(target).isEqualTo(among(source, 3, bytes, 7));
    }
  }

  @Test
  void aCopyBeyondItsArrayIsRefused() {
    for (int bytes : new int[] {3, 12, 40}) {
      byte[] array = new byte[bytes];
      assertThatThrownBy(() -> Native.copyIn(array, 1, bytes, block))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThatThrownBy(() -> Native.copyOut(block, array, 1, bytes))
          .isInstanceOf(IndexOutOfBoundsException.class);
    }
  }

  private byte[] content() {
    byte[] all = new byte[BYTES];
    Native.view(block, BYTES).get(all);
    return all;
  }

  /// A part of the source at an index, among zeros.
  private static byte[] among(byte[] source, int from, int bytes, int to) {
    byte[] all = new byte[BYTES];
    System.arraycopy(source, from, all, to, bytes);
    return all;
  }
}
