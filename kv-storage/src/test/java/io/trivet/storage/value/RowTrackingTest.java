package io.trivet.storage.value;

import static io.trivet.storage.value.StoredRows.digest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.RowSink;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A checkpoint writes the rows that changed, and only those: pages, or below peer version 3
/// elements and chunks.
final class RowTrackingTest {
  private static final EncodingLimits EXPANDED = TestLimits.entries(0);
  private static final EncodingLimits DEFAULTS = EncodingLimits.defaults();

  private final StoredRows pages = new StoredRows();
  private final StoredRows former = new StoredRows().mayWritePages(false);

  @Test
  void packedValueHasNoRows() {
    HashValue hash = HashValue.create();
    hash.put(word(1), word(2), DEFAULTS);
    assertThat(hash.changedRowCount()).isZero();
    assertThat(pages.store(hash)).isEmpty();
  }

  @Test
  void freshlyExpandedValueHasOnlyChangedRows() {
    HashValue hash = hash(300);
    assertThat(former.store(hash)).hasSize(300);
    assertThat(former.store(hash.copy())).hasSize(300);
  }

  @Test
  void onlyChangedElementsAreShown() {
    HashValue hash = hash(10_000);
    former.store(hash);
    hash.put(word(5), Bytes.utf8("x"), EXPANDED);
    hash.put(word(5), Bytes.utf8("a longer value"), EXPANDED);
    hash.put(word(6), word(7), EXPANDED);
    hash.put(Bytes.utf8("new"), word(1), EXPANDED);
    hash.remove(word(8));
    assertThat(hash.changedRowCount()).isEqualTo(4);
    assertThat(former.store(hash))
        .containsExactlyInAnyOrder("w5=a longer value", "w6=w7", "new=w1", "w8 deleted");
    assertThat(former.store(hash)).isEmpty();
  }

  @Test
  void onlyTheChangedLeafAndWhatIsAboveItAreShown() {
    HashValue hash = hash(10_000);
    pages.store(hash);
    hash.put(word(5), word(6), EXPANDED);
    assertThat(pages.store(hash)).as("leaf, root and header").hasSize(3);
    assertThat(pages.store(hash)).isEmpty();
  }

  @Test
  void pageThatWasNeverStoredIsNotDeleted() {
    ListValue list = list(2000, DEFAULTS);
    pages.store(list);
    for (int round = 0; round < 100; round++) {
      list.pushLast(Bytes.utf8("guest".repeat(1000)), DEFAULTS);
      list.removeAt(2000, DEFAULTS);
      list.repair(DEFAULTS);
    }
    assertThat(pages.store(list)).as("root and header").hasSize(2);
  }

  @Test
  void elementThatWasRemovedAndMadeAgainIsShownAsItIs() {
    HashValue hash = hash(10);
    former.store(hash);
    for (int round = 0; round < 5; round++) {
      hash.remove(word(3));
      hash.put(word(3), Bytes.utf8("again" + round), EXPANDED);
    }
    assertThat(former.store(hash)).containsExactly("w3=again4");
    hash.put(word(3), word(3), EXPANDED);
    hash.remove(word(3));
    assertThat(former.store(hash)).containsExactly("w3 deleted");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void changesBetweenThePartsOfTheFirstRowsAreShown(boolean mayWritePages) {
    Random random = new Random(3);
    HashValue hash = hash(2000);
    StoredRows stored = new StoredRows().mayWritePages(mayWritePages);
    hash.paged().prepareRows(mayWritePages, 0);
    for (int part = 0; part < 6; part++) {
      RowSink sink = (row, content) -> stored.rows().compute(Bytes.of(row), (_, _) -> content);
      assertThat(hash.takeChangedRows(3000, sink)).isFalse();
      for (int change = 0; change < 10; change++) {
        hash.remove(word(random.nextInt(2500)));
        hash.put(word(random.nextInt(2500)), word(part), EXPANDED);
      }
    }
    stored.store(hash);
    assertThat(digest(stored.read(ValueType.HASH))).isEqualTo(digest(hash));
  }

  @Test
  void sameScoreChangesNoRow() {
    ZSetValue zset = ZSetValue.create();
    zset.put(word(1), 0.0, EXPANDED);
    pages.store(zset);
    assertThat(zset.put(word(1), -0.0, EXPANDED)).isEqualTo(PutOutcome.SAME);
    assertThat(zset.changedRowCount()).isZero();
    assertThat(zset.put(word(1), 1, EXPANDED)).isEqualTo(PutOutcome.CHANGED);
    assertThat(zset.changedRowCount()).as("a leaf of each tree").isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void valueOfAnotherKeyIsStoredNowhere(boolean mayWritePages) {
    HashValue hash = hash(1000);
    new StoredRows().mayWritePages(mayWritePages).store(hash);
    for (int number = 9; number < 1000; number++) {
      hash.remove(word(number));
    }
    hash.repair(EXPANDED);
    hash.forgetStoredRows();
    StoredRows other = new StoredRows().mayWritePages(mayWritePages);
    assertThat(other.store(hash)).noneMatch(row -> row.endsWith("deleted"));
    assertThat(digest(other.read(ValueType.HASH))).isEqualTo(digest(hash(9)));
  }

  @Test
  void firstTimeOfAHashRewritesAllElementRows() {
    HashValue hash = hash(10);
    former.store(hash);
    hash.expireAt(word(1), 77);
    assertThat(former.store(hash)).hasSize(10);
    assertThat(digest(former.read(ValueType.HASH))).isEqualTo(digest(hash));
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "LIST"})
  void formerRowsBecomePagesAndStaySo(ValueType type) {
    CollectionValue value = type == ValueType.HASH ? hash(2000) : list(2000, DEFAULTS);
    former.store(value);
    for (CollectionValue each : List.of(former.read(type), value)) {
      assertThat(each.paged().isStoredInPages()).isFalse();
      former.mayWritePages(true).store(each);
      assertThat(former.size()).isLessThan(20);
      assertThat(digest(former.read(type))).isEqualTo(digest(value));
      assertThat(former.mayWritePages(false).store(each)).isEmpty();
      assertThat(each.hasPageRows()).isTrue();
    }
  }

  @Test
  void pushToALongListChangesOneChunk() {
    ListValue list = list(30_000, DEFAULTS);
    former.store(list);
    list.pushLast(word(1), DEFAULTS);
    list.insertAt(0, word(2), DEFAULTS);
    assertThat(former.store(list)).hasSize(2);
    list.set(15_000, word(3), DEFAULTS);
    assertThat(former.store(list)).hasSize(1);
  }

  @Test
  void popOfAWholeChunkDeletesItsRow() {
    EncodingLimits twoInALeaf = TestLimits.lists(2).with(0, new PageLimits(20, 3));
    ListValue list = list(20, twoInALeaf);
    former.store(list);
    list.trim(true, 2, false, twoInALeaf);
    assertThat(former.store(list)).singleElement().asString().endsWith("deleted");
  }

  @Test
  void insertionsAtOnePlaceKeepTheOrderOfTheChunks() {
    EncodingLimits limits = TestLimits.tiny(TestLimits.lists(1));
    ListValue list = list(200, limits);
    former.store(list);
    Random random = new Random(7);
    int rewrites = 0;
    for (int step = 0; step < 600; step++) {
      list.insertAt(100 + (step < 300 ? step : random.nextInt(3)), word(step), limits);
      if (step % 5 == 4) {
        rewrites += former.store(list).size() == former.size() ? 1 : 0;
        assertThat(digest(former.read(ValueType.LIST))).isEqualTo(digest(list));
      }
    }
    assertThat(rewrites).isBetween(1, 15);
  }

  @Test
  void listThatBecamePackedForgetsItsRows() {
    EncodingLimits limits = TestLimits.lists(4);
    ListValue list = list(5, limits);
    pages.store(list);
    list.trim(false, 3, false, limits);
    assertThat(list.isPacked()).isTrue();
    assertThat(list.changedRowCount()).isZero();
    for (int number = 0; number < 3; number++) {
      list.pushLast(word(number), limits);
    }
    assertThat(list.isPacked()).isFalse();
    assertThat(list.hasStoredRows()).isFalse();
    assertThat(pages.store(list)).as("leaf and header").hasSize(2);
  }

  @Test
  void rowsThatCannotBeAreRefused() {
    RowsDecoder list = new RowsDecoder(ValueType.LIST);
    list.add(new byte[] {0, 0, 0, 0, 0, 0, 0, 5}, new byte[] {1, 7, 1});
    refuses(list, new byte[] {0, 0, 0, 0, 0, 0, 0, 5}, new byte[] {1, 7, 1});
    refuses(list, new byte[] {-1, 0, 0, 0, 0, 0, 0, 5}, new byte[] {1, 7, 1});
    refuses(list, new byte[] {0, 0, 0, 0, 0, 0, 0, 6}, new byte[] {0});
    refuses(list, new byte[] {0, 0, 0, 0, 0, 0, 0, 6}, new byte[] {1, 7, 2});
    refuses(list, new byte[] {6}, new byte[] {1, 7, 1});
    RowsDecoder set = new RowsDecoder(ValueType.SET);
    set.add(new byte[] {1}, new byte[0]);
    refuses(set, new byte[] {1}, new byte[0]);
    refuses(set, new byte[] {2}, new byte[1]);
    RowsDecoder zset = new RowsDecoder(ValueType.ZSET);
    refuses(zset, new byte[] {1}, new byte[7]);
    refuses(zset, new byte[] {1}, new byte[] {0, 0, 0, 0, 0, 0, -8, 127});
    refuses(new RowsDecoder(ValueType.STRING), new byte[] {1}, new byte[0]);
  }

  private static void refuses(RowsDecoder decoder, byte[] row, byte[] value) {
    assertThatThrownBy(() -> decoder.add(row, value)).isInstanceOf(CorruptValueException.class);
  }

  private static HashValue hash(int fields) {
    HashValue hash = HashValue.create();
    for (int number = 0; number < fields; number++) {
      hash.put(word(number), word(number), EXPANDED);
    }
    return hash;
  }

  private static ListValue list(int elements, EncodingLimits limits) {
    ListValue list = ListValue.create();
    for (int number = 0; number < elements; number++) {
      list.pushLast(Bytes.utf8("e" + (10_000 + number)), limits);
    }
    assertThat(list.isPacked()).isFalse();
    return list;
  }

  private static Bytes word(int number) {
    return Bytes.utf8("w" + number);
  }
}
