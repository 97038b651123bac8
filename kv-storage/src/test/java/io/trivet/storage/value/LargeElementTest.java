package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Elements of many megabytes are elements like others.
final class LargeElementTest {
  private static final int LARGE_BYTES = 24 << 20;
  private static final EncodingLimits LIMITS = EncodingLimits.defaults();

  @Test
  void listKeepsLargeElementsInLeavesOfTheirOwn() {
    ListValue list = ListValue.create();
    list.pushLast(Bytes.utf8("small"), LIMITS);
    list.pushLast(large('a'), LIMITS);
    list.insertAt(0, large('b'), LIMITS);
    list.insertAt(1, Bytes.utf8("inside"), LIMITS);
    list.insertAt(1, large('c'), LIMITS);
    assertThat(list.size()).isEqualTo(5);
    assertThat(list.changedRowCount()).as("four leaves and a branch").isEqualTo(5);
    assertThat(list.get(1)).isEqualTo(large('c'));
    assertThat(list.heapBytes()).isGreaterThan(3L * LARGE_BYTES);
    assertThat(list.matches(0, large('c'))).containsExactly(1);
    list.removeAt(1, LIMITS);
    assertThat(list.removeAt(0, LIMITS)).isEqualTo(large('b'));
    assertThat(list.removeAt(list.size() - 1, LIMITS)).isEqualTo(large('a'));
    assertThat(list.isPacked()).isTrue();
    assertThat(list.get(0)).isEqualTo(Bytes.utf8("inside"));
    assertThat(list.heapBytes()).isLessThan(2000);
  }

  @Test
  void hashKeepsLargeFieldsAndValues() {
    HashValue hash = HashValue.create();
    hash.put(Bytes.utf8("f"), large('a'), LIMITS);
    hash.put(large('f'), Bytes.utf8("v"), LIMITS);
    assertThat(hash.valueLength(Bytes.utf8("f"))).isEqualTo(LARGE_BYTES);
    assertThat(hash.get(large('f'))).isEqualTo(Bytes.utf8("v"));
    assertThat(hash.heapBytes()).isGreaterThan(2L * LARGE_BYTES);
    assertThat(hash.remove(large('f'))).isTrue();
    assertThat(hash.remove(Bytes.utf8("f"))).isTrue();
    hash.repair(LIMITS);
    assertThat(hash.heapBytes()).isLessThan(2000);
  }

  private static Bytes large(char letter) {
    byte[] bytes = new byte[LARGE_BYTES];
    Arrays.fill(bytes, (byte) letter);
    return Bytes.of(bytes);
  }
}
