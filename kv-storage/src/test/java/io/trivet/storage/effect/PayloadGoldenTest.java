package io.trivet.storage.effect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// What is in logs can be read for ever, and what is written today is what the last lines say.
class PayloadGoldenTest {

  private static final String KEY = "key:1234";
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("bc");

  /// A line of the file.
  private record Golden(String payload, String effects) {}

  @Test
  void everyPayloadSaysWhatItSaid() throws IOException {
    Set<EffectType> types = EnumSet.noneOf(EffectType.class);
    for (Golden line : golden()) {
      byte[] payload = HexFormat.of().parseHex(line.payload);
      assertThat(EffectDecoder.decode(ByteBuffer.wrap(payload))).hasToString(line.effects);
      types.add(EffectType.of(payload[0]));
    }
    assertThat(types).containsExactlyInAnyOrder(EffectType.values());
  }

  @Test
  void aKeyStandsOnceInAFrame() throws IOException {
    String written =
        written((effects, keys) -> {
          TestKey one = keys.get(0);
          TestKey other = keys.get(1);
          effects.member(EffectType.SET_ADD, one, A);
          effects.member(EffectType.SET_ADD, one, B);
          effects.hashPut(other, A, B);
          effects.putString(one, Replaced.ANYTHING, Encoding.EMBSTR, 0, A);
          effects.putCollection(other, ValueType.SET, Encoding.HASHTABLE, 7, 1);
          effects.row(A.array(), new byte[0]);
          effects.delete(one);
        });
    assertThat(written).isEqualTo(golden().getLast().payload);
  }

  @Test
  void aTransferNamesItsSource() throws IOException {
    String written =
        written((effects, keys) -> effects.transfer(keys.get(0), true, 7, keys.get(1)));

    assertThat(golden()).extracting(Golden::payload).contains(written);
  }

  @Test
  void aChunkIsAByteString() throws IOException {
    String written = written((effects, keys) -> effects.appendChunk(keys.get(0), B));

    assertThat(golden()).extracting(Golden::payload).contains(written);
  }

  @Test
  void aDependencyNamesShardEpochAndSequence() throws IOException {
    String written = written((effects, _) -> effects.dependsOn(2, 7, 300));

    assertThat(golden()).extracting(Golden::payload).contains(written);
  }

  /// What is taken back has named no key: the next effect does.
  @Test
  void aKeyThatWasTakenBackIsNamedAgain() {
    String written =
        written((effects, keys) -> {
          TestKey one = keys.get(0);
          TestKey other = keys.get(1);
          long start = effects.mark();
          effects.delete(one);
          long mark = effects.mark();
          effects.delete(other);
          effects.takeBack(mark, other);
          effects.delete(other);
          effects.takeBack(start, one);
          effects.takeBack(start, other);
          effects.delete(other);
          effects.setExpiry(other, 0);
        });
    assertThat(EffectDecoder.decode(ByteBuffer.wrap(HexFormat.of().parseHex(written))))
        .hasToString("[Delete[space=2, key=1234], SetExpiry[space=2, key=1234, expiresAtMs=0]]");
  }

  @Test
  void aKeyThatNobodyNamedIsDamage() {
    byte[] payload = HexFormat.of().parseHex("0202056b65793a318201");
    assertThatThrownBy(() -> EffectDecoder.decode(ByteBuffer.wrap(payload)))
        .isInstanceOf(CorruptEffectException.class)
        .hasMessageContaining("key 1 where 1 are named");
  }

  private static String written(BiConsumer<EffectWriter, List<TestKey>> work) {
    byte[] text = KEY.getBytes(StandardCharsets.US_ASCII);
    long address = Native.allocate(text.length);
    Native.copyIn(text, 0, text.length, address);
    try (FrameWriter frame = new FrameWriter()) {
      frame.begin(0);
      EffectWriter effects = new EffectWriter(frame);
      effects.begin();
      work.accept(effects, List.of(new TestKey(300, address, 5), new TestKey(2, address + 4, 4)));
      byte[] payload = new byte[frame.payloadBytes()];
      Native.copyOut(frame.address() + FrameDescriptor.HEADER_BYTES, payload, 0, payload.length);
      return HexFormat.of().formatHex(payload);
    } finally {
      Native.free(address, text.length);
    }
  }

  private static List<Golden> golden() throws IOException {
    List<Golden> lines = new ArrayList<>();
    try (InputStream file = PayloadGoldenTest.class.getResourceAsStream("payloads.golden")) {
      String text = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().toList()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] parts = line.split(" ", 2);
          lines.add(new Golden(parts[0], parts[1]));
        }
      }
    }
    return lines;
  }
}
