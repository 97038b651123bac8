package io.trivet.raft.field;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// The layout of each field in both byte orders, and the reader's bounds.
final class FieldReaderTest {
  private static final String BIG =
      "ff" + "8102" + "00000003" + "0000000000000004" + "01" + "0161" + "0000000107" + "0000000108";
  private static final String LITTLE =
      "ff" + "0281" + "03000000" + "0400000000000000" + "01" + "0161" + "0100000007" + "0100000008";

  @Test
  void fieldsHaveTheirGoldenBytes() throws IOException {
    assertThat(FieldWriter.encode(BIG_ENDIAN, FieldReaderTest::writeAll))
        .asHexString()
        .isEqualToIgnoringCase(BIG);
    assertThat(FieldWriter.encode(LITTLE_ENDIAN, FieldReaderTest::writeAll))
        .asHexString()
        .isEqualToIgnoringCase(LITTLE);
    readAll(reader(BIG_ENDIAN, BIG));
    readAll(reader(LITTLE_ENDIAN, LITTLE));
  }

  @Test
  void truncatedOrExtendedInputIsRefused() {
    for (int length = 0; length < BIG.length(); length += 2) {
      assertRefused(BIG.substring(0, length), FieldReaderTest::readAll);
    }
    assertRefused(BIG + "00", FieldReaderTest::readAll);
  }

  @Test
  void valuesOutOfRangeAreRefused() {
    assertRefused("80000000", FieldReader::u32);
    assertRefused("8000000000000000", FieldReader::u64);
    assertRefused("02", FieldReader::flag);
    assertRefused("01", in -> in.oneOf(List.of("only")));
    assertRefused("026161", in -> in.text(1));
    assertRefused("000000020707", in -> in.bytes(1));
    assertRefused("000000020707", in -> in.list(1, FieldReader::u8));
    assertRefused("", in -> in.payload(1, 1));
    assertRefused("0707", in -> in.payload(1, 1));
  }

  @Test
  void aHugeLengthOrCountIsNotAllocated() {
    assertRefused("7fffffff", in -> in.bytes(Integer.MAX_VALUE));
    assertRefused("7fffffff", in -> in.list(FieldReader::u8));
  }

  private static void writeAll(FieldWriter out) {
    out.u8(255).u16(0x8102).u32(3).u64(4).flag(true).text("a");
    out.bytes(FieldWriter.encode(BIG_ENDIAN, nested -> nested.u8(7)));
    out.list(List.of(8), FieldWriter::u8);
  }

  private static void readAll(FieldReader<IOException> in) throws IOException {
    assertThat(List.<Object>of(in.u8(), in.u16(), in.u32(), in.u64(), in.flag(), in.text(1)))
        .containsExactly(255, 0x8102, 3, 4L, true, "a");
    assertThat(in.bytes(1)).containsExactly(7);
    assertThat(in.list(1, FieldReader::u8)).containsExactly(8);
    in.requireEnd();
  }

  private static void assertRefused(String hex, ThrowingConsumer<FieldReader<IOException>> read) {
    assertThatThrownBy(() -> read.accept(reader(BIG_ENDIAN, hex))).isInstanceOf(IOException.class);
  }

  private static FieldReader<IOException> reader(ByteOrder order, String hex) {
    return new FieldReader<>(order, IOException::new).wrap(HexFormat.of().parseHex(hex));
  }
}
