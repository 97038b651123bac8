package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import java.util.Arrays;

/// How recently or often the keys were used in the previous run (ADR 0120). It is only a hint for
/// eviction, so keys are identified by a part of their hash. The downtime does not count as idle.
///
/// ```
///  word: 0 (1 bit) | fingerprint of space and key (39 bits) | rank (24 bits)
/// ```
///
/// Persistent: never change. The rank is the idle time in steps of 64 ms, or 255 less the
/// frequency.
///
/// Threads: any; immutable. Invariants: the words are sorted.
public final class AccessHistory {
  /// Knows no key.
  public static final AccessHistory NONE = new AccessHistory(new long[0], false, 0);

  /// In place of the access bits of a key that it does not know.
  public static final int UNKNOWN = -1;

  private static final int RANK_BITS = 24;
  private static final int FINGERPRINT_BITS = 39;
  private static final long RANK_MASK = (1L << RANK_BITS) - 1;
  private static final long FINGERPRINT_MASK = (1L << FINGERPRINT_BITS) - 1;
  private static final int MAX_FREQUENCY = 255;
  private static final long IDLE_STEP_MS = 64;

  /// Together with its own age, an idle time must stay below the 12 days of the access clock.
  private static final long MAX_IDLE_MS = 5 * 24 * 3_600_000L;

  /// A new key's frequency has decayed to 0 after so long, by default.
  private static final long DECAY_MS = 300_000;

  private final long[] words;
  private final boolean countsFrequency;
  private final long startMs;

  /// @param words from [#collect]; it takes the array over
  /// @param startMs when this run began
  public AccessHistory(long[] words, boolean countsFrequency, long startMs) {
    this.words = words;
    this.countsFrequency = countsFrequency;
    this.startMs = startMs;
  }

  /// The access bits of a key at the start, or [#UNKNOWN].
  public int find(AccessClock clock, int space, long hash) {
    if (clock.countsFrequency() != countsFrequency) {
      return UNKNOWN;
    }
    long fingerprint = fingerprint(space, hash);
    int found = Arrays.binarySearch(words, fingerprint << RANK_BITS);
    int at = found < 0 ? -found - 1 : found;
    return at < words.length && words[at] >>> RANK_BITS == fingerprint
        ? access(words[at])
        : UNKNOWN;
  }

  private static long fingerprint(int space, long hash) {
    return (hash + space) & FINGERPRINT_MASK;
  }

  private int access(long word) {
    long rank = word & RANK_MASK;
    return countsFrequency
        ? AccessClock.ofFrequency(MAX_FREQUENCY - (int) rank, startMs)
        : AccessClock.ofIdle(rank * IDLE_STEP_MS, startMs);
  }

  /// Whether it is too old to be of use.
  public boolean isStale(long nowMs) {
    return nowMs - startMs > MAX_IDLE_MS;
  }

  /// A key that was used only at the returned time ranks before none of the known keys.
  public long oldestUseMs(long nowMs) {
    if (words.length == 0) {
      return nowMs;
    }
    long rank = Arrays.stream(words).map(word -> word & RANK_MASK).max().orElse(0);
    return startMs - (countsFrequency ? DECAY_MS : rank * IDLE_STEP_MS);
  }

  /// The words of the hottest keys in memory, and of those that the keyspace's history still knows.
  /// Takes each slot's lock in turn.
  ///
  /// @param maxKeys at least 2; of more keys it returns between half and all of that number
  public static long[] collect(Keyspace keyspace, int maxKeys, long nowMs) {
    Hottest hottest = new Hottest(keyspace.accessClock(), maxKeys, nowMs);
    AccessHistory earlier = keyspace.accessClock().history();
    if (earlier.countsFrequency == keyspace.accessClock().countsFrequency()
        && !earlier.isStale(nowMs)) {
      for (long word : earlier.words) {
        hottest.add(word >>> RANK_BITS, earlier.access(word));
      }
    }
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      keyspace.locks().lock(slot);
      try {
        for (SlotTable table : keyspace.tables(slot)) {
          hottest.add(table);
        }
      } finally {
        keyspace.locks().unlock(slot);
      }
    }
    return hottest.words();
  }

  /// Keeps the rank in the upper bits, so that sorting finds the colder half.
  private static final class Hottest {
    private final AccessClock clock;
    private final int maxKeys;
    private final long nowMs;
    private long[] byRank = new long[2];
    private int count;
    private long bound = Long.MAX_VALUE;

    Hottest(AccessClock clock, int maxKeys, long nowMs) {
      this.clock = clock;
      this.maxKeys = maxKeys;
      this.nowMs = nowMs;
    }

    void add(SlotTable table) {
      for (int cell = 0; table.space().database() >= 0 && cell < table.cellCount(); cell++) {
        long record = table.isTombstone(cell) ? 0 : table.record(cell);
        if (record != 0) {
          add(
              fingerprint(table.space().id(), table.hashOf(record)),
              RecordDescriptor.access(record));
        }
      }
    }

    void add(long fingerprint, int access) {
      long rank =
          clock.countsFrequency()
              ? MAX_FREQUENCY - clock.frequency(access, nowMs)
              : Math.min(clock.idleMs(access, nowMs), MAX_IDLE_MS) / IDLE_STEP_MS;
      if (count == maxKeys) {
        Arrays.sort(byRank);
        count /= 2;
        bound = byRank[count];
      } else if (count == byRank.length) {
        byRank = Arrays.copyOf(byRank, Math.min(maxKeys, 2 * count));
      }
      long word = (rank << FINGERPRINT_BITS) | fingerprint;
      if (word < bound) {
        byRank[count++] = word;
      }
    }

    long[] words() {
      long[] words = new long[count];
      Arrays.setAll(
          words,
          i -> ((byRank[i] & FINGERPRINT_MASK) << RANK_BITS) | (byRank[i] >>> FINGERPRINT_BITS));
      Arrays.sort(words);
      return words;
    }
  }
}
