package io.trivet.storage.replay;

import io.trivet.storage.cold.ReadRoom;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.time.Clock;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Memory for what a start reads because the log names it; a [Truncation] is a start of some keys.
///
/// Most of that turns out to be newer in the store than in the log: the process before had changed
/// it, written it and let it go. So it goes again where there is no more room. What the start does
/// change stays until a checkpoint has it.
///
/// Threads: any; one at a time makes room.
public final class StartRoom {
  private static final int SAMPLES = 16;
  private static final int MUCH_SHIFT = 6;

  /// A running member holds up to a quarter more than its limit, so that needs no checkpoint.
  private static final int SLACK_SHIFT = 2;

  /// The least growth between two checkpoints, for limits that no checkpoint can meet.
  private static final long MIN_CHECKPOINT_BYTES = 8 << 20;

  private final MemoryShare memory;
  private final long maxBytes;
  private final RandomGenerator random;

  /// Of collections that are being read: no key has them yet.
  private final LongAdder readBytes = new LongAdder();

  private long nextBytes;
  private long bytesAfterCheckpoint;
  private volatile boolean isOverfull;
  private @Nullable RecoveryCheckpoints checkpoints;

  /// @param memory of this member
  /// @param maxBytes what the operator allows the node; 0: no limit
  public StartRoom(MemoryShare memory, long maxBytes, RandomGenerator random) {
    this.memory = memory;
    this.maxBytes = maxBytes;
    this.random = random;
  }

  /// Lets a recovery write checkpoints; returns this.
  public StartRoom withCheckpoints(RecoveryCheckpoints writer) {
    checkpoints = writer;
    return this;
  }

  /// Whether only a checkpoint can bring memory back near its limit.
  boolean isOverfull() {
    return isOverfull;
  }

  /// Whether a recovery should use [#checkpoints] now.
  boolean isCheckpointDue() {
    return checkpoints != null && checkpoints.isDue(this);
  }

  RecoveryCheckpoints checkpoints() {
    return Objects.requireNonNull(checkpoints);
  }

  /// Evicts what a checkpoint has just stored, as far as needed.
  synchronized void checkpointed(Keyspace keyspace, long nowMs) {
    nextBytes = 0;
    make(keyspace, nowMs);
    bytesAfterCheckpoint = keyspace.nativeBytes() + heapBytes(keyspace);
    isOverfull = false;
  }

  /// Room that is made while a collection comes: beside a full heap it may not fit as a whole.
  ReadRoom forReads(Keyspace keyspace, Clock clock) {
    return new ReadRoom() {
      @Override
      public void beginLarge() {} // nobody waits

      @Override
      public void endLarge() {}

      @Override
      public void goOn() {
        make(keyspace, clock.wallMs());
      }

      @Override
      public void take(long bytes, boolean isCollection) {
        if (isCollection && bytes > 0) {
          readBytes.add(bytes);
          make(keyspace, clock.wallMs());
        }
      }

      @Override
      public void giveBack(long bytes, boolean isCollection) {
        readBytes.add(isCollection ? -bytes : 0);
      }
    };
  }

  boolean isFor(Keyspace keyspace, long bytes, boolean isCollection) {
    long collections = heapBytes(keyspace) + (isCollection ? bytes : 0);
    return !isAbove(keyspace, bytes) && collections <= memory.collectionBytes();
  }

  /// Lets entries go that the log has not changed, until there is room or none is left. Then it
  /// looks again only when much has come: a look at all slots takes its time.
  synchronized void make(Keyspace keyspace, long nowMs) {
    keyspace.nativePages().freeDeferred();
    long used = keyspace.nativeBytes() + heapBytes(keyspace);
    if (used < nextBytes) {
      return;
    }
    memory.look(used, heapBytes(keyspace));
    Residence residence = new Residence(keyspace);
    while (!isFor(keyspace, 0, false)) {
      long freed = 0;
      if (heapBytes(keyspace) > memory.collectionBytes()) {
        freed = residence.evictCollection(random, nowMs, SAMPLES, Long.MAX_VALUE);
      }
      if (freed == 0 && isAbove(keyspace, 0)) {
        freed = residence.evictSome(random, nowMs);
      }
      if (freed == 0) {
        long left = keyspace.nativeBytes() + heapBytes(keyspace);
        nextBytes = left + (left >> MUCH_SHIFT);
        isOverfull =
            left - bytesAfterCheckpoint >= MIN_CHECKPOINT_BYTES
                && exceedsSlack(left, heapBytes(keyspace));
        return;
      }
    }
    nextBytes = 0;
    isOverfull = false;
  }

  private boolean exceedsSlack(long usedBytes, long heapBytes) {
    long limit = memory.limitBytes(maxBytes, heapBytes);
    long heapLimit = memory.collectionBytes();
    return usedBytes - limit > limit >> SLACK_SHIFT
        || heapBytes - heapLimit > heapLimit >> SLACK_SHIFT;
  }

  private boolean isAbove(Keyspace keyspace, long bytes) {
    long heap = heapBytes(keyspace);
    return keyspace.nativeBytes() + heap + bytes > memory.limitBytes(maxBytes, heap);
  }

  private long heapBytes(Keyspace keyspace) {
    return keyspace.heapBytes() + readBytes.sum();
  }
}
