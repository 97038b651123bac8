package io.trivet.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WatchedKeysTest {
  private record Watch(long id, long sequence) {}

  private final WatchedKeys keys = new WatchedKeys();

  @Test
  void isExactForRecentWatchesAndNeverWrongForOlderOnes() {
    SplittableRandom random = new SplittableRandom(1);
    long[] ids =
        random
            .longs(4L * WatchedKeys.GENERATION_KEYS)
            .map(hash -> WatchedKeys.id(0, hash))
            .toArray();
    Map<Long, Long> changes = new HashMap<>();
    List<Watch> watches = new ArrayList<>();
    Set<WatchedKeys.State> seen = EnumSet.noneOf(WatchedKeys.State.class);
    for (long sequence = 1; sequence <= ids.length; sequence++) {
      long changed = ids[random.nextInt(ids.length)];
      keys.changed(changed, sequence);
      changes.put(changed, sequence);
      watches.add(new Watch(ids[random.nextInt(ids.length)], sequence));
      keys.add(watches.getLast().id, 1, sequence);

      Watch watch = watches.get(random.nextInt(watches.size()));
      WatchedKeys.State state = keys.since(watch.id, 1, watch.sequence);
      boolean isChanged = changes.getOrDefault(watch.id, 0L) > watch.sequence;
      if (state != WatchedKeys.State.UNKNOWN
          || sequence - watch.sequence < WatchedKeys.GENERATION_KEYS) {
        assertThat(state)
            .isSameAs(isChanged ? WatchedKeys.State.CHANGED : WatchedKeys.State.UNCHANGED);
      }
      seen.add(state);
    }
    assertThat(seen).hasSize(3);
  }

  @Test
  void aRecordEndsWithItsEpoch() {
    long id = WatchedKeys.id(0, 7);
    keys.add(id, 1, 10);
    keys.changed(id, 30);
    assertThat(keys.since(id, 2, 20)).isEqualTo(WatchedKeys.State.UNKNOWN);
    keys.add(id, 2, 20); // the change was truncated
    assertThat(keys.since(id, 2, 20)).isEqualTo(WatchedKeys.State.UNCHANGED);
  }
}
