package io.trivet.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.memory.Native;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The header of a record.
final class RecordDescriptorTest {

  @ParameterizedTest
  @EnumSource(RecordKind.class)
  void aKindIsReadBackWithAndWithoutAnExpiry(RecordKind kind) {
    for (long expiresAtMs : new long[] {RecordDescriptor.NO_EXPIRY, 1_700_000_000_000L}) {
      boolean isTimed = RecordDescriptor.needsTimes(kind, expiresAtMs, expiresAtMs);
      long bytes = RecordDescriptor.allocationBytes(3, 5, isTimed);
      long record = Native.allocate(bytes);
      RecordDescriptor.initialize(record, kind, 3, 5, expiresAtMs, expiresAtMs);
      assertThat(RecordDescriptor.kind(record)).isEqualTo(kind);
      assertThat(RecordDescriptor.isTombstone(record)).isEqualTo(kind == RecordKind.TOMBSTONE);
      assertThat(RecordDescriptor.expiresAtMs(record)).isEqualTo(expiresAtMs);
      Native.free(record, bytes);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 16, 1000, 1100, 70_000})
  void everyValueLengthWithTheSameBlockFitsInPlace(int keyLength) {
    for (long expiresAtMs : new long[] {RecordDescriptor.NO_EXPIRY, 1_700_000_000_000L}) {
      for (int first : new int[] {0, 950, 975, 992, 993, 1008, 1009, 1100, 65_535}) {
        boolean isTimed = expiresAtMs != RecordDescriptor.NO_EXPIRY;
        long bytes = RecordDescriptor.allocationBytes(keyLength, first, isTimed);
        long record = Native.allocate(bytes);
        RecordDescriptor.initialize(
            record, RecordKind.STRING_RAW, keyLength, first, expiresAtMs, expiresAtMs);
        RecordDescriptor.kind(record, RecordKind.STRING_INT);
        for (int length = first;
            RecordDescriptor.allocationBytes(keyLength, length, isTimed) == bytes;
            length++) {
          RecordDescriptor.valueLength(record, length);
          assertThat(RecordDescriptor.valueAddress(record) + length)
              .isLessThanOrEqualTo(record + bytes);
          Native.fill(RecordDescriptor.keyAddress(record), keyLength + length, (byte) -1);
          assertThat(RecordDescriptor.keyLength(record)).isEqualTo(keyLength);
          assertThat(RecordDescriptor.valueLength(record)).isEqualTo(length);
        }
        assertThat(RecordDescriptor.expiresAtMs(record)).isEqualTo(expiresAtMs);
        assertThat(RecordDescriptor.listedMs(record)).isEqualTo(expiresAtMs);
        Native.free(record, bytes);
      }
    }
  }

  @Test
  void sixteenBytesOfKeyAndOfValueTakeFortyEight() {
    assertThat(RecordDescriptor.allocationBytes(16, 16, false)).isEqualTo(48);
  }
}
