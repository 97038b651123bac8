package io.trivet.cli.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Skipping values in a file: its memory bound, and its errors.
final class SnapshotReaderTest {
  @Test
  void skipsAHugeValueInBoundedMemoryAndReadsItAgain() throws IOException {
    String field = "\1f\1v" + "\377".repeat(Long.BYTES);
    RedisInput.Source file = file("\26\1k\200\0\20\0\0" + field.repeat(1 << 20));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    Value value = values(file).getFirst();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10 << 20);

    int[] parts = {0};
    Parts.of(value, _ -> parts[0]++);
    assertThat(parts[0]).isEqualTo(1 << 20);
  }

  @Test
  void corruptContainerAffectsOnlyItsKey() throws IOException {
    List<Value> values = values(file("\20\1k\3bad" + "\0\1s\1v"));

    assertThat(values.getLast()).isEqualTo(new Value.Text(Bytes.utf8("v")));
    assertThatThrownBy(() -> Parts.of(values.getFirst(), _ -> {}))
        .isInstanceOf(DamagedInputException.class)
        .hasMessageContaining("a malformed value");
  }

  @Test
  void namesAnInvalidEncodingAndItsPosition() {
    assertCorrupt("\1\1k\300", "a string where a length belongs before byte 13");
    assertCorrupt("\1\1k\202", "a length in an unknown encoding before byte 13");
    assertCorrupt("\1\1k\1\304", "a string in an unknown encoding before byte 14");
  }

  @Test
  void refusesACompressedStringThatIsShorterThanDeclared() {
    assertCorrupt("\0\1k\303\2\5\0a", "a malformed value before byte 17");
  }

  private static void assertCorrupt(String items, String message) {
    assertThatThrownBy(() -> values(file(items)))
        .isInstanceOf(DamagedInputException.class)
        .hasMessage("corrupt data: " + message);
  }

  /// A file without a checksum.
  private static RedisInput.Source file(String items) {
    byte[] bytes =
        ("VALKEY080" + items + "\377" + "\0".repeat(Long.BYTES))
            .getBytes(StandardCharsets.ISO_8859_1);
    return from -> new ByteArrayInputStream(bytes, (int) from, bytes.length - (int) from);
  }

  /// The values of all keys in a file.
  static List<Value> values(RedisInput.Source file) throws IOException {
    List<Value> values = new ArrayList<>();
    try (RedisInput input = new RedisInput(file, 0)) {
      SnapshotReader.read(
          input,
          new SnapshotReader.Sink() {
            @Override
            public void key(int database, Bytes key, long expiresAtMs, Value value) {
              values.add(value);
            }

            @Override
            public void library(Bytes code) {}
          });
    }
    return values;
  }
}
