package io.trivet.server.crossshard.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.trivet.storage.value.Bytes;
import org.junit.jupiter.params.provider.MethodSource;

/// Any bytes are either refused, or are exactly the encoding of what they decode to.
///
/// As a plain test it runs the golden samples; `JAZZER_FUZZ=1 mvn test -pl kv-server -am
/// -Dtest=TransactionCodecFuzzTest -Djazzer.hooks=true -Dsurefire.failIfNoSpecifiedTests=false`
/// searches for a minute.
final class TransactionCodecFuzzTest {

  @MethodSource("io.trivet.server.crossshard.protocol.TransactionCodecTest#samples")
  @FuzzTest(maxDuration = "60s")
  void readsBackOrRefuses(byte[] input) {
    check(input);
  }

  static void check(byte[] input) {
    try {
      assertThat(TransactionCodecTest.encode(TransactionCodecTest.decode(input))).isEqualTo(input);
    } catch (MalformedTransactionException e) {
      assertThat(e.getMessage()).isNotEmpty();
    }
    try {
      assertThat(RecordCodec.encode(RecordCodec.decode(Bytes.of(input))).array()).isEqualTo(input);
    } catch (MalformedTransactionException e) {
      assertThat(e.getMessage()).isNotEmpty();
    }
  }
}
