package io.trivet.server.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.rdb.RdbWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ZSetValue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// DUMP refuses a collection by a bound that needs no page, and must refuse none that would fit.
final class PayloadBoundTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void theBoundIsAtMostThePayloadAndCloseToItForLongElements(int padding) {
    EncodingLimits limits = EncodingLimits.defaults();
    HashValue hash = HashValue.create();
    ZSetValue zset = ZSetValue.create();
    for (int i = 0; i < 1_000; i++) {
      Bytes element = Bytes.utf8((Integer.MIN_VALUE + i) + "p".repeat(padding));
      hash.put(element, element, limits);
      zset.put(element, -i / 3.0, limits);
    }

    for (CollectionValue value : List.of(hash, zset)) {
      RdbWriter payload = new RdbWriter(null);
      ValueWriter.elements(value, payload);
      assertThat(ValueWriter.leastBytes(value))
          .isBetween(padding == 0 ? 1 : payload.size() * 9 / 10, payload.size());
    }
  }
}
