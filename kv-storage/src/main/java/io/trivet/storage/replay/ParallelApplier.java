package io.trivet.storage.replay;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.FirstKeyReader;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.Prefetcher;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.txn.OwnedTxn;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Applies a *run* of consecutive frames on several threads, and shows it at once (ADR 0084).
///
/// 1. It notes the slot of each frame's first key, and locks all those slots.
/// 2. Each partition of the slots checks its frames. The run ends before the first frame that uses
///    a second slot or may need the store.
/// 3. Each partition applies its frames in the order of the WAL. An effect depends only on its key
///    (I16), so the result is that of one thread.
/// 4. It unlocks the slots.
///
/// A lock per frame would be simpler, but a reader could then see a write without an earlier one.
/// The check comes first for the same reason: a read from the store needs the slots free, and by
/// then other partitions would have applied later frames.
///
/// Threads: the applier's, and those of the partitions while it waits for them.
final class ParallelApplier implements AutoCloseable {

  private static final int MOST_FRAMES = 4_096;

  /// The longest pause after runs that were too short, in multiples of the shortest.
  private static final int MOST_BACKOFF = 64;

  /// DBSIZE reads the count of all slots under the lock of this one (ADR 0081).
  private static final int COUNT_SLOT = 0;

  private final Partitions threads;
  private final int leastFrames;
  private final OwnedTxn holder;
  private final List<Partition> partitions;
  private final FirstKeyReader first = new FirstKeyReader();
  private final long[] frames = new long[MOST_FRAMES];
  private final int[] slots = new int[MOST_FRAMES];
  private final BitSet slotSet = new BitSet(Slot.COUNT);

  /// The frames of the run; lowered by the partition that finds its end.
  private final AtomicInteger count = new AtomicInteger();

  private int pausedFrames;
  private int backoff = 1;

  /// @param leastFrames of a run that is worth the threads
  ParallelApplier(Keyspace keyspace, Partitions threads, int leastFrames) {
    this.threads = threads;
    this.leastFrames = leastFrames;
    this.holder = OwnedTxn.unlogged(keyspace);
    this.partitions =
        IntStream.range(0, threads.count()).mapToObj(i -> new Partition(keyspace, i)).toList();
  }

  /// Applies a run from the start of some frames, if one is worth it. The caller applies one frame
  /// itself before the next call.
  ///
  /// @param position the sequence that the keyspace has applied
  /// @return the bytes of the run, or 0
  int apply(long position, long address, int bytes) {
    if (pausedFrames > 0) {
      pausedFrames--;
      return 0;
    }
    int planned = plan(position, address, bytes);
    if (planned < leastFrames) {
      pausedFrames = Math.max(0, planned - 1);
      return 0;
    }
    int applied = applyPlanned(planned);
    pausedFrames = applied < leastFrames ? backoff * leastFrames : 0;
    backoff = applied < leastFrames ? Math.min(2 * backoff, MOST_BACKOFF) : 1;
    return applied == 0 ? 0 : (int) (end(frames[applied - 1]) - position);
  }

  @Override
  public void close() {
    partitions.forEach(partition -> partition.applier.close());
    holder.close();
  }

  /// Notes the frames up to the first without a key; returns how many.
  private int plan(long position, long address, int bytes) {
    int planned = 0;
    for (int at = 0; at < bytes && planned < MOST_FRAMES; planned++) {
      long frame = address + at;
      long start = FrameDescriptor.start(frame);
      Invariant.check(start == position + at, "a frame elsewhere", start, position + at);
      if (!first.read(payload(frame), payloadBytes(frame))) {
        break;
      }
      frames[planned] = frame;
      slots[planned] = holder.keyspace().slotOf(first.keyAddress(), first.keyLength());
      at += FrameDescriptor.length(frame);
    }
    return planned;
  }

  /// Returns how many frames the run had.
  private int applyPlanned(int planned) {
    slotSet.clear();
    slotSet.set(COUNT_SLOT);
    for (int i = 0; i < planned; i++) {
      slotSet.set(slots[i]);
    }
    int[] locked = slotSet.stream().toArray();
    holder.lock(locked, locked.length);
    try {
      count.set(planned);
      threads.run(i -> partitions.get(i).check());
      if (count.get() > 0) {
        threads.run(i -> partitions.get(i).apply());
      }
      return count.get();
    } finally {
      holder.unlock();
    }
  }

  private static long payload(long frame) {
    return frame + FrameDescriptor.HEADER_BYTES;
  }

  private static int payloadBytes(long frame) {
    return FrameDescriptor.length(frame) - FrameDescriptor.HEADER_BYTES;
  }

  private static long end(long frame) {
    return FrameDescriptor.start(frame) + FrameDescriptor.length(frame);
  }

  /// The frames of every n-th slot.
  private final class Partition {
    private final int number;
    private final FrameApplier applier;
    private final FramePrefetcher prefetcher;

    /// Indexes into the planned frames, ascending.
    private final int[] own = new int[MOST_FRAMES];

    private int ownCount;

    Partition(Keyspace keyspace, int number) {
      this.number = number;
      this.applier = new FrameApplier(OwnedTxn.withoutLocks(keyspace));
      this.prefetcher = new FramePrefetcher(keyspace);
    }

    void check() {
      ownCount = 0;
      for (int i = 0, all = count.get(); i < all; i++) {
        if (slots[i] % threads.count() == number) {
          own[ownCount++] = i;
        }
      }
      for (int i = 0; isInRun(i); i++) {
        long frame = prefetched(i);
        if (!applier.needsOnly(slots[own[i]], payload(frame), payloadBytes(frame))) {
          count.accumulateAndGet(own[i], Math::min);
        }
      }
    }

    void apply() {
      for (int i = 0; isInRun(i); i++) {
        long frame = prefetched(i);
        long wallTimeMs = FrameDescriptor.wallTimeMs(frame);
        applier.apply(end(frame), wallTimeMs, payload(frame), payloadBytes(frame));
      }
    }

    private boolean isInRun(int index) {
      return index < ownCount && own[index] < count.get();
    }

    /// Its frame of this index; they are asked for in order.
    private long prefetched(int index) {
      if (index % Prefetcher.MOST_KEYS == 0) {
        for (int i = index; i < Math.min(ownCount, index + Prefetcher.MOST_KEYS); i++) {
          prefetcher.add(frames[own[i]]);
        }
        prefetcher.fetchHeld();
      }
      return frames[own[index]];
    }
  }
}
