package io.trivet.storage.key;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.memory.Native;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SlotTest {

  @Test
  void theCheckValueOfTheSumIsThatOfXmodem() {
    byte[] key = "123456789".getBytes(US_ASCII);
    assertThat(Slot.of(key)).isEqualTo(0x31C3);
    assertThat(inNativeMemory(key)).isEqualTo(0x31C3);
  }

  @Test
  void aKeyHasOneSlotWhereverItLiesAndWhereverItsBracesStand() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 20_000; round++) {
      byte[] key = new byte[random.nextInt(1, 50)];
      random.nextBytes(key);
      for (int braces = random.nextInt(5); braces > 0; braces--) {
        key[random.nextInt(key.length)] = (byte) (random.nextBoolean() ? '{' : '}');
      }
      assertThat(Slot.of(key)).as(HexFormat.of().formatHex(key)).isEqualTo(bitByBit(key));
      assertThat(inNativeMemory(key)).as(HexFormat.of().formatHex(key)).isEqualTo(Slot.of(key));
      byte[] among = new byte[key.length + 4];
      Arrays.fill(among, (byte) (random.nextBoolean() ? '{' : '}'));
      System.arraycopy(key, 0, among, 2, key.length);
      assertThat(Slot.of(among, 2, 2 + key.length)).isEqualTo(Slot.of(key));
    }
  }

  /// As the specification has it.
  private static int bitByBit(byte[] key) {
    String text = new String(key, StandardCharsets.ISO_8859_1);
    int open = text.indexOf('{');
    int close = text.indexOf('}', open + 1);
    String summed = open >= 0 && close > open + 1 ? text.substring(open + 1, close) : text;
    int crc = 0;
    for (int i = 0; i < summed.length(); i++) {
      crc ^= summed.charAt(i) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
      }
    }
    return crc & (Slot.COUNT - 1);
  }

  private static int inNativeMemory(byte[] key) {
    long address = Native.allocate(key.length);
    try {
      Native.copyIn(key, 0, key.length, address);
      return Slot.of(address, key.length);
    } finally {
      Native.free(address, key.length);
    }
  }
}
