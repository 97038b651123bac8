package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The bytes of a chunk, which frames and messages contain.
final class ValueChunkTest {
  private static final ValueChunk CHUNK =
      new ValueChunk(
          ValueType.HASH,
          1,
          7,
          300,
          List.of(new ChunkCell(-1, Bytes.utf8("f"), Bytes.utf8("vv"), 128)));

  @Test
  void keepsItsLayout() {
    assertThat(HexFormat.of().formatHex(CHUNK.encode().array()))
        .isEqualTo(
            "%02x01".formatted(ValueType.HASH.code())
                + "0000000000000007000000000000012c"
                + "ffffffffffffffffff0180010166027676");
    assertThat(ValueChunk.decode(CHUNK.encode())).isEqualTo(CHUNK);
  }

  @Test
  void corruptBytesAreAChunkOrRefused() {
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = Arrays.copyOf(CHUNK.encode().array(), random.nextInt(1, 40));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        ValueChunk chunk = ValueChunk.decode(Bytes.of(bytes));
        assertThat(ValueChunk.decode(chunk.encode())).isEqualTo(chunk);
      } catch (CorruptValueException _) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1, 1999);
  }
}
