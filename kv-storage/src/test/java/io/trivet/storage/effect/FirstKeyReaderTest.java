package io.trivet.storage.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The reader agrees with [EffectDecoder] on any bytes, and reads nothing behind their end.
class FirstKeyReaderTest {
  private static final int PAYLOADS = 20_000;

  private final FirstKeyReader reader = new FirstKeyReader();

  @Test
  void findsTheKeyAndTheElementThatTheDecoderFinds() {
    SplittableRandom random = new SplittableRandom(1);
    int elements = 0;
    for (int i = 0; i < PAYLOADS; i++) {
      byte[] payload = new byte[random.nextInt(40)];
      for (int at = 0; at < payload.length; at++) {
        payload[at] = (byte) random.nextInt(at == 0 ? 28 : random.nextInt(12) == 0 ? 256 : 6);
      }
      long block = Math.max(1, payload.length);
      long address = Native.allocate(block);
      try {
        Native.copyIn(payload, 0, payload.length, address);
        elements += compare(payload, address) ? 1 : 0;
      } finally {
        Native.free(address, block);
      }
    }
    assertThat(elements).isGreaterThan(PAYLOADS / 20);
  }

  /// Returns whether the payload names an element.
  private boolean compare(byte[] payload, long address) {
    boolean hasKey = reader.read(address, payload.length);
    Bytes key = hasKey ? bytes(reader.keyAddress(), reader.keyLength()) : null;
    Bytes element =
        hasKey && reader.hasElement()
            ? bytes(reader.elementAddress(), reader.elementLength())
            : null;
    EffectRecord effect;
    try {
      effect = new EffectDecoder(ByteBuffer.wrap(payload)).next();
    } catch (CorruptEffectException _) {
      return false;
    }
    assertThat(key).isEqualTo(hasKey(effect) ? effect.key() : null);
    assertThat(element).isEqualTo(element(effect));
    assertThat(!hasKey || reader.space() == effect.space()).isTrue();
    return element != null;
  }

  private static boolean hasKey(EffectRecord effect) {
    return !(effect instanceof EffectRecord.AssignSpace
        || effect instanceof EffectRecord.KeepSlots
        || effect instanceof EffectRecord.OfNothing);
  }

  private static @Nullable Bytes element(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.HashPut e -> e.field();
      case EffectRecord.HashRemove e -> e.field();
      case EffectRecord.SetAdd e -> e.member();
      case EffectRecord.SetRemove e -> e.member();
      case EffectRecord.ZSetPut e -> e.member();
      case EffectRecord.ZSetRemove e -> e.member();
      default -> null;
    };
  }

  private static Bytes bytes(long address, int length) {
    byte[] bytes = new byte[length];
    Native.copyOut(address, bytes, 0, length);
    return Bytes.of(bytes);
  }
}
