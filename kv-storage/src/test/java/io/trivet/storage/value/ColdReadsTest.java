package io.trivet.storage.value;

import static io.trivet.storage.value.StoredRows.digest;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What is read of a stored collection follows the request, not the size of the collection.
final class ColdReadsTest {
  private static final EncodingLimits LIMITS = EncodingLimits.defaults();

  private final StoredRows rows = new StoredRows();

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "ZSET", "LIST"})
  void tenTimesTheElementsReadLessThanTwiceTheBytes(ValueType type) {
    long few = bytesRead(type, 2000);
    assertThat(few).isLessThan(20_000);
    assertThat(bytesRead(type, 20_000)).isLessThan(2 * few);
  }

  /// The mean of several first accesses.
  private long bytesRead(ValueType type, int elements) {
    rows.store(filled(type, elements));
    long before = rows.readBytes();
    for (int number = 0; number < 20; number++) {
      switch (rows.read(type)) {
        case HashValue hash -> assertThat(hash.get(word(number))).isEqualTo(word(number));
        case SetValue set -> assertThat(set.contains(word(number))).isTrue();
        case ZSetValue zset -> assertThat(zset.rank(word(number))).isEqualTo(number);
        case ListValue list -> assertThat(list.removeAt(0, LIMITS)).isEqualTo(word(0));
        case StreamValue _ -> throw new IllegalArgumentException();
      }
    }
    return (rows.readBytes() - before) / 20;
  }

  /// Regression: each push began a leaf of its own beside the cold one.
  @Test
  void pushesToAListThatIsColdEachTimeFillItsLeaves() {
    rows.store(filled(ValueType.LIST, 500));
    int before = rows.size();
    for (int number = 0; number < 100; number++) {
      ListValue list = (ListValue) rows.read(ValueType.LIST);
      list.insertAt(number % 2 * list.size(), word(number), LIMITS);
      rows.store(list);
    }
    assertThat(rows.size() - before).isLessThan(8);
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "ZSET", "LIST"})
  void aSnapshotGivesAllElementsInParts(ValueType type) {
    CollectionValue value = filled(type, 2000);
    rows.store(value);
    StateDigest.CollectionHash parts = new StateDigest.CollectionHash();
    try (CollectionSnapshot snapshot = CollectionSnapshot.ofStored(type, false, rows::row)) {
      assertThat(snapshot.size()).isEqualTo(2000);
      for (CollectionValue part; (part = snapshot.nextPart(rows::row)) != null; ) {
        assertThat(part.size()).isLessThan(1000);
        parts.add(part);
      }
    }
    StateDigest digest = new StateDigest();
    digest.addCollection(0, new byte[0], 0, type, parts);
    assertThat(digest.sum()).isEqualTo(digest(value));
  }

  private static CollectionValue filled(ValueType type, int elements) {
    CollectionValue value = CollectionValue.create(type);
    for (int number = 0; number < elements; number++) {
      switch (value) {
        case HashValue hash -> hash.put(word(number), word(number), LIMITS);
        case SetValue set -> set.add(word(number), LIMITS);
        case ZSetValue zset -> zset.put(word(number), number, LIMITS);
        case ListValue list -> list.pushLast(word(number), LIMITS);
        case StreamValue _ -> throw new IllegalArgumentException();
      }
    }
    return value;
  }

  private static Bytes word(int number) {
    return Bytes.utf8("w".repeat(90) + (100_000 + number));
  }
}
