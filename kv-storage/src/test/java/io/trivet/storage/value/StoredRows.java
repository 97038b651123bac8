package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.RowSink;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The rows of one value as a store would keep them: only what changed is written.
final class StoredRows {
  private static final int PART_BYTES = 3000;

  private final NavigableMap<Bytes, byte[]> rows = new TreeMap<>();
  private boolean mayWritePages = true;
  private boolean hasTimes;
  private int round;
  private long readBytes;

  /// Whether the group has peer version 3, as it has at first.
  StoredRows mayWritePages(boolean may) {
    mayWritePages = may;
    return this;
  }

  /// Writes what changed, in parts, and returns it as `name=value` or `name deleted`.
  List<String> store(CollectionValue value) {
    PagedForm form = value.paged();
    if (form != null) {
      form.prepareRows(mayWritePages, ++round);
      form.pages()
          .reader((cold, _) -> cold.forEach(page -> form.pages().load(page, row(page.row()))));
      hasTimes = form.hasTimes();
    }
    if (!value.hasStoredRows()) {
      rows.clear();
    }
    List<String> shown = new ArrayList<>();
    int expected = value.changedRowCount();
    int[] counted = {0};
    RowSink sink =
        (row, content) -> {
          counted[0] += form == null && StreamRows.isSummary(row) ? 0 : 1;
          shown.add(Bytes.of(row) + (content == null ? " deleted" : "=" + Bytes.of(content)));
          byte[] former =
              content == null
                  ? rows.remove(Bytes.of(row))
                  : rows.put(Bytes.of(row), content.clone());
          if (content == null && (form == null || form.hasPageRows())) {
            assertThat(former).as("a deleted row was stored").isNotNull();
          }
        };
    for (int parts = 0; !value.takeChangedRows(PART_BYTES, sink); parts++) {
      assertThat(parts).isLessThan(shown.size());
    }
    if (value instanceof StreamValue stream) {
      assertThat(counted[0]).isEqualTo(expected);
      check(stream);
    }
    return shown;
  }

  /// Checks that nothing else changed.
  private void check(StreamValue stream) {
    assertThat(stream.changedRowCount()).isZero();
    TreeMap<Bytes, Bytes> all = new TreeMap<>();
    RowSink collector = (row, content) -> all.put(Bytes.of(row), Bytes.of(content.clone()));
    stream.allRows(collector);
    stream.indexRows(collector);
    assertThat(all.keySet()).isEqualTo(rows.keySet());
    rows.forEach((row, content) -> assertThat(all.get(row)).isEqualTo(Bytes.of(content)));
  }

  /// Evicts about so many bytes of the pages that it has stored.
  void evict(CollectionValue value, long bytes) {
    PagedForm form = value.paged();
    if (form != null && form.isStoredInPages()) {
      form.paging(round).cool(bytes);
    }
  }

  /// The same for equal elements, whatever their form.
  static long digest(CollectionValue value) {
    StateDigest digest = new StateDigest();
    digest.addCollection(0, new byte[0], 0, value);
    return digest.sum();
  }

  /// All rows, which may be changed.
  NavigableMap<Bytes, byte[]> rows() {
    return rows;
  }

  /// The number of rows.
  int size() {
    return rows.size();
  }

  /// The value of a row, or null.
  byte[] row(byte[] name) {
    byte[] value = rows.get(Bytes.of(name));
    readBytes += value == null ? 0 : value.length;
    return value;
  }

  /// The bytes of all pages that were read so far.
  long readBytes() {
    return readBytes;
  }

  /// The value that the rows hold. It reads its cold pages from here.
  CollectionValue read(ValueType type) {
    if (type == ValueType.STREAM || !mayWritePages) {
      RowsDecoder decoder = new RowsDecoder(type, hasTimes);
      rows.forEach((row, content) -> decoder.add(row.array(), content.clone()));
      return decoder.build();
    }
    CollectionValue value = PagedForm.read(type, hasTimes, this::row);
    PageSet pages = value.paged().pages();
    pages.reader((cold, _) -> cold.forEach(page -> pages.load(page, row(page.row()))));
    return value;
  }
}
