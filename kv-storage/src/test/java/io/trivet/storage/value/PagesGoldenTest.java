package io.trivet.storage.value;

import static io.trivet.storage.value.StoredRows.digest;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.PageSet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Header rows, branches, leaves and the hash that orders them, byte for byte. They are on disk, so
/// the file is never rewritten.
final class PagesGoldenTest {
  private static final long SEED = 0x0123456789ABCDEFL;
  private static final HexFormat HEX = HexFormat.of();
  private static final List<String> WORDS =
      List.of(
          "",
          "0",
          "-300",
          "apple",
          "apricot",
          "b",
          "a word that is too long for any tiny leaf here");
  private static final double[] SCORES = {-0.0, Double.NEGATIVE_INFINITY, -1.5, 2, 2, 0, 2};

  @Test
  void theHashIsWhatItWas() throws IOException {
    byte[] text = "\u00ffbcdefghijklmnopqrstuvwxy\u00fe".getBytes(StandardCharsets.ISO_8859_1);
    List<String[]> lines = golden("SeededHash");
    assertThat(lines).hasSize(12);
    for (String[] line : lines) {
      int hash = SeededHash.of(SEED).of(text, 0, Integer.parseInt(line[1]));
      assertThat(HEX.toHexDigits(hash)).as("of %s bytes", line[1]).isEqualTo(line[2]);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "ZSET", "LIST"})
  void storedPagesHoldWhatTheyHeld(ValueType type) throws IOException {
    Map<String, byte[]> rows = new TreeMap<>();
    golden(type.wireName()).forEach(line -> rows.put(line[1], HEX.parseHex(line[2])));
    CollectionValue stored =
        PagedForm.read(type, type == ValueType.HASH, row -> rows.get(name(row)));
    CollectionValue packed = fill(CollectionValue.create(type));
    assertThat(digest(stored)).isEqualTo(digest(packed));
    for (int index = 0; index < WORDS.size(); index++) {
      Bytes word = Bytes.utf8(WORDS.get(index));
      switch (stored) {
        case HashValue hash ->
            assertThat(hash.firstToExpire(index))
                .isEqualTo(((HashValue) packed).firstToExpire(index));
        case SetValue set -> assertThat(set.contains(word)).isTrue();
        case ZSetValue zset ->
            assertThat(zset.rank(word)).isEqualTo(((ZSetValue) packed).rank(word));
        case ListValue list -> assertThat(list.get(index)).isEqualTo(word);
        case StreamValue _ -> throw new IllegalArgumentException();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "ZSET", "LIST"})
  void newPagesAreWrittenTheSame(ValueType type) throws IOException {
    PageSet empty = new PageSet(new PageLimits(48, 3), SEED);
    empty.addTree(type == ValueType.LIST ? 0 : Integer.BYTES);
    if (type == ValueType.ZSET) {
      empty.addTree(Long.BYTES);
    }
    StoredRows rows = new StoredRows();
    empty.takeRows(Long.MAX_VALUE, 0, (row, content) -> rows.rows().put(Bytes.of(row), content));
    rows.store(fill(rows.read(type)));
    List<String> written = new ArrayList<>();
    rows.rows()
        .forEach((row, content) -> written.add(name(row.array()) + " " + HEX.formatHex(content)));
    assertThat(written)
        .isEqualTo(golden(type.wireName()).stream().map(line -> line[1] + " " + line[2]).toList());
  }

  private static CollectionValue fill(CollectionValue value) {
    EncodingLimits limits = EncodingLimits.defaults();
    for (int index = 0; index < WORDS.size(); index++) {
      Bytes word = Bytes.utf8(WORDS.get(index));
      switch (value) {
        case HashValue hash -> {
          hash.put(word, Bytes.utf8("v".repeat(index % 3)), limits);
          hash.expireAt(word, index % 2 * 1_700_000_000_000L);
        }
        case SetValue set -> set.add(word, limits);
        case ZSetValue zset -> zset.put(word, SCORES[index], limits);
        case ListValue list -> list.pushLast(word, limits);
        case StreamValue _ -> throw new IllegalArgumentException();
      }
    }
    return value;
  }

  private static String name(byte[] row) {
    return row.length == 0 ? "header" : HEX.formatHex(row);
  }

  /// The words of the lines that begin with this one.
  private static List<String[]> golden(String first) throws IOException {
    try (InputStream file = PagesGoldenTest.class.getResourceAsStream("pages.golden")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" "))
          .filter(words -> words[0].equals(first))
          .toList();
    }
  }
}
