package io.trivet.storage.upkeep;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableSampler;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Finds keys in memory that a cache would miss least, so that a transaction can delete them.
///
/// A sample spans several slots and databases ([TableSampler]).
///
/// Threads: any; takes the slots' locks itself, one at a time.
public final class EvictionSource {

  /// Cells of one table that are looked at for a sample.
  private static final int CELLS_AT_ONCE = 256;

  /// So many wait for memory together.
  private static final int RECORDS_AT_ONCE = 16;

  private static final int MAX_POOLED_KEYS = 16;

  /// A pool holds copies of its keys on the heap, so a longer key ends the pooling of its sample.
  private static final int MAX_POOLED_KEY_BYTES = 4096;

  private final Keyspace keyspace;

  public EvictionSource(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// A key to delete.
  ///
  /// @param version that the key had when it was chosen, as is `expiresAtMs`
  /// @param bytes the size of the key with its value, about
  public record Victim(
      int database, int slot, Bytes key, long version, long expiresAtMs, long bytes) {

    /// Memory that the deletion needs until the store knows of it.
    public long tombstoneBytes() {
      return Native.blockBytes(RecordDescriptor.allocationBytes(key.length(), 0, false));
    }
  }

  /// The best of a sample, or null if no key in memory may go outside the slots of a long script.
  /// The caller holds no slot.
  ///
  /// @param onlyCollections whether it must be a large collection
  public @Nullable Victim next(
      EvictionPolicy policy,
      int samples,
      RandomGenerator random,
      long nowMs,
      boolean onlyCollections) {
    return fill(new Sample(policy, samples, 1, random, nowMs, onlyCollections)).take();
  }

  /// A source of victims for one uninterrupted series of evictions.
  Pool pool(RandomGenerator random, long nowMs) {
    return new Pool(random, nowMs);
  }

  private Sample fill(Sample sample) {
    sample.gather(false);
    if (sample.best.isEmpty() && hasCandidates(sample.policy)) {
      sample.gather(true);
    }
    return sample;
  }

  /// The best of a sample if its rank is higher than `rank`, else null. A rank is that of the
  /// access clock, or the negated expiry.
  @Nullable Victim before(
      long rank, EvictionPolicy policy, int samples, RandomGenerator random, long nowMs) {
    Sample sample = new Sample(policy, samples, 1, random, nowMs, false);
    sample.gather(true);
    return !sample.best.isEmpty() && sample.best.getFirst().rank > rank ? sample.take() : null;
  }

  /// Whether memory has a key that the policy may delete. Takes no lock.
  boolean hasCandidates(EvictionPolicy policy) {
    return policy.deletes()
        && (policy.sparesLasting() ? sum(Space::expiringKeys) : keys() - coldKeys()) > 0;
  }

  /// The keys of all numbered databases, in memory or not.
  public long keys() {
    return sum(Space::liveKeys);
  }

  /// Those of them that are only on disk.
  public long coldKeys() {
    return sum(Space::coldKeys);
  }

  /// Those on disk only that a policy may delete. Frames of the first release can make the count of
  /// those with an expiry too high.
  public long coldKeys(EvictionPolicy policy) {
    long all = policy.deletes() ? coldKeys() : 0;
    return all > 0 && policy.sparesLasting() ? Math.min(all, sum(Space::coldExpiringKeys)) : all;
  }

  private long sum(ToLongFunction<Space> count) {
    long sum = 0;
    for (int database = 0; database < keyspace.databaseCount(); database++) {
      sum += count.applyAsLong(keyspace.databases().space(database));
    }
    return sum;
  }

  /// Memory of flushed databases and dropped slots, which a checkpoint will free. Walks all slots
  /// if there is any.
  public long flushedBytes() {
    if (!keyspace.databases().hasFlushedKeys()) {
      return 0;
    }
    long bytes = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      keyspace.locks().lock(slot);
      try {
        for (SlotTable table : keyspace.tables(slot)) {
          bytes += table.space().database() == Space.NONE ? table.memoryBytes() : 0;
        }
      } finally {
        keyspace.locks().unlock(slot);
      }
    }
    return bytes;
  }

  /// Whether a live record may be deleted.
  static boolean mayGo(
      Keyspace keyspace,
      SlotTable table,
      long record,
      EvictionPolicy policy,
      boolean onlyCollections) {
    return policy.mayDelete(RecordDescriptor.expires(record))
        && (!onlyCollections
            || (RecordDescriptor.isExpanded(record) && freesHeap(keyspace, value(table, record))));
  }

  /// Pages are mostly native: to delete them for streams that fill the heap would gain little. Some
  /// collection always has the average share of heap, and half of that is enough.
  private static boolean freesHeap(Keyspace keyspace, CollectionValue value) {
    PagedForm form = value.paged();
    double nativeBytes = form == null ? 0 : (double) form.pages().nativeBytes();
    double heapBytes = value.residentBytes() - nativeBytes;
    return 2 * heapBytes * keyspace.nativeBytes() >= nativeBytes * keyspace.heapBytes();
  }

  private static CollectionValue value(SlotTable table, long record) {
    return table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)));
  }

  /// The key of a live record; under its slot's lock.
  static Victim victim(SlotTable table, int database, long record) {
    byte[] key = new byte[RecordDescriptor.keyLength(record)];
    Native.copyOut(RecordDescriptor.keyAddress(record), key, 0, key.length);
    return new Victim(
        database,
        table.slot(),
        Bytes.of(key),
        RecordDescriptor.version(record),
        RecordDescriptor.expiresAtMs(record),
        bytes(table, record));
  }

  private static long bytes(SlotTable table, long record) {
    long bytes = Native.blockBytes(RecordDescriptor.allocationBytes(record));
    if (!RecordDescriptor.isExpanded(record)) {
      return bytes + (ColdString.is(record) ? ColdString.length(record) : 0);
    }
    CollectionValue value = value(table, record);
    return bytes + Math.max(value.residentBytes(), value.contentBytes());
  }

  /// Takes several victims from each sample. The best k of `samples * (k + 1) / 2` keys have the
  /// same mean rank as the best one of `samples`, so a victim costs about half the comparisons.
  ///
  /// It does not notice a read of a pooled key, and so must not outlive its series. Threads: one.
  final class Pool {
    private final RandomGenerator random;
    private final long nowMs;
    private @Nullable Sample sample;
    private int taken;

    private Pool(RandomGenerator random, long nowMs) {
      this.random = random;
      this.nowMs = nowMs;
    }

    /// As [EvictionSource#next]. Samples grow with the series, because its end wastes the last one.
    @Nullable Victim next(EvictionPolicy policy, int samples) {
      taken++;
      Victim victim = sample == null || sample.policy != policy ? null : sample.take();
      if (victim != null) {
        return victim;
      }
      int victims = Math.clamp(taken / 2, 1, MAX_POOLED_KEYS);
      sample = fill(new Sample(policy, samples, victims, random, nowMs, false));
      return sample.take();
    }
  }

  /// @param record only to recognize a key that is sampled twice
  private record Candidate(long rank, long record, Victim victim) {}

  /// The keys compared so far, of which the best are kept.
  private final class Sample implements TableSampler.Sample {
    private final EvictionPolicy policy;
    private final int samples;
    private final int size;
    private final RandomGenerator random;
    private final long nowMs;
    private final boolean onlyCollections;

    /// The highest rank first.
    private final List<Candidate> best = new ArrayList<>();

    private final long[] records = new long[RECORDS_AT_ONCE];

    /// Of what was read, so that the compiler cannot leave the reads out.
    @SuppressWarnings("UnusedVariable")
    private int touched;

    private int seen;
    private int victims;
    private int taken;
    private boolean isExhaustive;

    Sample(
        EvictionPolicy policy,
        int samples,
        int victims,
        RandomGenerator random,
        long nowMs,
        boolean onlyCollections) {
      this.policy = policy;
      this.samples = samples;
      this.victims = victims;
      this.size = policy.order() == EvictionPolicy.Order.NONE ? 1 : keysFor(victims);
      this.random = random;
      this.nowMs = nowMs;
      this.onlyCollections = onlyCollections;
    }

    private int keysFor(int count) {
      return Math.clamp(samples * (count + 1L) / 2, 1, Integer.MAX_VALUE);
    }

    /// The next victim, or null. A sample that found too few keys gives fewer.
    @Nullable Victim take() {
      boolean hasNext = taken < best.size() && (taken == 0 || keysFor(taken + 1) <= seen);
      return hasNext ? best.get(taken++).victim : null;
    }

    /// @param isExhaustive whether it waits for locks and searches whole tables. With one hash tag,
    ///   all keys are in one large table, which is locked most of the time
    void gather(boolean isExhaustive) {
      this.isExhaustive = isExhaustive;
      SlotLocks locks = keyspace.locks();
      keyspace
          .sampler(entries())
          .fill(this, size, random, isExhaustive ? locks::lockUnlessLasting : locks::tryLock);
    }

    private TableSampler.Entries entries() {
      if (onlyCollections) {
        return TableSampler.Entries.COLLECTIONS;
      }
      return policy.sparesLasting()
          ? TableSampler.Entries.EXPIRING_KEYS
          : TableSampler.Entries.KEYS;
    }

    @Override
    public int seen() {
      return seen;
    }

    @Override
    public void add(SlotTable table, int goal) {
      int database = table.space().database();
      if (database < 0 || (policy.sparesLasting() && table.expiringKeys() == 0)) {
        return;
      }
      int first = random.nextInt(table.cellCount());
      int cells =
          onlyCollections || isExhaustive
              ? table.cellCount()
              : Math.min(CELLS_AT_ONCE, table.cellCount());
      for (int i = 0; i < cells && seen < goal; ) {
        int count = 0;
        for (; i < cells && count < Math.min(records.length, goal - seen); i++) {
          int cell = (first + i) % table.cellCount();
          records[count] = table.isTombstone(cell) ? 0 : table.record(cell);
          count += Long.signum(records[count]);
        }
        touched = RecordDescriptor.touchHeaders(records, count);
        for (int r = 0; r < count; r++) {
          if (mayGo(keyspace, table, records[r], policy, onlyCollections)) {
            compare(table, database, records[r]);
          }
        }
      }
    }

    private void compare(SlotTable table, int database, long record) {
      seen++;
      long rank = rank(record);
      int at = best.size();
      while (at > 0 && best.get(at - 1).rank < rank) {
        at--;
      }
      if (at < victims && !isAmongBest(record, at)) {
        best.add(at, new Candidate(rank, record, victim(table, database, record)));
        victims = RecordDescriptor.keyLength(record) > MAX_POOLED_KEY_BYTES ? 1 : victims;
        while (best.size() > victims) {
          best.removeLast();
        }
      }
    }

    private boolean isAmongBest(long record, int end) {
      for (int i = 0; i < end; i++) {
        if (best.get(i).record == record) {
          return true;
        }
      }
      return false;
    }

    private long rank(long record) {
      return switch (policy.order()) {
        case ACCESS -> keyspace.accessClock().evictionRank(RecordDescriptor.access(record), nowMs);
        case EXPIRY -> -RecordDescriptor.expiresAtMs(record);
        case NONE -> 0;
      };
    }
  }
}
