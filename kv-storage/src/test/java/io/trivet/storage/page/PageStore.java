package io.trivet.storage.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The rows of one [PageSet] as checkpoints leave them: parts become visible with the last one.
final class PageStore implements RowSource<RuntimeException> {
  private Map<Bytes, byte[]> rows = Map.of();
  private final Map<Bytes, byte[]> batch = new HashMap<>();
  private int durableRound;
  private int reads;

  /// Takes about so many bytes of changed rows; returns whether the checkpoint is complete.
  boolean take(PageSet pages, long bytes) {
    boolean isComplete = pages.takeRows(bytes, durableRound + 1, this::write);
    if (isComplete) {
      rows = new HashMap<>(batch);
      durableRound++;
    }
    return isComplete;
  }

  private void write(byte[] name, byte[] value) {
    if (value == null) {
      assertThat(batch.remove(Bytes.of(name))).as("a deleted row was stored").isNotNull();
    } else {
      batch.put(Bytes.of(name), value);
    }
  }

  int durableRound() {
    return durableRound;
  }

  /// The number of rows that were read so far.
  int reads() {
    return reads;
  }

  @Override
  public byte[] read(byte[] name) {
    reads++;
    return rows.get(Bytes.of(name));
  }

  /// The rows as they are now, whatever later checkpoints do.
  RowSource<RuntimeException> frozen() {
    Map<Bytes, byte[]> now = rows;
    return name -> now.get(Bytes.of(name));
  }

  /// The stored trees with only their roots in memory.
  PageSet open() {
    PageSet pages = PageSet.open(this);
    pages.load(this, () -> {});
    return pages;
  }

  /// Lets the trees read their cold pages from here.
  void serve(PageSet pages) {
    pages.reader((cold, _) -> cold.forEach(page -> pages.load(page, read(page.row()))));
  }

  /// The stored trees with all pages in memory; there must be no other row.
  PageSet openWhole() {
    Set<Bytes> used = new HashSet<>();
    RowSource<RuntimeException> noting =
        name -> {
          assertThat(used.add(Bytes.of(name))).as("two pages have one row").isTrue();
          return rows.get(Bytes.of(name));
        };
    PageSet pages = PageSet.open(noting);
    pages.load(noting, pages::wantAll);
    assertThat(used).as("orphaned rows").isEqualTo(rows.keySet());
    return pages;
  }
}
