package io.trivet.storage.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/// On strings: in the locale C the JVM has no such paths.
final class StorePathTest {

  @Test
  void aPathIsRefusedWhereRocksDbWouldGetOtherBytes() throws StoreException {
    RocksStore.requireSpellable("/données/数据", UTF_8);
    RocksStore.requireSpellable("/data", ISO_8859_1);

    assertThatThrownBy(() -> RocksStore.requireSpellable("/😀", UTF_8))
        .hasMessageContaining("U+1F600");
    assertThatThrownBy(() -> RocksStore.requireSpellable("/données", ISO_8859_1))
        .hasMessageContaining("U+00E9");
  }
}
