package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The promise of SCAN: what is there from the beginning of a scan to its end is shown.
final class ScanTest {
  private static final EncodingLimits EXPANDED = TestLimits.entries(0);
  private static final long LARGEST_EXACT_NUMBER_OF_JAVASCRIPT = (1L << 53) - 1;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void scanShowsWhatStaysWhileTheSetGrowsAndShrinks(long seed) {
    Random random = new Random(seed);
    SetValue set = SetValue.create();
    Set<Bytes> staying = new HashSet<>();
    int stayers = random.nextInt(1, 2000);
    for (int number = 0; number < stayers; number++) {
      staying.add(Bytes.utf8("stays" + number));
    }
    staying.forEach(member -> set.add(member, EXPANDED));
    List<Bytes> guests = new ArrayList<>();
    boolean growing = seed % 2 == 0;
    guests.addAll(invite(set, growing ? 10 : 30_000));
    List<Bytes> shown = new ArrayList<>();
    long cursor = 0;
    do {
      cursor =
          set.scan(
              cursor,
              random.nextInt(1, 30),
              (bytes, start, end) -> shown.add(Bytes.copyOf(bytes, start, end)));
      assertThat(cursor).isBetween(0L, LARGEST_EXACT_NUMBER_OF_JAVASCRIPT);
      if (growing) {
        guests.addAll(invite(set, guests.size() < 30_000 ? random.nextInt(600) : 0));
      } else {
        int leaving = Math.min(guests.size(), random.nextInt(600));
        guests.subList(guests.size() - leaving, guests.size()).forEach(set::remove);
        guests.subList(guests.size() - leaving, guests.size()).clear();
        set.repair(EXPANDED);
      }
    } while (cursor != 0);
    assertThat(new HashSet<>(shown).containsAll(staying)).isTrue();
    shown.retainAll(staying);
    assertThat(shown).as("nothing that stays is shown twice").hasSameSizeAs(staying);
  }

  @Test
  void scanGoesOnWhilePagesAreMergedEvictedAndReadAgain() {
    Random random = new Random(9);
    EncodingLimits limits = TestLimits.tiny(EXPANDED);
    StoredRows rows = new StoredRows();
    SetValue set = SetValue.create();
    List<Bytes> staying = new ArrayList<>();
    for (int number = 0; number < 500; number++) {
      staying.add(Bytes.utf8("stays" + number));
      set.add(staying.getLast(), limits);
    }
    List<Bytes> shown = new ArrayList<>();
    long cursor = 0;
    do {
      cursor = set.scan(cursor, 7, (bytes, from, to) -> shown.add(Bytes.copyOf(bytes, from, to)));
      for (int change = 0; change < 30; change++) {
        Bytes guest = Bytes.utf8("guest" + random.nextInt(500));
        assertThat(set.add(guest, limits) || set.remove(guest)).isTrue();
      }
      rows.store(set);
      rows.evict(set, random.nextInt(100_000));
      set = random.nextInt(4) == 0 ? (SetValue) rows.read(ValueType.SET) : set;
    } while (cursor != 0);
    shown.retainAll(new HashSet<>(staying));
    assertThat(shown.stream().sorted().toList()).isEqualTo(staying.stream().sorted().toList());
  }

  /// A cursor cannot point between members of one hash, so they are shown together.
  @Test
  void membersWithTheSameHashAreAllShownOnce() {
    SetValue set = SetValue.create();
    Map<Integer, Bytes> byHash = new HashMap<>();
    for (int number = 0; set.size() < 6; number++) {
      Bytes member = Bytes.utf8("a member that fills a tiny leaf " + number);
      Bytes other = byHash.put(member.hashCode(), member);
      if (other != null) {
        set.add(member, TestLimits.tiny(EXPANDED));
        set.add(other, EXPANDED);
      }
    }
    List<Bytes> shown = new ArrayList<>();
    long cursor = 0;
    do {
      cursor = set.scan(cursor, 1, (bytes, from, to) -> shown.add(Bytes.copyOf(bytes, from, to)));
    } while (cursor != 0);
    assertThat(shown).hasSize(6).doesNotHaveDuplicates().allMatch(set::contains);
  }

  private static List<Bytes> invite(SetValue set, int guests) {
    List<Bytes> invited = new ArrayList<>();
    for (int number = 0; number < guests; number++) {
      Bytes guest = Bytes.utf8("guest" + set.size() + "/" + number);
      set.add(guest, EXPANDED);
      invited.add(guest);
    }
    return invited;
  }

  @Test
  void scanWithoutChangesShowsEachElementOnce() {
    HashValue hash = HashValue.create();
    ZSetValue zset = ZSetValue.create();
    for (int number = 0; number < 5000; number++) {
      hash.put(Bytes.utf8("f" + number), Bytes.utf8("v" + number), EXPANDED);
      zset.put(Bytes.utf8("m" + number), number, EXPANDED);
    }
    List<Bytes> shown = new ArrayList<>();
    long cursor = 0;
    int calls = 0;
    do {
      cursor =
          hash.scan(
              cursor, 10, (array, from, to, _, _, _) -> shown.add(Bytes.copyOf(array, from, to)));
      calls++;
    } while (cursor != 0);
    assertThat(shown).hasSize(5000).doesNotHaveDuplicates();
    assertThat(calls).isBetween(450, 500);
    shown.clear();
    do {
      cursor =
          zset.scan(cursor, 100, (array, from, to, _) -> shown.add(Bytes.copyOf(array, from, to)));
    } while (cursor != 0);
    assertThat(shown).hasSize(5000).doesNotHaveDuplicates();
  }

  /// After a restart or a failover another process gets the cursor, which orders by a seed of its
  /// own: the cursors of one process are those of another but for the bits that tell them apart.
  @Test
  void aScanThatAnotherProcessBeganMissesNothing() {
    SetValue set = SetValue.create();
    invite(set, 1000);
    Set<Bytes> shown = new HashSet<>();
    long cursor = foreign(set.scan(0, 700, (_, _, _) -> {}));
    do {
      cursor =
          set.scan(cursor, 10, (bytes, start, end) -> shown.add(Bytes.copyOf(bytes, start, end)));
      assertThat(cursor).isBetween(0L, LARGEST_EXACT_NUMBER_OF_JAVASCRIPT);
    } while (cursor != 0);
    assertThat(shown).hasSize(1000);
  }

  /// Whoever asks two processes in turn begins anew each time.
  @Test
  void aScanBetweenTwoProcessesEnds() {
    SetValue set = SetValue.create();
    invite(set, 10_000);
    Set<Bytes> shown = new HashSet<>();
    long cursor = 0;
    int steps = 0;
    do {
      cursor =
          foreign(
              set.scan(
                  cursor, 10, (bytes, start, end) -> shown.add(Bytes.copyOf(bytes, start, end))));
      assertThat(cursor).isBetween(0L, LARGEST_EXACT_NUMBER_OF_JAVASCRIPT);
      assertThat(++steps).isLessThan(20);
    } while (cursor != 0);
    assertThat(shown).hasSize(10_000);
  }

  private static long foreign(long cursor) {
    return cursor == 0 ? 0 : cursor ^ 1L << 32;
  }

  @Test
  void packedValueIsShownAtOnce() {
    SetValue set = SetValue.create();
    for (int number = 0; number < 100; number++) {
      set.add(Bytes.utf8("m" + number), EncodingLimits.defaults());
    }
    List<Bytes> shown = new ArrayList<>();
    assertThat(set.scan(0, 1, (bytes, start, end) -> shown.add(Bytes.copyOf(bytes, start, end))))
        .isZero();
    assertThat(shown).hasSize(100);
  }

  @Test
  void cursorsThatNobodyGaveEndTheScan() {
    SetValue set = SetValue.create();
    invite(set, 1000);
    for (long cursor : new long[] {-1, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 53}) {
      assertThat(set.scan(cursor, 10, (_, _, _) -> {})).isZero();
    }
  }
}
