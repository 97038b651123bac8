package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Samples and scans of the slots that have a table.
final class UsedSlotsTest {
  private static final List<Integer> USED = List.of(0, 1, 63, 64, 9_000, Slot.COUNT - 1);

  private final UsedSlots slots = new UsedSlots();
  private final SplittableRandom random = new SplittableRandom(1);

  UsedSlotsTest() {
    for (int round = 0; round < 2; round++) {
      slots.set(500, round == 0);
      slots.set(600, false);
      USED.forEach(slot -> slots.set(slot, true));
    }
  }

  @Test
  void eachUsedSlotIsEquallyLikely() {
    Map<Integer, Integer> draws = new TreeMap<>();
    for (int i = 0; i < 1_000 * USED.size(); i++) {
      draws.merge(slots.random(random), 1, Integer::sum);
    }

    assertThat(draws.keySet()).containsExactlyElementsOf(USED);
    assertThat(draws.values()).allSatisfy(count -> assertThat(count).isBetween(900, 1_100));
  }

  @Test
  void aScanFromAnyUsedSlotVisitsEachOnce() {
    for (int first : USED) {
      List<Integer> visited = new ArrayList<>();
      int end = first + Slot.COUNT;
      for (int at = first; at < end; at = slots.after(at, end)) {
        visited.add(at % Slot.COUNT);
      }

      assertThat(visited).containsExactlyInAnyOrderElementsOf(USED);
    }
  }

  @Test
  void aScanOfNoUsedSlotEndsAtOnce() {
    USED.forEach(slot -> slots.set(slot, false));

    int first = slots.random(random);

    assertThat(slots.after(first, first + Slot.COUNT)).isEqualTo(first + Slot.COUNT);
  }
}
