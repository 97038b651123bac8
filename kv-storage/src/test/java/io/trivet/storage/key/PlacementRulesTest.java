package io.trivet.storage.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementRulesTest {
  private static final PlacementRules RULES =
      PlacementRules.initial(List.of("bull:*:", "rq:*", "rq:job:", "a*--*:", "lib"));

  @ParameterizedTest
  @CsvSource({
    "bull:mail:17, bull:mail:",
    "bull:mail:17:lock, bull:mail:",
    "bull::x, bull::",
    "bull:mail, bull:mail",
    "bul, bul",
    "xbull:mail:1, xbull:mail:1",
    "bull:mail:{tag}, tag",
    "bull:mail:{}x, bull:mail:",
    "rq:job:5, rq:",
    "a-b--c:d:e, a-b--c:",
    "library, lib",
    "libraries, libraries",
    "'', ''"
  })
  void aKeyHasTheSlotOfItsShortestMatchingPrefix(String key, String hashed) {
    int expected = Slot.of(Bytes.utf8(hashed).array());
    assertThat(RULES.slotOf(Bytes.utf8(key))).isEqualTo(expected);
    assertThat(RULES.slotOf(Bytes.utf8("{x" + key + ":}").array(), 2, 2 + key.length()))
        .isEqualTo(expected);
    byte[] padded = Bytes.utf8(key + ":}").array();
    long address = Native.allocate(padded.length);
    try {
      Native.copyIn(padded, 0, padded.length, address);
      assertThat(RULES.slotOf(address, key.length())).isEqualTo(expected);
    } finally {
      Native.free(address, padded.length);
    }
  }

  @Test
  void aFinalDollarKeepsThePriorityListsOfCeleryTogetherButNotItsResults() {
    PlacementRules rules = PlacementRules.initial(List.of("celery$"));
    Bytes result = Bytes.utf8("celery-task-meta-17");

    assertThat(rules.slotOf(Bytes.utf8("celery\006\0263")))
        .isEqualTo(rules.slotOf(Bytes.utf8("celery")));
    assertThat(rules.slotOf(result)).isEqualTo(Slot.of(result.array()));
  }

  @Test
  void aPrefixHasAtMost512Bytes() {
    String longest = "bull:" + "q".repeat(506) + ":";
    assertThat(RULES.slotOf(Bytes.utf8(longest + "1")))
        .isEqualTo(Slot.of(Bytes.utf8(longest).array()));
    Bytes beyond = Bytes.utf8("bull:" + "q".repeat(507) + ":1");
    assertThat(RULES.slotOf(beyond)).isEqualTo(Slot.of(beyond.array()));
  }

  @Test
  void theTextFormAndTheIdNeverChange() {
    assertThat(RULES).hasToString("1,a*--*:,bull:*:,lib,rq:,rq:job:");
    assertThat(PlacementRules.parse(RULES.toString())).isEqualTo(RULES);
    assertThat(PlacementRules.parse("2")).isEqualTo(PlacementRules.NONE.next(List.of()));
    assertThat(PlacementRules.NONE.id()).isZero();
    assertThat(PlacementRules.parse("3,a").id()).isEqualTo(0x3_0000_0061L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "*", "*:x", "a b", "a,b", "{a}", "a?", "a[0-9]", "é", "$", "a*$", "a$*"})
  void refusesAPatternThatWouldNotMeanWhatItSeemsTo(String pattern) {
    assertThatThrownBy(() -> RULES.next(List.of(pattern))).hasMessageStartingWith("a pattern ");
  }
}
