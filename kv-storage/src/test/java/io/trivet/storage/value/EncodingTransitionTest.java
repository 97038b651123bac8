package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.page.PageLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Values change their encoding exactly where Redis 7.2 does.
final class EncodingTransitionTest {
  private static final EncodingLimits LIMITS = EncodingLimits.defaults();

  @Test
  void hashExpandsWithTheFirstFieldTooMany() {
    HashValue hash = HashValue.create();
    for (int number = 0; number < 128; number++) {
      hash.put(Bytes.utf8("f" + number), Bytes.utf8("v"), LIMITS);
    }
    hash.put(Bytes.utf8("f0"), Bytes.utf8("w"), LIMITS);
    assertThat(hash.encoding()).isEqualTo(Encoding.LISTPACK);
    hash.put(Bytes.utf8("f128"), Bytes.utf8("v"), LIMITS);
    assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE);
    assertThat(hash.size()).isEqualTo(129);
    hash.remove(Bytes.utf8("f1"));
    hash.remove(Bytes.utf8("f2"));
    assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE);
  }

  @Test
  void hashIsAHashtableWithTheFirstFieldOrValueTooLong() {
    for (boolean longField : new boolean[] {true, false}) {
      HashValue hash = HashValue.create();
      hash.put(letters(64), letters(64), LIMITS);
      assertThat(hash.encoding()).isEqualTo(Encoding.LISTPACK);
      hash.put(longField ? letters(65) : letters(1), letters(longField ? 1 : 65), LIMITS);
      assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE_PACKED);
      assertThat(hash.get(letters(64))).isEqualTo(letters(64));
    }
  }

  @Test
  void setOfIntegersExpandsBeyondTheIntsetLimit() {
    SetValue set = SetValue.create();
    for (int number = 0; number < 512; number++) {
      set.add(number(number), LIMITS);
    }
    set.add(number(0), LIMITS);
    assertThat(set.encoding()).isEqualTo(Encoding.INTSET);
    set.add(number(512), LIMITS);
    assertThat(set.encoding()).isEqualTo(Encoding.HASHTABLE);
    assertThat(set.size()).isEqualTo(513);
  }

  @Test
  void setOfIntegersTakesAWordAsListpackOrHashtable() {
    SetValue small = SetValue.create();
    SetValue large = SetValue.create();
    for (int number = 0; number < 128; number++) {
      if (number < 127) {
        small.add(number(number), LIMITS);
      }
      large.add(number(number), LIMITS);
    }
    small.add(letters(64), LIMITS);
    large.add(letters(1), LIMITS);
    assertThat(small.encoding()).isEqualTo(Encoding.LISTPACK);
    assertThat(large.encoding()).isEqualTo(Encoding.HASHTABLE);
    small.add(letters(64), LIMITS);
    assertThat(small.encoding()).isEqualTo(Encoding.LISTPACK);
    small.add(letters(3), LIMITS);
    assertThat(small.encoding()).isEqualTo(Encoding.HASHTABLE);
    assertThat(small.size()).isEqualTo(129);
  }

  @Test
  void setIsAHashtableWithAMemberTooLong() {
    SetValue set = SetValue.create();
    set.add(letters(64), LIMITS);
    assertThat(set.encoding()).isEqualTo(Encoding.LISTPACK);
    set.add(letters(65), LIMITS);
    assertThat(set.encoding()).isEqualTo(Encoding.HASHTABLE_PACKED);
    SetValue fresh = SetValue.create();
    fresh.add(letters(65), LIMITS);
    assertThat(fresh.encoding()).isEqualTo(Encoding.HASHTABLE_PACKED);
  }

  @Test
  void integersAreRecognizedOnlyInTheirOneDecimalForm() {
    for (String text : new String[] {"0", "-1", "9223372036854775807", "-9223372036854775808"}) {
      assertThat(encodingOfSetWith(text)).as(text).isEqualTo(Encoding.INTSET);
    }
    for (String text :
        new String[] {
          "",
          "-",
          "-0",
          "00",
          "01",
          "+1",
          " 1",
          "1 ",
          "1.0",
          "9223372036854775808",
          "-9223372036854775809",
          "99999999999999999999",
          "18446744073709551616"
        }) {
      assertThat(encodingOfSetWith(text)).as(text).isEqualTo(Encoding.LISTPACK);
    }
  }

  private static Encoding encodingOfSetWith(String text) {
    SetValue set = SetValue.create();
    set.add(Bytes.utf8(text), LIMITS);
    assertThat(set.contains(Bytes.utf8(text))).isTrue();
    assertThat(set.random(new java.util.Random(1))).isEqualTo(Bytes.utf8(text));
    return set.encoding();
  }

  @Test
  void sortedSetIsASkiplistWithAMemberTooManyOrTooLong() {
    ZSetValue zset = ZSetValue.create();
    for (int number = 0; number < 128; number++) {
      zset.put(number(number), number, LIMITS);
    }
    zset.put(number(5), 9, LIMITS);
    assertThat(zset.encoding()).isEqualTo(Encoding.LISTPACK);
    zset.put(letters(1), 1, LIMITS);
    assertThat(zset.encoding()).isEqualTo(Encoding.SKIPLIST);
    ZSetValue other = ZSetValue.create();
    other.put(letters(64), 1, LIMITS);
    assertThat(other.encoding()).isEqualTo(Encoding.LISTPACK);
    other.put(letters(65), 1, LIMITS);
    assertThat(other.encoding()).isEqualTo(Encoding.SKIPLIST_PACKED);
  }

  @ParameterizedTest
  @CsvSource({"HASH,hashtable", "SET,hashtable", "ZSET,skiplist"})
  void longElementsStayPackedUpToEightKibibytesUnderTheNameThatRedisReports(
      ValueType type, String name) {
    CollectionValue value = CollectionValue.create(type);
    for (int length = 1000; length < 1008; length++) {
      add(value, letters(length), LIMITS);
      assertThat(value.encoding().wireName()).isEqualTo(name);
      value = CollectionValue.ofPacked(type, value.copy().encoding(), value.packed().clone());
      value.verify();
    }
    add(value, letters(1), LIMITS);
    assertThat(value.isPacked()).isTrue();
    assertThat(value.encoding().wireName()).isEqualTo(name);
    add(value, letters(200), LIMITS);
    assertThat(value.isPacked()).isFalse();
    assertThat(value.encoding().wireName()).isEqualTo(name);
    assertThat(value.size()).isEqualTo(10);

    CollectionValue forOlderPeers = CollectionValue.create(type);
    add(forOlderPeers, letters(65), LIMITS.with(0, PageLimits.DEFAULT));
    assertThat(forOlderPeers.isPacked()).isFalse();
  }

  private static void add(CollectionValue value, Bytes element, EncodingLimits limits) {
    switch (value) {
      case HashValue hash -> hash.put(element, Bytes.EMPTY, limits);
      case SetValue set -> set.add(element, limits);
      case ZSetValue zset -> zset.put(element, 1, limits);
      case ListValue _, StreamValue _ -> throw new IllegalArgumentException();
    }
  }

  @Test
  void hashWithALongValueStaysAHashtableWithAndWithoutTimes() {
    HashValue hash = HashValue.create();
    hash.put(letters(1), letters(65), LIMITS);
    hash.expireAt(letters(1), 7);
    assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE_EX_PACKED);
    hash = HashValue.ofPacked(hash.encoding(), hash.packed().clone());
    assertThat(hash.expiresAtMs(letters(1))).isEqualTo(7);
    hash.put(letters(1), letters(1), LIMITS);
    assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE_PACKED);
  }

  /// Regression: a number has more digits than bytes, so the new size was estimated below zero.
  @Test
  void olderPeersGetNoPackedHashtableWhenALongValueReplacesANumber() {
    HashValue hash = HashValue.create();
    hash.put(letters(1), Bytes.utf8("1234567890123456789"), LIMITS);
    EncodingLimits lowered = new EncodingLimits(128, 4, -2, 512, 128, 64, 128, 64, 3000, 100, 4096);
    hash.put(letters(1), letters(5), lowered.with(0, PageLimits.DEFAULT));
    assertThat(hash.encoding()).isEqualTo(Encoding.HASHTABLE);
  }

  @ParameterizedTest
  @CsvSource({"0,2", "127,2", "128,3", "-9223372036854775808,10", "x,3", "element,9"})
  void listReturnsAtExactlyHalfOfItsBytesWhateverItsElements(String element, int packedBytes) {
    EncodingLimits limits = TestLimits.lists(-1);
    ListValue list = ListValue.create();
    while (list.isPacked()) {
      list.pushLast(Bytes.utf8(element), limits);
    }
    while (!list.isPacked()) {
      list.set(1, Bytes.utf8(element), limits);
      list.removeAt(0, limits);
    }
    assertThat(list.size()).isEqualTo((2048 - 7) / packedBytes);
  }

  @Test
  void sortedSetRefusesNaN() {
    assertThatThrownBy(() -> ZSetValue.create().put(letters(1), Double.NaN, LIMITS))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void listExpandsByItsNumberOfElementsAndReturnsAtHalfOfIt() {
    EncodingLimits limits = TestLimits.lists(8);
    ListValue list = ListValue.create();
    for (int number = 0; number < 8; number++) {
      list.pushLast(letters(1), limits);
    }
    assertThat(list.encoding()).isEqualTo(Encoding.LISTPACK);
    list.pushLast(letters(1), limits);
    assertThat(list.encoding()).isEqualTo(Encoding.QUICKLIST);
    for (int size = 9; size > 5; size--) {
      list.removeAt(list.size() - 1, limits);
    }
    assertThat(list.encoding()).isEqualTo(Encoding.QUICKLIST);
    list.removeAt(0, limits);
    assertThat(list.encoding()).isEqualTo(Encoding.LISTPACK);
    assertThat(list.size()).isEqualTo(4);
    assertThat(list.changedRowCount()).isZero();
  }

  @Test
  void listExpandsByItsBytesAndReturnsAtHalfOfThem() {
    EncodingLimits limits = TestLimits.lists(-1);
    ListValue list = ListValue.create();
    // An element of 100 letters takes 103 bytes with its header of 2 and its back length of 1.
    // 39 of them and the frame of 7 make 4024 bytes: 72 more fit, 73 do not.
    for (int number = 0; number < 39; number++) {
      list.pushLast(letters(100), limits);
    }
    ListValue fitting = list.copy();
    fitting.pushLast(letters(72), limits);
    assertThat(fitting.encoding()).isEqualTo(Encoding.LISTPACK);
    list.pushLast(letters(73), limits);
    assertThat(list.encoding()).isEqualTo(Encoding.QUICKLIST);
    list.removeAt(list.size() - 1, limits);
    while (list.size() > 20) {
      list.removeAt(list.size() - 1, limits);
    }
    assertThat(list.encoding()).isEqualTo(Encoding.QUICKLIST);
    list.removeAt(list.size() - 1, limits);
    assertThat(list.encoding()).isEqualTo(Encoding.LISTPACK);
  }

  @Test
  void listWithOneHugeElementIsExpanded() {
    ListValue list = ListValue.create();
    list.insertAt(0, letters(9000), LIMITS);
    assertThat(list.encoding()).isEqualTo(Encoding.QUICKLIST);
    list.insertAt(0, letters(1), LIMITS);
    list.pushLast(letters(2), LIMITS);
    assertThat(list.changedRowCount()).as("three leaves and a branch").isEqualTo(4);
    assertThat(list.get(1)).isEqualTo(letters(9000));
    list.set(1, letters(3), LIMITS);
    assertThat(list.get(1)).isEqualTo(letters(3));
    assertThat(list.size()).isEqualTo(3);
  }

  @Test
  void namesAndCodesAreThoseOfRedisAndOfTheDisk() {
    assertThat(ValueType.values())
        .extracting(ValueType::wireName)
        .containsExactly("string", "list", "set", "zset", "hash", "stream");
    assertThat(ValueType.values())
        .extracting(ValueType::code)
        .containsExactly((byte) 1, (byte) 2, (byte) 3, (byte) 4, (byte) 5, (byte) 6);
    assertThat(Encoding.values())
        .extracting(Encoding::wireName)
        .containsExactly(
            "int",
            "embstr",
            "raw",
            "listpack",
            "intset",
            "quicklist",
            "hashtable",
            "skiplist",
            "listpackex",
            "hashtable",
            "stream",
            "hashtable",
            "hashtable",
            "skiplist");
    for (Encoding encoding : Encoding.values()) {
      assertThat(encoding.code()).isEqualTo((byte) (encoding.ordinal() + 1));
      assertThat(Encoding.ofCode(encoding.code())).isEqualTo(encoding);
    }
    for (ValueType type : ValueType.values()) {
      assertThat(ValueType.ofCode(type.code())).isEqualTo(type);
    }
    assertThatThrownBy(() -> ValueType.ofCode(7)).isInstanceOf(CorruptValueException.class);
    assertThatThrownBy(() -> ValueType.ofCode(0)).isInstanceOf(CorruptValueException.class);
    assertThatThrownBy(() -> Encoding.ofCode(-1)).isInstanceOf(CorruptValueException.class);
    assertThatThrownBy(() -> Encoding.ofCode(15)).isInstanceOf(CorruptValueException.class);
  }

  private static Bytes letters(int length) {
    return Bytes.utf8("x".repeat(length));
  }

  private static Bytes number(int number) {
    return Bytes.utf8(Integer.toString(number));
  }
}
